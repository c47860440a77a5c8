#!/usr/bin/env bash
# Starts a lab host: a process tree with its own namespaces. Its first process is host-init.sh.
# Usage: host-start.sh NAME DIR [--outer FILE]... [--inner FILE]...
# The switch and the routers (nat1, nat2) only get a network namespace.
# The FILEs are cgroup.procs files of cgroups for this host. The outer ones
# become the roots of its cgroup namespace. With cgroup v2, its processes must then move to an inner one, because a
# cgroup whose children have controllers cannot contain processes itself (kernel, cgroup-v2, "No Internal Process").
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
name=$1 dir=$2
shift 2

inner=()
while [ $# -gt 0 ]; do
  case $1 in
    --outer) echo $$ >"$2" ;;
    --inner) inner+=("$2") ;;
  esac
  shift 2
done

case $name in
  switch) exec unshare --net --uts bash "$here/switch-init.sh" ;;
  nat*) exec unshare --net bash "$here/nat-init.sh" ;;
esac

# shellcheck disable=SC2016  # the inner shell expands these
exec unshare --cgroup bash -c '
  set -euo pipefail
  init=$1 name=$2 dir=$3
  shift 3
  for file; do echo $$ >"$file"; done
  exec unshare --net --mount --uts --ipc --pid --fork --kill-child bash "$init" "$name" "$dir"
' host-start "$here/host-init.sh" "$name" "$dir" "${inner[@]}"
