/**
 * Converts an object of the cluster store (a task, service, node or network) into the records with which nodes
 * configure their overlay networks (proto/dispatcher.proto, NetworkChanges). Pure.
 *
 * An endpoint is a task's address in a network. It is `serving` if it gets new connections, `starting` if it gets them
 * only while no other serves, and `replaced` if its node is down and its open connections should be cut. Its
 * `lasting_names` are DNS names that the task's successor inherits. One-off tasks (those with `task.run`) never serve.
 */
import { limits } from '../../../../lib/limits.js';
import { readStackLabel } from '../../../../model/labels.js';
import {
  getClusterEncryptionMode,
  getEffectiveEncryptionMode,
  getEncryptionState,
  isBehindNat,
} from '../../../../model/network/encryption.js';
import { computeBridgeMac, computeContainerMac } from '../../../../model/network/facts.js';
import { isNetworkUsable } from '../../../../model/network/needs.js';
import { isLoopback, isValidHostAddress } from '../../../../model/network/reach.js';
import { formatContainerName } from '../../../../model/task/name.js';
import { isReadyForPeers, isRunningOrWaitingForPort } from '../../../../model/task/readiness.js';
import { isTerminal } from '../../../../model/task/state.js';
import { isPromoting, isRelocating } from '../../../../model/volume/activity.js';
import { listVolumesUsedByTask } from '../../../../model/volume/binding.js';
import type { LostTarget } from '../../../../proto/gen/swarm/v1/LostTarget.js';
import type { NetworkEndpoint } from '../../../../proto/gen/swarm/v1/NetworkEndpoint.js';
import type { NetworkPeer } from '../../../../proto/gen/swarm/v1/NetworkPeer.js';
import type { NetworkService } from '../../../../proto/gen/swarm/v1/NetworkService.js';
import type { NodeNetwork } from '../../../../proto/gen/swarm/v1/NodeNetwork.js';
import type { ProxyRecord } from '../../../../proto/gen/swarm/v1/ProxyRecord.js';
import type { PublishedPort } from '../../../../proto/gen/swarm/v1/PublishedPort.js';
import type { RouteTarget } from '../../../../proto/gen/swarm/v1/RouteTarget.js';
import type { RoutedService } from '../../../../proto/gen/swarm/v1/RoutedService.js';
import type { ServedCertificate } from '../../../../proto/gen/swarm/v1/ServedCertificate.js';
import type { StoppingTarget } from '../../../../proto/gen/swarm/v1/StoppingTarget.js';
import type { Network, Node, NodeDescription, Service, Task } from '../../../../proto/types.js';
import { listValidAttachedContainers } from '../../../rules/networks/attached-containers.js';
import { getDataPathPort } from '../../../rules/networks/reserved-ports.js';
import { isExcludedFromTraffic } from '../../../rules/tasks/canary-traffic.js';
import { isOnLostNode } from '../../../rules/tasks/task.js';
import { findVolumeStopReason } from '../../../rules/volumes/slot-volumes.js';
import { findIngress } from '../../../store/references.js';
import type { StoreView } from '../../../store/types.js';
import { isAssigned } from '../assignments.js';
import { isCheckedByName } from './checked-by-name.js';
import { expandSlotHostname, listComposeNames, listSharedHostname, listStableDnsNames } from './stable-names.js';
import { awaitsReplacement, isReplaced } from './replaced.js';

/**
 * The id of a group of records that go to the same nodes. A network's id: its records go to the nodes in that network.
 * PEERS: the records of nodes go to every node that is in any network. PROXY: the records of HTTP routes go to the
 * nodes that run a proxy.
 */
export type RecordGroup = string;
export const PEERS: RecordGroup = 'peers';
export const PROXY: RecordGroup = 'proxy';

/**
 * For an endpoint, `own` is the variant of `value` that goes to the endpoint's own node, and `isLocal` means that other
 * nodes do not need the endpoint yet. The last six kinds are for the HTTP reverse proxy, and are built elsewhere.
 */
export type ProjectedRecord = { group: RecordGroup } & (
  | { kind: 'endpoints'; value: NetworkEndpoint; own: NetworkEndpoint; isLocal: boolean }
  | { kind: 'services'; value: NetworkService }
  | { kind: 'ports'; value: PublishedPort }
  | { kind: 'peers'; value: NetworkPeer }
  | { kind: 'proxies'; value: ProxyRecord }
  | { kind: 'routes'; value: RoutedService }
  | { kind: 'targets'; value: RouteTarget }
  | { kind: 'lost'; value: LostTarget }
  | { kind: 'stopping'; value: StoppingTarget }
  | { kind: 'certificates'; value: ServedCertificate }
);

