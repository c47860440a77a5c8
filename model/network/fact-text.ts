/**
 * The sentences that `swarm network verify` prints. A "fact" is one item of a node's network configuration, or one
 * problem with it: a code, with values that are the arguments of the functions below. A "member" is another node, and a
 * "path" is the network path to it. No program compares the sentences, so they may be reworded. Pure.
 */
import type { NetworkFact } from '../../proto/gen/swarm/v1/NetworkFact.js';
import { formatMtuOption, type NetworkFactFormats } from './facts.js';

export const NETWORK_FACT_SENTENCES: NetworkFactFormats = {
  network: (name, vni, port, ...subnets) =>
    `network ${name}: VXLAN ${vni} over UDP port ${port}, ${describeSubnets(subnets)}`,
  remote: (network, address, mac, peerAddress) => `address ${address} in ${network}: ${mac} at ${peerAddress}`,
  misaddressed: (network, address, actualMac, expectedMac) =>
    `address ${address} in ${network}: its container has ${actualMac}, and other nodes send to ${expectedMac}`,
  altered: (table) => `nftables table ${table}: somebody has deleted or changed its rules`,
  diverted: (text, advice) => `host: ${text}. ${advice}`,
  silent: (addr, port, isEncrypted) =>
    `member ${addr}: does not answer ${isEncrypted === 'true' ? 'encrypted' : 'VXLAN'} packets. Check that it is up, and that firewalls open UDP port ${port} between the nodes`,
  black_hole: (addr, arrivingBytes, needed, fittingMtu) =>
    `member ${addr}: packets of ${arrivingBytes} bytes reach it, but those of ${needed} are lost without an error, so large requests hang. Let the path carry them or report its MTU by ICMP, or create the networks with ${formatMtuOption(Number(fittingMtu))}`,
  member: (addr) => `member ${addr}: may send us VXLAN`,
  tunnel: (addr, key) => `member ${addr}: encrypted networks use its key ${key}`,
  virtual_ip: (network, addr, ...backends) => `virtual address ${addr} in ${network}: ${formatList(backends)}`,
  port: (key, ...backends) => `published port ${key}: ${formatList(backends)}`,
  name: (network, name, ...answers) => `name ${name} in ${network}: ${formatList(answers)}`,
  unused: (record, why) => `not used: ${record}: ${why}`,
};

/** A newer node may report a code that this version does not know. Such a code is printed with its raw values. */
export function describeNetworkFact({ code, values }: NetworkFact): string {
  if (!Object.hasOwn(NETWORK_FACT_SENTENCES, code)) return `${code}: ${formatList(values)}`;
  return NETWORK_FACT_SENTENCES[code as keyof NetworkFactFormats](...values);
}

/**
 * Returns a note, which does not count as a difference. `fittingMtu` is the largest network MTU that the path carries.
 */
export const describeNarrowPath = (addr: string, mtu: number, needed: number, fittingMtu: number): string =>
  `member ${addr}: the path to it carries packets of ${mtu} bytes, not ${needed}. TCP adapts, but large UDP datagrams may be lost. Networks with ${formatMtuOption(fittingMtu)} avoid that`;

const formatList = (items: readonly string[]): string => (items.length === 0 ? 'nothing' : items.join(', '));

/** `values`: each subnet, followed by its gateway. */
const describeSubnets = (values: readonly string[]): string =>
  values.flatMap((subnet, index) => (index % 2 === 0 ? `${subnet} by ${values[index + 1] ?? ''}` : [])).join(', ');
