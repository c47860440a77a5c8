/**
 * Asks nodes to store a database's WAL in its backup target. Used by the continuous archiving and by restores. The WAL
 * comes from the "receiver", a service that streams it from the database into a spool volume. The archive's `chain`
 * names the current unbroken history of WAL, and its `fingerprint` is a checksum that proves that history.
 */
import { formatRfc3339, parseTime, sleep, type Clock } from '../../../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import { runWithTimeout } from '../../../../lib/timeout.js';
import { toArchiveRepository } from '../../../../model/volume/archive.js';
import type { BaseBackup, ResticRepository } from '../../../../model/volume/calls/backup.js';
import type { NodeCallRequest, NodeCallResult } from '../../../../model/volume/calls/calls.js';
import { computeRestorableSpan, spanCovers } from '../../../../model/volume/spans.js';
import type { BackupTarget, Task, Volume } from '../../../../proto/types.js';
import type { CallNode } from '../../../access/tunnels/node-calls.js';
import { explainVolumeCopyDenial } from '../../../rules/objects/containers.js';
import { getArchiveStatus } from '../../../rules/volumes/archive-status.js';
import type { StoreView } from '../../../store/types.js';
import { getTaskContainerId, findServingTask } from '../backup-plan.js';
import type { ArchivedDatabase, DatabaseReport } from '../driver.js';
import { getArchiver } from '../methods.js';
import { getOwnRepository, createBackupTimeLimit } from '../repository.js';
import { getReceiverSessionName, getSpoolVolumeName } from './receiver.js';

export interface ArchiveCaller {
  view: StoreView;
  callNode: CallNode;
  clock: Clock;
  signal: AbortSignal;
}

/** Returns the backup target with this name. Throws ARCHIVE_FAILED. */
export function getArchiveTarget(view: StoreView, name: string): BackupTarget {
  const target = view.backupTargets.byName(name);
  if (!target) throw swarmError('ARCHIVE_FAILED', { why: `there is no target ${name}` });
  return target;
}

/**
 * Returns a handle for running commands in the database's task. The commands fail if exec is turned off for a service
 * that uses the volume (`explainVolumeCopyDenial`).
 */
export function connectToDatabase(
  { view, callNode, clock, signal }: ArchiveCaller,
  volume: Volume,
  task: Task,
): ArchivedDatabase {
  const run: ArchivedDatabase['run'] = async (command, input) => {
    const denial = explainVolumeCopyDenial(view, volume.name);
    if (denial) throw swarmError('ARCHIVE_FAILED', { why: `that needs commands in a container, but ${denial}` });
    // Only the node can tell whether the command hangs or is starved. The manager's timeout is for a node that never
    // answers.
    const timeoutMs = limits.archive_command_ms;
    return runWithTimeout(
      clock,
      createBackupTimeLimit('command in its task', (limits.backup_slowdown_max + 1) * timeoutMs, signal),
      (signal) =>
        callNode(
          task.node_id,
          'archive-command',
          { containerId: getTaskContainerId(task), command, input, timeoutMs },
          { signal },
        ),
    );
  };
  const status = getArchiveStatus(volume);
  return { task, volume, receiver: getReceiverSessionName(status), fingerprint: status.fingerprint, run };
}

type ShipmentOptions = Partial<Omit<NodeCallRequest<'archive-ship'>, 'repository' | 'create' | 'spool'>> & {
  nodeId?: string;
};

/** Stores the WAL in a node's spool volume in the backup target. */
export async function shipWal(
  { view, callNode, signal }: ArchiveCaller,
  volume: Volume,
  shipment: ShipmentOptions = {},
): Promise<NodeCallResult<'archive-ship'>> {
  const status = getArchiveStatus(volume);
  const { nodeId = status.node_id, ...overrides } = shipment;
  const request = {
    repository: toArchiveRepository(getOwnRepository(view, getArchiveTarget(view, status.target), volume.id)),
    // Only the first shipment may create the repository. If it is missing later, the target's folder may just be
    // unmounted.
    create: status.stored_until === '',
    spool: getSpoolVolumeName(volume.id, nodeId),
    chain: status.chain,
    until: status.received_until,
    position: status.received_position,
    fingerprint: status.fingerprint,
    ...overrides,
  };
  return callNode(nodeId, 'archive-ship', request, { signal });
}

/**
 * Stores all WAL that the receiver has. If that is all of the database's WAL, it is recorded as complete `until` now,
 * and up to the end of the last WAL record (`recordEnd`). Storing the WAL needs neither the database nor the receiver's
 * task. Returns false if the volume has no receiver. Throws if the receiver's node or the target is unreachable.
 */
export async function flushArchive(caller: ArchiveCaller, volume: Volume): Promise<boolean> {
  const { node_id: nodeId, received_position: knownPosition } = getArchiveStatus(volume);
  if (nodeId === '') return false;
  const until = formatRfc3339(caller.clock.now());
  const report = await examineIfReceiverCurrent(caller, volume);
  await shipWal(
    caller,
    volume,
    report && { until, position: report.recordEnd || knownPosition, fingerprint: report.fingerprint },
  );
  return true;
}

/**
 * Resolves when the backup target has the WAL that is needed to restore the database from its `base` backup to the time
 * `at`. A new cluster would have nothing but that storage. `backups` is the repository of the volume's base backups.
 */
export async function waitForArchivedWal(
  caller: ArchiveCaller,
  volume: Volume,
  backups: ResticRepository,
  { base, at }: { base: BaseBackup; at: string },
): Promise<void> {
  const { view, callNode, clock, signal } = caller;
  const getLatestRecord = (): Volume => view.volumes.get(volume.id) ?? volume;
  const repository = toArchiveRepository(backups);
  const deadline = clock.monotonic() + limits.archive_patience_ms;
  for (let attempt = 1; ; attempt++) {
    const [flushed] = await Promise.allSettled([flushArchive(caller, getLatestRecord())]);
    const { parts } = await callNode(volume.node_id, 'archive-list', { repository }, { signal });
    if (spanCovers(computeRestorableSpan(base, parts), at)) return;
    if (attempt >= limits.set_wal_attempts_min && clock.monotonic() > deadline) {
      const cause =
        flushed.status === 'rejected'
          ? getErrorMessage(flushed.reason)
          : getLatestRecord().backup_status.archive?.failure ||
            (parseTime(at) > clock.now() ? "its node's clock is ahead" : 'its WAL receiver is behind');
      const why = `the target lacks its WAL up to the moment of the set: ${cause}`;
      throw swarmError('BACKUP_IMPOSSIBLE', { name: volume.name, why });
    }
    await sleep(clock, limits.archive_look_ms, signal);
  }
}

/**
 * Queries the database for the state of its WAL. Returns that report if the receiver has all of the WAL (`receiver` is
 * 'current'). Returns undefined otherwise, and also if the database is not ready (the result has `awaits`), does not
 * respond, or has another WAL history than the archive.
 */
async function examineIfReceiverCurrent(caller: ArchiveCaller, volume: Volume): Promise<DatabaseReport | undefined> {
  const status = getArchiveStatus(volume);
  const task = findServingTask(caller.view, volume, status.service);
  if (task?.id !== status.task_id) return undefined;
  const [examination] = await Promise.allSettled([
    getArchiver(status).examine(connectToDatabase(caller, volume, task)),
  ]);
  if (examination.status === 'rejected' || 'awaits' in examination.value) return undefined;
  return examination.value.receiver === 'current' && examination.value.history !== 'other'
    ? examination.value
    : undefined;
}
