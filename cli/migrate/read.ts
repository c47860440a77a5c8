/**
 * Reads the objects of a Docker Swarm from the engine of one of its managers, for `swarm migrate save`. Changes nothing
 * there.
 */
import type { EngineClient } from '../../engine/client.js';
import { swarmError } from '../../lib/errors.js';
import { fromApiJson } from '../../proto/api-json-read.js';
import type { NodeDescriptionInput } from '../../proto/gen/swarm/v1/NodeDescription.js';
import { parseAddr } from '../../proto/rpc/address.js';
import type { TrialHost, TrialSetup } from '../../model/trial.js';
import {
  mergeNodesByHost,
  type DockerNode,
  type DockerSecretOrConfig,
  type DockerService,
  type DockerSwarm,
} from './docker-swarm.js';

interface EngineInfo {
  Swarm?: { LocalNodeState?: string; ControlAvailable?: boolean };
}
interface DockerCluster {
  Spec?: { EncryptionConfig?: { AutoLockManagers?: boolean } };
  DefaultAddrPool?: string[] | null;
  SubnetSize?: number;
  DataPathPort?: number;
}
interface ListedNode extends DockerNode {
  Description?: { Hostname?: string; Platform?: object; Resources?: object; Engine?: object };
  Status?: { State?: string; Addr?: string };
  ManagerStatus?: { Addr?: string } | null;
}
interface DockerTask {
  ServiceID?: string;
  NodeID?: string;
  Status?: { State?: string };
}

export interface DockerSwarmSnapshot {
  swarm: DockerSwarm;
  /** Describes the future swarm for a dry run ("trial") of the migration: the same settings, on the same hosts. */
  setup: TrialSetup;
}

/** Reads everything but the data of secrets. Throws USAGE if this host is not a manager of a Docker Swarm. */
export async function fetchDockerSwarm(engine: EngineClient): Promise<DockerSwarmSnapshot> {
  const { Swarm: membership } = await engine.get<EngineInfo>('/info');
  if (membership?.LocalNodeState !== 'active')
    throw swarmError('USAGE', { why: 'the container engine of this host is not in a Docker Swarm' });
  if (!membership.ControlAvailable)
    throw swarmError('USAGE', { why: 'this host is a worker: run the command on a manager of the Docker Swarm' });
  const [cluster, listedNodes, overlays, secrets, configs, services, tasks] = await Promise.all([
    engine.get<DockerCluster>('/swarm'),
    engine.get<ListedNode[]>('/nodes'),
    engine.get<DockerSwarm['networks']>('/networks', { filters: { scope: { swarm: true } } }),
    engine.get<DockerSecretOrConfig[]>('/secrets'),
    engine.get<DockerSecretOrConfig[]>('/configs'),
    engine.get<DockerService[]>('/services'),
    engine.get<DockerTask[]>('/tasks', { filters: { 'desired-state': { running: true } } }),
  ]);
  const networks = [...overlays, ...(await fetchPredefinedNetworks(engine, services, overlays))];
  // Ready nodes are sorted last: if two nodes have the same host name, the migration uses the last one.
  const rankByReadiness = ({ Status }: ListedNode): number => Number(Status?.State === 'ready');
  const nodes = listedNodes.toSorted((a, b) => rankByReadiness(a) - rankByReadiness(b));
  const swarm: DockerSwarm = {
    init: buildInitCommand(cluster),
    nodes: nodes.map(({ ID, Spec, Description }) => ({
      ID,
      Spec,
      Description: { Hostname: Description?.Hostname ?? '' },
    })),
    networks,
    secrets: secrets.map(({ ID, Spec }) => ({ ID, Spec })),
    configs: configs.map(({ ID, Spec }) => ({ ID, Spec })),
    services: services.map(({ ID, Spec, UpdateStatus }) => ({ ID, Spec, UpdateStatus })),
    places: listHostsByService(tasks, nodes),
  };
  const addressing = {
    default_addr_pool: cluster.DefaultAddrPool ?? [],
    subnet_size: cluster.SubnetSize ?? 0,
    data_path_port: cluster.DataPathPort ?? 0,
  };
  return { swarm, setup: { addressing, hosts: mergeNodesByHost(nodes).map(toDryRunHost) } };
}

function toDryRunHost({ Spec, Description, Status, ManagerStatus }: ListedNode): TrialHost {
  const { Hostname = '', Platform, Resources, Engine } = Description ?? {};
  return {
    hostname: Hostname,
    description: fromApiJson<NodeDescriptionInput>('NodeDescription', { Platform, Resources, Engine }),
    // Prefer the raft address, since the `Status` of a manager may have the address 0.0.0.0.
    addr: ManagerStatus?.Addr ? parseAddr(ManagerStatus.Addr).host : (Status?.Addr ?? ''),
    isManager: Spec.Role === 'manager',
    availability: Spec.Availability === 'drain' || Spec.Availability === 'pause' ? Spec.Availability : 'active',
  };
}

/**
 * Returns the `swarm init` command that reproduces the Docker Swarm's settings, or "" if all of them are defaults.
 * Docker's default subnet size is /24, and its default VXLAN port is 4789.
 */
function buildInitCommand({ Spec, DefaultAddrPool, SubnetSize, DataPathPort }: DockerCluster): string {
  const options = (DefaultAddrPool ?? []).map((pool) => `--default-addr-pool ${pool}`);
  if (SubnetSize && SubnetSize !== 24) options.push(`--default-addr-pool-mask-length ${SubnetSize}`);
  if (DataPathPort && DataPathPort !== 4789) options.push(`--data-path-port ${DataPathPort}`);
  if (Spec?.EncryptionConfig?.AutoLockManagers) options.push('--autolock');
  return options.length > 0 ? ['swarm init', ...options].join(' ') : '';
}

/** Returns networks such as `host`. Services refer to them by id, but the list of networks does not contain them. */
async function fetchPredefinedNetworks(
  engine: EngineClient,
  services: readonly DockerService[],
  listedNetworks: DockerSwarm['networks'],
): Promise<DockerSwarm['networks']> {
  const used = services.flatMap(({ Spec }) => (Spec.TaskTemplate?.Networks ?? []).map(({ Target = '' }) => Target));
  const unlisted = new Set(used.filter((id) => id !== '' && !listedNetworks.some(({ Id }) => Id === id)));
  return Promise.all([...unlisted].map((id) => engine.get<DockerSwarm['networks'][number]>(`/networks/${id}`)));
}

/** Returns the host names on which each service has running tasks, by service id. */
function listHostsByService(tasks: readonly DockerTask[], nodes: readonly DockerNode[]): DockerSwarm['places'] {
  const hosts = new Map(nodes.map(({ ID, Description }) => [ID, Description?.Hostname ?? ID]));
  const hostsByService = new Map<string, Set<string>>();
  for (const { ServiceID: service = '', NodeID = '', Status } of tasks) {
    const host = hosts.get(NodeID);
    if (Status?.State !== 'running' || host === undefined) continue;
    hostsByService.getOrInsertComputed(service, () => new Set()).add(host);
  }
  return Object.fromEntries([...hostsByService].map(([service, names]) => [service, [...names].sort()]));
}
