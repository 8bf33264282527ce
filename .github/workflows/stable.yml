# Reports breakage on the latest Rust and on other systems. It does not block a deployment.
name: Stable

on:
  schedule:
    - cron: '17 4 * * 1'
  workflow_dispatch:

permissions:
  contents: read

env:
  RUSTUP_TOOLCHAIN: stable
  NODE_VERSION: 26.15.1

jobs:
  # Nothing is cached, so that this job also tests the set-up.
  stable:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ env.NODE_VERSION }}
      - run: rustup toolchain install stable --profile minimal --component rustfmt --no-self-update
      - run: cargo xtask test --yes
      - run: cargo xtask build
        if: ${{ !cancelled() }}
      - run: cargo test --locked
        if: ${{ !cancelled() }}
