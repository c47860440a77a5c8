/**
 * `node promote` and `node demote`, and the code for changing a node that they share with `node update`.
 *
 * A node has the flag `former_manager` if it was a manager before the cluster was rebuilt without it in that role.
 * Placement constraints keep treating it as a manager until its role is set again, which clears the flag.
 */
import { Option, type Command } from 'commander';
import type { Nanos } from '../../../lib/clock.js';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { forecastDrain } from '../../../model/disruption/forecasts.js';
import { listDataLeftWarnings } from '../../../model/warnings/data-left.js';
import type { Node, NodeRole, NodeSpec } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { callUnary } from '../../call.js';
import { createClusterContext } from '../../cluster-client.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { isSameSpec } from '../../outcome.js';
import { PlainDisplay } from '../../progress/display.js';
import { poll, type PollOutcome } from '../../progress/poll.js';
import { announceDowntimes } from '../downtime.js';
import { runForEach, type AddCommand } from '../shared.js';
import { findNode } from './self.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { printWarning } from '../../render/warning.js';

/** A new manager must first receive the whole cluster state, which takes seconds for a few megabytes. */
const ROLE_TIMEOUT_MS = 60_000;

export interface RoleChangeFlags {
  force?: boolean;
  detach?: boolean;
}

export function addRoleOptions(command: Command): Command {
  const detach = new Option('-d, --detach', 'Exit immediately instead of waiting until the node has its new role');
  return command.addOption(detach);
}
export function addForceOption(command: Command): Command {
  return command.option(
    '-f, --force',
    'Demote even if too few of the remaining managers answer. Until enough answer, the swarm cannot be changed; containers keep running',
  );
}

/**
 * Warns about downtime and about tasks whose data would stay behind, and then writes the node's specification.
 * `drainTime` is the time until a drain's deadline. The leader computes that deadline, so `isApplied` ignores it when
 * it checks whether an unanswered update was stored.
 */
export async function updateNode(
  app: App,
  node: Node,
  spec: NodeSpec,
  { force = false, drainTime }: { force?: boolean; drainTime?: Nanos | undefined },
): Promise<void> {
  // Forecast before the update, because tasks start to move as soon as the update is stored.
  if (spec.availability === 'drain')
    announceDowntimes(app, await forecastDrain(createClusterContext(app), node, drainTime));
  for (const warning of await listDataLeftWarnings(createClusterContext(app), node, spec))
    printWarning(app.io, createWarning('node_change_effect', warning));
  const request = { ref: node.id, version: node.version.index, spec, force };
  if (drainTime === undefined) await app.cluster.updateNode(request);
  else
    await app.cluster.updateNode(
      { ...request, drain_time: drainTime },
      {
        isApplied: (current) =>
          isSameSpec('UpdateNode', { ...spec, drain_deadline: current.spec.drain_deadline }, current.spec),
      },
    );
}

/**
 * Waits until the node has its new role. The exit code is 1 after a timeout (the outcome 'late'), and 130 after Ctrl-C.
 * The role change continues in both cases.
 */
export async function waitForRoleChange(
  app: App,
  { ref, id, role, detach = false }: { ref: string; id: string; role: NodeRole; detach?: boolean },
): Promise<ExitCode> {
  if (detach) return exitCodes.done;
  const outcome = await waitForRole(app, ref, id, role);
  if (outcome === 'done') return exitCodes.done;
  if (outcome === 'late') {
    // The node's state matters only for a promotion: the other managers can complete a demotion without the node.
    const { state } = role === 'manager' ? (await app.cluster.getNode({ ref: id })).status : { state: 'ready' };
    throw state === 'ready'
      ? swarmError('ROLE_PENDING', { ref, role })
      : swarmError('ROLE_AWAITS_NODE', { ref, role, state });
  }
  app.io.err('Operation continuing in background.\nUse `swarm node ls` to check progress.\n');
  return exitCodes.interrupted;
}

/**
 * Adds `node promote` or `node demote`, which are `node update --role` for several nodes. If any name is not found, no
 * node is changed: a typo could otherwise leave two managers instead of three. That is worse than one manager, because
 * the failure of either would lose the quorum.
 */
function addRoleCommand(command: Command, app: App, role: NodeRole, formatSuccess: (ref: string) => string): void {
  command.argument('<node...>', '"self", host names, ids or beginnings of ids');
  addRoleOptions(command).action(
    app.action<RoleChangeFlags>(async (refs, options) => {
      let waitCode: ExitCode = exitCodes.done;
      const ids = new Map<string, string>();
      const lookupCode = await runForEach(app, refs, async (ref) => void ids.set(ref, (await findNode(app, ref)).id));
      if (lookupCode !== exitCodes.done) {
        if (ids.size > 0) app.io.err('No node was changed.\n');
        return lookupCode;
      }
      const orderedRefs = role === 'worker' && ids.size > 1 ? await orderSelfLast(app, ids) : [...ids.keys()];
      const changeCode = await runForEach(app, orderedRefs, async (ref) => {
        if (waitCode === exitCodes.interrupted) return;
        const node = await app.cluster.getNode({ ref: ids.get(ref) ?? ref });
        const { spec } = node;
        if (spec.role === role && !spec.former_manager) return app.io.out(`Node ${ref} is already a ${role}.\n`);
        await updateNode(app, node, { ...spec, role, former_manager: false }, options);
        app.io.out(formatSuccess(ref));
        waitCode = await waitForRoleChange(app, { ...options, ref, id: node.id, role });
      });
      return waitCode === exitCodes.done ? changeCode : waitCode;
    }),
  );
}

/**
 * Returns the names with the connected node last, because it can no longer demote other nodes once it is a worker.
 * `ids` maps the names that the user gave to node ids.
 */
async function orderSelfLast(app: App, ids: ReadonlyMap<string, string>): Promise<string[]> {
  const { node_id: self } = await callUnary(app.local, 'GetStatus', {});
  const refs = [...ids.keys()];
  return [...refs.filter((ref) => ids.get(ref) !== self), ...refs.filter((ref) => ids.get(ref) === self)];
}

export const addNodePromote: AddCommand = (command, app) => {
  addRoleCommand(command, app, 'manager', (ref) => `Node ${ref} promoted to a manager in the swarm.\n`);
};

export const addNodeDemote: AddCommand = (command, app) => {
  addRoleCommand(addForceOption(command), app, 'worker', (ref) => `Manager ${ref} demoted in the swarm.\n`);
};

/**
 * Waits until a node has its new role: until it is a reachable manager, or no longer a manager. Polling is simple and
 * sufficient here: the queried manager may be the one that loses its role, or the leader may change during the wait.
 * Shows which step the node is waiting for. `ref` is the name that the user gave. Throws errors that a retry would not
 * fix.
 */
function waitForRole(app: App, ref: string, id: string, role: NodeRole): Promise<PollOutcome> {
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
