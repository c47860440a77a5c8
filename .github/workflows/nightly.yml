name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  audit:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version-file: .node-version }
      - run: npm ci --ignore-scripts
      - run: npm run audit

  # Each run begins at a random seed.
  history:
    strategy:
      fail-fast: false
      matrix:
        flags: ['--minutes 60', '--real --minutes 60']
    uses: ./.github/workflows/lab.yml
    with:
      command: npm run history -- ${{ matrix.flags }}

  test:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    uses: ./.github/workflows/lab.yml
    with:
      command: npm run test:all -- --shard ${{ matrix.shard }}/${{ strategy.job-total }}
