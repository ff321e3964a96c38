# A nightly sweep on a matrix of runners; copy it to .github/workflows. Runners cannot reach each other, so they share
# a NATS server with JetStream that you provide. The secret MUSTER_QUEUE is its address:
# tls://NAME:PASSWORD@HOST:4222.
name: sweep
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
permissions:
  contents: read
concurrency: muster-sweep # a queue serves one sweep at a time
jobs:
  # Build once, because all jobs must run the same build. In another repository, check out muster's here.
  build:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: stable
      - run: make install PREFIX="$RUNNER_TEMP/muster"
      - run: tar -C "$RUNNER_TEMP" -cf muster.tar muster # artifacts lose the modes of their files
      - uses: actions/upload-artifact@v7
        with:
          name: muster
          path: muster.tar

  sweep:
    needs: build
    runs-on: ubuntu-latest
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: muster
      - run: tar -xf muster.tar
      - run: muster/bin/muster sweep --seed "${GITHUB_RUN_NUMBER}000" --seeds 1000 --stop-after 20
        timeout-minutes: 340
        env:
          MUSTER_QUEUE: ${{ secrets.MUSTER_QUEUE }}
      - if: always()
        run: cat sweep/summary.md >>"$GITHUB_STEP_SUMMARY"
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: sweep-${{ github.run_attempt }}
          path: |
            sweep
            !sweep/queue

  workers:
    needs: build
    runs-on: ubuntu-latest
    continue-on-error: true # the others take over what a lost worker had begun
    strategy:
      fail-fast: false
      matrix:
        worker: [1, 2, 3, 4, 5, 6, 7, 8]
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: muster
      - run: tar -xf muster.tar
      - run: muster/bin/muster worker
        env:
          MUSTER_QUEUE: ${{ secrets.MUSTER_QUEUE }}
