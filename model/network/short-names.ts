/**
 * Decides which service a short DNS name, such as "db", resolves to when stacks share a network: the stack of the
 * container that asks (the caller) comes first. The DNS server answers by this rule, and the warnings of a deploy
 * predict it. `NetworkRecords` are what the managers tell a node about networks, services and endpoints (containers'
 * attachments to networks). Pure.
 */
import type { NetworkEndpoint } from '../../proto/gen/swarm/v1/NetworkEndpoint.js';
import type { NetworkService } from '../../proto/gen/swarm/v1/NetworkService.js';
import type { NetworkRecords } from './facts.js';

/**
 * Searches the caller's own stack, and all stacks only if the own stack lacks the name. An empty result counts as
 * found, since a service without tasks still owns its DNS names. `search` must look in all networks of the caller,
 * among the names of the given stack, or of all stacks if none is given. `stack` is "" for a caller without a stack.
 */
export function searchOwnStackFirst<Found>(
  stack: string,
  search: (stack?: string) => Found | undefined,
): Found | undefined {
  return (stack === '' ? undefined : search(stack)) ?? search();
}

/** Returns the stack of each service, by service id. */
export function mapServicesToStacks({ services }: NetworkRecords): Map<string, string> {
  const stacks = new Map<string, string>();
  for (const { service_id, stack } of services.values()) stacks.set(service_id, stack);
  return stacks;
}

/**
 * Returns the endpoint's stack. The service's record takes precedence, since a service's stack label can change while
 * its tasks run.
 */
export const findStack = (endpoint: NetworkEndpoint, stacks: ReadonlyMap<string, string>): string =>
  stacks.get(endpoint.service_id) ?? endpoint.stack;

/** Returns the records with only the services and tasks of one stack. */
export function selectStack(
  records: NetworkRecords,
  stack: string,
  stacks: ReadonlyMap<string, string> = mapServicesToStacks(records),
): NetworkRecords {
  const { networks, ports, peers } = records;
  const [endpoints, services] = [new Map<string, NetworkEndpoint>(), new Map<string, NetworkService>()];
  for (const entry of records.endpoints.values())
    if (findStack(entry, stacks) === stack) endpoints.set(entry.key, entry);
  for (const entry of records.services.values()) if (entry.stack === stack) services.set(entry.key, entry);
  return { networks, endpoints, services, ports, peers };
}

/**
 * Stands for the slot in `NetworkService.slot_hostname`, which is the pattern of the hostnames of a service's tasks,
 * such as "db-#". No hostname has this character.
 */
export const SLOT_PLACEHOLDER = '#';

/**
 * Whether `name` (in lower case) could be a DNS name that identifies one of the service's tasks by its slot, its
 * node or its hostname.
 */
export function mayBeTaskDnsName(service: NetworkService, name: string): boolean {
  if ([service.name, ...service.aliases].some((entry) => name.endsWith(`.tasks.${entry.toLowerCase()}`))) return true;
  const [first = '', ...others] = service.slot_hostname.toLowerCase().split(SLOT_PLACEHOLDER);
  if (others.length === 0) return first === name;
  const slotLength = (name.length - first.length - others.join('').length) / others.length;
  const slot = name.slice(first.length, first.length + slotLength);
  // The slot of a global service is the id of a node.
  return /^(\d+|[0-9a-z]{25})$/.test(slot) && [first, ...others].join(slot) === name;
}
