/** Finds the addresses at which the managers serve the Docker API over the network. */
import { servedAt } from '../../../model/node/served-at.js';
import { formatAddr, parseAddr } from '../../../proto/rpc/address.js';
import type { Node } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { unary } from '../../call.js';

/** Docker's default TLS port. All examples for --api use this port. */
const USUAL_PORT = 2376;

export interface Served {
  /**
   * Each is "host:port", beginning with the connected manager. If no manager serves the API, these are the managers'
   * addresses with the default port.
   */
  addresses: [string, ...string[]];
  /** A line for the user if no manager serves the API, else "". */
  warning: string;
}

export async function whereServed(app: App): Promise<Served> {
  const { node_id: here, advertise_addr: own } = await unary(app.local, 'GetStatus', {});
  const { nodes } = await app.cluster.listNodes({});
  // Managers that are down are listed too, but last: credentials outlive an outage.
  const [up, down] = [nodes.filter(isReady), nodes.filter((node) => !isReady(node)).map(asIfReady)];
  const [first, ...others] = servedAt([...up, ...down], 'docker_api', here).map(formatAddr);
  if (first !== undefined) return { addresses: [first, ...others], warning: '' };
  const usual = (addr: string): string => formatAddr({ ...parseAddr(addr), port: USUAL_PORT });
  const more = nodes.flatMap(({ id, manager_status: status }) => (status && id !== here ? usual(status.addr) : []));
  const remedy = `On each manager, run "swarm restart-daemon --api 0.0.0.0:${USUAL_PORT}".`;
  return {
    addresses: [own ? usual(own) : `MANAGER:${USUAL_PORT}`, ...more],
    warning: areUpToDate(nodes, app) ? `No manager serves the Docker API over the network yet. ${remedy}\n` : '',
  };
}

/**
 * Whether all managers run this version. Earlier versions neither report where they serve the API, nor pass on what
 * other managers report.
 */
const areUpToDate = (nodes: readonly Node[], { io }: App): boolean =>
  nodes.every(({ manager_status, description }) => !manager_status || description?.swarm_version === io.version);

const isReady = ({ status }: Node): boolean => status.state === 'ready';
const asIfReady = (node: Node): Node => ({ ...node, status: { ...node.status, state: 'ready' } });
