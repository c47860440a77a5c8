/**
 * Collects the facts about a host that are needed to plan its preparation as a node: a shell script prints them, and
 * `parseHostFacts` parses its output.
 */
import { isIP } from 'node:net';
import { BUILDX_NEEDED_FROM } from '../../../host/buildkit.js';
import {
  ENGINES_WITH_BUILDX,
  findDistributionFamily,
  PACKAGE_MANAGERS,
  TOOLS,
  type DistributionFamily,
  type Tool,
} from '../../../host/distributions.js';
import { FIREWALLS, type FirewallDriver } from './firewalls.js';

/**
 * The host's Docker Engine. 'snap' means that it is installed as a snap package. `runs` says whether its daemon is
 * running.
 */
export type EngineState =
  | { kind: 'missing' }
  | { kind: 'snap' }
  | { kind: 'installed'; version: string; runs: boolean };

export interface HostPreparationFacts {
  /** As uname prints it. */
  system: string;
  /** The name for display, such as "Debian GNU/Linux 12 (bookworm)". */
  distribution: string;
  family: DistributionFamily;
  hasSystemd: boolean;
  engine: EngineState;
  /**
   * The programs that a node needs and the host lacks. `wireguard-go` is only needed if the kernel has no WireGuard.
   */
  missingTools: Tool[];
  /** The engine is the distribution's own, and its docker command has no BuildKit. */
  lacksBuildx: boolean;
  /** Node.js needs libatomic from version 25 on. */
  lacksLibatomic: boolean;
  /** The running kernel's release, if that kernel lacks a module that networks or the engine need. */
  incompleteKernel: string | undefined;
  /** Packages whose installation was interrupted. */
  unfinishedPackages: string[];
  /** The active firewall, with its rules as its list command prints them. */
  firewall: { kind: FirewallDriver; rules: string[] } | undefined;
  /** The host's addresses. `interface` is "" if the host cannot report the interface's name. */
  addresses: { address: string; interface: string }[];
  /** The address from which the host reaches the manager. */
  sourceAddress: string | undefined;
}

/** The last two modules are for iptables rules. */
const KERNEL_MODULES = ['br_netfilter', 'vxlan', 'nft_compat', 'xt_conntrack'];

const FIREWALL_PROBES = FIREWALLS.map(
  ({ name, isActiveScript, listScript }) =>
    `if ${isActiveScript}; then echo firewall=${name}; ${listScript} | sed 's/^/rule=/'; fi`,
);

/**
 * Prints one fact on each line, and changes nothing. `$1` is the IP address of a manager, if there is one. `dockerd
 * --version` gives the engine's version even if the engine does not run.
 */
export const FACTS_SCRIPT = `exec 2>/dev/null; export LC_ALL=C
echo "system=$(uname -s)"
(. /etc/os-release && echo "ids=$ID $ID_LIKE" && echo "distribution=$PRETTY_NAME")
[ -d /run/systemd/system ] && echo systemd=yes
for program in ${[...TOOLS, ...PACKAGE_MANAGERS, 'docker'].join(' ')}; do command -v $program >/dev/null && echo program=$program; done
{ [ -d /sys/module/wireguard ] || modprobe --dry-run wireguard; } && echo wireguard=kernel
command -v modprobe >/dev/null && for module in ${KERNEL_MODULES.join(' ')}; do
  [ -d /sys/module/$module ] || modprobe --dry-run $module || echo "incomplete=$(uname -r)"
done
libraries=$(PATH=$PATH:/sbin ldconfig -p) && case $libraries in *libatomic.so.1*) ;; *) echo libatomic=missing ;; esac
[ -e /snap/bin/docker ] && echo snap=yes
echo "dockerd=$(dockerd --version)"
engine=$(docker version --format '{{.Server.Version}}') && echo "engine=$engine"
for package in ${ENGINES_WITH_BUILDX.join(' ')}; do
  { dpkg-query -W -f '\${db:Status-Abbrev}' $package | grep -q ^.i || rpm -q $package; } >/dev/null &&
    ! DOCKER_CONFIG=/nonexistent docker buildx version >/dev/null && echo buildx=missing
done
[ -S /var/run/docker.sock ] && echo socket=yes
dpkg-query -W -f '\${db:Status-Abbrev}\${Package}\\n' | sed -n 's/^i[HUF]./unfinished=/p'
${FIREWALL_PROBES.join('\n')}
if command -v ip >/dev/null; then
  ip -o address show scope global | sed 's/^[0-9]*: \\([^ ]*\\) *inet6* \\([^ /]*\\).*/address=\\2 \\1/'
  [ -z "$1" ] || ip route get "$1" | sed -n 's/.* src \\([^ ]*\\).*/source=\\1/p'
else
  for address in $(hostname -I); do echo "address=$address"; done
fi
true`;

/** Reads the output of FACTS_SCRIPT. */
export function parseHostFacts(output: string): HostPreparationFacts {
  const lines = output.split('\n');
  const getAll = (name: string): string[] =>
    lines.filter((line) => line.startsWith(`${name}=`)).map((line) => line.slice(name.length + 1).trim());
  const getFirst = (name: string): string => getAll(name)[0] ?? '';
  const programs = new Set(getAll('program'));
  const firewall = FIREWALLS.find(({ name }) => name === getFirst('firewall'));
  const engine = parseEngineState(getFirst, programs.has('docker'));
  return {
    system: getFirst('system'),
    distribution: getFirst('distribution') || getFirst('system'),
    family: findDistributionFamily(getFirst('ids').split(' '), programs),
    hasSystemd: getFirst('systemd') !== '',
    engine,
    missingTools: TOOLS.filter(
      (tool) => !programs.has(tool) && (tool !== 'wireguard-go' || getFirst('wireguard') === ''),
    ),
    lacksBuildx:
      getFirst('buildx') === 'missing' && engine.kind === 'installed' && parseInt(engine.version) >= BUILDX_NEEDED_FROM,
    lacksLibatomic: getFirst('libatomic') === 'missing',
    incompleteKernel: getAll('incomplete')[0],
    unfinishedPackages: getAll('unfinished'),
    firewall: firewall && { kind: firewall, rules: getAll('rule') },
    addresses: getAll('address')
      .map((line) => line.split(' '))
      .flatMap(([address = '', name = '']) => (isIP(address) ? [{ address, interface: name }] : [])),
    sourceAddress: getAll('source').find((address) => isIP(address)),
  };
}

function parseEngineState(getFact: (name: string) => string, hasClient: boolean): EngineState {
  if (getFact('snap') !== '' && getFact('dockerd') === '') return { kind: 'snap' };
  const version = /\d+\.\d+[.\d]*/.exec(getFact('engine') || getFact('dockerd'))?.[0];
  if (version === undefined) return { kind: 'missing' };
  return { kind: 'installed', version, runs: getFact(hasClient ? 'engine' : 'socket') !== '' };
}
