import type { Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { newId } from '../../../lib/id.js';
import type { Random } from '../../../lib/random.js';
import { taskName } from '../../../model/task/name.js';
import { futureNodeOf, isBeingMoved } from '../../../model/volume/activity.js';
import { slotWarnings } from '../../../model/volume/standby-words.js';
import { moveWarnings } from '../../../model/warnings/volume-move.js';
import type { MovePreview } from '../../../proto/gen/swarm/v1/MovePreview.js';
import type { MoveVolumeRequest } from '../../../proto/gen/swarm/v1/MoveVolumeRequest.js';
import type { Volume } from '../../../proto/types.js';
import { predictVolumeDowntimes } from '../../rules/disruption/downtime.js';
import { decideRequestedMove, findMoveObstacle } from '../../rules/placement/move-obstacles.js';
import { resolveNode } from '../../rules/objects/resolve.js';
import { findStandbyNode, type MoveDecision } from '../../rules/placement/move-decision.js';
import { planMove } from '../../rules/placement/move-plan.js';
import type { Moment } from '../../rules/tasks/plan.js';
import { resolveVolume, shownNode, tasksOn } from '../../rules/volumes/find.js';
import { forceMove, sharingOperation, updated, withOperation } from '../../rules/volumes/operation.js';
import type { Store, StoreView } from '../../store/types.js';

/**
 * Stores the request to move a volume, which the leader then carries out. If such a move is in progress, only `force`
 * changes it.
 */
export async function moveVolume(
  { store, clock, random }: { store: Store; clock: Clock; random: Random },
  { ref, node, max_pause, force }: MoveVolumeRequest,
): Promise<Volume> {
  if (max_pause < 0)
    throw swarmError('INVALID_FIELD', { field: 'max_pause', value: max_pause, expected: 'it must not be negative' });
  let answer = resolveVolume(store.view, ref);
  await store.update((view) => {
    answer = resolveVolume(view, ref);
    const nodeId = node === '' ? '' : resolveNode(view, node).id;
    if (isMovingTo(answer, nodeId)) return force ? sharingOperation(view, answer).map(forceMove) : [];
    const moment = { view, now: clock.now() };
    const decision = decideRequestedMove(moment, answer, nodeId);
    if (decision.kind === 'switchover') {
      const input = { id: newId(random), kind: 'move', promotion: 'switchover', node_id: decision.nodeId } as const;
      answer = withOperation(moment, answer, 'move', input);
      return [updated(answer)];
    }
    const { volumes, nodeId: node_id } = decision;
    const input = {
      id: newId(random),
      kind: 'move' as const,
      node_id,
      max_pause,
      ...(force && { ignores_quorum: true }),
      volumes: volumes.map(({ id }) => id),
    };
    const moving = volumes.map((volume) => withOperation(moment, volume, 'move', input));
    answer = moving[0] ?? answer;
    return moving.map(updated);
  });
  return answer;
}

/** Returns what `moveVolume` would move, to where, and what would stay behind. */
export function previewMove(moment: Moment, { ref, node, force }: MoveVolumeRequest): MovePreview {
  const { view } = moment;
  const volume = resolveVolume(view, ref);
  const asked = node === '' ? '' : resolveNode(view, node).id;
  const isUnderWay = isMovingTo(volume, asked);
  const decision = isUnderWay ? describeRunningMove(view, volume, asked) : decideRequestedMove(moment, volume, asked);
  if (decision.kind === 'switchover')
    return {
      to_node: shownNode(view, decision.nodeId),
      volumes: [volume.name],
      tasks: tasksOn(view, volume).map(taskName),
      warnings: slotWarnings(volume),
      downtimes: predictVolumeDowntimes(view, 'volume_move', [volume]),
      obstacle: '',
    };
  const { nodeId, volumes, slots } = decision;
  const [from, to] = [view.nodes.get(volume.node_id), shownNode(view, nodeId)];
  const tasks = slots.map(({ task }) => task);
  const move = { to: asked || isUnderWay ? to : undefined, tasks, moving: volumes, volumes: view.volumes };
  return {
    to_node: to,
    volumes: volumes.map(({ name }) => name),
    tasks: slots.filter(({ isActive }) => isActive).map(({ task }) => taskName(task)),
    warnings: from ? moveWarnings({ ...move, from }) : [],
    downtimes: predictVolumeDowntimes(view, 'volume_move', volumes, force),
    obstacle: findMoveObstacle(moment, volumes) ?? '',
  };
}

/** An empty `nodeId` matches any destination. */
const isMovingTo = (volume: Volume, nodeId: string): boolean =>
  isBeingMoved(volume) && [futureNodeOf(volume), ''].includes(nodeId);

function describeRunningMove(view: StoreView, volume: Volume, asked: string): MoveDecision {
  const nodeId = findStandbyNode(view, volume, asked);
  return nodeId ? { kind: 'switchover', nodeId } : { kind: 'copy', ...planMove(view, volume, futureNodeOf(volume)) };
}
