/**
 * Interprets `Node.host_paths`: the stored records of what each node has at the sources of bind mounts. The scheduler
 * uses them to place a task where its files are.
 */
import type { Cluster, HostPath, Node } from '../../proto/types.js';
import { HOST_PATHS_LEVEL } from '../features/table.js';
import { UNKNOWN, type PathFinding } from './calls.js';

/** Whether the store has records of host paths. Until all managers support them, tasks may go to any node. */
export const tracksHostPaths = (cluster: Cluster | undefined): boolean =>
  (cluster?.feature_level ?? 0) >= HOST_PATHS_LEVEL;

/** Normalizes a path for comparison and storage. Engines normalize the source of a mount in the same way. */
export function cleanPath(path: string): string {
  const names: string[] = [];
  for (const name of path.split('/')) {
    if (name === '..') names.pop();
    else if (name !== '' && name !== '.') names.push(name);
  }
  return `/${names.join('/')}`;
}

export const entryOf = (node: Node, path: string): HostPath | undefined =>
  node.host_paths.find((entry) => entry.path === path);

export const exists = (finding: PathFinding | undefined): boolean =>
  finding !== undefined && finding.content !== 'unknown' && finding.content !== 'missing';

export const findingOn = (node: Node, path: string): PathFinding => entryOf(node, path) ?? UNKNOWN;

export const hasContent = ({ content }: PathFinding): boolean => content === 'files' || content === 'file';

/** Whether it is certain that a task would find no data at the path. */
export const isBare = ({ content }: PathFinding): boolean => content === 'missing' || content === 'empty';

/**
 * Returns the minimum `asked_after` (the version after which the node was queried) that an entry needs before a task of
 * `specVersion` is placed. A user who changes a service or a node may have created or filled the folder just before.
 */
export const askedAfterFor = (node: Node, specVersion: number): number =>
  Math.max(specVersion, node.spec_version?.index ?? 0);

/** Whether the node must be queried about the path before a task of `specVersion` is placed. */
export function isOutdated(node: Node, path: string, specVersion: number): boolean {
  const entry = entryOf(node, path);
  return !entry || (!isSettled(entry) && entry.asked_after < askedAfterFor(node, specVersion));
}

/** Whether the path is known to have content, so that the node need not be queried again. */
export const isSettled = (finding: PathFinding): boolean => hasContent(finding) || finding.content === 'special';

/**
 * Whether a task that has written to `origin` may find the same data in `other`, which is the same path on another
 * node. `shared` marks a network file system.
 */
export function reachesData(home: PathFinding, other: PathFinding): boolean {
  const mayBeShared = home.shared || home.content === 'unknown';
  if (other.content === 'unknown') return mayBeShared;
  // The server of a network file system has the folder on its own disk.
  if (other.shared) return mayBeShared || hasContent(other) || !hasContent(home);
  if (home.content === 'special') return true;
  // A single file that several nodes have is nearly always a configuration file that is mounted without `:ro`.
  if (home.content === 'file') return other.content === 'file';
  return mayBeShared && !isBare(other);
}
