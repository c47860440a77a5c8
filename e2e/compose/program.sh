#!/bin/sh
# The program of every service in the comparison. It serves its name, its host name, its address and that of the caller
# at port 80, and appends its events to /journal/events if a project mounts that folder. Arguments: its name, and then
# `once` to exit at once, or `stubborn` to ignore the stop signal.
name=$1
note() { [ ! -d /journal ] || echo "$name $1" >>/journal/events; }
stop() {
  note "$1"
  [ "$2" != stubborn ] || return 0
  sleep 1 # so that the journal shows whether a dependency was stopped meanwhile
  note exit
  exit 0
}

for signal in TERM QUIT USR1; do trap "stop SIG$signal '${2:-}'" $signal; done
trap 'exit 1' USR2
note start
[ "${2:-}" != once ] || exit 0

# /dev/shm is writable in every container, and empty after every start.
mkdir -p /dev/shm/www
echo "$name" >/dev/shm/www/name
hostname >/dev/shm/www/hostname
hostname -i >/dev/shm/www/address
ln -s /usr/local/cgi-bin /dev/shm/www/cgi-bin
httpd -p 80 -h /dev/shm/www
touch /dev/shm/started
while :; do
  sleep 86400 &
  wait $!
done
