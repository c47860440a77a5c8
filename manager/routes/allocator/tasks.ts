/** Allocates the addresses of a task in the state `new`: one in each of its networks, all of them or none. */
import { must } from '../../../lib/assert.js';
import { formatRfc3339 } from '../../../lib/clock.js';
import { hasAddresses, isInMesh, isNetworkUsable, listClusterNetworks } from '../../../model/network/needs.js';
import { getTaskReason } from '../../../model/reasons.js';
import type { NetworkAttachmentConfig, Service, Task } from '../../../proto/types.js';
import { buildWaitingStatus } from '../../rules/tasks/plan.js';
import type { StoreMoment } from '../../store/types.js';
import type { AddressDraft } from './draft.js';
import { getAddressResource, INGRESS_ADDRESSES, type AwaitedResource } from './wait-list.js';

export function needsAddresses(task: Task): boolean {
  const { desired_state: desired, status } = task;
  return status.state === 'new' && (desired === 'ready' || desired === 'running') && !hasAddresses(task);
}

export interface TaskAllocation {
  /** The task with its addresses, or with the reason why it has none. Undefined if nothing changes. */
  task: Task | undefined;
  /**
   * What the task waits for, if it gets no addresses: the ids of services and networks, or the name of a resource that
   * has run out.
   */
  awaited: AwaitedResource[];
}

/**
 * Allocates the addresses of a task that `needsAddresses`, given the cluster's stored state (`view`) and the time.
 * `draft` hands out free addresses. A one-off task of `swarm run` (`task.run`) needs no service. `getEndpointState`
 * returns whether the service has its virtual IPs and published ports, and otherwise which shortage prevents that.
 */
export function allocateTask(
  task: Task,
  { view, now }: StoreMoment,
  draft: AddressDraft,
  getEndpointState: (service: Service) => { isReady: boolean; shortage: string },
): TaskAllocation {
  const service = view.services.get(task.service_id);
  // Returns the result for a task that must wait. `message` becomes the task's error. It is omitted if the wait will
  // end by itself.
  const toWaiting = (awaited: AwaitedResource[], message = ''): TaskAllocation => ({
    task: message === '' ? undefined : withStatusError(task, message),
    awaited: [task.service_id, ...awaited],
  });
  if (!service && !task.run) return toWaiting([]);
  const attachments = listRequestedAttachments(task, draft);
  for (const { target } of attachments) {
    const network = view.networks.get(target);
    if (!network) return toWaiting([target], `network ${target} not found`);
    if (!isNetworkUsable(network))
      return toWaiting(
        [getAddressResource(network)],
        network.state ? `network ${network.spec.name}: ${network.state.err}` : '',
      );
  }
  const endpoint = service && getEndpointState(service);
  if (endpoint && !endpoint.isReady) return toWaiting([], endpoint.shortage);
  // A rolling update may create a task before its slot's turn (`prepared_ahead`). Such a task gets addresses only while
  // most addresses of its networks are free. Otherwise the orchestrator stops it, and the slot gets a new task when the
  // update reaches it.
  if (task.prepared_ahead && !attachments.every(({ target }) => draft.isMostlyFree(target)))
    return toWaiting([], 'not prepared ahead, since half of the addresses of a network are in use');
  const taken = draft.take(attachments.map(({ target }) => target));
  if ('exhausted' in taken) {
    const { resource, message } = draft.describeShortage(must(view.networks.get(taken.exhausted), 'a network'));
    return toWaiting([resource], message);
  }
  const networks = attachments.map(({ target, aliases, driver_opts }, index) => ({
    network_id: target,
    addresses: must(taken.addresses[index], 'the addresses of a network'),
    aliases,
    driver_opts,
  }));
  // Clears the error about addresses. A task that also waits for other services shows that wait instead.
  const err = getTaskReason(task.status) === 'awaits_dependencies' ? task.status.message : '';
  const status = needsOnlyAddresses(task)
    ? { ...buildWaitingStatus(task, 'pending'), timestamp: formatRfc3339(now) }
    : { ...task.status, err };
  return { task: { ...task, networks, status }, awaited: [] };
}

/**
 * Whether addresses are all that the task waits for. A task that shares another service's network namespace
 * (`network_owner`) must still join that service's task. A one-off task of `swarm run` (`task.run`) must still be
 * checked by the leader's loop for one-off tasks.
 */
const needsOnlyAddresses = ({ status, spec, run }: Task): boolean =>
  getTaskReason(status) === 'awaits_addresses' && spec.network_owner === '' && !run;

/**
 * Returns the networks of the task's specification, followed, for a task in the routing mesh, by the ingress network or
 * one of the extension networks that add addresses to it.
 */
function listRequestedAttachments(task: Task, draft: AddressDraft): NetworkAttachmentConfig[] {
  const attachments = listClusterNetworks(task.spec);
  if (!isInMesh(task)) return attachments;
  return [...attachments, { target: draft.pickMeshNetwork() ?? INGRESS_ADDRESSES, aliases: [], driver_opts: {} }];
}

/** The reason code stays, because the task still waits for the same thing. */
function withStatusError(task: Task, err: string): Task | undefined {
  return task.status.err === err ? undefined : { ...task, status: { ...task.status, err } };
}
