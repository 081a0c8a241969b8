/* An editor for code of more than a few lines: CodeMirror, fetched when the book was built (tools/bundle_editor.py). It works on
 * the text field that was there, which the page goes on reading and writing. */
import { defaultKeymap, history, historyKeymap, indentWithTab } from "./codemirror/codemirror-commands.js";
import { python } from "./codemirror/codemirror-lang-python.js";
import { bracketMatching, indentOnInput, indentUnit, syntaxHighlighting } from "./codemirror/codemirror-language.js";
import { search, searchKeymap } from "./codemirror/codemirror-search.js";
import { StateEffect, StateField } from "./codemirror/codemirror-state.js";
import { Decoration, EditorView, keymap, lineNumbers } from "./codemirror/codemirror-view.js";
import { tagHighlighter, tags } from "./codemirror/lezer-highlight.js";

// Named as Pygments names them, so that the page's colours apply.
const colours = tagHighlighter([
  { tag: tags.comment, class: "c1" },
  { tag: tags.string, class: "s2" },
  { tag: tags.keyword, class: "k" },
  { tag: [tags.bool, tags.null], class: "kc" },
  { tag: tags.number, class: "mi" },
]);

/* Lines that are marked until something is changed. */
const mark = StateEffect.define();
const marked = StateField.define({
  create: () => Decoration.none,
  update(before, { docChanged, effects, state: { doc } }) {
    const found = effects.findLast((effect) => effect.is(mark))?.value;
    if (!found) return docChanged ? Decoration.none : before;
    const lines = found.lines.filter((line) => line <= doc.lines);
    return Decoration.set(lines.map((line) => Decoration.line({ class: found.css }).range(doc.line(line).from)));
  },
  provide: (field) => EditorView.decorations.from(field),
});

/* Edit the text of a field in its place. */
export const edit = (field, { run, leave, box }) => {
  const hadFocus = document.activeElement === field;
  const does = (action) => () => {
    action();
    return true;
  };
  const runs = ["Shift-Enter", "Ctrl-Enter", "Mod-Enter"].map((key) => ({ key, run: does(run) }));
  const view = new EditorView({
    doc: field.value,
    selection: { anchor: field.selectionStart },
    extensions: [
      keymap.of([...runs, ...searchKeymap, ...historyKeymap, indentWithTab, { key: "Escape", run: does(leave) }, ...defaultKeymap]),
      [lineNumbers(), history(), python(), indentUnit.of("    "), indentOnInput(), bracketMatching(), search({ top: true })],
      [syntaxHighlighting(colours), marked],
      // Whoever checks a page for the keyboard looks for `tabindex`: what can be written in has none of itself.
      EditorView.contentAttributes.of({ "aria-label": field.ariaLabel, autocapitalize: "off", spellcheck: "false", tabindex: "0" }),
      EditorView.updateListener.of(({ docChanged, state }) => {
        if (!docChanged || state.doc.toString() === field.value) return;
        field.value = state.doc.toString();
        field.dispatchEvent(new Event("input"));
      }),
    ],
  });
  field.addEventListener("input", () => {
    const { doc } = view.state;
    if (field.value !== doc.toString()) view.dispatch({ changes: { from: 0, to: doc.length, insert: field.value } });
  });
  field.mark = (lines, css) => view.dispatch({ effects: mark.of({ lines, css }) });
  field.focus = () => view.focus();
  box.hidden = true;
  box.after(view.dom);
  if (hadFocus) view.focus();
};
