/**
 * Drains a node with `--move-volumes`: the local volumes of the node's tasks move to other nodes together with the
 * tasks. This is the client's side, which calls the managers' API (`cluster`).
 *
 * A service is "bound" to a volume (listed in its `services`) if its tasks must run on the node with the data, and so
 * follow a move. The policy `on_loss` says whether tasks that cannot run there `wait`, or start `empty` elsewhere.
 */
import { getErrorMessage, SwarmError, swarmError } from '../../lib/errors.js';
import { collectItems } from '../../lib/listing.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { MovePreview } from '../../proto/gen/swarm/v1/MovePreview.js';
import type { MoveVolumeRequest } from '../../proto/gen/swarm/v1/MoveVolumeRequest.js';
import type { Node, Task, Volume } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import { formatForcedDrain } from '../convergence/drain-obstacles.js';
import { getNodeName } from '../node/name.js';
import { isTerminal, isDesiredToRun } from '../task/state.js';
import {
  listBoundVolumesOnNode,
  hasLocalData,
  fetchVolumeRecords,
  type VolumeRecords,
} from '../warnings/volume-context.js';
import { isBeingMoved } from './activity.js';
import { resolveOnLossPolicy } from './binding.js';
import { isDisposableVolume } from './default-copies.js';
import { formatExactVolumeRef, listNodeIndependentVolumeNames, writesToVolume } from './names.js';
import { getDataNodeId } from './sharing.js';
import { formatVolumeSetting } from '../service/label-settings.js';

/** The API client (`cluster`) with the methods that a drain needs, and the context (`call`) to pass to each of them. */
type DrainAccess = ClusterAccess<'getCluster' | 'listVolumes' | 'listTasks' | 'moveVolume' | 'cancelVolumeOperation'>;

export interface DrainMoves<Response> {
  /** One entry for each group of volumes that move together. `ref` is the volume's name in commands. */
  moves: { volume: Volume; ref: string; answer: Response }[];
  /** The volumes that the managers refuse to move. */
  unmovable: { volume: Volume; why: string }[];
  /** DRAIN_WITHOUT_MOVE, if `--move-volumes` is refused as a whole. */
  refusal: Error | undefined;
}

/**
 * Throws DRAIN_WITHOUT_MOVE if the node has all the data of a service whose replicas are not bound to the volume, and
 * so would not follow a move. After the drain, those replicas would wait forever, or all start empty. The error
 * suggests `x-shared`, which makes all tasks of a service use the one copy of a volume.
 */
export async function ensureReplicasFollowMoves(
  { cluster, call }: ClusterAccess<'listTasks'>,
  node: Node,
  volumes: readonly Volume[],
): Promise<void> {
  const volumesWithData = volumes.filter(
    (volume) =>
      volume.node_id === node.id && volume.in_use && hasLocalData(volume) && volume.policy.on_loss !== 'empty',
  );
  if (volumesWithData.length === 0) return;
  const filters = { 'desired-state': { values: ['ready', 'running'] } };
  const tasks = (await collectItems((await cluster.listTasks({ filters }, call)).tasks)).filter(
    (task) => isDesiredToRun(task) && !isTerminal(task.status.state) && getDataNodeId(task) !== '',
  );
  for (const { name, services } of volumesWithData) {
    const mountingTasks = tasks.filter((task) => listNodeIndependentVolumeNames(task).includes(name));
    /**
     * The tasks of replicated services. Tasks of global services (slot 0), of jobs, and of `swarm run` are left out.
     */
    const replicas = mountingTasks.filter(({ slot, job_iteration, run }) => slot > 0 && job_iteration === null && !run);
    const [strandedService] =
      [...Map.groupBy(replicas, ({ service_name }) => service_name)].find(
        ([service, serviceTasks]) =>
          !services.includes(service) && serviceTasks.every((task) => getDataNodeId(task) === node.id),
      ) ?? [];
    const writesData = (task: Task): boolean => writesToVolume(task, name) && !isDisposableVolume(task, name);
    if (strandedService === undefined || !mountingTasks.some(writesData)) continue;
    const why =
      `all replicas of ${strandedService} have their volume ${name} on ${getNodeName(node)}, and would not move with it. ` +
      `Set ${formatVolumeSetting('x-shared', 'true', name)}. If they can do without its data, set ${formatVolumeSetting('x-on-loss', 'empty', name)}`;
    throw swarmError('DRAIN_WITHOUT_MOVE', { why, node: getNodeName(node) });
  }
}

/** Returns what `drainWithMoves` would do now. */
export async function previewDrainMoves(
  access: ClusterAccess<'listTasks' | 'previewMove'>,
  node: Node,
  records: VolumeRecords,
): Promise<DrainMoves<MovePreview>> {
  const plan = await requestMoves(node, records, async (request) => {
    const answer = await access.cluster.previewMove(request, access.call);
    return { answer, takesAlong: ({ name }) => answer.volumes.includes(name) };
  });
  try {
    await ensureReplicasFollowMoves(access, node, records.volumes);
    return plan;
  } catch (error) {
    if (!(error instanceof SwarmError) || error.code !== 'DRAIN_WITHOUT_MOVE') throw error;
    return { ...plan, refusal: error };
  }
}

