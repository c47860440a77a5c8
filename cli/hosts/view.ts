/** A snapshot of the swarm's nodes as the managers see them, for the commands that install, upgrade or reboot hosts. */
import type { Millis } from '../../lib/clock.js';
import type { Node as NodeMessage } from '../../proto/gen/swarm/v1/Node.js';
import { asStoredNode } from '../../proto/objects.js';
import type { Node } from '../../proto/types.js';

export interface SwarmView {
  /** The swarm's feature level: a number that says which options all of its managers support. */
  level: number;
  /** The nodes, without their certificates. */
  nodes: Node[];
}

/** Short, since a manager may be restarting, and another manager can be asked instead. */
export const RESPONSE_TIMEOUT_MS: Millis = 10_000;

type ReadCall<Response> = (request: object, options: { timeoutMs: Millis }) => Promise<Response>;

export async function fetchSwarmView(cluster: {
  listNodes: ReadCall<{ nodes: NodeMessage[] }>;
  getCluster: ReadCall<{ feature_level: number }>;
}): Promise<SwarmView> {
  const options = { timeoutMs: RESPONSE_TIMEOUT_MS };
  const nodes = (await cluster.listNodes({}, options)).nodes.map(asStoredNode);
  for (const { certificate } of nodes) certificate.certificate = Buffer.alloc(0);
  return { nodes, level: (await cluster.getCluster({}, options)).feature_level };
}

export const listManagers = ({ nodes }: SwarmView): Node[] => nodes.filter(({ manager_status }) => manager_status);
