/**
 * Stores the raft log in a `level` database (LevelDB). The records `hard-state`, `snapshot` and `entry/<first index>`
 * are sealed by the cipher; `format` and `seals` (how many records the current key has sealed) are not. One entry
 * record holds several consecutive entries, called a run.
 *
 * Each write is one atomic batch, synced to the disk before its promise resolves. Only the parts of a large snapshot
 * are written ahead of their batch. Writes run one at a time, including those of `reseal`, which re-encrypts records
 * after a key rotation. After a failed write, all further writes fail until the log is opened again.
 */
import { Level } from 'level';
import { must } from '../lib/assert.js';
import { BrokenSealError, MissingSealKeyError, type Cipher } from '../lib/cipher.js';
import { nextTurn } from '../lib/clock.js';
import { isDiskFull } from '../lib/disk.js';
import { getErrorMessage, swarmError } from '../lib/errors.js';
import { getErrorCode, compactFiles, findLevelDbDamage, isCorruption } from '../lib/level-files.js';
import { limits } from '../lib/limits.js';
import { concatPieces, slicePieces, countPiecesBytes, type BufferList } from '../lib/pieces.js';
import type { StoredRaftState } from './core.js';
import { getEntrySize, type RaftLogEntry, type RaftSnapshot } from './messages.js';
import {
  checkLogConsistency,
  DamagedValue,
  decodePlainEntry,
  decodeHardState,
  decodeParts,
  decodeRun,
  decodeSealCount,
  decodeSnapshot,
  encodeHardState,
  encodeParts,
  encodeRun,
  encodeSealCount,
  encodeSnapshot,
  toEntryKey,
  ENTRY_KEY_RANGE,
  FORMAT,
  FORMAT_WITH_SNAPSHOT_PARTS,
  UNENCRYPTED_FORMATS,
  parseEntryKey,
  isPartKey,
  isSealedKey,
  listPartKeys,
  PART_KEY_RANGE,
} from './storage-codec.js';
import type { RaftStorage, StorageWrite } from './storage.js';

type Operation = { type: 'put'; key: string; value: Uint8Array } | { type: 'del'; key: string };

const put = (key: string, value: Uint8Array): Operation => ({ type: 'put', key, value });
const deleteEntryRecord = (index: number): Operation => ({ type: 'del', key: toEntryKey(index) });

/**
 * A key may seal only a limited number of records, and is then rotated. The stored count is higher than the real one by
 * up to this share of the limit.
 */
const SEAL_RESERVATION_SHARE = 1 / 1024;
/** Bytes of entries in one record. One large entry may exceed it. */
const ENTRY_RECORD_BYTES = 1024 * 1024;
const toError = (error: unknown): Error => (error instanceof Error ? error : new Error(getErrorMessage(error)));
const getFirstIndex = (run: readonly RaftLogEntry[]): number => must(run[0], 'an entry of a run').index;

/** Splits entries into runs. One record for several entries makes a write several times cheaper. */
function splitIntoRuns(entries: readonly RaftLogEntry[]): RaftLogEntry[][] {
  const runs: RaftLogEntry[][] = [];
  let bytes = Infinity;
  for (const entry of entries) {
    if (bytes >= ENTRY_RECORD_BYTES) {
      runs.push([]);
      bytes = 0;
    }
    runs.at(-1)?.push(entry);
    bytes += getEntrySize(entry);
  }
  return runs;
}

export interface LevelStorageOptions {
  readonly cipher: Cipher;
  /** Number of records that one key may seal. Default: limits.seals_per_key_max. */
  readonly sealsPerKey?: number;
  /** A larger snapshot is stored in parts of this size. Default: limits.raft_snapshot_part_bytes. */
  readonly partBytes?: number;
}

export class LevelStorage implements RaftStorage {
  readonly dir: string;
  readonly #cipher: Cipher;
  readonly #sealsPerKey: number;
  readonly #partBytes: number;
  /**
   * A number in the keys of a large snapshot's parts. It rises with each snapshot, so that new parts never overwrite
   * the old ones.
   */
  #generation = 0;
  /** Created by `load`, because LevelDB opens and changes a directory as soon as the object exists. */
  #opened: Level<string, Uint8Array> | undefined;
  /** The index of the first entry of each stored run. */
  #runStarts: number[] = [];
  #lastIndex = 0;
  /** Whether the stored `format` is already one with sealed values. */
  #hasSealedFormat = false;
  /** How many records the current key has sealed. */
  #sealCount = { keyId: '', count: 0 };
  /**
   * The stored seal count. It is kept higher than the real one, so that few writes must update it and a crash never
   * undercounts.
   */
  #reservedSealCount = { keyId: '', count: 0 };
  #queue: Promise<unknown> = Promise.resolve();
  /** The running rotation of a key that has sealed its maximum number of records. */
  #keyRotation: Promise<void> | undefined;
  /** The error of a failed write. All later writes fail with it. */
  #failure: Error | undefined;