export const getRecordKey = ({ kind, value }: ProjectedRecord): string =>
  kind === 'peers' ? value.node_id : value.key;

/**
 * Returns the task's endpoints. They exist from the time its node must know the task until the task is terminal.
 * `isInterim`: other tasks reach it during a planned gap: it serves until it stops, or counts as starting from its
 * assignment on.
 */
export function buildEndpointRecords(task: Task, view: StoreView, isInterim = false): ProjectedRecord[] {
  if (!isAssigned(task) || isTerminal(task.status.state)) return [];
  const servesAll = isServing(task, view);
  const replaced = isReplaced(task, view);
  const servesOwnNode = isReadyAndDesired(task) && !isExcludedFromTraffic(task, view);
  const node = view.nodes.get(task.node_id);
  const { state, unheard, not_ready, withdrawn } = task.status;
  const isCandidate = mayMeetPeers(task, view) && !not_ready && !withdrawn;
  const isDraining = isInterim && state === 'running';
  const isStarting = !isDraining && !servesOwnNode && (isInterim || (isCandidate && state === 'starting'));
  const sharedNames = isCandidate || isInterim ? [...listSharedHostname(task, node), ...listComposeNames(task)] : [];
  return task.networks.map(({ network_id, addresses }) => {
    const bareAddresses = addresses.map(stripPrefixLength);
    // The ingress network has no DNS names, since only published ports and routes lead into it. Every node gets its
    // records.
    const isIngress = view.networks.get(network_id)?.spec.ingress === true;
    const [serving, servesLocally] = isDraining && !isIngress ? [true, true] : [servesAll, servesOwnNode];
    const startsLocally = isStarting && !isIngress;
    const starting = startsLocally && !unheard && !isOnLostNode(task, view);
    const value: NetworkEndpoint = {
      key: `${task.id}/${network_id}`,
      network_id,
      task_id: task.id,
      service_id: task.service_id,
      node_id: task.node_id,
      name: formatContainerName(task),
      addresses: bareAddresses,
      mac: computeContainerMac(bareAddresses[0] ?? ''),
      aliases: [],
      serving,
      starting,
      replaced,
      stack: readStackLabel(task.service_labels),
      lasting_names:
        isIngress || task.run || task.prepared_ahead ? [] : listStableDnsNames(task, network_id, node, sharedNames),
    };
    const isSameLocally = serving === servesLocally && starting === startsLocally && !replaced;
    const own = isSameLocally ? value : { ...value, serving: servesLocally, starting: startsLocally, replaced: false };
    const isLocal = isIngress && !isRunningOrWaitingForPort(task);
    return { group: network_id, kind: 'endpoints', value, own, isLocal };
  });
}

/** Members of a cluster may become healthy only by reaching each other, so their names cannot wait for that. */
const mayMeetPeers = (task: Task, view: StoreView): boolean =>
  !task.run && task.desired_state === 'running' && !isExcludedFromTraffic(task, view);

/**
 * Whether the task can get new connections, by its last known status: it runs, is healthy, and ready, and its desired
 * state is `running`.
 */
export const isReadyAndDesired = (task: Task): boolean => canServe(task) && task.desired_state === 'running';
/** A node sets `withdrawn` for a task that still runs, but must get no new connections. */
const canServe = ({ status, run }: Task): boolean => !run && isReadyForPeers({ status }) && !status.withdrawn;

/**
 * Whether all nodes send new connections to the task. As a rule, its node must be up. A node that was down must also
 * have reported the task's status again; until it has, `status.unheard` is set. The task's own node ignores that rule:
 * if the task runs, local clients can use it.
 *
 * A node may be down while its host still answers on the network (`host_reachable`). Its tasks then keep serving until
 * they or their volumes are replaced. Some tasks are never replaced, such as a database that is tied to its volume. But
 * nobody reports the health of these tasks, so they serve only if no other task of the service does.
 */
export function isServing(task: Task, view: StoreView): boolean {
  const node = view.nodes.get(task.node_id);
  if (!node || !canServe(task) || isExcludedFromTraffic(task, view)) return false;
  const { state, host_reachable } = node.status;
  if (state !== 'down') return isReadyAndDesired(task) && (host_reachable || !task.status.unheard);
  const isNeeded = isReadyAndDesired(task) || awaitsReplacement(task, view);
  return host_reachable && isNeeded && hasAuthoritativeVolumes(task, view) && !isServedElsewhere(task, view);
}

