/** Helpers for commands that send a request to the engines of many nodes. */
import { Readable } from 'node:stream';
import { getHostPlatform, type HostPlatform } from '../../engine/images/platforms.js';
import { limits } from '../../lib/limits.js';
import type { Node } from '../../proto/types.js';
import type { App } from '../app.js';
import { findNode } from '../commands/node/self.js';
import { runForEach } from '../commands/shared.js';
import { getNodeName } from '../../model/node/name.js';
import type { ExitCode } from '../exit-codes.js';
import { compareNaturally } from '../../lib/human.js';
import { createWarning } from '../../model/warnings/warning.js';
import { printWarning } from '../render/warning.js';

/**
 * A node as the target of an engine request. Other targets have a container's id in `id`. Here it is empty, since the
 * request concerns the whole node.
 */
export interface NodeTarget {
  nodeId: string;
  id: '';
  name: string;
  host: HostPlatform;
}

export const toNodeTarget = (node: Node): NodeTarget => ({
  nodeId: node.id,
  id: '',
  name: getNodeName(node),
  host: getHostPlatform(node.description),
});

const compareByName = (a: Node, b: Node): number => compareNaturally(getNodeName(a), getNodeName(b));

export const listNodes = async ({ cluster }: App): Promise<Node[]> =>
  (await cluster.listNodes({})).nodes.sort(compareByName);

/** Returns all nodes that are ready, or those in `refs` that are ready. Warns about the others. Throws NOT_FOUND. */
export async function findReadyNodes(app: App, refs: readonly string[] = []): Promise<NodeTarget[]> {
  const nodes = refs.length > 0 ? await Promise.all(refs.map((ref) => findNode(app, ref))) : await listNodes(app);
  return nodes.sort(compareByName).flatMap((node): NodeTarget[] => {
    if (node.status.state === 'ready') return [toNodeTarget(node)];
    printWarning(app.io, createWarning('node_left_out', `node ${getNodeName(node)} does not answer, and is left out`));
    return [];
  });
}

/** Queries several nodes at a time. Returns the results in the order of the nodes. */
export const mapNodesConcurrently = <Target, Result>(
  nodes: readonly Target[],
  query: (node: Target) => Promise<Result>,
): Promise<Result[]> =>
  Readable.from(nodes).map(query, { concurrency: limits.nodes_asked_max }).toArray() as Promise<Result[]>;

/** Calls `action` for each node. Reports errors, and continues with the next node. */
export const forEachNode = (
  app: App,
  nodes: readonly NodeTarget[],
  action: (node: NodeTarget) => Promise<void>,
): Promise<ExitCode> => runForEach(app, nodes, action, ({ name }) => `node ${name}: `);
