# Once a week, run the tests that are too slow for a push, and the labs. In a public repository, GitHub disables a
# scheduled workflow after 60 days without activity, so this one must stay separate from the workflow that publishes.
name: Release checks

on:
  workflow_dispatch:
  schedule:
    - cron: "17 3 * * 1"

permissions:
  contents: read

env:
  HOUSE_STYLE: required

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        python: ["3.11", "3.12", "3.13", "3.14", "3.15"] # all those in make.py
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: ${{ matrix.python }}
      - run: python make.py test
      - run: python make.py library-test

  release-test:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # Some tests read the last release from the history, and are skipped without it.
      - uses: actions/setup-python@v7
        with:
          # The last version is the default. The other is Pyodide's, with which one test runs the chapters.
          python-version: |
            3.14
            3.12
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends nginx fonts-dejavu-core fonts-wqy-microhei
      - run: python make.py --keep-going journeys release-test

  sweeps:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: "3.12"
      - run: python make.py install
      - name: Try every chapter with other numbers
        run: .venv/bin/python -m pytest --numprocesses 2 --dist loadfile -m sweep tests

  labs:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: "3.12"
      - uses: mamba-org/setup-micromamba@v3
      - name: Install the real systems from conda-forge, and run the labs
        run: python make.py labs
