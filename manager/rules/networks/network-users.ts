/** Finds the services, tasks and containers that use a network, and so block its removal. */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { swarmError, type SwarmError } from '../../../lib/errors.js';
import { pluralize } from '../../../lib/format.js';
import { holdsAddresses, usesMesh } from '../../../model/network/needs.js';
import { formatTaskName } from '../../../model/task/name.js';
import { isWalReceiver } from '../../../model/volume/archive.js';
import { isStandby } from '../../../model/volume/standby.js';
import type { AttachedContainer, Network, Node, Service, Task } from '../../../proto/types.js';
import { listIngressExtensions, usesObject } from '../../store/references.js';
import type { StoreView } from '../../store/types.js';
import { getNodeName } from '../objects/resolve.js';
import { computeWaitEnd } from '../tasks/wait.js';
import { validateAttachedContainer } from './attached-containers.js';

/** An error message lists at most this many names of each kind. */
const LISTED_NAMES_MAX = 10;

/**
 * Returns the services that are in the network, or publish ports through it (the routing mesh of the ingress network).
 */
export function listNetworkServices(view: StoreView, { id, spec }: Network): Service[] {
  if (!spec.ingress) return [...view.services.byNetwork(id)].filter((service) => usesObject(service, 'network', id));
  return [...view.services.values()].filter((service) => usesMesh(service.spec));
}

/**
 * Returns the services that need the network. No service needs an extension of the ingress network (a network that adds
 * addresses to it), since new tasks get their addresses elsewhere. The helper services of a PostgreSQL database (its
 * WAL receiver and its standby) are left out too, since they are removed automatically after that database. Their tasks
 * still count as users.
 */
const listDependentServices = (view: StoreView, network: Network): Service[] =>
  network.spec.extension
    ? []
    : listNetworkServices(view, network).filter(({ spec }) => !isWalReceiver(spec.labels) && !isStandby(spec.labels));

/** Returns the ids of the networks that `network rm` would refuse to remove (see checkNetworkUnused). */
export function listUsedNetworkIds(view: StoreView): Set<string> {
  const used = new Set<string>();
  for (const network of view.networks.values()) if (listNetworkServices(view, network).length > 0) used.add(network.id);
  for (const task of view.tasks.values()) {
    if (holdsAddresses(task)) for (const { network_id: id } of task.networks) used.add(id);
  }
  for (const node of view.nodes.values())
    for (const { network_id: id } of listPlausibleContainers(node, view)) used.add(id);
  return used;
}

/** Returns the tasks that are still in the network, although their services are not. */
export function listRemainingTasks(view: StoreView, network: Network): Task[] {
  const users = new Set(listDependentServices(view, network).map(({ id }) => id));
  return [...view.tasks.values()].filter(
    (task) =>
      !users.has(task.service_id) &&
      holdsAddresses(task) &&
      task.networks.some(({ network_id }) => network_id === network.id),
  );
}

/**
 * Throws IN_USE with the names of the network's users: services, including those that may be rolled back to it; `tasks`
 * that are still in it; containers that users attached; its extensions. Throws INGRESS_IN_USE while a service publishes ports through
 * it.
 */
export function checkNetworkUnused(view: StoreView, network: Network, tasks: readonly Task[]): void {
  const { id, spec } = network;
  const services = listDependentServices(view, network);
  const [first] = services;
  if (spec.ingress && first) throw swarmError('INGRESS_IN_USE', { service: first.spec.name });
  const containers = [...view.nodes.values()].flatMap((node) =>
    listPlausibleContainers(node, view)
      .filter((container) => container.network_id === id)
      .map(({ name }) => `${name} on node ${getNodeName(node) || node.id}`),
  );
  const names = services.map((service) => service.spec.name);
  const remaining = tasks.map((task) => formatRemainingTask(task, view));
  const extensions =
    spec.ingress && !spec.extension ? listIngressExtensions(view.networks.values()).map((one) => one.spec.name) : [];
  const parts = [
    formatNameList('service', names),
    formatNameList('task', remaining),
    formatNameList('container', containers),
    formatNameList('extension', extensions),
  ].filter(Boolean);
  if (parts.length > 0) throw swarmError('IN_USE', { kind: 'network', name: spec.name, users: parts.join('; ') });
}

/**
 * Returns the task's name, and its node's name if the node is down. Such a task stays in the network until its node is
 * back or removed.
 */
function formatRemainingTask(task: Task, view: StoreView): string {
  const node = view.nodes.get(task.node_id);
  const isDown = node?.status.state === 'down';
  return `${formatTaskName(task)}${isDown ? ` on node ${getNodeName(node) || node.id}, which is down` : ''}`;
}

/** A node that is down for longer counts as lost. A restart of its host or engine takes less time. */
const LOST_AFTER: Millis = 60_000;

/**
 * Returns the error that explains why a network that is being removed cannot be replaced yet: NETWORK_GOING if it will
 * disappear by itself, or NETWORK_HELD if a user must act.
 */
export function createPendingRemovalError(view: StoreView, network: Network, now: Millis): SwarmError {
  const { name } = network.spec;
  const remaining = listRemainingTasks(view, network);
  const tasks = formatNameList(
    'task',
    remaining.map((task) => formatRemainingTask(task, view)),
  );
  const nodes = new Set(remaining.flatMap(({ node_id: id }) => view.nodes.get(id) ?? []));
  const lost = [...nodes].filter((node) => isDownForLong(node, now)).map((node) => getNodeName(node) || node.id);
  if (lost.length > 0) return swarmError('NETWORK_HELD', { name, tasks, nodes: lost.toSorted().join(' ') });
  return swarmError('NETWORK_GOING', { name, tasks });
}

function isDownForLong({ status }: Node, now: Millis): boolean {
  if (status.state !== 'down') return false;
  return computeWaitEnd(parseTime(status.down_since), LOST_AFTER, now) <= now;
}

/**
 * Returns the node's attached containers, without those that no correct node could report. Otherwise a node could block
 * the removal of a network by reporting them.
 */
const listPlausibleContainers = (node: Node, view: StoreView): AttachedContainer[] =>
  node.attached.filter((container) => !validateAttachedContainer(container, node, view));

function formatNameList(kind: string, names: readonly string[]): string {
  if (names.length === 0) return '';
  const more = names.length > LISTED_NAMES_MAX ? ` and ${names.length - LISTED_NAMES_MAX} more` : '';
  return `${pluralize(names.length, kind)}: ${names.toSorted().slice(0, LISTED_NAMES_MAX).join(', ')}${more}`;
}
