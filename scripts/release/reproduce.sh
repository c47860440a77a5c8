#!/usr/bin/env bash
# Builds the release again in a fresh clone, and fails unless it has the bytes of dist/release. It takes the arguments
# of "npm run release", with absolute paths.
set -euo pipefail
cd "$(dirname "$0")/../.."
clone=$(mktemp -d)
trap 'rm -rf "$clone"' EXIT
git clone --quiet . "$clone"
cp cli/hosts/runtime/pinned.ts "$clone/cli/hosts/runtime/"
(cd "$clone" && npm ci --ignore-scripts --loglevel=error && npm run --silent release -- "$@") >/dev/null
diff --recursive --brief dist/release "$clone/dist/release"
echo "A second build has the same bytes."
