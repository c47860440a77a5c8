/** A drain that takes the volumes of the node's tasks along. */
import { messageOf, swarmError } from '../../lib/errors.js';
import type { Node, Volume } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import { nodeName } from '../node/name.js';
import { boundTo, volumeRecords } from '../warnings/data-left.js';
import { tracksVolumes } from './binding.js';
import { exactRef } from './names.js';

type Access = ClusterAccess<'getCluster' | 'listVolumes' | 'moveVolume' | 'cancelVolumeOperation'>;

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

/** Stores a move for each volume of the node, and then runs `drain`. If any of that is refused, nothing changes. */
export async function withMoves(access: Access, node: Node, drain: () => Promise<unknown>): Promise<Move[]> {
  const volumes = await movableVolumes(access);
  const moves: Move[] = [];
  const begun: Volume[] = [];
  try {
    for (const record of boundTo(node, volumes)) {
      if (moves.some(({ volume }) => volume.operation?.volumes.includes(record.id))) continue;
      const volume = await access.cluster.moveVolume({ ref: exactRef(record), node: '', max_pause: 0 }, access.call);
      const isAlone = volumes.every(({ id, name }) => id === record.id || name !== record.name);
      moves.push({ volume, ref: isAlone ? record.name : `${nodeName(node)}:${record.name}` });
      if (record.operation?.kind !== 'move') begun.push(record);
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
