/**
 * The text form in which swarm-ts up to 0.21 exchanges network "facts". A fact is a code with values that describes one
 * part of a node's network state. `swarm network verify` compares a node's actual facts with the expected ones. In the
 * lines, a "member" is another node of the cluster.
 *
 * FROZEN: this is a wire format, although it reads like English. The old versions compare the lines byte by byte, so
 * any change here reports false differences during an upgrade. For the same reason, this file shares no text with
 * others. To reword what users read, edit fact-text.ts.
 */
import type { NetworkFact } from '../../proto/gen/swarm/v1/NetworkFact.js';
import type { NetworkFactFormats } from './facts.js';

const LEGACY_LINES: NetworkFactFormats = {
  network: (name, vni, port, ...subnets) =>
    `network ${name}: VXLAN ${vni} over UDP port ${port}, ${joinSubnets(subnets)}`,
  remote: (network, address, mac, at) => `address ${address} in ${network}: ${mac} at ${at}`,
  misaddressed: (network, address, actualMac, expectedMac) =>
    `address ${address} in ${network}: its container has ${actualMac}, and other nodes send to ${expectedMac}`,
  altered: (table) => `nftables table ${table}: somebody has deleted or changed its rules`,
  diverted: (text, advice) => `host: ${text}. ${advice}`,
  silent: (addr, port, isEncrypted) =>
    `member ${addr}: does not answer ${isEncrypted === 'true' ? 'encrypted' : 'VXLAN'} packets. Check that it is up, and that firewalls open UDP port ${port} between the nodes`,
  black_hole: (addr, arrivingBytes, needed, fittingMtu) =>
    `member ${addr}: packets of ${arrivingBytes} bytes reach it, but those of ${needed} are lost without an error, so large requests hang. Let the path carry them or report its MTU by ICMP, or create the networks with --opt com.docker.network.driver.mtu=${fittingMtu}`,
  member: (addr) => `member ${addr}: may send us VXLAN`,
  tunnel: (addr, key) => `member ${addr}: encrypted networks use its key ${key}`,
  virtual_ip: (network, addr, ...backends) => `virtual address ${addr} in ${network}: ${joinItems(backends)}`,
  port: (key, ...backends) => `published port ${key}: ${joinItems(backends)}`,
  name: (network, name, ...answers) => `name ${name} in ${network}: ${joinItems(answers)}`,
  unused: (record, why) => `not used: ${record}: ${why}`,
};

/** Accepts only facts that this version has created, since it knows no other codes. */
export const toLegacyFactLine = ({ code, values }: NetworkFact): string =>
  LEGACY_LINES[code as keyof NetworkFactFormats](...values);

const joinItems = (items: readonly string[]): string => (items.length === 0 ? 'nothing' : items.join(', '));
/** `values` alternates between a subnet and its gateway. */
const joinSubnets = (values: readonly string[]): string =>
  values.flatMap((subnet, at) => (at % 2 === 0 ? `${subnet} by ${values[at + 1] ?? ''}` : [])).join(', ');
