/**
 * Plans how the networks of a saved Docker Swarm are recreated in this swarm, including the ingress network. No I/O.
 */
import { readNetworkSpec } from '../../model/json/network-spec.js';
import { containsAddress, overlaps, parseBlock } from '../../lib/ip.js';
import { isEncrypted } from '../../model/network/encryption.js';
import { NETWORK_OPTIONS } from '../../model/network/options.js';
import { sameMessage } from '../../proto/objects.js';
import type { IpamConfig, Network, NetworkSpec, Node } from '../../proto/types.js';
import { naturalOrder } from '../../lib/human.js';
import type { DockerSwarm } from './docker-swarm.js';

type SavedNetwork = DockerSwarm['networks'][number];

export interface NetworksHere {
  nodes: readonly Node[];
  /** Names of the networks that exist already. */
  networks: ReadonlySet<string>;
  /** The existing ingress network. `isInUse` is true if a service publishes ports through it. */
  ingress: { network: Network; isInUse: boolean } | undefined;
}

export interface NetworkPlan {
  /** The ingress network to remove first. Its replacement is in `networks`. */
  oldIngress: Network | undefined;
  /** The networks to create, in order. */
  networks: NetworkSpec[];
}

export function planNetworks(saved: DockerSwarm, here: NetworksHere, warnings: string[]): NetworkPlan {
  const present = here.ingress?.network;
  const own = saved.networks
    .filter(isOwn)
    .map(specOf)
    .sort((a, b) => naturalOrder(a.name, b.name));
  const missing = own.filter(({ name }) => !here.networks.has(name) || name === present?.spec.name);
  const ingress = newIngress(saved, here, missing, warnings);
  if (!ingress) return { oldIngress: undefined, networks: missing };
  // If the managers choose the ingress network's subnet, it is created last, so that they know the other networks'
  // subnets.
  return {
    oldIngress: present,
    networks: subnetsOf(ingress).length > 0 ? [ingress, ...missing] : [...missing, ingress],
  };
}

/** Summarizes a network: its subnets, and whether it is the ingress network or encrypted. */
export function networkDetails(spec: NetworkSpec): string {
  const flags = [
    ...(spec.ingress ? ['ingress'] : []),
    ...(isEncrypted({ options: optionsOf(spec) }) ? ['encrypted'] : []),
  ];
  return [...subnetsOf(spec), ...flags].join(', ');
}

/**
 * Returns the ingress network to create, if any. The existing one is replaced only if it is unused, and unchanged since
 * `swarm init`. Otherwise a warning names the differences.
 */
function newIngress(
  saved: DockerSwarm,
  { ingress, nodes }: NetworksHere,
  others: readonly NetworkSpec[],
  warnings: string[],
): NetworkSpec | undefined {
  const found = saved.networks.find(({ Ingress }) => Ingress === true);
  const wanted = found && avoidingNodes(withRoom(specOf(found)), nodes, warnings);
  if (!ingress) return wanted;
  const { network: present, isInUse } = ingress;
  const differences = [...(wanted ? differencesOf(wanted, present) : []), ...conflictsOf(present, others)];
  if (differences.length === 0) return undefined;
  if (!isInUse && isAsInitMadeIt(present.spec)) {
    const spec = wanted ?? present.spec;
    return { ...spec, ipv6_enabled: spec.ipv6_enabled || present.spec.ipv6_enabled };
  }
  const { name } = present.spec;
  const why = isInUse ? 'services publish ports through it' : 'it is not the one of "swarm init"';
  const first = isInUse ? 'remove these services, ' : '';
  warnings.push(
    `ingress network ${name} stays as it is, because ${why}. Unlike that of the Docker Swarm, it ${differences.join(', and ')}. ` +
      `To replace it, ${first}run "swarm network rm ${name}", and load the file again`,
  );
  return undefined;
}

/** Docker's default has only 253 addresses, and is not a user's choice. */
const DOCKERS_INGRESS = '10.0.0.0/24';

/** Lets the managers choose the subnet if the ingress network has Docker's default. */
function withRoom(spec: NetworkSpec): NetworkSpec {
  const configs = (spec.ipam?.configs ?? []).filter(({ subnet }) => subnet !== DOCKERS_INGRESS);
  return { ...spec, ipam: spec.ipam && { ...spec.ipam, configs } };
}

/**
 * Drops subnets that contain a node's address. Docker gives its ingress network the first subnet of the pool, even if
 * the hosts are in it.
 */
function avoidingNodes(spec: NetworkSpec, nodes: readonly Node[], warnings: string[]): NetworkSpec {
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
function differencesOf(wanted: NetworkSpec, { spec, state }: Network): string[] {
  const [theirs, ours] = [optionsOf(wanted), optionsOf(spec)];
  const { mtu } = NETWORK_OPTIONS;
  const has = ({ subnet, gateway, ip_range }: IpamConfig): boolean =>
    (state?.ipam ?? []).some(
      (other) =>
        other.subnet === subnet && other.ip_range === ip_range && (gateway === '' || other.gateway === gateway),
    );
  const lacking = (wanted.ipam?.configs ?? []).filter((config) => !has(config));
  const table: [boolean, string][] = [
    [isEncrypted({ options: theirs }) && !isEncrypted({ options: ours }), 'is not encrypted'],
    [theirs[mtu] !== undefined && theirs[mtu] !== ours[mtu], `does not have the MTU ${theirs[mtu]}`],
    [lacking.length > 0, `does not have the addresses ${lacking.map(({ subnet }) => subnet).join(', ')}`],
    [wanted.ipv6_enabled && !spec.ipv6_enabled, 'has no IPv6'],
    [wanted.name !== spec.name, `is not named ${wanted.name}`],
    [!sameMessage({ ...spec.labels, ...wanted.labels }, { ...spec.labels }), 'has other labels'],
  ];
  return table.flatMap(([differs, how]) => (differs ? [how] : []));
}

/** Returns the overlaps between the existing ingress network and the networks to create. */
function conflictsOf({ state }: Network, others: readonly NetworkSpec[]): string[] {
  const taken = (state?.ipam ?? []).flatMap(({ subnet }) => parseBlock(subnet) ?? []);
  const isTaken = (subnet: string): boolean => {
    const block = parseBlock(subnet);
    return block !== undefined && taken.some((other) => overlaps(other, block));
  };
  return others.filter((spec) => subnetsOf(spec).some(isTaken)).map(({ name }) => `overlaps with network ${name}`);
}

const isAsInitMadeIt = (spec: NetworkSpec): boolean =>
  spec.name === 'ingress' && Object.keys({ ...optionsOf(spec), ...spec.labels }).length + subnetsOf(spec).length === 0;

/** Returns whether a user created the network for services. Every swarm already has the predefined ones. */
const isOwn = ({ Ingress, Labels }: SavedNetwork): boolean =>
  Ingress !== true && !Object.hasOwn(Labels ?? {}, 'com.docker.swarm.predefined');

/** Keeps the subnets. This swarm chooses its own VXLAN identifier. */
function specOf(network: SavedNetwork): NetworkSpec {
  const { [NETWORK_OPTIONS.vxlanId]: _, ...Options } = network.Options ?? {};
  return readNetworkSpec({ ...network, Options });
}

const optionsOf = ({ driver_config }: NetworkSpec): Readonly<Record<string, string>> => driver_config?.options ?? {};
const subnetsOf = ({ ipam }: NetworkSpec): string[] => (ipam?.configs ?? []).map(({ subnet }) => subnet);
