/**
 * Asks the nodes whether the bind mounts in a backup set contain sockets, before an isolated copy of the stack mounts
 * them. A socket could give the copy access to the original.
 */
import { messageOf, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { inTime, unlessAborted } from '../../../lib/within.js';
import { isUsersPath } from '../../../model/host-paths/binds.js';
import type { PathFinding } from '../../../model/host-paths/calls.js';
import type { SetManifest } from '../../../proto/types.js';
import { isUp } from '../../data/backups/nodes.js';
import { askNodes, type AskOptions } from '../../data/host-paths/ask.js';
import type { Store } from '../../store/types.js';
import { BIND_KINDS, bindMountsOf, type BindKind, type BindKinds } from './copy-binds.js';

/**
 * `stack` is the stack that the restore writes. Returns nothing unless that is a copy. A source with a template stays
 * `unknown`.
 */
export async function searchBinds(
  options: AskOptions & { store: Pick<Store, 'view'> },
  { set, services }: Pick<SetManifest, 'set' | 'services'>,
  stack: string,
  signal: AbortSignal,
): Promise<BindKinds> {
  const { view } = options.store;
  const sources = services.flatMap(({ spec }) => bindMountsOf(spec)).map(({ source }) => source);
  const paths = [...new Set(sources)].filter(
    (path) => path.startsWith('/') && !path.includes('{{') && isUsersPath(path),
  );
  if (stack === set.stack || paths.length === 0) return new Map();
  const questions = [...view.nodes.values()].filter(({ id }) => isUp(view, id)).map((node) => ({ node, paths }));
  const findings = [...(await askNodes(options, questions, signal))];
  const ofNodes = await mapConcurrently(findings, limits.host_path_nodes_at_once_max, ([nodeId, found]) =>
    kindsOn(options, nodeId, found, signal),
  );
  const worstAt = (path: string): BindKind =>
    BIND_KINDS.find((kind) => ofNodes.some((kinds) => kinds.get(path) === kind)) ?? 'unknown';
  return new Map(paths.map((path) => [path, worstAt(path)]));
}

/** The kind of a path before any search for sockets. Only folders that contain files need that search. */
const BEFORE_SEARCH: Record<PathFinding['content'], BindKind> = {
  unknown: 'unknown',
  missing: 'missing',
  empty: 'folder',
  files: 'unknown',
  file: 'file',
  special: 'socket',
};

async function kindsOn(
  { callNode, clock, log }: AskOptions,
  nodeId: string,
  found: ReadonlyMap<string, PathFinding>,
  callers: AbortSignal,
): Promise<BindKinds> {
  const kinds = new Map([...found].map(([path, { content }]) => [path, BEFORE_SEARCH[content]]));
  const folders = [...found].flatMap(([path, { content }]) => (content === 'files' ? path : []));
  if (folders.length === 0) return kinds;
  const ms = limits.host_socket_search_ms + limits.host_path_answer_ms;
  const late = (): Error => swarmError('CANCELLED', { why: 'no answer in time' });
  try {
    const { withSockets, without } = await inTime(clock, { ms, late, signal: callers }, (signal) =>
      unlessAborted(callNode(nodeId, 'host-sockets', { folders }, { signal }), signal),
    );
    for (const path of without) kinds.set(path, 'folder');
    for (const path of withSockets) kinds.set(path, 'socket');
  } catch (error) {
    callers.throwIfAborted();
    log.warn({ node: nodeId, reason: messageOf(error) }, 'the node does not say which folders have sockets');
  }
  return kinds;
}
