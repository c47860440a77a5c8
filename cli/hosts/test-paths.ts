/** The last step of `swarm node add`: tests the network paths from the new nodes to all other nodes. */
import { getErrorMessage, SwarmError } from '../../lib/errors.js';
import { formatShortList } from '../../lib/short-list.js';
import { getEffectiveEncryptionMode } from '../../model/network/encryption.js';
import { listBrokenPaths, explainPaths } from '../../model/network/paths.js';
import { assertNoTunnelProblems, listTunnelProblems } from '../../model/network/tunnels.js';
import { getNodeName } from '../../model/node/name.js';
import { createWarning } from '../../model/warnings/warning.js';
import type { Node } from '../../proto/types.js';
import type { App } from '../app.js';
import { formatWarning } from '../render/warning.js';
import { fetchSwarmView } from './view.js';

const PATH_TEST_TIMEOUT_MS = 90_000;

interface NodeConnectivity {
  lines: string[];
  /** Why the node lacks tunnels that the swarm requires. */
  tunnelProblems: string[];
}

/** Throws TUNNEL_MISSING, as `swarm join` does. Other failures are warnings, because the nodes have already joined. */
export async function testNetworkPaths(app: App, nodes: readonly Node[]): Promise<void> {
  app.io.err('Testing the network paths to the other nodes\n');
  const results = await Promise.all(nodes.map((node) => testConnectivityOfNode(app, node)));
  for (const line of results.flatMap(({ lines }) => lines)) app.io.err(`${line}.\n`);
  assertNoTunnelProblems(results.flatMap(({ tunnelProblems }) => tunnelProblems));
}

/**
 * Each network path leads to one other node. It has failed if the size of the largest packet that got through
 * (`carried`) is below its MTU. `untested` is the reason why no test ran, or "".
 */
async function testConnectivityOfNode({ cluster }: App, node: Node): Promise<NodeConnectivity> {
  const notTested = (why: string): NodeConnectivity => ({
    lines: [
      formatWarning(createWarning('paths_not_tested', `the paths of ${getNodeName(node)} were not tested: ${why}`)),
    ],
    tunnelProblems: [],
  });
  try {
    const { paths, untested } = await cluster.testPaths({ node_id: node.id }, { timeoutMs: PATH_TEST_TIMEOUT_MS });
    const nodes = new Map((await fetchSwarmView(cluster)).nodes.map((entry) => [entry.id, entry]));
    const current = nodes.get(node.id) ?? node;
    const isRequired = getEffectiveEncryptionMode(await cluster.getCluster({}), nodes.size) === 'required';
    const tunnelProblems = isRequired ? listTunnelProblems(current, nodes, paths) : [];
    if (tunnelProblems.length > 0) return { lines: [], tunnelProblems };
    if (untested !== '') return notTested(untested);
    const failedNodeIds = new Set(paths.filter(({ carried, mtu }) => carried < mtu).map(({ node_id }) => node_id));
    const reachedNodes = [...nodes.values()].filter(
      ({ id }) => !failedNodeIds.has(id) && paths.some(({ node_id }) => node_id === id),
    );
    const names = formatShortList(reachedNodes.map(getNodeName).sort(), 8);
    const pathProblems = explainPaths(listBrokenPaths(current, nodes, paths));
    const lines = [
      ...(reachedNodes.length > 0 ? [`${getNodeName(node)} reaches ${names}, with small and large packets`] : []),
      ...pathProblems.map(({ text, advice }) => formatWarning(createWarning('path_broken', `${text}. ${advice}`))),
    ];
    return lines.length > 0 ? { lines, tunnelProblems } : notTested('nodes have stopped answering the managers');
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    return notTested(getErrorMessage(error));
  }
}
