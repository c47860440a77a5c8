/**
 * Asks the nodes whether the bind mounts in a backup set contain sockets, before the set is restored as an isolated
 * copy under another stack name. A socket could give the copy access to the original.
 */
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { runWithTimeout, raceWithAbort } from '../../../lib/timeout.js';
import { isUserPath } from '../../../model/host-paths/binds.js';
import type { HostPathState } from '../../../model/host-paths/calls.js';
import type { SetManifest } from '../../../proto/types.js';
import { isNodeUp } from '../../data/backups/nodes.js';
import { queryHostPaths, type HostPathQueryOptions } from '../../data/host-paths/query-nodes.js';
import type { Store } from '../../store/types.js';
import { BIND_KINDS, getBindMounts, type BindKind, type BindKinds } from './copy-binds.js';

/**
 * Returns the kind (file, folder, socket, …) of each bind mount's source on the hosts. `stack` is the name under which
 * the backup is restored. If that is the original name (`set.stack`), no copy is made, and the result is empty. A
 * source that contains a template is not checked.
 */
export async function classifyBindSources(
  options: HostPathQueryOptions & { store: Pick<Store, 'view'> },
  { set, services }: Pick<SetManifest, 'set' | 'services'>,
  stack: string,
  signal: AbortSignal,
): Promise<BindKinds> {
  const { view } = options.store;
  const sources = services.flatMap(({ spec }) => getBindMounts(spec)).map(({ source }) => source);
  const paths = [...new Set(sources)].filter(
    (path) => path.startsWith('/') && !path.includes('{{') && isUserPath(path),
  );
  if (stack === set.stack || paths.length === 0) return new Map();
  const queries = [...view.nodes.values()].filter(({ id }) => isNodeUp(view, id)).map((node) => ({ node, paths }));
  const findings = [...(await queryHostPaths(options, queries, signal))];
  const kindsByNode = await mapConcurrently(findings, limits.host_path_nodes_at_once_max, ([nodeId, pathStates]) =>
    classifyOnNode(options, nodeId, pathStates, signal),
  );
  /** BIND_KINDS lists the most dangerous kind first. */
  const findWorstKind = (path: string): BindKind =>
    BIND_KINDS.find((kind) => kindsByNode.some((kinds) => kinds.get(path) === kind)) ?? 'unknown';
  return new Map(paths.map((path) => [path, findWorstKind(path)]));
}

/** The kind of a path before any search for sockets. Only folders that contain files need that search. */
const KIND_BY_CONTENT: Record<HostPathState['content'], BindKind> = {
  unknown: 'unknown',
  missing: 'missing',
  empty: 'folder',
  files: 'unknown',
  file: 'file',
  special: 'socket',
};

async function classifyOnNode(
  { callNode, clock, log }: HostPathQueryOptions,
  nodeId: string,
  pathStates: ReadonlyMap<string, HostPathState>,
  callerSignal: AbortSignal,
): Promise<BindKinds> {
  const kinds = new Map([...pathStates].map(([path, { content }]) => [path, KIND_BY_CONTENT[content]]));
  const folders = [...pathStates].flatMap(([path, { content }]) => (content === 'files' ? path : []));
  if (folders.length === 0) return kinds;
  const timeoutMs = limits.host_socket_search_ms + limits.host_path_answer_ms;
  const createTimeoutError = (): Error => swarmError('CANCELLED', { why: 'no answer in time' });
  try {
    const { withSockets, without: withoutSockets } = await runWithTimeout(
      clock,
      { ms: timeoutMs, createTimeoutError, signal: callerSignal },
      (signal) => raceWithAbort(callNode(nodeId, 'host-sockets', { folders }, { signal }), signal),
    );
    for (const path of withoutSockets) kinds.set(path, 'folder');
    for (const path of withSockets) kinds.set(path, 'socket');
  } catch (error) {
    callerSignal.throwIfAborted();
    log.warn({ node: nodeId, reason: getErrorMessage(error) }, 'the node does not say which folders have sockets');
  }
  return kinds;
}
