#!/bin/sh
# The first process of each app and database. Like a real one, a broken release writes its files before it exits.
write-files
[ "$(cat "$CODE")" != broken ] || exit 1
trap 'exit 0' TERM
httpd -f -p "$PORT" -h /usr/local/www &
wait $!
