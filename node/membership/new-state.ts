import { DATA_PATH_PORT_DEFAULT } from '../../model/network/encryption.js';
import type { InitRequest } from '../../proto/gen/swarm/v1/InitRequest.js';
import { formatAddr, type HostPort } from '../../proto/rpc/address.js';
import type { NodeState } from '../state/directory.js';

type AddressFlags = Pick<InitRequest, 'listen_addr' | 'data_path_addr' | 'data_path_port'>;

/**
 * Returns the initial content of node.json, the file with this node's role and addresses, when the host creates, joins
 * or restores a swarm. The "data path" is Docker's term for the overlay (VXLAN) traffic between nodes.
 */
export function createNodeState(
  role: NodeState['role'],
  request: AddressFlags,
  listen: HostPort,
  advertiseAddr: string,
  managers: string[],
): NodeState {
  return {
    format: 1,
    role,
    listenAddr: formatAddr(listen),
    advertiseAddr,
    advertiseInterface: '', // filled in when the running node first saves the file
    dataPathAddr: request.data_path_addr,
    dataPathPort: request.data_path_port || DATA_PATH_PORT_DEFAULT,
    managers,
  };
}
