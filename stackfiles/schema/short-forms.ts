/** Parses the one-line forms of ports, volumes and tmpfs mounts into the long forms. */
import { isIP } from 'node:net';
import { posix } from 'node:path';
import { parseBytes } from '../../lib/units.js';

export type PortProtocol = 'tcp' | 'udp' | 'sctp';
export interface ParsedPort {
  target: number;
  published?: number;
  protocol: PortProtocol;
  /** The host address on which the port is published. Default: all addresses. */
  host_ip?: string;
}

/**
 * Parses "[[IP:][PUBLISHED]:]TARGET[/PROTOCOL]". Both ports may be ranges (docker/go-connections nat.ParsePortSpec). An
 * address that means all addresses is left out. So is a published port of 0, because the cluster then chooses one.
 */
export function parsePort(spec: string): ParsedPort[] | { error: string } {
  const [, host = '', published = '', target = '', protocolText = 'tcp'] =
    /^(?:(?:(.*):)?([\d-]*):)?([\d-]+)(?:\/(\w+))?$/.exec(spec) ?? [];
  const protocol = (['tcp', 'udp', 'sctp'] as const).find((known) => known === protocolText.toLowerCase());
  const targets = parseRange(target);
  if (!targets || !protocol || targets[0] === 0) {
    return { error: `"${spec}" is not a port: expected [[IP:][PUBLISHED]:]TARGET[/tcp|udp|sctp]` };
  }
  const host_ip = parseHostAddress(host.replace(/^\[(.*)\]$/, '$1'));
  if (host_ip === undefined) return { error: `"${host}" is not an IP address` };
  const common = { protocol, ...(host_ip !== '' && { host_ip }) };
  if (published === '' || published === '0') return targets.map((port) => ({ target: port, ...common }));
  const publishedPorts = parseRange(published);
  if (!publishedPorts) return { error: `"${published}" is not a port or a range of ports` };
  const [singleTarget] = targets;
  if (targets.length === 1 && singleTarget !== undefined) {
    return publishedPorts.map((port) => ({ target: singleTarget, published: port, ...common }));
  }
  if (targets.length !== publishedPorts.length)
    return { error: `the ranges ${published} and ${target} differ in length` };
  return targets.map((port, index) => ({ target: port, published: publishedPorts[index] ?? 0, ...common }));
}

/**
 * Returns the host address on which a port is published: "" for all addresses, or undefined if the text is not an
 * address.
 */
export function parseHostAddress(text: string): string | undefined {
  if (text === '' || text === '0.0.0.0' || text === '::') return '';
  return isIP(text) > 0 ? text : undefined;
}

/** Parses "80" or "80-82". Returns undefined for anything else. */
export function parseRange(text: string): number[] | undefined {
  const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  const [from, to] = [Number(first), Number(last)];
  if (first === undefined || to < from || to > 65_535) return undefined;
  return Array.from({ length: to - from + 1 }, (_, index) => from + index);
}

export const propagations = ['rprivate', 'private', 'rshared', 'shared', 'rslave', 'slave'] as const;

const consistencies = ['consistent', 'cached', 'delegated'] as const;

export interface ParsedVolume {
  type: 'bind' | 'volume';
  source?: string;
  target: string;
  read_only?: true;
  bind?: { propagation: (typeof propagations)[number] };
  consistency?: (typeof consistencies)[number];
  volume?: { nocopy: true };
  /** Requests an SELinux label. */
  selinux?: 'z' | 'Z';
}

/** Returns why a Windows path cannot be mounted, or undefined for any other path. */
export function findWindowsPathProblem(path: string): string | undefined {
  if (!/^([a-zA-Z]:[\\/]|[.~]{0,2}\\)/.test(path)) return undefined;
  return `"${path}" is a path of Windows, and nodes run Linux: write a folder of theirs, with "/", or a volume`;
}

