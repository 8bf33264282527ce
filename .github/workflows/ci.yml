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

env:
  # The minimum supported version. Pinning it also stops new Clippy lints from failing the build.
  RUSTUP_TOOLCHAIN: 1.100.1
  NODE_VERSION: 26.15.1
  CARGO_INCREMENTAL: 0
  # AppArmor blocks the sandbox of the image's `chromium`.
  CHROME: /usr/bin/google-chrome

jobs:
  # Together, these jobs run `cargo xtask test --all`. A test of xtask checks that no step is missing.
  check:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: playground
            checks: playground journeys browser unpacked
          - name: lint
            checks: fmt tidy playground-check clippy scripts rust-tasks deny no-std systems docs
          - name: native
            checks: native slow examples tla isolation sql
          - name: programs
            checks: programs regression kits saga-code fixes go
          - name: quick-site
            checks: e2e-quick
          # `e2e` includes the tests of the release check.
          - name: site
            checks: e2e engines
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ env.NODE_VERSION }}
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --component clippy,rustfmt
      # `target` is not cached: it takes gigabytes, and Cargo rebuilds the workspace's crates after every checkout.
      - uses: actions/cache@v6
        with:
          path: |
            ~/.cache/coordinator
            ~/.cargo/registry/cache
            ~/.cargo/registry/index
            ~/.npm
          key: tools-${{ runner.os }}-${{ matrix.name }}-${{ hashFiles('Cargo.lock', 'xtask/src/tools.rs', '*/*/package-lock.json', 'tests/*/*/package-lock.json', '*/*/requirements.txt', 'tests/*/*/requirements.txt') }}
          restore-keys: tools-${{ runner.os }}-${{ matrix.name }}-
      # The `engines` step downloads the oldest supported Firefox with micromamba.
      - if: matrix.name == 'site'
        uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
      # GitHub sets CI, so a step that would be skipped fails instead.
      - run: cargo xtask test --yes ${{ matrix.checks }}
      - if: matrix.name == 'site' && github.ref == 'refs/heads/main'
        uses: actions/upload-pages-artifact@v5
        with:
          path: dist
          # pages.yml explains both settings.
          name: site-${{ github.run_attempt }}
          retention-days: 30

  # Tests the commands that `cargo xtask test --all` does not run. It does not block a deployment.
  serve-and-package:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ env.NODE_VERSION }}
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
      - uses: actions/cache/restore@v6
        with:
          path: |
            ~/.cache/coordinator
            ~/.cargo/registry/cache
            ~/.cargo/registry/index
            ~/.npm
          key: tools-${{ runner.os }}-site-${{ hashFiles('Cargo.lock', 'xtask/src/tools.rs', '*/*/package-lock.json', 'tests/*/*/package-lock.json', '*/*/requirements.txt', 'tests/*/*/requirements.txt') }}
          restore-keys: tools-${{ runner.os }}-
      - run: cargo xtask setup --for test --yes && cargo xtask setup --for trunk --yes
      - run: eval "$(cargo xtask env)" && node --test --test-concurrency=1 tests/e2e/smoke/*.test.mjs
      - run: cargo xtask package --yes
        if: ${{ !cancelled() }}

  pages:
    needs: check
    if: github.ref == 'refs/heads/main'
    # The called workflow's skipped build also needs its permission.
    permissions:
      actions: read
      contents: read
      pages: write
      id-token: write
    uses: ./.github/workflows/pages.yml
    with:
      uploaded: true
