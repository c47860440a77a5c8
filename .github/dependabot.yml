# Minor versions and patches come as one pull request for each folder. A major version gets its own.
version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    commit-message:
      prefix: deps
    groups:
      # A new version may reformat files or bring new rules, which should not hold back the libraries.
      formatters-and-linters:
        patterns: [oxfmt, oxlint, oxlint-tsgolint, prettier]
      libraries:
        update-types: [minor, patch]
    ignore:
      # The types are those of the oldest supported Node.js, so that the compiler refuses newer APIs.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']
      # @grpc/proto-loader needs version 7, so version 8 would be a second copy.
      - dependency-name: protobufjs
        update-types: ['version-update:semver-major']

  - package-ecosystem: npm
    directory: /site
    schedule:
      interval: weekly
    commit-message:
      prefix: site
    groups:
      site:
        update-types: [minor, patch]
    ignore:
      # The site also builds with the oldest supported Node.js.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    commit-message:
      prefix: ci
    groups:
      # Major versions too: actions that upload and download must change together.
      actions:
        patterns: ['*']
