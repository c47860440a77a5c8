/**
 * Keeps this node's write records on its disk. The node sends them to the managers as part of its description, so even
 * restored managers, or those of a new swarm, learn them.
 */
import { formatRfc3339, type Cancel, type Clock } from '../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { Mutex } from '../../lib/mutex.js';
import { compareByTime, getChangeEpoch, getStartEpoch, isWritten } from '../../model/directories/write-records.js';
import type { KnownNodeFault } from '../../model/node/faults.js';
import { isSameMessage } from '../../proto/objects.js';
import type { WriteRecord } from '../../proto/types.js';
import { findRecordWithoutDevice } from '../migrations/files.js';
import type { DirectoryProbe } from './directory-probe.js';
import { JournalDamage, type DamagedJournalStorage } from './journal-damage.js';
import { formatJournal, parseJournal, toWriteRecord, type JournalEntry } from './journal-format.js';

export interface JournalStorage extends DamagedJournalStorage {
  /** Returns undefined if nothing has been written yet. */
  read(): Promise<string | undefined>;
  /** Replaces the text atomically. */
  write(text: string): Promise<void>;
}

export interface WriteJournalOptions {
  /** Whether the engine has the volume. */
  hasVolume: (name: string) => Promise<boolean>;
  probe: Pick<DirectoryProbe, 'inspect'>;
  /** Called when the managers need the records or the faults again. */
  onChange: () => void;
  clock: Clock;
  log: Log;
}

const formatKey = ({ service, target, volume, path, device, data_folder }: WriteRecord): string =>
  JSON.stringify([service, target, volume, path, device, data_folder]);

export class WriteJournal {
  readonly #options: WriteJournalOptions;
  readonly #entries = new Map<string, JournalEntry>();
  /** The ids of the tasks that use each entry's directory. */
  readonly #users = new Map<string, Set<string>>();
  readonly #saveMutex = new Mutex();
  readonly #damage: JournalDamage;
  #storage: JournalStorage | undefined;
  #isDirty = false;
  /** The disk lacks something without which a task's writes could go unnoticed. */
  #hasUnsavedStart = false;
  #isClosed = false;
  #cancelPrune: Cancel | undefined;
  #cancelRetry: Cancel | undefined;

  constructor(options: WriteJournalOptions) {
    this.#options = options;
    this.#damage = new JournalDamage(options);
  }

  get faults(): KnownNodeFault[] {
    return this.#damage.faults;
  }

  get records(): WriteRecord[] {
    return this.#listKeptEntries().map(toWriteRecord);
  }

