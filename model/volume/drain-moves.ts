/** A drain that takes the volumes of the node's tasks along. */
import { messageOf, swarmError } from '../../lib/errors.js';
import { groupBy } from '../../lib/group-by.js';
import { collect } from '../../lib/listing.js';
import type { Node, Volume } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import { nodeName } from '../node/name.js';
import { isTerminal, isWanted } from '../task/state.js';
import { boundTo, volumeRecords } from '../warnings/data-left.js';
import { hasLocalData } from '../warnings/volume-facts.js';
import { isBeingMoved } from './activity.js';
import { tracksVolumes } from './binding.js';
import { exactRef, volumeNamesOf, writesTo } from './names.js';
import { placeOfData } from './sharing.js';

type Access = ClusterAccess<'getCluster' | 'listVolumes' | 'listTasks' | 'moveVolume' | 'cancelVolumeOperation'>;

interface Move {
  volume: Volume;
  /** How a user names the volume. */
  ref: string;
}

/** Returns all records of volumes. Throws USAGE if the managers keep none. */
export async function movableVolumes(access: Access): Promise<readonly Volume[]> {
  const { cluster, volumes } = await volumeRecords(access);
  if (tracksVolumes(cluster)) return volumes;
  throw swarmError('USAGE', { why: '--move-volumes needs a newer version of swarm-ts on all managers' });
}

export const notDrained = (node: Node, cause: unknown): Error =>
  swarmError('DRAIN_WITHOUT_MOVE', { why: messageOf(cause), node: nodeName(node) }, { cause });

/**
 * Throws DRAIN_WITHOUT_MOVE if the node has all the data of a service whose replicas follow no move. After the drain,
 * they would wait without an end, or all start empty.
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

/** Stores a move for each volume of the node, and then runs `drain`. If any of that is refused, nothing changes. */
export async function withMoves(access: Access, node: Node, drain: () => Promise<unknown>): Promise<Move[]> {
  const volumes = await movableVolumes(access);
  await checkAllFollow(access, node, volumes);
  const moves: Move[] = [];
  const begun: Volume[] = [];
  try {
    for (const record of boundTo(node, volumes)) {
      if (moves.some(({ volume }) => volume.operation?.volumes.includes(record.id))) continue;
      const volume = await access.cluster.moveVolume({ ref: exactRef(record), node: '', max_pause: 0 }, access.call);
      const isAlone = volumes.every(({ id, name }) => id === record.id || name !== record.name);
      moves.push({ volume, ref: isAlone ? record.name : `${nodeName(node)}:${record.name}` });
      if (!isBeingMoved(record)) begun.push(record);
    }
  } catch (error) {
    await cancel(access, begun);
    throw notDrained(node, error);
  }
  await drain().catch(async (error: unknown) => {
    await cancel(access, begun);
    throw error;
  });
  return moves;
}

async function cancel({ cluster, call }: Access, volumes: readonly Volume[]): Promise<void> {
  // A move that has ended meanwhile needs no cancel.
  await Promise.allSettled(volumes.map((one) => cluster.cancelVolumeOperation({ ref: exactRef(one) }, call)));
}
