/**
 * Plans how the networks of a Docker Swarm, whose state was saved to a file, are recreated in this swarm. That includes
 * the ingress network. No I/O.
 */
import { decodeNetworkSpec } from '../../model/json/network-spec.js';
import { containsAddress, blocksOverlap, parseBlock } from '../../lib/ip.js';
import { isEncrypted } from '../../model/network/encryption.js';
import { NETWORK_OPTIONS } from '../../model/network/options.js';
import { isSameMessage } from '../../proto/objects.js';
import type { IpamConfig, Network, NetworkSpec, Node } from '../../proto/types.js';
import { compareNaturally } from '../../lib/human.js';
import type { DockerSwarm } from './docker-swarm.js';

type SavedNetwork = DockerSwarm['networks'][number];

export interface ExistingNetworks {
  nodes: readonly Node[];
  /** Names of the networks that exist already. */
  networks: ReadonlySet<string>;
  /** The existing ingress network. `isInUse` is true if a service publishes ports through it. */
  ingress: { network: Network; isInUse: boolean } | undefined;
}

export interface NetworkMigrationPlan {
  /** The ingress network to remove first. Its replacement is in `networks`. */
  oldIngress: Network | undefined;
  /** The networks to create, in order. */
  networks: NetworkSpec[];
}

export function planNetworks(saved: DockerSwarm, existing: ExistingNetworks, warnings: string[]): NetworkMigrationPlan {
  const current = existing.ingress?.network;
  const userNetworks = saved.networks
    .filter(isUserNetwork)
    .map(toNetworkSpec)
    .sort((a, b) => compareNaturally(a.name, b.name));
  const missing = userNetworks.filter(({ name }) => !existing.networks.has(name) || name === current?.spec.name);
  const ingress = planIngress(saved, existing, missing, warnings);
  if (!ingress) return { oldIngress: undefined, networks: missing };
  // If the managers choose the ingress network's subnet, it is created last, so that they know the other networks'
  // subnets.
  return {
    oldIngress: current,
    networks: listSubnets(ingress).length > 0 ? [ingress, ...missing] : [...missing, ingress],
  };
}

/** Summarizes a network: its subnets, and whether it is the ingress network or encrypted. */
export function describeNetworkSpec(spec: NetworkSpec): string {
  const flags = [
    ...(spec.ingress ? ['ingress'] : []),
    ...(isEncrypted({ options: getDriverOptions(spec) }) ? ['encrypted'] : []),
  ];
  return [...listSubnets(spec), ...flags].join(', ');
}

/**
 * Returns the ingress network to create, if any. The existing one is replaced only if it is unused, and unchanged since
 * `swarm init`. Otherwise a warning names the differences.
 */
function planIngress(
  saved: DockerSwarm,
  { ingress, nodes }: ExistingNetworks,
  otherNetworks: readonly NetworkSpec[],
  warnings: string[],
): NetworkSpec | undefined {
  const savedIngress = saved.networks.find(({ Ingress }) => Ingress === true);
  const desired =
    savedIngress && withoutNodeSubnets(withoutDefaultSubnet(toNetworkSpec(savedIngress)), nodes, warnings);
  if (!ingress) return desired;
  const { network: current, isInUse } = ingress;
  const differences = [
    ...(desired ? listDifferences(desired, current) : []),
    ...listSubnetConflicts(current, otherNetworks),
  ];
  if (differences.length === 0) return undefined;
  if (!isInUse && isDefaultIngress(current.spec)) {
    const spec = desired ?? current.spec;
    return { ...spec, ipv6_enabled: spec.ipv6_enabled || current.spec.ipv6_enabled };
  }
  const { name } = current.spec;
  const why = isInUse ? 'services publish ports through it' : 'it is not the one of "swarm init"';
  const firstStep = isInUse ? 'remove these services, ' : '';
  warnings.push(
    `ingress network ${name} stays as it is, because ${why}. Unlike that of the Docker Swarm, it ${differences.join(', and ')}. ` +
      `To replace it, ${firstStep}run "swarm network rm ${name}", and load the file again`,
  );
  return undefined;
}

/** Docker's default ingress subnet is not kept: it has only 253 addresses, and no user has chosen it. */
const DOCKER_DEFAULT_INGRESS_SUBNET = '10.0.0.0/24';

