/**
 * The web UI's actions for `swarm volume move` and `restore`. Each returns a plan for the user to confirm, and a
 * function that runs it. `mirror` is the server's cache of the cluster state. The second argument of `createPlan` lists
 * the values whose change makes the plan outdated. One of them is a volume's `generation`, which rises whenever its
 * data moves or is replaced.
 */
import * as v from 'valibot';
import { formatRfc3339 } from '../../../lib/clock.js';
import { BACKUP_CAVEATS } from '../../../lib/data-at-risk-text.js';
import { hasCode, getErrorMessage, swarmError } from '../../../lib/errors.js';
import { collectItems } from '../../../lib/listing.js';
import { formatShortList } from '../../../lib/short-list.js';
import { describeDowntimes } from '../../../model/disruption/format.js';
import { formatExactVolumeRef } from '../../../model/volume/names.js';
import { findLatestBackupAge } from '../../../model/volume/backup-age.js';
import { selectNewestBackups } from '../../../model/volume/secondary-backups.js';
import { isStandbyInSync } from '../../../model/volume/standby.js';
import type { Node } from '../../../proto/types.js';
import { formatTaskCount, type PlannedTaskEffect } from '../../../stackfiles/plan/effects.js';
import { nameSchema } from '../call-handler.js';
import {
  createChange,
  createNoOpAction,
  createPlan,
  formatSwarmCommand,
  createTextSchema,
  formatUtcTime,
  type ActionHandlers,
} from './action-handler.js';
import { QUORUM_LOSS } from './consent.js';

const isRunningOutsideSwarm = ({ state, host_reachable, has_left }: Node['status']): boolean =>
  state === 'down' && (host_reachable || has_left);

