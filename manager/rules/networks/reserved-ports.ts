/** Returns the UDP port that carries the traffic of overlay networks. */
import { DATA_PATH_PORT_DEFAULT, encryptionOf, wireguardPortOf } from '../../../model/network/encryption.js';
import { isEncrypted } from '../../../model/network/needs.js';
import { listenersOfManagers } from '../../../model/node/listeners.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import type { StoreView } from '../../store/types.js';

export const dataPathPortOf = (view: StoreView): number => view.cluster()?.data_path_port || DATA_PATH_PORT_DEFAULT;

export const needsWireguard = (view: StoreView): boolean =>
  encryptionOf(view.cluster()) !== 'off' || [...view.networks.values()].some(isEncrypted);

/**
 * Returns the purpose of each reserved port, by keys such as "tcp/2377". `publishAddress` is the address at which a
 * service would publish, or "" for all addresses.
 */
export function reservedPorts(view: StoreView, at = ''): Map<string, string> {
  const ofNetworks = dataPathPortOf(view);
  const uses = new Map([[`udp/${ofNetworks}`, 'packets of networks between the nodes']]);
  if (needsWireguard(view))
    uses.set(`udp/${wireguardPortOf(ofNetworks)}`, 'packets of encrypted networks between the nodes');
  for (const { flag, address, port } of listenersOfManagers(view.nodes.values()))
    if (at === '' || address === '' || address === at) uses.set(`tcp/${port}`, `${flag} of a manager`);
  for (const { manager_status } of view.nodes.values())
    if (manager_status?.addr) uses.set(`tcp/${parseAddr(manager_status.addr).port}`, 'the managers');
  return uses;
}
