# Publishes the manual of each release. It is no job of that workflow, since Pages deploys from no tag by default.
name: Site

on:
  workflow_run:
    workflows: [Release]
    types: [completed]

permissions:
  contents: read

concurrency: site

jobs:
  build:
    # A pull request could bring a workflow of that name.
    if: github.event.workflow_run.event == 'push' && github.event.workflow_run.conclusion == 'success'
    runs-on: ubuntu-24.04
    permissions: { contents: read, pages: read }
    steps:
      - uses: actions/checkout@v7
        with: { ref: '${{ github.event.workflow_run.head_sha }}', persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version-file: .node-version }
      - uses: actions/configure-pages@v6
        id: pages
      - run: GITHUB_SHA=$(git rev-parse HEAD) npm run site
        env:
          SITE_URL: ${{ steps.pages.outputs.base_url }}
      - uses: actions/upload-pages-artifact@v5
        with: { path: dist/site }

  deploy:
    needs: build
    runs-on: ubuntu-24.04
    permissions: { pages: write, id-token: write }
    environment: github-pages
    steps:
      - uses: actions/deploy-pages@v5
