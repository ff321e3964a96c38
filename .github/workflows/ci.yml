# Runs each part of .ci/run as a job, on the Go releases that the Go team supports.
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
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        go: [oldstable, stable]
        part: [lint, drivers, live, race, commands, rest, modules, standard, engines, regress]
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # make api and make regress need the last release's commit
      - uses: actions/setup-go@v5
        with:
          go-version: ${{ matrix.go }}
          cache: false # root has caches of its own
      # Root may create network namespaces for the live partition tests, and mount the archive for its test.
      - run: sudo git config --system --add safe.directory '*'
      - run: sudo env PATH="$PATH:/usr/sbin" CI=true .ci/run ${{ matrix.part }}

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