/** Lets the managers choose the subnet if the ingress network has Docker's default. */
function withoutDefaultSubnet(spec: NetworkSpec): NetworkSpec {
  const configs = (spec.ipam?.configs ?? []).filter(({ subnet }) => subnet !== DOCKER_DEFAULT_INGRESS_SUBNET);
  return { ...spec, ipam: spec.ipam && { ...spec.ipam, configs } };
}

/**
 * Drops subnets that contain a node's address. Docker gives its ingress network the first subnet of the pool, even if
 * the hosts are in it.
 */
function withoutNodeSubnets(spec: NetworkSpec, nodes: readonly Node[], warnings: string[]): NetworkSpec {
  const configs = (spec.ipam?.configs ?? []).filter(({ subnet }) => {
    const addr = nodes.map(({ status }) => status.addr).find((addr) => containsAddress(subnet, addr));
    if (addr !== undefined)
      warnings.push(
        `ingress network ${spec.name} cannot keep the subnet ${subnet}, which contains the node at ${addr}`,
      );
    return addr === undefined;
  });
  return { ...spec, ipam: spec.ipam && { ...spec.ipam, configs } };
}

/** Returns how the existing network differs from `desired`, each as the end of a sentence that begins with "it". */
function listDifferences(desired: NetworkSpec, { spec, state }: Network): string[] {
  const [desiredOptions, currentOptions] = [getDriverOptions(desired), getDriverOptions(spec)];
  const { mtu } = NETWORK_OPTIONS;
  const hasIpamConfig = ({ subnet, gateway, ip_range }: IpamConfig): boolean =>
    (state?.ipam ?? []).some(
      (other) =>
        other.subnet === subnet && other.ip_range === ip_range && (gateway === '' || other.gateway === gateway),
    );
  const lacking = (desired.ipam?.configs ?? []).filter((config) => !hasIpamConfig(config));
  const differenceChecks: [boolean, string][] = [
    [isEncrypted({ options: desiredOptions }) && !isEncrypted({ options: currentOptions }), 'is not encrypted'],
    [
      desiredOptions[mtu] !== undefined && desiredOptions[mtu] !== currentOptions[mtu],
      `does not have the MTU ${desiredOptions[mtu]}`,
    ],
    [lacking.length > 0, `does not have the addresses ${lacking.map(({ subnet }) => subnet).join(', ')}`],
    [desired.ipv6_enabled && !spec.ipv6_enabled, 'has no IPv6'],
    [desired.name !== spec.name, `is not named ${desired.name}`],
    [!isSameMessage({ ...spec.labels, ...desired.labels }, { ...spec.labels }), 'has other labels'],
  ];
  return differenceChecks.flatMap(([differs, description]) => (differs ? [description] : []));
}

/** Returns the overlaps between the existing ingress network and the networks to create. */
function listSubnetConflicts({ state }: Network, otherNetworks: readonly NetworkSpec[]): string[] {
  const taken = (state?.ipam ?? []).flatMap(({ subnet }) => parseBlock(subnet) ?? []);
  const isTaken = (subnet: string): boolean => {
    const block = parseBlock(subnet);
    return block !== undefined && taken.some((other) => blocksOverlap(other, block));
  };
  return otherNetworks
    .filter((spec) => listSubnets(spec).some(isTaken))
    .map(({ name }) => `overlaps with network ${name}`);
}

const isDefaultIngress = (spec: NetworkSpec): boolean =>
  spec.name === 'ingress' &&
  Object.keys({ ...getDriverOptions(spec), ...spec.labels }).length + listSubnets(spec).length === 0;

/** Returns whether a user created the network for services. Every swarm already has the predefined ones. */
const isUserNetwork = ({ Ingress, Labels }: SavedNetwork): boolean =>
  Ingress !== true && !Object.hasOwn(Labels ?? {}, 'com.docker.swarm.predefined');

/** Keeps the subnets. This swarm chooses its own VXLAN identifier. */
function toNetworkSpec(network: SavedNetwork): NetworkSpec {
  const { [NETWORK_OPTIONS.vxlanId]: _, ...Options } = network.Options ?? {};
  return decodeNetworkSpec({ ...network, Options });
}

const getDriverOptions = ({ driver_config }: NetworkSpec): Readonly<Record<string, string>> =>
  driver_config?.options ?? {};
const listSubnets = ({ ipam }: NetworkSpec): string[] => (ipam?.configs ?? []).map(({ subnet }) => subnet);
