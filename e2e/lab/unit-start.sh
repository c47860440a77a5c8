#!/usr/bin/env bash
# Runs inside a lab host. Starts swarmd as systemd starts a service: see unit.ts.
# Usage: unit-start.sh FOLDER UMASK OPEN-FILES OOM-SCORE NAME=VALUE... COMMAND...
# Its output goes through a pipe to swarmd.log, and its pid to swarmd.pid, in the host's folder.
set -euo pipefail
folder=$1 mask=$2 open_files=$3 oom_score=$4
shift 4

# Like the journal, the reader takes a priority such as <4> from the start of a line.
exec 3> >(exec setsid perl -pe 'BEGIN { $| = 1 } s/^<[0-7]>//' >>/run/lab/swarmd.log 2>&1)
stream=$(stat --dereference --format %d:%i /proc/$$/fd/3)

cd "$folder"
umask "$mask"
# Both need CAP_SYS_RESOURCE. Without it, the daemon keeps the machine's limit, and the score from host-enter.sh.
ulimit -n "$open_files" 2>/dev/null || :
{ echo "$oom_score" >/proc/self/oom_score_adj; } 2>/dev/null || :

(exec setsid env -i "JOURNAL_STREAM=$stream" "SYSTEMD_EXEC_PID=$BASHPID" "$@") >&3 2>&3 3>&- </dev/null &
echo $! >/run/lab/swarmd.pid
