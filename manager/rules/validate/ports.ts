import { swarmError } from '../../../lib/errors.js';
import { isMeshPort, getPublishedPorts, usesMesh } from '../../../model/network/needs.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import { findPortConflict, getPortKey } from '../../store/ports.js';
import { findIngress } from '../../store/references.js';
import type { StoreView } from '../../store/types.js';
import { listReservedPorts } from '../networks/reserved-ports.js';

/**
 * Checks a service's published ports against the cluster store. "Mesh" ports are those published on every node, through
 * the routing mesh and its ingress network.
 *
 * Throws PORT_RESERVED for a port that the cluster uses itself, PORT_IN_USE for a port of another service, and
 * INGRESS_MISSING if the ingress network is missing or being removed. A reserved port or a departing ingress network
 * that the service already uses is accepted, so that other changes remain possible. `keepsPorts` returns whether
 * another service's ports count as taken.
 */
export function checkPorts(
  view: StoreView,
  service: Pick<Service, 'id' | 'spec'>,
  keepsPorts: (other: Service) => boolean = () => true,
): void {
  const stored = view.services.get(service.id) ?? view.services.byName(service.spec.name);
  const ingress = usesMesh(service.spec) ? findIngress(view.networks.values()) : undefined;
  const hadMesh = stored !== undefined && usesMesh(stored.spec);
  if (usesMesh(service.spec) && (!ingress || (ingress.pending_delete && !hadMesh)))
    throw swarmError('INGRESS_MISSING', {});
  const existingKeys = new Set(
    [stored?.spec, stored?.previous_spec].flatMap((spec) => (spec ? listMeshPortKeys(spec) : [])),
  );
  const added = getPublishedPorts(service.spec).filter(
    (port) => isMeshPort(port) && !existingKeys.has(getPortKey(port)),
  );
  const reserved = new Map(
    [...new Set(added.map((port) => port.host_ip))].map((hostIp) => [hostIp, listReservedPorts(view, hostIp)]),
  );
  for (const port of added) {
    const purpose = reserved.get(port.host_ip)?.get(getPortKey(port));
    if (purpose !== undefined)
      throw swarmError('PORT_RESERVED', { port: `${port.published_port}/${port.protocol}`, use: purpose });
  }
  const conflict = findPortConflict(service, (key) => [...view.services.byPort(key)].filter(keepsPorts));
  if (conflict) throw conflict;
}

const listMeshPortKeys = (spec: ServiceSpec): string[] => getPublishedPorts(spec).filter(isMeshPort).map(getPortKey);
