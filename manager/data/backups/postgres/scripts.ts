/**
 * Shell scripts for backups that run in containers of PostgreSQL's image. Error messages call this kind of backup (base
 * backups and WAL archiving) "the method postgres". The scripts need only a POSIX shell and the tools of busybox.
 */
import { limits } from '../../../../lib/limits.js';
import { OPEN_SEGMENT_SUFFIX, SPOOL_PATH } from '../../../../model/volume/archive.js';
import { RECEIVER_ROLE } from '../../../../model/volume/methods/postgres.js';

/** The exit code of a script whose database does not accept connections yet. */
export const EXIT_NOT_READY = 75;

export const toShellCommand = (script: string, ...args: (string | number)[]): string[] => [
  'sh',
  '-c',
  script,
  'sh',
  ...args.map(String),
];

/** Makes an interrupted script exit after its current command. See agent/exec/interrupt.ts. */
export const INTERRUPTIBLE = `trap 'exit 1' TERM`;

/** Connects as the superuser of the official image, to the server that runs in PGDATA. */
const CONNECT_PREAMBLE = `
fail() { echo "$1" >&2; exit "\${2:-1}"; }
for program in psql pg_basebackup pg_receivewal; do
  command -v $program >/dev/null ||
    fail "the image of its service has no $program. The method postgres needs the official image of PostgreSQL, or one that is built on it"
done
PGUSER=\${POSTGRES_USER:-postgres} PGPASSWORD=\${POSTGRES_PASSWORD:-$PGPASSWORD}
[ -z "$POSTGRES_USER_FILE" ] || PGUSER=$(cat "$POSTGRES_USER_FILE")
[ -z "$POSTGRES_PASSWORD_FILE" ] || PGPASSWORD=$(cat "$POSTGRES_PASSWORD_FILE" 2>/dev/null)
if [ -r "$PGDATA/postmaster.pid" ]; then
  { read -r _; read -r _; read -r _; read -r PGPORT; read -r PGHOST; } <"$PGDATA/postmaster.pid"
  PGHOST=\${PGHOST:-localhost}
fi
unset PGHOSTADDR PGSERVICE PGOPTIONS
export PGUSER PGPASSWORD PGPORT PGHOST PGDATABASE=postgres PGCONNECT_TIMEOUT=10 PGAPPNAME=swarm PGCLIENTENCODING=UTF8
`;

/**
 * The preamble of the scripts that run SQL. The statements arrive on stdin, so that no process list shows them, and
 * statement logging is turned off. It defines `rewrite`, which replaces pg_hba.conf, and `finish`, which runs the
 * statements.
 */
const SQL_PREAMBLE = `${INTERRUPTIBLE}
statements=$(cat)
${CONNECT_PREAMBLE}
export PGOPTIONS='-c search_path=pg_catalog -c log_statement=none -c log_min_error_statement=panic -c statement_timeout=20s -c synchronous_commit=local -c default_transaction_read_only=off'
sql() { psql --no-psqlrc --no-password --quiet --no-align --tuples-only --set ON_ERROR_STOP=1 "$@"; }
# The image's first server, which runs the scripts of a new database, listens on no address.
hba=$(sql --command "SELECT CASE
  WHEN current_setting('server_version_num')::int < 130000 THEN 'old'
  WHEN pg_is_in_recovery() THEN 'standby'
  WHEN current_setting('listen_addresses') = '' THEN 'closed'
  ELSE current_setting('hba_file') END") || exit ${EXIT_NOT_READY}
case $hba in
  old) fail 'the method postgres needs PostgreSQL 13 or newer' ;;
  standby) fail 'PostgreSQL is in recovery, or is a standby' ${EXIT_NOT_READY} ;;
  closed) fail 'PostgreSQL listens on no address' ${EXIT_NOT_READY} ;;
esac
# A full disk must not leave half a file.
rewrite() {
  { cp -p "$hba" "$hba.new$$" && printf '%s\\n' "$@" >"$hba.new$$" && mv "$hba.new$$" "$hba"; } 2>/dev/null && return
  rm -f "$hba.new$$" 2>/dev/null
  return 1
}
finish() { printf '%s\\n' "$statements" | sql "$@"; }
`;

const buildAllowRule = (role: string): string => `host replication ${role} all scram-sha-256`;
const buildRejectRule = (role: string): string => `host all ${role} all reject`;

export const QUERY_SCRIPT = `${SQL_PREAMBLE}finish`;

/** Returns a script that lets the role replicate (and nothing else) in pg_hba.conf, and then runs the statements. */
export const buildAdmitRoleScript = (role: string): string => `${SQL_PREAMBLE}
edited=false
if ! grep -Eq '^host[a-z]*[[:space:]]+replication[[:space:]]+${role}[[:space:]]' "$hba"; then
  rules=$(cat "$hba") && rewrite '${buildAllowRule(role)}' '${buildRejectRule(role)}' "$rules" ||
    fail "cannot change $hba. Begin it with the lines \\"${buildAllowRule(role)}\\" and \\"${buildRejectRule(role)}\\""
  edited=true
fi
set -- $(df -Pk "\${PGDATA:-/}" | tail -n 1)
finish --set edited=$edited --set free_kb="\${4:-0}"`;

