name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      setting:
        description: How long each part runs
        type: choice
        options: [short, long]
        default: short

permissions:
  contents: read

concurrency:
  group: nightly-${{ github.ref }}

jobs:
  # Builds once for all parts, unless CI has left this commit in the cache.
  build:
    runs-on: ubuntu-24.04
    container: swift:6.3.1-bookworm
    timeout-minutes: 120
    steps:
      - name: Install make, Python and the cache's compressor
        run: apt-get update -qq && apt-get install -y -qq make python3 python3-venv procps curl zstd
      - uses: actions/checkout@v4
      - name: Trust the checkout
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/restore-build
        id: build
      - run: make programs
        if: steps.build.outputs.hit != 'true'
      - uses: actions/cache/save@v4
        if: steps.build.outputs.hit != 'true'
        with:
          path: ${{ steps.build.outputs.paths }}
          key: ${{ steps.build.outputs.key }}

  part:
    name: ${{ matrix.part }}
    needs: build
    strategy:
      fail-fast: false
      matrix:
        part: [trials, conformance, package, chaos, crash, seeds, long, releases, mutations, fuzz, builds]
    runs-on: ubuntu-24.04
    container:
      image: swift:6.3.1-bookworm
      # Some parts create namespaces and loop devices, and boot systemd. The init process reaps killed nodes.
      options: --privileged --init --tmpfs /run --shm-size 2g
    timeout-minutes: ${{ inputs.setting == 'long' && 360 || 240 }}
    steps:
      - name: Install make, Python and the cache's compressor
        run: apt-get update -qq && apt-get install -y -qq make python3 python3-venv procps curl zstd
      - uses: actions/checkout@v4
        with:
          # The upgrade trial builds the previous release.
          fetch-depth: 0
      - name: Trust the checkout
        run: git config --global --add safe.directory '*'
      - uses: ./.github/actions/restore-build
      # For the S3 server and for Kubernetes.
      - uses: mamba-org/setup-micromamba@v2
        if: matrix.part == 'package' || matrix.part == 'trials'
        with:
          init-shell: none
      - run: make nightly PARTS=${{ matrix.part }} ${{ inputs.setting != 'long' && 'SHORT=1' || '' }}
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: logs-${{ matrix.part }}-${{ github.run_attempt }}
          path: .build/nightly
          include-hidden-files: true
          retention-days: 14
