/** Finds out which nodes have a given path on their host, such as the source of a bind mount. */
import { posix } from 'node:path';
import { swarmError } from '../../../lib/errors.js';
import { isFolderWritten } from '../../../model/dataset/writers.js';
import { cleanPath, pathExists } from '../../../model/host-paths/entries.js';
import type { FindHostPathsRequest } from '../../../proto/gen/swarm/v1/FindHostPathsRequest.js';
import type { FindHostPathsResponse } from '../../../proto/gen/swarm/v1/FindHostPathsResponse.js';
import type { Node } from '../../../proto/types.js';
import type { Store } from '../../store/types.js';
import { queryHostPaths, type HostPathQueryOptions } from './query-nodes.js';

/** Returns the normalized form of a request's path. Throws REQUEST_UNFIT. */
export function parseHostPath(path: string): string {
  if (posix.isAbsolute(path) && !path.includes('\0')) return cleanPath(path);
  throw swarmError('REQUEST_UNFIT', { field: 'path', value: path, expected: 'it must be an absolute path' });
}

/** Serves the call FindHostPaths, which returns the nodes that have each path. Throws REQUEST_UNFIT. */
export async function findHostPaths(
  options: HostPathQueryOptions & { store: Pick<Store, 'view'> },
  request: FindHostPathsRequest,
  signal: AbortSignal,
): Promise<FindHostPathsResponse> {
  const paths = [...new Set(request.paths.map(parseHostPath))];
  const nodes = [...options.store.view.nodes.values()];
  const queries = nodes.map((node) => ({ node, paths }));
  const findings = await queryHostPaths(options, queries, signal);
  signal.throwIfAborted();
  /** A path also counts if the store has recorded that a task has written to it on that node. */
  const hasPath = (node: Node, path: string): boolean =>
    pathExists(findings.get(node.id)?.get(path)) || isFolderWritten(options.store.view, node, path);
  const isUnanswered = ({ id }: Node): boolean =>
    paths.some((path) => findings.get(id)?.get(path)?.content === 'unknown');
  const toSortedIds = (selected: readonly Node[]): string[] => selected.map(({ id }) => id).sort();
  return {
    paths: request.paths.map((path) => ({
      path,
      node_ids: toSortedIds(nodes.filter((node) => hasPath(node, cleanPath(path)))),
    })),
    unanswered_node_ids: toSortedIds(nodes.filter(isUnanswered)),
  };
}
