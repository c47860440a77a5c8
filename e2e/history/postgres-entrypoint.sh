#!/bin/sh
# Creates a new database atomically and durably, then runs the usual entrypoint. That one, like the official one, leaves
# a database that never works if a fault interrupts its first start, and no orchestrator could repair that.
set -eu
marker=$PGDATA/creating

is_new() { [ ! -e "$PGDATA/PG_VERSION" ] && { [ -e "$marker" ] || [ -z "$(ls -A "$PGDATA" 2>/dev/null)" ]; }; }

if [ "${1:-}" = postgres ] && [ "$(id -u)" = 0 ] && [ -n "${POSTGRES_PASSWORD:-}" ] && is_new; then
  draft=$(mktemp -d)
  chown postgres "$draft"
  printf '%s\n' "$POSTGRES_PASSWORD" >"$draft.password"
  gosu postgres initdb --no-sync --pgdata "$draft" --pwfile "$draft.password"
  echo 'host all all all scram-sha-256' >>"$draft/pg_hba.conf"
  mv "$draft/PG_VERSION" "$draft/PG_VERSION.new"
  mkdir -p "$PGDATA"
  touch "$marker"
  cp -a "$draft/." "$PGDATA"
  chown postgres "$PGDATA"
  gosu postgres initdb --sync-only
  mv "$PGDATA/PG_VERSION.new" "$PGDATA/PG_VERSION"
  rm -r "$marker" "$draft" "$draft.password"
fi
exec usual-entrypoint.sh "$@"
