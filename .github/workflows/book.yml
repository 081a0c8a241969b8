# Test the book on Linux, macOS and Windows, and publish the default branch to GitHub Pages.
# To publish a fork, enable its workflows and choose "GitHub Actions" as the source under Settings > Pages.
name: Book

on:
  push:
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test-linux:
    strategy:
      fail-fast: false
      matrix:
        python: ["3.11", "3.15"] # the oldest and the newest in make.py
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: ${{ matrix.python }}
      - name: Run the tests and the notebooks with pytest --nbval
        run: python make.py test
      - name: Run the library's other tests
        if: ${{ !cancelled() }}
        run: python make.py library-test

  maintainer-test-linux:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: "3.12"
      - name: Test the pages, the tools, the grader and the promises of earlier releases
        run: python make.py maintainer-test
      - name: Run the linters and the type checker
        if: ${{ !cancelled() }}
        run: python make.py check

  test:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: "3.12"
      - name: Run the tests and the notebooks with pytest --nbval
        run: python make.py test
      - name: Run the library's other tests
        if: ${{ !cancelled() }}
        run: python make.py library-test
      - name: Test the pages, the tools, the grader and the promises of earlier releases
        if: ${{ !cancelled() }}
        run: python make.py maintainer-test

  build:
    if: >-
      (github.event_name == 'push' || github.event_name == 'workflow_dispatch')
      && github.ref_name == github.event.repository.default_branch
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: "3.12"
      - name: Link the chapters to this repository, unless _config.yml names another
        run: |
          address="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/tree/$GITHUB_REF_NAME"
          sed -i "s|repository_address: \"\"|repository_address: \"$address\"|" _config.yml
      - name: Install a font for the Chinese PDF
        run: sudo apt-get update && sudo apt-get install --yes fonts-wqy-microhei
      - name: Build the site, which fails if a part is missing
        run: python make.py site "WITHOUT=$WITHOUT"
        env:
          WITHOUT: ${{ vars.PUBLISH_WITHOUT_JUPYTERLITE == 'true' && 'jupyterlite' || '' }}
      - uses: actions/upload-pages-artifact@v5
        with:
          path: build/site

  # The build runs no notebook, so publishing waits for Linux's tests. The other platforms can't hold back a course's site.
  publish:
    needs: [test-linux, maintainer-test-linux, build]
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    concurrency: pages
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