/** Parses "[SOURCE:]TARGET[:OPTION,…]". A source that starts like a path is a bind mount. */
export function parseVolume(spec: string): ParsedVolume | { error: string } {
  const [windows = ''] = /^(?:[a-zA-Z]:[\\/]|[.~]{0,2}\\)[^:]*(?=:\/)/.exec(spec) ?? [];
  const windowsProblem = findWindowsPathProblem(windows);
  if (windowsProblem) return { error: windowsProblem };
  const parts = spec.split(':');
  if (spec === '' || parts.includes('')) return { error: `"${spec}" has an empty part` };
  if (parts.length > 3) return { error: `"${spec}" has too many colons: expected [SOURCE:]TARGET[:OPTIONS]` };
  const [first = '', target, options = ''] = parts;
  if (target === undefined) return { type: 'volume', target: first };
  const volume: ParsedVolume = { type: /^[./~]/.test(first) ? 'bind' : 'volume', source: first, target };
  // Some published Compose files have "roz" instead of "ro,z". Docker ignores that option, which leaves the mount
  // writable. We read it as it was meant.
  const optionList = options.replace(/^(r[ow])([zZ])$/, '$1,$2');
  for (const option of optionList === '' ? [] : optionList.split(',')) {
    const propagation = propagations.find((known) => known === option);
    const consistency = consistencies.find((known) => known === option);
    if (option === 'ro') volume.read_only = true;
    else if (option === 'rw') delete volume.read_only;
    else if (option === 'nocopy') volume.volume = { nocopy: true };
    else if (propagation) volume.bind = { propagation };
    else if (consistency) volume.consistency = consistency;
    else if (option === 'z' || option === 'Z') volume.selinux = option;
    else return { error: `unknown option "${option}": use one of ro, rw, nocopy, ${propagations.join(', ')}` };
  }
  return volume;
}

/** Normalizes a path in the container, as the engine compares it: "/data/" is "/data". */
export const normalizeTarget = (target: string): string => posix.normalize(target).replace(/(.)\/$/, '$1');

export interface ParsedTmpfs {
  target: string;
  size?: number;
  mode?: number;
  /** All other options: "noexec" is ["noexec"], "uid=1000" is ["uid", "1000"]. */
  options: string[][];
}

/** Parses "TARGET[:OPTION,…]", with size=BYTES, mode=OCTAL and the mount options of tmpfs(5). */
export function parseTmpfs(spec: string): ParsedTmpfs | { error: string } {
  const [target = '', options, extra] = spec.split(':');
  if (!target.startsWith('/') || extra !== undefined) return { error: `"${spec}" is not TARGET[:OPTION,…]` };
  const tmpfs: ParsedTmpfs = { target, options: [] };
  for (const option of options === undefined ? [] : options.split(',')) {
    const [name = '', value, ...rest] = option.split('=');
    const size = name === 'size' ? parseBytes(value ?? '') : undefined;
    const mode = name === 'mode' && /^[0-7]{3,5}$/.test(value ?? '') ? parseInt(value ?? '', 8) : undefined;
    if (size !== undefined) tmpfs.size = size;
    else if (mode !== undefined) tmpfs.mode = mode;
    else if (value === undefined && tmpfsFlags.has(name)) tmpfs.options.push([name]);
    else if (value !== undefined && rest.length === 0 && tmpfsValues.get(name)?.test(value))
      tmpfs.options.push([name, value]);
    else return { error: `cannot use option "${option}": use one of size, mode, ${knownTmpfs.join(', ')}` };
  }
  return tmpfs;
}

const tmpfsFlags = new Set(['exec', 'noexec', 'suid', 'nosuid', 'dev', 'nodev', 'atime', 'noatime', 'ro', 'rw']);
const tmpfsValues = new Map([
  ['uid', /^\d+$/],
  ['gid', /^\d+$/],
  ['nr_inodes', /^\d+[kmg]?$/i],
  ['nr_blocks', /^\d+[kmg]?$/i],
]);
const knownTmpfs = [...tmpfsValues.keys(), ...tmpfsFlags];
