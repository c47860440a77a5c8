#!/usr/bin/env bash
# npm runs this before it packs, and when it installs from a git URL. It makes the content of the package.
set -euo pipefail
cd "$(dirname "$0")/.."

# For `npm install --global` of a git URL, npm prepares a clone. That step also runs as a global install: it installs
# nothing into the clone, and puts a link to the clone where the package will be unpacked. This fixes both.
if [ "${npm_config_global:-}" = true ]; then
  unset npm_config_global
  place=$(npm prefix --global)/lib/node_modules/swarm-ts
  if [ -L "$place" ] && [ "$(realpath "$place")" = "$PWD" ]; then rm "$place" && mkdir "$place"; fi
fi
# npm passes on this setting of the user as a variable, and the install of a project refuses it in that form.
unset npm_config_allow_scripts
# A fresh clone has no compiler yet. `npm pack --dry-run` needs it too.
[ -e node_modules ] || npm ci --include=dev --dry-run=false --ignore-scripts --no-audit --no-fund --loglevel=error >&2
bash scripts/build.sh
node dist/scripts/bundle.js

# In the temporary clone of an install, npm would run this a second time.
case $PWD in */_cacache/tmp/*) npm pkg delete scripts ;; esac
