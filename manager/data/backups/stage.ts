/** Restores a backup into a temporary staging volume. The real volume and its tasks are not affected. */
import { MINUTE, parseTime, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { formatSpan } from '../../../lib/format.js';
import { bytesSize } from '../../../lib/human.js';
import { newId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { inTime } from '../../../lib/within.js';
import type { Replayed, StoredBackup } from '../../../model/volume/calls/backup.js';
import { stagingName } from '../../../model/volume/calls/staging.js';
import { toSecond } from '../../../model/volume/spans.js';
import { shortSnapshot } from '../../../model/volume/suspect.js';
import { makeBackupChoice } from '../../../proto/blank.js';
import type { BackupChoice, Volume } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { PullOrCopy } from '../../rules/tasks/pulled-image.js';
import { progressOf, type VolumeRun } from '../volumes/run.js';
import type { RestoreRequest } from './choice.js';
import { completenessOf, type Completeness } from './completeness.js';
import { loaderOfBase, loaderOfDump, type LoaderOf } from './loader.js';
import { withPool } from './pool.js';
import { timeLimit } from './repository.js';
import { searchBackup, type Found } from './search.js';

export interface StageOptions {
  callNode: CallNode;
  random: Random;
  pullOrCopy?: PullOrCopy;
}

export interface Staged extends Found, Completeness {
  staging: string;
  /** A choice that restores the same data again, even after later backups have failed. */
  choice: BackupChoice;
  replayed: Replayed | undefined;
  checked: string | undefined;
}

const FILES = { step: 'restoring the files' };
const KINDS: Record<StoredBackup['kind'], { step: string; loaderOf?: LoaderOf }> = {
  files: FILES,
  dump: { step: 'loading the dump', loaderOf: loaderOfDump },
  base: { step: 'restoring the database from its backup and its WAL', loaderOf: loaderOfBase },
  // The node rejects these two kinds.
  upload: FILES,
  set: FILES,
};

export const stage = (run: VolumeRun, options: StageOptions): Promise<Staged> =>
  withPool({ ...options, clock: run.clock }, run.operation.id, (pooled) => stageInPool(run, pooled));

/** Like `stageBackup`, for a caller that shares one pool of restic containers among several volumes. */
export function stageInPool(run: VolumeRun, { callNode, random, pullOrCopy }: StageOptions): Promise<Staged> {
  const { volume, operation, view, clock } = run;
  const restore = { ...operation, backup: operation.backup ?? makeBackupChoice() };
  return inTime(run.clock, timeLimit('restore', limits.restore_timeout_ms, run.signal), async (signal) => {
    run.report({ phase: 'searching', step: 'looking for the backup' });
    const found = await searchBackup({ view, callNode, clock, signal }, volume, restore);
    const { repository, backup, log } = found;
    const { step, loaderOf } = KINDS[backup.kind];
    const loader = loaderOf?.({ view, now: clock.now(), newId: () => newId(random) }, volume, restore);
    const staging = stagingName(volume.name, operation);
    run.report({ step });
    if (loader) await pullOrCopy?.(loader.task, restore.node_id, signal);
    const request = {
      repository,
      backup,
      volume: volume.name,
      staging,
      ...(loader && { loader }),
      ...(log && { replay: log.replay }),
      ...(operation.kind === 'test' && { test: { query: volume.policy.backup?.test_query ?? '' } }),
    };
    const { replayed, checked } = await callNode(restore.node_id, 'backup-restore', request, {
      signal,
      onProgress: progressOf(run),
    });
    const completeness = judged(volume, restore, found, replayed);
    return { ...found, ...completeness, staging, replayed, checked, choice: choiceOf(found, restore.backup) };
  });
}

export async function discard(
  { volume, operation }: VolumeRun,
  { callNode }: StageOptions,
  signal: AbortSignal,
): Promise<void> {
  await callNode(operation.node_id, 'staging-discard', { volume: volume.name }, { signal });
}

const choiceOf = ({ repository, backup, log }: Found, { allow_partial }: BackupChoice): BackupChoice => ({
  target: repository.target.name,
  cluster_id: repository.clusterId,
  volume_id: repository.volumeId,
  snapshot: log ? '' : backup.snapshot,
  at: log?.replay.at ?? '',
  allow_partial,
});

/**
 * Returns how complete the restored data is. Throws RESTORE_INCOMPLETE if commits are missing, unless the user has
 * accepted that.
 */
function judged(
  { name }: Volume,
  { kind, backup: choice }: RestoreRequest,
  found: Found,
  replayed?: Replayed,
): Completeness {
  const { backup, log } = found;
  if (!log || !replayed) return { moment: backup.time, shortfall: '' };
  const { moment, shortfall } = completenessOf(backup, log, replayed);
  if (shortfall === '' || choice.allow_partial) return { moment, shortfall };
  const advice =
    kind === 'test'
      ? `Make a new base backup with "swarm volume backup ${shellQuote(name)}"`
      : 'Nothing was changed. To accept that loss, restore with --allow-partial';
  throw swarmError('RESTORE_INCOMPLETE', { name, moment: toSecond(moment), shortfall, advice });
}

/** Describes what was staged, as a phrase that can follow "restored from". */
export function described({ backup, log, moment }: Staged, now: Millis): string {
  const name = `the ${backup.suspect ? 'suspect ' : ''}backup ${shortSnapshot(backup.snapshot)}`;
  const ms = now - parseTime(moment);
  if (log) return `${name} and its WAL, up to ${toSecond(moment)} (${formatSpan(Math.max(0, ms))} ago)`;
  return `${name} of ${toSecond(moment)} (${ms < 2 * MINUTE ? 'about a minute' : formatSpan(ms)} old)`;
}

/** Returns sentences about what the restored data may lack. `at` is the requested time, or "". */
export function reservations({ passedOver, log, replayed, shortfall }: Staged, at: string): string[] {
  return [
    at !== '' && !log && `That is the last one before ${toSecond(at)}`,
    passedOver &&
      `That is the last good one: the later backup ${shortSnapshot(passedOver.snapshot)} is suspect, with only ${bytesSize(passedOver.bytes)}`,
    replayed?.lastCommit && `Its last commit is from ${replayed.lastCommit}`,
    shortfall && `It is partial: ${shortfall}`,
    log &&
      !replayed?.end &&
      'That node runs an older version of swarm-ts, which does not check that the replay is complete',
    at === '' &&
      log?.leftAt &&
      `What was committed since ${toSecond(log.leftAt)} is missing: it had no base backup yet`,
    log?.unflushed,
    replayed?.warning,
  ].flatMap((sentence) => sentence || []);
}
