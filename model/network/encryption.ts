/**
 * Encryption between nodes: of all networks, by the swarm's setting, or of single networks (`--opt encrypted`). Each
 * node has one WireGuard device (the tunnel), through which VXLAN packets travel. A node's address in the tunnel is
 * derived from its key. The address is link-local, so a packet to it never leaves through another device, even if the
 * WireGuard device is missing. Pure.
 */
import { createHash } from 'node:crypto';
import { canonicalizeAddress } from '../../lib/ip.js';
import type { NetworkPeer } from '../../proto/gen/swarm/v1/NetworkPeer.js';
import type { NodeDescription } from '../../proto/gen/swarm/v1/NodeDescription.js';
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import type { Cluster, ClusterSpec, Node } from '../../proto/types.js';
import { NETWORK_OPTIONS } from './options.js';
import { isLoopback } from './reach.js';

/**
 * The swarm's setting. `required`, the default, encrypts all networks. With `on`, two nodes that have never had a
 * tunnel may use plain VXLAN. `off` encrypts only networks with `--opt encrypted`.
 */
export const ENCRYPTION_MODES = ['required', 'on', 'off'] as const;
export type EncryptionMode = (typeof ENCRYPTION_MODES)[number];
export type EncryptionState = NetworkPeer['encryption'];

/** A swarm has no setting only until its upgrade ends (manager/cluster/features/encryption.ts). */
export const toEncryptionMode = (stored: ClusterSpec['network_encryption'] = 'unset'): EncryptionMode =>
  stored === 'unset' ? 'off' : stored;
export const getClusterEncryptionMode = (cluster: Pick<Cluster, 'spec'> | undefined): EncryptionMode =>
  toEncryptionMode(cluster?.spec.network_encryption);

/** Returns the mode that nodes apply. A single node sends nothing to others, so it also works without WireGuard. */
export function getEffectiveEncryptionMode(
  cluster: Pick<Cluster, 'spec'> | undefined,
  nodeCount: number,
): EncryptionMode {
  const mode = getClusterEncryptionMode(cluster);
  return mode === 'required' && nodeCount < 2 ? 'on' : mode;
}

/** Any value enables encryption, as in Docker. */
export const isEncrypted = ({ options }: { options: Readonly<Record<string, string>> }): boolean =>
  Object.hasOwn(options, NETWORK_OPTIONS.encrypted);

/** Whether each pair of nodes chooses between the tunnel and plain VXLAN for this network. */
export const hasBothTransports = (network: NodeNetwork): boolean =>
  !isEncrypted(network) && toEncryptionMode(network.encryption) !== 'off';
export const usesTunnel = (network: NodeNetwork): boolean => isEncrypted(network) || hasBothTransports(network);

/**
 * Returns whether the node can use the tunnel, as its peers should see it: `ready`, `unable`, or `idle`. A node is
 * `idle` if it has not set up its tunnel, needs none, or is down. Peers wait for a node that is `idle`.
 */
export function getEncryptionState({ description, status }: Node): EncryptionState {
  if (!description) return 'idle';
  const state = description.encryption?.state ?? 'unable';
  return state === 'ready' && status.state === 'down' ? 'idle' : state;
}

/** Returns why the node cannot encrypt, or undefined if it can. */
export const findEncryptionProblem = (node: Node): string | undefined =>
  getEncryptionState(node) === 'unable'
    ? (node.description?.encryption?.problem ?? 'it has not reported whether it can')
    : undefined;

/** Whether managers see the node at an address that it does not have. */
export function isBehindNat({ description, status: { addr } }: Node): boolean {
  if (!description?.data_path_addr || addr === '' || isLoopback(addr)) return false;
  return addr !== description.data_path_addr && !description.encryption?.addresses.includes(addr);
}

/** Whether new tasks in encrypted networks can start on a node with this description. */
export const canEncrypt = (
  description: Pick<NodeDescription, 'wireguard_key' | 'encryption_problem'> | null | undefined,
): boolean => !!description?.wireguard_key && !description.encryption_problem;

/** UDP port of VXLAN (RFC 7348, section 8; Docker reference, `swarm init --data-path-port`). */
export const DATA_PATH_PORT_DEFAULT = 4789;
/** WireGuard uses the next UDP port after that of VXLAN. */
export const getWireguardPort = (dataPathPort: number): number => dataPathPort + 1;

/** Returns the address that the node with this public key has in the tunnel. */
export function computeTunnelAddress(key: string): string {
  const digits = createHash('sha256').update(key).digest('hex').slice(0, 16);
  return canonicalizeAddress(`fe80::${(digits.match(/.{4}/g) ?? []).join(':')}`);
}

/** Returns the peer's address in the tunnel, or undefined if it has none. */
export const getPeerTunnelAddress = ({ wireguard_key: key }: Pick<NetworkPeer, 'wireguard_key'>): string | undefined =>
  key === '' ? undefined : computeTunnelAddress(key);

/**
 * Returns the address to which VXLAN packets of this network are sent for the peer, ignoring the swarm-wide setting.
 * Returns undefined if the network is encrypted, and the peer has no key.
 */
export const getPeerVxlanAddress = (
  network: { options: Readonly<Record<string, string>> },
  peer: Pick<NetworkPeer, 'addr' | 'wireguard_key'>,
): string | undefined => (isEncrypted(network) ? getPeerTunnelAddress(peer) : peer.addr);
