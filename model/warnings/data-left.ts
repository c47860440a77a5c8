/**
 * Warns about local volumes and host folders that stay behind when tasks must leave a node, because it is drained,
 * removed or relabelled.
 *
 * The managers keep a record (`Volume`) of where a volume's data is. A task is "bound" to the volume if it must run on
 * that node. The volume's on-loss policy says whether a task that cannot run there waits, or starts `empty` elsewhere.
 */
import { capitalize } from '../../lib/human.js';
import { collectItems } from '../../lib/listing.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { ClusterAccess } from '../cluster-access.js';
import { formatForcedDrain } from '../convergence/drain-obstacles.js';
import { listWritableFolders } from '../host-paths/binds.js';
import { getNodeName } from '../node/name.js';
import { isSchedulableOrSuspect } from '../node/schedulable.js';
import { mayBeReproducible } from '../project/mounts.js';
import { matchesConstraints, parseConstraint } from '../service/constraint.js';
import { listVolumeNamesOnNode } from '../service/local-volumes.js';
import { isTerminal } from '../task/state.js';
import { isBeingMoved } from '../volume/activity.js';
import { isWalReceiver } from '../volume/archive.js';
import { isAnonymousStore } from '../volume/anonymous-content.js';
import { describeAnonymousVolume, formatCacheAdvice } from '../volume/anonymous.js';
import { resolveOnLossPolicy } from '../volume/binding.js';
import { isDisposableVolume } from '../volume/default-copies.js';
import { previewDrainMoves, type DrainMoves } from '../volume/drain-moves.js';
import type { MovePreview } from '../../proto/gen/swarm/v1/MovePreview.js';
import type { Node, NodeSpec, Service, Task, Volume } from '../../proto/types.js';
import { isAwaitingStandbySync, isStandbyInSync, isStandby } from '../volume/standby.js';
import {
  formatAwaitedFolderWarning,
  listAwaitedPaths,
  listForgottenFolderWarnings,
  listLeftFolderWarnings,
} from './host-folders.js';
import {
  listBoundVolumesOnNode,
  listAllowedNodes,
  fetchVolumeRecords,
  type VolumeRecordAccess,
  type VolumeRecords,
} from './volume-context.js';

const COPY_HINT = '"swarm volume cp" copies volumes';
const MOVE_HINT = '"swarm volume move VOLUME" moves a volume with its tasks';

interface NamedNode {
  /** The node's display name. */
  name: string;
  node: Node;
}

interface VolumeRecordsWithMoves extends VolumeRecords {
  /** The names of volumes whose moves start before the node is changed. */
  moving: readonly string[];
}

type DataLeftAccess = VolumeRecordAccess & ClusterAccess<'listTasks' | 'listServices' | 'listNodes'>;
type DrainAccess = DataLeftAccess & ClusterAccess<'previewMove'>;

/**
 * Returns warnings about the tasks that would have to leave the node if it got `spec`, and about their local data.
 * `moving` are the names of volumes whose moves start first.
 */
export async function listDataLeftWarnings(
  access: DrainAccess,
  node: Node,
  spec: NodeSpec,
  moving: readonly string[] = [],
): Promise<string[]> {
  const dataLeft = await predictDataLeft(access, node, spec, moving);
  if (!dataLeft) return [];
  const { impact, records, folderWarnings } = dataLeft;
  const namedNode = { name: getNodeName(node), node };
  return [
    ...(spec.availability === 'drain'
      ? await listDrainWarnings(access, namedNode, spec, impact, records, moving)
      : listConstraintWarnings(namedNode, impact)),
    ...folderWarnings,
  ];
}

