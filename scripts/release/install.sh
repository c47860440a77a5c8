#!/bin/sh
# Installs the command swarm, with its own Node.js. It needs no root, and edits no profile.
#
#   SWARM_PREFIX        where bin/swarm and share/swarm-ts go. Default: ~/.local, or /usr/local for root
#   SWARM_RELEASE_URL   a mirror of the files of this release
#
# The braces keep a shell from running any of a download that was cut.
{
  set -eu
  umask 022
  version='@VERSION@'
  origin='@URL@'
  checksums='@CHECKSUMS@'
  with_npm="With Node.js, install swarm-ts-$version.tgz of the release by npm"

  fail() {
    printf 'Error: %s\n' "$1" >&2
    exit 1
  }
  has() { command -v "$1" >/dev/null; }

  platform() {
    printf '%s-%s\n' "$(uname -s)" "$(uname -m)" | tr '[:upper:]' '[:lower:]' | sed 's/x86_64/x64/; s/aarch64/arm64/'
  }
  download() {
    if has curl; then
      curl --fail --silent --show-error --location --speed-limit 1 --speed-time 60 "$1"
    elif wget --version >/dev/null 2>&1; then
      wget --no-verbose --tries 3 --timeout 60 -O - "$1"
    elif has wget; then
      wget -q -O - "$1" # BusyBox, whose build in Debian 12 crashes with a timeout
    else
      fail 'the download needs curl or wget'
    fi
  }
  sha256() {
    if has sha256sum; then sha256sum; else shasum -a 256; fi | cut -d ' ' -f 1
  }

  top=swarm-ts-$version-$(platform)
  expected=$(printf '%s\n' "$checksums" | sed -n "s|  $top\.tar\.gz\$||p")
  [ -n "$expected" ] || fail "this release has no archive for $(platform). $with_npm"
  origin=${SWARM_RELEASE_URL:-$origin}
  [ -n "$origin" ] || fail 'this release was built without an address. Set SWARM_RELEASE_URL to that of its files'
  has sha256sum || has shasum || fail 'the check of the download needs sha256sum or shasum'

  if [ "$(id -u)" = 0 ]; then usual=/usr/local; else usual=${HOME:+${HOME%/}/.local}; fi
  prefix=${SWARM_PREFIX:-$usual}
  case $prefix in /*) prefix=${prefix%/} ;; *) fail 'SWARM_PREFIX, or else HOME, must be an absolute path' ;; esac
  home=$prefix/share/swarm-ts
  link=$prefix/bin/swarm
  case $(readlink "$link" || :) in
    "$home"/*) ;;
    *) [ ! -e "$link" ] || fail "$link was installed in another way. Remove it, or set SWARM_PREFIX" ;;
  esac
  { mkdir -p "$home" "$prefix/bin" && [ -w "$prefix/bin" ] && draft=$(mktemp -d "$home/.draft.XXXXXX"); } ||
    fail "cannot write to $prefix. Set SWARM_PREFIX to a folder of yours"
  trap 'rm -rf "$draft"' EXIT
  trap 'exit 1' HUP INT TERM

  url=${origin%/}/$top.tar.gz
  printf 'Downloading %s\n' "$url" | sed 's|//[^/]*@|//|' # a mirror's password stays out of logs
  download "$url" >"$draft/archive" || fail 'the download has failed. Nothing was installed'
  found=$(sha256 <"$draft/archive")
  [ "$found" = "$expected" ] || fail "the download has the SHA-256 $found, not $expected. Nothing was installed"
  tar -xzf - -C "$draft" <"$draft/archive"
  "$draft/$top/bin/swarm" --version </dev/null >/dev/null ||
    fail "its Node.js does not run on this system. If it lacks libatomic.so.1, install the package libatomic1 or libatomic, and try again. $with_npm"

  [ ! -e "$home/$top" ] || mv "$home/$top" "$draft/replaced"
  mv "$draft/$top" "$home/$top"
  ln -sf "$home/$top/bin/swarm" "$link"
  # On a node, swarmd may run from an older version until "swarm upgrade".
  [ -e /var/lib/swarm ] || for other in "$home"/swarm-ts-*; do [ "$other" = "$home/$top" ] || rm -rf "$other"; done

  printf 'Installed swarm-ts %s as %s\n' "$version" "$link"
  escaped=$(printf %s "$prefix" | sed 's/[\\"`$]/\\&/g')
  [ "$(command -v swarm)" = "$link" ] ||
    printf '%s\n' "To use it, run this, and add it to your shell's profile:" "  export PATH=\"$escaped/bin:\$PATH\""
  echo '"swarm --help" shows the first steps.'
}
