/** Keeps the write records of one task, from before its container starts until that has exited. */
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { buildWriteRecord, listWritableMounts, type TrackedMount } from '../../model/directories/write-records.js';
import { mayBeReproducible } from '../../model/project/mounts.js';
import type { Task, TaskStatus, WriteRecord } from '../../proto/types.js';
import type { WriteJournal } from './write-journal.js';

/**
 * How the node learns that a directory has changed:
 * - `files`: by their times.
 * - `status`: deploys change the files of a project volume too, so the task's status tells. Until then it has no record.
 * - `never`: the record does not name the real directory, so every task counts as a writer.
 */
type ChangeSource = 'files' | 'status' | 'never';

interface RecordedMount {
  record: WriteRecord;
  changeSource: ChangeSource;
  mayBeDatabase: boolean;
}

export class WriteRecorder {
  readonly #journal: WriteJournal;
  readonly #clock: Clock;
  readonly #task: Task;
  /** Undefined while the task has no running container. */
  #mounts: RecordedMount[] | undefined;
  #isReady = false;
  #ending: Promise<void> | undefined;
  #cancelInspection: Cancel | undefined;

  constructor(journal: WriteJournal, clock: Clock, task: Task) {
    this.#journal = journal;
    this.#clock = clock;
    this.#task = task;
  }

  /** Resolves when the records are on disk. Throws WRITE_RECORD_UNSTORED. */
  async beforeStart(): Promise<void> {
    if (this.#begin().length > 0) await this.#journal.syncStarts();
  }

  /** Call this while the container runs. Idempotent. */
  observe({ state, written_volumes }: TaskStatus): void {
    if (this.#ending) return;
    const isAdopted = !this.#mounts;
    const isKnown = (record: WriteRecord): boolean => this.#journal.isUnverified(record);
    const unknown = isAdopted ? this.#listMounts().filter(({ record }) => !isKnown(record)) : [];
    const mounts = this.#begin();
    // The journal has no record of this container's start, so it may have written at any time.
    for (const { record, changeSource } of unknown) if (changeSource === 'files') this.#journal.recordChange(record);
    const hasNewRecords = this.#recordWrittenVolumes(written_volumes);
    const becomesReady = state === 'running' && !this.#isReady;
    if (becomesReady) for (const { record } of mounts) this.#journal.recordReady(record);
    this.#isReady ||= becomesReady;
    if (becomesReady || hasNewRecords || !this.#cancelInspection) this.#scheduleInspection(limits.write_check_first_ms);
  }

  /** Call this when the container has exited, or will never start. Resolves when the records are final. */
  end({ written_volumes }: TaskStatus): Promise<void> {
    const mounts = this.#mounts;
    if (!mounts?.length) return Promise.resolve();
    this.halt();
    this.#recordWrittenVolumes(written_volumes);
    const finish = async ({ record }: RecordedMount): Promise<void> => {
      if (this.#journal.isUnverified(record)) await this.#journal.inspect(record);
      this.#journal.recordEnd(this.#task.id, record);
    };
    return (this.#ending ??= Promise.all(mounts.map(finish)).then(() => {
      this.#mounts = this.#ending = this.#cancelInspection = undefined;
    }));
  }

  halt(): void {
    this.#cancelInspection?.();
  }

  #begin(): RecordedMount[] {
    if (this.#mounts) return this.#mounts;
    this.#mounts = this.#listMounts();
    for (const mount of this.#mounts) if (mount.changeSource !== 'status') this.#recordStart(mount);
    return this.#mounts;
  }

  #recordStart({ record, changeSource }: RecordedMount): void {
    this.#journal.recordStart(this.#task.id, record, { isWatched: changeSource === 'files' });
    if (changeSource !== 'files') this.#journal.recordChange(record);
    if (this.#isReady) this.#journal.recordReady(record);
  }

  /** A one-off command works beside its service, and has no records. */
  #listMounts(): RecordedMount[] {
    const task = this.#task;
    const isJob = task.job_iteration !== null;
    return (task.run ? [] : listWritableMounts(task)).map((mount) => {
      const changeSource = findChangeSource(task, mount);
      const { former_name } = task;
      const record = { ...buildWriteRecord(task, mount), former_name, start_epoch: task.data_epoch, in_use: !isJob };
      return { record, changeSource, mayBeDatabase: !isJob && changeSource === 'files' };
    });
  }

  /** Returns whether that has added a record. */
  #recordWrittenVolumes(names: readonly string[]): boolean {
    const written = (this.#mounts ?? []).filter(
      ({ changeSource, record }) => changeSource === 'status' && names.includes(record.volume),
    );
    for (const mount of written) {
      this.#recordStart(mount);
      mount.changeSource = 'never';
      mount.mayBeDatabase = mount.record.in_use;
    }
    return written.length > 0;
  }

  /**
   * Most programs write, or create their database, right after their start. So the delay doubles. An app's installer
   * may create one at any time.
   */
  #scheduleInspection(delay: Millis): void {
    this.halt();
    const open = (this.#mounts ?? []).filter(
      ({ record, mayBeDatabase }) => this.#journal.isUnverified(record) || mayBeDatabase,
    );
    let isCancelled = false;
    const inspect = async (): Promise<void> => {
      for (const mount of open) if (await this.#journal.inspect(mount.record)) mount.mayBeDatabase = false;
      if (!isCancelled) this.#scheduleInspection(Math.min(2 * delay, limits.write_check_max_ms));
    };
    const cancelTimer = open.length > 0 ? this.#clock.after(delay, () => void inspect()) : undefined;
    this.#cancelInspection = () => {
      isCancelled = true;
      cancelTimer?.();
    };
  }
}

function findChangeSource({ spec }: Task, { source, volume }: TrackedMount): ChangeSource {
  if (source.includes('{{')) return 'never';
  const project = spec.container_spec.project_mounts.find((mount) => volume !== '' && mount.volume === volume);
  return project && mayBeReproducible(project) ? 'status' : 'files';
}