/**
 * Whether the volumes on the task's node are still the true copies. Writes would be lost once a copy on another node
 * begins to replace them: by a move, a restore, or the promotion of a database's standby.
 */
function hasAuthoritativeVolumes(task: Task, view: StoreView): boolean {
  const service = view.services.get(task.service_id);
  if (!service || findVolumeStopReason(task, service, view)) return false;
  return !listVolumesUsedByTask(task, view).some((volume) => isRelocating(volume) || isPromoting(volume));
}

function isServedElsewhere({ service_id }: Task, view: StoreView): boolean {
  for (const other of view.tasks.byService(service_id))
    if (!isOnLostNode(other, view) && isServing(other, view)) return true;
  return false;
}

/**
 * Returns the service's DNS names and virtual addresses, and the ports that it publishes through the routing mesh.
 * `sticky` keeps a client with the same task. `checked_by_name` means that a task's check connects to the service's own
 * DNS name.
 */
export function buildServiceRecords(service: Service, view: StoreView): ProjectedRecord[] {
  const { spec, endpoint } = service;
  const ingress = findIngressNetwork(view);
  const virtualIps = new Map(
    endpoint?.virtual_ips.map(({ network_id, addr }) => [network_id, stripPrefixLength(addr)]),
  );
  const configs = new Map(spec.task_template.networks.map((config) => [config.target, config]));
  const olderTasks = [...view.tasks.byService(service.id)].filter((task) => hasOlderAliases(task, service));
  const records: ProjectedRecord[] = [];
  // Tasks of an earlier version may still be in a network that the service has left. The service then still has its
  // virtual address there.
  for (const network_id of new Set([...configs.keys(), ...virtualIps.keys()])) {
    // There is no service discovery in the ingress network.
    if (view.networks.get(network_id)?.spec.ingress !== false) continue;
    const aliases = listAliases(network_id, configs.get(network_id)?.aliases ?? [], olderTasks);
    const value: NetworkService = {
      key: `${service.id}/${network_id}`,
      network_id,
      service_id: service.id,
      name: spec.name,
      aliases,
      virtual_ip: virtualIps.get(network_id) ?? '',
      sticky: spec.sticky,
      checked_by_name: isCheckedByName(spec.task_template, [spec.name, ...aliases], view.secrets),
      stack: readStackLabel(spec.labels),
      slot_hostname: expandSlotHostname(service),
    };
    records.push({ group: network_id, kind: 'services', value });
  }
  for (const port of ingress ? (endpoint?.ports ?? []) : []) {
    if (port.publish_mode !== 'ingress' || port.published_port === 0) continue;
    const { protocol, published_port, target_port, host_ip } = port;
    const key = `${protocol}/${published_port}${host_ip && `/${host_ip}`}`;
    const { sticky } = spec;
    const published = { protocol, published_port, target_port, host_ip };
    const value: PublishedPort = { key, service_id: service.id, ...published, sticky };
    records.push({ group: ingress?.id ?? '', kind: 'ports', value });
  }
  return records;
}

/**
 * Whether the task is active, and was created from another spec than its service has now, with network aliases. These
 * aliases last as long as the task.
 */
export function hasOlderAliases(task: Task, { spec }: Service): boolean {
  if (task.spec === spec.task_template || !isAssigned(task) || isTerminal(task.status.state)) return false;
  return task.spec.networks.some(({ aliases }) => aliases.length > 0);
}

function listAliases(networkId: string, aliases: readonly string[], olderTasks: readonly Task[]): string[] {
  const networks = olderTasks.flatMap(({ spec }) => spec.networks).filter(({ target }) => target === networkId);
  const older = networks.flatMap((network) => network.aliases).sort();
  return [...new Set([...aliases, ...older])].slice(0, limits.network_aliases_max);
}

/**
 * Returns the node's peer record, and the endpoints of its standalone containers (`docker run`). `needsWireguard`: some
 * network is encrypted. Otherwise the node's WireGuard key is left out, so that a new key is not sent to all nodes
 * needlessly.
 */