  /** Call this whenever the engine has come up, and before any task starts. Never rejects. */
  async open(storage: JournalStorage): Promise<void> {
    const isFirst = !this.#storage;
    if (isFirst) await this.#load(storage);
    this.#storage = storage;
    await this.#save();
    await this.#damage.check(storage);
    // Containers have run on without a daemon, and may be gone by now.
    const unverified = isFirst ? [...this.#entries.values()].filter((entry) => entry.unverified_since > 0) : [];
    await Promise.all(unverified.map((entry) => this.inspect(entry)));
    await this.prune();
  }

  /** `record` has the task's epoch as its `start_epoch`. Only a watched directory is inspected for changes. */
  recordStart(taskId: string, record: WriteRecord, { isWatched }: { isWatched: boolean }): void {
    const now = this.#options.clock.now();
    const key = formatKey(record);
    const old = this.#entries.get(key) ?? findRecordWithoutDevice(record, (each) => this.#entries.get(formatKey(each)));
    if (old && formatKey(old) !== key) this.#entries.delete(formatKey(old));
    const start_epoch = Math.max(record.start_epoch, old ? getStartEpoch(old) : 0);
    const change_epoch = old && isWritten(old) ? Math.max(getChangeEpoch(old), Math.min(1, start_epoch)) : 0;
    const unverified_since = isWatched && change_epoch < start_epoch ? old?.unverified_since || Math.floor(now) : 0;
    const entry: JournalEntry = {
      ...record,
      start_epoch,
      change_epoch,
      unverified_since,
      former_name: record.former_name || (old?.former_name ?? ''),
      epoch: old?.epoch ?? 0,
      ready_epoch: old?.ready_epoch ?? 0,
      database: old?.database ?? '',
      ...(old?.has_database_file && { has_database_file: true }),
      last_write: old?.last_write ?? formatRfc3339(now),
      in_use: record.in_use || (old?.in_use ?? false),
    };
    this.#hasUnsavedStart ||= old?.start_epoch !== start_epoch || old.unverified_since !== unverified_since;
    this.#users.set(key, (this.#users.get(key) ?? new Set<string>()).add(taskId));
    this.#put(entry);
  }

  /** Resolves when the starts so far are on disk. Throws WRITE_RECORD_UNSTORED. */
  async syncStarts(): Promise<void> {
    if (!this.#hasUnsavedStart) return;
    const failure = await this.#save();
    if (failure !== undefined) throw swarmError('WRITE_RECORD_UNSTORED', { why: failure });
  }

  recordReady(record: WriteRecord): void {
    this.#update(record, (entry) => withEpoch({ ...entry, ready_epoch: entry.start_epoch }));
  }
  recordChange(record: WriteRecord): void {
    this.#update(record, (entry) => withEpoch({ ...entry, change_epoch: entry.start_epoch, unverified_since: 0 }));
  }

  /** Call this after a last `inspect`. */
  recordEnd(taskId: string, record: WriteRecord): void {
    const users = this.#users.get(formatKey(record));
    users?.delete(taskId);
    if (users?.size) return;
    this.#users.delete(formatKey(record));
    this.#update(record, (entry) => ({ ...this.#endUse(entry), unverified_since: 0 }));
  }

  /** Whether the record has a task that has started since its directory was last found changed. */
  isUnverified(record: WriteRecord): boolean {
    return (this.#entries.get(formatKey(record))?.unverified_since ?? 0) > 0;
  }

  /** Looks at the directory's files, and returns whether they are a database's. Never rejects. */
  async inspect(record: WriteRecord): Promise<boolean> {
    const since = this.#entries.get(formatKey(record))?.unverified_since ?? 0;
    const { mayHaveChanged, database, hasDatabaseFile } = await this.#options.probe.inspect(record, since || undefined);
    if (mayHaveChanged && since > 0) this.recordChange(record);
    if (database !== undefined) this.#update(record, (entry) => ({ ...entry, database }));
    // It is never unset, since a look that has timed out finds none either.
    if (hasDatabaseFile) this.#update(record, (entry) => ({ ...entry, has_database_file: true }));
    return Boolean(database);
  }

  /** Drops the records of volumes that no longer exist, since there is no data left to protect. Never rejects. */
  async prune(): Promise<void> {
    const { hasVolume, log } = this.#options;
    const unused = [...this.#entries].filter(([key]) => this.#isPrunable(key));
    try {
      for (const [key, entry] of unused) {
        if ((await hasVolume(entry.volume)) || this.#entries.get(key) !== entry) continue;
        this.#entries.delete(key);
        this.#publish();
      }
    } catch (error) {
      log.debug({ err: getErrorMessage(error) }, 'cannot check which volumes still exist');
    }
    this.#schedulePrune();
  }

  /** Resolves when all records are on disk. */
  async close(): Promise<void> {
    for (const [key, entry] of this.#entries) if (entry.in_use) this.#entries.set(key, this.#endUse(entry));
    this.#isDirty ||= this.#users.size > 0;
    this.#isClosed = true;
    this.#cancelPrune?.();
    this.#cancelRetry?.();
    this.#damage.close();
    await this.#save();
  }

  /** A task that is known to have changed nothing leaves the time of the last write as it is. */
  #endUse(entry: JournalEntry): JournalEntry {
    const isOlderWrite = isWritten(entry) && getChangeEpoch(entry) < entry.start_epoch;
    const last_write = isOlderWrite ? entry.last_write : formatRfc3339(this.#options.clock.now());
    return { ...entry, last_write, in_use: false };
  }

  #update(record: WriteRecord, change: (entry: JournalEntry) => JournalEntry): void {
    const entry = this.#entries.get(formatKey(record));
    if (entry) this.#put(change(entry));
  }

  /** A new time alone is not published: a job may have thousands of tasks, and each description is a raft commit. */
  #put(entry: JournalEntry): void {
    if (this.#isClosed) return;
    const old = this.#entries.get(formatKey(entry));
    this.#entries.set(formatKey(entry), entry);
    const withOldTime = { ...entry, last_write: old?.last_write ?? '' };
    if (!old || !isSameMessage(toWriteRecord(old), toWriteRecord(withOldTime))) this.#publish();
    else if (!isSameMessage(old, withOldTime)) this.#saveInBackground();
  }

  #publish(): void {
    if (this.#isClosed) return;
    const kept = new Set(this.#listKeptEntries());
    for (const [key, entry] of this.#entries) if (!kept.has(entry)) this.#entries.delete(key);
    this.#saveInBackground();
    this.#schedulePrune();
    this.#options.onChange();
  }

  /** Returns the most recent entries, as many as fit into a node's description. */
  #listKeptEntries(): JournalEntry[] {
    const measure = (entry: JournalEntry): number => Buffer.byteLength(JSON.stringify(Object.values(entry)));
    let bytes = 0;
    return [...this.#entries.values()]
      .sort((a, b) => compareByTime(b, a))
      .slice(0, limits.write_records_max)
      .filter((entry) => (bytes += measure(entry)) <= limits.write_records_bytes_max);
  }

  /** The data of a host folder or a device outlasts any volume. */
  #isPrunable(key: string): boolean {
    const entry = this.#entries.get(key);
    return entry !== undefined && entry.volume !== '' && entry.device === '' && !this.#users.has(key);
  }

  #schedulePrune(): void {
    if (this.#cancelPrune || this.#isClosed || ![...this.#entries.keys()].some((key) => this.#isPrunable(key))) return;
    this.#cancelPrune = this.#options.clock.after(limits.write_records_prune_ms, () => {
      this.#cancelPrune = undefined;
      void this.prune();
    });
  }

  async #load(storage: JournalStorage): Promise<void> {
    const { entries, damage } = await storage.read().then(
      (text) => (text === undefined ? { entries: [], damage: undefined } : parseJournal(text)),
      (error: unknown) => ({ entries: [], damage: getErrorMessage(error) }),
    );
    // An entry is still in use if the previous daemon was killed, so its task may have written until now.
    for (const entry of entries) this.#entries.set(formatKey(entry), entry.in_use ? this.#endUse(entry) : entry);
    if (damage === undefined) return;
    this.#damage.record(damage);
    this.#isDirty = true;
  }

  #saveInBackground(): void {
    this.#isDirty = true;
    void this.#save();
  }

  /** Returns why it has failed, or undefined. It then tries again later. */
  #save(): Promise<string | undefined> {
    const { clock, log } = this.#options;
    return this.#saveMutex.run(async () => {
      if (!this.#isDirty) return undefined;
      this.#isDirty = false;
      try {
        if (this.#storage) await this.#damage.keepIfDamaged(this.#storage);
        await this.#storage?.write(formatJournal(this.#listKeptEntries()));
        this.#hasUnsavedStart &&= this.#isDirty;
        return undefined;
      } catch (error) {
        this.#isDirty = true;
        log.warn({ err: getErrorMessage(error) }, 'cannot store the write journal');
        this.#cancelRetry?.();
        if (!this.#isClosed) this.#cancelRetry = clock.after(limits.write_records_retry_ms, () => void this.#save());
        return getErrorMessage(error);
      }
    });
  }
}

const withEpoch = (entry: JournalEntry): JournalEntry => ({
  ...entry,
  epoch: Math.max(entry.epoch, Math.min(entry.ready_epoch, entry.change_epoch)),
});
