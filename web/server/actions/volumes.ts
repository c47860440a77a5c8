/** `swarm volume move`. */
import * as v from 'valibot';
import { hasCode, messageOf } from '../../../lib/errors.js';
import { someOf } from '../../../lib/some-of.js';
import { exactRef } from '../../../model/volume/names.js';
import { tasksText, type Effect } from '../../../stackfiles/plan/effects.js';
import { name } from '../row.js';
import { change, needless, planOf, swarm, typed, type Kinds } from './kind.js';

export const volumeKinds: Kinds<'move-volume'> = {
  'move-volume': {
    shape: v.object({ kind: v.literal('move-volume'), volume: name, node: typed(512) }),
    async prepare({ volume: ref, node: asked }, { cluster, call, mirror }) {
      const volume = await cluster.getVolume({ ref }, call);
      const request = { ref: exactRef(volume), node: asked, max_pause: 0 };
      const command = swarm('volume', 'move', ref, ...(asked === '' ? [] : [asked]));
      const preview = await cluster.previewMove(request, call).catch((error: unknown) => {
        if (!hasCode(error, 'MOVE_NEEDLESS')) throw error;
        return messageOf(error);
      });
      if (typeof preview === 'string') return needless(command, preview);
      const { to_node: to, volumes, tasks, warnings } = preview;
      await mirror.loaded(call.signal);
      const differences = [{ key: 'node', old: mirror.state.nameOfNode(volume.node_id), new: to }];
      const others = volumes.slice(1);
      const stops = `stops ${tasksText(tasks.length)} for a last pass, then continues on ${to}: ${someOf(tasks)}`;
      const effects: Effect[] = [
        { kind: 'move', text: tasks.length > 0 ? 'copies the data while its tasks run' : 'copies the data' },
        ...(others.length > 0
          ? [{ kind: 'move', text: `takes along what its tasks also need: ${someOf(others)}` } as const]
          : []),
        ...(tasks.length > 0 ? [{ kind: 'replace', text: stops } as const] : []),
      ];
      return {
        plan: planOf(command, [volume.id, volume.node_id, to, volumes], {
          changes: [change('update', 'volume', volume.name, { differences, effects })],
          notes: ['After a failure, the tasks run where they were. The old copy stays until "swarm volume rm"'],
          warnings,
        }),
        async run() {
          await cluster.moveVolume(request, call);
          return { text: `volume ${volume.name} is being moved to ${to}` };
        },
      };
    },
  },
};
