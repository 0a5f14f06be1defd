name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    container: swift:6.3.1-bookworm
    # Enough for a run without a cache on two cores.
    timeout-minutes: 180
    steps:
      - name: Install make, Python and the cache's compressor
        run: apt-get update -qq && apt-get install -y -qq make python3 python3-venv procps curl zstd
      - uses: actions/checkout@v4
      - name: Trust the checkout
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/restore-build
        id: build
      - run: .ci/run
      # Also after a failed test. Other branches can read the cache of main, so they store one only if none fits.
      - uses: actions/cache/save@v4
        if: >-
          !cancelled() && steps.build.outcome == 'success' && steps.build.outputs.hit != 'true'
          && (github.ref == 'refs/heads/main' || steps.build.outputs.cold == 'true')
        with:
          path: ${{ steps.build.outputs.paths }}
          key: ${{ steps.build.outputs.key }}
