/**
 * Waits until a node has its new role: a manager that answers, or no manager any more. It polls, which is simple and
 * sufficient: the queried manager may be the one that loses its role, or its leader may change meanwhile.
 */
import { hasCode } from '../../lib/errors.js';
import type { Node, NodeRole } from '../../proto/types.js';
import type { App } from '../app.js';
import { unary } from '../call.js';
import { PlainDisplay } from './display.js';
import { poll, type PollEnd } from './poll.js';

/** A new manager first receives the whole state. With a few megabytes, that takes seconds. */
const ROLE_WAIT_MS = 60_000;

/** Shows what the node waits for. `ref`: the name that the user gave. Throws errors that a retry does not fix. */
export function waitForRole(app: App, ref: string, id: string, role: NodeRole): Promise<PollEnd> {
  const look = async () => {
    const what = await whatIsLeft(app, id, role);
    return { done: what === undefined, lines: what === undefined ? [] : [what] };
  };
  const display = new PlainDisplay((line) => app.io.err(`${ref}: ${line}`), app.io.clock);
  return poll(app, display, look, { deadline: app.io.clock.monotonic() + ROLE_WAIT_MS, pause: 200 });
}

/** Returns undefined if nothing is left. */
async function whatIsLeft(app: App, id: string, role: NodeRole): Promise<string | undefined> {
  try {
    return stageOf(await app.cluster.getNode({ ref: id }), role);
  } catch (error) {
    if (role === 'worker' && (hasCode(error, 'NOT_A_MANAGER') || hasCode(error, 'MANAGER_EXPELLED'))) {
      // When this host is demoted, its manager stops answering. Its daemon knows the rest.
      const here = await unary(app.local, 'GetStatus', {});
      if (here.node_id === id) return here.role === 'worker' ? undefined : 'waiting for its new certificate';
    }
    throw error;
  }
}

/** Returns the step that a node with this wanted role still waits for, or undefined if there is none. Pure. */
export function stageOf({ manager_status, certificate, status }: Node, role: NodeRole): string | undefined {
  if (role === 'worker') return manager_status ? 'waiting until the other managers have removed it' : undefined;
  if (manager_status?.leader || manager_status?.reachability === 'reachable') return undefined;
  if (manager_status) return 'still copying the state';
  if (status.state !== 'ready') return `waiting for the node, which is ${status.state}`;
  if (certificate.role !== 'manager') return 'waiting for its new certificate';
  return 'waiting for its manager to join the others';
}