  constructor(dir: string, options: LevelStorageOptions) {
    const { cipher, sealsPerKey = limits.seals_per_key_max, partBytes = limits.raft_snapshot_part_bytes } = options;
    this.#partBytes = partBytes;
    this.dir = dir;
    this.#cipher = cipher;
    this.#sealsPerKey = sealsPerKey;
  }
  async load(): Promise<StoredRaftState | undefined> {
    await this.#open();
    const stored = await this.#read().catch((error: unknown) => {
      if (error instanceof MissingSealKeyError)
        throw swarmError('RAFT_STORAGE_KEY', { dir: this.dir, detail: error.message }, { cause: error });
      const damaged = error instanceof DamagedValue || error instanceof BrokenSealError || isCorruption(error);
      throw damaged ? this.#createCorruptError(getErrorMessage(error), error) : error;
    });
    return stored;
  }
  save({ hardState, snapshot, entries }: StorageWrite): Promise<void> {
    return this.#enqueue(async () => {
      const operations: Operation[] = this.#hasSealedFormat ? [] : [put('format', Buffer.from(FORMAT))];
      if (hardState) operations.push(this.#putSealed('hard-state', encodeHardState(hardState)));
      let kept = this.#runStarts;
      if (snapshot) {
        operations.push(...kept.map(deleteEntryRecord));
        kept = [];
      }
      const [next] = entries;
      if (next && next.index <= this.#lastIndex && kept.length > 0) {
        operations.push(...(await this.#truncateFrom(next.index)));
        kept = kept.filter((first) => first < next.index);
      }
      const added = splitIntoRuns(entries);
      for (const [position, run] of added.entries()) {
        if (position > 0) await nextTurn();
        operations.push(this.#putSealed(toEntryKey(getFirstIndex(run)), encodeRun(run)));
      }
      if (snapshot) operations.push(...(await this.#prepareSnapshot(snapshot)));
      await this.#write(operations);
      this.#hasSealedFormat = true;
      kept.push(...added.map(getFirstIndex));
      this.#runStarts = kept;
      this.#lastIndex = entries.at(-1)?.index ?? snapshot?.index ?? this.#lastIndex;
    });
  }
  /** Returns the operations that remove the stored entries from `index` on. A run that starts earlier is shortened. */
  async #truncateFrom(index: number): Promise<Operation[]> {
    const operations = this.#runStarts.filter((first) => first >= index).map(deleteEntryRecord);
    const before = this.#runStarts.findLast((first) => first < index);
    if (before === undefined || this.#runStarts.includes(index)) return operations;
    const key = toEntryKey(before);
    const value = must(await this.#db.get(key), 'a stored run');
    const run = decodeRun(before, this.#cipher.open(key, value)).slice(0, index - before);
    return [...operations, this.#putSealed(key, encodeRun(run))];
  }
  /**
   * Stores the snapshot, and deletes the runs that it covers. A run that extends beyond the snapshot is kept, and
   * `load` skips its covered entries.
   */
  compact(snapshot: RaftSnapshot): Promise<void> {
    return this.#enqueue(async () => {
      const ends = [...this.#runStarts.slice(1).map((first) => first - 1), this.#lastIndex];
      const isCovered = (_: number, position: number): boolean =>
        must(ends[position], 'the end of a run') <= snapshot.index;
      const covered = this.#runStarts.filter(isCovered);
      await this.#write([...covered.map(deleteEntryRecord), ...(await this.#prepareSnapshot(snapshot))]);
      this.#runStarts = this.#runStarts.slice(covered.length);
    });
  }
  /**
   * Returns the operations that replace the stored snapshot. LevelDB copies a batch in one piece, so the parts of a
   * large snapshot are written first. After a crash in between, they stay unused until the next snapshot.
   */
  async #prepareSnapshot(snapshot: RaftSnapshot): Promise<Operation[]> {
    const record = await encodeSnapshot(snapshot);
    const bytes = this.#partBytes;
    const parts = { generation: ++this.#generation, count: Math.ceil(countPiecesBytes(record) / bytes) };
    const keys = parts.count > 1 ? listPartKeys(parts) : [];
    for (const [position, key] of keys.entries())
      await this.#write([
        await this.#putSealedPieces(key, slicePieces(record, position * bytes, (position + 1) * bytes)),
      ]);
    const unused = (await this.#db.keys(PART_KEY_RANGE).all()).filter((key) => !keys.includes(key));
    return [
      ...unused.map((key): Operation => ({ type: 'del', key })),
      put('format', Buffer.from(keys.length > 0 ? FORMAT_WITH_SNAPSHOT_PARTS : FORMAT)),
      await this.#putSealedPieces('snapshot', keys.length > 0 ? [encodeParts(parts)] : record),
    ];
  }
  /** Returns the record of a snapshot. `list`: the sealed list of its parts. */
  async #readParts(list: Uint8Array): Promise<BufferList> {
    const parts = decodeParts(this.#cipher.open('snapshot', list));
    const record: Uint8Array[] = [];
    for (const key of listPartKeys(parts)) {
      const [value] = await this.#db.getMany([key]);
      if (!value) throw new DamagedValue(`${key} of the snapshot is missing`);
      record.push(...(await this.#cipher.openPieces(key, value)));
    }
    this.#generation = parts.generation;
    return record;
  }
  /**
   * Retires the old keys. Reseals all their records with the current key, in batches between other writes. Then LevelDB
   * rewrites its files, so that none contains data under the old keys, and the cipher forgets those keys. If this is
   * interrupted, the next call repeats it. At any time, every record can be opened with a remaining key.
   */
  async reseal(): Promise<void> {
    const { previousKeyIds } = this.#cipher;
    if (previousKeyIds.length === 0) return;
    // Compact first. If a record and its resealed version were both only in LevelDB's log, the last compaction would
    // write both into one file.
    await compactFiles(this.#db);
    for (let from: string | undefined = ''; from !== undefined;) {
      const after: string = from;
      from = await this.#enqueue(() => this.#resealBatch(after));
    }
    await compactFiles(this.#db);
    await this.#cipher.removeKeys(previousKeyIds);
  }
  async close(): Promise<void> {
    await this.#queue;
    await this.#keyRotation;
    await this.#opened?.close();
  }

  async #open(): Promise<void> {
    if (!this.#opened) {
      const damage = await findLevelDbDamage(this.dir);
      if (damage !== undefined) throw this.#createCorruptError(damage);
    }
    this.#opened ??= new Level<string, Uint8Array>(this.dir, { valueEncoding: 'view' });
    try {
      await this.#db.open();
    } catch (error) {
      const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
      if (getErrorCode(cause) === 'LEVEL_LOCKED') throw swarmError('RAFT_STORAGE_IN_USE', { dir: this.dir }, { cause });
      if (isCorruption(cause)) throw this.#createCorruptError(getErrorMessage(cause), cause);
      // LevelDB's own error only says that it failed. The cause names the file, and the reason, such as a full disk.
      throw swarmError('RAFT_STORAGE_UNUSABLE', { dir: this.dir, detail: getErrorMessage(cause) }, { cause });
    }
  }
  get #db(): Level<string, Uint8Array> {
    return must(this.#opened, 'the loaded database');
  }

  async #read(): Promise<StoredRaftState | undefined> {
    const format = await this.#db.get('format');
    if (!format) {
      // An interrupted first write may have left snapshot parts, and their seal count.
      for await (const key of this.#db.keys())
        if (!isPartKey(key) && key !== 'seals') throw new DamagedValue(`there is a key ${key} but no format`);
      return undefined;
    }
    const formatText = Buffer.from(format).toString();
    const isUnsealed = UNENCRYPTED_FORMATS.includes(formatText);
    if (!isUnsealed && formatText !== FORMAT && formatText !== FORMAT_WITH_SNAPSHOT_PARTS)
      throw swarmError('RAFT_STORAGE_FORMAT', { dir: this.dir, found: formatText, known: FORMAT_WITH_SNAPSHOT_PARTS });
    const unseal = (key: string, value: Uint8Array): Uint8Array => (isUnsealed ? value : this.#cipher.open(key, value));
    const [hardStateValue, snapshotValue, seals] = await this.#db.getMany(['hard-state', 'snapshot', 'seals']);
    if (!hardStateValue || !snapshotValue)
      throw new DamagedValue(`the ${hardStateValue ? 'snapshot' : 'hard state'} is missing`);
    const hardState = decodeHardState(unseal('hard-state', hardStateValue));
    const openRecord = () =>
      formatText === FORMAT_WITH_SNAPSHOT_PARTS
        ? this.#readParts(snapshotValue)
        : this.#cipher.openPieces('snapshot', snapshotValue);
    const snapshot = await decodeSnapshot(isUnsealed ? [snapshotValue] : await openRecord());
    const stored = { hardState, snapshot, entries: [] as RaftLogEntry[] };
    const runs: number[] = [];
    for await (const [key, value] of this.#db.iterator(ENTRY_KEY_RANGE)) {
      const first = parseEntryKey(key);
      const run = isUnsealed ? [decodePlainEntry(first, value)] : decodeRun(first, unseal(key, value));
      runs.push(first);
      // Only the first run may start before the snapshot. `checkLogConsistency` rejects any other that does.
      stored.entries.push(...(runs.length === 1 ? run.filter(({ index }) => index > snapshot.index) : run));
    }
    checkLogConsistency(stored);
    this.#runStarts = runs;
    this.#lastIndex = stored.entries.at(-1)?.index ?? stored.snapshot.index;
    this.#hasSealedFormat = !isUnsealed;
    if (seals) this.#sealCount = this.#reservedSealCount = decodeSealCount(seals);
    if (isUnsealed) await this.#sealAll(stored);
    return stored;
  }
  /** Converts an unsealed log in one write, so a crash leaves either the old or the new format. */
  async #sealAll(stored: StoredRaftState): Promise<void> {
    await this.save(stored);
    await compactFiles(this.#db);
  }

  /**
   * Reseals as many records after `after` as fit into one write. Resolves with the key to continue from, or undefined
   * at the end.
   */
  async #resealBatch(after: string): Promise<string | undefined> {
    const operations: Operation[] = [];
    let bytes = 0;
    for await (const [key, value] of this.#db.iterator({ gt: after })) {
      if (!isSealedKey(key) || this.#cipher.readKeyId(value) === this.#cipher.keyId) continue;
      operations.push(await this.#putSealedPieces(key, await this.#cipher.openPieces(key, value)));
      bytes += value.length;
      if (bytes < limits.reseal_batch_bytes) continue;
      await this.#write(operations);
      return key;
    }
    if (operations.length > 0) await this.#write(operations);
    return undefined;
  }

  #putSealed(key: string, value: Uint8Array): Operation {
    this.#countSeal();
    return put(key, this.#cipher.seal(key, value));
  }
  /** LevelDB takes a value only in one buffer. */
  async #putSealedPieces(key: string, value: BufferList): Promise<Operation> {
    this.#countSeal();
    return put(key, await concatPieces(await this.#cipher.sealPieces(key, value)));
  }
  #countSeal(): void {
    const { keyId } = this.#cipher;
    this.#sealCount = { keyId, count: this.#sealCount.keyId === keyId ? this.#sealCount.count + 1 : 1 };
  }
  /** A large record should be last in `operations`: LevelDB copies the whole batch again if it grows afterwards. */
  async #write(operations: Operation[]): Promise<void> {
    const { keyId, count } = this.#sealCount;
    if (keyId !== this.#reservedSealCount.keyId || count > this.#reservedSealCount.count) {
      this.#reservedSealCount = { keyId, count: count + Math.floor(this.#sealsPerKey * SEAL_RESERVATION_SHARE) };
      operations.unshift(put('seals', encodeSealCount(this.#reservedSealCount)));
    }
    try {
      await this.#db.batch(operations, { sync: true });
    } catch (error) {
      // A part of the batch may be in LevelDB's log. If LevelDB appended to it, the next start would report everything
      // after it as damaged.
      throw (this.#failure = isDiskFull(error)
        ? swarmError('RAFT_DISK_FULL', { dir: this.dir }, { cause: error })
        : toError(error));
    }
    if (this.#sealCount.count >= this.#sealsPerKey) this.#keyRotation ??= this.#rotateKey();
  }
  /** Runs the operations one after the other, in the order of the calls. */
  #enqueue<T>(run: () => Promise<T>): Promise<T> {
    const done = this.#queue.then(() => {
      if (this.#failure) throw this.#failure;
      return run();
    });
    this.#queue = done.then(
      () => undefined,
      () => undefined, // the caller gets the error
    );
    return done;
  }
  /** Rotates the key in the background. If that fails, the next write fails with its error. */
  async #rotateKey(): Promise<void> {
    try {
      await this.#cipher.rotateKey();
      await this.reseal();
    } catch (error) {
      this.#failure = toError(error);
    }
    this.#keyRotation = undefined;
  }
  #createCorruptError(detail: string, cause?: unknown): Error {
    return swarmError('RAFT_STORAGE_CORRUPT', { dir: this.dir, detail }, { cause });
  }
}
