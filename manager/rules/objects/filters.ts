/** Applies Docker's `--filter` arguments to lists of services, secrets, configs, networks, nodes and tasks. */
import { swarmError } from '../../../lib/errors.js';
import { hasLabel } from '../../../model/labels.js';
import { modeOf } from '../../../model/service/mode.js';
import { containerName, taskName } from '../../../model/task/name.js';
import { TASK_STATE_ORDER } from '../../../model/task/state.js';
import type { ListRequest } from '../../../proto/gen/swarm/v1/ListRequest.js';
import type { Config, Network, Node, Secret, Service, Task } from '../../../proto/types.js';
import { nodeName } from './resolve.js';

/** Keys whose values must all match (`filterMatchLabels` of swarmkit). */
const ALL_OF: ReadonlySet<string> = new Set(['label', 'node.label']);

/** Whether `object` matches one value of a key. */
type Predicate<T> = (object: T, value: string) => boolean;

/**
 * Returns the objects that match a list request, by Docker's rules. All keys must match. Values of one key are
 * alternatives, except for labels, which must all match. Ids and names match by prefix. Throws INVALID_FILTER for an
 * unknown key.
 */
function filterBy<T>(objects: Iterable<T>, request: ListRequest, known: Record<string, Predicate<T>>): T[] {
  const wanted = Object.entries(request.filters).map(([key, { values }]) => {
    const fits = Object.hasOwn(known, key) ? known[key] : undefined;
    if (!fits) throw swarmError('INVALID_FILTER', { filter: key, known: Object.keys(known).join(', ') });
    return ALL_OF.has(key)
      ? (object: T) => values.every((value) => fits(object, value))
      : (object: T) => values.some((value) => fits(object, value));
  });
  const found: T[] = [];
  for (const object of objects) if (wanted.every((fits) => fits(object))) found.push(object);
  return found;
}

/** Whether two values of an enumeration are equal. `b` may be written as in Docker or as in our .proto files. */
const sameWord = (a: string, b: string): boolean => a === b.toLowerCase().replaceAll('-', '_');

/** Throws in Docker's wording for a value that no object can have. */
function knownValues(request: ListRequest, key: string, known: readonly string[]): void {
  for (const value of request.filters[key]?.values ?? []) {
    if (!known.some((word) => sameWord(word, value))) throw swarmError('INVALID_FILTER_VALUE', { key, value });
  }
}

export function filterServices(services: Iterable<Service>, request: ListRequest): Service[] {
  return filterBy(services, request, {
    id: (service, value) => service.id.startsWith(value),
    name: (service, value) => service.spec.name.startsWith(value),
    label: (service, value) => hasLabel(service.spec.labels, value),
    mode: (service, value) => sameWord(modeOf(service.spec), value),
    runtime: (_, value) => sameWord('container', value),
  });
}

export function filterPayloads<T extends Secret | Config>(payloads: Iterable<T>, request: ListRequest): T[] {
  return filterBy(payloads, request, {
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
  inUse: () => ReadonlySet<string>,
): Network[] {
  knownValues(request, 'type', ['custom', 'builtin']);
  knownValues(request, 'dangling', ['true', 'false', '1', '0']);
  const used = request.filters['dangling'] ? inUse() : undefined;
  return filterBy(networks, request, {
    id: ({ id }, value) => id.includes(value),
    name: ({ spec }, value) => spec.name.includes(value),
    label: ({ spec }, value) => hasLabel(spec.labels, value),
    driver: ({ spec }, value) => (spec.driver_config?.name || 'overlay') === value,
    scope: (_, value) => value === 'swarm',
    type: (_, value) => sameWord('custom', value),
    dangling: ({ id }, value) => used?.has(id) !== (value === 'true' || value === '1'),
  });
}

export function filterNodes(nodes: Iterable<Node>, request: ListRequest): Node[] {
  knownValues(request, 'role', ['manager', 'worker']);
  knownValues(request, 'membership', ['accepted', 'pending']);
  return filterBy(nodes, request, {
    id: (node, value) => node.id.startsWith(value),
    name: (node, value) => nodeName(node).startsWith(value) || node.description?.hostname.startsWith(value) === true,
    label: (node, value) => hasLabel(node.description?.engine.labels ?? {}, value),
    'node.label': (node, value) => hasLabel(node.spec.labels, value),
    role: (node, value) => sameWord(node.spec.role, value),
    membership: (_, value) => sameWord('accepted', value),
  });
}

/** `service` and `node` must be ids: the caller resolves references first. */
export function filterTasks(tasks: Iterable<Task>, request: ListRequest): Task[] {
  knownValues(request, 'desired-state', Object.keys(TASK_STATE_ORDER));
  return filterBy(tasks, request, {
    id: (task, value) => task.id.startsWith(value),
    name: (task, value) => taskName(task).startsWith(value) || containerName(task) === value,
    // Docker matches the service's labels, not the container's.
    label: (task, value) => hasLabel(task.service_labels, value),
    service: (task, value) => task.service_id === value,
    node: (task, value) => task.node_id === value,
    'desired-state': (task, value) =>
      sameWord(task.desired_state, value) || (value === 'accepted' && task.desired_state === 'ready'),
  });
}
