/** Applies Docker's `--filter` arguments to lists of services, secrets, configs, networks, nodes and tasks. */
import { swarmError } from '../../../lib/errors.js';
import { hasLabel } from '../../../model/labels.js';
import { getServiceMode } from '../../../model/service/mode.js';
import { formatContainerName, formatTaskName } from '../../../model/task/name.js';
import { TASK_STATE_ORDER } from '../../../model/task/state.js';
import type { ListRequest } from '../../../proto/gen/swarm/v1/ListRequest.js';
import type { Config, Network, Node, Secret, Service, Task } from '../../../proto/types.js';
import { getNodeName } from './resolve.js';

/** Keys whose values must all match ("filterMatchLabels" of swarmkit). */
const MATCH_ALL_KEYS: ReadonlySet<string> = new Set(['label', 'node.label']);

/** Whether `object` matches one value of a key. */
type Predicate<T> = (object: T, value: string) => boolean;

/**
 * Returns the objects that match a list request, by Docker's rules. All keys must match. Values of one key are
 * alternatives, except for labels, which must all match. Ids and names match by prefix. Throws INVALID_FILTER for an
 * unknown key.
 */
function filterBy<T>(objects: Iterable<T>, request: ListRequest, predicates: Record<string, Predicate<T>>): T[] {
  const conditions = Object.entries(request.filters).map(([key, { values }]) => {
    const matches = Object.hasOwn(predicates, key) ? predicates[key] : undefined;
    if (!matches) throw swarmError('INVALID_FILTER', { filter: key, known: Object.keys(predicates).join(', ') });
    return MATCH_ALL_KEYS.has(key)
      ? (object: T) => values.every((value) => matches(object, value))
      : (object: T) => values.some((value) => matches(object, value));
  });
  const found: T[] = [];
  for (const object of objects) if (conditions.every((matches) => matches(object))) found.push(object);
  return found;
}

/** Whether two values of an enumeration are equal. `b` may be written as in Docker or as in our .proto files. */
const isSameEnumValue = (a: string, b: string): boolean => a === b.toLowerCase().replaceAll('-', '_');

/** Throws in Docker's wording for a value that no object can have. */
function validateFilterValues(request: ListRequest, key: string, known: readonly string[]): void {
  for (const value of request.filters[key]?.values ?? []) {
    if (!known.some((word) => isSameEnumValue(word, value))) throw swarmError('INVALID_FILTER_VALUE', { key, value });
  }
}

export function filterServices(services: Iterable<Service>, request: ListRequest): Service[] {
  return filterBy(services, request, {
    id: (service, value) => service.id.startsWith(value),
    name: (service, value) => service.spec.name.startsWith(value),
    label: (service, value) => hasLabel(service.spec.labels, value),
    mode: (service, value) => isSameEnumValue(getServiceMode(service.spec), value),
    runtime: (_, value) => isSameEnumValue('container', value),
  });
}

export function filterSecretsOrConfigs<T extends Secret | Config>(objects: Iterable<T>, request: ListRequest): T[] {
  return filterBy(objects, request, {
    id: ({ id }, value) => id.startsWith(value),
    name: ({ spec }, value) => spec.name.startsWith(value),
    label: ({ spec }, value) => hasLabel(spec.labels, value),
  });
}

/**
 * Matches any part of ids and names, as `docker network ls` does. For Docker, all networks of a cluster are custom
 * ones. `listUsedIds` returns the ids of networks in use, and is called only if the request filters by it.
 */
export function filterNetworks(
  networks: Iterable<Network>,
  request: ListRequest,
  listUsedIds: () => ReadonlySet<string>,
): Network[] {
  validateFilterValues(request, 'type', ['custom', 'builtin']);
  validateFilterValues(request, 'dangling', ['true', 'false', '1', '0']);
  const used = request.filters['dangling'] ? listUsedIds() : undefined;
  return filterBy(networks, request, {
    id: ({ id }, value) => id.includes(value),
    name: ({ spec }, value) => spec.name.includes(value),
    label: ({ spec }, value) => hasLabel(spec.labels, value),
    driver: ({ spec }, value) => (spec.driver_config?.name || 'overlay') === value,
    scope: (_, value) => value === 'swarm',
    type: (_, value) => isSameEnumValue('custom', value),
    dangling: ({ id }, value) => used?.has(id) !== (value === 'true' || value === '1'),
  });
}

export function filterNodes(nodes: Iterable<Node>, request: ListRequest): Node[] {
  validateFilterValues(request, 'role', ['manager', 'worker']);
  validateFilterValues(request, 'membership', ['accepted', 'pending']);
  return filterBy(nodes, request, {
    id: (node, value) => node.id.startsWith(value),
    name: (node, value) => getNodeName(node).startsWith(value) || node.description?.hostname.startsWith(value) === true,
    label: (node, value) => hasLabel(node.description?.engine.labels ?? {}, value),
    'node.label': (node, value) => hasLabel(node.spec.labels, value),
    role: (node, value) => isSameEnumValue(node.spec.role, value),
    membership: (_, value) => isSameEnumValue('accepted', value),
  });
}

/** `service` and `node` must be ids: the caller resolves references first. */
export function filterTasks(tasks: Iterable<Task>, request: ListRequest): Task[] {
  validateFilterValues(request, 'desired-state', Object.keys(TASK_STATE_ORDER));
  return filterBy(tasks, request, {
    id: (task, value) => task.id.startsWith(value),
    name: (task, value) => formatTaskName(task).startsWith(value) || formatContainerName(task) === value,
    // Docker matches the service's labels, not the container's.
    label: (task, value) => hasLabel(task.service_labels, value),
    service: (task, value) => task.service_id === value,
    node: (task, value) => task.node_id === value,
    'desired-state': (task, value) =>
      isSameEnumValue(task.desired_state, value) || (value === 'accepted' && task.desired_state === 'ready'),
  });
}
