# A tag such as v1.2.0 builds, tests and publishes the package and the image. A manual run publishes nothing.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: release-${{ github.ref }}

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  # Uses no cache, so that the published programs come only from the tagged sources and their dependencies.
  package:
    runs-on: ubuntu-24.04
    container:
      # The oldest supported Debian: programs run with a newer C library, but not with an older one.
      image: swift:6.3.1-bookworm
      # The trial boots Debian 12 and 13 in namespaces.
      options: --privileged --init --tmpfs /run
    timeout-minutes: 120
    steps:
      - name: Install make and Python
        run: apt-get update -qq && apt-get install -y -qq make python3 python3-venv procps curl
      - uses: actions/checkout@v4
      - name: Trust the checkout
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Build the package
        env:
          TAG: ${{ github.ref_type == 'tag' && github.ref_name || '' }}
        run: make package VERSION="${TAG#v}"
      - name: Install it on Debian 12 and 13
        run: Tests/EndToEnd/run.py package
      - uses: actions/upload-artifact@v4
        with:
          name: package
          path: .build/package/gala.deb
          include-hidden-files: true
          if-no-files-found: error

  image:
    needs: package
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    env:
      COMPOSE_FILE: cluster/container/compose.yaml
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: package
          path: .build/package
      - name: Build the image
        run: |
          docker build --tag gala --file cluster/container/Containerfile \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
            --label "org.opencontainers.image.revision=$GITHUB_SHA" .build/package
      - name: Run three nodes
        run: |
          docker compose up --wait
          docker compose exec -T node1 galactl kv put greeting hello
          docker compose exec -T node1 galactl --endpoint http://node3:7001 kv get greeting | grep -x hello
          docker compose exec -T node1 galactl verify
      - if: failure()
        run: docker compose logs
      - run: docker save --output image.tar gala
      - uses: actions/upload-artifact@v4
        with:
          name: image
          path: image.tar
          retention-days: 7

  publish:
    if: github.event_name == 'push'
    needs: [test, package, image]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v4
        with:
          merge-multiple: true
      - name: Publish the image
        run: |
          docker load --input image.tar
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          for tag in "${GITHUB_REF_NAME#v}" latest; do
            docker tag gala "ghcr.io/${GH_REPO,,}:$tag"
            docker push "ghcr.io/${GH_REPO,,}:$tag"
          done
      - name: Publish the package
        run: |
          sha256sum gala.deb >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes gala.deb SHA256SUMS
