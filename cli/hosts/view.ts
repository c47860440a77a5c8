/** A snapshot of the swarm's nodes as the managers see them, for the commands that work on hosts. */
import type { Millis } from '../../lib/clock.js';
import type { Node as NodeMessage } from '../../proto/gen/swarm/v1/Node.js';
import { storedNode } from '../../proto/objects.js';
import type { Node } from '../../proto/types.js';

export interface SwarmView {
  /** The swarm's feature level. */
  level: number;
  /** The nodes, without their certificates. */
  nodes: Node[];
}

/** Short, since a manager may be restarting, and another manager can be asked instead. */
export const ANSWER_MS: Millis = 10_000;

type Read<Response> = (request: object, options: { timeoutMs: Millis }) => Promise<Response>;

export async function viewOf(cluster: {
  listNodes: Read<{ nodes: NodeMessage[] }>;
  getCluster: Read<{ feature_level: number }>;
}): Promise<SwarmView> {
  const options = { timeoutMs: ANSWER_MS };
  const nodes = (await cluster.listNodes({}, options)).nodes.map(storedNode);
  for (const { certificate } of nodes) certificate.certificate = Buffer.alloc(0);
  return { nodes, level: (await cluster.getCluster({}, options)).feature_level };
}

export const managersOf = ({ nodes }: SwarmView): Node[] => nodes.filter(({ manager_status }) => manager_status);
