/**
 * The public addresses at which visitors reach the nodes' reverse proxies, and which of them work. The leader publishes
 * the working addresses in DNS.
 */
import { delayAfter } from '../../lib/backoff.js';
import { parseTime, type Millis } from '../../lib/clock.js';
import { contains, formatAddress, parseAddress, parseBlock } from '../../lib/ip.js';
import { limits } from '../../lib/limits.js';
import type { DnsAddress } from '../../proto/gen/swarm/v1/DnsAddress.js';
import type { Node } from '../../proto/types.js';
import { isLeaving } from '../node/reboot.js';
import { runsProxy } from '../route/settings.js';

/**
 * The node label that lists a node's public addresses, separated by commas, e.g. for a node behind NAT or with IPv6.
 * The value "none" means that the node has no public address.
 */
export const ADDRESS_LABEL = 'swarm-ts.public-address';

const PRIVATE = [
  '10.0.0.0/8',
  '100.64.0.0/10',
  '127.0.0.0/8',
  '172.16.0.0/12',
  '192.168.0.0/16',
  'fc00::/7',
  '::1/128',
];
let privateBlocks: ReturnType<typeof parseBlock>[] | undefined;

export function isPrivateAddress(text: string): boolean {
  const address = parseAddress(text);
  privateBlocks ??= PRIVATE.map(parseBlock);
  return privateBlocks.some((block) => block && address && contains(block, address));
}

/** Returns undefined if any part of the text is not an IP address. */
export function parseAddresses(text: string): string[] | undefined {
  if (text.trim().toLowerCase() === 'none') return [];
  const parts = text.split(/[\s,]+/).filter(Boolean);
  const addresses = parts.flatMap((part) => parseAddress(part) ?? []).filter(({ value }) => value !== 0n);
  return addresses.length === parts.length ? [...new Set(addresses.map(formatAddress))] : undefined;
}

const labelOf = ({ spec }: Node): string => spec.labels[ADDRESS_LABEL]?.trim() ?? '';

export const addressesOf = (node: Node): string[] => parseAddresses(labelOf(node) || node.status.addr) ?? [];

/** `leaving`: the address is out of service on purpose, e.g. for a reboot. */
export type Standing = 'working' | 'leaving' | 'failing';

/** A node that runs a proxy, with its public addresses. */
export interface Offer {
  node: Node;
  addresses: string[];
  standing: Standing;
  /** Why the node is not `working`, for users. */
  obstacle: string;
}

/** Returns an entry for each node that runs a proxy. */
export function offersOf(nodes: Iterable<Node>): Offer[] {
  const all = [...nodes].filter(runsProxy).map((node) => ({ node, addresses: addressesOf(node) }));
  const isPublic = all.some(({ addresses }) => !addresses.every(isPrivateAddress));
  return all.map((offer) => ({ ...offer, ...judge(offer, isPublic) }));
}

function judge({ node, addresses }: Pick<Offer, 'node' | 'addresses'>, isPublic: boolean) {
  const is = (standing: Standing, obstacle: string) => ({ standing, obstacle });
  if (addresses.length === 0) return is('leaving', `its label ${ADDRESS_LABEL} names no address`);
  // Other nodes have public addresses, and visitors from the internet could not reach this node.
  if (isPublic && labelOf(node) === '' && addresses.every(isPrivateAddress))
    return is('leaving', `its address is private. Name its public one with the label ${ADDRESS_LABEL}`);
  if (isLeaving(node)) return is('leaving', 'it reboots');
  if (node.status.state === 'down') return is('failing', 'it is down');
  return node.description?.proxy?.state === 'serving' ? is('working', '') : is('failing', 'its proxy does not serve');
}

const RANK: readonly Standing[] = ['failing', 'leaving', 'working'];

/**
 * Returns the health of each address. Nodes behind one router share an address, which gets the best health among them.
 */
export function standingsOf(nodes: Iterable<Node>): Map<string, Standing> {
  const offers = offersOf(nodes).sort((a, b) => RANK.indexOf(a.standing) - RANK.indexOf(b.standing));
  return new Map(offers.flatMap(({ addresses, standing }) => addresses.map((address) => [address, standing] as const)));
}

export const publishedIn = (pool: readonly DnsAddress[]): string[] =>
  pool.filter((one) => one.is_published).map((one) => one.address);

/** Returns the time from which an address that has failed may be published again. The delay grows with each failure. */
export const holdEnd = ({ lapsed_at, lapses }: DnsAddress): Millis =>
  lapses === 0 ? -Infinity : parseTime(lapsed_at) + delayAfter(lapses, limits.dns_hold_ms, limits.dns_hold_ms_max);