/** Returns undefined if no task with local data has to leave the node. */
export async function predictDataLeft(
  access: DrainAccess,
  node: Node,
  spec: NodeSpec,
  moving: readonly string[],
): Promise<{ impact: TaskImpact; records: VolumeRecordsWithMoves; folderWarnings: string[] } | undefined> {
  const { cluster, call } = access;
  const { tasks } = await cluster.listTasks({ filters: { node: { values: [node.id] } } }, call);
  const tasksWithData = (await collectItems(tasks))
    .filter(({ service_labels }) => !isStandby(service_labels))
    .filter(
      (task) =>
        listVolumeNamesOnNode(node, task).some((name) => !moving.includes(name)) ||
        listWritableFolders(task.spec).length > 0,
    );
  const isDrain = spec.availability === 'drain';
  // A paused node keeps its tasks, and a node that is already drained needs no new warning.
  if (tasksWithData.length === 0 || spec.availability === 'pause' || (isDrain && node.spec.availability === 'drain'))
    return undefined;
  const volumeRecords = await fetchVolumeRecords(access);
  // A drain switches a database over to its standby once that is in sync, unless a deadline comes first.
  const switchesOver = (volume: Volume): boolean =>
    isStandbyInSync(volume) || (spec.drain_deadline === '' && isAwaitingStandbySync(volume));
  const volumesWithStandby = isDrain ? listBoundVolumesOnNode(node, volumeRecords.volumes).filter(switchesOver) : [];
  const records = { ...volumeRecords, moving: [...moving, ...volumesWithStandby.map(({ name }) => name)] };
  const leaving = isDrain
    ? tasksWithData
    : listTasksViolatingConstraints(node, { ...node, spec }, tasksWithData, await fetchServices(access));
  const folderWarnings = await listFolderWarnings(access, { from: node, isExcluded: !isDrain }, leaving, records);
  return { impact: computeTaskImpact(node, leaving, records), records, folderWarnings };
}

/** Returns the warnings about the folders of a node that is removed. */
export async function listRemovedNodeFolderWarnings(access: DataLeftAccess, node: Node): Promise<string[]> {
  const specs = node.host_paths.length > 0 ? (await fetchServices(access)).map(({ spec }) => spec) : [];
  return listForgottenFolderWarnings(node, specs);
}

/**
 * Warns about tasks that will wait for their host folders, or start on another node without them. A task that stays or
 * moves with a volume gets the warnings about that volume instead. `isExcluded` means that constraints send the
 * tasks away, and not a drain.
 */
async function listFolderWarnings(
  access: DataLeftAccess,
  { from, isExcluded }: { from: Node; isExcluded: boolean },
  tasks: readonly Task[],
  records: VolumeRecordsWithMoves,
): Promise<string[]> {
  const followsVolume = (task: Task): boolean =>
    listBoundVolumes(from, task, records).some(
      (volume) =>
        isMoving(volume, records) ||
        (!reachesOtherNodes(volume) && resolveOnLossPolicy(volume, records.cluster) !== 'empty'),
    );
  const writers = tasks.filter((task) => willBeReplaced(task) && listWritableFolders(task.spec).length > 0);
  if (writers.length === 0) return [];
  const nodes = (await collectItems((await access.cluster.listNodes({ filters: {} }, access.call)).nodes)).filter(
    (node) => node.id !== from.id && isSchedulableOrSuspect(node),
  );
  return (await fetchServices(access)).flatMap(({ id, spec }) => {
    const serviceTasks = writers.filter(({ service_id }) => service_id === id);
    const others = serviceTasks.length > 0 ? listAllowedNodes(spec, { nodes }) : [];
    const context = { from, others, isExcluded };
    const awaitedPathsByTask = serviceTasks.map((task) => ({ task, paths: listAwaitedPaths(task, spec, context) }));
    const relocatingTasks = awaitedPathsByTask.flatMap(({ task, paths }) =>
      paths.length > 0 || followsVolume(task) ? [] : task,
    );
    const [onlyNode, secondNode] = others;
    return [
      ...awaitedPathsByTask.flatMap(({ task, paths }) =>
        paths.length > 0 ? formatAwaitedFolderWarning(task, paths, context) : [],
      ),
      ...(onlyNode
        ? listLeftFolderWarnings({
            tasks: relocatingTasks,
            from,
            spec,
            to: secondNode ? undefined : getNodeName(onlyNode),
          })
        : []),
    ];
  });
}

async function fetchServices({ cluster, call }: DataLeftAccess): Promise<Service[]> {
  const listed = await collectItems((await cluster.listServices({ filters: {} }, call)).services);
  return listed.map(({ service }) => service);
}

