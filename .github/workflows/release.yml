# For a tag such as v1.2.0, builds the archives of all platforms, tries one, and publishes them as a release.
name: release
on:
  push:
    tags: ["v[0-9]*"]
permissions:
  contents: read
jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: stable
          cache: false # what is published comes from the sources alone
      - run: make dist VERSION="$GITHUB_REF_NAME"
      - name: Run the README's commands, outside the checkout
        working-directory: ${{ runner.temp }}
        run: |
          cp "$GITHUB_WORKSPACE"/build/dist/*-linux-amd64.tar.gz .
          tar xzf muster-*.tar.gz && cd muster-*/
          bin/muster simulate leader-isolated --seed 7
      - run: sha256sum -- *.tar.gz >SHA256SUMS
        working-directory: build/dist
      - uses: actions/upload-artifact@v7
        with:
          name: dist
          path: |
            build/dist/*.tar.gz
            build/dist/SHA256SUMS
            build/dist/notes.md
          if-no-files-found: error

  # Only this job may write, and it runs none of the repository's code.
  publish:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: dist
      - run: >-
          gh release create "$GITHUB_REF_NAME" --verify-tag --prerelease="$IS_CANDIDATE" --notes-file notes.md
          ./*.tar.gz SHA256SUMS
        env:
          IS_CANDIDATE: ${{ contains(github.ref_name, '-') }} # as in v1.2.0-rc1
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
