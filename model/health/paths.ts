/** The health rule for broken network paths between nodes. */
import type { Node } from '../../proto/types.js';
import { brokenPathsOf, explainPaths, type BrokenPath } from '../network/paths.js';
import { nodeName } from '../node/name.js';
import type { Facts, Finding } from './problem.js';

export function pathBroken(node: Node, { view, now }: Facts): Finding | undefined {
  const explained = explainPaths(brokenPathsOf(node, view.nodes).filter((broken) => !isToldByPeer(broken)));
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
function isToldByPeer({ from, to, path }: BrokenPath): boolean {
  const [own, others] = [from.description?.paths?.broken ?? [], to.description?.paths?.broken ?? []];
  if (!others.some(({ node_id, port }) => node_id === from.id && port === path.port)) return false;
  return others.length === own.length ? nodeName(to) < nodeName(from) : others.length > own.length;
}
