/**
 * Warns about local volumes and host folders that stay behind when tasks must leave a node, because it is drained,
 * removed or relabelled.
 */
import { capital } from '../../lib/human.js';
import { collect } from '../../lib/listing.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { ClusterAccess } from '../cluster-access.js';
import { formatForcedDrain } from '../convergence/drain-obstacles.js';
import { writtenFolders } from '../host-paths/binds.js';
import { tracksHostPaths } from '../host-paths/entries.js';
import { nodeName } from '../node/name.js';
import { mayBeReproducible } from '../project/mounts.js';
import { matches, parseConstraint } from '../service/constraint.js';
import { volumesOn } from '../service/local-volumes.js';
import { isTerminal } from '../task/state.js';
import { isBeingMoved } from '../volume/activity.js';
import { isReceiver } from '../volume/archive.js';
import { onLossOf } from '../volume/binding.js';
import { previewDrainMoves, type DrainMoves } from '../volume/drain-moves.js';
import type { MovePreview } from '../../proto/gen/swarm/v1/MovePreview.js';
import type { Node, NodeSpec, Service, Task, Volume } from '../../proto/types.js';
import { isInSync, isStandby } from '../volume/standby.js';
import { awaitedFolderWarning, awaitedPaths, forgottenFolderWarnings, leftFolderWarnings } from './host-folders.js';
import { boundTo, nodesFor, volumeRecords, type RecordAccess, type VolumeRecords } from './volume-facts.js';

const COPY = '"swarm volume cp" copies volumes';
const MOVE = '"swarm volume move VOLUME" moves a volume with its tasks';

interface NamedNode {
  /** The node's display name. */
  name: string;
  node: Node;
}

interface Outlook extends VolumeRecords {
  /** The names of volumes whose moves start before the node is changed. */
  moving: readonly string[];
}

type LeftAccess = RecordAccess & ClusterAccess<'listTasks' | 'listServices' | 'listNodes'>;
type DrainAccess = LeftAccess & ClusterAccess<'previewMove'>;

/**
 * Returns warnings about the tasks that would have to leave the node if it got `spec`, and about their local data.
 * `moving` are the names of volumes whose moves start first.
 */
export async function dataLeftBehind(
  access: DrainAccess,
  node: Node,
  spec: NodeSpec,
  moving: readonly string[] = [],
): Promise<string[]> {
  const { cluster, call } = access;
  const { tasks } = await cluster.listTasks({ filters: { node: { values: [node.id] } } }, call);
  const withData = (await collect(tasks))
    .filter(({ service_labels }) => !isStandby(service_labels))
    .filter(
      (task) => volumesOn(node, task).some((name) => !moving.includes(name)) || writtenFolders(task.spec).length > 0,
    );
  const isDrain = spec.availability === 'drain';
  // A paused node keeps its tasks.
  if (withData.length === 0 || spec.availability === 'pause' || (isDrain && node.spec.availability === 'drain'))
    return [];
  const named = { name: nodeName(node), node };
  const known = await volumeRecords(access);
  // A drain switches a database over to its standby, if that is in sync.
  const switching = isDrain ? boundTo(node, known.volumes).filter(isInSync) : [];
  const records = { ...known, moving: [...moving, ...switching.map(({ name }) => name)] };
  const leaving = isDrain ? withData : unfitTasks(node, { ...node, spec }, withData, await servicesOf(access));
  const fates = fatesOf(node, leaving, records);
  return [
    ...(isDrain ? await drainWarnings(access, named, spec, fates, records) : unfitWarnings(named, fates)),
    ...(await foldersLeft(access, { from: node, isExcluded: !isDrain }, leaving, records)),
  ];
}

/** Returns the warnings about the folders of a node that is removed. */
export async function foldersOfRemoved(access: LeftAccess, node: Node, records: VolumeRecords): Promise<string[]> {
  if (tracksHostPaths(records.cluster)) {
    const specs = node.host_paths.length > 0 ? (await servicesOf(access)).map(({ spec }) => spec) : [];
    return forgottenFolderWarnings(node, specs);
  }
  const { tasks } = await access.cluster.listTasks({ filters: { node: { values: [node.id] } } }, access.call);
  return foldersLeft(access, { from: node, isExcluded: true }, await collect(tasks), { ...records, moving: [] });
}

