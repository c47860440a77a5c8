/**
 * Derives the state of this node's end of the WireGuard tunnels from its devices: `idle` if encryption is off, `unable`
 * if it cannot encrypt (`problem` says why), or `ready`. A ready node lists the addresses at which its peers can try to
 * reach it. Pure.
 *
 * While the swarm encrypts all networks, a network may have two VXLAN devices (`hasBothTransports`): a plain one, and
 * one that sends through the tunnel.
 */
import { stripPrefixLength } from '../../../lib/ip.js';
import { limits } from '../../../lib/limits.js';
import { hasBothTransports, toEncryptionMode } from '../../../model/network/encryption.js';
import { isContainerInterface, isValidHostAddress } from '../../../model/network/reach.js';
import type { EncryptionStatus } from '../../../proto/gen/swarm/v1/EncryptionStatus.js';
import type { NodeNetwork } from '../../../proto/gen/swarm/v1/NodeNetwork.js';
import { getTunnelVxlanName, getVxlanName } from '../../../host/network/device-names.js';
import type { LocalNetworkInfo } from '../plan-devices.js';
import type { HostDevice } from '../readback.js';

/**
 * Omits the fields about other nodes: those reached without encryption (`plain_peers`), or at an alternative address
 * (`detours`).
 */
export type LocalTunnelStatus = Omit<EncryptionStatus, 'plain_peers' | 'detours'>;

export const IDLE_TUNNEL_STATUS: LocalTunnelStatus = { state: 'idle', problem: '', addresses: [] };

export function computeLocalTunnelStatus(
  desired: readonly NodeNetwork[],
  devices: readonly HostDevice[],
  { tunnel, local: ownHostAddress }: LocalNetworkInfo,
): LocalTunnelStatus {
  if (desired.every(({ encryption }) => toEncryptionMode(encryption) === 'off')) return IDLE_TUNNEL_STATUS;
  if ('problem' in tunnel) return { ...IDLE_TUNNEL_STATUS, state: 'unable', problem: tunnel.problem };
  const upDevices = new Set(devices.filter(({ isUp }) => isUp).map(({ name }) => name));
  const networkWithoutTunnelDevice = desired
    .filter(hasBothTransports)
    .find(({ vni }) => upDevices.has(getVxlanName(vni)) && !upDevices.has(getTunnelVxlanName(vni)));
  if (networkWithoutTunnelDevice)
    return {
      ...IDLE_TUNNEL_STATUS,
      state: 'unable',
      problem: `cannot connect the network ${networkWithoutTunnelDevice.name} to the tunnel`,
    };
  const addresses = devices
    .filter(({ name, isUp }) => isUp && !isContainerInterface(name))
    .flatMap((device) => device.addresses.map(stripPrefixLength))
    .filter((address) => isValidHostAddress(address) && address.includes(':') === ownHostAddress.includes(':'));
  return { state: 'ready', problem: '', addresses: addresses.slice(0, limits.tunnel_addresses_max) };
}
