/**
 * Derives the state of this node's end of the WireGuard tunnels from its devices: `idle` if encryption is off, `unable`
 * with a problem, or `ready` with the addresses at which peers can try to reach the node. Pure.
 */
import { addressPart } from '../../../lib/ip.js';
import { limits } from '../../../lib/limits.js';
import { hasBothTransports, modeOf } from '../../../model/network/encryption.js';
import { isContainerInterface, isOfHost } from '../../../model/network/reach.js';
import type { EncryptionStatus } from '../../../proto/gen/swarm/v1/EncryptionStatus.js';
import type { NodeNetwork } from '../../../proto/gen/swarm/v1/NodeNetwork.js';
import { tunneledOf, vxlanOf } from '../../../host/network/names-of-devices.js';
import type { Here } from '../plan-devices.js';
import type { Device } from '../readback.js';

export type OwnEnd = Omit<EncryptionStatus, 'plain_peers' | 'detours'>;

export const IDLE: OwnEnd = { state: 'idle', problem: '', addresses: [] };

export function ownEndOf(wanted: readonly NodeNetwork[], devices: readonly Device[], { tunnel, local }: Here): OwnEnd {
  if (wanted.every(({ encryption }) => modeOf(encryption) === 'off')) return IDLE;
  if ('problem' in tunnel) return { ...IDLE, state: 'unable', problem: tunnel.problem };
  const up = new Set(devices.filter(({ isUp }) => isUp).map(({ name }) => name));
  const lacking = wanted.filter(hasBothTransports).find(({ vni }) => up.has(vxlanOf(vni)) && !up.has(tunneledOf(vni)));
  if (lacking) return { ...IDLE, state: 'unable', problem: `cannot connect the network ${lacking.name} to the tunnel` };
  const addresses = devices
    .filter(({ name, isUp }) => isUp && !isContainerInterface(name))
    .flatMap((device) => device.addresses.map(addressPart))
    .filter((address) => isOfHost(address) && address.includes(':') === local.includes(':'));
  return { state: 'ready', problem: '', addresses: addresses.slice(0, limits.tunnel_addresses_max) };
}
