#!/usr/bin/env bash
# Compiles everything to dist/. dist/.built lists the sources of the last build without errors, and has its date. The
# programs become executable even if there are errors elsewhere. With --sources: prints the current list.
set -euo pipefail
cd "$(dirname "$0")/.."
sources() {
  find . -mindepth 1 \( -name node_modules -o -name dist -o -name '.*' \) -prune -o \
    \( -name '*.ts' -o -path './web/page/*' -type f \) -print | sort
}
if [ "${1:-}" = --sources ]; then
  sources
  exit
fi
mkdir -p dist
stamp=$(mktemp dist/.building.XXXXXX) # made first: files that change during the build count as newer than it
trap 'rm -f "$stamp"' EXIT
sources >"$stamp"
status=0
node node_modules/typescript/bin/tsc -p tsconfig.json || status=$?
node node_modules/typescript/bin/tsc -p web/page/tsconfig.json || status=$?
node dist/scripts/page.js || status=$?
for program in dist/cli/main.js dist/node/main.js; do [ ! -e $program ] || chmod +x $program; done
[ $status -ne 0 ] || mv "$stamp" dist/.built
exit $status
