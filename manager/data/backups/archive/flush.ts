/**
 * Node calls that store a database's write-ahead log (WAL) in its backup target, shared by the archive loop and by
 * restores. The WAL comes from the "receiver", a service that streams it into a spool volume.
 */
import { rfc3339, type Clock } from '../../../../lib/clock.js';
import { swarmError } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import { inTime } from '../../../../lib/within.js';
import { archiveOf } from '../../../../model/volume/archive.js';
import type { RequestOf, ResultOf } from '../../../../model/volume/calls/calls.js';
import type { BackupTarget, Task, Volume } from '../../../../proto/types.js';
import type { CallNode } from '../../../access/tunnels/node-calls.js';
import { whyVolumeClosed } from '../../../rules/objects/containers.js';
import { statusOf } from '../../../rules/volumes/archive-status.js';
import type { StoreView } from '../../../store/types.js';
import { containerOf, servingTask } from '../backup-plan.js';
import type { Database, Report } from '../driver.js';
import { archiverOf } from '../methods.js';
import { ownRepository, timeLimit } from '../repository.js';
import { sessionName, spoolName } from './receiver.js';

export interface ArchiveCaller {
  view: StoreView;
  callNode: CallNode;
  clock: Clock;
  signal: AbortSignal;
}

/** Returns the backup target with this name. Throws ARCHIVE_FAILED. */
export function targetNamed(view: StoreView, name: string): BackupTarget {
  const target = view.backupTargets.byName(name);
  if (!target) throw swarmError('ARCHIVE_FAILED', { why: `there is no target ${name}` });
  return target;
}

/** Returns a handle for running commands in the database's task. */
export function databaseIn({ view, callNode, clock, signal }: ArchiveCaller, volume: Volume, task: Task): Database {
  const run: Database['run'] = async (command, input) => {
    const closed = whyVolumeClosed(view, volume.name);
    if (closed) throw swarmError('ARCHIVE_FAILED', { why: `that needs commands in a container, but ${closed}` });
    return inTime(clock, timeLimit('command in its task', limits.archive_command_ms, signal), (signal) =>
      callNode(task.node_id, 'archive-command', { containerId: containerOf(task), command, input }, { signal }),
    );
  };
  const status = statusOf(volume);
  return { task, volume, receiver: sessionName(status), fingerprint: status.fingerprint, run };
}

type Shipment = Partial<Omit<RequestOf<'archive-ship'>, 'repository' | 'create' | 'spool'>> & { nodeId?: string };

/** Stores the WAL in a node's spool volume in the backup target. */
export async function ship(
  { view, callNode, signal }: ArchiveCaller,
  volume: Volume,
  shipment: Shipment = {},
): Promise<ResultOf<'archive-ship'>> {
  const status = statusOf(volume);
  const { nodeId = status.node_id, ...rest } = shipment;
  const request = {
    repository: archiveOf(ownRepository(view, targetNamed(view, status.target), volume.id)),
    // Only the first shipment may create the repository. Later, a missing repository may mean an unmounted folder.
    create: status.stored_until === '',
    spool: spoolName(volume.id, nodeId),
    chain: status.chain,
    until: status.received_until,
    position: status.received_position,
    fingerprint: status.fingerprint,
    ...rest,
  };
  return callNode(nodeId, 'archive-ship', request, { signal });
}

/**
 * Stores all WAL that the receiver has. This needs neither the database nor the receiver's task. Returns false if the
 * volume has no receiver. Throws if the receiver's node or the target is unreachable.
 */
export async function flushArchive(flusher: ArchiveCaller, volume: Volume): Promise<boolean> {
  const { node_id: nodeId, received_position: known } = statusOf(volume);
  if (nodeId === '') return false;
  const until = rfc3339(flusher.clock.now());
  const report = await reportIfCurrent(flusher, volume);
  await ship(
    flusher,
    volume,
    report && { until, position: report.recordEnd || known, fingerprint: report.fingerprint },
  );
  return true;
}

/**
 * Returns the database's report if the receiver has all of its WAL. Returns undefined otherwise, or if the database
 * does not respond.
 */
async function reportIfCurrent(flusher: ArchiveCaller, volume: Volume): Promise<Report | undefined> {
  const status = statusOf(volume);
  const task = servingTask(flusher.view, volume, status.service);
  if (task?.id !== status.task_id) return undefined;
  const [asked] = await Promise.allSettled([archiverOf(status).examine(databaseIn(flusher, volume, task))]);
  if (asked.status === 'rejected' || 'awaits' in asked.value) return undefined;
  return asked.value.receiver === 'current' && asked.value.history !== 'other' ? asked.value : undefined;
}