/**
 * Returns the warnings for a node that is drained. They recommend only moves that the managers would accept now. A
 * move's `answer` is the managers' preview of it.
 */
async function listDrainWarnings(
  access: DrainAccess,
  { name, node }: NamedNode,
  spec: NodeSpec,
  { waiting, empty, anonymousStores, isMovable }: TaskImpact,
  records: VolumeRecordsWithMoves,
  moving: readonly string[],
): Promise<string[]> {
  const plan = waiting || isMovable ? await previewDrainMoves(access, node, records) : undefined;
  const canAllMove =
    plan !== undefined &&
    !plan.refusal &&
    plan.unmovable.length === 0 &&
    plan.moves.every(({ answer }) => !answer.obstacle);
  const moveCommand = `"swarm node update --availability drain --move-volumes ${shellQuote(name)}"`;
  const remedies = canAllMove
    ? [`To take the data along, use ${moveCommand}`]
    : describePartialMove(plan, records, spec.drain_deadline === '' ? shellQuote(name) : undefined);
  if (anonymousStores.length > 0) remedies.push(formatCacheAdvice([...new Set(anonymousStores)]));
  const unsynced = listBoundVolumesOnNode(node, records.volumes).filter(
    (volume) =>
      isAwaitingStandbySync(volume) &&
      spec.drain_deadline === '' &&
      !moving.includes(volume.name) &&
      !isBeingMoved(volume),
  );
  return [
    ...unsynced.map(
      (volume) =>
        `the database in ${volume.name} has no standby in sync yet. It stays on ${name} until it has one, and then switches over`,
    ),
    waiting && [`these tasks cannot move, since their data stays on ${name}: ${waiting}`, ...remedies].join('. '),
    empty &&
      `local volumes stay on ${name}, so these tasks start with empty ones if they move to another node: ${empty}. ` +
        (isMovable && canAllMove ? 'Next time, --move-volumes takes the data along' : COPY_HINT),
  ].filter((warning) => warning !== '');
}

/**
 * Returns advice about the volumes that tasks wait for. `node` is the node's name, for use in a suggested command. It
 * is undefined if a drain deadline stops the tasks anyway.
 */
function describePartialMove(
  plan: DrainMoves<MovePreview> | undefined,
  records: VolumeRecordsWithMoves,
  node?: string,
): string[] {
  const isAwaitedByTasks = ({ volume }: { volume: Volume }): boolean =>
    resolveOnLossPolicy(volume, records.cluster) !== 'empty' && !isMoving(volume, records);
  const moves = (plan?.moves ?? []).filter(isAwaitedByTasks);
  const commands = moves
    .filter(({ answer }) => !answer.obstacle)
    .map(({ ref }) => `"swarm volume move ${shellQuote(ref)}"`);
  const refusals = (plan?.unmovable ?? []).filter(isAwaitedByTasks).map(({ why }) => capitalize(why));
  return [
    ...(commands.length > 0 ? [`To move what can move, use ${commands.join(' and ')}`] : []),
    ...moves.flatMap(({ answer }) => (answer.obstacle ? [capitalize(answer.obstacle)] : [])),
    ...refusals,
    ...(refusals.length > 0 && node
      ? [`To stop the tasks that stay when the others have moved, use ${formatForcedDrain(node)}`]
      : []),
  ];
}

/** Returns the tasks that may not stay when the labels or the role of their node change. */
function listTasksViolatingConstraints(
  before: Node,
  after: Node,
  tasks: readonly Task[],
  services: readonly Service[],
): Task[] {
  const constraints = new Map(
    services.map(({ id, spec }) => [id, (spec.task_template.placement?.constraints ?? []).map(parseConstraint)]),
  );
  const mustLeave = ({ service_id: id }: Task): boolean => {
    const required = constraints.get(id) ?? [];
    return matchesConstraints(required, before) && !matchesConstraints(required, after);
  };
  return tasks.filter(mustLeave);
}

function listConstraintWarnings({ name }: NamedNode, { waiting, empty }: TaskImpact): string[] {
  const unfit = `${name} does not meet the constraints of these tasks any more`;
  return [
    waiting && `${unfit}. They stop and wait, since their data stays there: ${waiting}. ${MOVE_HINT}`,
    empty && `${unfit}. They move away, but their local volumes stay there: ${empty}. ${COPY_HINT}`,
  ].filter((warning) => warning !== '');
}

