#!/bin/sh
# The first process of a PostgreSQL container. Creates the database if necessary, then becomes the server. It reads the
# same variables as the official image does. The first four can also name a file, as in POSTGRES_PASSWORD_FILE.
#
# POSTGRES_PASSWORD           the superuser's password; only needed at the first start
# POSTGRES_USER, POSTGRES_DB  the superuser (postgres) and its database (the user's name)
# POSTGRES_INITDB_ARGS        more options for initdb
# POSTGRES_INITDB_WALDIR      another folder for the write-ahead log
# POSTGRES_HOST_AUTH_METHOD   how clients on other hosts prove who they are
# PGDATA                      the database's folder, on a volume to survive the container
set -eu

fail() {
  echo "$*" >&2
  exit 1
}

# Sets the variable $1 from its file, if it has one. Default: $2.
settle() {
  eval "value=\${$1:-} path=\${$1_FILE:-}"
  if [ -n "$path" ]; then
    [ -z "$value" ] || fail "$1 and $1_FILE are both set: which one counts?"
    value=$(cat "$path")
  fi
  unset "$1_FILE"
  export "$1=${value:-${2:-}}"
}

# From version 18 on, a new database must not hide that of an older version, nor miss a volume at the old place.
refuse_old_layout() {
  home=/var/lib/postgresql
  [ "$PGDATA" = "$home/$PG_MAJOR/docker" ] || return 0
  for old in "$home" "$home/data" "$home"/*/docker; do
    [ ! -s "$old/PG_VERSION" ] || fail "$old has the database of another version, which needs an upgrade"
  done
  ! grep -q " $home/data " /proc/self/mountinfo || fail "mount the volume at $home, not at $home/data"
}

sql() { PGHOST='' PGPASSWORD=$POSTGRES_PASSWORD psql -X -v ON_ERROR_STOP=1 --username "$POSTGRES_USER" "$@"; }

# Runs a temporary server for the first statements. It has a socket, but no TCP port.
create() {
  method=${POSTGRES_HOST_AUTH_METHOD:-scram-sha-256}
  [ -n "$POSTGRES_PASSWORD" ] || [ "$method" = trust ] ||
    fail "the superuser needs a password: set POSTGRES_PASSWORD_FILE, or POSTGRES_PASSWORD"
  password=$(mktemp)
  printf '%s\n' "$POSTGRES_PASSWORD" >"$password"
  eval "initdb --username \"\$POSTGRES_USER\" --pwfile $password ${wal:+--waldir \"\$wal\"} $POSTGRES_INITDB_ARGS"
  rm "$password"
  echo "host all all all $method" >>"$PGDATA/pg_hba.conf" # "all" does not include replication

  shift
  options=
  for word; do options="$options '$(printf '%s' "$word" | sed "s/'/'\\\\''/g")'"; done
  pg_ctl --wait --options "$options -c listen_addresses= -p ${PGPORT:-5432}" start
  [ "$POSTGRES_DB" = postgres ] || echo 'CREATE DATABASE :"name"' | sql --dbname postgres -v "name=$POSTGRES_DB"
  for script in /docker-entrypoint-initdb.d/*; do
    case $script in
      *.sql) sql --dbname "$POSTGRES_DB" --file "$script" ;;
      *.sh) if [ -x "$script" ]; then "$script"; else . "$script"; fi ;;
    esac
  done
  pg_ctl --wait --mode fast stop
}

case ${1:-} in -*) set -- postgres "$@" ;; esac
[ "${1:-}" = postgres ] || exec "$@"
case ${2:-} in --help | --version | -V) exec "$@" ;; esac

settle POSTGRES_PASSWORD
settle POSTGRES_USER postgres
settle POSTGRES_DB "$POSTGRES_USER"
settle POSTGRES_INITDB_ARGS
wal=${POSTGRES_INITDB_WALDIR:-}

[ -s "$PGDATA/PG_VERSION" ] || refuse_old_layout
mkdir -p "$PGDATA" ${wal:+"$wal"}
chmod 700 "$PGDATA" ${wal:+"$wal"} || true
if [ "$(id -u)" = 0 ]; then
  find "$PGDATA" ${wal:+"$wal"} ! -user postgres -exec chown postgres {} +
  exec gosu postgres "$0" "$@"
fi
[ -s "$PGDATA/PG_VERSION" ] || create "$@"
exec "$@"
