/**
 * Backs up several volumes as of one point in time (`moment`): those of a backup set, or those of one task. Each
 * volume's restic snapshot is one "part".
 *
 * A first pass stores each volume while its tasks run. For the method `stop`, a second pass stores the changes during a
 * "hold", which stops the tasks for a limited time. The volumes with the method `freeze` are frozen during that hold,
 * and stored afterwards. A snapshot only counts once the leader has confirmed it.
 */
import { must } from '../../../lib/assert.js';
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import { SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { RetainedBackupSets, StoredBackup } from '../../../model/volume/calls/backup.js';
import { getSharedMaxFreeze } from '../../../model/volume/methods/freeze.js';
import { getBackupMethod } from '../../../model/volume/methods/table.js';
import type { BackupPolicy, BackupStatus, Volume, VolumeOperation } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { HoldGate, VolumeOperationRun } from '../volumes/run.js';
import { waitForArchivedWal } from './archive/flush.js';
import { prepareBackup } from './backup-barrier.js';
import { canBackUp, checkStoppable, getMaxPause, planBackup, withBackupSetPolicy } from './backup-plan.js';
import { planBaseBackupIfOutgrown } from './built-in/outgrown.js';
import { FreezeRound, type CapturedCopy, type RoundContext } from './freeze-round.js';
import { getMethodDriver } from './methods.js';
import { PartFailures, withVolumeContext } from './part-failures.js';
import { saveMemory, withSaveResult, type MemorySave } from './save-memory.js';
import { beginUpgradePause, prepareUpgradePause } from './upgrade-pause.js';
import { VolumeBackup, type ConfirmedBackup } from './volume-backup.js';

export interface MultiVolumeBackupOptions {
  callNode: CallNode;
  signal: AbortSignal;
  /** The stack's `max_pause`, or 0. The highest one of it and of the volumes applies. */
  maxPause: number;
  gate?: HoldGate;
  precedesUpgrade?: boolean;
  /** Whether a volume's last backup may stand for a new one of the same data. Unset: each volume gets a new backup. */
  mayKeep?: ((last: StoredBackup) => boolean) | undefined;
  /** For a backup set: the sets whose parts must not expire. */
  keptSets?: RetainedBackupSets;
  /** The sets whose base backup of a database may stand for a new one, together with the WAL since. */
  baseSets?: readonly string[] | undefined;
}

export interface BackupPart {
  backup: VolumeBackup;
  /** Undefined if nothing has changed since the last backup. */
  confirmed: ConfirmedBackup | undefined;
  /** What the check of the repository has found, if one was due. */
  found: Partial<BackupStatus>;
  result: Pick<VolumeOperation, 'backup' | 'suspect' | 'bytes' | 'moment' | 'round'> & { base_set?: string };
}

/** Users are told this time, so each part must have all writes from before it. */
const formatCompleteTime = (capturedAt: Millis, backups: readonly VolumeBackup[]): string =>
  formatRfc3339(Math.min(capturedAt, ...backups.map(({ fixedAt }) => fixedAt)));

export class MultiVolumeBackup {
  /** The volumes that were left out. */
  readonly failures: PartFailures;
  readonly #run: VolumeOperationRun;
  readonly #options: MultiVolumeBackupOptions;
  readonly #context: RoundContext;
  /** The private copies of the volumes with the method `freeze`, by volume id. */
  #copies = new Map<string, CapturedCopy>();
  /** For each database, the moment by the clock of the database's node, since that clock timestamps its commits. */
  readonly #replayUntil = new Map<VolumeBackup, string>();
  /** The earlier base backups of the databases that need no new one. */
  readonly #continuedBases = new Map<VolumeBackup, StoredBackup>();
  /** By volume id. */
  readonly #saves = new Map<string, MemorySave>();

  constructor(run: VolumeOperationRun, options: MultiVolumeBackupOptions) {
    this.#run = run;
    this.#options = options;
    this.#context = { view: run.view, clock: run.clock, callNode: options.callNode, signal: options.signal };
    this.failures = new PartFailures(run);
  }

  /**
   * Takes dumps and base backups before the moment, and copies volumes with the method `live` (without stopping their
   * tasks) after it. So every file that a database row refers to is stored, although these methods stop nothing.
   */
  async execute(): Promise<BackupPart[]> {
    const [run, { signal }] = [this.#run, this.#options];
    await this.#saveMemory();
    const listByMethod = (method: BackupPolicy['method']): Volume[] =>
      run.volumes.filter((volume) => this.#getLatestRecord(volume).policy.backup?.method === method);
    const [live, frozen] = [listByMethod('live'), listByMethod('freeze')];
    const others = run.volumes.filter((volume) => !live.includes(volume) && !frozen.includes(volume));
    const runFirstPass = (backup: VolumeBackup): Promise<void> => this.#runFirstPass(backup);
    const firstBackups = await this.#beginParts('storing the volumes while their tasks run', others, runFirstPass);
    const located = await this.#beginParts('updating the private copies', frozen, (backup) =>
      backup.usesFreeze ? backup.checkDataLocation(signal) : backup.runFirstPass(signal),
    );
    firstBackups.push(...located.filter(({ usesFreeze }) => !usesFreeze));
    const round = await this.#beginFreezeRound(located.filter(({ usesFreeze }) => usesFreeze));
    const capturedAt = await this.#captureMoment(firstBackups, round);
    const frozenBackups = located.filter(({ run }) => this.#copies.has(run.volume.id));
    if (await this.#isUnchanged(frozenBackups))
      return this.#keepLastBackups(frozenBackups, formatCompleteTime(capturedAt, frozenBackups));
    const liveBackups = await this.#beginParts('storing the live files', live, runFirstPass);
    const storedCopies = await this.#storePrivateCopies(frozenBackups);
    const backups = [...firstBackups, ...storedCopies, ...liveBackups];
    return this.#confirmParts(backups, formatCompleteTime(capturedAt, backups));
  }

  /** Comes first, since it decides which volumes need a stop. */
  async #saveMemory(): Promise<void> {
    for (const volume of this.#run.volumes) {
      const save = saveMemory(this.#context, this.#getLatestRecord(volume));
      this.#saves.set(volume.id, await withVolumeContext(volume, save));
    }
  }

  /** Plans the backup of each volume, and runs its first step. */
  #beginParts(
    step: string,
    volumes: readonly Volume[],
    begin: (backup: VolumeBackup) => Promise<void>,
  ): Promise<VolumeBackup[]> {
    const run = this.#run;
    if (volumes.length > 0) run.beginParts(step, volumes);
    return this.failures.mapVolumes(volumes, async (each) => {
      // After a pause or a leader change, the volume's task or node may need a moment to become ready.
      await run.waitUntil(() => canBackUp(run.view, this.#getLatestRecord(each)), limits.archive_patience_ms);
      const volume = this.#getLatestRecord(each);
      const plan = await planBaseBackupIfOutgrown(this.#context, volume, planBackup(run.view, volume));
      const backup = new VolumeBackup(run.forVolume(volume), plan, this.#options.callNode, this.#saves.get(volume.id));
      await begin(backup);
      run.finishPart(volume);
      return backup;
    });
  }

  async #runFirstPass(backup: VolumeBackup): Promise<void> {
    const { baseSets, signal } = this.#options;
    const base = baseSets && (await backup.findContinuedBase(baseSets, signal));
    if (base) this.#continuedBases.set(backup, base);
    else await backup.runFirstPass(signal);
  }

  async #beginFreezeRound(backups: readonly VolumeBackup[]): Promise<FreezeRound | undefined> {
    if (backups.length === 0) return undefined;
    const round = new FreezeRound(
      this.#context,
      backups.map(({ run }) => run.volume),
      getSharedMaxFreeze(backups.map(({ plan }) => plan.policy)),
      (volume, error) => {
        const obstacle = backups.find(({ run }) => run.volume === volume)?.plan.baseBackupObstacle;
        const note = obstacle === undefined ? '' : `. A base backup is impossible too: ${obstacle}`;
        this.failures.add(volume, new SwarmError(error.code, error.message + note, { cause: error }));
      },
    );
    await round.prepare();
    return round.isEmpty ? undefined : round;
  }

  /** Stops or freezes all tasks that write files at once, and captures what they have changed. Returns the moment. */
  async #captureMoment(backups: readonly VolumeBackup[], round: FreezeRound | undefined): Promise<Millis> {
    const [run, { signal, gate }] = [this.#run, this.#options];
    const backupsNeedingStop = backups.filter(({ plan }) => getBackupMethod(plan.policy).stopsTasks);
    const databases = backups.filter(({ plan }) => getMethodDriver(plan.policy).archiver);
    const volumesToStop = backupsNeedingStop.map((backup) => backup.run.volume);
    const stopsTasks = volumesToStop.length > 0;
    const { precedesUpgrade, callNode } = this.#options;
    const upgraded = precedesUpgrade ? await prepareUpgradePause(run, volumesToStop, { callNode, signal }) : [];
    if (stopsTasks) await gate?.wait();
    const passes = await Promise.all(
      backupsNeedingStop.map((backup) =>
        prepareBackup(run.clock, (barrier) =>
          withVolumeContext(backup.run.volume, backup.runSecondPass(signal, barrier)),
        ),
      ),
    );
    for (const volume of volumesToStop) checkStoppable(run.view, volume);
    if (stopsTasks) {
      run.beginParts('storing what has changed, while the writers are stopped', volumesToStop);
      const pauses = backupsNeedingStop.map(({ plan }) => plan.policy.max_pause);
      const maxPause = getMaxPause({ max_pause: Math.max(this.#options.maxPause, ...pauses) });
      await run.hold(maxPause, volumesToStop, gate);
      await beginUpgradePause(run, upgraded);
    }
    const stoppedAt = run.clock.now();
    const readClocks = (callSignal: AbortSignal): Promise<void> => this.#readDatabaseClocks(databases, callSignal);
    const atMoment = stopsTasks || databases.length > 0 ? readClocks : undefined;
    [, this.#copies] = await Promise.all([
      Promise.all(passes.map((pass) => pass.start())),
      round ? round.capture({ atMoment, isInHold: stopsTasks }) : readClocks(signal).then(() => this.#copies),
    ]);
    // Ends the hold. This write fails if another node's copy of a volume has become the true copy, or another manager
    // leads. Then nothing is confirmed.
    await run.release();
    await Promise.all(passes.map(({ ended }) => ended));
    const [copy] = this.#copies.values();
    return copy?.moment ?? stoppedAt;
  }

  async #readDatabaseClocks(databases: readonly VolumeBackup[], signal: AbortSignal): Promise<void> {
    await Promise.all(
      databases.map(async (backup) => {
        const { time } = await this.#options.callNode(backup.run.volume.node_id, 'backup-clock', {}, { signal });
        this.#replayUntil.set(backup, time);
      }),
    );
  }

  async #isUnchanged(backups: readonly VolumeBackup[]): Promise<boolean> {
    const { mayKeep, signal } = this.#options;
    if (!mayKeep || backups.length < this.#run.volumes.length) return false;
    const found = await this.failures.mapBackups(backups, (backup) =>
      backup.findBackupOfCopy(this.#getCopy(backup), signal),
    );
    return found.length === backups.length && found.every((last) => last && mayKeep(last));
  }

  async #keepLastBackups(backups: readonly VolumeBackup[], moment: string): Promise<BackupPart[]> {
    await this.#updateTogether(backups, (backup, volume) => backup.withUnchangedData(volume, this.#getCopy(backup)));
    return this.failures.mapBackups(backups, async (backup) => {
      const { last_snapshot, last_bytes: bytes } = backup.run.volume.backup_status;
      const result = { backup: backup.toChoice(last_snapshot), suspect: false, bytes, moment };
      const found = await backup.checkRepositoryIfDue();
      return { backup, confirmed: undefined, found, result: { ...result, round: 'unchanged' } };
    });
  }

  #storePrivateCopies(backups: readonly VolumeBackup[]): Promise<VolumeBackup[]> {
    const run = this.#run;
    const volumes = backups.map((backup) => backup.run.volume);
    if (volumes.length > 0) run.beginParts('storing the private copies', volumes);
    return this.failures.mapBackups(backups, async (backup) => {
      await backup.storePrivateCopy(this.#getCopy(backup), this.#options.signal);
      run.finishPart(backup.run.volume);
      return backup;
    });
  }

  /**
   * A part is "suspect" (stored, but not counted as good) if its data has shrunk, or if another database has replaced
   * the volume's former one. With `accept`, the user has allowed both.
   */
  async #confirmParts(backups: readonly VolumeBackup[], moment: string): Promise<BackupPart[]> {
    const { signal, keptSets } = this.#options;
    this.#run.report({ step: 'confirming the backups' });
    const confirmations = new Map(
      await this.failures.mapBackups(backups, async (backup) => [
        backup,
        this.#continuedBases.get(backup) ?? (await backup.confirm(signal, keptSets)),
      ]),
    );
    const getConfirmed = (backup: VolumeBackup): ConfirmedBackup => must(confirmations.get(backup), 'a confirmation');
    const confirmedBackups = [...confirmations.keys()];
    const newBackups = confirmedBackups.filter((backup) => !this.#continuedBases.has(backup));
    await this.#updateTogether(newBackups, (backup, volume) => backup.withResult(volume, getConfirmed(backup)));
    return this.failures.mapBackups(confirmedBackups, async (backup) => {
      const { volume, operation } = backup.run;
      const confirmed = getConfirmed(backup);
      const { base, snapshot, bytes } = confirmed;
      const at = this.#replayUntil.get(backup) ?? '';
      if (base) await waitForArchivedWal(this.#context, volume, backup.plan.repository, { base, at });
      const suspect = confirmed.suspect ?? (!operation.accept && Boolean(volume.backup_status.archive?.replaced_at));
      const base_set = this.#continuedBases.get(backup)?.set?.id ?? '';
      const result = {
        backup: backup.toChoice(snapshot, at),
        suspect,
        bytes,
        moment,
        round: 'stored',
        base_set,
      } as const;
      return { backup, confirmed, found: await backup.checkRepositoryIfDue(), result };
    });
  }

  /** Uses one transaction, so that the last good backups of the volumes are always of the same moment. */
  #updateTogether(
    backups: readonly VolumeBackup[],
    change: (backup: VolumeBackup, volume: Volume) => Volume,
  ): Promise<void> {
    return this.#run.update((volume) => {
      const backup = backups.find(({ run }) => run.volume.id === volume.id);
      return backup ? change(backup, volume) : volume;
    });
  }

  #getCopy({ run }: VolumeBackup): CapturedCopy {
    return must(this.#copies.get(run.volume.id), 'the private copy of a volume');
  }

  #getLatestRecord(volume: Volume): Volume {
    const { view, operation } = this.#run;
    const latest = withSaveResult(view.volumes.get(volume.id) ?? volume, this.#saves.get(volume.id));
    return operation.stack === '' ? latest : withBackupSetPolicy(view, latest);
  }
}
