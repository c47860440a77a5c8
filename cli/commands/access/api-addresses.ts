/** Finds the addresses at which the managers serve the Docker API over the network. */
import { listServedAddresses } from '../../../model/node/served-at.js';
import { formatAddr, parseAddr } from '../../../proto/rpc/address.js';
import type { Node } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { callUnary } from '../../call.js';

/** Docker's default TLS port. All examples for --api use this port. */
const DEFAULT_API_PORT = 2376;

export interface DockerApiAddresses {
  /**
   * Each is "host:port", beginning with the connected manager. If no manager serves the API, these are the managers'
   * addresses with the default port.
   */
  addresses: [string, ...string[]];
  /** A line for the user if no manager serves the API, else "". */
  warning: string;
}

export async function findDockerApiAddresses(app: App): Promise<DockerApiAddresses> {
  const { node_id: connectedNodeId, advertise_addr: advertiseAddr } = await callUnary(app.local, 'GetStatus', {});
  const { nodes } = await app.cluster.listNodes({});
  // Managers that are down are listed too, but last. The addresses go into a user's credentials, which are still in use
  // when those managers are back.
  const [up, down] = [nodes.filter(isReady), nodes.filter((node) => !isReady(node)).map(withReadyState)];
  const [first, ...others] = listServedAddresses([...up, ...down], 'docker_api', connectedNodeId).map(formatAddr);
  if (first !== undefined) return { addresses: [first, ...others], warning: '' };
  const withDefaultPort = (addr: string): string => formatAddr({ ...parseAddr(addr), port: DEFAULT_API_PORT });
  const otherManagers = nodes.flatMap(({ id, manager_status: status }) =>
    status && id !== connectedNodeId ? withDefaultPort(status.addr) : [],
  );
  const remedy = `On each manager, run "swarm restart-daemon --api 0.0.0.0:${DEFAULT_API_PORT}".`;
  return {
    addresses: [advertiseAddr ? withDefaultPort(advertiseAddr) : `MANAGER:${DEFAULT_API_PORT}`, ...otherManagers],
    warning: `No manager serves the Docker API over the network yet. ${remedy}\n`,
  };
}

const isReady = ({ status }: Node): boolean => status.state === 'ready';
/** Makes a node that is down look ready, because `listServedAddresses` skips nodes that are not ready. */
const withReadyState = (node: Node): Node => ({ ...node, status: { ...node.status, state: 'ready' } });
