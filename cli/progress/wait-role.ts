/**
 * Waits until a node has its new role: until it is a reachable manager, or no longer a manager. Polling is simple and
 * sufficient here: the queried manager may be the one that loses its role, or the leader may change during the wait.
 */
import { hasCode } from '../../lib/errors.js';
import type { Node, NodeRole } from '../../proto/types.js';
import type { App } from '../app.js';
import { callUnary } from '../call.js';
import { PlainDisplay } from './display.js';
import { poll, type PollOutcome } from './poll.js';

/** A new manager must first receive the whole state, which takes seconds for a few megabytes. */
const ROLE_TIMEOUT_MS = 60_000;

/**
 * Shows which step the node is waiting for. `ref` is the name that the user gave. Throws errors that a retry would not
 * fix.
 */
export function waitForRole(app: App, ref: string, id: string, role: NodeRole): Promise<PollOutcome> {
  const check = async () => {
    const pendingStep = await fetchPendingStep(app, id, role);
    return { done: pendingStep === undefined, lines: pendingStep === undefined ? [] : [pendingStep] };
  };
  const display = new PlainDisplay((line) => app.io.err(`${ref}: ${line}`), app.io.clock);
  return poll(app, display, check, { deadline: app.io.clock.monotonic() + ROLE_TIMEOUT_MS, pause: 200 });
}

/** Returns undefined once the role change is complete. */
async function fetchPendingStep(app: App, id: string, role: NodeRole): Promise<string | undefined> {
  try {
    return describePendingRoleStep(await app.cluster.getNode({ ref: id }), role);
  } catch (error) {
    if (role === 'worker' && (hasCode(error, 'NOT_A_MANAGER') || hasCode(error, 'MANAGER_EXPELLED'))) {
      // If the connected node itself is demoted, its manager stops responding. Its daemon still reports the node's
      // role.
      const localStatus = await callUnary(app.local, 'GetStatus', {});
      if (localStatus.node_id === id)
        return localStatus.role === 'worker' ? undefined : 'waiting for its new certificate';
    }
    throw error;
  }
}

/**
 * Returns the step that a node with the desired `role` is still waiting for, or undefined if the change is complete.
 */
export function describePendingRoleStep(
  { manager_status, certificate, status }: Node,
  role: NodeRole,
): string | undefined {
  if (role === 'worker') return manager_status ? 'waiting until the other managers have removed it' : undefined;
  if (manager_status?.leader || manager_status?.reachability === 'reachable') return undefined;
  if (manager_status) return 'still copying the state';
  if (status.state !== 'ready') return `waiting for the node, which is ${status.state}`;
  if (certificate.role !== 'manager') return 'waiting for its new certificate';
  return 'waiting for its manager to join the others';
}
