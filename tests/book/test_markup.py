"""The corrections to the finished pages touch only what they are meant to."""

from book._ext.markup import corrected, with_index


def test_chinese_is_marked_in_english_text_but_not_in_attributes_scripts_or_drawings():
    others = '<a title="租约">a</a><script>"租约"</script><svg><text>租约</text></svg>'
    assert corrected(f"<p>A 租约</p>{others}", "en") == f'<p>A <span lang="zh-CN">租约</span></p>{others}'


def test_a_later_build_changes_nothing_in_a_page_that_it_has_not_rewritten(book):
    for name in ("book/glossary", "book/mirror", "chapters/consistency/paxos"):
        html = (book / f"{name}.html").read_text("utf-8")
        assert with_index(corrected(html, "en")) == html, name
