/**
 * Describes, for the web UI's confirmation of a drain, what it would do to the node's tasks, based on the scheduler's
 * forecast.
 */
import { compareNaturally } from '../../../lib/human.js';
import { formatShortList } from '../../../lib/short-list.js';
import { getNodeName } from '../../../model/node/name.js';
import { previewDrainMoves } from '../../../model/volume/drain-moves.js';
import { predictDataLeft } from '../../../model/warnings/data-left.js';
import { fetchVolumeRecords } from '../../../model/warnings/volume-context.js';
import type { DrainedTask } from '../../../proto/gen/swarm/v1/DrainedTask.js';
import type { MovePreview } from '../../../proto/gen/swarm/v1/MovePreview.js';
import type { Node, NodeSpec } from '../../../proto/types.js';
import { formatTaskCount, type PlannedTaskEffect } from '../../../stackfiles/plan/effects.js';
import type { ActionPlan } from '../../protocol/actions.js';
import type { WebUiCallContext } from '../context.js';
import { TASKS_NAMED_MAX } from './stack-plan.js';

/**
 * Returns the volume moves that a drain with `--move-volumes` would start. Throws if the managers would refuse one of
 * them.
 */
export async function previewVolumeMoves(context: WebUiCallContext, node: Node): Promise<MovePreview[]> {
  const { moves, refusal } = await previewDrainMoves(context, node, await fetchVolumeRecords(context));
  if (refusal) throw refusal;
  return moves.flatMap(({ answer }) => answer ?? []);
}

/**
 * The outcomes that a task can have (`fate`), the worst first. `awaits_volume`: it stays, since its local volume is on
 * the node. `no_place`: no other node can take it. `follows_volume`: it moves together with its volume.
 */
const FATE_ORDER: readonly DrainedTask['fate'][] = ['awaits_volume', 'no_place', 'follows_volume', 'moves', 'stops'];

export async function listDrainEffects(
  context: WebUiCallContext,
  node: Node,
  moves: readonly MovePreview[],
): Promise<PlannedTaskEffect[]> {
  const preview = await context.cluster.previewDrain({ ref: node.id }, context.call);
  const tasksWithMovedVolumes = new Set(moves.flatMap(({ tasks }) => tasks));
  const tasks = preview.tasks
    .map((task): DrainedTask =>
      tasksWithMovedVolumes.has(task.name) ? { ...task, fate: 'follows_volume', reason: '' } : task,
    )
    .sort((a, b) => FATE_ORDER.indexOf(a.fate) - FATE_ORDER.indexOf(b.fate) || compareNaturally(a.name, b.name));
  const groups = Map.groupBy(tasks, ({ fate, reason }) => (fate === 'no_place' ? reason : fate));
  const effects = [...groups.values()].flatMap((group) => (group[0] ? [describeTaskGroup(group[0], group, node)] : []));
  const volumeEffects = moves.map(({ volumes }): PlannedTaskEffect => ({
    kind: 'move',
    text: `moves the data of ${formatShortList(volumes)}`,
  }));
  const allEffects = [...effects, ...volumeEffects];
  return allEffects.length > 0 ? allEffects : [{ kind: 'note', text: 'no task runs on it' }];
}

function describeTaskGroup(
  { fate, reason }: DrainedTask,
  tasks: readonly DrainedTask[],
  node: Node,
): PlannedTaskEffect {
  const count = formatTaskCount(tasks.length);
  const formatTasks = (format: (task: DrainedTask) => string): string =>
    formatShortList(tasks.map(format), TASKS_NAMED_MAX);
  // The name of a global service's task ends with its node's id, which is removed here.
  const names = formatTasks(({ name }) => name.replace(`.${node.id}`, ''));
  switch (fate) {
    case 'moves':
      return { kind: 'move', text: `moves ${count}: ${formatTasks(({ name, to_node }) => `${name} to ${to_node}`)}` };
    case 'follows_volume':
      return { kind: 'move', text: `moves ${count} together with the data, after a short stop: ${names}` };
    case 'stops':
      return { kind: 'stop', text: `stops ${count} of global services: ${names}` };
    case 'no_place':
      return {
        kind: 'stuck',
        text: `keeps ${count} that no other node can take: ${names}${reason && `. Reason: ${reason}`}`,
      };
    case 'awaits_volume':
      return {
        kind: 'stuck',
        text: `keeps ${count} that can run only with the data on ${getNodeName(node)}: ${names}`,
      };
  }
}

/**
 * Describes the data that stays on a drained node. The effects already name the tasks that wait for it, and the dialog
 * has a checkbox for moves, so this is shorter than the command's warnings. `moving`: the volumes that move first.
 */
export async function describeDataLeft(
  context: WebUiCallContext,
  node: Node,
  spec: NodeSpec,
  moving: readonly string[],
): Promise<Pick<ActionPlan, 'losses' | 'warnings'>> {
  const dataLeft = spec.availability === 'drain' ? await predictDataLeft(context, node, spec, moving) : undefined;
  if (!dataLeft) return { losses: [], warnings: [] };
  const { impact, records, folderWarnings } = dataLeft;
  const plan = impact.waiting || impact.isMovable ? await previewDrainMoves(context, node, records) : undefined;
  const { moves = [], unmovable = [] } = plan ?? {};
  const canMoveMore = moves.some(({ volume, answer }) => !answer?.obstacle && !moving.includes(volume.name));
  return {
    losses: impact.empty ? [`these tasks start with empty volumes if they move to another node: ${impact.empty}`] : [],
    warnings: [
      ...(canMoveMore ? [`local volumes stay on ${getNodeName(node)}, unless you tick the box above`] : []),
      ...moves.flatMap(({ volume, answer }) =>
        answer?.obstacle && !moving.includes(volume.name) ? answer.obstacle : [],
      ),
      ...unmovable.map(({ why }) => why),
      ...folderWarnings,
    ],
  };
}
