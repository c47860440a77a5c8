name: Release

on:
  push:
    tags: ['v*']
  # A rehearsal, which tests and builds, and publishes nothing.
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    uses: ./.github/workflows/lab.yml
    with:
      command: .ci/run --shard ${{ matrix.shard }}/${{ strategy.job-total }}

  build:
    runs-on: ubuntu-24.04
    env:
      REPOSITORY: ${{ github.server_url }}/${{ github.repository }}
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false, fetch-depth: 0 } # the record of passes names earlier commits
      - uses: actions/checkout@v7
        with: { repository: nodejs/release-keys, path: .nodejs-keys, persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version-file: .node-version }
      - run: npm ci --ignore-scripts
      - run: npm run release:pin -- --keyring .nodejs-keys/gpg/pubring.kbx
      - run: npm run release -- --repository "$REPOSITORY" ${TAG:+--tag "$TAG"}
        env:
          TAG: ${{ github.ref_type == 'tag' && github.ref_name || '' }}
      - run: npm run release:reproduce -- --repository "$REPOSITORY"
      - uses: actions/upload-artifact@v7
        with: { name: release, path: dist/release }

  # The only job that may write or sign runs no code of the repository or of its packages.
  publish:
    if: github.event_name == 'push'
    needs: [test, build]
    runs-on: ubuntu-24.04
    permissions: { contents: write, id-token: write, attestations: write, artifact-metadata: write }
    steps:
      - uses: actions/download-artifact@v7
        with: { name: release }
      - uses: actions/attest@v4
        with: { subject-checksums: SHA256SUMS }
      - uses: actions/attest@v4
        with: { subject-path: 'swarm-ts-*', sbom-path: sbom.cdx.json }
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file notes.md swarm-ts-* sbom.cdx.json install.sh SHA256SUMS
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
