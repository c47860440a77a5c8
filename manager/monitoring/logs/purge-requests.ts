/**
 * Deletes ("purges") the log lines of services that nodes have stored on their disks, where they outlive the
 * containers. It adds a purge record to the cluster object, which reaches every node sooner or later. It also calls the
 * nodes that are reachable now, and waits until they confirm the purge.
 */
import type { Clock } from '../../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import { getNodeName } from '../../../model/node/name.js';
import { name as checkName } from '../../../proto/check.js';
import type { LogPurge } from '../../../proto/gen/swarm/v1/LogPurge.js';
import type { MissingLogs } from '../../../proto/gen/swarm/v1/MissingLogs.js';
import type { PurgeLogsRequest } from '../../../proto/gen/swarm/v1/PurgeLogsRequest.js';
import type { PurgeLogsResponse } from '../../../proto/gen/swarm/v1/PurgeLogsResponse.js';
import type { Node } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { Store } from '../../store/types.js';
import { addPurgeRecords } from './purges.js';
import { createNodeAwayError, isErrorNamingNode, findNodeAwayError } from './task-lines.js';

interface Options {
  store: Store;
  clock: Clock;
  callNode: CallNode;
}

/** Returns the nodes that have not confirmed the purge. Throws MISSING_FIELD, INVALID_FIELD, LIMIT_REACHED. */
export async function purgeLogs(
  options: Options,
  { service_names: names }: PurgeLogsRequest,
  signal: AbortSignal,
): Promise<PurgeLogsResponse> {
  const { store, clock } = options;
  const field = 'service_names';
  if (names.length === 0) throw swarmError('MISSING_FIELD', { field, expected: 'the services whose logs must go' });
  const invalidName = names.find((name) => checkName(name, field));
  if (invalidName !== undefined)
    throw swarmError('INVALID_FIELD', { field, value: invalidName, expected: 'names of services' });
  await store.update((view) => {
    const cluster = view.cluster();
    if (!cluster) return [];
    const object = { ...cluster, log_purges: addPurgeRecords(cluster, names, clock.now()) };
    return [{ action: 'update', kind: 'cluster', object }];
  });
  const purges = store.view.cluster()?.log_purges.filter(({ service_name }) => names.includes(service_name)) ?? [];
  const nodes = [...store.view.nodes.values()].filter(({ description }) => description);
  const pending = await Promise.all(nodes.map((node) => purgeOnNode(options, node, purges, signal)));
  return { pending: pending.flat() };
}

/** Returns an empty list if the node has confirmed the purge, else the reason why not. */
async function purgeOnNode(
  { store, clock, callNode }: Options,
  node: Node,
  purges: LogPurge[],
  signal: AbortSignal,
): Promise<MissingLogs[]> {
  const timeoutOptions = {
    signal,
    ms: limits.log_purge_wait_ms,
    createTimeoutError: () => createNodeAwayError(store.view, node.id, 'no answer'),
  };
  try {
    const unreachableError = findNodeAwayError(store.view, node.id);
    if (unreachableError) throw unreachableError;
    await runWithTimeout(clock, timeoutOptions, (callSignal) =>
      callNode(node.id, 'logs-purge', { purges }, { signal: callSignal }),
    );
    return [];
  } catch (error) {
    const subject = isErrorNamingNode(error) ? '' : `${getNodeName(node)}: `;
    return [{ node_id: node.id, message: subject + getErrorMessage(error) }];
  }
}
