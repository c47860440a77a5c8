/**
 * Validates what nodes report about standalone containers (started with `docker run`) in attachable networks. Only the
 * node knows its containers. Without these checks, a node could join any network, or take over another container's
 * address. Pure.
 */
import {
  toIpBlock,
  canonicalizeAddress,
  blockContains,
  parseIpAddress,
  parseBlock,
  parseCidr,
  type IpBlock,
} from '../../../lib/ip.js';
import { limits } from '../../../lib/limits.js';
import { computeContainerMac } from '../../../model/network/facts.js';
import { isValidAlias } from '../../../model/service/names-and-paths.js';
import { hardwareAddress, type FieldViolation } from '../../../proto/check.js';
import type { AttachedContainer, Network, Node } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/** Prefix of the hardware addresses that the cluster assigns, to tasks and to the nodes' bridges. */
const CLUSTER_MAC_PREFIX = /^02:(?:42|53):/i;

/**
 * Returns a violation if no correct node could have reported the container. A node's engine only assigns addresses from
 * the node's own range in a network.
 */
export function validateAttachedContainer(
  container: AttachedContainer,
  node: Node,
  view: StoreView,
): FieldViolation | undefined {
  const { network_id, addresses } = container;
  const network = view.networks.get(network_id);
  if (!network) return undefined; // just removed, and the node does not know yet
  const { name, attachable, ingress } = network.spec;
  if (!attachable || ingress) return { field: 'network_id', value: network_id, expected: 'an attachable network' };
  const range = findNodeRange(node, network_id);
  if (!range) return undefined; // the node had a range, or will soon learn that it has none
  const outside = addresses.find((text) => {
    const address = parseIpAddress(text);
    return address?.family !== 6 && !(address && blockContains(range, address));
  });
  if (outside === undefined) return undefined;
  return { field: 'addresses', value: outside, expected: `an address of this node's range in network ${name}` };
}

/**
 * Returns the node's reported containers that may be announced to other nodes. Drops containers that the node's engine
 * lets a user create but that would harm others, such as a container with a task's hardware address. Depends only on
 * the node and its networks.
 */
export function listValidAttachedContainers(node: Node, view: StoreView): AttachedContainer[] {
  const taken = new Set<string>();
  return node.attached.flatMap((container) => {
    const { network_id, container_id, addresses, aliases } = container;
    const network = view.networks.get(network_id);
    const isPlausible = network && findNodeRange(node, network_id) && !validateAttachedContainer(container, node, view);
    if (!isPlausible || !hasOwnAddresses(container, network)) return [];
    const keys = [container_id, ...addresses].map((key) => `${network_id} ${key}`);
    if (keys.some((key) => taken.has(key))) return [];
    for (const key of keys) taken.add(key);
    return [{ ...container, aliases: aliases.filter(isValidAlias).slice(0, limits.network_aliases_max) }];
  });
}

/** Returns the address range that the node's engine may assign to standalone containers. */
function findNodeRange(node: Node, networkId: string): IpBlock | undefined {
  const cidr = node.attachments.find(({ network_id }) => network_id === networkId)?.addresses[0];
  const parsed = cidr === undefined ? undefined : parseCidr(cidr);
  return parsed && toIpBlock(parsed);
}

/**
 * Whether the container's addresses cannot belong to anything else, judging by the network alone. `hardwareAddress` is
 * a validator, which returns a violation for an invalid address.
 */
function hasOwnAddresses({ mac, addresses }: AttachedContainer, { state }: Network): boolean {
  const ipv4 = addresses.find((address) => !address.includes(':'));
  if (ipv4 === undefined || hardwareAddress(mac, 'mac')) return false;
  if (CLUSTER_MAC_PREFIX.test(mac) && mac.toLowerCase() !== computeContainerMac(ipv4)) return false;
  const blocks = (state?.ipam ?? []).flatMap(({ subnet }) => parseBlock(subnet) ?? []);
  const gateways = (state?.ipam ?? []).map(({ gateway }) => parseIpAddress(gateway)?.value);
  return addresses.every((text) => {
    const address = parseIpAddress(text);
    return address && blocks.some((block) => blockContains(block, address)) && !gateways.includes(address.value);
  });
}

/**
 * Decides which reported containers are stored. Rejects a container with the hardware or IPv6 address of another node's
 * container, or with the IPv6 address of a task. Collecting the addresses is slow, so one instance serves all reports
 * of a transaction (at most one per node).
 */
export class AttachedContainerFilter {
  readonly #view: StoreView;
  /** How many containers and tasks use each address, or undefined until first needed. */
  #useCounts: Map<string, number> | undefined;
  #hasTaskAddresses = false;

  constructor(view: StoreView) {
    this.#view = view;
  }
  /**
   * Returns the containers to store for the node, and marks their addresses as used, so that later calls reject them
   * for other nodes.
   */
  accept(node: Node, reported: AttachedContainer[]): AttachedContainer[] {
    if (reported.length === 0 && node.attached.length === 0) return reported;
    const useCounts = (this.#useCounts ??= this.#countNodeAddresses());
    // A user of the engine may choose any IPv6 address, including that of a task.
    if (!this.#hasTaskAddresses && reported.some(({ addresses }) => addresses.some(isIpv6)))
      this.#addTaskAddresses(useCounts);
    for (const key of node.attached.flatMap(listAddressKeys)) adjustCount(useCounts, key, -1);
    const accepted = reported.filter((container) => listAddressKeys(container).every((key) => !useCounts.get(key)));
    for (const key of accepted.flatMap(listAddressKeys)) adjustCount(useCounts, key, 1);
    return accepted;
  }
  #countNodeAddresses(): Map<string, number> {
    const useCounts = new Map<string, number>();
    for (const { attached } of this.#view.nodes.values())
      for (const key of attached.flatMap(listAddressKeys)) adjustCount(useCounts, key, 1);
    return useCounts;
  }
  #addTaskAddresses(useCounts: Map<string, number>): void {
    this.#hasTaskAddresses = true;
    for (const task of this.#view.tasks.values())
      for (const { network_id, addresses } of task.networks)
        for (const cidr of addresses.filter(isIpv6)) adjustCount(useCounts, `${network_id} ${cidr.split('/')[0]}`, 1);
  }
}

const adjustCount = (useCounts: Map<string, number>, key: string, change: number): unknown =>
  useCounts.set(key, (useCounts.get(key) ?? 0) + change);

/** Returns a key for each address that another node's container could also have, in the allocator's canonical form. */
const listAddressKeys = ({ network_id, mac, addresses }: AttachedContainer): string[] =>
  [mac.toLowerCase(), ...addresses.filter(isIpv6).map(canonicalizeAddress)].map(
    (address) => `${network_id} ${address}`,
  );

const isIpv6 = (address: string): boolean => address.includes(':');
