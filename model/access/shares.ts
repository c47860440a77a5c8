/**
 * Shares: what an administrator allows a stack beyond its own objects. A share is a text such as "network:proxy" or
 * "path:/srv/media:ro", and holds for whoever changes that stack with the role `deploy`.
 */
import { swarmError } from '../../lib/errors.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { Cluster } from '../../proto/types.js';
import { isWithin } from '../host-paths/binds.js';
import { cleanPath } from '../host-paths/entries.js';
import { isCapability, normalizeCapability } from '../service/capabilities.js';
import { parseRehearsalStackName } from '../stack/backup.js';

/** A certificate can have these too. `host` is the host name of an HTTP route, and `target` a backup target. */
export const OBJECT_SHARE_KINDS = ['network', 'secret', 'config', 'volume', 'port', 'host', 'target'] as const;
/** Parts of the nodes' hosts. Only a stack can have them, since nodes must know which folders the role can write. */
export const HOST_SHARE_KINDS = ['path', 'device', 'capability'] as const;

export const HOST_NETWORK_SHARE = 'network:host';
export const GPU_SHARE = 'device:gpu';

const OBJECT_SHARE = new RegExp(
  String.raw`^((${OBJECT_SHARE_KINDS.filter((kind) => kind !== 'port').join('|')}):\w[\w.-]{0,254}|host:\*\.[\w.-]{1,251}|port:[1-9]\d{0,4})$`,
);

export const isObjectShare = (share: string): boolean => OBJECT_SHARE.test(share);
export const isHostShare = (share: string): boolean =>
  share === HOST_NETWORK_SHARE || HOST_SHARE_KINDS.some((kind) => share.startsWith(`${kind}:`));

/** A template could expand to any path, and a colon could pass for the mode. */
export const isShareablePath = (path: string): boolean => /^\/[^:\p{Cc}]{0,254}$/u.test(path) && !path.includes('{{');
export const isShareableDevice = (path: string): boolean =>
  /^\/dev\/[!-~]{1,250}$/.test(path) && path === cleanPath(path);

export interface SharedPath {
  path: string;
  isWritable: boolean;
}

export const formatPathShare = ({ path, isWritable }: SharedPath): string => `path:${path}${isWritable ? '' : ':ro'}`;
export const formatCapabilityShare = (name: string): string =>
  `capability:${normalizeCapability(name).replace(/^CAP_/, '')}`;

export function parsePathShare(share: string): SharedPath | undefined {
  const [, path, mode] = /^path:([^:]*)(:r[ow])?$/.exec(share) ?? [];
  return path === undefined ? undefined : { path, isWritable: mode !== ':ro' };
}

/** Returns the share as it is stored. Throws INVALID_FIELD. */
export function normalizeShare(text: string): string {
  const [, kind, name = ''] = /^(\w+):(.*)$/s.exec(text) ?? [];
  const createError = (expected: string): Error =>
    swarmError('INVALID_FIELD', { field: 'share', value: text.slice(0, 100), expected });
  if (kind === 'path') {
    const shared = parsePathShare(text);
    if (shared && isShareablePath(shared.path)) return formatPathShare({ ...shared, path: cleanPath(shared.path) });
    throw createError('an absolute path, such as path:/srv/media, or path:/srv/media:ro for reading only');
  }
  if (kind === 'device') {
    const path = name.replace(/\/$/, '');
    if (text === GPU_SHARE || isShareableDevice(path)) return `device:${path}`;
    throw createError(`a path in /dev, such as device:/dev/dri, or ${GPU_SHARE}`);
  }
  if (kind === 'capability') {
    if (isCapability(name)) return formatCapabilityShare(name);
    throw createError('a capability of Linux, such as capability:NET_ADMIN');
  }
  if (isObjectShare(text)) return text;
  const kinds = [...HOST_SHARE_KINDS, ...OBJECT_SHARE_KINDS].join(', ');
  throw createError(`KIND:NAME, such as path:/srv/media or network:proxy. The kinds are ${kinds}`);
}

/** A folder includes what is below it, and writing includes reading. */
function includesShare(given: string, needed: string): boolean {
  const [outer, inner] = [parsePathShare(given), parsePathShare(needed)];
  if (outer && inner) return isWithin(inner.path, outer.path) && (outer.isWritable || !inner.isWritable);
  return given.startsWith('device:/') ? isWithin(needed, given) : given === needed;
}

export const coversShare = (shares: readonly string[], needed: string): boolean =>
  shares.some((given) => includesShare(given, needed));

/** Leaves out each share that another one includes. */
export function minimizeShares(shares: readonly string[]): string[] {
  const distinct = [...new Set(shares)];
  return distinct.filter((share) => !distinct.some((other) => other !== share && includesShare(other, share)));
}

/** Names what a share is about, so that a path is the same with either mode. */
export const getShareKey = (share: string): string => (parsePathShare(share) ? share.replace(/:ro$/, '') : share);

type SharingCluster = Pick<Cluster, 'shares'> | undefined;

export const getStoredShares = (cluster: SharingCluster, stack: string | undefined): string[] =>
  cluster?.shares.find((entry) => entry.stack === stack)?.items ?? [];

export function withStackShares(cluster: Cluster, stack: string, items: readonly string[]): Cluster {
  const others = cluster.shares.filter((entry) => entry.stack !== stack);
  const own = items.length > 0 ? [{ stack, items: items.toSorted() }] : [];
  return { ...cluster, shares: [...others, ...own].sort((a, b) => (a.stack < b.stack ? -1 : 1)) };
}

/** The copy of a rehearsal or a restore test has the shares of its original. */
export const listStackShares = (cluster: SharingCluster, stack = ''): string[] =>
  [stack, parseRehearsalStackName(stack)].flatMap((name) => getStoredShares(cluster, name));

/** Returns the host paths in which the role `deploy` can create links. */
export function listWritableSharedPaths(cluster: SharingCluster): string[] {
  const paths = (cluster?.shares ?? []).flatMap(({ items }) => items.flatMap((item) => parsePathShare(item) ?? []));
  return [...new Set(paths.flatMap(({ path, isWritable }) => (isWritable ? path : [])))];
}

export const formatShareCommand = (stack: string, shares: readonly string[]): string =>
  ['swarm stack share', ...[stack, ...shares].map(shellQuote)].join(' ');

/** Returns the kind, the name, and for a path its mode, for tables. */
export function describeShare(share: string): { kind: string; name: string; access: string } {
  const shared = parsePathShare(share);
  if (shared) return { kind: 'path', name: shared.path, access: shared.isWritable ? 'writable' : 'read-only' };
  const colon = share.indexOf(':');
  return { kind: share.slice(0, colon), name: share.slice(colon + 1), access: '' };
}
