/** Warns people about local volumes before a task must leave its node, because their data stays behind. */
import { collect } from '../../lib/listing.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { ClusterAccess } from '../cluster-access.js';
import { nodeName } from '../node/name.js';
import { matches, parseConstraint } from '../service/constraint.js';
import { volumesOn } from '../service/local-volumes.js';
import { isTerminal } from '../task/state.js';
import { onLossOf, tracksVolumes } from '../volume/binding.js';
import type { Cluster, Node, NodeSpec, Service, Task, Volume } from '../../proto/types.js';

const COPY = '"swarm volume cp" copies volumes';
const MOVE = '"swarm volume move VOLUME" moves a volume with its tasks';

interface NamedNode {
  /** The node's name for people. */
  name: string;
  node: Node;
}

export interface VolumeRecords {
  cluster: Cluster;
  /** Empty while the managers keep none. */
  volumes: readonly Volume[];
}

type RecordAccess = ClusterAccess<'getCluster' | 'listVolumes'>;

export async function volumeRecords({ cluster: api, call }: RecordAccess): Promise<VolumeRecords> {
  const cluster = await api.getCluster({}, call);
  return { cluster, volumes: tracksVolumes(cluster) ? (await api.listVolumes({}, call)).volumes : [] };
}

/**
 * Returns warnings about tasks that would have to leave the node, and their local data, under this specification.
 * `moving`: names of volumes whose moves will be stored first.
 */
export async function dataLeftBehind(
  access: RecordAccess & ClusterAccess<'listTasks' | 'listServices'>,
  node: Node,
  spec: NodeSpec,
  moving: readonly string[] = [],
): Promise<string[]> {
  const { cluster, call } = access;
  const { tasks } = await cluster.listTasks({ filters: { node: { values: [node.id] } } }, call);
  const withData = (await collect(tasks)).filter((task) =>
    volumesOn(node, task).some((name) => !moving.includes(name)),
  );
  if (withData.length === 0) return [];
  const name = nodeName(node);
  const records = await volumeRecords(access);
  if (spec.availability === 'drain')
    return node.spec.availability === 'drain' ? [] : drainWarnings({ name, node }, withData, records);
  const listed = await collect((await cluster.listServices({ filters: {} }, call)).services);
  const services = listed.map(({ service }) => service);
  return unfitWarnings({ name, before: node, after: { ...node, spec } }, withData, services, records);
}

/**
 * Returns the warnings for a node that is drained. `tasks`: those on the node. Tasks of global services do not move.
 */
function drainWarnings({ name, node }: NamedNode, tasks: readonly Task[], records: VolumeRecords): string[] {
  const { waiting, empty, isMovable } = fatesOf(node, tasks, records);
  const along = `To take the data along, use "swarm node update --availability drain --move-volumes ${shellQuote(name)}"`;
  return [
    waiting && `these tasks stop and wait, since their data stays on ${name}: ${waiting}. ${along}`,
    empty &&
      `local volumes stay on ${name}, so these tasks start with empty ones if they move to another node: ${empty}. ` +
        (isMovable ? 'Next time, --move-volumes takes the data along' : COPY),
  ].filter((warning) => warning !== '');
}

/** Returns the warnings for a node whose labels or role change, about tasks that may not stay. */
function unfitWarnings(
  { name, before, after }: { name: string; before: Node; after: Node },
  tasks: readonly Task[],
  services: readonly Service[],
  records: VolumeRecords,
): string[] {
  if (after.spec.availability !== 'active') return []; // a paused node keeps its tasks
  const constraints = new Map(
    services.map(({ id, spec }) => [id, (spec.task_template.placement?.constraints ?? []).map(parseConstraint)]),
  );
  const mustLeave = ({ service_id: id }: Task): boolean => {
    const asked = constraints.get(id) ?? [];
    return matches(asked, before) && !matches(asked, after);
  };
  const { waiting, empty } = fatesOf(before, tasks.filter(mustLeave), records);
  const unfit = `${name} does not meet the constraints of these tasks any more`;
  return [
    waiting && `${unfit}. They stop and wait, since their data stays there: ${waiting}. ${MOVE}`,
    empty && `${unfit}. They move away, but their local volumes stay there: ${empty}. ${COPY}`,
  ].filter((warning) => warning !== '');
}

/** Returns the warnings for a node that was removed, about the volumes whose true copies it had. */
export function removalWarnings({ name, node }: NamedNode, { cluster, volumes }: VolumeRecords): string[] {
  const lost = boundTo(node, volumes).filter((volume) => onLossOf(volume, cluster) === 'wait');
  if (lost.length === 0) return [];
  return [
    `the data of these volumes was on ${name}, so their tasks wait: ${lost.map((volume) => volume.name).join(', ')}. ` +
      '"swarm volume restore VOLUME" brings back a backup, and "swarm volume use --empty VOLUME" starts without the data',
  ];
}

/** Returns the volumes on the node that tasks of present services follow. */
export const boundTo = (node: Node, volumes: readonly Volume[]): Volume[] =>
  volumes.filter(
    ({ node_id, services, in_use, has_data, shared }) =>
      node_id === node.id && services.length > 0 && in_use && has_data && !shared,
  );

interface Fates {
  /** Texts such as "web.1 (data); db.1 (db)", or "": the tasks that wait for their data, and those that leave it. */
  waiting: string;
  empty: string;
  /** Whether a move could have taken some of the latter along. */
  isMovable: boolean;
}

function fatesOf(node: Node, tasks: readonly Task[], { cluster, volumes }: VolumeRecords): Fates {
  const here = volumes.filter(({ node_id }) => node_id === node.id);
  const found = { waiting: [] as string[], empty: [] as string[], isMovable: false };
  for (const task of tasks) {
    if (task.slot === 0 || isTerminal(task.desired_state) || isTerminal(task.status.state)) continue;
    const recordOf = (name: string): Volume | undefined =>
      here.find((volume) => volume.name === name && volume.services.includes(task.service_name));
    const staying = volumesOn(node, task).filter((name) => !reachesOtherNodes(recordOf(name)));
    const bound = staying.flatMap((name) => recordOf(name) ?? []);
    if (staying.length === 0) continue;
    const waits = bound.some((volume) => onLossOf(volume, cluster) !== 'empty');
    found[waits ? 'waiting' : 'empty'].push(`${task.service_name}.${task.slot} (${staying.join(', ')})`);
    found.isMovable ||= !waits && bound.length > 0;
  }
  return { ...found, waiting: found.waiting.sort().join('; '), empty: found.empty.sort().join('; ') };
}

/** Whether the task will find the data on another node. */
const reachesOtherNodes = (volume: Volume | undefined): boolean =>
  volume !== undefined &&
  (volume.shared || volume.operation?.kind === 'move' || volume.copies.some(({ state }) => state === 'copied'));
