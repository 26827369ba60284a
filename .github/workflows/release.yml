name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  build:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
        asset: [binary]
        include:
          # A Linux binary can need the glibc that it was built with, so it is built on the oldest Debian for which
          # Rust's image is maintained.
          - { os: ubuntu-latest, asset: binary, container: "rust:bookworm", options: --glibc 2.34 }
          - { os: ubuntu-latest, asset: tarball }
    runs-on: ${{ matrix.os }}
    container: ${{ matrix.container }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm run release -- ${{ matrix.asset }} ${{ matrix.options }} --tag "$GITHUB_REF_NAME"
        shell: bash
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.asset }}-${{ matrix.os }}
          path: target/assets
          if-no-files-found: error

  publish:
    needs: [test, build]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
      - run: gh release create "$GITHUB_REF_NAME" ./steplog-* --verify-tag --generate-notes
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
