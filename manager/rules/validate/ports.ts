import { swarmError } from '../../../lib/errors.js';
import { isMeshPort, portsOf, usesMesh } from '../../../model/network/needs.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import { portConflict, portKey } from '../../store/ports.js';
import { ingressOf } from '../../store/references.js';
import type { StoreView } from '../../store/types.js';
import { reservedPorts } from '../networks/reserved-ports.js';

/**
 * Checks the service's published ports against the store. Throws PORT_RESERVED for a port that the cluster uses itself,
 * PORT_IN_USE for a port of another service, and INGRESS_MISSING if the ingress network is missing or being removed. A
 * reserved port or a departing ingress network that the service already uses is accepted, so that other changes remain
 * possible. `keepsPorts` returns whether another service's ports count as taken.
 */
export function checkPorts(
  view: StoreView,
  service: Pick<Service, 'id' | 'spec'>,
  counts: (other: Service) => boolean = () => true,
): void {
  const stored = view.services.get(service.id) ?? view.services.byName(service.spec.name);
  const ingress = usesMesh(service.spec) ? ingressOf(view.networks.values()) : undefined;
  const hadMesh = stored !== undefined && usesMesh(stored.spec);
  if (usesMesh(service.spec) && (!ingress || (ingress.pending_delete && !hadMesh)))
    throw swarmError('INGRESS_MISSING', {});
  const had = new Set([stored?.spec, stored?.previous_spec].flatMap((spec) => (spec ? meshKeys(spec) : [])));
  const added = portsOf(service.spec).filter((port) => isMeshPort(port) && !had.has(portKey(port)));
  const reserved = new Map([...new Set(added.map((port) => port.host_ip))].map((at) => [at, reservedPorts(view, at)]));
  for (const port of added) {
    const use = reserved.get(port.host_ip)?.get(portKey(port));
    if (use !== undefined) throw swarmError('PORT_RESERVED', { port: `${port.published_port}/${port.protocol}`, use });
  }
  const conflict = portConflict(service, (key) => [...view.services.byPort(key)].filter(counts));
  if (conflict) throw conflict;
}

const meshKeys = (spec: ServiceSpec): string[] => portsOf(spec).filter(isMeshPort).map(portKey);
