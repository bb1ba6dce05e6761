# The tiers of .ci/run, on Debian 12, and the quick tier on Debian 13. CONTRIBUTING.md says what each one runs.
name: test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        debian: [12, 13]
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
      - uses: mamba-org/setup-micromamba@v2 # fetches Redis 8, rclone and Kubernetes
        with:
          init-shell: none
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/ccache
            ~/.cache/guccho/stamps
            ~/.cache/guccho/kubernetes-*
            ~/.cache/guccho/release-*
          key: guccho-${{ matrix.debian }}-${{ github.sha }}
          restore-keys: guccho-${{ matrix.debian }}-
      - run: mkdir -p build && ./dev test 2>&1 | tee build/quick.log
      - if: ${{ !cancelled() && matrix.debian == 12 }}
        run: ./dev test --changed asan kubernetes-smoke tsan sim kubernetes system 2>&1 | tee build/deeper.log
      - name: Collect the logs
        if: ${{ failure() }}
        run: |
          shopt -s nullglob
          find build /tmp/guccho-* -xdev -type f -name '*.log' -print0 | tar --null -T - -czf logs.tar.gz
      - if: ${{ failure() }}
        uses: actions/upload-artifact@v4
        with:
          name: logs-debian-${{ matrix.debian }}
          path: logs.tar.gz
