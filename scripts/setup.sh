#!/usr/bin/env bash
# Prepares a checkout, and does only what is missing: npm packages, the build, and the Debian packages for the lab
# (e2e/lab). Says what it installs before it does so, and prints nothing if there is nothing to do. Never starts a
# service.
# With --lenient, it is no error if a machine cannot have the lab (not root, not Debian): the script says so, and the
# tests that need no lab can run.
set -euo pipefail
cd "$(dirname "$0")/.."
lenient=
[ "${1:-}" != --lenient ] || lenient=yes

say() { echo "setup: $*" >&2; }
fail() {
  say "$@"
  exit 1
}
cannot_have_lab() {
  [ -n "$lenient" ] ||
    fail "$*. To try swarm-ts without the lab, run \"npm ci\" and \"npx swarm -H ssh://root@HOST init\" with any Linux server or virtual machine."
  say "$* (going on without the lab)"
}

node_is_new_enough() { [ "$(node -p 'parseInt(process.versions.node)')" -ge 26 ]; }

npm_packages() {
  if [ -e node_modules/.package-lock.json ] && [ ! package-lock.json -nt node_modules/.package-lock.json ]; then return; fi
  say "installing the npm packages of package-lock.json into node_modules (npm ci)"
  npm ci --no-audit --no-fund --loglevel=error >&2
}

# Compares only the sources: a lab may be running the last build when a user adds a stack file to the checkout.
build() {
  local newer
  if [ -e dist/.built ]; then
    newer=$(find . -mindepth 1 \( -name node_modules -o -name dist -o -name '.*' \) -prune -o \
      \( -name '*.ts' -o -path './web/page/*' -o -name '*.proto' -o -name tsconfig.json -o -name build.sh -o -name package-lock.json \) \
      -newer dist/.built -print -quit)
    if [ -z "$newer" ] && bash scripts/build.sh --sources | cmp -s - dist/.built; then return; fi
  fi
  say "building into dist"
  bash scripts/build.sh
}
# Makes the bundle, which the lab's hosts run.
bundle() {
  [ dist/bundle/cli/main.js -nt dist/.built ] || node dist/scripts/bundle.js
}

# command:package. Debian 13 has the docker command in a package of its own: a pattern for apt may match nothing.
needed=(dockerd:docker.io docker:docker.io 'docker:?exact-name(docker-cli)' iptables:iptables ip:iproute2 busybox:busybox-static
  unshare:util-linux nsenter:util-linux mount:mount hostname:hostname nft:nftables conntrack:conntrack curl:curl tar:tar docker-registry:docker-registry systemctl:systemd
  wg:wireguard-tools wireguard-go:wireguard-go git:git ssh-keyscan:openssh-client)
# for tests only
[ -z "$lenient" ] || needed+=(prometheus:prometheus tcpdump:tcpdump mmdebstrap:mmdebstrap
  vde_switch:vde-switch wirefilter:vde-wirefilter xz:xz-utils gpg:gpg gpg-agent:gpg-agent gpgv:gpgv
  openssl:openssl mkfs.ext4:e2fsprogs qemu-system-x86_64:qemu-system-x86)
# Ubuntu has Chromium only as a snap. Without it, the tests in a browser are skipped.
[ -z "$lenient" ] || grep -qsx ID=ubuntu /etc/os-release || needed+=(chromium:chromium)

debian_packages() {
  local pair packages=()
  for pair in "${needed[@]}"; do
    if ! PATH=$PATH:/usr/sbin:/sbin command -v "${pair%%:*}" >/dev/null; then packages+=("${pair#*:}"); fi
  done
  [ ${#packages[@]} -gt 0 ] || return 0
  readarray -t packages < <(printf '%s\n' "${packages[@]}" | sort -u)
  if ! command -v apt-get >/dev/null; then
    cannot_have_lab "this machine has no apt-get: install what Debian calls ${packages[*]}"
    return
  fi
  say "installing the Debian packages $(sed 's/?exact-name(\([^)]*\))/\1/' <<<"${packages[*]}") (apt-get install); no service of theirs is started"
  install_without_starting "${packages[@]}"
}

# Debian's packages ask /usr/sbin/policy-rc.d whether they may start their services (invoke-rc.d(8)). 101 means no. An
# existing policy is put back afterwards.
policy=/usr/sbin/policy-rc.d
install_without_starting() {
  [ ! -e $policy ] || mv $policy $policy.before-setup
  trap restore_policy EXIT
  printf '#!/bin/sh\nexit 101\n' >$policy
  chmod 755 $policy
  export DEBIAN_FRONTEND=noninteractive
  quietly apt-get update -qq
  quietly apt-get install -y -qq --no-install-recommends "$@"
  if [ -d /run/systemd/system ]; then
    case " $* " in *" docker.io "*) systemctl disable --quiet docker.service docker.socket containerd.service ;; esac
    case " $* " in *" docker-registry "*) systemctl disable --quiet docker-registry.service ;; esac
    case " $* " in *" prometheus "*) systemctl disable --quiet prometheus.service ;; esac
  fi
  restore_policy
  trap - EXIT
}
# Runs a command, and shows its output only if it fails.
quietly() {
  local output
  output=$("$@" 2>&1) || fail "$* failed: $output"
}
restore_policy() {
  rm -f $policy
  [ ! -e $policy.before-setup ] || mv $policy.before-setup $policy
}

command -v node >/dev/null || fail "Node.js 26 or newer is needed: none is on the path"
node_is_new_enough || fail "Node.js 26 or newer is needed: this is $(node --version)"
installing=
if [ "$(uname -s)" = Linux ] && [ "$(id -u)" -eq 0 ]; then
  debian_packages & # beside the rest, because each of them leaves a core unused
  installing=$!
else
  cannot_have_lab "the lab makes network namespaces and runs container engines, so it needs root on Linux"
fi
trap wait EXIT
npm_packages
mkdir -p dist
exec 9>dist/.setup
! command -v flock >/dev/null || flock 9 # two commands at once must not build at the same time
build
bundle
exec 9>&-
wait $installing