export const volumeActions: ActionHandlers<'move-volume' | 'restore-volume'> = {
  'move-volume': {
    schema: v.object({
      kind: v.literal('move-volume'),
      volume: nameSchema,
      node: createTextSchema(512),
      force: v.exactOptional(v.boolean()),
    }),
    async prepare({ volume: ref, node: requestedNode, force = false }, { cluster, call, mirror }) {
      const volume = await cluster.getVolume({ ref }, call);
      const request = { ref: formatExactVolumeRef(volume), node: requestedNode, max_pause: 0, ...(force && { force }) };
      const command = formatSwarmCommand(
        'volume',
        'move',
        ...(force ? ['--force'] : []),
        ref,
        ...(requestedNode === '' ? [] : [requestedNode]),
      );
      const preview = await cluster.previewMove(request, call).catch((error: unknown) => {
        if (!hasCode(error, 'MOVE_NEEDLESS')) throw error;
        return getErrorMessage(error);
      });
      if (typeof preview === 'string') return createNoOpAction(command, preview);
      const { to_node: toNode, volumes, tasks, warnings } = preview;
      await mirror.waitUntilLoaded(call.signal);
      const differences = [{ key: 'node', old: mirror.state.getNodeName(volume.node_id), new: toNode }];
      const otherVolumes = volumes.slice(1);
      const stopText = `stops ${formatTaskCount(tasks.length)} for a last pass, then continues on ${toNode}: ${formatShortList(tasks)}`;
      /**
       * If the destination has a PostgreSQL standby that is in sync, the move promotes it instead of copying the data.
       */
      const isSwitchover =
        isStandbyInSync(volume) && mirror.state.getNodeName(volume.standby?.node_id ?? '') === toNode;
      const switchoverEffects: PlannedTaskEffect[] = [
        { kind: 'replace', text: `stops the primary, and promotes its standby on ${toNode}` },
      ];
      const copyEffects: PlannedTaskEffect[] = [
        { kind: 'move', text: tasks.length > 0 ? 'copies the data while its tasks run' : 'copies the data' },
        ...(otherVolumes.length > 0
          ? [
              {
                kind: 'move',
                text: `also moves the other volumes that its tasks need: ${formatShortList(otherVolumes)}`,
              } as const,
            ]
          : []),
        ...(tasks.length > 0 ? [{ kind: 'replace', text: stopText } as const] : []),
      ];
      return {
        plan: createPlan(command, [volume.id, volume.node_id, toNode, volumes], {
          ...(force && { losses: [QUORUM_LOSS], nameToConfirm: volume.name }),
          changes: [
            createChange('update', 'volume', volume.name, {
              differences,
              effects: isSwitchover ? switchoverEffects : copyEffects,
            }),
          ],
          notes: [
            'If the move fails, the tasks stay on their current node. The old copy stays until "swarm volume rm"',
          ],
          downtimes: describeDowntimes(preview.downtimes),
          warnings,
        }),
        async run() {
          await cluster.moveVolume(request, call);
          return { text: `volume ${volume.name} is being moved to ${toNode}` };
        },
      };
    },
  },
  'restore-volume': {
    schema: v.object({ kind: v.literal('restore-volume'), volume: nameSchema, node: createTextSchema(512) }),
    async prepare({ volume: ref, node }, { cluster, call }) {
      const volume = await cluster.getVolume({ ref }, call);
      const nodes = await collectItems((await cluster.listNodes({ filters: {} }, call)).nodes);
      const newest = selectNewestBackups(volume, new Map(nodes.map((each) => [each.id, each])));
      const [status, age] = [newest.backup_status, findLatestBackupAge(newest)];
      if (!age) throw swarmError('RESTORE_IMPOSSIBLE', { name: volume.name, why: 'it has no backup' });
      /**
       * The snapshot "" selects the latest backup. If that backup is `suspect`, the request names the last good backup
       * (`last_snapshot`) instead.
       */
      const snapshot = status.suspect ? status.last_snapshot : '';
      const flags = [...(node ? ['--node', node] : []), ...(snapshot ? ['--snapshot', snapshot] : [])];
      const time = Number.isFinite(age.takenAt)
        ? formatUtcTime(formatRfc3339(age.takenAt))
        : 'the last restored backup';
      const host = nodes.find(({ id }) => id === volume.node_id)?.status;
      const isHostRunning = host !== undefined && isRunningOutsideSwarm(host);
      const backup = { target: '', snapshot, cluster_id: '', volume_id: '', at: '', allow_partial: false };
      const request = {
        ref: formatExactVolumeRef(volume),
        node,
        backup,
        test: false,
        alone: false,
        before_revision: 0,
      };
      const preview = await cluster.previewVolumeRestore({ ...request, replace: false }, call);
      const effects: PlannedTaskEffect[] = [{ kind: 'move', text: `restores the data of ${time} on ${preview.node}` }];
      return {
        plan: createPlan(
          formatSwarmCommand('volume', 'restore', ...flags, ref),
          [volume.id, volume.generation, status.last_snapshot, isHostRunning],
          {
            changes: [createChange('update', 'volume', volume.name, { effects })],
            notes: ['No copy is deleted. If the old one returns, you choose which to keep'],
            losses: [
              `Data written after ${time} is not restored`,
              ...(age.caveat ? [`Earlier writes may be missing too, since ${BACKUP_CAVEATS[age.caveat]}`] : []),
              isHostRunning
                ? 'The lost host still runs, and its task may go on writing. Those writes stay behind. Stop that task first'
                : 'If the lost host is only cut off, what it goes on writing stays behind. Make sure that it is off',
            ],
            nameToConfirm: volume.name,
          },
        ),
        async run() {
          // Without `replace`, the managers refuse the restore if the lost data has reappeared.
          await cluster.restoreVolume({ ...request, replace: false }, call).catch(async (error: unknown) => {
            if (!hasCode(error, 'TASK_MAY_WRITE')) throw error;
            // The user has confirmed only the risk that the plan has shown.
            const { status: nodeStatus } = await cluster.getNode({ ref: volume.node_id }, call);
            if (nodeStatus.state !== 'down' || (isRunningOutsideSwarm(nodeStatus) && !isHostRunning)) throw error;
            await cluster.restoreVolume({ ...request, replace: true }, call);
          });
          return { text: `volume ${volume.name} is being restored` };
        },
      };
    },
  },
};
