/**
 * Checks whether this host has what a node needs, for `swarm check`. Overlay networks are tested separately, in
 * check-networks.ts. Changes nothing. `HostView` gives access to the host's files, programs and engine.
 *
 * In a finding, `found` is the text for the user. The level `good` means that the check has passed, `limited` that the
 * host lacks an optional feature, `poor` that a part of the node does not work, `bad` that a node cannot work here, and
 * `unknown` that the check could not be made.
 */
import { getErrorMessage } from '../lib/errors.js';
import { getImagesFolder, type EngineStorage } from '../engine/images/folder.js';
import { limits } from '../lib/limits.js';
import { shellQuote } from '../lib/shell-quote.js';
import { buildSetKeyCommand } from '../lib/wireguard.js';
import { detectBuildKit } from './buildkit.js';
import { checkNodejs } from './check-nodejs.js';
import type { HostCheckFinding, HostView } from './check-types.js';
import { adviseBuildx, adviseTool, type Tool } from './distributions.js';
import { isPermissionError } from './network/trial.js';
import { checkSelinux } from './selinux.js';

export type { HostView };

export const isProblem = ({ level }: HostCheckFinding): boolean => level === 'poor' || level === 'bad';

/** Returns a finding as one line, with the command that fixes it. */
export const formatFinding = ({ subject, found, fix }: HostCheckFinding): string =>
  `${subject}: ${found}${fix === undefined ? '' : ` (to fix it: ${fix})`}`;

const ENGINE_API_MINOR_MIN = 41; // Docker Engine 20.10 has API 1.41
const { disk_free_least_bytes: FREE_BYTES_MIN, disk_free_advised_bytes: FREE_BYTES_ADVISED } = limits;
const MTU_MIN = 1280; // the minimum of IPv6, and the MTU of some VPNs

interface EngineInfoJson extends EngineStorage {
  ServerVersion: string;
  Swarm?: { LocalNodeState?: string };
  FirewallBackend?: { Driver?: string };
}

interface EngineNetworkJson {
  Name: string;
  Options?: Record<string, string> | null;
}

/** The subject of the check for a flushed firewall. */
export const ENGINE_RULES_SUBJECT = 'engine: rules';
const ENGINE_SETTINGS = '/etc/docker/daemon.json';

export async function checkHost(view: HostView, stateDir: string): Promise<HostCheckFinding[]> {
  const engine = await checkEngine(view);
  const otherFindings = await Promise.all([
    checkProgram(view, 'nft', ['--version'], 'networks, virtual addresses and published ports'),
    checkProgram(view, 'ip', ['-Version'], 'networks'),
    checkProgram(view, 'sysctl', ['--version'], 'networks'),
    checkProgram(view, 'iptables', ['--version'], 'the firewall rules of the engine and of swarmd'),
    checkProgram(view, 'conntrack', ['--version'], 'redirecting connections when tasks move'),
    checkWireguard(view),
    checkGit(view),
    checkBuildKit(view),
    checkClock(view),
  ]);
  const runtimeFindings = [checkNodejs(view.node, view.clock.now()), ...(await checkSelinux(view))];
  return [...runtimeFindings, ...engine, ...otherFindings, checkMtu(view), checkDisk(view, 'state', stateDir)];
}

/** For checks that need root, and that some containers do not permit at all. */
function createNotPermittedFinding(subject: string): HostCheckFinding {
  return { subject, level: 'unknown', found: 'not permitted here: run "swarm check" as root, on the host itself' };
}

async function checkEngine(view: HostView): Promise<HostCheckFinding[]> {
  const subject = 'engine';
  let info: EngineInfoJson;
  let api: string;
  try {
    info = (await view.fetchFromEngine('/info')) as EngineInfoJson;
    api = ((await view.fetchFromEngine('/version')) as { ApiVersion: string }).ApiVersion;
  } catch (error) {
    if (isPermissionError(getErrorMessage(error))) return [createNotPermittedFinding(subject)];
    return [
      { subject, level: 'poor', found: `does not answer: ${getErrorMessage(error)}`, fix: getEngineStartCommand(view) },
    ];
  }
  const firewall = info.FirewallBackend?.Driver ?? 'iptables';
  const found = `${info.ServerVersion}, API ${api}, firewall ${firewall}`;
  const findings: HostCheckFinding[] = [
    Number(api.split('.')[1]) >= ENGINE_API_MINOR_MIN
      ? { subject, level: 'good', found }
      : { subject, level: 'bad', found: `${found}: Docker Engine 20.10 or later is needed` },
    checkDisk(view, 'images', getImagesFolder(info)),
    ...(await checkEngineRules(view, firewall)),
    ...checkForwarding(view, firewall),
  ];
  const state = info.Swarm?.LocalNodeState ?? 'inactive';
  if (state !== 'inactive') {
    const reason = `the engine is in a Docker Swarm (${state}), which uses the same ports. First save its services with "swarm migrate save"`;
    findings.push({ subject: 'swarm mode', level: 'poor', found: reason, fix: 'docker swarm leave' });
  } else findings.push(...(await checkLeftoverNetworks(view)));
  return findings;
}

