# Runs .ci/run on the Go releases that the Go team supports.
name: ci
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        go: [oldstable, stable]
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # make api needs the last release's commit
      - uses: actions/setup-go@v5
        with:
          go-version: ${{ matrix.go }}
      - run: .ci/run

  # Tests action.yml, the way other projects use it.
  catalog:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version: stable
      - uses: ./
        with:
          scenarios: leader-isolated leader-killed power-cut
          seeds: "2"
