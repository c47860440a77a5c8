/**
 * Chooses the names that the engine must not look up in the ingress network for a task. An engine resolves the host
 * name of each container in all of its networks, and cannot be told otherwise. It asks the ingress network first, which
 * all stacks share, and in which containers cannot reach each other. Pure.
 */
import type { NetworkRecords } from '../../model/network/facts.js';
import { readStackLabel } from '../../model/labels.js';
import { SLOT_PLACEHOLDER } from '../../model/network/short-names.js';
import { deriveHostname } from '../../model/task/hostname.js';
import type { Task } from '../../proto/types.js';

/** The engine stores the list with each container. The likeliest names come first. */
const NAMES_MAX = 512;
/** Host names by slot are predicted for so many replicas, since members of a cluster start at the same time. */
const SLOTS = Array.from({ length: 16 }, (_, index) => index + 1);

/**
 * The list cannot change once the container is connected. So it has the names that the task can use in its networks,
 * which a later container may take as its host name, besides the `hostnames` of the node's present tasks.
 */
export function listMaskedNames(task: Task, records: NetworkRecords, hostnames: readonly string[]): string[] {
  const stack = readStackLabel(task.service_labels);
  const networkIds = new Set(task.networks.map(({ network_id }) => network_id));
  const services = [...records.services.values().filter(({ network_id }) => networkIds.has(network_id))];
  const listServiceNames = (isOwn: boolean): string[] =>
    services
      .filter((service) => (service.stack === stack) === isOwn)
      .flatMap(({ name, aliases, slot_hostname }) => [name, ...aliases, ...expandSlots(slot_hostname)]);
  const peerNames = records.endpoints
    .values()
    .filter((endpoint) => endpoint.stack === stack && networkIds.has(endpoint.network_id))
    .flatMap(({ lasting_names }) => lasting_names.filter((name) => !name.includes('.tasks.')))
    .take(NAMES_MAX);
  const names = [
    ...listServiceNames(true),
    ...hostnames,
    ...(task.default_hostname === '' ? [] : SLOTS.map((slot) => deriveHostname({ ...task, slot }))),
    ...peerNames,
    ...listServiceNames(false),
  ];
  // The engine compares these names with case, and host names without.
  return [...new Set(names.flatMap((name) => [name, name.toLowerCase()]))].filter(Boolean).slice(0, NAMES_MAX);
}

const expandSlots = (pattern: string): string[] =>
  pattern.includes(SLOT_PLACEHOLDER) ? SLOTS.map((slot) => pattern.replaceAll(SLOT_PLACEHOLDER, `${slot}`)) : [pattern];
