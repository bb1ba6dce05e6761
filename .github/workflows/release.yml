# On a tag vX.Y.Z: tests the commit, then publishes the image, the charts and the packages under this repository's name.
name: release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

env:
  REGISTRY: ${{ vars.REGISTRY }} # a variable of the repository: the host of its container registry

defaults:
  run:
    shell: bash

jobs:
  test:
    uses: ./.github/workflows/test.yml

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      matrix:
        debian: [12, 13]
    container:
      image: debian:${{ matrix.debian }}
      options: --privileged # mmdebstrap mounts file systems
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2 # fetches the compiler
        with:
          init-shell: none
      - name: Check that the tag names this version
        run: test "$GITHUB_REF_NAME" = "v$(cat version.txt)"
      - name: Check that the registry is known
        run: ': "${REGISTRY:?set the repository variable REGISTRY, see CONTRIBUTING.md}"'
      - if: ${{ matrix.debian == 12 }}
        run: |
          ./dev deps build
          GUCCHO_IMAGE="$REGISTRY/${GITHUB_REPOSITORY,,}" ./dev release out
      - if: ${{ matrix.debian == 13 }}
        run: |
          ./dev package
          install -D -m 644 build/guccho.deb "out/guccho_$(cat version.txt)_debian13_amd64.deb"
      - uses: actions/upload-artifact@v4
        with:
          name: release-debian-${{ matrix.debian }}
          path: out

  publish:
    needs: [test, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/download-artifact@v4
        with:
          pattern: release-*
          merge-multiple: true
      - name: Push the image and the charts
        run: |
          name=$REGISTRY/${GITHUB_REPOSITORY,,} version=${GITHUB_REF_NAME#v}
          sha256sum --check --strict SHA256SUMS
          docker login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          helm registry login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker load --input "guccho-image-$version.tar"
          docker push "$name:$version"
          for chart in ./*.tgz; do helm push "$chart" "oci://$name/charts"; done
      - name: Create the release
        run: |
          sha256sum -- *_debian13_*.deb >>SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --notes "CHANGELOG.md lists the changes." ./*
