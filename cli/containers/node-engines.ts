/** Requests to the engines of all nodes, one after another. */
import { hostOf, type Host } from '../../engine/images/answers.js';
import { hasCode } from '../../lib/errors.js';
import { storedNode } from '../../proto/objects.js';
import type { App } from '../app.js';
import { unary } from '../call.js';
import { findNode } from '../commands/node/self.js';
import { forEach } from '../commands/shared.js';
import { nodeName } from '../../model/node/name.js';
import type { ExitCode } from '../exit-codes.js';
import { naturalOrder } from '../../lib/human.js';

/** A whole node, as NodeEngine needs it. */
export interface NodeSpot {
  nodeId: string;
  id: '';
  name: string;
  host: Host;
}

/** Returns all nodes that are ready, or those in `refs` that are ready. Warns about the others. Throws NOT_FOUND. */
export async function findNodes(app: App, refs: readonly string[] = []): Promise<NodeSpot[]> {
  const nodes =
    refs.length > 0
      ? await Promise.all(refs.map((ref) => findNode(app, ref)))
      : (await unary(app.control, 'ListNodes', {})).nodes.map(storedNode);
  return nodes
    .sort((a, b) => naturalOrder(nodeName(a), nodeName(b)))
    .flatMap((node): NodeSpot[] => {
      const name = nodeName(node);
      if (node.status.state === 'ready') return [{ nodeId: node.id, id: '', name, host: hostOf(node.description) }];
      app.io.err(`Warning: node ${name} does not answer, and is left out\n`);
      return [];
    });
}

/** Calls `act` for each node. Reports errors, and continues with the next node. */
export const onEach = (
  app: App,
  nodes: readonly NodeSpot[],
  act: (node: NodeSpot) => Promise<void>,
): Promise<ExitCode> =>
  forEach(app, nodes, act, ({ name }, error) => (hasCode(error, 'NODE_TOO_OLD') ? '' : `node ${name}: `));
