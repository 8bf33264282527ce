# Deploys the site. Settings → Pages → Source must be "GitHub Actions".
# ci.yml calls this workflow with a site that passed every check. Started by hand, it builds the site itself, and runs only
# the release check.
name: Pages

on:
  workflow_call:
    # A called workflow sees its caller's event, so only an input can tell a call from a start by hand.
    inputs:
      uploaded:
        description: Whether the caller has already uploaded the site
        type: boolean
        required: true
  workflow_dispatch:

permissions:
  contents: read

env:
  RUSTUP_TOOLCHAIN: 1.100.1
  NODE_VERSION: 26.15.1
  CARGO_INCREMENTAL: 0
  # AppArmor blocks the sandbox of the image's `chromium`.
  CHROME: /usr/bin/google-chrome

jobs:
  build:
    if: ${{ !inputs.uploaded }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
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
      # Its native wasm-opt takes half as long as the one from npm.
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
      # This step builds `dist` first.
      - run: cargo xtask test --yes e2e-gate
      - uses: actions/upload-pages-artifact@v5
        with:
          path: dist
          # A rerun can keep earlier uploads, and deploy-pages fails if two have the same name.
          name: site-${{ github.run_attempt }}
          # A job can be rerun for 30 days. The default is one day.
          retention-days: 30

  deploy:
    needs: build
    # Without `cancelled()`, a skipped build would skip this job too.
    if: ${{ !cancelled() && (inputs.uploaded || needs.build.result == 'success') }}
    runs-on: ubuntu-latest
    timeout-minutes: 15
    concurrency: pages
    permissions:
      actions: read
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      # If only some jobs were rerun, the site may come from an earlier attempt.
      - id: site
        name: Find this run's latest upload
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          name=$(gh api "repos/$GITHUB_REPOSITORY/actions/runs/$GITHUB_RUN_ID/artifacts?per_page=100" \
            --jq '.artifacts | map(select(.name | startswith("site-"))) | max_by(.created_at) | .name // empty')
          echo "name=${name:?this run has no uploaded site, so rerun all its jobs}" >> "$GITHUB_OUTPUT"
      - id: deployment
        uses: actions/deploy-pages@v5
        with:
          artifact_name: ${{ steps.site.outputs.name }}
