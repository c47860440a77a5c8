/**
 * The web UI's action for `swarm node update --availability`. It returns a plan for the user to confirm, and a function
 * that runs it. With `moveVolumes`, a drain also moves the local volumes of the node's tasks to other nodes.
 */
import * as v from 'valibot';
import { swarmError } from '../../../lib/errors.js';
import { formatShortList } from '../../../lib/short-list.js';
import { forecastDrain } from '../../../model/disruption/forecasts.js';
import { describeDowntimes } from '../../../model/disruption/format.js';
import { getNodeName } from '../../../model/node/name.js';
import { drainWithMoves } from '../../../model/volume/drain-moves.js';
import type { NodeSpec } from '../../../proto/types.js';
import { nameSchema } from '../call-handler.js';
import { describeDataLeft, listDrainEffects, previewVolumeMoves } from './drain-plan.js';
import {
  createChange,
  createNoOpAction,
  createPlan,
  formatSwarmCommand,
  type ActionHandlers,
} from './action-handler.js';

const AVAILABILITY_TEXTS: Record<NodeSpec['availability'], { state: string; done: string; note: string }> = {
  active: {
    state: 'active',
    done: 'takes tasks again',
    note: 'the node takes new tasks, and those of global services start on it. Tasks that run elsewhere stay there, unless you use "swarm service rebalance"',
  },
  pause: { state: 'paused', done: 'is paused', note: 'the node keeps its tasks, and gets no new ones' },
  drain: { state: 'drained', done: 'is being drained', note: 'the node gets no tasks until you make it active again' },
};

export const nodeActions: ActionHandlers<'set-availability'> = {
  'set-availability': {
    schema: v.object({
      kind: v.literal('set-availability'),
      node: nameSchema,
      availability: v.picklist(['active', 'pause', 'drain']),
      moveVolumes: v.exactOptional(v.boolean()),
    }),
    /**
     * Returns the plan and the function that runs it. The list passed to `createPlan` is the state on which the plan
     * depends: if it changes before the user confirms, the action is refused.
     */
    async prepare({ node: ref, availability, moveVolumes = false }, context) {
      const { cluster, call } = context;
      if (moveVolumes && availability !== 'drain')
        throw swarmError('USAGE', { why: 'volumes can be moved only with a drain' });
      const node = await cluster.getNode({ ref }, call);
      const displayName = getNodeName(node);
      const { state, done, note } = AVAILABILITY_TEXTS[availability];
      const flags = ['--availability', availability, ...(moveVolumes ? ['--move-volumes'] : [])];
      const command = formatSwarmCommand('node', 'update', ...flags, ref);
      const moves = moveVolumes ? await previewVolumeMoves(context, node) : [];
      const isUnchanged = node.spec.availability === availability;
      if (isUnchanged && moves.length === 0)
        return createNoOpAction(command, `node ${displayName} is ${state} already`);

      const spec = { ...node.spec, availability, drain_deadline: '' };
      const differences = isUnchanged ? [] : [{ key: 'availability', old: node.spec.availability, new: availability }];
      const effects = availability === 'drain' ? await listDrainEffects(context, node, moves) : [];
      const drainDowntimes = availability === 'drain' ? await forecastDrain(context, node) : [];
      // The forecast of the drain does not know about the volume moves, which are not stored yet. So if both the drain
      // and a move predict a downtime for a service, the move's prediction is used.
      const downtimes = new Map(
        [...drainDowntimes, ...moves.flatMap((move) => move.downtimes)].map((downtime) => [downtime.service, downtime]),
      );
      const movedVolumes = moves.map(({ volumes }) => volumes);
      const dataLeft = await describeDataLeft(context, node, spec, movedVolumes.flat());
      const update = () => cluster.updateNode({ ref: node.id, version: node.version.index, spec, force: false }, call);
      return {
        plan: createPlan(command, [node.id, node.spec, movedVolumes], {
          changes: [createChange('update', 'node', displayName, { differences, effects })],
          notes: [note],
          losses: dataLeft.losses,
          downtimes: describeDowntimes([...downtimes.values()]),
          warnings: [...moves.flatMap(({ warnings }) => warnings), ...dataLeft.warnings],
        }),
        async run() {
          const movePlan = moveVolumes ? await drainWithMoves(context, node, update) : void (await update());
          const unmovableVolumes = (movePlan?.unmovable ?? []).map(({ volume }) => volume.name);
          return {
            text: `node ${displayName} ${done}${unmovableVolumes.length > 0 ? `. These volumes stay: ${formatShortList(unmovableVolumes)}` : ''}`,
          };
        },
      };
    },
  },
};