/**
 * Returns the command that starts the engine. An engine that uses nftables does not start while IP forwarding is off.
 */
function getEngineStartCommand(view: HostView): string {
  const inNftables = /"firewall-backend"\s*:\s*"nftables"/.test(view.read(ENGINE_SETTINGS) ?? '');
  const isForwardingOff = inNftables && view.read('/proc/sys/net/ipv4/ip_forward') === '0';
  return `${isForwardingOff ? 'sysctl -w net.ipv4.ip_forward=1; ' : ''}systemctl start docker`;
}

/**
 * Checks the engine's firewall rules. The engine writes them only when it starts, so they stay missing after a flush.
 * For example, a restart of the service "nftables" flushes them.
 */
async function checkEngineRules(view: HostView, firewall: string): Promise<HostCheckFinding[]> {
  if (isEngineFirewallOff(view)) return [];
  const inNftables = firewall.startsWith('nftables');
  const subject = ENGINE_RULES_SUBJECT;
  const isComplete = await (inNftables ? hasNftablesRules(view) : hasIptablesRules(view));
  if (isComplete === undefined) return [createNotPermittedFinding(subject)];
  if (isComplete) return [];
  const suffix = inNftables ? '' : ', and networks cannot be created';
  const found = `its firewall rules are missing: containers cannot reach hosts outside the swarm${suffix}`;
  return [{ subject, level: 'poor', found, fix: 'systemctl restart docker' }];
}

function isEngineFirewallOff(view: HostView): boolean {
  const flags = view.read(`/proc/${Number(view.read('/run/docker.pid'))}/cmdline`) ?? '';
  return /--iptables=(false|0)/.test(flags) || /"iptables"\s*:\s*false/.test(view.read(ENGINE_SETTINGS) ?? '');
}

/** Returns undefined if this user may not list the rules. */
async function hasIptablesRules(view: HostView): Promise<boolean | undefined> {
  const { code, output } = await view.run('iptables', ['--wait', '--table', 'nat', '--list-rules']);
  if (code !== 0) return isPermissionError(output) ? undefined : true; // `checkProgram` reports a missing iptables
  return /^-N DOCKER$/m.test(output);
}

/**
 * Whether the engine's nftables table has rules for its default bridge. The table's existence proves nothing: after a
 * flush, the engine creates it again, but only with rules for new networks. Returns undefined if this user may not list
 * the rules.
 */
async function hasNftablesRules(view: HostView): Promise<boolean | undefined> {
  const bridge = (await listEngineNetworks(view, 'bridge')).find(({ Name }) => Name === 'bridge')?.Options?.[
    BRIDGE_NAME_OPTION
  ];
  if (bridge === undefined) return true; // the engine has no default bridge
  const { code, output } = await view.run('nft', ['list', 'table', 'ip', 'docker-bridges']);
  if (code !== 0 && isPermissionError(output)) return undefined;
  return code === 0 ? output.includes(`"${bridge}"`) : !/No such file/.test(output);
}
const BRIDGE_NAME_OPTION = 'com.docker.network.bridge.name';

/**
 * An engine that uses nftables does not turn on IP forwarding, and creates no network while it is off. The
 * administrator must turn it on.
 */
function checkForwarding(view: HostView, firewall: string): HostCheckFinding[] {
  if (!firewall.startsWith('nftables') || view.read('/proc/sys/net/ipv6/conf/all/forwarding') !== '0') return [];
  const found = 'off: tasks in networks with IPv6 cannot run here';
  return [{ subject: 'forwarding: IPv6', level: 'limited', found, fix: 'sysctl -w net.ipv6.conf.all.forwarding=1' }];
}

/**
 * Finds overlay networks that the engine has left behind by leaving a Docker Swarm while tasks ran. A restart of the
 * engine removes such a network. But its endpoint must be disconnected first. Otherwise its VXLAN device stays, and
 * blocks one of ours.
 */
