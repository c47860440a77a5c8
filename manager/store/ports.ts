/**
 * Which services publish which ports. Conflicts are checked when the raft log is applied: two services that are written
 * at the same time, perhaps by two managers, must not both get the same port of the routing mesh. In host mode, several
 * services may have the same port: the scheduler keeps them apart.
 */
import { swarmError, type SwarmError } from '../../lib/errors.js';
import type { PortConfig, Service, ServiceSpec } from '../../proto/types.js';
import { isMeshPort, getPublishedPorts, usesMesh } from '../../model/network/needs.js';

type PublishingService = Pick<Service, 'id' | 'spec'> &
  Partial<Pick<Service, 'endpoint' | 'update_status' | 'previous_spec'>>;

/** Returns a key such as "tcp/8080". Ports with the same key may be published at different addresses of the nodes. */
export const getPortKey = ({ protocol, published_port }: PortConfig): string => `${protocol}/${published_port}`;

/** Returns the ports that the service publishes: those of its specification, and those that were chosen for it. */
function listPublishedPorts({ spec, endpoint }: PublishingService): PortConfig[] {
  const requested = getPublishedPorts(spec);
  const dynamic = requested.filter((port) => port.published_port === 0 && isMeshPort(port));
  const chosen =
    dynamic.length === 0
      ? []
      : (endpoint?.ports ?? []).filter((port) => dynamic.some((dynamicPort) => isAllocationOfPort(port, dynamicPort)));
  return [...requested.filter((port) => port.published_port !== 0), ...chosen];
}

/** Returns the previous specification, while a failed update would roll back to it automatically. */
export function findAutoRollbackSpec({
  spec,
  update_status,
  previous_spec,
}: PublishingService): ServiceSpec | undefined {
  const mayRollBack = update_status?.state === 'updating' && spec.update_config?.failure_action === 'rollback';
  return mayRollBack ? (previous_spec ?? undefined) : undefined;
}

/**
 * Returns the ports that no other service may get. During an update, they include those that a rollback would restore.
 */
function listClaimedPorts(service: PublishingService): PortConfig[] {
  const previous = findAutoRollbackSpec(service);
  return previous
    ? [...listPublishedPorts(service), ...listPublishedPorts({ ...service, spec: previous })]
    : listPublishedPorts(service);
}

/**
 * Whether `port` is the result of allocating `dynamic`. A dynamic port leaves its published port (0) for the cluster to
 * choose, and `port` has that choice filled in.
 */
export function isAllocationOfPort(port: PortConfig, dynamic: PortConfig): boolean {
  return (
    port.published_port !== 0 &&
    port.protocol === dynamic.protocol &&
    port.target_port === dynamic.target_port &&
    port.publish_mode === dynamic.publish_mode &&
    port.host_ip === dynamic.host_ip &&
    port.name === dynamic.name
  );
}

export const listClaimedPortKeys = (service: PublishingService): string[] => [
  ...new Set(listClaimedPorts(service).map(getPortKey)),
];

/** Whether no node can publish both ports. */
function doPortsConflict(a: PortConfig, b: PortConfig): boolean {
  if (getPortKey(a) !== getPortKey(b) || (!isMeshPort(a) && !isMeshPort(b))) return false;
  return a.host_ip === '' || b.host_ip === '' || a.host_ip === b.host_ip;
}

/**
 * Returns PORT_IN_USE if another service has one of the ports. `byPort`: returns the services that claim a port with
 * this key. The cost depends only on the service's own ports.
 */
export function findPortConflict(
  service: PublishingService,
  byPort: (key: string) => Iterable<Service>,
): SwarmError | undefined {
  for (const port of listPublishedPorts(service)) {
    for (const other of byPort(getPortKey(port))) {
      if (other.id === service.id) continue;
      const conflicting = listClaimedPorts(other).find((claim) => doPortsConflict(port, claim));
      if (!conflicting) continue;
      const how = isMeshPort(conflicting) ? 'an ingress port' : 'a host-published port';
      const { id, spec } = other;
      return swarmError('PORT_IN_USE', { port: port.published_port, name: spec.name, id, how });
    }
  }
  return undefined;
}

/**
 * Whether the service begins to publish ports through the routing mesh, which is refused without an ingress network.
 * Returns false if the stored specification, or the previous one (for a rollback), already used the mesh. So a
 * reconciliation loop that updates an existing service is never refused for this reason.
 */
export function startsUsingMesh(service: Service, stored: Service | undefined): boolean {
  const usedMesh = (spec: ServiceSpec | null | undefined): boolean => Boolean(spec && usesMesh(spec));
  return usesMesh(service.spec) && !usedMesh(stored?.spec) && !usedMesh(stored?.previous_spec);
}
