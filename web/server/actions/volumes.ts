/** The web UI's actions for `swarm volume move` and `restore`. */
import * as v from 'valibot';
import { hasCode, messageOf, swarmError } from '../../../lib/errors.js';
import { someOf } from '../../../lib/some-of.js';
import { describeDowntime } from '../../../model/disruption/words.js';
import { exactRef } from '../../../model/volume/names.js';
import { restorableOf } from '../../../model/volume/restorable.js';
import { isInSync } from '../../../model/volume/standby.js';
import { tasksText, type Effect } from '../../../stackfiles/plan/effects.js';
import { name } from '../row.js';
import { change, needless, planOf, swarm, typed, utcText, type Kinds } from './kind.js';

export const volumeKinds: Kinds<'move-volume' | 'restore-volume'> = {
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
      const isSwitchover = isInSync(volume) && mirror.state.nameOfNode(volume.standby?.node_id ?? '') === to;
      const switching: Effect[] = [{ kind: 'replace', text: `stops the primary, and promotes its standby on ${to}` }];
      const copying: Effect[] = [
        { kind: 'move', text: tasks.length > 0 ? 'copies the data while its tasks run' : 'copies the data' },
        ...(others.length > 0
          ? [{ kind: 'move', text: `also moves the other volumes that its tasks need: ${someOf(others)}` } as const]
          : []),
        ...(tasks.length > 0 ? [{ kind: 'replace', text: stops } as const] : []),
      ];
      return {
        plan: planOf(command, [volume.id, volume.node_id, to, volumes], {
          changes: [
            change('update', 'volume', volume.name, { differences, effects: isSwitchover ? switching : copying }),
          ],
          notes: [
            'If the move fails, the tasks stay on their current node. The old copy stays until "swarm volume rm"',
          ],
          warnings: [...preview.downtimes.map(describeDowntime), ...warnings],
        }),
        async run() {
          await cluster.moveVolume(request, call);
          return { text: `volume ${volume.name} is being moved to ${to}` };
        },
      };
    },
  },
  'restore-volume': {
    shape: v.object({ kind: v.literal('restore-volume'), volume: name, node: typed(512) }),
    async prepare({ volume: ref, node }, { cluster, call }) {
      const volume = await cluster.getVolume({ ref }, call);
      const { backup_status: status } = volume;
      if (status.last_good_at === '')
        throw swarmError('RESTORE_IMPOSSIBLE', { name: volume.name, why: 'it has no backup' });
      const snapshot = status.suspect ? status.last_snapshot : '';
      const flags = [...(node ? ['--node', node] : []), ...(snapshot ? ['--snapshot', snapshot] : [])];
      const time = utcText(restorableOf(status)?.until ?? status.last_good_at);
      const effects: Effect[] = [
        { kind: 'move', text: `restores the data of ${time} on ${node || 'a node that fits'}` },
      ];
      return {
        plan: planOf(swarm('volume', 'restore', ...flags, ref), [volume.id, volume.generation, status.last_snapshot], {
          changes: [change('update', 'volume', volume.name, { effects })],
          notes: ['No copy is deleted. If the old one returns, you choose which to keep'],
          warnings: [`data written after ${time} is not restored`],
        }),
        async run() {
          const backup = { target: '', snapshot, cluster_id: '', volume_id: '', at: '', allow_partial: false };
          // Without `replace`, the managers refuse the restore if the lost data has reappeared.
          const request = {
            ref: exactRef(volume),
            node,
            backup,
            test: false,
            replace: false,
            alone: false,
            before_revision: 0,
          };
          await cluster.restoreVolume(request, call);
          return { text: `volume ${volume.name} is being restored` };
        },
      };
    },
  },
};
