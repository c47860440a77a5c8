/** Allocates the addresses of a task in the state `new`: one in each of its networks, all of them or none. */
import { must } from '../../../lib/assert.js';
import { rfc3339 } from '../../../lib/clock.js';
import { hasAddresses, isInMesh, isUsable, storedNetworks } from '../../../model/network/needs.js';
import { taskReason } from '../../../model/reasons.js';
import type { NetworkAttachmentConfig, Service, Task } from '../../../proto/types.js';
import { waitingStatus, type Moment } from '../../rules/tasks/plan.js';
import type { Draft } from './draft.js';
import { addressesIn, MESH, type Awaited } from './waiting.js';

export function isWaiting(task: Task): boolean {
  const { desired_state: desired, status } = task;
  return status.state === 'new' && (desired === 'ready' || desired === 'running') && !hasAddresses(task);
}

export interface TaskAllocation {
  /** The task with its addresses, or with the reason why it has none. Undefined if nothing changes. */
  task: Task | undefined;
  /** What the task waits for, if it gets no addresses. */
  awaited: Awaited[];
}

/**
 * For a task that `needsAddresses`. `getEndpointState` returns whether the service's endpoint is complete, and the
 * shortage that prevents that.
 */
export function allocated(
  task: Task,
  { view, now }: Moment,
  draft: Draft,
  endpointOf: (service: Service) => { isReady: boolean; shortage: string },
): TaskAllocation {
  const service = view.services.get(task.service_id);
  // Without a message, the task waits for something that will happen anyway.
  const waits = (awaited: Awaited[], message = ''): TaskAllocation => ({
    task: message === '' ? undefined : told(task, message),
    awaited: [task.service_id, ...awaited],
  });
  if (!service && !task.run) return waits([]);
  const wanted = attachmentsOf(task, draft);
  for (const { target } of wanted) {
    const network = view.networks.get(target);
    if (!network) return waits([target], `network ${target} not found`);
    if (!isUsable(network))
      return waits([addressesIn(network)], network.state ? `network ${network.spec.name}: ${network.state.err}` : '');
  }
  const endpoint = service && endpointOf(service);
  if (endpoint && !endpoint.isReady) return waits([], endpoint.shortage);
  // The orchestrator gives such a task up, and its slot gets a new one when its turn comes.
  if (task.prepared_ahead && !wanted.every(({ target }) => draft.isMostlyFree(target)))
    return waits([], 'not prepared ahead, since half of the addresses of a network are in use');
  const taken = draft.take(wanted.map(({ target }) => target));
  if ('exhausted' in taken) {
    const { of, message } = draft.shortageIn(must(view.networks.get(taken.exhausted), 'a network'));
    return waits([of], message);
  }
  const networks = wanted.map(({ target, aliases, driver_opts }, at) => ({
    network_id: target,
    addresses: must(taken.addresses[at], 'the addresses of a network'),
    aliases,
    driver_opts,
  }));
  // A task that also waits for other services shows that instead.
  const err = taskReason(task.status) === 'awaits_dependencies' ? task.status.message : '';
  const status = needsOnlyAddresses(task)
    ? { ...waitingStatus(task, 'pending'), timestamp: rfc3339(now) }
    : { ...task.status, err };
  return { task: { ...task, networks, status }, awaited: [] };
}

/** The member of a pod has yet to join its owner, and a run to be checked by its own loop. */
const needsOnlyAddresses = ({ status, spec, run }: Task): boolean =>
  taskReason(status) === 'awaits_addresses' && spec.network_owner === '' && !run;

/** Returns the networks of the task's specification, followed by the ingress network or an extension of it. */
function attachmentsOf(task: Task, draft: Draft): NetworkAttachmentConfig[] {
  const wanted = storedNetworks(task.spec);
  if (!isInMesh(task)) return wanted;
  return [...wanted, { target: draft.roomiestOfMesh() ?? MESH, aliases: [], driver_opts: {} }];
}

/** The reason code stays, because the task still waits for the same thing. */
function told(task: Task, err: string): Task | undefined {
  return task.status.err === err ? undefined : { ...task, status: { ...task.status, err } };
}
