/**
 * Interprets `Node.host_paths`: the stored records of what each node has at the sources of bind mounts. The scheduler
 * uses them to place a task where its files are.
 */
import type { HostPath, Node } from '../../proto/types.js';
import { UNKNOWN_PATH_STATE, type HostPathState } from './calls.js';

/** Normalizes a path for comparison and storage. Engines normalize the source of a mount in the same way. */
export function cleanPath(path: string): string {
  const names: string[] = [];
  for (const name of path.split('/')) {
    if (name === '..') names.pop();
    else if (name !== '' && name !== '.') names.push(name);
  }
  return `/${names.join('/')}`;
}

export const findHostPathEntry = (node: Node, path: string): HostPath | undefined =>
  node.host_paths.find((entry) => entry.path === path);

export const pathExists = (state: HostPathState | undefined): boolean =>
  state !== undefined && state.content !== 'unknown' && state.content !== 'missing';

export const getHostPathState = (node: Node, path: string): HostPathState =>
  findHostPathEntry(node, path) ?? UNKNOWN_PATH_STATE;

/**
 * Returns a function that completes a node's entries, for the comparison of two servers' folders. A path on which the
 * node has not reported is assumed to lead to the shared folder that one of `nodes` has there. A task may be assigned to
 * a silent node, and start when that returns.
 */
export function assumeSharedPaths(nodes: Iterable<Node>): (node: Node) => Node {
  const entries = [...nodes].flatMap(({ host_paths }) => host_paths.filter(({ shared }) => shared));
  const sharedEntries = [...new Map(entries.map((entry) => [entry.path, entry])).values()];
  return (node) => {
    const assumed = sharedEntries.filter(({ path }) => getHostPathState(node, path).content === 'unknown');
    if (assumed.length === 0) return node;
    const others = node.host_paths.filter(({ path }) => !assumed.some((entry) => entry.path === path));
    return { ...node, host_paths: [...others, ...assumed] };
  };
}

/** `files` is a folder that is not empty, and `file` a single file. */
export const hasContent = ({ content }: HostPathState): boolean => content === 'files' || content === 'file';

/** Whether it is certain that a task would find no data at the path. */
export const isMissingOrEmpty = ({ content }: HostPathState): boolean => content === 'missing' || content === 'empty';

/**
 * Returns how recent an entry must be before a task is placed, as a raft index. `specVersion` is the raft index of the
 * service's last change, and an entry's `asked_after` is the index at which the leader queried the node. The query must
 * not precede the last change of the service or the node, because the user may have created or filled the folder just
 * before that change.
 */
export const computeMinQueryVersion = (node: Node, specVersion: number): number =>
  Math.max(specVersion, node.spec_version?.index ?? 0);

/** Whether the node must be queried about the path before a task of `specVersion` is placed. */
export function isPathEntryOutdated(node: Node, path: string, specVersion: number): boolean {
  const entry = findHostPathEntry(node, path);
  return !entry || (!isKnownNonEmpty(entry) && entry.asked_after < computeMinQueryVersion(node, specVersion));
}

/**
 * Whether the path is known to have content, or to be a socket, device or pipe ("special"), so that the node need not
 * be queried again.
 */
export const isKnownNonEmpty = (state: HostPathState): boolean => hasContent(state) || state.content === 'special';

/**
 * Whether a task that has written to `origin` may find the same data in `other`, which is the same path on another
 * node. `shared` marks a network file system.
 */
export function mayReachSameData(origin: HostPathState, other: HostPathState): boolean {
  const mayBeShared = origin.shared || origin.content === 'unknown';
  if (other.content === 'unknown') return mayBeShared;
  // `other` is on a network file system. `origin` may be the same folder even if it is not `shared`: its node may be
  // the file server, which has the folder on its own disk.
  if (other.shared) return mayBeShared || hasContent(other) || !hasContent(origin);
  if (origin.content === 'special') return true;
  // A single file that several nodes have is nearly always a configuration file that is mounted without `:ro`.
  if (origin.content === 'file') return other.content === 'file';
  return mayBeShared && !isMissingOrEmpty(other);
}
