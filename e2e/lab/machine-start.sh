#!/usr/bin/env bash
# Runs inside a lab host. Boots a Debian there, with systemd as the first process.
# Usage: machine-start.sh SYSTEM SERVICE DISK HIDDEN...
# DISK is a folder for everything that is written. All other files are read from SYSTEM, such as /. The folders HIDDEN
# are empty or missing. The pid of the first process, in the host's pid namespace, is written to /run/lab/first.pid.
set -euo pipefail
system=$1 service=$2 disk=$3
shift 3
root=/run/machine
first_boot=$([ -e "$disk" ] || echo yes)
mkdir -p "$disk"/{files,work,docker,containerd} "$root"

# Shares the network and the cgroups of the host. The host's cgroup namespace shows a whole tree, which systemd needs.
# shellcheck disable=SC2016  # the inner shell expands these
exec unshare --mount --pid --ipc --fork --kill-child bash -c '
  set -euo pipefail
  system=$1 service=$2 disk=$3 root=$4 first_boot=$5
  shift 5
  mount -t overlay -o "lowerdir=$system,upperdir=$disk/files,workdir=$disk/work" overlay "$root"
  for folder in docker containerd; do # engines cannot store images on an overlay
    mkdir -p "$root/var/lib/$folder"
    mount --bind "$disk/$folder" "$root/var/lib/$folder"
  done
  mount -t tmpfs -o nosuid,nodev,noexec,size=10%,mode=755 tmpfs "$root/run"
  mount -t tmpfs -o nosuid,nodev tmpfs "$root/tmp"
  mount -t proc -o nosuid,nodev,noexec proc "$root/proc"
  cat /proc/sys/kernel/random/uuid >"$root/run/boot_id"
  mount --bind "$root/run/boot_id" "$root/proc/sys/kernel/random/boot_id"
  mount -t sysfs -o ro,nosuid,nodev,noexec sysfs "$root/sys" # systemd must not set up hardware of this machine
  cgroup=/sys/fs/cgroup enter=()
  # With cgroup v2, systemd can hand out controllers only in a cgroup that has no other processes.
  if [ -e $cgroup/cgroup.controllers ]; then
    cgroup=$(mktemp -d $cgroup/machine.XXXXXX) enter=(unshare --cgroup)
    chmod 755 "$cgroup"
    echo $$ >"$cgroup/cgroup.procs"
  fi
  mount --rbind "$cgroup" "$root/sys/fs/cgroup"
  mount -t tmpfs -o mode=755 tmpfs "$root/dev"
  for device in null zero full random urandom tty; do
    touch "$root/dev/$device"
    mount --bind "/dev/$device" "$root/dev/$device"
  done
  mkdir "$root"/dev/{pts,shm,net}
  mknod "$root/dev/net/tun" c 10 200 # for wireguard-go
  mount -t devpts -o newinstance,ptmxmode=0666 devpts "$root/dev/pts"
  ln -s pts/ptmx "$root/dev/ptmx"
  # Enables only SERVICE. What configures the kernel must not start, even if a new package asks for it.
  if [ -n "$first_boot" ]; then
    rm -f "$root/etc/hostname" # systemd then keeps the name of the host
    rm -f "$root"/etc/systemd/system/*.wants/*
    ln -s "/lib/systemd/system/$service.service" "$root/etc/systemd/system/multi-user.target.wants/"
    for unit in sysctl binfmt modules-load; do ln -sf /dev/null "$root/etc/systemd/system/systemd-$unit.service"; done
    [ "$system" = / ] || cp /etc/hosts /etc/resolv.conf "$root/etc/"
  fi
  for target in sysinit multi-user graphical timers; do
    [ ! -d "$root/lib/systemd/system/$target.target.wants" ] || mount -t tmpfs tmpfs "$root/lib/systemd/system/$target.target.wants"
  done
  # The overlay has no folders of other file systems, and none below /run or /tmp.
  for hidden; do [ ! -d "$root$hidden" ] || mount -t tmpfs tmpfs "$root$hidden"; done

  read -r pid _ </proc/self/stat # the /proc of the host is still mounted here
  echo "$pid" >/run/lab/first.new
  mv /run/lab/first.new /run/lab/first.pid # atomic
  cd "$root"
  mkdir run/outside
  pivot_root . run/outside
  umount --lazy /run/outside
  mount --make-rshared / # systemd does that itself only outside a container
  # From version 256 on, systemd needs the last word on a machine with cgroup v1.
  exec "${enter[@]}" env -i container=lab PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin /lib/systemd/systemd --log-target=console SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1
' machine-start "$system" "$service" "$disk" "$root" "$first_boot" "$@"
