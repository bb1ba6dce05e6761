# The tiers of .ci/run, on Debian 12. CONTRIBUTING.md says what each one runs.
name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:12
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
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/ccache
            ~/.cache/guccho/stamps
            ~/.cache/guccho/kubernetes-*
            ~/.cache/guccho/release-*
          key: guccho-${{ github.sha }}
          restore-keys: guccho-
      - run: ./dev test
      - if: ${{ !cancelled() }}
        run: ./dev test --changed asan kubernetes-smoke tsan sim kubernetes system
