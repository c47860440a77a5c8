/** Sends the same call to many nodes. Nodes that fail or do not answer quickly are left out of the result. */
import type { Clock, Millis } from '../../../lib/clock.js';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import type { NodeCallName, NodeCallRequest, NodeCallResult } from '../../../model/volume/calls/calls.js';
import type { Node } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { Store } from '../../store/types.js';
import { canBeSurveyed } from './survey.js';

export interface NodePollOptions {
  store: Pick<Store, 'view'>;
  callNode: CallNode;
  clock: Clock;
}

export interface NodePollScope {
  among?: ReadonlySet<string>;
  ms?: Millis;
  /** How many calls may be open at once. Default: all. */
  concurrency?: number;
  signal: AbortSignal;
}

/**
 * Returns the answers that arrive within `ms`. `among` restricts the call to these node ids. At most
 * `findings_nodes_max` ready nodes are asked. The oldest nodes are preferred: callers look for leftovers of Docker
 * Compose, which usually ran on the swarm's first server.
 */
export async function pollNodes<Name extends NodeCallName>(
  { store, callNode, clock }: NodePollOptions,
  name: Name,
  request: NodeCallRequest<Name>,
  { among, ms = limits.findings_ms, concurrency, signal }: NodePollScope,
): Promise<(NodeCallResult<Name> & { node: Node })[]> {
  const nodes = [...store.view.nodes.values()]
    .filter((node) => canBeSurveyed(node) && (among?.has(node.id) ?? true))
    .sort((a, b) => a.created_at.localeCompare(b.created_at))
    .slice(0, limits.findings_nodes_max);
  const createTimeoutError = (): Error => swarmError('CANCELLED', { why: 'no answer in time' });
  const answers = await runWithTimeout(clock, { ms, createTimeoutError, signal }, (deadlineSignal) =>
    mapConcurrently(nodes, concurrency ?? nodes.length, async (node) => {
      try {
        deadlineSignal.throwIfAborted();
        return [{ ...(await callNode(node.id, name, request, { signal: deadlineSignal })), node }];
      } catch (error) {
        if (error instanceof SwarmError) return [];
        throw error;
      }
    }),
  );
  return answers.flatMap((nodeAnswers) => nodeAnswers);
}
