/**
 * The networks that a service and its tasks need. Pure. Shared by validation, the allocator, the orchestrator and the
 * scheduler. The "mesh" is Docker's routing mesh, which uses the ingress network. HTTP routes use that network too:
 * each node's reverse proxy reaches a task there, at the task's `route_ports`.
 */
import { isEncrypted } from './encryption.js';
import { leadsToTasks } from '../route/ports.js';
import { isAtLeast, isTerminal } from '../task/state.js';
import type {
  EndpointSpec,
  Network,
  NetworkAttachmentConfig,
  PortConfig,
  ServiceSpec,
  Task,
  TaskSpec,
} from '../../proto/types.js';

/**
 * Networks of each node's own engine, as `docker network ls` shows them. They are not objects of the cluster, which
 * assigns no addresses in them.
 */
const ENGINE_NETWORKS: readonly string[] = ['host', 'bridge', 'none'];

export const isEngineNetwork = (target: string): boolean => ENGINE_NETWORKS.includes(target);

/** Returns the specification's networks that are objects of the cluster, without the engine's own networks. */
export function listClusterNetworks({ networks }: Pick<TaskSpec, 'networks'>): NetworkAttachmentConfig[] {
  return networks.filter(({ target }) => !isEngineNetwork(target));
}

export const getPublishedPorts = ({ endpoint_spec: endpoint }: Pick<ServiceSpec, 'endpoint_spec'>): PortConfig[] =>
  endpoint?.ports ?? [];

/** Whether the routing mesh publishes the port, on every node. */
export const isMeshPort = (port: PortConfig): boolean => port.publish_mode === 'ingress';

/** Whether the service's tasks are in the ingress network, through which published ports and proxies reach them. */
export const usesMesh = (spec: Pick<ServiceSpec, 'endpoint_spec' | 'routes'>): boolean =>
  getPublishedPorts(spec).some(isMeshPort) || spec.routes.some(leadsToTasks);

export const isInMesh = (task: Pick<Task, 'ports' | 'route_ports'>): boolean =>
  task.ports.some(isMeshPort) || task.route_ports.length > 0;

export const hasVirtualIps = (endpoint: EndpointSpec | null): boolean => endpoint?.mode !== 'dnsrr';

/** Whether the allocator must handle the task before it can be placed. */
export function needsAddresses(task: Task): boolean {
  return isInMesh(task) || task.spec.networks.some(({ target }) => !isEngineNetwork(target));
}

/** Whether the task has all addresses that it needs. It gets them all at once. */
export const hasAddresses = (task: Task): boolean => task.networks.length > 0 || !needsAddresses(task);

/**
 * Whether the task's addresses must stay allocated. They do until the task has terminated, even if its node is down,
 * since the node may still run it. A task that is no longer desired and was never assigned will never run, and holds
 * none. Once this is false, it stays false.
 */
export function holdsAddresses({ networks, status, desired_state: desired }: Task): boolean {
  if (networks.length === 0 || isTerminal(status.state)) return false;
  return isAtLeast(status.state, 'assigned') || desired === 'ready' || desired === 'running';
}

/**
 * Whether the allocator has given the network everything it needs. A network with an `err` in its state waits until
 * something is freed.
 */
export const isNetworkUsable = (network: Network): boolean => network.state !== null && network.state.err === '';

export const isNetworkEncrypted = ({ spec }: Pick<Network, 'spec'>): boolean =>
  isEncrypted({ options: spec.driver_config?.options ?? {} });
