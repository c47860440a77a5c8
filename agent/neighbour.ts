/**
 * Makes the kernel resolve the MAC address of an unreachable neighbour sooner. By itself, the kernel sends one ARP
 * request a second (the rate that RFC 1122, 2.3.2.1, recommends), however many packets wait. While tasks keep sending
 * to an unreachable node, the kernel keeps this rate, and notices a repaired connection up to a second late.
 */
import { isIP } from 'node:net';
import { ignoreSwarmError } from '../lib/errors.js';
import { parseAddr } from '../proto/rpc/address.js';
import type { CommandRunner } from './network/commands.js';

/**
 * Deletes the kernel's entry for this address if it is incomplete. The next packet then sends a new request. `addr`:
 * host:port. Ignores errors of the command.
 */
export async function flushNeighbour(commands: CommandRunner, addr: string): Promise<void> {
  const { host } = parseAddr(addr);
  if (isIP(host) === 0) return;
  await commands.run(['ip', 'neigh', 'flush', 'to', host, 'nud', 'incomplete']).catch(ignoreSwarmError);
}
