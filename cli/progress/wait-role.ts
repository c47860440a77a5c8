/**
 * Waits until a node has its new role: until it is a reachable manager, or no longer a manager. Polling is simple and
 * sufficient here: the queried manager may be the one that loses its role, or the leader may change during the wait.
 */
import { hasCode } from '../../lib/errors.js';
import type { Node, NodeRole } from '../../proto/types.js';
import type { App } from '../app.js';
import { unary } from '../call.js';
import { PlainDisplay } from './display.js';
import { poll, type PollEnd } from './poll.js';

/** A new manager must first receive the whole state, which takes seconds for a few megabytes. */
const ROLE_WAIT_MS = 60_000;

/**
 * Shows which step the node is waiting for. `ref` is the name that the user gave. Throws errors that a retry would not
 * fix.
 */
export function waitForRole(app: App, ref: string, id: string, role: NodeRole): Promise<PollEnd> {
  const look = async () => {
    const what = await whatIsLeft(app, id, role);
    return { done: what === undefined, lines: what === undefined ? [] : [what] };
  };
  const display = new PlainDisplay((line) => app.io.err(`${ref}: ${line}`), app.io.clock);
  return poll(app, display, look, { deadline: app.io.clock.monotonic() + ROLE_WAIT_MS, pause: 200 });
}

/** Returns undefined once the role change is complete. */
async function whatIsLeft(app: App, id: string, role: NodeRole): Promise<string | undefined> {
  try {
    return stageOf(await app.cluster.getNode({ ref: id }), role);
  } catch (error) {
    if (role === 'worker' && (hasCode(error, 'NOT_A_MANAGER') || hasCode(error, 'MANAGER_EXPELLED'))) {
      // If the connected node itself is demoted, its manager stops responding. Its daemon still reports the node's
      // role.
      const here = await unary(app.local, 'GetStatus', {});
      if (here.node_id === id) return here.role === 'worker' ? undefined : 'waiting for its new certificate';
    }
    throw error;
  }
}

/**
 * Returns the step that a node with the desired `role` is still waiting for, or undefined if the change is complete.
 */
export function stageOf({ manager_status, certificate, status }: Node, role: NodeRole): string | undefined {
  if (role === 'worker') return manager_status ? 'waiting until the other managers have removed it' : undefined;
  if (manager_status?.leader || manager_status?.reachability === 'reachable') return undefined;
  if (manager_status) return 'still copying the state';
  if (status.state !== 'ready') return `waiting for the node, which is ${status.state}`;
  if (certificate.role !== 'manager') return 'waiting for its new certificate';
  return 'waiting for its manager to join the others';
}
