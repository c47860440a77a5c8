import type { Node } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { callUnary } from '../../call.js';

/** Returns the node that `ref` names. "self" is the node on which this command runs. */
export async function findNode(app: App, ref: string): Promise<Node> {
  if (ref !== 'self') return app.cluster.getNode({ ref });
  const { node_id } = await callUnary(app.local, 'GetStatus', {});
  return app.cluster.getNode({ ref: node_id });
}
