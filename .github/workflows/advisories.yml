# Reports known vulnerabilities in dependencies. It does not block a deployment, because an advisory can appear without
# any change to this repository.
name: Advisories

on:
  schedule:
    - cron: '43 4 * * 1'
  workflow_dispatch:

permissions:
  contents: read

env:
  RUSTUP_TOOLCHAIN: 1.100.1
  NODE_VERSION: 26.15.1

jobs:
  crates:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
      # This step installs the project's version of cargo-deny.
      - run: cargo xtask test --yes deny
      - run: eval "$(cargo xtask env)" && cargo deny --workspace --locked check advisories

  # The packages under `web` ship in the site. The others are used only by tests.
  npm:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ env.NODE_VERSION }}
      - name: Audit the site's packages
        run: |
          status=0
          for lock in web/*/package-lock.json; do
            echo "$lock"
            npm audit --prefix "$(dirname "$lock")" || status=1
          done
          exit "$status"