/**
 * Starts a move for each movable volume of the node, and then runs `drain`. Each `answer` is the volume's record with
 * its move. On an error, cancels the moves that it has started.
 */
export async function drainWithMoves(
  access: DrainAccess,
  node: Node,
  drain: () => Promise<unknown>,
): Promise<DrainMoves<Volume>> {
  const records = await fetchVolumeRecords(access);
  await ensureReplicasFollowMoves(access, node, records.volumes);
  const startedMoves: Volume[] = [];
  try {
    const plan = await requestMoves(node, records, async (request, record) => {
      const answer = await access.cluster.moveVolume(request, access.call);
      if (!isBeingMoved(record)) startedMoves.push(record);
      return { answer, takesAlong: ({ id }) => answer.operation?.volumes.includes(id) ?? false };
    }).catch((cause: unknown) => {
      throw swarmError('DRAIN_WITHOUT_MOVE', { why: getErrorMessage(cause), node: getNodeName(node) }, { cause });
    });
    if (plan.refusal) throw plan.refusal;
    await drain();
    return plan;
  } catch (error) {
    await cancelMoves(access, startedMoves);
    throw error;
  }
}

/** Returns the error for a drain that has left volumes behind. */
export function makeVolumesLeftError(node: Node, { unmovable }: DrainMoves<unknown>): SwarmError {
  const name = getNodeName(node);
  const [volumes, why] = [
    unmovable.map(({ volume }) => volume.name).join(', '),
    unmovable.map(({ why }) => why).join('; '),
  ];
  return swarmError('DRAIN_LEFT_VOLUMES', { node: name, volumes, why, stop: formatForcedDrain(shellQuote(name)) });
}

/** Requests or previews the move of one volume. `takesAlong` tells whether another volume is part of the same move. */
type MoveRequester<Response> = (
  request: MoveVolumeRequest,
  record: Volume,
) => Promise<{ answer: Response; takesAlong: (other: Volume) => boolean }>;

/**
 * Requests or previews a move for each of the node's bound volumes. `node: ''` lets the managers choose the
 * destination, and `max_pause: 0` uses the default limit for how long the tasks may be stopped.
 */
async function requestMoves<Response>(
  node: Node,
  records: VolumeRecords,
  request: MoveRequester<Response>,
): Promise<DrainMoves<Response>> {
  const plan: Omit<DrainMoves<Response>, 'refusal'> = { moves: [], unmovable: [] };
  const groups: ((other: Volume) => boolean)[] = [];
  for (const volume of listBoundVolumesOnNode(node, records.volumes)) {
    if (groups.some((includes) => includes(volume))) continue;
    const hasUniqueName = records.volumes.every(({ id, name }) => id === volume.id || name !== volume.name);
    try {
      const { answer, takesAlong } = await request(
        { ref: formatExactVolumeRef(volume), node: '', max_pause: 0 },
        volume,
      );
      groups.push(takesAlong);
      plan.moves.push({ volume, ref: hasUniqueName ? volume.name : `${getNodeName(node)}:${volume.name}`, answer });
    } catch (error) {
      if (!(error instanceof SwarmError) || error.retryable || error.code === 'SCHEDULED_BACKUP_RUNNING') throw error;
      plan.unmovable.push({ volume, why: error.message });
    }
  }
  return { ...plan, refusal: findRefusal(node, plan, records) };
}

/**
 * Returns the error that refuses the whole drain, if any. The drain may leave a volume behind only if its tasks wait
 * for the volume. Other tasks would start empty on another node.
 */
function findRefusal(
  node: Node,
  { moves, unmovable }: Omit<DrainMoves<unknown>, 'refusal'>,
  { cluster }: VolumeRecords,
): Error | undefined {
  const name = getNodeName(node);
  const createRefusal = (why: string, remedy: string): Error =>
    swarmError('DRAIN_WITHOUT_MOVE', { why, node: name }, { suggestion: `. ${remedy}` });
  const wouldStartEmpty = unmovable.find(({ volume }) => resolveOnLossPolicy(volume, cluster) === 'empty');
  if (wouldStartEmpty)
    return createRefusal(
      wouldStartEmpty.why,
      `In a drain, its tasks would start empty on another node. To accept that, leave out --move-volumes. To prevent it, set ${formatVolumeSetting('x-on-loss', 'wait', wouldStartEmpty.volume.name)}`,
    );
  if (moves.length > 0 || unmovable.length === 0) return undefined;
  return createRefusal(
    unmovable.map(({ why }) => why).join('; '),
    'To drain the node without these volumes, leave out --move-volumes',
  );
}

async function cancelMoves({ cluster, call }: DrainAccess, volumes: readonly Volume[]): Promise<void> {
  // Errors are ignored: a move that has finished meanwhile need not be cancelled.
  await Promise.allSettled(
    volumes.map((volume) => cluster.cancelVolumeOperation({ ref: formatExactVolumeRef(volume) }, call)),
  );
}
