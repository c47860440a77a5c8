/** How each family of distributions gets Docker Engine, and the tools and kernel modules that swarmd needs. */
import { existsSync, readFileSync } from 'node:fs';
import { trySystemCall } from '../lib/system-errors.js';

/**
 * The tools for encrypted networks. A node runs without them, so an installation continues if the distribution lacks
 * their packages.
 */
export const ENCRYPTION_TOOLS = ['wg', 'wireguard-go'] as const;
/** The tools for stacks that follow a git branch. They are optional too, and every node may become a manager. */
export const GIT_TOOLS = ['git', 'ssh'] as const;
export const TOOLS = ['nft', 'conntrack', 'iptables', 'ip', 'tc', 'sysctl', ...ENCRYPTION_TOOLS, ...GIT_TOOLS] as const;
export type Tool = (typeof TOOLS)[number];

/** What is needed to tell a user how to install packages on a distribution. */
export interface DistributionPackaging {
  /** The command with which a person installs packages. */
  command: string;
  /** The package of each tool. */
  tools: Record<Tool, string>;
  /** What follows the advice for a tool whose package some releases lack. */
  alternatives?: Partial<Record<Tool, string>>;
  /** The package of the docker command's plugin buildx, for the distribution's own engine. Old releases lack it. */
  buildx: string;
  /** The package of the kernel modules that are not installed with the kernel. It has a version for each kernel. */
  modules?: string;
}

/** A package manager that we can run. Its shell scripts get the names of packages as arguments. */
export interface PackageManager extends DistributionPackaging {
  name: string;
  /** The package of libatomic.so.1. */
  libatomic: string;
  /** Fetches the lists of packages. */
  refresh: string;
  /** Prints "NAME VERSION" for each package that it can install. */
  offered: string;
  /** Installs packages. It removes none, and keeps the files in /etc. */
  install: string;
  /** Matches the line with which the package manager says that another program holds its lock. */
  busy: RegExp;
}

export interface EnginePackages {
  /** The package whose version is the engine's version. */
  main: string;
  /** Packages that the engine needs without declaring a dependency. Each is installed if the release has it. */
  extras: readonly string[];
}

export interface DistributionFamily {
  /** If unset, the user must install what is missing. */
  manager?: PackageManager;
  /** For a family whose package manager we do not run ourselves. */
  packaging?: DistributionPackaging;
  /** Unset if the distribution has no engine package, or we do not run its package manager ourselves. */
  engine?: EnginePackages;
  /** How to install the engine by hand. */
  advice: string;
}

/**
 * Turns off prompts, and also the tool needrestart, which would restart the host's services, including an engine that
 * already runs.
 */
const APT_UNATTENDED_ENV = 'export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1';

const BUILDX = 'docker-buildx';
const WIREGUARD_PACKAGES = { wg: 'wireguard-tools', 'wireguard-go': 'wireguard-go' };

const APT: PackageManager = {
  name: 'apt',
  command: 'apt-get install',
  tools: {
    nft: 'nftables',
    conntrack: 'conntrack',
    iptables: 'iptables',
    ip: 'iproute2',
    tc: 'iproute2',
    sysctl: 'procps',
    ...WIREGUARD_PACKAGES,
    git: 'git',
    ssh: 'openssh-client',
  },
  buildx: BUILDX,
  libatomic: 'libatomic1',
  refresh: 'apt-get update -qq',
  offered: `apt-cache show --no-all-versions "$@" | awk '/^Package:/ { name = $2 } /^Version:/ { print name, $2 }'`,
  // First resumes dpkg, in case a power failure has interrupted it: apt refuses to work until then. `--fix-broken`
  // repairs what dpkg cannot finish.
  install: `${APT_UNATTENDED_ENV}
dpkg --force-confold --configure --pending >/dev/null 2>&1
apt-get install -qq --fix-broken --no-remove --no-install-recommends -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-confold "$@"`,
  busy: /Could not get lock .*/,
};

const DNF: PackageManager = {
  name: 'dnf',
  command: 'dnf install',
  modules: 'kernel-modules-extra',
  alternatives: {
    wg: ', on RHEL 8 from EPEL',
    'wireguard-go': ', or on RHEL 8, which lacks it, kmod-wireguard from ELRepo',
  },
  tools: {
    nft: 'nftables',
    conntrack: 'conntrack-tools',
    iptables: 'iptables-nft',
    ip: 'iproute',
    tc: 'iproute-tc',
    sysctl: 'procps-ng',
    ...WIREGUARD_PACKAGES,
    git: 'git-core',
    ssh: 'openssh-clients',
  },
  buildx: BUILDX,
  libatomic: 'libatomic',
  refresh: 'dnf -q -y makecache',
  offered: String.raw`dnf -q -y repoquery --latest-limit=1 --queryformat '%{name} %{version}\n' "$@"`,
  install: 'dnf -q -y install "$@"',
  // Only newer versions print this. dnf 4 waits for the lock by itself.
  busy: /Failed to obtain rpm transaction lock.*/,
};

