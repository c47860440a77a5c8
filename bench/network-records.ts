import { computeBridgeMac, computeContainerMac } from '../model/network/facts.js';
import { getCodec } from '../proto/messages.js';
import type { NetworkChanges, NetworkChangesInput } from '../proto/gen/swarm/v1/NetworkChanges.js';

/*
 * Creates the messages that a manager would send to a node of a large cluster. Pure functions: the same size gives the
 * same records.
 */

export interface Size {
  nodes: number;
  /** Number of overlay networks, without the ingress network. */
  networks: number;
  services: number;
  /** Number of tasks of each service, on different nodes. */
  replicas: number;
  /** One in this many services publishes a port. 0: none. */
  publishedEvery: number;
}

/** A change in the life of a task, which leaves the number of other records unchanged. */
export type ChangeKind = 'stops serving' | 'serves' | 'appears' | 'goes';

export const SELF = nodeId(0);
const INGRESS = 'ingress';

const changesCodec = getCodec<NetworkChangesInput, NetworkChanges>('NetworkChanges');

function nodeId(node: number): string {
  return `node${node}`;
}
const serviceId = (service: number): string => `service${service}`;
const networkOf = (service: number, { networks }: Size): number => service % networks;
/** Returns the n-th address of 10.SECOND.0.0/16. The first belongs to the gateway. */
const address = (second: number, n: number): string => `10.${second}.${n >> 8}.${n & 255}`;
const FIRST_NETWORK = 16;
const INGRESS_NETWORK = 15;
/** Their subnets follow those of the other networks. A typical stack file has a few. */
const NEW_NETWORKS = { from: 100, count: 5 };
/** The addresses below are for gateways, nodes and services. */
const TASKS_FROM = 12_000;

/** Returns the endpoints of one task. A replica above the number of replicas stands for a task that starts later. */
export function endpointsOf(service: number, replica: number, size: Size, serving = true) {
  const taskId = `task${service}-${replica}`;
  const network = networkOf(service, size);
  const task = TASKS_FROM + Math.floor(service / size.networks) * (size.replicas + 1) + replica;
  const places = [{ network_id: `network${network}`, at: address(FIRST_NETWORK + network, task) }];
  if (isPublished(service, size)) {
    const at = address(INGRESS_NETWORK, TASKS_FROM + service * (size.replicas + 1) + replica);
    places.push({ network_id: INGRESS, at });
  }
  return places.map(({ network_id, at }) => ({
    key: `${taskId}/${network_id}`,
    network_id,
    task_id: taskId,
    service_id: serviceId(service),
    node_id: nodeId((service * 7 + replica) % size.nodes),
    name: `${serviceId(service)}.${replica + 1}.${taskId}`,
    addresses: [at],
    mac: computeContainerMac(at),
    serving,
  }));
}

function isPublished(service: number, { publishedEvery }: Size): boolean {
  return publishedEvery > 0 && service % publishedEvery === 0;
}

const range = (count: number): number[] => Array.from({ length: count }, (_, i) => i);
const network = (id: string, second: number) => ({
  id,
  name: id,
  vni: 4096 + second,
  ipam: [{ subnet: `10.${second}.0.0/16`, gateway: address(second, 1), ip_range: '' }],
  data_path_port: 4789,
});

/** Returns the messages that add the networks of a new stack, and those that remove them. */
export function newNetworks(): { made: NetworkChanges; gone: NetworkChanges } {
  const made = range(NEW_NETWORKS.count).map((i) => network(`new${i}`, NEW_NETWORKS.from + i));
  return {
    made: changesCodec.canonical({ update_networks: made }),
    gone: changesCodec.canonical({ remove_networks: made.map(({ id }) => id) }),
  };
}

/** Returns the full set: networks and other nodes, and with `everything` also services, ports and endpoints. */
export function recordsOf(size: Size, selfAddress: string, everything: boolean): NetworkChanges {
  const ingress = {
    ...network(INGRESS, INGRESS_NETWORK),
    ingress: true,
    node_address: `${address(INGRESS_NETWORK, 2)}/16`,
  };
  const services = everything ? range(size.services) : [];
  const prefix = selfAddress.split('.').slice(0, 2).join('.');
  return changesCodec.canonical({
    update_networks: [ingress, ...range(size.networks).map((i) => network(`network${i}`, FIRST_NETWORK + i))],
    update_peers: range(size.nodes)
      .slice(1)
      .map((i) => {
        const own = address(INGRESS_NETWORK, i + 2);
        const addr = `${prefix}.${1 + (i >> 8)}.${i & 255}`;
        return { node_id: nodeId(i), addr, ingress_address: own, ingress_mac: computeBridgeMac(own) };
      }),
    update_services: services.map((service) => {
      const placed = networkOf(service, size);
      const virtual_ip = address(FIRST_NETWORK + placed, 2 + Math.floor(service / size.networks));
      const id = serviceId(service);
      const network_id = `network${placed}`;
      return { key: `${id}/${network_id}`, network_id, service_id: id, name: id, virtual_ip };
    }),
    update_ports: services
      .filter((service) => isPublished(service, size))
      .map((service) => {
        const ports = { published_port: 1024 + service, target_port: 8080 };
        return { key: `tcp/${ports.published_port}`, service_id: serviceId(service), protocol: 'tcp', ...ports };
      }),
    update_endpoints: services.flatMap((service) =>
      range(size.replicas).flatMap((replica) => endpointsOf(service, replica, size)),
    ),
  });
}

/**
 * Returns the message for a change of one of the service's tasks. The last replica stops and resumes serving; an
 * additional one appears and is removed.
 */
export function changeOf(kind: ChangeKind, service: number, size: Size): NetworkChanges {
  const old = size.replicas - 1;
  switch (kind) {
    case 'stops serving':
      return changesCodec.canonical({ update_endpoints: endpointsOf(service, old, size, false) });
    case 'serves':
      return changesCodec.canonical({ update_endpoints: endpointsOf(service, old, size) });
    case 'appears':
      return changesCodec.canonical({ update_endpoints: endpointsOf(service, size.replicas, size) });
    case 'goes':
      return changesCodec.canonical({
        remove_endpoints: endpointsOf(service, size.replicas, size).map(({ key }) => key),
      });
  }
}
