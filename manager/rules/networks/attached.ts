/**
 * Validates what nodes report about standalone containers (started with `docker run`) in attachable networks. Only the
 * node knows its containers. Without these checks, a node could join any network, or take over another container's
 * address. Pure.
 */
import {
  blockOf,
  canonicalAddress,
  contains,
  parseAddress,
  parseBlock,
  parseCidr,
  type Block,
} from '../../../lib/ip.js';
import { limits } from '../../../lib/limits.js';
import { macOf } from '../../../model/network/facts.js';
import { isAlias } from '../../../model/service/names-and-paths.js';
import { hardwareAddress, type Fault } from '../../../proto/check.js';
import type { AttachedContainer, Network, Node } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/** Prefix of the hardware addresses that the cluster assigns, to tasks and to the nodes' bridges. */
const OF_THE_CLUSTER = /^02:(?:42|53):/i;

/**
 * Returns a fault if no correct node could have reported the container. A node's engine only assigns addresses from the
 * node's own range in a network.
 */
export function attachedFault(container: AttachedContainer, node: Node, view: StoreView): Fault | undefined {
  const { network_id, addresses } = container;
  const network = view.networks.get(network_id);
  if (!network) return undefined; // just removed, and the node does not know yet
  const { name, attachable, ingress } = network.spec;
  if (!attachable || ingress) return { field: 'network_id', value: network_id, expected: 'an attachable network' };
  const range = rangeOf(node, network_id);
  if (!range) return undefined; // the node had a range, or will soon learn that it has none
  const outside = addresses.find((text) => {
    const address = parseAddress(text);
    return address?.family !== 6 && !(address && contains(range, address));
  });
  if (outside === undefined) return undefined;
  return { field: 'addresses', value: outside, expected: `an address of this node's range in network ${name}` };
}

/**
 * Returns the node's reported containers that may be announced to other nodes. Drops containers that the node's engine
 * lets a user create but that would harm others, such as a container with a task's hardware address. Depends only on
 * the node and its networks.
 */
export function attachedOf(node: Node, view: StoreView): AttachedContainer[] {
  const taken = new Set<string>();
  return node.attached.flatMap((container) => {
    const { network_id, container_id, addresses, aliases } = container;
    const network = view.networks.get(network_id);
    const isPossible = network && rangeOf(node, network_id) && !attachedFault(container, node, view);
    if (!isPossible || !isDistinct(container, network)) return [];
    const places = [container_id, ...addresses].map((place) => `${network_id} ${place}`);
    if (places.some((place) => taken.has(place))) return [];
    for (const place of places) taken.add(place);
    return [{ ...container, aliases: aliases.filter(isAlias).slice(0, limits.network_aliases_max) }];
  });
}

/** Returns the address range that the node's engine may assign to standalone containers. */
function rangeOf(node: Node, networkId: string): Block | undefined {
  const given = node.attachments.find(({ network_id }) => network_id === networkId)?.addresses[0];
  const parsed = given === undefined ? undefined : parseCidr(given);
  return parsed && blockOf(parsed);
}

/** Whether the container's addresses cannot belong to anything else, judging by the network alone. */
function isDistinct({ mac, addresses }: AttachedContainer, { state }: Network): boolean {
  const ipv4 = addresses.find((address) => !address.includes(':'));
  if (ipv4 === undefined || hardwareAddress(mac, 'mac')) return false;
  if (OF_THE_CLUSTER.test(mac) && mac.toLowerCase() !== macOf(ipv4)) return false;
  const blocks = (state?.ipam ?? []).flatMap(({ subnet }) => parseBlock(subnet) ?? []);
  const gateways = (state?.ipam ?? []).map(({ gateway }) => parseAddress(gateway)?.value);
  return addresses.every((text) => {
    const address = parseAddress(text);
    return address && blocks.some((block) => contains(block, address)) && !gateways.includes(address.value);
  });
}

/**
 * Decides which reported containers are stored. Rejects a container with the hardware or IPv6 address of another node's
 * container, or with the IPv6 address of a task. Collecting the addresses is slow, so one instance serves all reports
 * of a transaction (at most one per node).
 */
export class AttachedFilter {
  readonly #view: StoreView;
  /** How many containers and tasks use each address, or undefined until first needed. */
  #holders: Map<string, number> | undefined;
  #hasTasks = false;

  constructor(view: StoreView) {
    this.#view = view;
  }
  /** Returns the containers to store for the node, and reserves their addresses against the nodes that follow. */
  accept(node: Node, reported: AttachedContainer[]): AttachedContainer[] {
    if (reported.length === 0 && node.attached.length === 0) return reported;
    const holders = (this.#holders ??= this.#holdersOnNodes());
    // A user of the engine may choose any IPv6 address, including that of a task.
    if (!this.#hasTasks && reported.some(({ addresses }) => addresses.some(isIpv6))) this.#addTasks(holders);
    for (const place of node.attached.flatMap(placesOf)) count(holders, place, -1);
    const accepted = reported.filter((container) => placesOf(container).every((place) => !holders.get(place)));
    for (const place of accepted.flatMap(placesOf)) count(holders, place, 1);
    return accepted;
  }
  #holdersOnNodes(): Map<string, number> {
    const holders = new Map<string, number>();
    for (const { attached } of this.#view.nodes.values())
      for (const place of attached.flatMap(placesOf)) count(holders, place, 1);
    return holders;
  }
  #addTasks(holders: Map<string, number>): void {
    this.#hasTasks = true;
    for (const task of this.#view.tasks.values())
      for (const { network_id, addresses } of task.networks)
        for (const cidr of addresses.filter(isIpv6)) count(holders, `${network_id} ${cidr.split('/')[0]}`, 1);
  }
}

const count = (holders: Map<string, number>, place: string, change: number): unknown =>
  holders.set(place, (holders.get(place) ?? 0) + change);

/** Returns a key for each address that another node's container could also have, in the allocator's canonical form. */
const placesOf = ({ network_id, mac, addresses }: AttachedContainer): string[] =>
  [mac.toLowerCase(), ...addresses.filter(isIpv6).map(canonicalAddress)].map((address) => `${network_id} ${address}`);

const isIpv6 = (address: string): boolean => address.includes(':');