const UPSTREAM_PACKAGE_NAMES = { ...APT.tools, conntrack: 'conntrack-tools', sysctl: 'procps-ng', ssh: 'openssh' };
const ZYPPER: DistributionPackaging = {
  command: 'zypper install',
  tools: { ...UPSTREAM_PACKAGE_NAMES, sysctl: 'procps' },
  buildx: BUILDX,
};
const PACMAN: DistributionPackaging = { command: 'pacman -S', tools: UPSTREAM_PACKAGE_NAMES, buildx: BUILDX };
const APK: DistributionPackaging = { command: 'apk add', tools: UPSTREAM_PACKAGE_NAMES, buildx: 'docker-cli-buildx' };

export const START_ENGINE = 'systemctl enable --now docker';
export const adviseDockerDocs = (page = ''): string => `see https://docs.docker.com/engine/install/${page}`;

const DEBIAN: DistributionFamily = {
  manager: APT,
  // Without the package apparmor, the engine starts no container on a kernel with AppArmor. Debian 13 has the docker
  // command in a separate package.
  engine: { main: 'docker.io', extras: ['docker-cli', BUILDX, 'apparmor', 'ca-certificates'] },
  advice: 'run "apt-get update && apt-get install docker.io"',
};

const RHEL: DistributionFamily = { manager: DNF, advice: adviseDockerDocs('rhel/') };

/** By the words of ID and ID_LIKE in os-release(5). */
const FAMILIES = new Map<string, DistributionFamily>([
  ['debian', DEBIAN],
  ['ubuntu', DEBIAN],
  [
    'fedora',
    {
      manager: DNF,
      engine: { main: 'moby-engine', extras: ['docker-cli', BUILDX] },
      advice: 'run "dnf install moby-engine"',
    },
  ],
  ['amzn', { manager: DNF, engine: { main: 'docker', extras: [] }, advice: 'run "dnf install docker"' }],
  ['rhel', RHEL],
  ['ol', RHEL], // Oracle Linux names only Fedora as its relative
  ['suse', { packaging: ZYPPER, advice: `run "zypper install docker && ${START_ENGINE}"` }],
  ['arch', { packaging: PACMAN, advice: `run "pacman -S docker && ${START_ENGINE}"` }],
  ['alpine', { packaging: APK, advice: 'run "apk add docker && rc-update add docker && service docker start"' }],
]);

/**
 * Returns the family of a distribution, or of its nearest relative. `programs` are the package managers that the host
 * has: some relatives lack their family's, such as Amazon Linux 2 and Fedora CoreOS.
 */
export function findDistributionFamily(ids: readonly string[], programs: ReadonlySet<string>): DistributionFamily {
  const [family] = ids.flatMap((id) => FAMILIES.get(id) ?? []);
  return family && (!family.manager || programs.has(family.manager.name)) ? family : { advice: adviseDockerDocs() };
}

/** The packages of the engines that get buildx from a package of their distribution. */
export const ENGINES_WITH_BUILDX = [
  ...new Set(FAMILIES.values().flatMap(({ engine }) => (engine?.extras.includes(BUILDX) ? [engine.main] : []))),
];

/** The programs that `findDistributionFamily` looks for. */
export const PACKAGE_MANAGERS = [APT.name, DNF.name];

/** `osRelease` is the text of os-release(5). Returns undefined for a distribution that we do not know. */
export function findPackaging(osRelease: string, programs: ReadonlySet<string>): DistributionPackaging | undefined {
  const readWords = (name: string): string[] =>
    new RegExp(`^${name}=(.*)`, 'm')
      .exec(osRelease.toUpperCase())?.[1]
      ?.toLowerCase()
      .match(/[\w.-]+/g) ?? [];
  const family = findDistributionFamily([...readWords('ID'), ...readWords('ID_LIKE')], programs);
  return family.manager ?? family.packaging;
}

/** Like `findPackaging`, for this host. */
export function readPackaging(): DistributionPackaging | undefined {
  const osRelease = trySystemCall(
    () => readFileSync('/etc/os-release', 'utf8'),
    () => '',
  );
  return findPackaging(osRelease, new Set(PACKAGE_MANAGERS.filter((name) => existsSync(`/usr/bin/${name}`))));
}

/** Returns the command that installs a tool, or general advice if the distribution is unknown. */
export const adviseTool = (packaging: DistributionPackaging | undefined, tool: Tool): string =>
  packaging
    ? `${packaging.command} ${packaging.tools[tool]}${packaging.alternatives?.[tool] ?? ''}`
    : `install the package that has ${tool}`;

/** The distribution's package conflicts with those of Docker's own repository. */
export const adviseBuildx = (packaging: DistributionPackaging | undefined): string =>
  `${packaging ? `${packaging.command} ${packaging.buildx}` : 'install its package'}, or docker-buildx-plugin from Docker's own repository`;

/**
 * Returns advice on how to get a kernel module that modprobe does not find. Without the version, dnf would install the
 * modules of the newest kernel. On other distributions, an upgrade may have removed the modules of the running kernel.
 */
export const adviseModules = (packaging: DistributionPackaging | undefined): string =>
  packaging?.modules === undefined
    ? 'reboot if the kernel was upgraded, or else install a kernel that has it'
    : `${packaging.command} ${packaging.modules}-$(uname -r), or if that version is gone, install ${packaging.modules} and reboot`;
