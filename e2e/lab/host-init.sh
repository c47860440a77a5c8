#!/usr/bin/env bash
# The first process (pid 1) of a lab host. Sets up what is private to the host, then reaps orphans until it is killed.
# When it ends, the kernel ends every process of the host and removes its mounts and network devices.
# When everything is ready, prints its pid and start time as the machine sees them.
set -euo pipefail
name=$1 dir=$2
cd -P "$(dirname "$0")/../.." # the working folder stays reachable even if a mount hides its path
checkout=$PWD

read -r -a stat </proc/self/stat # the machine's /proc is still mounted here

cgroups=$(stat --file-system --format %T /sys/fs/cgroup) # by the mounts, as in cgroups.ts

# The options of /proc, /sys and /run are those that Debian gives them.
mount -t proc -o nosuid,nodev,noexec proc /proc
mount -t sysfs -o nosuid,nodev,noexec sysfs /sys
if [ "$cgroups" = cgroup2fs ]; then
  mount -t cgroup2 cgroup2 /sys/fs/cgroup
  sed -e 's/[a-z]\+/+&/g' /sys/fs/cgroup/cgroup.controllers >/sys/fs/cgroup/cgroup.subtree_control
else
  mount -t tmpfs -o mode=755 tmpfs /sys/fs/cgroup
  while IFS=: read -r _ controllers _; do
    [ -n "$controllers" ] || continue # the line of cgroup v2, which has no controllers here
    folder=/sys/fs/cgroup/${controllers#name=}
    mkdir "$folder"
    case $controllers in
      name=*) mount -t cgroup -o "none,$controllers" cgroup "$folder" ;;
      *) mount -t cgroup -o "$controllers" cgroup "$folder" ;;
    esac
  done </proc/self/cgroup
fi

resolv=$(readlink -m /etc/resolv.conf) # often a link into /run, which the next mount hides
mount -t tmpfs -o nosuid,nodev,noexec,size=10%,mode=755 tmpfs /run
mkdir -p /run/lab /run/lock
mount --bind "$dir" /run/lab
hostname "$name"
mount --bind "$dir/hosts" /etc/hosts
# Programs of another release. This folder is first in PATH.
[ ! -e "$dir/sbin" ] || mount --bind "$dir/sbin" /usr/local/sbin
case $resolv in /run/*) mkdir -p "$(dirname "$resolv")" && touch "$resolv" ;; esac
[ ! -e "$resolv" ] || mount --bind "$dir/resolv.conf" "$resolv"
mkdir -p "$dir/../shared" /run/shared
mount --bind "$dir/../shared" /run/shared
var_lib=$dir/var-lib
if [ -e "$dir/disk.img" ]; then # see disk.ts
  disk=/run/disk
  var_lib=$disk/var-lib
  mkdir $disk
  # The loop device ends with the mount. It needs no barriers, since the machine's page cache survives the host.
  mount -t ext4 -o loop,commit=600,nobarrier,noinit_itable "$dir/disk.img" $disk
  mkdir -p "$var_lib/docker"
  mount --bind "$var_lib/docker" "$var_lib/docker" # or else the engine does, and hides the mounts below
  # Each unmount of a container's root syncs the file system of its layers, which would hide a missing fsync.
  for folder in overlay2 image; do
    mkdir -p "$dir/image-store/$folder" "$var_lib/docker/$folder"
    mount --bind "$dir/image-store/$folder" "$var_lib/docker/$folder"
  done
  mkdir -p $disk/srv
  mount --bind $disk/srv /srv
  mount -t tmpfs -o mode=755 tmpfs /mnt
  mkdir /mnt/shared
fi
mount --rbind "$var_lib" /var/lib # last, because it hides the folders of all labs
if [ ! . -ef "$checkout" ]; then
  mkdir -p "$checkout"
  mount --no-canonicalize --rbind . "$checkout"
fi
# As systemd does. unshare has made all mounts private, so none of them is a peer of one of the machine's.
mount --make-rshared /
cd /
ip link set lo up

trap 'exit 0' TERM
echo "ready ${stat[0]} ${stat[21]}"
exec >/dev/null 2>&1
while :; do
  sleep infinity &
  wait $! || :
done
