# Runs a test command on Debian, as root, since the lab takes its programs from Debian's archive.
name: Lab

on:
  workflow_call:
    inputs:
      command: { type: string, required: true }

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: node:26-bookworm
      options: --privileged --init --cgroupns host
      # The engines' overlay file systems cannot be on that of the container.
      volumes: ['/var/lib/swarm-lab', '/lib/modules:/lib/modules:ro']
    steps:
      - uses: actions/checkout@v7
        # Scenarios build earlier releases.
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: mamba-org/setup-micromamba@v3
        with: { micromamba-binary-path: /usr/local/bin/micromamba, init-shell: none }
      # Nodes load modules such as br_netfilter.
      - run: apt-get update && apt-get install --yes kmod
      - run: git config --system safe.directory '*'
      - run: sh -c "$COMMAND"
        env:
          COMMAND: ${{ inputs.command }}
