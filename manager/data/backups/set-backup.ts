/**
 * The procedure that backs up all volumes of a stack as of one point in time (`moment`), as the stack file's key
 * `x-backup` configures it. The result is a "backup set", and each volume's restic snapshot is one "part" of it.
 *
 * Each volume's backup `method` says how its data is read, such as from a database dump or from its files. A first pass
 * stores each volume while its tasks run. For the method `stop`, a second pass stores the changes during a "hold",
 * which stops the tasks for a limited time. The volumes with the method `freeze` are frozen during that hold, and stored
 * afterwards. A snapshot only counts once the leader has confirmed it.
 */
import { must } from '../../../lib/assert.js';
import { formatRfc3339 } from '../../../lib/clock.js';
import { hasCode, SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import { findStackBackupPolicy } from '../../../model/stack/backup.js';
import { getDataStoreName } from '../../../model/volume/membership.js';
import { getSharedMaxFreeze } from '../../../model/volume/methods/freeze.js';
import { getBackupMethod } from '../../../model/volume/methods/table.js';
import { makeBackupChoice } from '../../../proto/blank.js';
import type { BackupPolicy, BackupStatus, StackBackupPolicy, Volume, VolumeOperation } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { withOperationResult } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/types.js';
import type { ProcedureResult, VolumeProcedure, VolumeOperationRun, VolumeChange } from '../volumes/run.js';
import { waitForArchivedWal } from './archive/flush.js';
import {
  withBackupSetPolicy,
  canBackUp,
  checkStoppable,
  getMaxPause,
  planBackup,
  getBackupTimeout,
} from './backup-plan.js';
import { prepareBackup } from './backup-barrier.js';
import { FreezeRound, isRoundGivenUp, type CapturedCopy } from './freeze-round.js';
import { getMethodDriver } from './methods.js';
import { withResticPool } from './pool.js';
import { createBackupTimeLimit, withBackupStatus } from './repository.js';
import { VolumeBackup } from './volume-backup.js';

export const createSetBackupProcedure = (callNode: CallNode): VolumeProcedure => ({
  run: async (run) => {
    const policy = findStackBackupPolicy(run.view.services.byStack(run.operation.stack));
    if (!policy) throw swarmError('CANCELLED', { why: 'the stack no longer has x-backup' });
    return runWithTimeout(run.clock, createBackupTimeLimit('backup', getBackupTimeout(policy), run.signal), (signal) =>
      withResticPool({ callNode, clock: run.clock }, run.operation.id, (pooled) =>
        new SetBackup(run, pooled.callNode, signal).execute(policy),
      ),
    );
  },
  onFailure: (volume, _message, error) =>
    isRoundGivenUp(error) ? withOperationResult(volume, { round: 'given_up' }) : volume,
});

const ERRORS_NAMING_VOLUME = [
  'BACKUP_IMPOSSIBLE',
  'FREEZE_DISTURBED',
  'RESTORE_IMPOSSIBLE',
  'RESTORE_NO_MOMENT',
  'VOLUME_MISSING',
] as const;

/** Adds the name of the volume to a failure, since all volumes of a set share the message. */
export const withVolumeContext = <Result>({ name }: Volume, work: Promise<Result>): Promise<Result> =>
  work.catch((error: unknown) => {
    if (!(error instanceof SwarmError) || ERRORS_NAMING_VOLUME.some((code) => hasCode(error, code))) throw error;
    throw swarmError('STACK_OPERATION_FAILED', { why: `volume ${name}: ${error.message}` }, { cause: error });
  });

/** A volume with the method `freeze`. */
interface FrozenPart {
  backup: VolumeBackup;
  copy: CapturedCopy;
}

/** What was stored of one volume. */
interface StoredPart {
  volumeId: string;
  policy: BackupPolicy;
  /** What the check of the repository has found, if one was due. */
  found: Partial<BackupStatus>;
  result: Pick<VolumeOperation, 'backup' | 'suspect' | 'bytes' | 'moment'>;
}

/**
 * Returns the part from which a restore of the set fills the volume. With `same_dump`, all members of a clustered
 * database, such as etcd, use one dump, since members that start from different dumps disagree without noticing. A
 * stopped member has stored its files instead, which suit no other member.
 */
function chooseSourcePart(view: StoreView, part: StoredPart, parts: readonly StoredPart[]): StoredPart {
  const findDatabaseCluster = ({ policy }: StoredPart): string | undefined => {
    const service = policy.same_dump ? view.services.byName(policy.service) : undefined;
    return service && getDataStoreName(service.spec);
  };
  const databaseCluster = findDatabaseCluster(part);
  if (databaseCluster === undefined) return part;
  return (
    parts.find((other) => other.policy.method === 'dump' && findDatabaseCluster(other) === databaseCluster) ?? part
  );
}

/**
 * Returns the change that stores a volume's result. The second argument is the part from which a restore fills the
 * volume.
 */
const createResultChange =
  ({ found, result }: StoredPart, { result: { backup, bytes } }: StoredPart): VolumeChange =>
  (stored) =>
    withOperationResult(withBackupStatus(stored, found), { ...result, backup, bytes });

class SetBackup {
  readonly #run: VolumeOperationRun;
  readonly #callNode: CallNode;
  readonly #signal: AbortSignal;
  /**
   * For each database, the backup set's point in time by the clock of the database's node, since that clock timestamps
   * its commits.
   */
  readonly #replayUntil = new Map<VolumeBackup, string>();

  constructor(run: VolumeOperationRun, callNode: CallNode, signal: AbortSignal) {
    this.#run = run;
    this.#callNode = callNode;
    this.#signal = signal;
  }

  /**
   * Takes database dumps before the set's point in time, and copies volumes with the method `live` (without stopping
   * their tasks) after it. So every file that a database row refers to is in the set, although these two methods stop
   * nothing.
   */
  async execute(policy: StackBackupPolicy): Promise<ProcedureResult> {
    const run = this.#run;
    const listByMethod = (method: BackupPolicy['method']): Volume[] =>
      run.volumes.filter((volume) => withBackupSetPolicy(run.view, volume).policy.backup?.method === method);
    const [live, frozen] = [listByMethod('live'), listByMethod('freeze')];
    const others = run.volumes.filter((volume) => !live.includes(volume) && !frozen.includes(volume));
    const firstBackups = await this.#runFirstPasses('storing the volumes while their tasks run', others);
    const frozenBackups = await this.#runParts('updating the private copies', frozen, (backup) =>
      backup.checkDataLocation(this.#signal),
    );
    const round = await this.#beginFreezeRound(frozenBackups);
    const { moment, copies } = await this.#captureMoment(firstBackups, round, policy);
    const frozenParts = frozenBackups.map((backup) => ({
      backup,
      copy: must(copies.get(backup.run.volume.id), 'a copy'),
    }));
    if (await this.#isAsInPreviousSet(frozenParts)) return this.#keepPreviousSet(frozenParts, moment);
    const liveBackups = await this.#runFirstPasses('storing the live files', live);
    await this.#storePrivateCopies(frozenParts);
    const backups = [...firstBackups, ...frozenBackups, ...liveBackups];
    run.report({ step: 'confirming the backups' });
    const parts = await mapConcurrently(backups, limits.set_copies_max, (backup) =>
      withVolumeContext(backup.run.volume, this.#confirmPart(backup, moment)),
    );
    const changes = parts.map(
      (part) => [part.volumeId, createResultChange(part, chooseSourcePart(run.view, part, parts))] as const,
    );
    return {
      message: `stored its part of the backup set ${run.operation.id}`,
      warnings: backups.flatMap(({ warnings }) => warnings),
      change: (volume, view) => must(new Map(changes).get(volume.id), 'the result of a volume')(volume, view),
    };
  }

  #runFirstPasses(step: string, volumes: readonly Volume[]): Promise<VolumeBackup[]> {
    return this.#runParts(step, volumes, (backup) => backup.runFirstPass(this.#signal));
  }

  /** Plans the backup of each volume, and runs its first step. */
  #runParts(
    step: string,
    volumes: readonly Volume[],
    begin: (backup: VolumeBackup) => Promise<void>,
  ): Promise<VolumeBackup[]> {
    const run = this.#run;
    if (volumes.length > 0) run.beginParts(step, volumes);
    return mapConcurrently(volumes, limits.set_copies_max, async (each) => {
      // After a pause or a leader change, the volume's task or node may need a moment to become ready.
      await run.waitUntil(
        () => canBackUp(run.view, withBackupSetPolicy(run.view, this.#getLatestRecord(each))),
        limits.archive_patience_ms,
      );
      const volume = withBackupSetPolicy(run.view, this.#getLatestRecord(each));
      const backup = new VolumeBackup(run.forVolume(volume), planBackup(run.view, volume), this.#callNode);
      await withVolumeContext(volume, begin(backup));
      run.finishPart(volume);
      return backup;
    });
  }

  async #beginFreezeRound(backups: readonly VolumeBackup[]): Promise<FreezeRound | undefined> {
    if (backups.length === 0) return undefined;
    const { view, clock } = this.#run;
    const round = new FreezeRound(
      { view, clock, callNode: this.#callNode, signal: this.#signal },
      backups.map(({ run }) => run.volume),
      getSharedMaxFreeze(backups.map(({ plan }) => plan.policy)),
    );
    await round.refresh();
    return round;
  }

  /**
   * Stops or freezes all tasks that write files at once, and captures what they have changed. Returns the backup set's
   * point in time, and the private copies of the round by volume id.
   */
  async #captureMoment(
    backups: readonly VolumeBackup[],
    round: FreezeRound | undefined,
    policy: StackBackupPolicy,
  ): Promise<{ moment: string; copies: Map<string, CapturedCopy> }> {
    const [run, signal] = [this.#run, this.#signal];
    const backupsNeedingStop = backups.filter(({ plan }) => getBackupMethod(plan.policy).stopsTasks);
    const databases = backups.filter(({ plan }) => getMethodDriver(plan.policy).archiver);
    const volumesToStop = backupsNeedingStop.map((backup) => backup.run.volume);
    const passes = await Promise.all(
      backupsNeedingStop.map((backup) =>
        prepareBackup(run.clock, (barrier) =>
          withVolumeContext(backup.run.volume, backup.runSecondPass(signal, barrier)),
        ),
      ),
    );
    for (const volume of volumesToStop) checkStoppable(run.view, volume);
    if (volumesToStop.length > 0)
      run.beginParts('storing what has changed, while the writers are stopped', volumesToStop);
    const maxPause = Math.max(
      ...[policy, ...backupsNeedingStop.map(({ plan }) => plan.policy)].map(({ max_pause }) => max_pause),
    );
    await run.hold(getMaxPause({ max_pause: maxPause }), volumesToStop);
    const stoppedAt = run.clock.now();
    const readClocks = (callSignal: AbortSignal): Promise<void> => this.#readDatabaseClocks(databases, callSignal);
    const hasOtherWriters = passes.length + databases.length > 0;
    const [, copies] = await Promise.all([
      Promise.all(passes.map((pass) => pass.start())),
      round
        ? round.capture(hasOtherWriters ? readClocks : undefined)
        : readClocks(signal).then(() => new Map<string, CapturedCopy>()),
    ]);
    // Ends the hold. This write fails if another node's copy of a volume has become the true copy, or another manager
    // leads. Then nothing is confirmed.
    await run.release();
    await Promise.all(passes.map(({ ended }) => ended));
    const [copy] = copies.values();
    return { moment: formatRfc3339(copy?.moment ?? stoppedAt), copies };
  }

  async #readDatabaseClocks(databases: readonly VolumeBackup[], signal: AbortSignal): Promise<void> {
    await Promise.all(
      databases.map(async (backup) => {
        const { time } = await this.#callNode(backup.run.volume.node_id, 'backup-clock', {}, { signal });
        this.#replayUntil.set(backup, time);
      }),
    );
  }

  async #isAsInPreviousSet(parts: readonly FrozenPart[]): Promise<boolean> {
    const { operation, volumes } = this.#run;
    if (operation.previous_set === '' || parts.length < volumes.length) return false;
    const found = await mapConcurrently(parts, limits.set_copies_max, ({ backup, copy }) =>
      withVolumeContext(backup.run.volume, backup.findBackupOfCopy(copy, this.#signal)),
    );
    return found.every((stored) => stored?.set?.id === operation.previous_set);
  }

  async #keepPreviousSet(parts: readonly FrozenPart[], moment: string): Promise<ProcedureResult> {
    await mapConcurrently(parts, limits.set_copies_max, async ({ backup, copy }) => {
      await backup.recordUnchanged(copy);
      const found = await backup.checkRepositoryIfDue();
      await backup.run.update((volume) => withBackupStatus(volume, found));
    });
    return {
      message: `nothing has changed since the backup set ${this.#run.operation.previous_set}`,
      warnings: parts.flatMap(({ backup }) => backup.warnings),
      change: (volume) => withOperationResult(volume, { round: 'unchanged', moment }),
    };
  }

  async #storePrivateCopies(parts: readonly FrozenPart[]): Promise<void> {
    const run = this.#run;
    if (parts.length > 0)
      run.beginParts(
        'storing the private copies',
        parts.map(({ backup }) => backup.run.volume),
      );
    await mapConcurrently(parts, limits.set_copies_max, async ({ backup, copy }) => {
      await withVolumeContext(backup.run.volume, backup.storePrivateCopy(copy, this.#signal));
      run.finishPart(backup.run.volume);
    });
  }

  /**
   * Confirms one volume's snapshot, and adds it to this backup set. The snapshot is "suspect" (stored, but not counted
   * as good) if its data has shrunk, or if another database has replaced the volume's former one. With `accept`, the
   * user has allowed both.
   */
  async #confirmPart(backup: VolumeBackup, moment: string): Promise<StoredPart> {
    const { view, volume, operation } = backup.run;
    const { id, stack, accept } = operation;
    const stackOperation = view.stackBackups.get(stack)?.operation;
    if (stackOperation?.id !== id) throw swarmError('CANCELLED', { why: 'the operation has ended' });
    const confirmed = await backup.confirm(this.#signal, { stack, ids: [...stackOperation.kept_sets, id] });
    await backup.run.update((stored) => backup.withResult(stored, confirmed));
    const at = this.#replayUntil.get(backup) ?? '';
    const caller = { view, clock: backup.run.clock, callNode: this.#callNode, signal: this.#signal };
    if (confirmed.base) await waitForArchivedWal(caller, volume, backup.plan.repository, { base: confirmed.base, at });
    const checkResult = await backup.checkRepositoryIfDue();
    const { target, clusterId: cluster_id, volumeId: volume_id } = backup.plan.repository;
    const result = {
      backup: makeBackupChoice({ target: target.name, cluster_id, volume_id, snapshot: confirmed.snapshot, at }),
      suspect: confirmed.suspect ?? (!accept && Boolean(volume.backup_status.archive?.replaced_at)),
      bytes: confirmed.bytes,
      moment,
    };
    return { volumeId: volume.id, policy: backup.plan.policy, found: checkResult, result };
  }

  #getLatestRecord(volume: Volume): Volume {
    return this.#run.view.volumes.get(volume.id) ?? volume;
  }
}
