"""Behind a hub's proxy, what an earlier release stored still opens, but none of it counts as a student's own code."""

import json
import subprocess

from playwright._impl._driver import compute_driver_executable

from tests.repository import ROOT

STORAGE = """
const book = { server: { path: "/user/a/proxy/8642/", isHosted: false } };
const addEventListener = () => {};
const document = { addEventListener };
const history = { replaceState() {} };
const localStorage = Object.create({
  getItem(key) { return this[key] ?? null; },
  setItem(key, text) { this[key] = text; },
});
localStorage.setItem("cell 1", JSON.stringify({ code: "x = 1", own: ["x = 1"] }));
const show = () => console.log(JSON.stringify(book.store.names("cell").map(book.store.get)));
"""
VISITS = """
show();
book.store.set("cell 1");
book.store.set("cell 2", { own: ["y"] });
show();
book.server.path = "/user/b/proxy/8642/";
show();
"""


def test_each_student_starts_from_the_shared_data_and_changes_only_their_own():
    program = STORAGE + (ROOT / "book/_static/store.js").read_text(encoding="utf-8") + VISITS
    printed = subprocess.check_output([compute_driver_executable()[0]], input=program, encoding="utf-8")
    assert [*map(json.loads, printed.splitlines())] == [[{"code": "x = 1"}], [{"own": ["y"]}], [{"code": "x = 1"}]]
