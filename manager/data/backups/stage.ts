/**
 * Restores a backup into a temporary staging volume. The real volume and its tasks are not affected. A database dump or
 * a PostgreSQL base backup needs a "loader": a container that turns the backup into the volume's files. For a base
 * backup, it also replays the archived WAL, which `log` describes. `operationRun` is the running restore, or a restore
 * test, which restores a backup only to check it.
 */
import { MINUTE, parseTime, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { formatSpan } from '../../../lib/format.js';
import { formatDockerBytes } from '../../../lib/human.js';
import { generateId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import { withoutPrivileges } from '../../../model/service/unprivileged.js';
import type { WalReplayResult, StoredBackup } from '../../../model/volume/calls/backup.js';
import { formatStagingVolumeName } from '../../../model/volume/calls/staging.js';
import { truncateToSecond } from '../../../model/volume/spans.js';
import { shortenSnapshotId } from '../../../model/volume/suspect.js';
import { makeBackupChoice } from '../../../proto/blank.js';
import type { BackupChoice, Task, Volume } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { PullOrCopy } from '../../rules/tasks/pulled-image.js';
import { createProgressListener, type SingleVolumeRun } from '../volumes/run.js';
import type { RestoreRequest } from './choice.js';
import { checkReplayCompleteness, type ReplayCompleteness } from './completeness.js';
import { buildFolderRestore } from './host-folders.js';
import { buildBaseBackupLoader, buildDumpLoader, type LoaderBuilder } from './loader.js';
import { withResticPool } from './pool.js';
import { createBackupTimeLimit } from './repository.js';
import { searchBackup, type FoundBackup } from './search.js';

export interface StageOptions {
  callNode: CallNode;
  random: Random;
  /** Gets a task's image onto a node, from a registry or from another node. */
  pullOrCopy: PullOrCopy;
}

export interface StagedBackup extends FoundBackup, ReplayCompleteness {
  /** The name of the staging volume. */
  staging: string;
  /** A selection of the backup that restores the same data again, even after later backups have failed. */
  choice: BackupChoice;
  replayed: WalReplayResult | undefined;
  /** What the check of a restore test has reported. */
  checked: string | undefined;
  hasEmptiedTables: boolean;
}

const FILES_RESTORE = { step: 'restoring the files' };
const RESTORE_BY_KIND: Record<StoredBackup['kind'], { step: string; loaderOf?: LoaderBuilder }> = {
  files: FILES_RESTORE,
  dump: { step: 'loading the dump', loaderOf: buildDumpLoader },
  base: { step: 'restoring the database from its backup and its WAL', loaderOf: buildBaseBackupLoader },
  // The node rejects these two kinds, which are not backups of a volume: `upload` is a backup of the managers' state,
  // and `set` of a whole stack.
  upload: FILES_RESTORE,
  set: FILES_RESTORE,
};

export const stageBackup = (operationRun: SingleVolumeRun, options: StageOptions): Promise<StagedBackup> =>
  withResticPool({ ...options, clock: operationRun.clock }, operationRun.operation.id, (pooled) =>
    stageBackupInPool(operationRun, pooled),
  );

/** Like `stageBackup`, for a caller that shares one pool of restic containers among several volumes. */
export function stageBackupInPool(
  operationRun: SingleVolumeRun,
  { callNode, random, pullOrCopy }: StageOptions,
): Promise<StagedBackup> {
  const { volume, operation, view, clock } = operationRun;
  const restore = { ...operation, backup: operation.backup ?? makeBackupChoice() };
  return runWithTimeout(
    operationRun.clock,
    createBackupTimeLimit('restore', limits.restore_timeout_ms, operationRun.signal),
    async (signal) => {
      operationRun.report({ phase: 'searching', step: 'looking for the backup' });
      const found = await searchBackup({ view, callNode, clock, signal }, volume, restore);
      const { repository, backup, log } = found;
      // The service itself recovers a base backup that has no archive.
      const { step, loaderOf } = RESTORE_BY_KIND[backup.kind === 'base' && !backup.base ? 'files' : backup.kind];
      const loader = loaderOf?.({ view, now: clock.now(), newId: () => generateId(random) }, volume, restore);
      const staging = formatStagingVolumeName(volume.name, operation);
      operationRun.report({ step });
      if (loader) await pullOrCopy(loader.task, restore.node_id, signal);
      const request = {
        repository,
        backup,
        volume: volume.name,
        staging,
        ...(loader && { loader: operation.kind === 'test' ? toUnprivilegedLoader(loader) : loader }),
        ...(log && { replay: log.replay }),
        ...(operation.kind === 'test' && { test: { query: volume.policy.backup?.test_query ?? '' } }),
      };
      const {
        replayed,
        checked,
        hasEmptiedTables = false,
      } = await callNode(restore.node_id, 'backup-restore', request, {
        signal,
        onProgress: createProgressListener(operationRun),
      });
      if (volume.host_folder && operation.kind !== 'test') {
        const folderRestore = buildFolderRestore(operationRun, volume.host_folder, staging);
        await callNode(restore.node_id, 'folder-stage', folderRestore, { signal });
      }
      const completeness = requireCompleteness(volume, restore, found, replayed);
      return {
        ...found,
        ...completeness,
        staging,
        replayed,
        checked,
        hasEmptiedTables,
        choice: toRepeatableChoice(found, restore.backup),
      };
    },
  );
}

/** A real restore keeps the service's privileges, since the data may not come back without them. */
const toUnprivilegedLoader = <Loader extends { task: Task }>(loader: Loader): Loader => ({
  ...loader,
  task: { ...loader.task, spec: withoutPrivileges(loader.task.spec) },
});

export async function discardStagingVolume(
  { volume, operation }: SingleVolumeRun,
  { callNode }: StageOptions,
  signal: AbortSignal,
): Promise<void> {
  await callNode(operation.node_id, 'staging-discard', { volume: volume.name }, { signal });
}

const toRepeatableChoice = (
  { repository, backup, log }: FoundBackup,
  { allow_partial }: BackupChoice,
): BackupChoice => ({
  target: repository.target.name,
  cluster_id: repository.clusterId,
  volume_id: repository.volumeId,
  snapshot: log ? '' : backup.snapshot,
  at: log?.replay.at ?? '',
  allow_partial,
});

/**
 * Returns the time of the restored data (`moment`), and why later commits are missing (`shortfall`). Throws
 * RESTORE_INCOMPLETE if commits are missing, unless the user has accepted that.
 */
function requireCompleteness(
  { name }: Volume,
  { kind, backup: choice }: RestoreRequest,
  found: FoundBackup,
  replayed?: WalReplayResult,
): ReplayCompleteness {
  const { backup, log } = found;
  if (!log || !replayed) return { moment: backup.time, shortfall: '' };
  const { moment, shortfall } = checkReplayCompleteness(backup, log, replayed);
  if (shortfall === '' || choice.allow_partial) return { moment, shortfall };
  const advice =
    kind === 'test'
      ? `Make a new base backup with "swarm volume backup ${shellQuote(name)}"`
      : 'Nothing was changed. To accept that loss, restore with --allow-partial';
  throw swarmError('RESTORE_INCOMPLETE', { name, moment: truncateToSecond(moment), shortfall, advice });
}

/**
 * Describes what was staged, as a phrase that can follow "restored from". A backup is "suspect" if it has shrunk so
 * much that it does not count as good.
 */
export function describeStagedBackup({ backup, log, moment }: StagedBackup, now: Millis): string {
  const name = `the ${backup.suspect ? 'suspect ' : ''}backup ${shortenSnapshotId(backup.snapshot)}`;
  const ms = now - parseTime(moment);
  if (log) return `${name} and its WAL, up to ${truncateToSecond(moment)} (${formatSpan(Math.max(0, ms))} ago)`;
  return `${name} of ${truncateToSecond(moment)} (${ms < 2 * MINUTE ? 'about a minute' : formatSpan(ms)} old)`;
}

export const describeEmptiedTables = (volumes: string): string =>
  `The unlogged tables of PostgreSQL in ${volumes} are empty, as after a crash`;

/**
 * Returns sentences about what the restored data may lack. `at` is the requested time, or "" for the latest data.
 * `passedOver` is a later backup that was skipped because it is suspect. `log.leftAt` is when the database began a new
 * WAL history that has no base backup yet. `log.unflushed` is a warning that the latest WAL may be missing from the
 * archive.
 */
export function listRestoreCaveats(staged: StagedBackup, at: string): string[] {
  const { passedOver, matchesCompanions, log, replayed, shortfall } = staged;
  return [
    at !== '' && !log && `That is the last one before ${truncateToSecond(at)}`,
    passedOver &&
      `That is the last good one: the later backup ${shortenSnapshotId(passedOver.snapshot)} is suspect, with only ${formatDockerBytes(passedOver.bytes)}`,
    matchesCompanions && 'That is the last one that the other volumes of its task have too',
    replayed?.lastCommit && `Its last commit is from ${replayed.lastCommit}`,
    shortfall && `It is partial: ${shortfall}`,
    at === '' &&
      log?.leftAt &&
      `What was committed since ${truncateToSecond(log.leftAt)} is missing: it had no base backup yet`,
    log?.unflushed,
    replayed?.warning,
    staged.hasEmptiedTables && describeEmptiedTables('it'),
  ].flatMap((sentence) => sentence || []);
}