/**
 * Warns about tasks that wait for their folders, or start on another node without them. A task that follows a volume
 * gets the warnings of that move instead. `isExcluded` means that constraints send the tasks away, and not a drain.
 */
async function foldersLeft(
  access: LeftAccess,
  { from, isExcluded }: { from: Node; isExcluded: boolean },
  tasks: readonly Task[],
  records: Outlook,
): Promise<string[]> {
  const isTied = (task: Task): boolean =>
    recordsOf(from, task, records).some(
      (volume) =>
        isMoving(volume, records) || (!reachesOtherNodes(volume) && onLossOf(volume, records.cluster) !== 'empty'),
    );
  const writers = tasks.filter((task) => hasSuccessor(task) && writtenFolders(task.spec).length > 0);
  if (writers.length === 0) return [];
  const nodes = (await collect((await access.cluster.listNodes({ filters: {} }, access.call)).nodes)).filter(
    ({ id, spec, status }) => id !== from.id && spec.availability === 'active' && status.state === 'ready',
  );
  return (await servicesOf(access)).flatMap(({ id, spec }) => {
    const own = writers.filter(({ service_id }) => service_id === id);
    const others = own.length > 0 ? nodesFor(spec, { nodes }) : [];
    const setting = { cluster: records.cluster, from, others, isExcluded };
    const fates = own.map((task) => ({ task, paths: awaitedPaths(task, spec, setting) }));
    const moving = fates.flatMap(({ task, paths }) => (paths.length > 0 || isTied(task) ? [] : task));
    const [only, more] = others;
    return [
      ...fates.flatMap(({ task, paths }) => (paths.length > 0 ? awaitedFolderWarning(task, paths, setting) : [])),
      ...(only ? leftFolderWarnings({ tasks: moving, from, spec, to: more ? undefined : nodeName(only) }) : []),
    ];
  });
}

async function servicesOf({ cluster, call }: LeftAccess): Promise<Service[]> {
  const listed = await collect((await cluster.listServices({ filters: {} }, call)).services);
  return listed.map(({ service }) => service);
}

/** Returns the warnings for a node that is drained. They recommend only moves that the managers would accept now. */
async function drainWarnings(
  access: DrainAccess,
  { name, node }: NamedNode,
  spec: NodeSpec,
  { waiting, empty, isMovable }: Fates,
  records: Outlook,
): Promise<string[]> {
  const plan = waiting || isMovable ? await previewDrainMoves(access, node, records) : undefined;
  const canAllMove =
    plan !== undefined &&
    !plan.refusal &&
    plan.staying.length === 0 &&
    plan.moves.every(({ answer }) => !answer?.obstacle);
  const along = `"swarm node update --availability drain --move-volumes ${shellQuote(name)}"`;
  const ways = canAllMove
    ? [`To take the data along, use ${along}`]
    : describePartialMove(plan, records, spec.drain_deadline === '' ? shellQuote(name) : undefined);
  return [
    waiting && [`these tasks cannot move, since their data stays on ${name}: ${waiting}`, ...ways].join('. '),
    empty &&
      `local volumes stay on ${name}, so these tasks start with empty ones if they move to another node: ${empty}. ` +
        (isMovable && canAllMove ? 'Next time, --move-volumes takes the data along' : COPY),
  ].filter((warning) => warning !== '');
}

/**
 * Returns advice about the volumes that tasks wait for. `node` is the node's name for a command, or undefined if a
 * drain deadline stops the tasks anyway.
 */
function describePartialMove(
  plan: DrainMoves<MovePreview | undefined> | undefined,
  records: Outlook,
  node?: string,
): string[] {
  const isAwaited = ({ volume }: { volume: Volume }): boolean =>
    onLossOf(volume, records.cluster) !== 'empty' && !isMoving(volume, records);
  const moves = (plan?.moves ?? []).filter(isAwaited);
  const commands = moves
    .filter(({ answer }) => !answer?.obstacle)
    .map(({ ref }) => `"swarm volume move ${shellQuote(ref)}"`);
  const refusals = (plan?.staying ?? []).filter(isAwaited).map(({ why }) => capital(why));
  return [
    ...(commands.length > 0 ? [`To move what can move, use ${commands.join(' and ')}`] : []),
    ...moves.flatMap(({ answer }) => (answer?.obstacle ? [capital(answer.obstacle)] : [])),
    ...refusals,
    ...(refusals.length > 0 && node ? [`To stop the tasks that stay, use ${formatForcedDrain(node)}`] : []),
  ];
}

