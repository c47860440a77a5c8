/**
 * A health check for `swarm status` and alerts: reports the other nodes that this node's network probes cannot reach. A
 * "path" is the network connection from one node to a port of another.
 */
import type { Node } from '../../proto/types.js';
import { listBrokenPaths, explainPaths, type BrokenPath } from '../network/paths.js';
import { getNodeName } from '../node/name.js';
import type { HealthContext, HealthFinding } from './problem.js';

export function findBrokenPaths(node: Node, { view, now }: HealthContext): HealthFinding | undefined {
  const explained = explainPaths(listBrokenPaths(node, view.nodes).filter((broken) => !isAttributedToPeer(broken)));
  const [first] = explained;
  if (!first) return undefined;
  return {
    title: first.title,
    text: explained.map(({ text }) => text).join('; '),
    since: now,
    advice: explained.map(({ advice }) => advice).join('. '),
  };
}

/** A path that both ends report is attributed to the node with more broken paths, which is more likely at fault. */
function isAttributedToPeer({ from, to, path }: BrokenPath): boolean {
  const [ownBroken, peerBroken] = [from.description?.paths?.broken ?? [], to.description?.paths?.broken ?? []];
  if (!peerBroken.some(({ node_id, port }) => node_id === from.id && port === path.port)) return false;
  return peerBroken.length === ownBroken.length
    ? getNodeName(to) < getNodeName(from)
    : peerBroken.length > ownBroken.length;
}
