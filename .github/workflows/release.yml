# Builds the archives for a tag, tries each on its system, and attaches those that work to a
# draft release, which somebody has to publish. It has never run.
name: release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  archive:
    strategy:
      fail-fast: false
      matrix:
        target: [linux-x86-64, linux-arm64, windows-x86-64, macos-arm64]
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 120
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates curl bzip2
      - uses: actions/checkout@v4
      - name: The tag names the project's version, which the archives carry
        run: grep -F "project(murmur VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: |
          micromamba create --yes --prefix /opt/tools --override-channels --channel conda-forge \
            cmake=4.4 nodejs=26 python=3.15
          export PATH=/opt/tools/bin:$PATH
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
    if: ${{ !cancelled() }}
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
          "${program[0]}" demo --json 'What is 3 times 14?' | tee answer.json
          jq --exit-status '.answer | test("\\b42\\b")' answer.json
      - name: Metal passes its test and answers
        if: runner.os == 'macOS'
        shell: bash
        run: |
          cd murmur-*/
          bin/murmur serve --gpu on --model share/murmur-models/student.gguf >node.log 2>&1 &
          trap 'cat node.log' EXIT
          curl --fail --retry 90 --retry-delay 2 --retry-all-errors --output answer.json \
            --json '{"messages": [{"role": "user", "content": "What is 3 times 14?"}], "temperature": 0}' \
            http://127.0.0.1:8411/v1/chat/completions
          jq --exit-status '.choices[0].message.content | test("\\b42\\b")' answer.json
          curl --fail http://127.0.0.1:8411/api/ps | jq --exit-status '.models[0].size_vram > 0'
      - uses: actions/upload-artifact@v4
        with:
          name: tried-${{ matrix.target }}
          path: |
            murmur-*.tar.xz
            murmur-*.zip
          if-no-files-found: error

  attach:
    needs: demo
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          pattern: tried-*
          path: archives
          merge-multiple: true
      - run: |
          cp ../packaging/install.sh .
          sha256sum murmur-* install.sh >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes ./*
        working-directory: archives
        env:
          GH_TOKEN: ${{ github.token }}