/** Returns the tasks that may not stay when the labels or the role of their node change. */
function unfitTasks(before: Node, after: Node, tasks: readonly Task[], services: readonly Service[]): Task[] {
  const constraints = new Map(
    services.map(({ id, spec }) => [id, (spec.task_template.placement?.constraints ?? []).map(parseConstraint)]),
  );
  const mustLeave = ({ service_id: id }: Task): boolean => {
    const asked = constraints.get(id) ?? [];
    return matches(asked, before) && !matches(asked, after);
  };
  return tasks.filter(mustLeave);
}

function unfitWarnings({ name }: NamedNode, { waiting, empty }: Fates): string[] {
  const unfit = `${name} does not meet the constraints of these tasks any more`;
  return [
    waiting && `${unfit}. They stop and wait, since their data stays there: ${waiting}. ${MOVE}`,
    empty && `${unfit}. They move away, but their local volumes stay there: ${empty}. ${COPY}`,
  ].filter((warning) => warning !== '');
}

interface Fates {
  /**
   * The tasks that will wait for their data, and those that will start with empty volumes. Each is a text such as
   * "web.1 (data); db.1 (db)", or "".
   */
  waiting: string;
  empty: string;
  /** Whether a volume move could have saved the data of some task in `empty`. */
  isMovable: boolean;
}

function fatesOf(node: Node, tasks: readonly Task[], records: Outlook): Fates {
  const found = { waiting: [] as string[], empty: [] as string[], isMovable: false };
  // Skip WAL receivers: the next receiver gets the WAL that it needs from its database.
  for (const task of tasks.filter((each) => hasSuccessor(each) && !isReceiver(each.service_labels))) {
    const own = recordsOf(node, task, records);
    const isSafe = (name: string): boolean =>
      own.some((volume) => volume.name === name && (isMoving(volume, records) || reachesOtherNodes(volume))) ||
      records.volumes.some((volume) => volume.name === name && volume.node_id === node.id && volume.has_driver);
    const staying = volumesOn(node, task).filter(
      (name) => !isSafe(name) && !hasOnlyProjectFiles(name, task, node, records),
    );
    const bound = own.filter(({ name }) => staying.includes(name));
    if (staying.length === 0) continue;
    const waits = bound.some((volume) => onLossOf(volume, records.cluster) !== 'empty');
    found[waits ? 'waiting' : 'empty'].push(`${task.service_name}.${task.slot} (${staying.join(', ')})`);
    found.isMovable ||= !waits && bound.length > 0;
  }
  return { ...found, waiting: found.waiting.sort().join('; '), empty: found.empty.sort().join('; ') };
}

/**
 * Any node can recreate such a volume from the project's files. The store tracks it only after a task has written to
 * it.
 */
const hasOnlyProjectFiles = (name: string, { spec }: Task, node: Node, { volumes }: VolumeRecords): boolean =>
  spec.container_spec.project_mounts.some((mount) => mount.volume === name && mayBeReproducible(mount)) &&
  !volumes.some((volume) => volume.name === name && volume.node_id === node.id);

const hasSuccessor = ({ slot, desired_state, status }: Task): boolean =>
  slot !== 0 && !isTerminal(desired_state) && !isTerminal(status.state);

/** Returns the node's volumes to which the task is bound. There are none while its service has several tasks. */
function recordsOf(node: Node, task: Task, { volumes }: VolumeRecords): Volume[] {
  const names = volumesOn(node, task);
  return volumes.filter(
    ({ name, node_id, services }) =>
      node_id === node.id && names.includes(name) && services.includes(task.service_name),
  );
}

const isMoving = (volume: Volume, { moving }: Outlook): boolean => isBeingMoved(volume) || moving.includes(volume.name);

/** Whether the task will find the data on another node without a move. */
const reachesOtherNodes = ({ has_driver, copies }: Volume): boolean =>
  has_driver || copies.some(({ state }) => state === 'copied');
