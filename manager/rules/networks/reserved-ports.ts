/** Returns the UDP port that carries the traffic of overlay networks. */
import {
  DATA_PATH_PORT_DEFAULT,
  getClusterEncryptionMode,
  getWireguardPort,
} from '../../../model/network/encryption.js';
import { isNetworkEncrypted } from '../../../model/network/needs.js';
import { listManagerListeners } from '../../../model/node/listeners.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import type { StoreView } from '../../store/types.js';

export const getDataPathPort = (view: StoreView): number => view.cluster()?.data_path_port || DATA_PATH_PORT_DEFAULT;

export const needsWireguard = (view: StoreView): boolean =>
  getClusterEncryptionMode(view.cluster()) !== 'off' || [...view.networks.values()].some(isNetworkEncrypted);

/**
 * Returns the ports that the swarm itself uses, and that services therefore cannot publish. The keys are like
 * "tcp/2377", and each value says what uses the port. `publishAddress` is the address at which a service would publish,
 * or "" for all addresses. A manager's `flag` is the option of swarmd that has opened the port.
 */
export function listReservedPorts(view: StoreView, publishAddress = ''): Map<string, string> {
  const dataPathPort = getDataPathPort(view);
  const descriptionsByPort = new Map([[`udp/${dataPathPort}`, 'packets of networks between the nodes']]);
  if (needsWireguard(view))
    descriptionsByPort.set(`udp/${getWireguardPort(dataPathPort)}`, 'packets of encrypted networks between the nodes');
  for (const { flag, address, port } of listManagerListeners(view.nodes.values()))
    if (publishAddress === '' || address === '' || address === publishAddress)
      descriptionsByPort.set(`tcp/${port}`, `${flag} of a manager`);
  for (const { manager_status } of view.nodes.values())
    if (manager_status?.addr) descriptionsByPort.set(`tcp/${parseAddr(manager_status.addr).port}`, 'the managers');
  return descriptionsByPort;
}
