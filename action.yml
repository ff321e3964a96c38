name: muster
description: Test a service registry under faults on simulated machines, and check what its clients saw
inputs:
  node:
    description: Main package of your registry, such as ./cmd/registry; defaults to muster's own node
  scenarios:
    description: Scenario names or files, separated by spaces; defaults to the whole catalog
  seeds:
    description: Number of seeds for each scenario
    default: "1"
  baseline:
    description: Baseline file from muster compare --write; the job fails on a regression
  out:
    description: Folder for the runs, and name of the artifact
    default: muster-runs
runs:
  using: composite
  steps:
    # Cache the programs for simulated machines and their machine code, which take minutes to build.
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
      id: upload
      if: always()
      with:
        name: ${{ inputs.out }}
        path: ${{ inputs.out }}
        if-no-files-found: ignore
    - shell: bash
      if: always() && steps.upload.outputs.artifact-url
      env:
        ARTIFACT_URL: ${{ steps.upload.outputs.artifact-url }}
      run: echo "The reports are in [this job's artifact]($ARTIFACT_URL)." >>"$GITHUB_STEP_SUMMARY"
