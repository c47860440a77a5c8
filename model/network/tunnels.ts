/** Says between which nodes the WireGuard tunnel is missing, and why. Pure. */
import { swarmError } from '../../lib/errors.js';
import type { NetworkPath } from '../../proto/gen/swarm/v1/NetworkPath.js';
import type { Node } from '../../proto/types.js';
import { getNodeName } from '../node/name.js';
import { findEncryptionProblem } from './encryption.js';
import { explainPaths, listBrokenPaths } from './paths.js';

/**
 * Returns why a node has no tunnel to some others, each reason with its fix. `paths` are the results of its probes. A
 * tunnel that only loses large packets exists.
 */
export function listTunnelProblems(
  node: Node,
  nodes: { get(id: string): Node | undefined },
  paths: readonly NetworkPath[],
): string[] {
  const problem = findEncryptionProblem(node);
  if (problem !== undefined) return [`node ${getNodeName(node)} cannot encrypt: ${problem}`];
  const silent = paths.filter(({ encrypted, carried }) => encrypted && carried === 0);
  return explainPaths(listBrokenPaths(node, nodes, silent)).map(({ text, advice }) => `${text}. ${advice}`);
}

/** Throws TUNNEL_MISSING. */
export function assertNoTunnelProblems(problems: readonly string[]): void {
  if (problems.length > 0)
    throw swarmError('TUNNEL_MISSING', { lines: problems.map((line) => `\n  ${line}.`).join('') });
}

/** Returns the pairs of nodes that report plain VXLAN between them, each once. Nodes that are down do not count. */
export function listPlainPairs(nodes: readonly Node[]): [Node, Node][] {
  const upNodes = new Map(nodes.filter(({ status }) => status.state !== 'down').map((node) => [node.id, node]));
  const pairs = [...upNodes.values()].flatMap((node) =>
    (node.description?.encryption?.plain_peers ?? [])
      .flatMap((id) => upNodes.get(id) ?? [])
      .map((peer): [Node, Node] => (node.id < peer.id ? [node, peer] : [peer, node])),
  );
  return [...new Map(pairs.map((pair) => [pair.map(({ id }) => id).join(), pair])).values()];
}

export const formatNodePair = (pair: readonly Node[]): string => pair.map(getNodeName).sort().join(' and ');
