# Each tier that .ci/run knows as a job on Debian 12, and the quick tier on Debian 13 too. See CONTRIBUTING.md.
name: test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      tiers:
        description: The tiers, as a list in JSON. By default, those that .ci/run knows.
        type: string
      options:
        description: The options of ./dev test. By default, --changed.
        type: string
      minutes:
        description: The limit for the tests of one tier. By default, 65.
        type: number

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: ${{ matrix.tier }}, Debian ${{ matrix.debian }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.minutes && 360 || 80 }} # above the limit of the tests' step, so that the steps after it still run
    strategy:
      fail-fast: false
      matrix:
        debian: [12]
        tier: >-
          ${{ fromJSON(inputs.tiers ||
          '["quick", "lint", "kubernetes-smoke", "sim", "asan", "tsan", "whole-sim", "kubernetes", "system", "long"]') }}
        include:
          - {debian: 13, tier: quick}
    env:
      CACHED: |
        ~/.cache/ccache
        ~/.cache/guccho/stamps
        ~/.cache/guccho/kubernetes-*
        ~/.cache/guccho/release-*
    defaults:
      run:
        shell: bash # with pipefail, so that tee hides no failure
    container:
      image: debian:${{ matrix.debian }}
      # The tests make namespaces, control groups and loop devices, and their supervisors need a first process that reaps.
      options: --privileged --init --cgroupns=host --volume /dev:/dev
    steps:
      - name: Install git, without which the checkout has no history
        run: |
          apt-get update -q
          apt-get install -y -q --no-install-recommends git ca-certificates zstd
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the upgrade tests build the last release from its commit
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2 # fetches the compilers, Redis 8, rclone and Kubernetes
        with:
          init-shell: none
      - id: cache
        uses: actions/cache/restore@v4
        with:
          path: ${{ env.CACHED }}
          key: guccho-${{ matrix.debian }}-${{ matrix.tier }}@${{ github.sha }}-${{ github.run_attempt }}
          restore-keys: guccho-${{ matrix.debian }}-${{ matrix.tier }}@
      - name: Run the tier
        timeout-minutes: ${{ inputs.minutes || 65 }}
        run: mkdir -p build && ./dev test ${{ inputs.options || '--changed' }} ${{ matrix.tier }} 2>&1 | tee build/tier.log
      - if: ${{ always() && steps.cache.outcome == 'success' }}
        uses: actions/cache/save@v4
        with:
          path: ${{ env.CACHED }}
          key: ${{ steps.cache.outputs.cache-primary-key }}
      - name: Collect the logs, and the inputs that the fuzzer found
        if: ${{ failure() || cancelled() }}
        run: |
          shopt -s nullglob
          # After a timeout, nodes may still write their logs. tar then exits with 1.
          find build /tmp/guccho-* -xdev -type f \( -name '*.log' -o -path 'build/fuzz/found/*' \) -print0 |
            tar --null -T - -czf logs.tar.gz || test -s logs.tar.gz
      - if: ${{ failure() || cancelled() }}
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.tier }}-debian-${{ matrix.debian }}
          path: logs.tar.gz
