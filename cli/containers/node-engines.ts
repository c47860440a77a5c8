/** Helpers for commands that send a request to the engines of many nodes. */
import { Readable } from 'node:stream';
import { hostOf, type Host } from '../../engine/images/answers.js';
import { hasCode } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Node } from '../../proto/types.js';
import type { App } from '../app.js';
import { findNode } from '../commands/node/self.js';
import { forEach } from '../commands/shared.js';
import { nodeName } from '../../model/node/name.js';
import type { ExitCode } from '../exit-codes.js';
import { naturalOrder } from '../../lib/human.js';

/** A node as the target of an engine request. `id` is the container's id, which is empty for a whole node. */
export interface NodeSpot {
  nodeId: string;
  id: '';
  name: string;
  host: Host;
}

export const spotOf = (node: Node): NodeSpot => ({
  nodeId: node.id,
  id: '',
  name: nodeName(node),
  host: hostOf(node.description),
});

const byName = (a: Node, b: Node): number => naturalOrder(nodeName(a), nodeName(b));

export const listNodes = async ({ cluster }: App): Promise<Node[]> => (await cluster.listNodes({})).nodes.sort(byName);

/** Returns all nodes that are ready, or those in `refs` that are ready. Warns about the others. Throws NOT_FOUND. */
export async function findNodes(app: App, refs: readonly string[] = []): Promise<NodeSpot[]> {
  const nodes = refs.length > 0 ? await Promise.all(refs.map((ref) => findNode(app, ref))) : await listNodes(app);
  return nodes.sort(byName).flatMap((node): NodeSpot[] => {
    if (node.status.state === 'ready') return [spotOf(node)];
    app.io.err(`Warning: node ${nodeName(node)} does not answer, and is left out\n`);
    return [];
  });
}

/** Queries several nodes at a time. Returns the results in the order of the nodes. */
export const askEach = <Asked, Answer>(
  nodes: readonly Asked[],
  ask: (node: Asked) => Promise<Answer>,
): Promise<Answer[]> =>
  Readable.from(nodes).map(ask, { concurrency: limits.nodes_asked_max }).toArray() as Promise<Answer[]>;

/** Calls `action` for each node. Reports errors, and continues with the next node. */
export const onEach = (
  app: App,
  nodes: readonly NodeSpot[],
  act: (node: NodeSpot) => Promise<void>,
): Promise<ExitCode> =>
  forEach(app, nodes, act, ({ name }, error) => (hasCode(error, 'NODE_TOO_OLD') ? '' : `node ${name}: `));
