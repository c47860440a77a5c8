/** Names of our devices and networks in the kernel and in the engine. */
import { INGRESS_ENGINE_NAME } from '../../engine/overlays.js';
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';

/**
 * The kernel allows 15 characters, and these names have 13 at most. The VNI is unique in the cluster, so no two
 * networks of a node share it.
 */
export const getBridgeName = (vni: number): string => `sw-${formatVni(vni)}`;
export const getVxlanName = (vni: number): string => `vx-${formatVni(vni)}`;
/**
 * The second VXLAN device of a network that uses both plain VXLAN and WireGuard. This device sends through WireGuard.
 */
export const getTunnelVxlanName = (vni: number): string => `vw-${formatVni(vni)}`;
/**
 * Each network has a veth pair that feeds ICMP "packet too big" errors back into its bridge. One end is a port of the
 * bridge (the "error port"). The errors are sent into the other end (the "error inlet").
 */
export const getErrorPortName = (vni: number): string => `icmp-${formatVni(vni)}`;
export const getErrorInletName = (vni: number): string => `${ERROR_INLET_PREFIX}${formatVni(vni)}`;
export const ERROR_INLET_PREFIX = 'icmpin-';

/** Four digits at least: shorter names, such as vx-100, belong to other programs. */
const formatVni = (vni: number): string => vni.toString(16).padStart(4, '0');

/** The device for all encrypted traffic of this node (model/network/encryption.ts). */
export const WIREGUARD_DEVICE = 'wg-swarm';

/**
 * Returns the VNI in the name of one of our devices. Undefined for other devices, such as vx-100, and for an error
 * inlet, which needs no tracking because it exists only together with its error port.
 */
export function parseDeviceVni(device: string): number | undefined {
  const digits = /^(?:sw|vx|vw|icmp)-([0-9a-f]{4,6})$/.exec(device)?.[1] ?? '';
  const vni = parseInt(digits, 16);
  return vni > 0 && digits === formatVni(vni) ? vni : undefined;
}

export const isVxlan = (device: string): boolean => /^v[xw]-/.test(device) && parseDeviceVni(device) !== undefined;

/** Whether the device is one of ours. */
export const isOwnDevice = (device: string): boolean =>
  device === WIREGUARD_DEVICE || parseDeviceVni(device) !== undefined;

export const BRIDGE_OPTION = 'com.docker.network.bridge.name';

/**
 * Returns the name under which the engine knows an overlay network. `extension` is set for an additional ingress
 * network, which provides more addresses than the first one has.
 */
export function getEngineNetworkName({
  name,
  ingress,
  extension,
}: Pick<NodeNetwork, 'name' | 'ingress' | 'extension'>): string {
  if (!ingress) return name;
  return extension ? `${INGRESS_ENGINE_NAME}.${name}` : INGRESS_ENGINE_NAME;
}
