# Builds the archives for a tag, tries each on its system, and attaches them to a draft release.
# It has never run.
name: release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  archive:
    strategy:
      matrix:
        target: [linux-x86-64, linux-arm64, windows-x86-64, macos-arm64]
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 120
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates curl bzip2
      - uses: actions/checkout@v4
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: |
          git config --global --add safe.directory "$PWD"
          scripts/release "$TARGET"
        env:
          TARGET: ${{ matrix.target }}
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.target }}
          path: build/archives/murmur-*
          if-no-files-found: error

  demo:
    needs: archive
    strategy:
      fail-fast: false
      matrix:
        include:
          - {target: linux-x86-64, system: ubuntu-latest}
          - {target: linux-arm64, system: ubuntu-24.04-arm}
          - {target: windows-x86-64, system: windows-latest}
          - {target: macos-arm64, system: macos-latest}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 15
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: ${{ matrix.target }}
      - shell: bash
        run: |
          if [[ $RUNNER_OS == Windows ]]; then
            unzip -q murmur-*.zip && program=(murmur-*/murmur.exe)
          else
            tar -xf murmur-*.tar.xz && program=(murmur-*/bin/murmur)
          fi
          "${program[0]}" doctor
          "${program[0]}" demo 'What is 3 times 14?' | tee answer.txt
          grep -q 42 answer.txt

  attach:
    needs: demo
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          path: archives
          merge-multiple: true
      - run: |
          cp ../packaging/install.sh .
          sha256sum murmur-* install.sh >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes ./*
        working-directory: archives
        env:
          GH_TOKEN: ${{ github.token }}
