/** Decides which ports a user with the role `deploy` may publish without an administrator's permission. */
import { getWireguardPort } from '../../../model/network/encryption.js';
import { LOCAL_WEB_UI_PORT } from '../../../model/node/listeners.js';
import { getDataPathPort, listReservedPorts } from '../../rules/networks/reserved-ports.js';
import type { StoreView } from '../../store/types.js';

/**
 * Whether the port is reserved for the host's own services, such as its SSH server. Publishing it would divert their
 * connections to the tasks, on every node.
 */
export const isSystemPort = (port: number): boolean => port < 1024 && port !== 80 && port !== 443;

/**
 * Whether a user with the role `deploy` may publish the port. The swarm's own ports are forbidden in every publish mode
 * and at every address, since a task could take such a port while the program that uses it is not running.
 */
export function mayDeployRolePublishPort(view: StoreView, port: number): boolean {
  if (isSystemPort(port)) return false;
  const vxlanPort = getDataPathPort(view);
  const swarmPorts = [LOCAL_WEB_UI_PORT, vxlanPort, getWireguardPort(vxlanPort)];
  return !swarmPorts.includes(port) && !listReservedPorts(view).has(`tcp/${port}`);
}
