/** Which parts of a host may be shared with a stack: never, only after a question, or freely. */
import { arePathsNested } from '../directories/directory.js';
import { isWithin } from '../host-paths/binds.js';
import { CONTAINED_CAPABILITIES } from '../service/capabilities.js';
import { formatCapabilityShare, GPU_SHARE, HOST_NETWORK_SHARE, parsePathShare, type SharedPath } from './shares.js';

/**
 * Even reading these, or a folder above them, gives root: they have the sockets of the engine and of swarmd, the keys
 * of the swarm, or the passwords of the host. A node also refuses the folders that its own settings name.
 */
const ROOT_PATHS = [
  ...['/dev', '/proc', '/sys', '/run', '/var/run', '/etc/shadow', '/etc/ssh', '/root/.ssh'],
  ...['/var/lib/docker', '/var/lib/containerd', '/var/lib/swarm', '/var/snap/docker'],
];
/** The host's own programs run what is in these, or trust it. */
const SYSTEM_TREES = ['/etc', '/usr', '/bin', '/sbin', '/lib', '/lib32', '/lib64', '/boot', '/snap', '/nix', '/var'];
/** The parts of /var in which people keep their apps' files. */
const DATA_TREES = ['/var/www', '/var/data', '/var/media', '/var/mnt', '/var/srv', '/var/local'];
/** A home folder, or what holds one, has keys for SSH and scripts that run at each login. So may its hidden files. */
const HOME_PATH = /^(\/root|(\/var)?\/home(\/[^/]+)?)($|\/\.)/;
/** Other programs keep sockets and scripts there, or are installed there. */
const COMMON_FOLDERS = ['/tmp', '/opt'];

/** Any user of the host can create links in the first two, and the others lead into /proc. */
const ROOT_DEVICES = /^device:\/dev\/(shm|mqueue|fd|std(in|out|err)|core)($|\/)/;
/** Graphics, accelerators, sound, cameras, tuners, serial adapters and tunnels. */
const HARMLESS_DEVICES =
  /^device:\/dev\/(dri|kfd|accel|nvidia[\w-]*|apex_\d+|snd|video\d+|dvb|tty(USB|ACM)\d+|serial|net\/tun)($|\/)/;

/** Says why the share would make the stack root, or returns undefined. */
export function findShareRefusal(share: string): string | undefined {
  const shared = parsePathShare(share);
  const root = shared && ROOT_PATHS.find((path) => arePathsNested(path, shared.path));
  if (root !== undefined) return `whoever can read ${root} can take over the host`;
  if (share === 'capability:ALL') return 'with all capabilities, a container can take over its host';
  return ROOT_DEVICES.test(share) ? 'it may lead to any other device' : undefined;
}

/** Says what the stack could do with the share, if that goes beyond the shared thing. */
export function findShareRisk(share: string): string | undefined {
  const shared = parsePathShare(share);
  if (shared) return findPathRisk(shared);
  if (share === HOST_NETWORK_SHARE)
    return "read the hosts' network traffic, connect to what listens only on localhost, and with NET_ADMIN change the firewall";
  const name = share.slice(share.indexOf(':') + 1);
  if (share.startsWith('capability:') && !CONTAINED_CAPABILITIES.map(formatCapabilityShare).includes(share))
    return `act on the hosts with the capability ${name}, which may make them root there`;
  if (share.startsWith('device:') && share !== GPU_SHARE && !HARMLESS_DEVICES.test(share))
    return `control ${name}. If that is a disk or a keyboard, they can become root on its host`;
  return undefined;
}

function findPathRisk({ path, isWritable }: SharedPath): string | undefined {
  const isInAny = (trees: readonly string[]): boolean => trees.some((tree) => isWithin(path, tree));
  const isSystem = isInAny(SYSTEM_TREES) && !isInAny(DATA_TREES) && !path.startsWith('/var/home/');
  if (!isSystem && !HOME_PATH.test(path) && !COMMON_FOLDERS.includes(path)) return undefined;
  return isWritable
    ? `write to ${path}. If the host runs or trusts a file from there, they can take over the host`
    : `read ${path}, and use any key, password or socket that the host has there`;
}
