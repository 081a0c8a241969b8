/* A CodeMirror editor for longer code, bundled at build time by tools/bundle_editor.py. It stays synchronized with the
 * original textarea, which the rest of the page continues to read and write. */
import { defaultKeymap, history, historyKeymap, indentWithTab } from "./codemirror/codemirror-commands.js";
import { python } from "./codemirror/codemirror-lang-python.js";
import { bracketMatching, indentOnInput, indentUnit, syntaxHighlighting } from "./codemirror/codemirror-language.js";
import { search, searchKeymap } from "./codemirror/codemirror-search.js";
import { EditorState, StateEffect, StateField } from "./codemirror/codemirror-state.js";
import { Decoration, EditorView, keymap, lineNumbers } from "./codemirror/codemirror-view.js";
import { tagHighlighter, tags } from "./codemirror/lezer-highlight.js";

// Use Pygments' class names, so that the page's syntax colours apply.
const colours = tagHighlighter([
  { tag: tags.comment, class: "c1" },
  { tag: tags.string, class: "s2" },
  { tag: tags.keyword, class: "k" },
  { tag: [tags.bool, tags.null], class: "kc" },
  { tag: tags.number, class: "mi" },
]);

/* Lines that stay highlighted until the next edit. */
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

/* Give each line its indentation as `--indent`, so that it can wrap with a hanging indent, as in a listing. */
const indents = EditorView.decorations.compute(["doc"], ({ doc }) => {
  const lines = Array.from({ length: doc.lines }, (_, index) => doc.line(index + 1));
  const indented = ({ text, from }) => Decoration.line({ attributes: { style: `--indent: ${text.search(/[^ ]|$/)}ch` } }).range(from);
  return Decoration.set(lines.map(indented));
});

/* Replace a textarea with a CodeMirror editor for the same text. */
export const edit = (field, { run, leave, box }) => {
  const hadFocus = document.activeElement === field;
  const does = (action) => () => {
    action();
    return true;
  };
  const runs = ["Shift-Enter", "Ctrl-Enter", "Mod-Enter"].map((key) => ({ key, run: does(run) }));
  const extensions = [
    keymap.of([...runs, ...searchKeymap, ...historyKeymap, indentWithTab, { key: "Escape", run: does(leave) }, ...defaultKeymap]),
    [lineNumbers(), history(), python(), indentUnit.of("    "), indentOnInput(), bracketMatching(), search({ top: true })],
    [syntaxHighlighting(colours), marked, indents],
    matchMedia("(max-width: 767.98px)").matches ? EditorView.lineWrapping : [],
    // Accessibility checkers look for `tabindex`, which editable content doesn't have by default.
    EditorView.contentAttributes.of({ "aria-label": field.ariaLabel, autocapitalize: "off", spellcheck: "false", tabindex: "0" }),
    EditorView.updateListener.of(({ docChanged, state }) => {
      if (!docChanged || state.doc.toString() === field.value) return;
      field.value = state.doc.toString();
      field.dispatchEvent(new Event("input"));
    }),
  ];
  const startAfresh = (anchor, head) => EditorState.create({ doc: field.value, selection: { anchor, head }, extensions });
  const view = new EditorView({ state: startAfresh(field.selectionStart, field.selectionEnd) });
  // As in a textarea, code that comes from a button or from another tab ends the undo history. Undoing it would lose that version.
  field.addEventListener("input", () => {
    const { doc, selection } = view.state;
    if (field.value !== doc.toString()) view.setState(startAfresh(Math.min(selection.main.head, field.value.length)));
  });
  field.mark = (lines, css) => view.dispatch({ effects: mark.of({ lines, css }) });
  field.focus = () => view.focus();
  // On a phone the editor is scaled down, which the layout around it has to allow for.
  new ResizeObserver(() => view.dom.parentNode.style.setProperty("--height", `${view.dom.offsetHeight}px`)).observe(view.dom);
  box.hidden = true;
  box.after(view.dom);
  if (hadFocus) view.focus();
};
