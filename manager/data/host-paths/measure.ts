/**
 * Measures a host folder for a conversion (a deploy that copies the folder into a volume): finds the node with its
 * data, and how large that is. Changes nothing.
 */
import { sleep, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { formatShortList } from '../../../lib/short-list.js';
import { formatMillis } from '../../../lib/units.js';
import { pathExists, hasContent, isMissingOrEmpty } from '../../../model/host-paths/entries.js';
import { isFolderWritten, listFolderOwners } from '../../../model/dataset/writers.js';
import { UNKNOWN_PATH_STATE, type HostPathState } from '../../../model/host-paths/calls.js';
import { getNodeName } from '../../../model/node/name.js';
import type { HostFolder } from '../../../proto/gen/swarm/v1/HostFolder.js';
import type { MeasureHostFolderRequest } from '../../../proto/gen/swarm/v1/MeasureHostFolderRequest.js';
import type { Node } from '../../../proto/types.js';
import type { Store, StoreView } from '../../store/types.js';
import { queryHostPaths, type HostPathQueryOptions } from './query-nodes.js';
import { parseHostPath } from './find.js';

type MeasureOptions = HostPathQueryOptions & { store: Pick<Store, 'view'> };

/** Serves the call MeasureHostFolder. Throws REQUEST_UNFIT, FOLDER_NOT_CONVERTIBLE, and the errors of the node with the data. */
export async function measureHostFolder(
  options: MeasureOptions,
  request: MeasureHostFolderRequest,
  signal: AbortSignal,
): Promise<HostFolder> {
  const path = parseHostPath(request.path);
  const dataNodes = await findNodesWithData(options, path, signal);
  const [dataNode] = dataNodes;
  const emptyResult = { node_id: '', is_file: false, bytes: 0, free_bytes: 0, obstacle: '' };
  if (!dataNode) return emptyResult;
  const obstacle = explainConversionObstacle(listNodeNames(dataNodes), dataNode.finding);
  if (obstacle !== undefined) return { ...emptyResult, obstacle };
  const { id } = dataNode.node;
  const { isFile, bytes, freeBytes } = await options.callNode(id, 'folder-measure', { path }, { signal });
  return { ...emptyResult, node_id: id, is_file: isFile, bytes, free_bytes: freeBytes };
}

interface NodePathState {
  node: Node;
  finding: HostPathState;
}

const listNodeNames = (pathStates: readonly NodePathState[]): string[] =>
  pathStates.map(({ node }) => getNodeName(node));

/**
 * Returns the nodes that have the path's data. Retries while a node that may have the data has not answered. Other
 * nodes are asked only once.
 */
async function findNodesWithData(options: MeasureOptions, path: string, signal: AbortSignal): Promise<NodePathState[]> {
  const { clock, store } = options;
  const pathStates = new Map<string, NodePathState>();
  const query = async (nodes: readonly Node[], timeout: Millis): Promise<void> => {
    const queries = nodes.map((node) => ({ node, paths: [path], timeout }));
    const findings = await queryHostPaths(options, queries, signal);
    for (const node of nodes)
      pathStates.set(node.id, { node, finding: findings.get(node.id)?.get(path) ?? UNKNOWN_PATH_STATE });
  };
  const deadline = clock.monotonic() + limits.conversion_answer_ms;
  await query([...store.view.nodes.values()], limits.host_path_answer_ms);
  for (;;) {
    const dataNodes = selectNodesWithData(store.view, [...pathStates.values()], path);
    const unanswered = dataNodes.filter(({ finding }) => finding.content === 'unknown');
    if (unanswered.length === 0) return dataNodes;
    if (clock.monotonic() >= deadline) {
      const why = `swarmd on ${formatShortList(listNodeNames(unanswered))} has not said within ${formatMillis(limits.conversion_answer_ms)} what is there. It is down or overloaded, or cannot see the files of its host`;
      throw swarmError('FOLDER_NOT_CONVERTIBLE', { path, why });
    }
    await sleep(clock, limits.host_path_poll_first_ms, signal);
    await query(
      unanswered.map(({ node }) => store.view.nodes.get(node.id) ?? node),
      Math.max(limits.host_path_answer_ms, deadline - clock.monotonic()),
    );
  }
}

/**
 * Returns the nodes that most likely have the data. The criteria are tried in this order, and the first one that any
 * node meets decides: a service has its data there, a task has written there, the path has content, the node has not
 * answered (`unknown`), the path exists.
 */
function selectNodesWithData(view: StoreView, pathStates: readonly NodePathState[], path: string): NodePathState[] {
  const criteria: ((answer: NodePathState) => boolean)[] = [
    ({ node }) => listFolderOwners(view, node, path).length > 0,
    ({ node, finding }) => isFolderWritten(view, node, path) && !isMissingOrEmpty(finding),
    ({ finding }) => hasContent(finding),
    ({ finding }) => finding.content === 'unknown',
    ({ finding }) => pathExists(finding),
  ];
  return criteria.map((matches) => pathStates.filter(matches)).find(({ length }) => length > 0) ?? [];
}

/**
 * Returns why the folder cannot be copied into a volume, or undefined if it can. `nodeNames` are the nodes that have
 * data at the path.
 */
function explainConversionObstacle(
  nodeNames: readonly string[],
  { content, shared }: HostPathState,
): string | undefined {
  if (content === 'special') return 'it is a socket, a pipe or a device';
  if (shared) return 'it is on a network file system, where other machines may use it';
  return nodeNames.length > 1 ? `each of ${formatShortList(nodeNames)} has its own` : undefined;
}
