"""A search leads to the right page first, whether it is for Chinese words, English words or a name in the code."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import expect

from tests.book.page_rules import parse
from tests.book.reader import DESK, Reader
from tests.repository import ROOT

pytestmark = pytest.mark.browser

FIRST = {
    "两阶段提交": "transactions/two_phase_commit",
    "脑裂": "fault_tolerance/failover",
    "选主": "consistency/leader_election",
    "缓存击穿": "caching/fault_tolerance",
    "幂等": "background",
    "redis分布式锁": "consistency/leader_election",
    "主从切换": "fault_tolerance/failover",
    "热点key": "caching/distribution",
    "延迟双删怎么做": "caching/coherence",
    "票": "consistency/voting",
    "脑裂是什么": "fault_tolerance/failover",
    "线性一致": "core_concepts",
    "多数派": "consistency/voting",
    "回源": "caching/fault_tolerance",
}
"""One query is a single character, two contain English, and two are phrased as questions."""


def test_a_chinese_query_ranks_the_right_page_first(reader: Reader) -> None:
    page = reader.open("zh/search.html")
    page.wait_for_function("Search.hasIndex()")
    search = "words => Search._performSearch(...Search._parseQuery(words)).at(-1)?.[0]"
    assert {words: page.evaluate(search, words) for words in FIRST} == {
        words: f"chapters/{chapter}" for words, chapter in FIRST.items()
    }


RANKED = "words => Search._performSearch(...Search._parseQuery(words)).reverse().map(found => found[0] + found[2])"
SYNONYMS = {
    "二阶段提交": "transactions/two_phase_commit",
    "两段式提交协议": "transactions/two_phase_commit",
    "3PC": "transactions/three_phase_commit",
    "领导者选举算法": "consistency/leader_election",
    "文件复制算法": "file_systems/replication",
    "缓存一致性算法有哪些": "caching/coherence",
    "文件分片的实现": "file_systems/sharding",
    "任务容错机制": "computing/task_recovery",
    "Paxos 算法": "consistency/paxos",
}


def test_each_name_in_the_article_leads_to_its_chapter_first_with_or_without_its_ending(reader: Reader) -> None:
    rows = re.findall(r"\| (\w+?)(?:算法)? \| \[.*\(\.\./(.*)\.ipynb", (ROOT / "book/mirror.md").read_text("utf-8"))
    assert len(rows) == 18
    wanted = {name + ending: chapter for name, chapter in rows for ending in ("", "算法")}
    wanted |= {words: f"chapters/{chapter}" for words, chapter in SYNONYMS.items()} | {"原文": "book/mirror"}
    page = reader.open("zh/search.html")
    page.wait_for_function("Search.hasIndex()")
    assert {words: page.evaluate(RANKED, words)[0].partition("#")[0] for words in wanted} == wanted


NAMES = {
    "leave_out": "book/reference#distlib.leave_out",
    "SetTimer": "book/reference#distlib.node.SetTimer",
    "distlib.explore": "book/reference#distlib.explore",
    "simulate()": "book/reference#distlib.simulate",
    "tpc.all_or_nothing": "book/reference_transactions#distlib.transactions.two_phase_commit.all_or_nothing",
}
TOPICS = ["consensus", "crash", "partition", "lock", "clock drift", "cache", "two-phase commit", "linearizable", "Raft"]


@pytest.mark.parametrize("address", ["search.html", "zh/search.html"])
def test_a_name_from_the_code_leads_to_its_entry_in_the_reference_first(reader: Reader, address: str) -> None:
    page = reader.open(address)
    page.wait_for_function("Search.hasIndex()")
    assert {name: page.evaluate(RANKED, name)[0] for name in NAMES} == NAMES


def test_a_products_setting_leads_to_its_chapter_and_not_to_a_function_with_the_same_last_word(reader: Reader) -> None:
    page = reader.open("search.html")
    page.wait_for_function("Search.hasIndex()")
    for setting in ("min.insync.replicas", "eligible.leader.replicas.version"):
        assert page.evaluate(RANKED, setting)[0] == "chapters/whole_systems/kafka"
    assert page.evaluate(RANKED, "gossip.replicas")[0].endswith("gossip.replicas")


def test_the_reference_displaces_none_of_the_first_three_results_for_ordinary_words(reader: Reader) -> None:
    page = reader.open("search.html")
    page.wait_for_function("Search.hasIndex()")
    for words in TOPICS:
        ranked = page.evaluate(RANKED, words)
        best = [found for found in ranked if not found.startswith("book/reference")][:3]
        assert best, words
        assert ranked[: len(best)] == best, words
    assert "book/reference#distlib.explore" in page.evaluate(RANKED, "explore")[:4]


@pytest.mark.parametrize("reader", [("http", "light", DESK)], indirect=True, ids=["http"])
def test_an_entry_of_the_reference_is_opened_from_the_results_by_keyboard(reader: Reader) -> None:
    page = reader.open("search.html?q=CancelTimer")
    page.locator("#search-results li a").first.press("Enter")
    assert "CancelTimer(name)" in page.locator("dt:target").inner_text()
    assert reader.complaints == []


def test_a_page_is_listed_once_and_the_glossary_at_its_term(reader: Reader) -> None:
    page = reader.open("search.html")
    page.wait_for_function("Search.hasIndex()")
    for words in ("quorum", "lease", "idempotent"):
        ranked = [found for found in page.evaluate(RANKED, words) if not found.startswith("book/reference")]
        pages = [found.partition("#")[0] for found in ranked]
        assert len(pages) == len(set(pages)), words
        assert ranked[pages.index("book/glossary")].startswith("book/glossary#term-"), words


STANDARD_TERMS = {
    "hedged request": "background",
    "CAP theorem": "core_concepts",
    "fencing token": "consistency/leader_election",
    "split vote": "consistency/leader_election",
    "ABD algorithm": "consistency/voting",
    "election restriction": "consistency/consensus",
    "clock skew": "consistency/timestamps",
    "Chandy Lamport": "fault_tolerance/checkpointing",
    "domino effect": "fault_tolerance/recovery_points",
    "split brain": "fault_tolerance/failover",
    "cooperative termination": "transactions/two_phase_commit",
    "group commit": "transactions/log_based",
    "erasure coding": "file_systems/durability",
    "version vector": "file_systems/gossip",
    "cache invalidation": "caching/coherence",
    "consistent hashing": "caching/distribution",
    "load shedding": "fault_tolerance/overload",
    "Amdahl's law": "computing/partitioning",
    "utilization": "fault_tolerance/overload",
    "speculative execution": "computing/task_recovery",
}


def test_a_search_for_a_standard_term_leads_to_the_chapter_that_teaches_it(reader):
    page = reader.open("search.html")
    page.wait_for_function("Search.hasIndex()")
    first = {
        term: next(found for found in page.evaluate(RANKED, term) if not found.startswith("book/glossary"))
        for term in STANDARD_TERMS
    }
    assert {term: found.partition("#")[0] for term, found in first.items()} == {
        term: f"chapters/{chapter}" for term, chapter in STANDARD_TERMS.items()
    }


def place_of(result):
    """Return the chapter and the section that a result leads to."""
    return re.sub(r".*chapters/|\?[^#]*", "", result.locator("> a").get_attribute("href"))


CHINESE_SECTIONS = {
    "反例": "tools.html#model-checking-explore",
    "指数退避": "background.html#exponential-backoff-and-jitter",
    "因果一致性": "consistency/consistency_models.html#causal-consistency-gives-up-the-single-sequence",
    "读修复": "consistency/voting.html#the-write-back",
    "日志压缩": "consistency/raft_in_practice.html#log-compaction",
    "时钟漂移": "consistency/timestamps.html#clock-synchronization",
    "混合逻辑时钟": "consistency/timestamps.html#your-turn",
    "分布式快照": "fault_tolerance/checkpointing.html#distributed-snapshots",
    "故障检测器": "fault_tolerance/failure_detection.html#is-the-primary-dead",
    "视图切换": "fault_tolerance/pbft.html#why-a-view-change-is-needed",
    "写偏斜": "transactions/snapshot_isolation.html#snapshot-isolation-and-write-skew",
    "可串行化": "transactions/isolation.html#serializability-and-the-precedence-graph",
    "两阶段锁": "transactions/isolation.html#two-phase-locking",
    "组提交": "transactions/log_based.html#group-commit",
    "本地消息表": "transactions/log_based.html#dual-writes-and-the-transactional-outbox",
    "纠删码": "file_systems/durability.html#erasure-coding",
    "墓碑": "file_systems/gossip.html#tombstones",
    "虚拟节点": "caching/distribution.html#virtual-nodes",
    "限流": "fault_tolerance/overload.html#a-limit-for-each-client",
    "工作窃取": "computing/scheduling.html#work-stealing",
}


@pytest.mark.parametrize("reader", [("http", "light", DESK)], indirect=True, ids=["http"])
def test_a_search_for_a_chinese_term_leads_to_the_section_that_teaches_it(reader):
    names = CHINESE_SECTIONS
    found = {}
    for term in names:
        page = reader.open(f"zh/search.html?q={term}")
        first = page.locator("#search-results li:not(:has(> a[href*=glossary]))").first
        first.locator(".context").wait_for()  # the link gets its section together with the excerpt
        found[term] = place_of(first)
    assert found == {term: CHINESE_SECTIONS[term] for term in names}


def definitions_in(glossary, language):
    """Return the places to which the glossary sends its terms in one language. Two entries may share a Chinese name."""
    places = {}
    for entry in parse(glossary).select(".glossary dd"):
        term = entry.find_previous_sibling("dt", lang=language).text.removesuffix("#")
        places.setdefault(term, set()).add(entry("a")[-1]["href"].removeprefix("../").replace(".html", ""))
    return places


@pytest.mark.parametrize(("edition", "language", "example"), [("", "en", "standby"), ("zh/", "zh-CN", "备库")])
def test_a_search_for_any_term_of_the_glossary_leads_first_to_its_definition(reader, book, edition, language, example):
    places = definitions_in(book / edition / "book/glossary.html", language)
    assert example in places
    page = reader.open(f"{edition}search.html")
    page.wait_for_function("Search.hasIndex()")
    firsts = page.evaluate(f"terms => terms.map(term => ({RANKED})(term)[0])", list(places))
    assert {term: first for term, first in zip(places, firsts, strict=True) if first not in places[term]} == {}


@pytest.mark.parametrize(
    ("address", "term"),
    [
        *((f"/search.html?q={term}", term) for term in ("standby", "participant", "striping", "certificate", "no-op")),
        ("/search.html?q=what are certificates?", "certificate"),
        ("/zh/search.html?q=证书是什么", "证书"),
    ],
)
def test_the_first_result_for_a_term_opens_at_the_sentence_that_defines_it(page, address, term):
    page.goto(address)
    first = page.locator("#search-results li").first
    expect(first.locator(".context")).to_contain_text(term, ignore_case=True)
    first.locator("> a").click()
    emphasized = page.locator("p > :is(em, strong)").filter(has_text=re.compile(f"^{term}s?$", re.IGNORECASE))
    expect(emphasized.first).to_be_in_viewport()


def test_a_typo_in_a_words_ending_is_corrected(reader):
    page = reader.open("search.html")
    page.wait_for_function("Search.hasIndex()")
    for typo, word in {"linearizabilty": "linearizability", "serializabilty": "serializability"}.items():
        assert page.evaluate("word => [...Search._parseQuery(word)[1]]", typo) == [
            page.evaluate("word => new Stemmer().stemWord(word)", word)
        ]


def test_an_excerpt_shows_no_tex(reader):
    page = reader.open("search.html")
    formulas = r'<span class="math">\(2\varepsilon\)</span> or <span class="math">\(\frac{a}{b}\)</span>'
    excerpt = "html => Search.makeSearchSummary(html, ['wait'], '').textContent.trim()"
    assert page.evaluate(excerpt, f"<article><h1>A</h1><p>Wait {formulas}</p></article>") == "Wait 2ε or …"


def test_a_word_that_occurs_in_a_figures_description_is_highlighted_without_an_error(reader):
    page = reader.open("chapters/consistency/voting.html?highlight=quorum")
    page.locator("#further-reading .highlighted").first.wait_for()
    assert reader.complaints == []


PLACES = {
    "exactly once": "questions.html#is-exactly-once-delivery-possible",
    "hot key": "caching/distribution.html#hot-keys",
    "parity": "file_systems/durability.html#parity-and-raid",
    "safety and liveness": "core_concepts.html#safety-and-liveness",
    "Distributed locks": "consistency/leader_election.html",
    "Raft vs Paxos": "consistency/paxos.html#multi-paxos-and-raft",
    "how many replicas do I need": "consistency/voting.html#availability-how-many-replicas",
    "what is a retry storm?": "fault_tolerance/overload.html#retry-storms",
    "how does raft elect a leader": "consistency/consensus.html#an-election-step-by-step",
}


def test_a_query_in_everyday_words_leads_to_the_place_that_answers_it(page):
    names = PLACES
    found = {}
    for query in names:
        page.goto(f"/search.html?q={query}")
        first = page.locator("#search-results li").first
        first.locator(".context").wait_for()
        found[query] = place_of(first)
    assert found == {query: PLACES[query] for query in names}


def test_an_excerpt_shows_code_only_if_the_prose_has_no_match(reader):
    page = reader.open("search.html")
    html = '<article><h1>A</h1> <div class="cell"><pre>import retry, scipy</pre></div> <p>retry</p></article>'
    excerpt = "([html, stem]) => Search.makeSearchSummary(html, [stem], '').textContent"
    assert ["import" in page.evaluate(excerpt, [html, stem]) for stem in ("retri", "scipi")] == [False, True]


def test_an_excerpt_has_whole_words_and_prefers_text_that_the_page_does_not_hide(reader):
    page = reader.open("search.html")
    excerpt = "([html, stem]) => Search.makeSearchSummary(`<article><h1>A</h1>${html}</article>`, [stem], '').innerText"
    for hidden in ("details", 'div class="calculator-in-notebook"', 'div class="steps"', 'div class="bet-result"'):
        html = f"<form class=bet></form><{hidden}><p>A hidden lease.</p></{hidden.split()[0]}><p>A lease.</p>"
        assert page.evaluate(excerpt, [html, "leas"]) == "A lease."
    english, chinese = "replication " * 30, "副本可能落后一些，" * 30
    assert re.fullmatch(
        "…(replication )+lease( replication)+…", page.evaluate(excerpt, [f"<p>{english}lease {english}</p>", "leas"])
    )
    assert re.fullmatch(
        "…(副本可能落后一些，|租约，)+…", page.evaluate(excerpt, [f"<p>{chinese}租约，{chinese}</p>", "租约"])
    )


def test_a_result_names_its_section_in_its_title_and_not_in_its_excerpt(page):
    page.goto("/search.html?q=how do I edit a protocol")
    first = page.locator("#search-results li").first
    expect(first.locator(".context")).to_contain_text(re.compile("^A chapter.s listings"))
    expect(first.locator("> a")).to_have_text("How to read this book > Edit a protocol")
    page.goto("/search.html?q=split brain")
    expect(first.locator("> a")).to_have_text(re.compile(r"Failover.* > [\d.]+ Split brain"))
    expect(first.locator(".context")).to_contain_text("are known as a split brain")


HEADINGS = {
    "quorum probability": "chapters/planning",
    "probability of deadlock": "chapters/transactions/isolation#the-probability-of-deadlock",
    "retry storm": "chapters/fault_tolerance/overload",
}


def test_a_title_ranks_first_even_if_its_words_dont_contain_their_stems(reader):
    page = reader.open("search.html")
    page.wait_for_function("Search.hasIndex()")
    assert {query: page.evaluate(RANKED, query)[0][: len(place)] for query, place in HEADINGS.items()} == HEADINGS


def test_an_excerpt_begins_near_a_word_that_doesnt_contain_its_stem(reader):
    page = reader.open("search.html")
    html = f"<article><h1>A</h1> <p>{'Other words. ' * 40}The probability is low.</p></article>"
    assert "probability" in page.evaluate("html => Search.makeSearchSummary(html, ['probabl'], '').textContent", html)


@pytest.mark.parametrize("address", ["chapters/trends.html", "zh/chapters/trends.html"])
def test_a_laptop_offers_the_search_at_the_end_of_a_late_chapter(reader, address):
    page = reader.open(address)
    page.locator("#further-reading").scroll_into_view_if_needed()
    button = page.locator(".bd-header-article .search-button")
    expect(button).to_be_in_viewport(ratio=1)
    button.click()
    expect(page.locator("input[type=search]:focus")).to_be_in_viewport()


def test_a_word_is_not_marked_inside_another_one(page):
    page.goto("/zh/search.html?q=三阶段提交")
    found = "text => book.search.patternsIn(text, book.search.stems).flatMap(word => text.match(word) ?? [])"
    page.locator("#search-results li").first.wait_for()
    assert page.evaluate(found, "两阶段提交") == ["提交"]
    page.goto("/search.html?q=lease")
    page.locator("#search-results li").first.wait_for()
    assert page.evaluate(found, "At least release the leases.") == ["leases"]
