/**
 * Shell scripts that recover a PostgreSQL database from a base backup and its archived WAL. They work with any `sh`,
 * and with GNU tools or BusyBox. Each script runs in the database's data folder.
 */
import { CLEAR_RECOVERY_OPTIONS } from '../../../model/volume/methods/postgres.js';
import { STANDBY_ROLE } from '../../../model/volume/standby.js';

/**
 * Unpacks the base backup on standard input, and prints the owner of the data. The server requires mode 700 for its
 * folder.
 */
export const UNPACK = `
tar -x --numeric-owner && cat >/dev/null
owner=$(stat -c %u:%g PG_VERSION)
chown "$owner" . && chmod 700 .
[ ! -e backup_manifest ] || chown "$owner" backup_manifest
echo "$owner"`;

/** Like UNPACK, into the folder $1. The server's user also gets the folders above it, up to the top of the volume. */
export const UNPACK_STANDALONE = `
mkdir -p "$1" && cd "$1"
${UNPACK}
rm -f backup_manifest
until [ "$PWD" = "$0" ]; do cd .. && chown "$owner" .; done`;

const FILTER_SEGMENTS = `grep -E '^[0-9A-F]{24}$'`;

/** Unpacks a part of the WAL archive (a tar file of segments) from standard input. */
export const UNPACK_PART = `
mkdir -p pg_wal/archived
tar -x -C pg_wal/archived && cat >/dev/null`;

/**
 * Moves into pg_wal the archived segments that come after the base backup's own segments. The base backup's segments
 * take precedence, since they are complete and certainly belong to its history. A `.partial` segment is used unless it
 * is empty or the complete segment exists. Prints the segment size, and then all file names.
 */
export const MERGE_ARCHIVED_WAL = `
cd pg_wal
mkdir -p archived
own=$(ls | ${FILTER_SEGMENTS} | tail -n 1)
for file in $(ls archived | grep -E '^[0-9A-F]{24}([.]partial)?$' | awk -v own="x$own" '("x" substr($0, 1, 24)) > own'); do
  [ ! -s "archived/$file" ] || [ -e "\${file%.partial}" ] || mv "archived/$file" "\${file%.partial}"
done
rm -rf archived
chown -Rh "$(stat -c %u:%g ../PG_VERSION)" .
stat -c %s "$own"
ls`;

/**
 * Prints the last record of the last segment that has records. The script reads that segment on its own, so it also
 * finds records after a break in the WAL, which the server would mistake for the end.
 */
export const PRINT_LAST_RECORD = `
for segment in $(ls -r pg_wal | ${FILTER_SEGMENTS}); do
  pg_waldump --path pg_wal "$segment" 2>/dev/null | grep '^rmgr' | tail -n 1 | cut -c 1-200 | grep . && break
done || :`;

/**
 * Finds where a point-in-time recovery to the time $1 must stop. Prints the position and the time of the last commit up
 * to $1, or "immediate" if the base backup already contains that commit. Prints nothing if no commit is later than $1.
 *
 * PostgreSQL's own recovery_target_time is not used, since it fails if no commit follows the target. It also replays
 * everything up to the following commit, and so would repeat a DROP DATABASE, which removes its files before it
 * commits.
 */
export const FIND_RECOVERY_TARGET = `
field() { sed -n "s|.*\\"$1\\": \\"*\\([0-9A-F/]*\\).*|\\1|p" backup_manifest; }
timeline=$(field Timeline) start=$(field End-LSN)
pg_waldump --path pg_wal --timeline "$timeline" --start "$start" --rmgr Transaction 2>/dev/null |
  awk -v moment="$1" -v last=immediate '/desc: COMMIT/ {
    match($0, /[0-9]+-[0-9]+-[0-9]+ [0-9:.]+/)
    time = substr($0, RSTART, RLENGTH)
    if (time > moment) { print last; exit }
    match($0, /lsn: [^,]+/)
    last = substr($0, RSTART + 5, RLENGTH - 5) " " time
  }'`;

/**
 * Defines the shell functions `start` and `stop`. `start` runs the server in the background with the settings below and
 * its own arguments, and returns when the server accepts connections. The settings override everything that depends on
 * the service's files, network or command line.
 */
export const SERVER_FUNCTIONS = `
recorded() { pg_controldata . | sed -n "s/^$1 setting: *//p"; }
start() {
  postgres -D "$PWD" -c listen_addresses=127.0.0.1 -c unix_socket_directories= -c ssl=off \\
    -c archive_mode=off -c autovacuum=off -c max_worker_processes=0 -c fsync=off \\
    -c max_prepared_transactions="$(recorded max_prepared_xacts)" \\
    -c track_commit_timestamp="$(recorded track_commit_timestamp)" \\
    -c logging_collector=off -c log_destination=stderr -c log_min_messages=warning -c log_line_prefix= \\
    -c log_error_verbosity=default -c lc_messages=C -c timezone=UTC "$@" &
  server=$!
  until grep -qs '^ready' postmaster.pid; do
    kill -0 $server 2>/dev/null || exit 1
    sleep 0.1
  done
}
stop() { kill -INT $server && wait $server; }`;

/**
 * Replays pg_wal, and leaves a database that is promoted and shut down. The arguments are further server settings.
 * Prints the position at which the replay ended, which is where the new timeline begins.
 */
export const RECOVER = `${SERVER_FUNCTIONS}
rm -f backup_manifest standby.signal
# Its commits would wait for the standby of the original.
[ ! -e postgresql.auto.conf ] || sed -i '/^synchronous_standby_names.*${STANDBY_ROLE}_/d' postgresql.auto.conf
: >recovery.signal
start -c hot_standby=off -c restore_command=false -c recovery_target_timeline=current \\
  -c recovery_target_action=promote -c recovery_target_inclusive=on -c recovery_min_apply_delay=0 \\
  ${CLEAR_RECOVERY_OPTIONS} "$@" >&2
stop >&2
timeline=$(pg_controldata . | sed -n "s/^Latest checkpoint's TimeLineID: *//p")
awk 'NF { end = $2 } END { print end }' "pg_wal/$(printf %08X "$timeline").history"`;
