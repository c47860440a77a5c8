/** Reads `Node.host_paths`. */
import type { HostPath, Node } from '../../proto/types.js';
import type { PathFinding } from './calls.js';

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
