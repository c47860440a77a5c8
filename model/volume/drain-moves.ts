/**
 * Drains a node with `--move-volumes`: the local volumes of the node's tasks move to other nodes together with the
 * tasks.
 */
import { hasCode, messageOf, SwarmError, swarmError } from '../../lib/errors.js';
import { groupBy } from '../../lib/group-by.js';
import { collect } from '../../lib/listing.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { MovePreview } from '../../proto/gen/swarm/v1/MovePreview.js';
import type { MoveVolumeRequest } from '../../proto/gen/swarm/v1/MoveVolumeRequest.js';
import type { Node, Volume } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import { formatForcedDrain } from '../convergence/drain-obstacles.js';
import { nodeName } from '../node/name.js';
import { isTerminal, isWanted } from '../task/state.js';
import {
  boundTo,
  hasLocalData,
  volumeRecords,
  type RecordAccess,
  type VolumeRecords,
} from '../warnings/volume-facts.js';
import { isBeingMoved } from './activity.js';
import { onLossOf, tracksVolumes } from './binding.js';
import { exactRef, volumeNamesOf, writesTo } from './names.js';
import { placeOfData } from './sharing.js';

type Access = ClusterAccess<'getCluster' | 'listVolumes' | 'listTasks' | 'moveVolume' | 'cancelVolumeOperation'>;

export interface DrainMoves<Answer> {
  /** One entry for each group of volumes that move together. `ref` is the volume's name in commands. */
  moves: { volume: Volume; ref: string; answer: Answer }[];
  /** The volumes that the managers refuse to move. */
  staying: { volume: Volume; why: string }[];
  /** DRAIN_WITHOUT_MOVE, if `--move-volumes` is refused as a whole. */
  refusal: Error | undefined;
}

/** Returns the store's records of all volumes. Throws USAGE if the managers are too old to have any. */
export async function movableVolumes(access: RecordAccess): Promise<VolumeRecords> {
  const records = await volumeRecords(access);
  if (tracksVolumes(records.cluster)) return records;
  throw swarmError('USAGE', { why: '--move-volumes needs a newer version of swarm-ts on all managers' });
}

/**
 * Throws DRAIN_WITHOUT_MOVE if the node has all the data of a service whose replicas are not bound to the volume, and
 * so would not follow a move. After the drain, those replicas would wait forever, or all start empty.
 */
export async function checkAllFollow(
  { cluster, call }: ClusterAccess<'listTasks'>,
  node: Node,
  volumes: readonly Volume[],
): Promise<void> {
  const kept = volumes.filter(
    (volume) =>
      volume.node_id === node.id && volume.in_use && hasLocalData(volume) && volume.policy.on_loss !== 'empty',
  );
  if (kept.length === 0) return;
  const filters = { 'desired-state': { values: ['ready', 'running'] } };
  const tasks = (await collect((await cluster.listTasks({ filters }, call)).tasks)).filter(
    (task) => isWanted(task) && !isTerminal(task.status.state) && placeOfData(task) !== '',
  );
  for (const { name, services } of kept) {
    const users = tasks.filter((task) => volumeNamesOf(task).includes(name));
    const replicas = users.filter(({ slot, job_iteration, run }) => slot > 0 && job_iteration === null && !run);
    const [left] =
      [...groupBy(replicas, ({ service_name }) => service_name)].find(
        ([service, own]) => !services.includes(service) && own.every((task) => placeOfData(task) === node.id),
      ) ?? [];
    if (left === undefined || !users.some((task) => writesTo(task, name))) continue;
    const why =
      `all replicas of ${left} have their volume ${name} on ${nodeName(node)}, and would not move with it. ` +
      `Give the volume "x-shared: true", or "x-on-loss: empty" if they can do without its data`;
    throw swarmError('DRAIN_WITHOUT_MOVE', { why, node: nodeName(node) });
  }
}

/**
 * Returns what `drainWithMoves` would do now. A move's `answer` is undefined if the managers are too old for previews.
 */
