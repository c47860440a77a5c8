/**
 * Allocates a service's endpoint: a virtual IP in each of its networks, and in the ingress network if it publishes
 * ports; and the published ports that its specification does not name.
 */
import { must } from '../../../lib/assert.js';
import {
  hasVirtualIps,
  holdsAddresses,
  isMeshPort,
  isNetworkUsable,
  getPublishedPorts,
  usesMesh,
} from '../../../model/network/needs.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Endpoint, PortConfig, Service } from '../../../proto/types.js';
import { isAllocationOfPort, getPortKey } from '../../store/ports.js';
import { usesObject, listSpecNetworkIds } from '../../store/references.js';
import type { StoreView } from '../../store/types.js';
import type { AddressDraft } from './draft.js';
import { NO_PORT_LEFT, type PortSearch } from './port-search.js';
import type { AllocationShortage } from './wait-list.js';

/** `shortages` lists the addresses and ports that could not be allocated because none is free at present. */
export interface EndpointAllocation {
  endpoint: Endpoint | null;
  shortages: AllocationShortage[];
}

/**
 * Returns the service's endpoint. In networks that have no subnet yet, it gets its virtual addresses later. `draft`
 * hands out free addresses, and `search` free ports.
 */
export function allocateEndpoint(
  service: Service,
  view: StoreView,
  draft: AddressDraft,
  search: PortSearch,
): EndpointAllocation {
  const shortages: AllocationShortage[] = [];
  const ports = allocatePorts(service, view, search, shortages);
  const virtual_ips = allocateVirtualIps(service, view, draft, shortages);
  const endpoint = ports.length + virtual_ips.length > 0 ? { ports, virtual_ips } : null;
  return { endpoint, shortages };
}

/** Whether the service has all addresses and ports by which its tasks are found. */
export function isEndpointAllocated({ spec, endpoint }: Service): boolean {
  const desired = getPublishedPorts(spec);
  const allocated = endpoint?.ports ?? []; // in the same order
  const hasPorts =
    allocated.length === desired.length && allocated.every((port, index) => isPortAllocated(port, desired[index]));
  const hasVirtualIp = (id: string): boolean => endpoint?.virtual_ips.some((ip) => ip.network_id === id) ?? false;
  return hasPorts && (!hasVirtualIps(spec.endpoint_spec) || listSpecNetworkIds(spec).every(hasVirtualIp));
}

function isPortAllocated(port: PortConfig, desired: PortConfig | undefined): boolean {
  const isDynamic = desired?.published_port === 0 && isMeshPort(desired);
  return isDynamic ? isAllocationOfPort(port, desired) : isSameMessage(port, desired);
}

function allocateVirtualIps(
  service: Service,
  view: StoreView,
  draft: AddressDraft,
  shortages: AllocationShortage[],
): Endpoint['virtual_ips'] {
  if (!hasVirtualIps(service.spec.endpoint_spec)) return [];
  const old = service.endpoint?.virtual_ips ?? [];
  const isIngress = (id: string): boolean => view.networks.get(id)?.spec.ingress ?? false;
  // A service that publishes ports in the routing mesh gets a virtual IP in the ingress network, only because clients
  // of the Docker API expect one to find the service by. Nothing answers at that address, so a lack of it is no
  // shortage, and no task waits for it.
  const ingressId = old.find(({ network_id }) => isIngress(network_id))?.network_id ?? draft.pickMeshNetwork();
  const desired = [
    ...(ingressId !== undefined && usesMesh(service.spec) ? [ingressId] : []),
    ...listSpecNetworkIds(service.spec),
  ];
  const current = desired.flatMap((network_id) => {
    const kept = old.find((ip) => ip.network_id === network_id);
    if (kept) return [kept];
    const network = view.networks.get(network_id);
    if (!network || !isNetworkUsable(network)) return [];
    const taken = draft.take([network_id]);
    if ('exhausted' in taken && network_id === ingressId) return [];
    if ('exhausted' in taken) shortages.push(draft.describeShortage(network));
    else return [{ network_id, addr: must(taken.addresses[0]?.[0], 'an address') }];
    return [];
  });
  // The service keeps its virtual IP in a network that it has left while its tasks are still in that network, or may
  // return to it. So clients there can continue to reach it.
  const former = old.filter(({ network_id: id }) => {
    if (desired.includes(id) || isIngress(id) || !view.networks.get(id)) return false;
    return usesObject(service, 'network', id) || hasTaskInNetwork(service, id, view);
  });
  return [...current, ...former];
}

function hasTaskInNetwork({ id }: Service, networkId: string, view: StoreView): boolean {
  for (const task of view.tasks.byService(id))
    if (holdsAddresses(task) && task.networks.some(({ network_id }) => network_id === networkId)) return true;
  return false;
}

/** Chooses a port for each routing mesh port whose `published_port` is 0. A port that was allocated once is kept. */
function allocatePorts(
  service: Service,
  view: StoreView,
  search: PortSearch,
  shortages: AllocationShortage[],
): PortConfig[] {
  const existing = (service.endpoint?.ports ?? []).filter(isMeshPort);
  return getPublishedPorts(service.spec).map((desired) => {
    if (!isMeshPort(desired) || desired.published_port !== 0) return desired;
    const index = existing.findIndex((port) => isAllocationOfPort(port, desired) && canKeepPort(port, service, view));
    const kept = existing.splice(index, index < 0 ? 0 : 1)[0];
    const port = kept ?? search.take(desired);
    if (!port) shortages.push(NO_PORT_LEFT);
    return port ?? desired;
  });
}

/**
 * Whether the service can keep the port. Its specification may have changed, and may use the port for something else.
 */
function canKeepPort(port: PortConfig, service: Service, view: StoreView): boolean {
  if (getPublishedPorts(service.spec).some((desired) => getPortKey(desired) === getPortKey(port))) return false;
  return [...view.services.byPort(getPortKey(port))].every(({ id }) => id === service.id);
}
