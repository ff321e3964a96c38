name: muster
description: Test a service registry under faults on simulated machines, and check what its clients saw
inputs:
  node:
    description: Main package of your registry, such as ./cmd/registry; defaults to muster's own node
  system:
    description: System file of your registry, if it has its own protocol or promises
  scenarios:
    description: Scenarios, groups or files, and after the word except those to leave out; defaults to the whole catalog
  known:
    description: File of the failures that your team has accepted; they are shown, and do not fail the job
  seeds:
    description: Number of seeds for each scenario
    default: "1"
  against:
    description: Git revision or folder to compare with, or none; defaults to the base of a pull request or merge group
  fail-on-difference:
    description: Whether the job fails if clients see any difference from that base, even if it is no worse
    default: "false"
  for:
    description: Time limit of that comparison
    default: 3m
  baseline:
    description: Baseline file from muster compare --write; the job fails on a regression
  out:
    description: Folder for the runs
    default: muster-runs
  artifact:
    description: Name of the artifact; defaults to the last part of out, with the job's number in a matrix
runs:
  using: composite
  steps:
    - shell: bash
      id: names
      env:
        OUT: ${{ inputs.out }}
        ARTIFACT: ${{ inputs.artifact }}
        JOB_INDEX: ${{ strategy.job-index }}
        JOB_TOTAL: ${{ strategy.job-total }}
      run: '"$GITHUB_ACTION_PATH/packaging/ci-names" >>"$GITHUB_OUTPUT"'
    # Cache the programs for simulated machines, which take minutes to build, and the runs of a comparison's base.
    - uses: actions/cache/restore@v6
      id: cache
      with:
        path: |
          ~/.cache/muster
          ~/Library/Caches/muster
          ${{ steps.names.outputs.guests }}
        key: muster-${{ runner.os }}-${{ runner.arch }}-${{ github.sha }}-${{ github.run_attempt }}
        restore-keys: muster-${{ runner.os }}-${{ runner.arch }}-
    - shell: bash
      env:
        GOTOOLCHAIN: auto # setup-go pins the project's Go, which may be too old to build muster
        NODE: ${{ inputs.node }}
        MUSTER_SYSTEM: ${{ inputs.system }}
        SCENARIOS: ${{ inputs.scenarios }}
        KNOWN: ${{ inputs.known }}
        SEEDS: ${{ inputs.seeds }}
        AGAINST: ${{ inputs.against }}
        FAIL_ON_DIFFERENCE: ${{ inputs.fail-on-difference }}
        PULL_REQUEST_BASE: ${{ github.event.pull_request.base.sha || github.event.merge_group.base_sha }}
        PULL_REQUEST_HEAD: ${{ github.event.pull_request.head.sha }}
        PULL_REQUEST_TARGET: ${{ github.event.pull_request.base.ref }}
        FOR: ${{ inputs.for }}
        BASELINE: ${{ inputs.baseline }}
        OUT: ${{ inputs.out }}
      run: '"$GITHUB_ACTION_PATH/packaging/ci"'
    # actions/cache by itself saves nothing in a failing job, which is the one that gets repeated.
    - uses: actions/cache/save@v6
      if: always() && steps.cache.outputs.cache-primary-key && steps.cache.outputs.cache-hit != 'true'
      with:
        path: |
          ~/.cache/muster
          ~/Library/Caches/muster
          ${{ steps.names.outputs.guests }}
        key: ${{ steps.cache.outputs.cache-primary-key }}
    # The folder itself may be hidden. Hidden files in it, such as a checkout's .git, must stay out.
    - uses: actions/upload-artifact@v7
      id: upload
      if: always() && steps.names.outcome == 'success'
      continue-on-error: true
      with:
        name: ${{ steps.names.outputs.artifact }}
        path: |
          ${{ steps.names.outputs.out }}
          !${{ steps.names.outputs.out }}/**/.*
        include-hidden-files: true
    # Another job of the workflow may have taken the name.
    - uses: actions/upload-artifact@v7
      id: spare
      if: always() && steps.upload.outcome == 'failure'
      with:
        name: ${{ steps.names.outputs.spare }}
        path: |
          ${{ steps.names.outputs.out }}
          !${{ steps.names.outputs.out }}/**/.*
        include-hidden-files: true
    - shell: bash
      if: always() && (steps.upload.outputs.artifact-url || steps.spare.outputs.artifact-url)
      env:
        ARTIFACT_URL: ${{ steps.upload.outputs.artifact-url || steps.spare.outputs.artifact-url }}
      run: echo "The reports are in [this job's artifact]($ARTIFACT_URL)." >>"$GITHUB_STEP_SUMMARY"
