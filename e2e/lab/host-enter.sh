#!/usr/bin/env bash
# Runs a command inside a lab host. Usage: host-enter.sh PID CGROUP-FILE... -- COMMAND...
# Enters the cgroups first, because a process cannot do so from inside the cgroup namespace (cgroups(7), nsdelegate).
set -euo pipefail
pid=$1
shift
while [ "$1" != -- ]; do
  echo $$ >"$1"
  shift
done
shift
# The unit gives swarmd an OOM score, and swarmd starts its programs differently with any score but 0. Not every machine
# may lower a score, so each daemon inherits a raised one, whether the lab, `swarm init` or systemd starts it.
echo 100 >/proc/self/oom_score_adj
exec nsenter --target "$pid" --all -- "$@"
