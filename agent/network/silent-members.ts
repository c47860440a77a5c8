/**
 * Finds members that answer no encrypted packet. A firewall may block the port, from the start or later. WireGuard
 * reports only how many bytes it has received, and sends little by itself. So each member gets a datagram that its
 * table refuses (chain `decrypted`), and any received byte counts as an answer.
 */
import { createSocket } from 'node:dgram';
import type { Clock, Millis } from '../../lib/clock.js';
import { isEncrypted, tunnelAddressOf } from '../../model/network/encryption.js';
import type { NetworkRecords } from '../../model/network/facts.js';
import { pause } from '../pause.js';
import { output, type Commands } from './commands.js';
import { WIREGUARD } from './names-of-devices.js';
import { readTunnel, type TunnelState } from './wireguard.js';

/** A member of an earlier version does not refuse the datagram. There, WireGuard itself answers after ten seconds. */
const PATIENCE: Millis = 11_000;
const PAUSE: { first: Millis; most: Millis } = { first: 20, most: 1_000 };
/** The discard port. By RFC 863, nothing answers there. */
const DISCARD = 9;

export interface SilentMembersOptions {
  commands: Commands;
  clock: Clock;
  /** Sends a datagram to each of these addresses within the tunnel. */
  probe: (addresses: readonly string[]) => void;
  signal: AbortSignal;
}

/**
 * Returns the addresses of silent members. Asks only those that certainly use the tunnel, because tasks in an encrypted
 * network run there.
 */
export async function silentMembers(records: NetworkRecords, options: SilentMembersOptions): Promise<string[]> {
  const { commands, clock, probe, signal } = options;
  const received = async (): Promise<TunnelState['peers']> =>
    readTunnel(await output(commands, ['wg', 'show', WIREGUARD, 'dump'])).peers;
  const before = await received();
  const waiting = new Map([...members(records)].filter(([key]) => before.has(key)));
  const begun = clock.monotonic();
  for (let wait = PAUSE.first; waiting.size > 0; wait = Math.min(2 * wait, PAUSE.most)) {
    probe([...waiting.keys()].map(tunnelAddressOf));
    const now = await received();
    for (const key of waiting.keys()) if (now.get(key)?.received !== before.get(key)?.received) waiting.delete(key);
    if (waiting.size === 0 || signal.aborted || clock.monotonic() - begun >= PATIENCE) break;
    await pause(clock, wait, signal);
  }
  return [...waiting.values()];
}

/** Returns the addresses of these members, by their keys. */
function members({ networks, endpoints, peers }: NetworkRecords): Map<string, string> {
  const found = new Map<string, string>();
  for (const { serving, network_id, node_id } of endpoints.values()) {
    const network = networks.get(network_id);
    const peer = peers.get(node_id);
    if (serving && network && isEncrypted(network) && peer && peer.wireguard_key !== '')
      found.set(peer.wireguard_key, peer.addr);
  }
  return found;
}

/** Ignores errors: a member that gets no datagram does not answer either. */
export function probeByUdp(addresses: readonly string[]): void {
  const socket = createSocket('udp6');
  socket.on('error', () => undefined); // a refusal, which is an answer
  let left = addresses.length;
  const sent = (): void => {
    if (--left === 0) socket.close();
  };
  for (const address of addresses) socket.send('?', DISCARD, `${address}%${WIREGUARD}`, sent);
}
