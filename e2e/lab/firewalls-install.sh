#!/usr/bin/env bash
# Runs inside a lab host. Usage: firewalls-install.sh SYSTEM
# Gives the host the firewalld and ufw that are unpacked in the folder SYSTEM, and a D-Bus. They run in a chroot, since a
# host shares /etc with the machine. The rest does what the scripts of their packages would.
set -euo pipefail
root=/run/firewalls
mkdir -p $root /var/lib/firewalls/{files,work} /run/dbus /run/sbin
mount -t tmpfs -o mode=755 tmpfs /run/sbin # /run itself is noexec
mount -t overlay -o "lowerdir=$1,upperdir=/var/lib/firewalls/files,workdir=/var/lib/firewalls/work" overlay $root
for folder in /dev /proc /run/dbus; do
  mkdir -p $root$folder
  mount --bind $folder $root$folder
done

cd $root
for folder in bin sbin lib lib64; do [ -e $folder ] || ln -s usr/$folder $folder; done
rm -df var/run
ln -s /run var/run
echo root:x:0:0::/root:/bin/sh >etc/passwd
echo root:x:0: >etc/group
for name in ip{,6}tables{,-restore,-save}; do ln -s xtables-nft-multi usr/sbin/$name; done
cp usr/share/ufw/iptables/*.rules usr/share/ufw/ufw.conf etc/ufw/
cat >etc/bus.conf <<END
<busconfig>
  <listen>unix:path=/run/dbus/system_bus_socket</listen>
  <policy context="default"><allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy>
</busconfig>
END
chroot . dbus-daemon --config-file=/etc/bus.conf --fork

cp -a /usr/local/sbin/. /run/sbin
for program in firewalld firewall-cmd ufw; do
  printf '#!/bin/sh\nexec chroot %s %s "$@"\n' $root $program >/run/sbin/$program
  chmod 755 /run/sbin/$program
done
mount --bind /run/sbin /usr/local/sbin
