/**
 * The public addresses at which visitors reach the nodes' reverse proxies, and which of them work. The leader publishes
 * the working addresses in DNS.
 */
import { computeBackoffDelay } from '../../lib/backoff.js';
import { parseTime, type Millis } from '../../lib/clock.js';
import { blockContains, formatIpAddress, parseIpAddress, parseBlock } from '../../lib/ip.js';
import { limits } from '../../lib/limits.js';
import type { DnsAddress } from '../../proto/gen/swarm/v1/DnsAddress.js';
import type { Node } from '../../proto/types.js';
import { isAwayForReboot } from '../node/reboot.js';
import { runsProxy } from '../route/settings.js';

/**
 * The node label that lists a node's public addresses, separated by commas, e.g. for a node behind NAT or with IPv6.
 * The value "none" means that the node has no public address.
 */
export const ADDRESS_LABEL = 'swarm-ts.public-address';

const PRIVATE_BLOCKS = [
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
  const address = parseIpAddress(text);
  privateBlocks ??= PRIVATE_BLOCKS.map(parseBlock);
  return privateBlocks.some((block) => block && address && blockContains(block, address));
}

/** Returns undefined if any part of the text is not an IP address. */
export function parseAddresses(text: string): string[] | undefined {
  if (text.trim().toLowerCase() === 'none') return [];
  const parts = text.split(/[\s,]+/).filter(Boolean);
  const addresses = parts.flatMap((part) => parseIpAddress(part) ?? []).filter(({ value }) => value !== 0n);
  return addresses.length === parts.length ? [...new Set(addresses.map(formatIpAddress))] : undefined;
}

const getAddressLabel = ({ spec }: Node): string => spec.labels[ADDRESS_LABEL]?.trim() ?? '';

export const listPublicAddresses = (node: Node): string[] =>
  parseAddresses(getAddressLabel(node) || node.status.addr) ?? [];

/** `leaving`: the address is out of service for a reason other than a failure, e.g. a planned reboot. */
export type AddressHealth = 'working' | 'leaving' | 'failing';

/** A node that runs a proxy, with its public addresses. */
export interface ProxyNodeAddresses {
  node: Node;
  addresses: string[];
  /** Whether the node's addresses work. */
  health: AddressHealth;
  /** Why the node is not `working`, for users. */
  reason: string;
}

/** Returns an entry for each node that runs a proxy. */
export function listProxyNodeAddresses(nodes: Iterable<Node>): ProxyNodeAddresses[] {
  const proxyNodes = [...nodes].filter(runsProxy).map((node) => ({ node, addresses: listPublicAddresses(node) }));
  const hasPublicNodes = proxyNodes.some(({ addresses }) => !addresses.every(isPrivateAddress));
  return proxyNodes.map((proxyNode) => ({ ...proxyNode, ...assessProxyNode(proxyNode, hasPublicNodes) }));
}

function assessProxyNode({ node, addresses }: Pick<ProxyNodeAddresses, 'node' | 'addresses'>, hasPublicNodes: boolean) {
  const toResult = (health: AddressHealth, reason: string) => ({ health, reason });
  if (addresses.length === 0) return toResult('leaving', `its label ${ADDRESS_LABEL} names no address`);
  // Other nodes have public addresses, and visitors from the internet could not reach this node.
  if (hasPublicNodes && getAddressLabel(node) === '' && addresses.every(isPrivateAddress))
    return toResult('leaving', `its address is private. Name its public one with the label ${ADDRESS_LABEL}`);
  if (isAwayForReboot(node)) return toResult('leaving', 'it reboots');
  if (node.status.state === 'down') return toResult('failing', 'it is down');
  return node.description?.proxy?.state === 'serving'
    ? toResult('working', '')
    : toResult('failing', 'its proxy does not serve');
}

const WORST_TO_BEST: readonly AddressHealth[] = ['failing', 'leaving', 'working'];

/**
 * Returns the health of each address. Nodes behind one router share an address, which gets the best health among them.
 */
export function computeAddressHealth(nodes: Iterable<Node>): Map<string, AddressHealth> {
  const proxyNodes = listProxyNodeAddresses(nodes).sort(
    (a, b) => WORST_TO_BEST.indexOf(a.health) - WORST_TO_BEST.indexOf(b.health),
  );
  return new Map(proxyNodes.flatMap(({ addresses, health }) => addresses.map((address) => [address, health] as const)));
}

export const listPublishedAddresses = (addresses: readonly DnsAddress[]): string[] =>
  addresses.filter((entry) => entry.is_published).map((entry) => entry.address);

/**
 * Returns the time from which an address that has failed may be published again. The delay grows with each failure.
 * `lapses` counts how often the address was taken out of DNS for a failure, and `lapsed_at` is the last time.
 */
export const computeRepublishTime = ({ lapsed_at, lapses }: DnsAddress): Millis =>
  lapses === 0
    ? -Infinity
    : parseTime(lapsed_at) + computeBackoffDelay(lapses, limits.dns_hold_ms, limits.dns_hold_ms_max);