interface TaskImpact {
  /**
   * The tasks that will wait for their data, and those that will start with empty volumes. Each is a text such as
   * "web.1 (data); db.1 (db)", or "".
   */
  waiting: string;
  empty: string;
  /** The paths of the anonymous volumes for which tasks wait. */
  anonymousStores: string[];
  /** Whether a volume move could have saved the data of some task in `empty`. */
  isMovable: boolean;
}

function computeTaskImpact(node: Node, tasks: readonly Task[], records: VolumeRecordsWithMoves): TaskImpact {
  const impact = { waiting: [] as string[], empty: [] as string[], anonymousStores: [] as string[], isMovable: false };
  // Skip WAL receivers: the next receiver gets the WAL that it needs from its database.
  for (const task of tasks.filter(
    (candidate) => willBeReplaced(candidate) && !isWalReceiver(candidate.service_labels),
  )) {
    const boundVolumes = listBoundVolumes(node, task, records);
    const isDataSafe = (name: string): boolean =>
      boundVolumes.some((volume) => volume.name === name && (isMoving(volume, records) || reachesOtherNodes(volume))) ||
      records.volumes.some((volume) => volume.name === name && volume.node_id === node.id && volume.has_driver);
    const isDispensable = (name: string): boolean =>
      isDisposableVolume(task, name) && !boundVolumes.some((volume) => volume.name === name);
    const staying = listVolumeNamesOnNode(node, task).filter(
      (name) => !isDataSafe(name) && !isDispensable(name) && !hasOnlyUploadedFiles(name, task, node, records),
    );
    const bound = boundVolumes.filter(({ name }) => staying.includes(name));
    if (staying.length === 0) continue;
    const waits = bound.some((volume) => resolveOnLossPolicy(volume, records.cluster) !== 'empty');
    const labels = staying.map((name) => {
      const target = task.anonymous_volumes.find((volume) => volume.name === name)?.target;
      return target === undefined ? name : describeAnonymousVolume(target);
    });
    impact[waits ? 'waiting' : 'empty'].push(`${task.service_name}.${task.slot} (${labels.join(', ')})`);
    if (waits)
      impact.anonymousStores.push(...task.anonymous_volumes.filter(isAnonymousStore).map(({ target }) => target));
    impact.isMovable ||= !waits && bound.length > 0;
  }
  return { ...impact, waiting: impact.waiting.sort().join('; '), empty: impact.empty.sort().join('; ') };
}

/**
 * Whether the volume has only files that a deploy has uploaded, so that any node can recreate it. The managers keep a
 * record of such a volume only after a task has written to it.
 */
const hasOnlyUploadedFiles = (name: string, { spec }: Task, node: Node, { volumes }: VolumeRecords): boolean =>
  spec.container_spec.project_mounts.some((mount) => mount.volume === name && mayBeReproducible(mount)) &&
  !volumes.some((volume) => volume.name === name && volume.node_id === node.id);

/** Slot 0 is a task of a global service, which gets no replacement elsewhere. */
const willBeReplaced = ({ slot, desired_state, status }: Task): boolean =>
  slot !== 0 && !isTerminal(desired_state) && !isTerminal(status.state);

/** Returns the node's volumes to which the task is bound. There are none while its service has several tasks. */
function listBoundVolumes(node: Node, task: Task, { volumes }: VolumeRecords): Volume[] {
  const names = listVolumeNamesOnNode(node, task);
  return volumes.filter(
    ({ name, node_id, services }) =>
      node_id === node.id && names.includes(name) && services.includes(task.service_name),
  );
}

const isMoving = (volume: Volume, { moving }: VolumeRecordsWithMoves): boolean =>
  isBeingMoved(volume) || moving.includes(volume.name);

/**
 * Whether the task will find the data on another node without a move: the volume has a driver, or a user has copied it
 * there.
 */
const reachesOtherNodes = ({ has_driver, copies }: Volume): boolean =>
  has_driver || copies.some(({ state }) => state === 'copied');
