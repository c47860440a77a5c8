import { posix } from 'node:path';
import { swarmError } from '../../../lib/errors.js';
import { cleanPath, entryOf, exists } from '../../../model/host-paths/entries.js';
import type { FindHostPathsRequest } from '../../../proto/gen/swarm/v1/FindHostPathsRequest.js';
import type { FindHostPathsResponse } from '../../../proto/gen/swarm/v1/FindHostPathsResponse.js';
import type { Node } from '../../../proto/types.js';
import type { Store } from '../../store/types.js';
import { askNodes, type AskOptions } from './ask.js';

/** Returns the normalized form of a request's path. Throws REQUEST_UNFIT. */
export function checkedHostPath(path: string): string {
  if (posix.isAbsolute(path) && !path.includes('\0')) return cleanPath(path);
  throw swarmError('REQUEST_UNFIT', { field: 'path', value: path, expected: 'it must be an absolute path' });
}

/** Serves the call FindHostPaths, which returns the nodes that have each path. Throws REQUEST_UNFIT. */
export async function findHostPaths(
  options: AskOptions & { store: Pick<Store, 'view'> },
  request: FindHostPathsRequest,
  signal: AbortSignal,
): Promise<FindHostPathsResponse> {
  const paths = [...new Set(request.paths.map(checkedHostPath))];
  const nodes = [...options.store.view.nodes.values()];
  const questions = nodes.map((node) => ({ node, paths }));
  const findings = await askNodes(options, questions, signal);
  signal.throwIfAborted();
  const has = (node: Node, path: string): boolean =>
    exists(findings.get(node.id)?.get(path)) || (entryOf(node, path)?.written ?? false);
  const isUnanswered = ({ id }: Node): boolean =>
    paths.some((path) => findings.get(id)?.get(path)?.content === 'unknown');
  const idsOf = (some: readonly Node[]): string[] => some.map(({ id }) => id).sort();
  return {
    paths: request.paths.map((path) => ({ path, node_ids: idsOf(nodes.filter((node) => has(node, cleanPath(path)))) })),
    unanswered_node_ids: idsOf(nodes.filter(isUnanswered)),
  };
}
