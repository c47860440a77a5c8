/** Asks the managers to demote this node to a worker, when it leaves the swarm. */
import { hasCode, swarmError } from '../../lib/errors.js';
import type { Millis } from '../../lib/clock.js';
import type { ControlClient } from '../../proto/gen/swarm/v1/Control.js';
import { Control } from '../../proto/load.js';
import { connect, unary } from '../../proto/rpc/client.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';

/**
 * How often the update is tried after a version conflict. A write of the node's status may come between our read and
 * our write, but not many times in a row.
 */
const ATTEMPTS_MAX = 5;

interface DemotionRequest {
  /** This node's identity. */
  identity: LiveIdentity;
  /** Managers to call, host:port. */
  addrs: readonly string[];
  /** Timeout of each call. */
  timeout: Millis;
}

/**
 * Demotes this manager to a worker, even if too few managers remain: the node is leaving anyway. Calls all managers at
 * once, because each dead one would cost a timeout. Throws the error that a manager returned, or else why the last one
 * could not be reached.
 */
export async function requestDemotion({ identity, addrs, timeout }: DemotionRequest): Promise<void> {
  const clients = addrs.map((addr) => connect(Control, { addr, identity }));
  try {
    await Promise.any(clients.map((client) => demote(client, identity.current.nodeId, timeout)));
  } catch (error) {
    const { errors } = error as AggregateError;
    const failure: unknown = errors.findLast((candidate) => !hasCode(candidate, 'UNREACHABLE')) ?? errors.at(-1);
    throw failure instanceof Error
      ? failure
      : swarmError('UNREACHABLE', { addr: 'a manager', detail: 'no address is known' });
  } finally {
    for (const client of clients) client.close();
  }
}

async function demote(client: ControlClient, nodeId: string, timeoutMs: Millis): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const { version, spec } = await unary(client, 'GetNode', { ref: nodeId }, { timeoutMs });
    const request = {
      ref: nodeId,
      version: version?.index ?? 0,
      spec: { ...spec, role: 'worker' as const },
      force: true,
    };
    try {
      await unary(client, 'UpdateNode', request, { timeoutMs });
      return;
    } catch (error) {
      if (!hasCode(error, 'OUT_OF_DATE') || attempt === ATTEMPTS_MAX) throw error;
    }
  }
}
