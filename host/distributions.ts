/** How each family of distributions gets Docker Engine, and the tools that swarmd runs. */

/** A node runs without these, so a release that lacks their packages is no obstacle. */
export const ENCRYPTION_TOOLS = ['wg', 'wireguard-go'] as const;
export const TOOLS = ['nft', 'conntrack', 'iptables', 'ip', 'tc', 'sysctl', ...ENCRYPTION_TOOLS] as const;
export type Tool = (typeof TOOLS)[number];

/** Its scripts get the names of packages as arguments. */
export interface PackageManager {
  name: string;
  /** The package of each tool. */
  tools: Record<Tool, string>;
  /** The package of libatomic.so.1. */
  libatomic: string;
  /** Fetches the lists of packages. */
  refresh: string;
  /** Prints "NAME VERSION" for each package that it can install. */
  offered: string;
  /** Installs packages. It removes none, and keeps the files in /etc. */
  install: string;
  /** Matches the line with which it says that another program is using it. */
  busy: RegExp;
}

export interface EnginePackages {
  /** Its version is that of the engine. */
  main: string;
  /** What the engine needs without depending on it. Each is installed if the release has it. */
  extras: readonly string[];
}

export interface Family {
  /** Unset: the user installs what is missing. */
  manager?: PackageManager;
  /** Unset: the distribution has no engine, or we do not drive its package manager. */
  engine?: EnginePackages;
  /** How to install the engine by hand. */
  advice: string;
}

/** needrestart would restart the host's services, also an engine that is there. */
const UNATTENDED = 'export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1';

const WIREGUARD = { wg: 'wireguard-tools', 'wireguard-go': 'wireguard-go' };

const APT: PackageManager = {
  name: 'apt',
  tools: {
    nft: 'nftables',
    conntrack: 'conntrack',
    iptables: 'iptables',
    ip: 'iproute2',
    tc: 'iproute2',
    sysctl: 'procps',
    ...WIREGUARD,
  },
  libatomic: 'libatomic1',
  refresh: 'apt-get update -qq',
  offered: `apt-cache show --no-all-versions "$@" | awk '/^Package:/ { name = $2 } /^Version:/ { print name, $2 }'`,
  // apt refuses to work after a power failure in dpkg, until dpkg has gone on. What dpkg cannot finish, apt repairs.
  install: `${UNATTENDED}
dpkg --force-confold --configure --pending >/dev/null 2>&1
apt-get install -qq --fix-broken --no-remove --no-install-recommends -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-confold "$@"`,
  busy: /Could not get lock .*/,
};

const DNF: PackageManager = {
  name: 'dnf',
  tools: {
    nft: 'nftables',
    conntrack: 'conntrack-tools',
    iptables: 'iptables-nft',
    ip: 'iproute',
    tc: 'iproute-tc',
    sysctl: 'procps-ng',
    ...WIREGUARD,
  },
  libatomic: 'libatomic',
  refresh: 'dnf -q -y makecache',
  offered: String.raw`dnf -q -y repoquery --latest-limit=1 --queryformat '%{name} %{version}\n' "$@"`,
  install: 'dnf -q -y install "$@"',
  // Version 4 waits by itself.
  busy: /Failed to obtain rpm transaction lock.*/,
};

export const START_ENGINE = 'systemctl enable --now docker';
export const fromDocker = (page = ''): string => `see https://docs.docker.com/engine/install/${page}`;

const DEBIAN: Family = {
  manager: APT,
  // Without apparmor, the engine starts no container on a kernel that has it. Debian 13 has the command apart.
  engine: { main: 'docker.io', extras: ['docker-cli', 'apparmor', 'ca-certificates'] },
  advice: 'run "apt-get update && apt-get install docker.io"',
};

const RHEL: Family = { manager: DNF, advice: fromDocker('rhel/') };

/** By the words of ID and ID_LIKE in os-release(5). */
const FAMILIES = new Map<string, Family>([
  ['debian', DEBIAN],
  ['ubuntu', DEBIAN],
  [
    'fedora',
    { manager: DNF, engine: { main: 'moby-engine', extras: ['docker-cli'] }, advice: 'run "dnf install moby-engine"' },
  ],
  ['amzn', { manager: DNF, engine: { main: 'docker', extras: [] }, advice: 'run "dnf install docker"' }],
  ['rhel', RHEL],
  ['ol', RHEL], // Oracle Linux names only Fedora as its relative
  ['suse', { advice: `run "zypper install docker && ${START_ENGINE}"` }],
  ['arch', { advice: `run "pacman -S docker && ${START_ENGINE}"` }],
  ['alpine', { advice: 'run "apk add docker && rc-update add docker && service docker start"' }],
]);

/**
 * Returns the family of a distribution, or of its nearest relative. `programs`: those of the host. Some relatives lack
 * the package manager, such as Amazon Linux 2 and Fedora CoreOS.
 */
export function familyOf(ids: readonly string[], programs: ReadonlySet<string>): Family {
  const [family] = ids.flatMap((id) => FAMILIES.get(id) ?? []);
  return family && (!family.manager || programs.has(family.manager.name)) ? family : { advice: fromDocker() };
}

/** The programs that `familyOf` looks for. */
export const PACKAGE_MANAGERS = [APT.name, DNF.name];
