/**
 * Shell scripts that run in the containers of a PostgreSQL standby and its primary. They need only a POSIX shell and
 * the tools of busybox. A "clone" is the standby's copy of the data, and has a random name. The "rule" is the primary's
 * `synchronous_standby_names`, which makes commits wait for one clone.
 */
import { limits } from '../../../../lib/limits.js';
import { REFUSED_EXIT_CODE } from '../../../../model/volume/calls/standby.js';
import { CLEAR_RECOVERY_OPTIONS } from '../../../../model/volume/methods/postgres.js';
import { STANDBY_ROLE } from '../../../../model/volume/standby.js';
import { INTERRUPTIBLE, QUERY_SCRIPT } from '../../backups/postgres/scripts.js';

/**
 * The prefix of a file in PGDATA, followed by the standby's id. The file holds the clone's name. It is written last, so
 * it also marks the clone as complete.
 */
const CLONE_FILE = 'swarm_clone.';

/**
 * The standby's main command. Clones the primary if necessary, and then streams its WAL. After a promotion it only
 * sleeps, since the data is about to be handed to the new primary's task. `hot_standby` is off so that the standby can
 * also replay the WAL of a primary with higher limits (such as `max_connections`) than its own.
 */
export const STANDBY_SCRIPT = `
set -e
id=$1 host=$2 port=$3 timeout=$4 slot=${STANDBY_ROLE}_$1
export PGPASSWORD="$(cat "$5")"
shift 5
connection="host=$host port=$port user=${STANDBY_ROLE} connect_timeout=5 keepalives_idle=10 keepalives_interval=5 keepalives_count=3"
signal=TERM child=
trap 'kill -$signal $child 2>/dev/null || :; wait; exit 0' TERM INT
run() { "$@" & child=$!; wait $child; }
mkdir -p "\${PGDATA:?}"
cd "$PGDATA"
if [ ! -s ${CLONE_FILE}$id ]; then
  echo "cloning $host" >&2
  rm -rf ./* ./.[!.]*
  run pg_basebackup --no-password --dbname "$connection application_name=$id" --pgdata . --slot $slot --checkpoint fast --no-manifest
  rm -f ${CLONE_FILE}* promote
  sed -i '/^synchronous_standby_names/d' postgresql.auto.conf
  : >standby.signal
  sync -f .
  echo "\${id}_$(tr -d - </proc/sys/kernel/random/uuid)" >${CLONE_FILE}$id
  sync -f .
fi
rm -f postmaster.pid
signal=INT
[ ! -e standby.signal ] || run docker-entrypoint.sh "$@" \\
  -c "primary_conninfo=$connection application_name=$(cat ${CLONE_FILE}$id) options='-c wal_sender_timeout=$timeout'" \\
  -c primary_slot_name=$slot -c wal_receiver_timeout=$timeout -c wal_retrieve_retry_interval=200ms \\
  -c hot_standby=off -c listen_addresses= -c ssl=off -c archive_mode=off -c fsync=on -c restore_command= \\
  -c recovery_target_timeline=current -c recovery_min_apply_delay=0 \\
  ${CLEAR_RECOVERY_OPTIONS}
[ ! -e standby.signal ]
signal=TERM
run sleep 2147483647`;

/**
 * Promotes the standby with the id $1, if its clone has the name $2: lets it replay all of its WAL, and shuts it down
 * as a primary.
 */
export const PROMOTE_SCRIPT = `${INTERRUPTIBLE}
[ "$(cat "$PGDATA/${CLONE_FILE}$1" 2>/dev/null)" = "$2" ] || exit ${REFUSED_EXIT_CODE}
cd "$PGDATA" || exit 1
signal() { read -r server <postmaster.pid && kill -$1 "$server"; } 2>/dev/null
while [ -e standby.signal ]; do
  ! grep -qs '^standby' postmaster.pid || { : >promote; signal USR1; }
  sleep 0.05
done
while [ -e postmaster.pid ]; do
  ! grep -qs '^ready' postmaster.pid || signal INT
  sleep 0.05
done
rm -f promote`;

/**
 * Shell functions that need no database connection, since commits that wait for a lost standby may have used up all
 * connections:
 * - `titled` prints the ids of the server's processes whose title contains its argument.
 * - `has_standby` succeeds if the standby is connected.
 * - `rule` prints our value of `synchronous_standby_names`, if it is set.
 */
const OFFLINE_PREAMBLE = `${INTERRUPTIBLE}
settings=$PGDATA/postgresql.auto.conf
titled() { grep -ls "^postgres: .*$1" /proc/[0-9]*/cmdline | cut -d / -f 3; }
has_standby() { [ -n "$(titled 'walsender ${STANDBY_ROLE} ')" ]; }
rule() { sed -n "s/^synchronous_standby_names = '\\(.*${STANDBY_ROLE}_.*\\)'$/\\1/p" "$settings"; }
`;

/** Prints the port and the rule of a primary that runs without its standby. Fails in any other case. */
export const EXAMINE_OFFLINE_SCRIPT = `${OFFLINE_PREAMBLE}
grep -q '^ready' "$PGDATA/postmaster.pid" && ! has_standby &&
  { sed -n 4p "$PGDATA/postmaster.pid"; rule; } | tr '\\n' '|'`;

/**
 * Removes the rule whose text contains the random token $1, without a database connection. It checks for the token
 * again just before it replaces the settings file, since `sync` may have taken long.
 */
export const RELEASE_OFFLINE_SCRIPT = `${OFFLINE_PREAMBLE}
set -e
draft=$settings.$$
trap 'rm -f "$draft"' EXIT
cp -p "$settings" "$draft"
sed "/${STANDBY_ROLE}_$1/d" "$settings" >"$draft"
sync "$draft"
! grep -q "${STANDBY_ROLE}_$1" "$settings" || mv "$draft" "$settings"
kill -HUP "$(head -n 1 "$PGDATA/postmaster.pid")"`;

const DISCONNECT_CLIENTS_SQL = `SELECT pg_terminate_backend(pid) FROM pg_stat_activity
  WHERE backend_type = 'client backend' AND application_name <> 'swarm'`;

/**
 * Runs the leader's SQL query in the primary's container, and resets the timer of a watchdog there. The script starts
 * the watchdog if necessary, and the watchdog works without swarmd. A primary that hears from neither the leader nor
 * its standby may have been replaced, and its clients would wait for their commits forever. So the watchdog closes the
 * clients' connections. It does not stop the server, since no manager might be there to start it again. The timer is
 * reset by writing to the file `fed`.
 */
export const QUERY_WITH_WATCHDOG_SCRIPT = `${QUERY_SCRIPT} || exit
${OFFLINE_PREAMBLE}
guard=/dev/shm/${STANDBY_ROLE}
if mkdir $guard 2>/dev/null; then (
  # As the container's first process, the server would take a child that fails for a crash.
  trap 'exit 0' HUP INT TERM
  silence=0
  while sleep 2; do
    silence=$((silence + 2000))
    [ ! -s $guard/fed ] || { : >$guard/fed; silence=0; }
    [ $silence -gt ${2 * limits.standby_interval_ms} ] || continue
    [ -n "$(rule)" ] || break
    has_standby || sql --command "${DISCONNECT_CLIENTS_SQL}" || kill -TERM $(titled ' waiting for ')
  done
  rm -r $guard
  exit 0
) </dev/null >/dev/null 2>&1 & fi
echo 2>/dev/null >$guard/fed || :`;
