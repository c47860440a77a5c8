/**
 * Builds the error of a task that waits for a bind-mounted host path, with advice on how to end the wait. Each bind
 * mount is one requirement (`term`). Its `nodesWithPath` have the path's data, and with `needs: 'home'` the task
 * must run on one of them. Pure.
 */
import { shellQuote } from '../../../lib/shell-quote.js';
import { formatShortList } from '../../../lib/short-list.js';
import { pathExists, getHostPathState, isMissingOrEmpty } from '../../../model/host-paths/entries.js';
import { formatFolderCopySteps } from '../../../model/host-paths/copy-advice.js';
import { formatSetting } from '../../../model/service/label-settings.js';
import { formatNodeArgument, getNodeName } from '../../../model/node/name.js';
import type { TaskError } from '../../../model/reasons.js';
import { isBeingRestored } from '../../../model/volume/activity.js';
import { listAwaitedHolders, listFallbacks } from '../../../model/volume/fallbacks.js';
import { formatRecordName } from '../../../model/volume/host-folder.js';
import { awaitsFolderOfVolumeNode, findLostFolder, listBackedUpFolders } from '../../../model/volume/lost-folders.js';
import type { Node, Task, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { formatNodeName, formatStoredVolumeRef } from './find.js';
import {
  listCandidateNodes,
  findHostPathPlacement,
  describePathRejection,
  type PathRejection,
  type PathRequirement,
} from './host-path-placement.js';
import { describeNodeProblem } from './waits.js';

const formatNodeNames = (nodes: readonly Node[]): string => formatShortList(nodes.map(getNodeName).sort());

/**
 * Returns the error for a task that fits on no node, or undefined if its host paths are not the cause.
 * `listOtherRejections` returns the reasons against a node that have nothing to do with paths.
 */
export function explainHostPathWait(
  task: Task,
  view: StoreView,
  listOtherRejections: (node: Node) => string[],
): TaskError | undefined {
  const placement = findHostPathPlacement(task, view);
  if (!placement) return undefined;
  const nodes = task.node_id === '' ? [...view.nodes.values()] : [view.nodes.get(task.node_id) ?? []].flat();
  const pinned = placement.requirements.filter(({ needs }) => needs === 'home');
  const dataNodes = pinned.flatMap((term) =>
    term.nodesWithPath.flatMap((node) => (nodes.includes(node) ? { term, node } : [])),
  );
  const awaitedDataNode = dataNodes.find(({ node }) => placement.allows(node) || node.status.state !== 'ready');
  const eligible = nodes.filter((node) => listOtherRejections(node).length === 0);
  if (awaitedDataNode) {
    const isUnavailable = awaitedDataNode.node.status.state !== 'ready' || !isActive(awaitedDataNode.node);
    const isCause = isUnavailable || (eligible.length > 0 && !eligible.includes(awaitedDataNode.node));
    return isCause
      ? createFolderWaitError(
          task,
          view,
          awaitedDataNode.term,
          awaitedDataNode.node,
          listOtherRejections(awaitedDataNode.node),
        )
      : undefined;
  }
  const node = dataNodes[0]?.node ?? eligible[0];
  const [rejection] = node ? placement.listRejections(node) : [];
  if (!node || !rejection) return undefined;
  const nodesWithoutPath = dataNodes[0]
    ? [node]
    : eligible.filter((one) => placement.listRejections(one)[0]?.term === rejection.term);
  return {
    err: describeMissingPath(task, view, {
      ...rejection,
      lacking: nodesWithoutPath,
      home: dataNodes[0]?.term,
      othersOn: listOtherRejections,
    }),
    reason_code: 'awaits_path',
  };
}

const isActive = ({ spec }: Node): boolean => spec.availability === 'active';

/**
 * Returns the error for a task that must stay on its down node because of a host folder, or undefined if another node
 * has the data too.
 */
export function explainStrandedByFolder(task: Task, view: StoreView): TaskError | undefined {
  const placement = findHostPathPlacement(task, view);
  const node = view.nodes.get(task.node_id);
  const term = placement?.requirements.find(
    ({ needs, nodesWithPath }) => needs === 'home' && nodesWithPath.some(({ id }) => id === node?.id),
  );
  if (!placement || !node || !term) return undefined;
  const hasOtherNode = [...view.nodes.values()].some((other) => other !== node && placement.allows(other));
  return hasOtherNode ? undefined : createFolderWaitError(task, view, term, node, []);
}

/** Creates the error for a task whose data is on a node that cannot run it. Remedies that lose no data come first. */
function createFolderWaitError(
  task: Task,
  view: StoreView,
  { path }: PathRequirement,
  node: Node,
  rejections: readonly string[],
): TaskError {
  const name = shellQuote(getNodeName(node));
  const steps = formatFolderCopySteps(task.service_name, path, { needsConstraint: true });
  const activate = `use "swarm node update --availability active ${name}"`;
  const restore = adviseOnRestore(findLostFolder(task, path, view), view);
  const remedies =
    node.status.state === 'ready'
      ? `To end the wait, ${isActive(node) ? 'remove that cause' : activate}. To move the data, ${steps}`
      : `To end the wait, bring the node back${isActive(node) ? '' : ` and ${activate}`}` +
        (restore ? `, or ${restore}` : `. To go on with a copy from a backup, ${steps}`);
  const sharedLabelHint = `If all nodes have the same files there, give the service ${formatSetting('x-shared-paths', [path])}`;
  return {
    err: `the data in ${path} is on node ${getNodeName(node)}, which ${describeNodeProblem(node, rejections)}. ${remedies}. ${sharedLabelHint}`,
    reason_code: 'awaits_volume',
  };
}

/** Returns the step that brings back the folder's last backup, or undefined if the swarm has none to offer. */
function adviseOnRestore(record: Volume | undefined, view: StoreView): string | undefined {
  if (!record) return undefined;
  if (isBeingRestored(record)) return `wait for the restore of ${formatRecordName(record)}`;
  const [holder] = listAwaitedHolders(record, view);
  if (holder) return `bring back ${formatNodeName(view, holder)}, which has the backup of ${formatRecordName(record)}`;
  const [backup] = listFallbacks(record, view);
  if (backup?.kind !== 'backup' || backup.age.caveat === 'replaced') return undefined;
  const node = view.nodes.get(record.node_id);
  if (node && node.status.state !== 'down')
    return `restore its last backup with "swarm volume restore ${shellQuote(formatStoredVolumeRef(view, record))}"`;
  if (awaitsFolderOfVolumeNode(record, view)) return 'remove the node, as "swarm status" advises';
  const command = node ? `"swarm node restore ${formatNodeArgument(node, view.nodes)}"` : '"swarm node restore"';
  return `restore its last backup with ${command}`;
}

interface MissingPath extends PathRejection {
  /** The nodes that the task could run on otherwise. */
  lacking: readonly Node[];
  /** The path requirement that pins the task to those nodes, if any. */
  home: PathRequirement | undefined;
  /** Returns the reasons against a node that have nothing to do with paths. */
  othersOn: (node: Node) => string[];
}

/**
 * Describes why the nodes lack the path or its data. The `cause` is `unmounted` if a file system is not mounted there,
 * and `elsewhere` if other nodes have the data. A task with slot 0 belongs to a global service, so no other node is
 * suggested for it. Never advises creating a folder if some node has it.
 */
function describeMissingPath(
  task: Task,
  view: StoreView,
  { term, cause, lacking, home, othersOn }: MissingPath,
): string {
  const { path, nodesWithPath } = term;
  const [firstNode, secondNode] = lacking;
  const names = formatNodeNames(lacking);
  const copyAdvice = formatFolderCopySteps(task.service_name, path, {
    to: firstNode && !secondNode ? getNodeName(firstNode) : undefined,
  });
  const prefix = home && home !== term ? `the data in ${home.path} is on ${names}, but ` : '';
  if (cause === 'unmounted')
    return `${prefix}${names} cannot take the task: ${describePathRejection({ term, cause })}. Mount it there`;
  const lost = findLostFolder(task, path, view);
  const restore = adviseOnRestore(lost, view);
  if (lost && restore) {
    const node = view.nodes.get(lost.node_id);
    const place = node ? `is on node ${getNodeName(node)}, which` : 'was on a node that';
    const fresh = !node && cause === 'missing' ? '. To begin without that data, create the folder on a node' : '';
    return `the data in ${path} ${place} ${describeNodeProblem(node, [])}. To end the wait, ${restore}${fresh}`;
  }
  if (cause === 'elsewhere') {
    const isCopied = lacking.every((node) => !isMissingOrEmpty(getHostPathState(node, path)));
    const remedy = isCopied
      ? `To go on with the files that ${names} has, add a constraint for that node`
      : `To move it, ${copyAdvice}`;
    const suffix = prefix === '' ? `, and not on ${names}` : '';
    return `${prefix}the data in ${path} is on ${formatNodeNames(nodesWithPath)}${suffix}. ${remedy}`;
  }
  const missing = `${prefix}bind source path does not exist on ${names}: ${path}`;
  if (nodesWithPath.some((node) => lacking.includes(node))) {
    const record = listBackedUpFolders(path, view).find(({ node_id }) => lacking.some(({ id }) => id === node_id));
    const steps = formatFolderCopySteps(task.service_name, path, { needsConstraint: true });
    const remedy = adviseOnRestore(record, view) ?? `if the data is elsewhere, ${steps}`;
    return `${missing}. The service had its data there. Mount its disk, or ${remedy}`;
  }
  const others = task.slot === 0 ? [] : listCandidateNodes(task, view).filter((node) => !lacking.includes(node));
  const nodeWithPath = others.find((node) => pathExists(getHostPathState(node, path)));
  if (nodeWithPath) {
    const why = othersOn(nodeWithPath);
    const obstacle = why.length > 0 ? `, but ${describeNodeProblem(nodeWithPath, why)}` : '';
    return `${missing}. Node ${getNodeName(nodeWithPath)} has it${obstacle}. To run the task elsewhere, ${copyAdvice}`;
  }
  const unreachable = others.filter((node) => node.status.state !== 'ready');
  if (unreachable.length > 0)
    return `${missing}. It may be on ${formatNodeNames(unreachable)}, which cannot be asked. Otherwise ${copyAdvice}`;
  if (isNewService(task, view))
    return `${missing}. Create it there, or copy it from where it is now. To let nodes create an empty folder, give the mount "bind: {create_host_path: true}"`;
  return `${missing}. If it has files elsewhere, ${copyAdvice}. Only if the service is meant to begin without any, create it`;
}

/** Whether no task of the service has ever run, so that it cannot have lost any data. */
const isNewService = ({ service_id: id }: Task, view: StoreView): boolean =>
  !view.services.get(id)?.previous_spec &&
  [...view.tasks.byService(id)].every((task) => task.running_since === '' && !task.ran_well && task.crashes === 0);