async function checkLeftoverNetworks(view: HostView): Promise<HostCheckFinding[]> {
  const leftovers = await listEngineNetworks(view, 'overlay');
  if (leftovers.length === 0) return [];
  const names = leftovers.map(({ Name }) => Name).sort();
  const found = `left behind by a Docker Swarm: ${names.join(', ')}. Tasks in networks of the same name cannot start here`;
  const commands = names.map((name) => `docker network disconnect -f ${name} ${name}-endpoint`);
  return [{ subject: 'networks', level: 'poor', found, fix: [...commands, 'systemctl restart docker'].join('; ') }];
}

async function listEngineNetworks(view: HostView, driver: string): Promise<EngineNetworkJson[]> {
  const filters = encodeURIComponent(JSON.stringify({ driver: [driver] }));
  return ((await view.fetchFromEngine(`/networks?filters=${filters}`)) ?? []) as EngineNetworkJson[];
}

async function checkProgram(
  view: HostView,
  program: Tool,
  args: readonly string[],
  purpose: string,
): Promise<HostCheckFinding> {
  const { code, output } = await view.run(program, args);
  const [line = ''] = output.trim().split('\n');
  if (code === 0) return { subject: program, level: 'good', found: line };
  const found = `cannot be run, but is needed for ${purpose}`;
  return { subject: program, level: 'poor', found, fix: adviseTool(view.packaging, program) };
}

/** Only stacks that follow a branch need these programs, so a host without them passes. */
async function checkGit(view: HostView): Promise<HostCheckFinding> {
  const subject = 'git';
  const [git, ssh] = await Promise.all([view.run('git', ['--version']), view.run('ssh', ['-V'])]);
  if (git.code === 0 && ssh.code === 0) return { subject, level: 'good', found: git.output.trim() };
  const missing = git.code === 0 ? 'ssh' : 'git';
  const found = `as the leader, this host could not follow a branch${missing === 'ssh' ? ' by SSH' : ''}: the program ${missing} is missing`;
  return { subject, level: 'limited', found, fix: adviseTool(view.packaging, missing) };
}

/** Only builds on this host need BuildKit, and they are refused if it is missing, so a host without it passes. */
async function checkBuildKit(view: HostView): Promise<HostCheckFinding> {
  const subject = 'buildkit';
  const client = await detectBuildKit(async (args) => {
    // The builds of commits do not see the plugins in a user's home.
    const { code, output } = await view.run('env', ['DOCKER_CONFIG=/nonexistent', 'docker', ...args]);
    return code === 0 ? output : undefined;
  });
  if (client === 'buildx') return { subject, level: 'good', found: 'the docker command has the plugin buildx' };
  if (client === 'built-in') return { subject, level: 'good', found: 'built into the docker command' };
  const found = 'this host could not build a Dockerfile with heredocs or RUN --mount: the plugin buildx is missing';
  return { subject, level: 'limited', found, fix: adviseBuildx(view.packaging) };
}

/**
 * A swarm can run without WireGuard, so a host without it passes. A host whose WireGuard cannot be given a key does not
 * pass.
 */
async function checkWireguard(view: HostView): Promise<HostCheckFinding> {
  const subject = 'wireguard';
  const createUnableFinding = (
    reason: string,
    fix: string,
    level: HostCheckFinding['level'] = 'limited',
  ): HostCheckFinding => {
    return {
      subject,
      level,
      found: `tasks in encrypted networks cannot run here, and other traffic cannot be encrypted: ${reason}`,
      fix,
    };
  };
  if ((await view.run('wg', ['--version'])).code !== 0)
    return createUnableFinding('the program wg is missing', adviseTool(view.packaging, 'wg'));
  const inKernel = await testWireguardKey(view, KERNEL_DEVICE);
  if (!inKernel.hasDevice && isPermissionError(inKernel.output)) return createNotPermittedFinding(subject);
  const { hasDevice, hasKey, output } = inKernel.hasDevice
    ? inKernel
    : await testWireguardKey(view, WIREGUARD_GO_DEVICE);
  if (!hasDevice)
    return createUnableFinding(
      `the kernel does not support it: ${inKernel.output}`,
      adviseTool(view.packaging, 'wireguard-go'),
    );
  if (!hasKey) {
    const fix = 'let wg read its standard input. "journalctl --grep wg" shows whether AppArmor or SELinux refuses that';
    return createUnableFinding(`wg cannot set a key and read it back: ${output || 'it prints nothing'}`, fix, 'poor');
  }
  const found = inKernel.hasDevice
    ? 'the kernel supports it'
    : 'the kernel does not support it, so wireguard-go is used';
  return { subject, level: 'good', found };
}

