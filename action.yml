name: muster
description: Run a service registry through muster's scenarios on simulated machines, and judge what its clients saw
inputs:
  node:
    description: Main package of your registry's node, such as ./cmd/registry; empty for muster's own
  scenarios:
    description: Names of scenarios, or files of your own, separated by spaces; empty for the whole catalog
  seeds:
    description: How many seeds each scenario is run with
    default: "1"
  baseline:
    description: A file that muster compare --write made; what got worse since fails the job
  out:
    description: Folder for the run folders
    default: muster-runs
runs:
  using: composite
  steps:
    # Programs for simulated machines and their machine code: a first run takes minutes without them.
    - uses: actions/cache@v4
      with:
        path: |
          ~/.cache/muster
          ~/Library/Caches/muster
          ${{ github.action_path }}/build/guests
        key: muster-${{ runner.os }}-${{ runner.arch }}-${{ github.sha }}-${{ github.run_attempt }}
        restore-keys: muster-${{ runner.os }}-${{ runner.arch }}-
    - shell: bash
      env:
        NODE: ${{ inputs.node }}
        SCENARIOS: ${{ inputs.scenarios }}
        SEEDS: ${{ inputs.seeds }}
        BASELINE: ${{ inputs.baseline }}
        OUT: ${{ inputs.out }}
      run: '"$GITHUB_ACTION_PATH/packaging/ci"'
    - uses: actions/upload-artifact@v4
      id: kept
      if: always()
      with:
        name: ${{ inputs.out }}
        path: ${{ inputs.out }}
        if-no-files-found: ignore
    - shell: bash
      if: always() && steps.kept.outputs.artifact-url
      env:
        KEPT: ${{ steps.kept.outputs.artifact-url }}
      run: echo "The reports are in [what this job keeps]($KEPT)." >>"$GITHUB_STEP_SUMMARY"
