# Runs .ci/run. Each night, and on request, it runs the whole outside lane too, and adds the campaigns.
name: ci
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    # Without the caches, it builds every released server.
    timeout-minutes: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 300 || 90 }}
    env:
      MUSTER_CAMPAIGNS: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 1 || 0 }}
      LANES: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 'gate outside' || '' }}
      MUSTER_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # make released-examples and make regress need the last release, and .ci/parts the base
      - uses: actions/setup-go@v7
        id: go
        with:
          go-version: stable
          cache: false # the next step has Go's caches, and muster's too
      - uses: actions/cache@v6
        with:
          path: |
            ~/.cache/go-build
            ~/.cache/muster
            ~/.cache/staticcheck
            ~/go/pkg/mod
          key: ci-${{ steps.go.outputs.go-version }}-${{ hashFiles('**/go.sum', 'sim/guest/_*/**') }}
          restore-keys: ci-${{ steps.go.outputs.go-version }}-
      # Root may create network namespaces for the live partition tests, and mount the archive for its test.
      - run: sudo git config --system --add safe.directory '*'
      - run: |
          read -ra lanes <<<"$LANES"
          sudo --preserve-env=MUSTER_CAMPAIGNS,MUSTER_BASE env PATH="$PATH:/usr/sbin" HOME="$HOME" CI=true \
            .ci/run "${lanes[@]}"
      # The caches are saved without the rights of root.
      - run: sudo chown -R "$USER" ~/.cache ~/go

  # Tests action.yml, the way other projects use it.
  catalog:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: stable
      - uses: ./
        with:
          scenarios: leader-isolated leader-killed power-cut
          seeds: "2"
