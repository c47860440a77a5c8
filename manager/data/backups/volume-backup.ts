/**
 * The steps of one volume's backup. The callers (backup.ts, and multi-volume-backup.ts for several volumes) run them in order, and
 * pass `run`, the context of the running backup operation. Each pass over the data stores a restic snapshot, but only a
 * confirmed snapshot counts as a backup. A backup is "suspect" if it is empty, or much smaller than the last good one,
 * unless the user has passed `accept`.
 */
import { must } from '../../../lib/assert.js';
import { formatRfc3339, millisToNanos, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { resolveOnLossPolicy } from '../../../model/volume/binding.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import type { BackupSource, RetainedBackupSets, StoredBackup } from '../../../model/volume/calls/backup.js';
import type { NodeCallResult } from '../../../model/volume/calls/calls.js';
import { hasTaskData } from '../../../model/volume/host-folder.js';
import { findBaseForRestorePoint } from '../../../model/volume/restore-point.js';
import { describeStrayData, formatStrayDataAdvice, listStrayData } from '../../../model/volume/shadows.js';
import {
  hasOnlyCompactedLogs,
  isEmptyBackup,
  isSuspectBackup,
  isSuspectInStackBackup,
} from '../../../model/volume/suspect.js';
import { withUpload } from '../../../model/volume/uploads.js';
import { makeBackupChoice, makeBackupRetention } from '../../../proto/blank.js';
import type { BackupChoice, BackupStatus, Volume } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { withBaseBackup, withDatabaseAccepted } from '../../rules/volumes/archive-status.js';
import { formatNodeName, listTasksOnTrueCopy } from '../../rules/volumes/find.js';
import type { SingleVolumeRun } from '../volumes/run.js';
import { createProgressListener } from '../volumes/run.js';
import type { BarrierCallOptions } from './backup-barrier.js';
import type { BackupPlan } from './backup-plan.js';
import type { CapturedCopy } from './freeze-round.js';
import { checkHostFolder } from './host-folders.js';
import { getMethodDriver } from './methods.js';
import {
  checkRepository,
  getRetention,
  isCheckDue,
  isNewRepository,
  isPruneDue,
  mayPostponeCheck,
  pruneRepository,
  withBackupStatus,
  withGoodBackup,
  withRepository,
  withSuspectBackup,
  withUnchangedData,
} from './repository.js';
import type { MemorySave } from './save-memory.js';

export type ConfirmedBackup = Pick<StoredBackup, 'snapshot' | 'kind' | 'bytes' | 'suspect' | 'base'> & {
  disk?: BackupStatus['target_disk'] | undefined;
};

type MeasuredBackup = Pick<StoredBackup, 'snapshot' | 'kind' | 'bytes'>;

export class VolumeBackup {
  readonly run: SingleVolumeRun;
  readonly plan: BackupPlan;
  readonly warnings: string[] = [];
  readonly #callNode: CallNode;
  readonly #startedAt: Millis;
  /** A program has later writes only in its memory. */
  readonly #savedAt: Millis;
  readonly #isUnsaved: boolean;
  #privateCopy: CapturedCopy | undefined;
  #lastPassResult: NodeCallResult<'backup-store'> | undefined;
  #addedBytes = 0;
  /** The good backups that the repository had before this one. */
  #earlierGoodBackups: StoredBackup[] = [];

  constructor(
    run: SingleVolumeRun,
    plan: BackupPlan,
    callNode: CallNode,
    { savedAt, stopReason, isUnsaved = false }: MemorySave = {},
  ) {
    this.run = run;
    this.plan = plan;
    this.#callNode = callNode;
    this.#startedAt = run.clock.now();
    this.#savedAt = savedAt ?? Infinity;
    this.#isUnsaved = isUnsaved;
    if (stopReason !== undefined) this.warnings.push(stopReason);
  }

  /** The backup may lack writes from this time on, however late its files are read. Infinity: it has no such time. */
  get fixedAt(): Millis {
    return this.plan.pass.source.kind === 'dump' || this.#isBaseWithoutArchive ? this.#startedAt : this.#savedAt;
  }

  get usesFreeze(): boolean {
    return this.plan.policy.method === 'freeze' && !this.#isBaseWithoutArchive;
  }

  get #isBaseWithoutArchive(): boolean {
    return this.plan.pass.source.kind === 'base' && !getMethodDriver(this.plan.policy).archiver;
  }

  /**
   * Stores the data while the tasks run. If the backup method is `stop` (the tasks stop for a second pass), this also
   * verifies the image, the password and the target before any task is stopped.
   */
  async runFirstPass(signal: AbortSignal): Promise<void> {
    await this.checkDataLocation(signal);
    await this.#storeFirstSnapshot(this.plan.pass, signal);
  }

  async checkDataLocation(signal: AbortSignal): Promise<void> {
    await checkHostFolder(this.run, this.#callNode, signal);
    await checkDataLocation(this.run, this.plan.pass.source, this.#callNode, signal);
  }

  /** The only pass of the method `freeze`. */
  async storePrivateCopy(copy: CapturedCopy, signal: AbortSignal): Promise<void> {
    const { name, mark } = this.run.volume;
    this.#privateCopy = copy;
    const source = { kind: 'files', volume: name, atRest: false, mark, frozenCopy: copy.id } as const;
    await this.#storeFirstSnapshot({ source }, signal);
  }

  /**
   * Returns the last good backup if it was made from this very copy. The target is asked, since a volume that never
   * changes would otherwise look well with a target that has lost its backup.
   */
  async findBackupOfCopy({ id }: CapturedCopy, signal: AbortSignal): Promise<StoredBackup | undefined> {
    const { backup_status: status, node_id: nodeId, generation } = this.run.volume;
    const { repository } = this.plan;
    if (status.content_id !== id || status.suspect || status.damage !== '' || isNewRepository(status, repository))
      return undefined;
    if (repository.held && !status.holder_ids.includes(repository.held.nodeId)) return undefined;
    const last = (await this.#callNode(nodeId, 'backup-list', { repository, isOnlyHeld: true }, { signal })).backups.at(
      -1,
    );
    return last?.snapshot === status.last_snapshot && last.generation === generation ? last : undefined;
  }

  /** Returns a base backup in one of these sets that the archived WAL continues up to now. */
  async findContinuedBase(setIds: readonly string[], signal: AbortSignal): Promise<StoredBackup | undefined> {
    const { backup_status: status, node_id: nodeId } = this.run.volume;
    const { policy, repository } = this.plan;
    if (!getMethodDriver(policy).archiver || isNewRepository(status, repository)) return undefined;
    await this.checkDataLocation(signal);
    const { backups } = await this.#callNode(nodeId, 'backup-list', { repository }, { signal });
    return findBaseForRestorePoint(status, backups, setIds);
  }

  /** Lets the backup that `findBackupOfCopy` has found count as one of now. */
  withUnchangedData(volume: Volume, { moment }: CapturedCopy): Volume {
    return withBackupStatus(
      volume,
      this.#withUnsavedTime(withUnchangedData(volume.backup_status, Math.min(moment, this.#savedAt))),
    );
  }

  /** Returns how a restore names a snapshot of this volume. `at` is the time up to which WAL is replayed on it. */
  toChoice(snapshot: string, at = ''): BackupChoice {
    const { target, clusterId: cluster_id, volumeId: volume_id } = this.plan.repository;
    return makeBackupChoice({ target: target.name, cluster_id, volume_id, snapshot, at });
  }

  async #storeFirstSnapshot(pass: BackupPlan['pass'], signal: AbortSignal): Promise<void> {
    const { run } = this;
    const { policy, repository } = this.plan;
    const create = isNewRepository(run.volume.backup_status, repository);
    const { step } = getMethodDriver(this.#isBaseWithoutArchive ? { method: 'postgres' } : policy);
    const { backups } = await this.#storeSnapshot(step, { ...pass, create }, signal);
    if (create)
      await run.update((volume) => withBackupStatus(volume, withRepository(volume.backup_status, repository)));
    // `confirm` compares the new backup's size with these earlier backups. They are read from the repository, because
    // the volume's record in the cluster store may be outdated after a restore of the managers, or describe another
    // target or method.
    this.#earlierGoodBackups =
      backups ??
      (await this.#callNode(run.volume.node_id, 'backup-list', { repository, isForBackup: true }, { signal })).backups;
  }

  /**
   * Stores what has changed since the first pass. Fails if a task uses the volume (`atRest`). `mark` is the id by which
   * the node recognizes the volume's true copy. With `barrier`, the node starts restic and then waits for the leader's
   * signal (`onCue`), so that several volumes are read at the same time.
   */
  async runSecondPass(signal: AbortSignal, barrier?: BarrierCallOptions): Promise<void> {
    const { name, mark } = this.run.volume;
    const source = { kind: 'files', volume: name, atRest: true, mark } as const;
    await this.#storeSnapshot('storing what has changed', { source, create: false }, signal, barrier);
  }

  /**
   * Confirms the snapshot of the last pass, and removes the backups that have expired. `keptSets` is given if this is
   * part of the backup of a whole stack (a "backup set"), and names the backup sets whose snapshots must stay.
   */
  async confirm(signal: AbortSignal, keptSets?: RetainedBackupSets): Promise<ConfirmedBackup> {
    const { volume, operation } = this.run;
    const { policy, repository, pass } = this.plan;
    const { snapshot, bytes, warnings } = must(this.#lastPassResult, 'the pass that is confirmed');
    this.warnings.push(...warnings);
    const size = { kind: pass.source.kind, bytes };
    const suspect =
      !operation.accept && (await this.#hasLostData({ ...size, snapshot }, keptSets !== undefined, signal));
    const keep = mayExpireOthers(this.run) ? getRetention(policy.keep, policy.schedule) : makeBackupRetention();
    const request = { repository, snapshot, keep, suspect, ...(keptSets && { keptSets }) };
    const confirmed = await this.#callNode(volume.node_id, 'backup-confirm', request, { signal });
    this.warnings.push(...confirmed.warnings);
    return { ...confirmed.backup, disk: confirmed.disk };
  }

  /**
   * Returns the volume's record with the result of the backup. `empty_accepted` records that an empty backup has
   * counted as good, so that the next empty one is not suspect. The user's `accept` also clears the alert that the
   * volume contains a different database.
   */
  withResult(volume: Volume, backup: ConfirmedBackup): Volume {
    const { id: contentId = '', moment: copiedAt = this.#startedAt, pause = 0 } = this.#privateCopy ?? {};
    const moment = Math.min(copiedAt, this.#savedAt);
    const status = backup.suspect
      ? withSuspectBackup(volume.backup_status, backup, moment)
      : {
          ...withGoodBackup(this.#withUpload(volume.backup_status), backup, moment, contentId),
          empty_accepted: isEmptyBackup(backup),
          target_disk: backup.disk ?? 'remote',
          holder_ids: this.plan.repository.held ? [this.plan.repository.held.nodeId] : [],
        };
    const last_freeze = millisToNanos(Math.ceil(pause)) || status.last_freeze;
    const next = withBaseBackup(
      withBackupStatus(volume, {
        ...this.#withUnsavedTime(status),
        last_freeze,
        has_base_backups: this.#isBaseWithoutArchive,
      }),
      backup.base,
    );
    return this.run.operation.accept ? withDatabaseAccepted(next) : next;
  }

  /** Prunes and checks the repository if that is due, and returns what it has found. */
  async checkRepositoryIfDue(): Promise<Partial<BackupStatus>> {
    const { volume, operation, clock, signal } = this.run;
    const { repository, policy } = this.plan;
    const status = withRepository(volume.backup_status, repository);
    const backup = { target: policy.target, automatic: operation.automatic, earlier: this.#earlierGoodBackups };
    const isChecked = isCheckDue(status, clock.now()) && !mayPostponeCheck(backup, status, clock.now());
    if (!isChecked && !isPruneDue(repository, this.#withUpload(volume.backup_status))) return {};
    this.run.report({ step: 'checking the repository' });
    const caller = {
      callNode: this.#callNode,
      clock,
      signal,
      nodeId: volume.node_id,
      isDeferrable: operation.automatic,
    };
    const { found, warnings } = await (isChecked ? checkRepository : pruneRepository)(
      caller,
      repository,
      volume.backup_status,
    );
    this.warnings.push(...warnings);
    return found;
  }

  /** A volume that has shrunk has lost no data if it was allowed to start empty, or has only compacted its logs. */
  async #hasLostData(backup: MeasuredBackup, isOfSet: boolean, signal: AbortSignal): Promise<boolean> {
    const [{ volume, view }, { policy, repository }] = [this.run, this.plan];
    const good = this.#earlierGoodBackups;
    const hasShrunk = isOfSet
      ? isSuspectInStackBackup(backup, good, policy)
      : isSuspectBackup(backup, good, volume.backup_status.empty_accepted);
    const last = good.findLast(({ kind }) => kind === backup.kind);
    // A user may delete any of their own settings.
    if (!hasTaskData(volume)) return false;
    if (!hasShrunk || !last) return hasShrunk;
    // Default backups may outlast `stack rm --volumes`, and nobody must have to accept the next stack's first one.
    const mayStartEmpty = isBuiltIn(policy) || resolveOnLossPolicy(volume, view.cluster()) === 'empty';
    if (last.generation !== volume.generation && mayStartEmpty) return false;
    if (backup.kind !== 'files' || isEmptyBackup(backup)) return true;
    const measureWithoutLogs = async ({ snapshot, bytes }: MeasuredBackup): Promise<number> =>
      bytes - (await this.#callNode(volume.node_id, 'backup-measure-logs', { repository, snapshot }, { signal })).bytes;
    return !hasOnlyCompactedLogs({ before: await measureWithoutLogs(last), after: await measureWithoutLogs(backup) });
  }

  #withUnsavedTime(status: BackupStatus): BackupStatus {
    return this.#isUnsaved ? { ...status, unsaved_at: formatRfc3339(this.run.clock.now()) } : status;
  }

  #withUpload(status: BackupStatus): BackupStatus {
    return withUpload(status, this.#addedBytes, this.#startedAt);
  }

  async #storeSnapshot(
    step: string,
    pass: BackupPlan['pass'] & { create: boolean },
    signal: AbortSignal,
    barrier?: BarrierCallOptions,
  ): Promise<NodeCallResult<'backup-store'>> {
    const { run } = this;
    const { node_id: nodeId, generation } = run.volume;
    const { id, stack } = run.operation;
    run.report({ step });
    /**
     * Stored with the snapshot. `generation` rises whenever the volume's data is replaced, or another copy becomes the
     * true copy. `set` identifies the whole-stack backup that the snapshot is part of.
     */
    const tags = { generation, node: formatNodeName(run.view, nodeId), ...(stack !== '' && { set: { id, stack } }) };
    const folder = run.volume.host_folder?.path;
    const source = pass.source.kind === 'files' && folder !== undefined ? { ...pass.source, folder } : pass.source;
    // No task waits for the upload of a private copy.
    const isDeferrable = run.operation.automatic && this.#privateCopy !== undefined;
    const flags = { ...(barrier && { onCue: true }), ...(isDeferrable && { isDeferrable }) };
    const request = { ...pass, ...tags, ...flags, source, repository: this.plan.repository };
    this.#lastPassResult = await this.#callNode(nodeId, 'backup-store', request, {
      ...barrier,
      signal,
      onProgress: createProgressListener(run),
    });
    this.#addedBytes += this.#lastPassResult.addedBytes;
    return this.#lastPassResult;
  }
}

/**
 * Whether this backup may make older ones expire. It may not in two cases, both of a database with a WAL archive. (1)
 * It is the first base backup of a new WAL history. That backup is automatic, and after a restore the user may still
 * want to restore to another point in time. (2) The database has been replaced by a different one (`replaced_at`),
 * perhaps by accident, and the user has not accepted that.
 */
function mayExpireOthers({ volume, operation }: SingleVolumeRun): boolean {
  const { archive } = volume.backup_status;
  return !archive || (archive.has_base && (archive.replaced_at === '' || operation.accept));
}

/**
 * Checks before a backup that the tasks really keep their data in the volume, and not in an anonymous volume. Throws
 * BACKUP_IMPOSSIBLE if the data is elsewhere. Without this check, backups of each new task's empty database would make
 * the good backups expire.
 */
async function checkDataLocation(
  { view, volume, operation }: SingleVolumeRun,
  { kind }: BackupSource,
  callNode: CallNode,
  signal: AbortSignal,
): Promise<void> {
  const { name, node_id: nodeId } = volume;
  /** The tasks on the volume's true copy, without one-off tasks (`swarm run`) and jobs. */
  const tasks = listTasksOnTrueCopy(view, volume).filter((task) => !task.run && task.job_iteration === null);
  if (tasks.length === 0 || volume.host_folder) return;
  const services = [...new Set(tasks.map(({ service_name }) => service_name))];
  const isInSameSet = ({ name: other }: { name: string }): boolean =>
    kind === 'files' && [...view.volumes.byName(other)].some(({ stacks }) => stacks.includes(operation.stack));
  /** Anonymous volumes in which these tasks have data that this backup would lack. */
  const strayVolumes = listStrayData(
    name,
    tasks,
    (await callNode(nodeId, 'anonymous-volumes', { services }, { signal })).volumes,
  ).filter((stray) => !isInSameSet(stray));
  if (strayVolumes.length === 0) return;
  const isEmpty = async (): Promise<boolean> =>
    (await callNode(nodeId, 'volume-survey', { names: [name] }, { signal })).found.some(([, { empty }]) => empty);
  // There are two ways to miss the data. An anonymous volume may be mounted inside the volume, and hide a part of it
  // (`isShadow`). Or the volume may be mounted at a path that the program does not use, and stay empty. The second case
  // matters only for a database dump, which would still look like a good backup.
  const misplaced =
    strayVolumes.find(({ isShadow }) => isShadow) ??
    (kind === 'dump' && (await isEmpty()) ? strayVolumes[0] : undefined);
  if (!misplaced) return;
  const reason = `${describeStrayData(misplaced, name)}. ${formatStrayDataAdvice(misplaced, name, formatNodeName(view, nodeId))}`;
  throw swarmError('BACKUP_IMPOSSIBLE', { name, why: reason });
}
