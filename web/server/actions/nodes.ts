/** The web UI's action for `swarm node update --availability`. */
import * as v from 'valibot';
import { swarmError } from '../../../lib/errors.js';
import { someOf } from '../../../lib/some-of.js';
import { forecastDrain } from '../../../model/disruption/forecasts.js';
import { describeDowntime } from '../../../model/disruption/words.js';
import { nodeName } from '../../../model/node/name.js';
import { withMoves } from '../../../model/volume/drain-moves.js';
import { dataLeftBehind } from '../../../model/warnings/data-left.js';
import type { NodeSpec } from '../../../proto/types.js';
import { name } from '../row.js';
import { drainEffects, movesAlong } from './drain-plan.js';
import { change, needless, planOf, swarm, type Kinds } from './kind.js';

const WORDS: Record<NodeSpec['availability'], { state: string; done: string; note: string }> = {
  active: {
    state: 'active',
    done: 'takes tasks again',
    note: 'the node takes new tasks, and those of global services start on it. Tasks that run elsewhere stay there, unless you use "swarm service rebalance"',
  },
  pause: { state: 'paused', done: 'is paused', note: 'the node keeps its tasks, and gets no new ones' },
  drain: { state: 'drained', done: 'is being drained', note: 'the node gets no tasks until you make it active again' },
};

export const nodeKinds: Kinds<'set-availability'> = {
  'set-availability': {
    shape: v.object({
      kind: v.literal('set-availability'),
      node: name,
      availability: v.picklist(['active', 'pause', 'drain']),
      moveVolumes: v.exactOptional(v.boolean()),
    }),
    async prepare({ node: ref, availability, moveVolumes = false }, context) {
      const { cluster, call } = context;
      if (moveVolumes && availability !== 'drain')
        throw swarmError('USAGE', { why: 'volumes can be moved only with a drain' });
      const node = await cluster.getNode({ ref }, call);
      const shown = nodeName(node);
      const { state, done, note } = WORDS[availability];
      const flags = ['--availability', availability, ...(moveVolumes ? ['--move-volumes'] : [])];
      const command = swarm('node', 'update', ...flags, ref);
      const moves = moveVolumes ? await movesAlong(context, node) : [];
      const isSame = node.spec.availability === availability;
      if (isSame && moves.length === 0) return needless(command, `node ${shown} is ${state} already`);

      const spec = { ...node.spec, availability, drain_deadline: '' };
      const differences = isSame ? [] : [{ key: 'availability', old: node.spec.availability, new: availability }];
      const effects = availability === 'drain' ? await drainEffects(context, node, moves) : [];
      const ofDrain = availability === 'drain' ? await forecastDrain(context, node) : [];
      // The drain's forecast does not know about the volume moves, which are not stored yet, so their downtimes take
      // precedence.
      const downtimes = new Map(
        [...ofDrain, ...moves.flatMap((move) => move.downtimes)].map((one) => [one.service, one]),
      );
      const moved = moves.map(({ volumes }) => volumes);
      const update = () => cluster.updateNode({ ref: node.id, version: node.version.index, spec, force: false }, call);
      return {
        plan: planOf(command, [node.id, node.spec, moved], {
          changes: [change('update', 'node', shown, { differences, effects })],
          notes: [note],
          warnings: [
            ...[...downtimes.values()].map(describeDowntime),
            ...moves.flatMap(({ warnings }) => warnings),
            ...(await dataLeftBehind(context, node, spec, moved.flat())),
          ],
        }),
        async run() {
          const plan = moveVolumes ? await withMoves(context, node, update) : void (await update());
          const staying = (plan?.staying ?? []).map(({ volume }) => volume.name);
          return {
            text: `node ${shown} ${done}${staying.length > 0 ? `. These volumes stay: ${someOf(staying)}` : ''}`,
          };
        },
      };
    },
  },
};