export function buildNodeRecords(node: Node, view: StoreView, needsWireguard: boolean): ProjectedRecord[] {
  const addr = getDataPathAddr(node);
  if (!isValidHostAddress(addr)) return [];
  const [ingress_address = '', ingress_address6 = ''] = listIngressAddresses(node, view).map(stripPrefixLength);
  const ingress_mac = ingress_address === '' ? '' : computeBridgeMac(ingress_address);
  const wireguard_key = needsWireguard ? (node.description?.wireguard_key ?? '') : '';
  const addresses = { addr, ingress_address, ingress_address6, ingress_mac };
  const encryption = getClusterEncryptionMode(view.cluster()) === 'off' ? 'unable' : getEncryptionState(node);
  const other_addrs = wireguard_key === '' ? [] : listAlternateAddresses(node);
  const mtu = node.description?.data_path_mtu ?? 0;
  const peer: NetworkPeer = { node_id: node.id, ...addresses, wireguard_key, encryption, other_addrs, mtu };
  const records: ProjectedRecord[] = [{ group: PEERS, kind: 'peers', value: peer }];
  for (const { network_id, container_id, name, addresses, mac, aliases } of listValidAttachedContainers(node, view)) {
    const value: NetworkEndpoint = {
      // Unique, whatever the node calls its container.
      key: `${node.id}.${container_id}/${network_id}`,
      network_id,
      task_id: '',
      service_id: '',
      node_id: node.id,
      name,
      addresses,
      mac,
      aliases,
      lasting_names: [],
      serving: node.status.state !== 'down' || node.status.host_reachable,
      starting: false,
      replaced: false,
      stack: '',
    };
    records.push({ group: network_id, kind: 'endpoints', value, own: value, isLocal: false });
  }
  return records;
}

/** Returns where else peers may reach the node: the address that managers see, and those of its interfaces. */
function listAlternateAddresses(node: Node): string[] {
  const all = new Set([node.status.addr, ...(node.description?.encryption?.addresses ?? [])]);
  all.delete(getDataPathAddr(node));
  return [...all].filter((addr) => isValidHostAddress(addr) && !isLoopback(addr)).slice(0, limits.tunnel_addresses_max);
}

/** Returns undefined while the allocator has not given the network what it needs. */
export function buildNetworkRecord(network: Network, nodeId: string, view: StoreView): NodeNetwork | undefined {
  const { spec, state } = network;
  if (!state || !isNetworkUsable(network)) return undefined;
  const node = view.nodes.get(nodeId);
  const attachment = node?.attachments.find(({ network_id }) => network_id === network.id);
  const [address = '', address6 = ''] =
    node && spec.ingress ? listIngressAddresses(node, view) : (attachment?.addresses ?? []);
  return {
    id: network.id,
    name: spec.name,
    vni: state.vni,
    ipam: state.ipam,
    internal: spec.internal,
    attachable: spec.attachable,
    ingress: spec.ingress,
    extension: spec.extension,
    options: spec.driver_config?.options ?? {},
    labels: spec.labels,
    range: spec.ingress ? '' : address,
    node_address: spec.ingress ? address : '',
    node_address6: spec.ingress ? address6 : '',
    data_path_port: getDataPathPort(view),
    encryption: getEffectiveEncryptionMode(view.cluster(), view.nodes.size),
    behind_nat: node !== undefined && isBehindNat(node),
  };
}

/**
 * Returns the node's addresses in the ingress network, or in one of its extensions (networks that add addresses to it).
 * They are valid in all of these networks.
 */
const listIngressAddresses = ({ attachments }: Node, view: StoreView): string[] =>
  attachments.flatMap(({ network_id, addresses }) => (view.networks.get(network_id)?.spec.ingress ? addresses : []));

/**
 * Returns the networks in which the node takes part without a task: attachable ones in which it has an address range,
 * and extensions of the ingress network.
 */
export const listAttachedNetworkIds = (node: Node, view: StoreView): string[] =>
  node.attachments.flatMap(({ network_id }) => {
    const spec = view.networks.get(network_id)?.spec;
    return spec && (!spec.ingress || spec.extension) ? [network_id] : [];
  });

export const findIngressNetwork = (view: StoreView): Network | undefined => findIngress(view.networks.values());

/** Returns the address at which other nodes reach the node's end of overlay networks. */
export const getDataPathAddr = ({
  description,
  status,
}: {
  description: NodeDescription | null;
  status: { addr: string };
}) => description?.data_path_addr || status.addr;

/** Returns an address such as "10.0.1.5/24" without its prefix length. */
export const stripPrefixLength = (address: string): string => address.replace(/\/\d+$/, '');
