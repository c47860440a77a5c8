/**
 * Allocates a service's endpoint: a virtual IP in each of its networks, and in the ingress network if it publishes
 * ports; and the published ports that its specification does not name.
 */
import { must } from '../../../lib/assert.js';
import {
  hasVirtualIps,
  holdsAddresses,
  isMeshPort,
  isUsable,
  portsOf,
  usesMesh,
} from '../../../model/network/needs.js';
import { sameMessage } from '../../../proto/objects.js';
import type { Endpoint, PortConfig, Service } from '../../../proto/types.js';
import { isChosenFor, portKey } from '../../store/ports.js';
import { isUser, networkIds } from '../../store/references.js';
import type { StoreView } from '../../store/types.js';
import type { Draft } from './draft.js';
import { NO_PORT_LEFT, type PortSearch } from './port-search.js';
import type { Shortage } from './waiting.js';

/** `shortages`: what is missing, and may become free later. */
export interface EndpointAllocation {
  endpoint: Endpoint | null;
  shortages: Shortage[];
}

/** Returns the service's endpoint. Networks that are not usable yet get their virtual addresses later. */
export function endpointOf(service: Service, view: StoreView, draft: Draft, search: PortSearch): EndpointAllocation {
  const shortages: Shortage[] = [];
  const ports = portsFor(service, view, search, shortages);
  const virtual_ips = virtualIpsFor(service, view, draft, shortages);
  const endpoint = ports.length + virtual_ips.length > 0 ? { ports, virtual_ips } : null;
  return { endpoint, shortages };
}

/** Whether the service has all addresses and ports by which its tasks are found. */
export function isReady({ spec, endpoint }: Service): boolean {
  const wanted = portsOf(spec);
  const given = endpoint?.ports ?? []; // in the same order
  const hasPorts = given.length === wanted.length && given.every((port, at) => isGiven(port, wanted[at]));
  const isNamed = (id: string): boolean => endpoint?.virtual_ips.some((ip) => ip.network_id === id) ?? false;
  return hasPorts && (!hasVirtualIps(spec.endpoint_spec) || networkIds(spec).every(isNamed));
}

function isGiven(port: PortConfig, wanted: PortConfig | undefined): boolean {
  const isOpen = wanted?.published_port === 0 && isMeshPort(wanted);
  return isOpen ? isChosenFor(port, wanted) : sameMessage(port, wanted);
}

function virtualIpsFor(
  service: Service,
  view: StoreView,
  draft: Draft,
  shortages: Shortage[],
): Endpoint['virtual_ips'] {
  if (!hasVirtualIps(service.spec.endpoint_spec)) return [];
  const old = service.endpoint?.virtual_ips ?? [];
  const isOfMesh = (id: string): boolean => view.networks.get(id)?.spec.ingress ?? false;
  // Clients of the Docker API find services by their address in the ingress network. Nothing answers there, and no task
  // waits for it.
  const mesh = old.find(({ network_id }) => isOfMesh(network_id))?.network_id ?? draft.roomiestOfMesh();
  const wanted = [...(mesh !== undefined && usesMesh(service.spec) ? [mesh] : []), ...networkIds(service.spec)];
  const present = wanted.flatMap((network_id) => {
    const kept = old.find((ip) => ip.network_id === network_id);
    if (kept) return [kept];
    const network = view.networks.get(network_id);
    if (!network || !isUsable(network)) return [];
    const taken = draft.take([network_id]);
    if ('exhausted' in taken && network_id === mesh) return [];
    if ('exhausted' in taken) shortages.push(draft.shortageIn(network));
    else return [{ network_id, addr: must(taken.addresses[0]?.[0], 'an address') }];
    return [];
  });
  // Networks that the service has left keep their addresses while tasks are there, or may return, so that clients can
  // continue.
  const former = old.filter(({ network_id: id }) => {
    if (wanted.includes(id) || isOfMesh(id) || !view.networks.get(id)) return false;
    return isUser(service, 'network', id) || hasTaskIn(service, id, view);
  });
  return [...present, ...former];
}

function hasTaskIn({ id }: Service, networkId: string, view: StoreView): boolean {
  for (const task of view.tasks.byService(id))
    if (holdsAddresses(task) && task.networks.some(({ network_id }) => network_id === networkId)) return true;
  return false;
}

/** A port that was allocated once is kept. */
function portsFor(service: Service, view: StoreView, search: PortSearch, shortages: Shortage[]): PortConfig[] {
  const known = (service.endpoint?.ports ?? []).filter(isMeshPort);
  return portsOf(service.spec).map((wanted) => {
    if (!isMeshPort(wanted) || wanted.published_port !== 0) return wanted;
    const at = known.findIndex((port) => isChosenFor(port, wanted) && isOurs(port, service, view));
    const kept = known.splice(at, at < 0 ? 0 : 1)[0];
    const port = kept ?? search.take(wanted);
    if (!port) shortages.push(NO_PORT_LEFT);
    return port ?? wanted;
  });
}

/**
 * Whether the service can keep the port. Its specification may have changed, and may use the port for something else.
 */
function isOurs(port: PortConfig, service: Service, view: StoreView): boolean {
  if (portsOf(service.spec).some((wanted) => portKey(wanted) === portKey(port))) return false;
  return [...view.services.byPort(portKey(port))].every(({ id }) => id === service.id);
}