export async function previewDrainMoves(
  access: ClusterAccess<'listTasks' | 'previewMove'>,
  node: Node,
  records: VolumeRecords,
): Promise<DrainMoves<MovePreview | undefined>> {
  const plan = await requestMoves(node, records, async (request) => {
    const answer = await access.cluster.previewMove(request, access.call).catch((error: unknown) => {
      if (!hasCode(error, 'UNIMPLEMENTED')) throw error;
      return undefined;
    });
    return { answer, takesAlong: ({ name }) => answer?.volumes.includes(name) ?? false };
  });
  try {
    await checkAllFollow(access, node, records.volumes);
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
export async function withMoves(
  access: Access,
  node: Node,
  drain: () => Promise<unknown>,
): Promise<DrainMoves<Volume>> {
  const records = await movableVolumes(access);
  await checkAllFollow(access, node, records.volumes);
  const begun: Volume[] = [];
  try {
    const plan = await requestMoves(node, records, async (request, record) => {
      const answer = await access.cluster.moveVolume(request, access.call);
      if (!isBeingMoved(record)) begun.push(record);
      return { answer, takesAlong: ({ id }) => answer.operation?.volumes.includes(id) ?? false };
    }).catch((cause: unknown) => {
      throw swarmError('DRAIN_WITHOUT_MOVE', { why: messageOf(cause), node: nodeName(node) }, { cause });
    });
    if (plan.refusal) throw plan.refusal;
    await drain();
    return plan;
  } catch (error) {
    await cancel(access, begun);
    throw error;
  }
}

/** Returns the error for a drain that has left volumes behind. */
export function makeVolumesLeftError(node: Node, { staying }: DrainMoves<unknown>): SwarmError {
  const name = nodeName(node);
  const [volumes, why] = [
    staying.map(({ volume }) => volume.name).join(', '),
    staying.map(({ why }) => why).join('; '),
  ];
  return swarmError('DRAIN_LEFT_VOLUMES', { node: name, volumes, why, stop: formatForcedDrain(shellQuote(name)) });
}

type MoveRequester<Answer> = (
  request: MoveVolumeRequest,
  record: Volume,
) => Promise<{ answer: Answer; takesAlong: (other: Volume) => boolean }>;

async function requestMoves<Answer>(
  node: Node,
  records: VolumeRecords,
  request: MoveRequester<Answer>,
): Promise<DrainMoves<Answer>> {
  const found: Omit<DrainMoves<Answer>, 'refusal'> = { moves: [], staying: [] };
  const groups: ((other: Volume) => boolean)[] = [];
  for (const volume of boundTo(node, records.volumes)) {
    if (groups.some((includes) => includes(volume))) continue;
    const isAlone = records.volumes.every(({ id, name }) => id === volume.id || name !== volume.name);
    try {
      const { answer, takesAlong } = await request({ ref: exactRef(volume), node: '', max_pause: 0 }, volume);
      groups.push(takesAlong);
      found.moves.push({ volume, ref: isAlone ? volume.name : `${nodeName(node)}:${volume.name}`, answer });
    } catch (error) {
      if (!(error instanceof SwarmError) || error.retryable) throw error;
      found.staying.push({ volume, why: error.message });
    }
  }
  return { ...found, refusal: findRefusal(node, found, records) };
}

/**
 * The drain may leave a volume behind only if its tasks wait for the volume. Other tasks would start empty on another
 * node.
 */
function findRefusal(
  node: Node,
  { moves, staying }: Omit<DrainMoves<unknown>, 'refusal'>,
  { cluster }: VolumeRecords,
): Error | undefined {
  const name = nodeName(node);
  const refuse = (why: string, way: string): Error =>
    swarmError('DRAIN_WITHOUT_MOVE', { why, node: name }, { suggestion: `. ${way}` });
  const abandoned = staying.find(({ volume }) => onLossOf(volume, cluster) === 'empty');
  if (abandoned)
    return refuse(
      abandoned.why,
      `In a drain, its tasks would start empty on another node. To accept that, leave out --move-volumes. To prevent it, give the volume "x-on-loss: wait"`,
    );
  if (moves.length > 0 || staying.length === 0) return undefined;
  return refuse(
    staying.map(({ why }) => why).join('; '),
    `To drain the node and stop the tasks whose data stays, use ${formatForcedDrain(shellQuote(name))}`,
  );
}

async function cancel({ cluster, call }: Access, volumes: readonly Volume[]): Promise<void> {
  // Errors are ignored: a move that has finished meanwhile need not be cancelled.
  await Promise.allSettled(volumes.map((one) => cluster.cancelVolumeOperation({ ref: exactRef(one) }, call)));
}
