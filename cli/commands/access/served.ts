/** Where the managers serve their API over the network. */
import { servedAt } from '../../../model/node/served-at.js';
import { formatAddr, parseAddr } from '../../../proto/rpc/address.js';
import type { Node } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { unary } from '../../call.js';

/** Docker's default port with TLS. All examples for --api use it. */
const USUAL_PORT = 2376;

export interface Served {
  /** "host:port", the manager that was asked first. If none serves it: where they usually would. */
  addresses: [string, ...string[]];
  /** A line for the user if no manager serves it, else "". */
  warning: string;
}

export async function whereServed(app: App): Promise<Served> {
  const { node_id: here, advertise_addr: own } = await unary(app.local, 'GetStatus', {});
  const { nodes } = await app.cluster.listNodes({});
  // Credentials last longer than a manager is down.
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

/** Whether all managers say where they serve the API. Those of earlier versions do not, nor pass it on. */
const areUpToDate = (nodes: readonly Node[], { io }: App): boolean =>
  nodes.every(({ manager_status, description }) => !manager_status || description?.swarm_version === io.version);

const isReady = ({ status }: Node): boolean => status.state === 'ready';
const asIfReady = (node: Node): Node => ({ ...node, status: { ...node.status, state: 'ready' } });