/** Returns a script that removes the role's rules from pg_hba.conf, and then runs the statements. */
export const buildRemoveRoleScript = (role: string): string => `${SQL_PREAMBLE}
if rules=$(grep -vxF -e '${buildAllowRule(role)}' -e '${buildRejectRule(role)}' "$hba"); then rewrite "$rules"; fi
finish`;

const PRINT_BASE_BACKUP =
  'pg_basebackup --no-password --pgdata - --format tar --wal-method fetch --checkpoint fast --label swarm';

/**
 * Prints a base backup. It includes the WAL written while it runs, so it can be restored even without the archive. If
 * pg_hba.conf does not let the superuser replicate, the script uses the WAL receiver's role, whose password it reads
 * from stdin.
 */
export const BASE_BACKUP_SCRIPT = `password=$(cat)
${CONNECT_PREAMBLE}
[ -z "$password" ] || psql --no-psqlrc --no-password --dbname replication=true --command IDENTIFY_SYSTEM >/dev/null 2>&1 ||
  PGHOST=127.0.0.1 PGUSER=${RECEIVER_ROLE} PGPASSWORD=$password
exec ${PRINT_BASE_BACKUP}`;

/**
 * Prints a base backup of a database without an archive. A temporary replication slot keeps a checkpoint from removing
 * the WAL that the backup fetches at its end. The slot ends with the session, whatever happens. psql ignores the exit
 * code of a shell command, hence the signal.
 */
export const STANDALONE_BASE_BACKUP_SCRIPT = `${CONNECT_PREAMBLE}
exec psql --no-psqlrc --no-password --quiet --output /dev/null \\
  --command "SELECT pg_create_physical_replication_slot('swarm_base_' || pg_backend_pid(), true, true)" \\
  --command '\\! ${PRINT_BASE_BACKUP} || kill $PPID'`;

/**
 * Prints the path of the data folder in the volume that is mounted at $1. Fails with the reason unless a base backup can
 * be made, and would have all that the volume has.
 */
export const LOCATE_DATA_SCRIPT = `${CONNECT_PREAMBLE}
sql() { psql --no-psqlrc --no-password --quiet --no-align --tuples-only "$@"; }
data=$(sql --command 'SHOW data_directory') || exit ${EXIT_NOT_READY}
[ "$(sql --command 'SELECT pg_is_in_recovery()')" = f ] || fail 'PostgreSQL is a standby'
sql --dbname replication=true --command IDENTIFY_SYSTEM >/dev/null || exit 1
elsewhere="PostgreSQL has its data in $data, which is not in this volume"
case $data/ in "$1"/*) ;; *) fail "$elsewhere" ;; esac
while read -r _ point _; do
  case $point in "$1"/*) case $data/ in "$point"/*) fail "$elsewhere" ;; esac ;; esac
done </proc/mounts
others=$(find "$1" '(' -path "$data" -o -name lost+found ')' -prune -o ! -type d ! -name '.*_history' -print) || exit 1
# The server leaves out links, and fails at files that it may not read.
unread=$(find "$data" -type l ! -name pg_wal -print -o ! -user "$(stat -c %u "$data/PG_VERSION")" ! -perm -004 -print) || exit 1
[ -z "$others$unread" ] || fail "it would lack $(echo "\${others:-$unread}" | head -n 1)"
echo ".\${data#"$1"}"`;

/**
 * The script of the WAL receiver, a service that streams a database's WAL into a spool folder, from which it is shipped
 * to the backup storage (the "target"). The script pauses while too much WAL waits there. It uses no replication slot
 * itself. Instead, the swarm's leader advances the database's slot once the target has a segment, so losing a receiver
 * loses no WAL.
 */
export const RECEIVER_SCRIPT = `
name=$1 host=$2 port=$3 folder=$4 from=$5 segment_bytes=$6 limit_kb=$7
export PGPASSWORD="$(cat "$8")" PGAPPNAME=$name PGCONNECT_TIMEOUT=5
say() { [ "$1" = "$said" ] || echo "$1" >&2; said=$1; }
nap() { sleep 1 & wait $!; }
has_room() {
  set -- $(du -sk ${SPOOL_PATH} 2>/dev/null) $(df -Pk ${SPOOL_PATH} | tail -n 1)
  [ "$1" -lt "$limit_kb" ] && [ "$6" -gt ${limits.archive_free_bytes_min / 1024} ]
}
trap 'kill $receiver 2>/dev/null; wait; exit 0' TERM INT
while :; do
  if has_room; then
    mkdir -p "$folder"
    # pg_receivewal continues with the last segment that it finds, and refuses one whose creation was cut off.
    ls "$folder" | grep -q '^[0-9A-F]\\{24\\}' || : >"$folder/$from${OPEN_SEGMENT_SUFFIX}"
    for open in "$folder"/*${OPEN_SEGMENT_SUFFIX}; do
      [ ! -s "$open" ] || [ $(wc -c <"$open") -eq "$segment_bytes" ] || : >"$open"
    done
    say "receiving the log of $host"
    pg_receivewal --no-password --no-loop --synchronous --directory "$folder" --username ${RECEIVER_ROLE} \\
      --dbname "host=$host port=$port keepalives_idle=10 keepalives_interval=5 keepalives_count=3" &
    receiver=$!
    while kill -0 $receiver 2>/dev/null && [ -d "$folder" ] && has_room; do nap; done
    kill $receiver 2>/dev/null
    wait $receiver
    receiver=
  else
    say 'paused: too much of the log waits for the target, or the disk is nearly full'
  fi
  nap
done`;
