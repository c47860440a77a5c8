/** What the managers know of the nodes. */
import type { Millis } from '../../lib/clock.js';
import type { ControlClient } from '../../proto/gen/swarm/v1/Control.js';
import { storedNode } from '../../proto/objects.js';
import type { unary } from '../../proto/rpc/client.js';
import type { Node } from '../../proto/types.js';

export interface SwarmView {
  /** The swarm's feature level. */
  level: number;
  /** Without their certificates. */
  nodes: Node[];
}

/** A manager may be restarting, and another one can be asked. */
export const ANSWER_MS: Millis = 10_000;

export async function viewOf(control: ControlClient, call: typeof unary): Promise<SwarmView> {
  const options = { timeoutMs: ANSWER_MS };
  const nodes = (await call(control, 'ListNodes', {}, options)).nodes.map(storedNode);
  for (const { certificate } of nodes) certificate.certificate = Buffer.alloc(0);
  return { nodes, level: (await call(control, 'GetCluster', {}, options)).feature_level };
}

export const managersOf = ({ nodes }: SwarmView): Node[] => nodes.filter(({ manager_status }) => manager_status);