/** How the WireGuard test creates its device, and the namespaces with which the device disappears. */
interface WireguardTestDevice {
  namespaces: readonly string[];
  create: string;
}
const KERNEL_DEVICE: WireguardTestDevice = { namespaces: ['--net'], create: 'ip link add swarm-check type wireguard' };
/** wireguard-go keeps running in the background, and has a socket below /run. */
const WIREGUARD_GO_DEVICE: WireguardTestDevice = {
  namespaces: ['--net', '--mount', '--pid', '--kill-child'],
  create: 'mount -n -t tmpfs tmpfs /run && wireguard-go swarm-check </dev/null >/dev/null 2>&1',
};
/**
 * This key protects nothing. WireGuard leaves it as it is, whereas it would change the first and last bits of most
 * other keys (RFC 7748, section 5).
 */
const TEST_KEY = Buffer.alloc(32, 0x40).toString('base64');
/** An exit code that neither unshare nor a shell uses. */
const KEY_FAILED_EXIT_CODE = 70;

/** Gives a new device a key and reads it back, with the commands that swarmd uses. */
async function testWireguardKey(view: HostView, { namespaces, create }: WireguardTestDevice) {
  const script = `${create} && { "$@" && wg show swarm-check dump || exit ${KEY_FAILED_EXIT_CODE}; }`;
  const args = [...namespaces, 'sh', '-c', script, 'sh', ...buildSetKeyCommand('swarm-check')];
  const { code, output } = await view.run('unshare', args, `${TEST_KEY}\n`);
  const hasKey = code === 0 && output.startsWith(TEST_KEY);
  return { hasDevice: code === 0 || code === KEY_FAILED_EXIT_CODE, hasKey, output: output.trim().replace(/\s+/g, ' ') };
}

async function checkClock(view: HostView): Promise<HostCheckFinding> {
  const subject = 'clock';
  const { code, output } = await view.run('timedatectl', ['show', '--property=NTPSynchronized', '--value']);
  if (code !== 0) {
    const found = 'timedatectl does not work here. Check that a time service runs, for example with "chronyc tracking"';
    return { subject, level: 'unknown', found };
  }
  if (output.trim() === 'yes') return { subject, level: 'good', found: 'synchronized with NTP' };
  const found = 'not synchronized with NTP: certificates are refused if clocks differ';
  return { subject, level: 'poor', found, fix: 'timedatectl set-ntp true' };
}

/** Checks the interface with the default route, which overlays normally use. */
function checkMtu(view: HostView): HostCheckFinding {
  const subject = 'mtu';
  const routes = (view.read('/proc/net/route') ?? '').split('\n').map((line) => line.split('\t'));
  const name = routes.find(([, destination, , flags]) => destination === '00000000' && flags !== undefined)?.[0];
  const advice = `Check with "ip link" that the interface to the other nodes has at least ${MTU_MIN}`;
  if (name === undefined) return { subject, level: 'unknown', found: `there is no default route. ${advice}` };
  const mtu = parseInt(view.read(`/sys/class/net/${name}/mtu`) ?? '', 10);
  if (Number.isNaN(mtu)) return { subject, level: 'unknown', found: `cannot read the MTU of ${name}. ${advice}` };
  const found = `${mtu} on ${name}`;
  if (mtu >= MTU_MIN) return { subject, level: 'good', found };
  const fix = `ip link set ${shellQuote(name)} mtu 1500`;
  return { subject, level: 'poor', found: `${found}: overlay networks need at least ${MTU_MIN}`, fix };
}

function checkDisk(view: HostView, what: string, folder: string): HostCheckFinding {
  const subject = `disk: ${what}`;
  if (view.isReadOnly(folder)) {
    const found = `the file system of ${folder} is read-only. The kernel does that when it finds errors on the disk: see "dmesg"`;
    return { subject, level: 'bad', found, isDamaged: true };
  }
  const free = view.freeBytes(folder);
  const found = `${(free / 1e9).toFixed(1)} GB free for ${folder}`;
  if (free >= FREE_BYTES_ADVISED) return { subject, level: 'good', found };
  return {
    subject,
    level: free < FREE_BYTES_MIN ? 'bad' : 'poor',
    found: `${found}: ${FREE_BYTES_ADVISED / 1e9} GB should be free`,
  };
}
