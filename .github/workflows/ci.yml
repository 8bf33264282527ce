# Runs every check and, on main, deploys the site that passed them.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

# Runs on main are not cancelled, because they may be deploying.
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    env:
      # The minimum supported version. Pinning it also stops new Clippy lints from failing the build.
      RUSTUP_TOOLCHAIN: 1.95.0
      # AppArmor blocks the sandbox of the image's `chromium`.
      CHROME: /usr/bin/google-chrome
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --component clippy,rustfmt
      - uses: actions/cache@v5
        with:
          path: |
            ~/.cache/coordinator
            ~/.cargo/registry
          key: check-${{ runner.os }}-${{ hashFiles('Cargo.lock', 'xtask/src/tools.rs') }}
          restore-keys: check-${{ runner.os }}-
      # GitHub sets CI, so a step that would be skipped fails instead.
      - run: .ci/run --yes
      - if: github.ref == 'refs/heads/main'
        uses: actions/upload-pages-artifact@v5
        with:
          path: dist

  # Tests the commands that `cargo xtask test` does not run. It does not block a deployment.
  serve-and-package:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    env:
      RUSTUP_TOOLCHAIN: 1.95.0
      CHROME: /usr/bin/google-chrome
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
      - uses: actions/cache/restore@v5
        with:
          path: |
            ~/.cache/coordinator
            ~/.cargo/registry
          key: check-${{ runner.os }}-${{ hashFiles('Cargo.lock', 'xtask/src/tools.rs') }}
          restore-keys: check-${{ runner.os }}-
      - run: cargo xtask setup --for test --yes
      - run: node --test tests/smoke/serve.test.mjs
      - run: cargo xtask package
        if: ${{ !cancelled() }}

  # Reports breakage on the latest Rust and on other systems. It does not block a deployment.
  stable:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    env:
      RUSTUP_TOOLCHAIN: stable
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install stable --profile minimal --no-self-update
      - run: cargo xtask build
      - run: cargo test --locked

  pages:
    needs: check
    if: github.ref == 'refs/heads/main'
    permissions:
      pages: write
      id-token: write
    uses: ./.github/workflows/pages.yml
