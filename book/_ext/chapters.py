"""The role ``chapter``: a link to a chapter, ``{chapter}`Two-phase commit <transactions/two_phase_commit>```.

This extension also adds search keywords for each chapter: common abbreviations, the terms of the source article, and
the terms that the glossary attributes to it.
It supports link targets of the form `<a id="q-six"></a>`, which also work, invisibly, in JupyterLab and on code hosts.
Finally, it prepends a cell to each downloadable notebook that explains how to run it.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from docutils import nodes
from sphinx import addnodes
from sphinx.application import Sphinx
from sphinx.util.docutils import ReferenceRole

FOLDER = "chapters/"
_GLOSSARY_ENTRY = re.compile(r"(?m)^(\S.*)\n(\S.*)\n  .*\{chapter\}`[^`]*<([^`>]+)>`")
"""Matches a term in English and in Chinese, and the chapter that introduces it."""
SEARCHED_AS = {
    "background": (
        "背景介绍", "p99", "idempotency key", "hedged request", "RPC", "marshalling", "at-most-once", "at-least-once",
        "head-of-line blocking", "retry storm", "jitter",
    ),
    "core_concepts": (
        "核心概念与联系", "CAP", "linearizable", "system model", "partial synchrony", "GST", "two generals", "FloodSet",
        "PRAM",
    ),
    "consistency/leader_election": (
        "选主算法", "lease", "fencing token", "split vote", "bully", "ring election", "Chang-Roberts",
        "Ricart-Agrawala", "Maekawa", "token ring",
    ),
    "consistency/voting": ("投票算法", "quorum", "R + W > N", "CRAQ", "weighted voting"),
    "consistency/consensus": ("共识", "Raft", "election restriction"),
    "consistency/paxos": (
        "Paxos", "Multi-Paxos", "Flexible Paxos", "synod", "proposal number", "dueling proposers", "LWT",
    ),
    "consistency/timestamps": (
        "时间戳算法", "HLC", "LWW", "TrueTime", "clock skew", "NTP", "Cristian", "Berkeley", "clock drift",
        "leap second", "monotonic clock",
    ),
    "consistency/broadcast": (
        "vector clock", "happens-before", "consistent cut", "multicast", "causal order", "total order",
        "atomic broadcast", "ISIS",
    ),
    "fault_tolerance/checkpointing": ("检查点算法", "fsync", "snapshot"),
    "fault_tolerance/recovery_points": (
        "恢复点算法", "RPO", "RTO", "PITR", "recovery line", "message logging", "output commit",
    ),
    "fault_tolerance/failover": (
        "故障转移算法", "split brain", "standby", "failure detector", "ping-ack", "state transfer",
    ),
    "fault_tolerance/byzantine": (
        "BFT", "PBFT", "Byzantine generals", "3f + 1", "Bracha", "Bitcoin", "blockchain", "Nakamoto consensus",
        "51% attack",
    ),
    "transactions/two_phase_commit": ("两阶段提交", "2PC", "XA"),
    "transactions/isolation": (
        "2PL", "OCC", "MVCC", "SSI", "serial equivalence", "deadlock", "write skew", "Spanner", "Percolator",
    ),
    "transactions/three_phase_commit": ("三阶段提交", "3PC", "Paxos Commit"),
    "transactions/log_based": ("基于日志的分布式事务", "WAL", "outbox", "saga", "CDC", "ARIES", "undo", "redo", "CLR"),
    "file_systems/sharding": ("文件分片", "striping", "chunk", "GFS", "record append"),
    "file_systems/replication": (
        "文件重复", "ISR", "copyset", "erasure coding", "RAID", "parity", "checksum", "CRC", "scrubbing",
    ),
    "file_systems/gossip": (
        "CRDT", "epidemic", "rumor mongering", "anti-entropy", "Dynamo", "Merkle tree", "SWIM", "session guarantees",
        "OR-set",
    ),
    "file_systems/file_consistency": ("文件一致性", "NFS", "version vector", "AFS", "Coda", "session semantics"),
    "caching/coherence": ("缓存一致性", "TTL", "cache-aside", "CDN", "memcache"),
    "caching/distribution": (
        "缓存分布式", "LRU", "hot key", "consistent hashing", "Chord", "DHT", "P2P", "finger table",
    ),
    "caching/fault_tolerance": ("缓存容错性", "stampede", "thundering herd", "gutter pool"),
    "computing/partitioning": ("数据分区", "skew", "shuffle", "MapReduce"),
    "computing/scheduling": ("任务调度", "queueing", "work stealing", "DRF", "max-min fairness"),
    "computing/task_recovery": ("任务容错性", "lineage", "speculative execution", "RDD"),
    "planning": ("nines", "availability zone", "MTTDL", "calculator"),
    "trends": ("stream processing", "event time", "watermark", "Flink"),
}  # fmt: skip
NEEDS = """\
*This notebook is a page of* Distributed Systems by Experiment. *It needs the `distlib` package that comes with the
book (`pip install distlib` installs an unrelated package). Run `make lab` in the book's folder to open all the
notebooks with their dependencies.*"""


class ChapterRole(ReferenceRole):
    """A role that links its text to a chapter."""

    def run(self) -> tuple[list[nodes.Node], list[nodes.system_message]]:
        reference = addnodes.pending_xref(
            "", refdomain="std", reftype="doc", reftarget=f"/{FOLDER}{self.target}", refdoc=self.env.docname
        )
        reference["refexplicit"] = reference["refwarn"] = True
        reference += nodes.inline("", self.title, classes=["xref", "std", "std-doc"])
        self.set_source_info(reference)
        return [reference], []


def see_targets(app: Sphinx, page: str, source: list[str]) -> None:
    """Convert HTML anchors to link targets that Sphinx recognizes."""
    source[0] = re.sub(r'<a id=\\?"([\w-]+)\\?"></a>', r"(\1)=", source[0])


def enter_search_words(app: Sphinx) -> Iterable[tuple[str, dict[str, Any], str]]:
    """Add the keywords to the search index as "main" entries, which rank first.

    An `index` directive would have the same effect, but Sphinx drops its entries when another page is rebuilt.
    """
    keywords = {chapter: {*words} for chapter, words in SEARCHED_AS.items()}
    if "book/glossary" in app.env.found_docs:
        glossary = Path(app.env.doc2path("book/glossary")).read_text(encoding="utf-8")
        for *terms, chapter in _GLOSSARY_ENTRY.findall(glossary):
            keywords.setdefault(chapter, set()).update(terms)
    entries = app.builder.indexer._index_entries
    for chapter, words in keywords.items():
        if (page := FOLDER + chapter) in app.env.found_docs:
            entries[page] = [(word, "", "main") for word in sorted(words)]
    return []


def say_what_notebooks_need(app: Sphinx, exception: Exception | None) -> None:
    """Prepend a cell with setup instructions to each downloadable notebook."""
    for path in Path(app.outdir, "_sources", "chapters").rglob("*.ipynb"):
        notebook = json.loads(path.read_text(encoding="utf-8"))
        if notebook["cells"][0].get("id") != "needs":
            cell = {"cell_type": "markdown", "id": "needs", "metadata": {}, "source": NEEDS}
            notebook["cells"].insert(0, cell)
            path.write_text(json.dumps(notebook, ensure_ascii=False, indent=1), encoding="utf-8")


def setup(app: Sphinx) -> dict[str, Any]:
    """Register the extension with Sphinx."""
    app.add_role("chapter", ChapterRole())
    app.connect("source-read", see_targets)
    app.connect("html-collect-pages", enter_search_words)
    app.connect("build-finished", say_what_notebooks_need)
    return {"version": "1", "parallel_read_safe": False, "parallel_write_safe": True}
