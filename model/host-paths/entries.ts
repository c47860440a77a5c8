/** Reads `Node.host_paths`. */
import type { Cluster, HostPath, Node } from '../../proto/types.js';
import { HOST_PATHS_LEVEL } from '../features/table.js';
import { UNKNOWN, type PathFinding } from './calls.js';

/** Whether the store has records of host paths. Until all managers know them, tasks try any node. */
export const tracksHostPaths = (cluster: Cluster | undefined): boolean =>
  (cluster?.feature_level ?? 0) >= HOST_PATHS_LEVEL;

/** Returns the form in which paths are compared and stored. Engines clean the source of a mount in the same way. */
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

/** Whether it is certain that a task would find no data there. */
export const isBare = ({ content }: PathFinding): boolean => content === 'missing' || content === 'empty';

/**
 * Returns the `asked_after` that the node's entry needs before a task of this version is placed. A user who changes a
 * service or a node may have made or filled the folder just before.
 */
export const askedAfterFor = (node: Node, specVersion: number): number =>
  Math.max(specVersion, node.spec_version?.index ?? 0);

/** Whether the node must be asked before a task of this version is placed. */
export function isOutdated(node: Node, path: string, specVersion: number): boolean {
  const entry = entryOf(node, path);
  return !entry || (!isSettled(entry) && entry.asked_after < askedAfterFor(node, specVersion));
}

export const isSettled = (finding: PathFinding): boolean => hasContent(finding) || finding.content === 'special';

/** Whether a task that has written to `home` may find the same data in `other`, the same path on another node. */
export function reachesData(home: PathFinding, other: PathFinding): boolean {
  const mayBeShared = home.shared || home.content === 'unknown';
  if (other.content === 'unknown') return mayBeShared;
  // The server of a network file system has the folder on its own disk.
  if (other.shared) return mayBeShared || hasContent(other) || !hasContent(home);
  if (home.content === 'special') return true;
  // A single file that several nodes have is nearly always a configuration that is mounted without `:ro`.
  if (home.content === 'file') return other.content === 'file';
  return mayBeShared && !isBare(other);
}
