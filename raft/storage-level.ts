/**
 * Stores the raft log in a `level` database (LevelDB). The records `hard-state`, `snapshot` and `entry/<first index>`
 * are sealed (encrypted) by the cipher; `format` and `seals` (how many records the current key has sealed) are not. One
 * entry record holds a run of consecutive entries.
 *
 * Each write is one atomic batch, synced to the disk before its promise resolves. Only the parts of a large snapshot
 * are written ahead of their batch. Writes run one at a time, including those of `reseal`. After a failed write, all
 * further writes fail until the log is opened again.
 */
import { Level } from 'level';
import { must } from '../lib/assert.js';
import { SealBroken, SealedElse, type Cipher } from '../lib/cipher.js';
import { nextTurn } from '../lib/clock.js';
import { isDiskFull } from '../lib/disk.js';
import { messageOf, swarmError } from '../lib/errors.js';
import { codeOf, compactFiles, findFlaw, isCorruption } from '../lib/level-files.js';
import { limits } from '../lib/limits.js';
import { joined, piecesBetween, sizeOf, type Pieces } from '../lib/pieces.js';
import type { Stored } from './core.js';
import { entryBytes, type Entry, type Snapshot } from './messages.js';
import {
  checkWhole,
  DamagedValue,
  decodePlainEntry,
  decodeHardState,
  decodeParts,
  decodeRun,
  decodeSeals,
  decodeSnapshot,
  encodeHardState,
  encodeParts,
  encodeRun,
  encodeSeals,
  encodeSnapshot,
  entryKey,
  entryRange,
  FORMAT,
  FORMAT_PARTS,
  FORMATS_PLAIN,
  indexOfKey,
  isPart,
  isSealed,
  partKeys,
  partRange,
} from './storage-codec.js';
import type { RaftStorage, StorageWrite } from './storage.js';

type Operation = { type: 'put'; key: string; value: Uint8Array } | { type: 'del'; key: string };

const put = (key: string, value: Uint8Array): Operation => ({ type: 'put', key, value });
const del = (index: number): Operation => ({ type: 'del', key: entryKey(index) });

/** How far the stored seal count is reserved ahead of the real one, as a share of the records that a key may seal. */
const SEALS_AHEAD = 1 / 1024;
/** Bytes of entries in one record. One large entry may exceed it. */
const RUN_BYTES = 1024 * 1024;
const asError = (error: unknown): Error => (error instanceof Error ? error : new Error(messageOf(error)));
const firstOf = (run: readonly Entry[]): number => must(run[0], 'an entry of a run').index;

/** Splits entries into runs. One record for several entries makes a write several times cheaper. */
function inRuns(entries: readonly Entry[]): Entry[][] {
  const runs: Entry[][] = [];
  let bytes = Infinity;
  for (const entry of entries) {
    if (bytes >= RUN_BYTES) {
      runs.push([]);
      bytes = 0;
    }
    runs.at(-1)?.push(entry);
    bytes += entryBytes(entry);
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
  /** The generation of the snapshot parts that were stored last. */
  #generation = 0;
  /** Created by `load`, because LevelDB opens and changes a directory as soon as the object exists. */
  #opened: Level<string, Uint8Array> | undefined;
  /** The index of the first entry of each stored run. */
  #runs: number[] = [];
  #last = 0;
  /** Whether the stored `format` is already one with sealed values. */
  #marked = false;
  /** How many records the current key has sealed. */
  #seals = { keyId: '', count: 0 };
  /**
   * The stored seal count. It runs ahead of the real one, so that few writes must update it and a crash never
   * undercounts.
   */
  #reserved = { keyId: '', count: 0 };
  #queue: Promise<unknown> = Promise.resolve();
  /** The running rotation of a key that has sealed its maximum number of records. */
  #renewing: Promise<void> | undefined;
  /** The error of a failed write. All later writes fail with it. */
  #failure: Error | undefined;

  constructor(dir: string, options: LevelStorageOptions) {
    const { cipher, sealsPerKey = limits.seals_per_key_max, partBytes = limits.raft_snapshot_part_bytes } = options;
    this.#partBytes = partBytes;
    this.dir = dir;
    this.#cipher = cipher;
    this.#sealsPerKey = sealsPerKey;
  }
  async load(): Promise<Stored | undefined> {
    await this.#open();
    const stored = await this.#read().catch((error: unknown) => {
      if (error instanceof SealedElse)
        throw swarmError('RAFT_STORAGE_KEY', { dir: this.dir, detail: error.message }, { cause: error });
      const damaged = error instanceof DamagedValue || error instanceof SealBroken || isCorruption(error);
      throw damaged ? this.#corrupt(messageOf(error), error) : error;
    });
    return stored;
  }
  save({ hardState, snapshot, entries }: StorageWrite): Promise<void> {
    return this.#exclusively(async () => {
      const operations: Operation[] = this.#marked ? [] : [put('format', Buffer.from(FORMAT))];
      if (hardState) operations.push(this.#sealed('hard-state', encodeHardState(hardState)));
      let kept = this.#runs;
      if (snapshot) {
        operations.push(...kept.map(del));
        kept = [];
      }
      const [next] = entries;
      if (next && next.index <= this.#last && kept.length > 0) {
        operations.push(...(await this.#cutAt(next.index)));
        kept = kept.filter((first) => first < next.index);
      }
      const added = inRuns(entries);
      for (const [place, run] of added.entries()) {
        if (place > 0) await nextTurn();
        operations.push(this.#sealed(entryKey(firstOf(run)), encodeRun(run)));
      }
      if (snapshot) operations.push(...(await this.#prepare(snapshot)));
      await this.#write(operations);
      this.#marked = true;
      kept.push(...added.map(firstOf));
      this.#runs = kept;
      this.#last = entries.at(-1)?.index ?? snapshot?.index ?? this.#last;
    });
  }
  /** Returns the operations that remove the stored entries from `index` on. A run that starts earlier is shortened. */
  async #cutAt(index: number): Promise<Operation[]> {
    const operations = this.#runs.filter((first) => first >= index).map(del);
    const before = this.#runs.findLast((first) => first < index);
    if (before === undefined || this.#runs.includes(index)) return operations;
    const key = entryKey(before);
    const value = must(await this.#db.get(key), 'a stored run');
    const run = decodeRun(before, this.#cipher.open(key, value)).slice(0, index - before);
    return [...operations, this.#sealed(key, encodeRun(run))];
  }
  /** Keeps a run that extends beyond the snapshot. `load` skips its covered entries. */
  compact(snapshot: Snapshot): Promise<void> {
    return this.#exclusively(async () => {
      const ends = [...this.#runs.slice(1).map((first) => first - 1), this.#last];
      const isCovered = (_: number, place: number): boolean => must(ends[place], 'the end of a run') <= snapshot.index;
      const covered = this.#runs.filter(isCovered);
      await this.#write([...covered.map(del), ...(await this.#prepare(snapshot))]);
      this.#runs = this.#runs.slice(covered.length);
    });
  }
  /**
   * Returns the operations that replace the stored snapshot. LevelDB copies a batch in one piece, so the parts of a
   * large snapshot are written first. After a crash in between, they stay unused until the next snapshot.
   */
  async #prepare(snapshot: Snapshot): Promise<Operation[]> {
    const record = await encodeSnapshot(snapshot);
    const bytes = this.#partBytes;
    const parts = { generation: ++this.#generation, count: Math.ceil(sizeOf(record) / bytes) };
    const keys = parts.count > 1 ? partKeys(parts) : [];
    for (const [place, key] of keys.entries())
      await this.#write([await this.#sealedPieces(key, piecesBetween(record, place * bytes, (place + 1) * bytes))]);
    const unused = (await this.#db.keys(partRange).all()).filter((key) => !keys.includes(key));
    return [
      ...unused.map((key): Operation => ({ type: 'del', key })),
      put('format', Buffer.from(keys.length > 0 ? FORMAT_PARTS : FORMAT)),
      await this.#sealedPieces('snapshot', keys.length > 0 ? [encodeParts(parts)] : record),
    ];
  }
  /** Returns the record of a snapshot. `list`: the sealed list of its parts. */
  async #readParts(list: Uint8Array): Promise<Pieces> {
    const parts = decodeParts(this.#cipher.open('snapshot', list));
    const record: Uint8Array[] = [];
    for (const key of partKeys(parts)) {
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
    const { others } = this.#cipher;
    if (others.length === 0) return;
    // If a record and its successor were both only in LevelDB's log, the last compaction would write both into one file.
    await compactFiles(this.#db);
    for (let from: string | undefined = ''; from !== undefined;) {
      const after: string = from;
      from = await this.#exclusively(() => this.#resealSome(after));
    }
    await compactFiles(this.#db);
    await this.#cipher.forget(others);
  }
  async close(): Promise<void> {
    await this.#queue;
    await this.#renewing;
    await this.#opened?.close();
  }

  async #open(): Promise<void> {
    if (!this.#opened) {
      const flaw = await findFlaw(this.dir);
      if (flaw !== undefined) throw this.#corrupt(flaw);
    }
    this.#opened ??= new Level<string, Uint8Array>(this.dir, { valueEncoding: 'view' });
    try {
      await this.#db.open();
    } catch (error) {
      const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
      if (codeOf(cause) === 'LEVEL_LOCKED') throw swarmError('RAFT_STORAGE_IN_USE', { dir: this.dir }, { cause });
      if (isCorruption(cause)) throw this.#corrupt(messageOf(cause), cause);
      // LevelDB's own error only says that it failed. The cause names the file, and the reason, such as a full disk.
      throw swarmError('RAFT_STORAGE_UNUSABLE', { dir: this.dir, detail: messageOf(cause) }, { cause });
    }
  }
  get #db(): Level<string, Uint8Array> {
    return must(this.#opened, 'the loaded database');
  }

  async #read(): Promise<Stored | undefined> {
    const format = await this.#db.get('format');
    if (!format) {
      // An interrupted first write may have left snapshot parts, and their seal count.
      for await (const key of this.#db.keys())
        if (!isPart(key) && key !== 'seals') throw new DamagedValue(`there is a key ${key} but no format`);
      return undefined;
    }
    const found = Buffer.from(format).toString();
    const plain = FORMATS_PLAIN.includes(found);
    if (!plain && found !== FORMAT && found !== FORMAT_PARTS)
      throw swarmError('RAFT_STORAGE_FORMAT', { dir: this.dir, found, known: FORMAT_PARTS });
    const opened = (key: string, value: Uint8Array): Uint8Array => (plain ? value : this.#cipher.open(key, value));
    const [hard, snap, seals] = await this.#db.getMany(['hard-state', 'snapshot', 'seals']);
    if (!hard || !snap) throw new DamagedValue(`the ${hard ? 'snapshot' : 'hard state'} is missing`);
    const hardState = decodeHardState(opened('hard-state', hard));
    const openRecord = () =>
      found === FORMAT_PARTS ? this.#readParts(snap) : this.#cipher.openPieces('snapshot', snap);
    const snapshot = await decodeSnapshot(plain ? [snap] : await openRecord());
    const stored = { hardState, snapshot, entries: [] as Entry[] };
    const runs: number[] = [];
    for await (const [key, value] of this.#db.iterator(entryRange)) {
      const first = indexOfKey(key);
      const run = plain ? [decodePlainEntry(first, value)] : decodeRun(first, opened(key, value));
      runs.push(first);
      // Only the first run may start before the snapshot. `checkLogConsistency` rejects any other that does.
      stored.entries.push(...(runs.length === 1 ? run.filter(({ index }) => index > snapshot.index) : run));
    }
    checkWhole(stored);
    this.#runs = runs;
    this.#last = stored.entries.at(-1)?.index ?? stored.snapshot.index;
    this.#marked = !plain;
    if (seals) this.#seals = this.#reserved = decodeSeals(seals);
    if (plain) await this.#sealAll(stored);
    return stored;
  }
  /** Converts an unsealed log in one write, so a crash leaves either the old or the new format. */
  async #sealAll(stored: Stored): Promise<void> {
    await this.save(stored);
    await compactFiles(this.#db);
  }

  /**
   * Reseals as many records after `after` as fit into one write. Resolves with the key to continue from, or undefined
   * at the end.
   */
  async #resealSome(after: string): Promise<string | undefined> {
    const operations: Operation[] = [];
    let bytes = 0;
    for await (const [key, value] of this.#db.iterator({ gt: after })) {
      if (!isSealed(key) || this.#cipher.keyIdOf(value) === this.#cipher.keyId) continue;
      operations.push(await this.#sealedPieces(key, await this.#cipher.openPieces(key, value)));
      bytes += value.length;
      if (bytes < limits.reseal_batch_bytes) continue;
      await this.#write(operations);
      return key;
    }
    if (operations.length > 0) await this.#write(operations);
    return undefined;
  }

  #sealed(key: string, value: Uint8Array): Operation {
    this.#countSeal();
    return put(key, this.#cipher.seal(key, value));
  }
  /** LevelDB takes a value only in one buffer. */
  async #sealedPieces(key: string, value: Pieces): Promise<Operation> {
    this.#countSeal();
    return put(key, await joined(await this.#cipher.sealPieces(key, value)));
  }
  #countSeal(): void {
    const { keyId } = this.#cipher;
    this.#seals = { keyId, count: this.#seals.keyId === keyId ? this.#seals.count + 1 : 1 };
  }
  /** A large record should be last in `operations`: LevelDB copies the whole batch again if it grows afterwards. */
  async #write(operations: Operation[]): Promise<void> {
    const { keyId, count } = this.#seals;
    if (keyId !== this.#reserved.keyId || count > this.#reserved.count) {
      this.#reserved = { keyId, count: count + Math.floor(this.#sealsPerKey * SEALS_AHEAD) };
      operations.unshift(put('seals', encodeSeals(this.#reserved)));
    }
    try {
      await this.#db.batch(operations, { sync: true });
    } catch (error) {
      // A part of the batch may be in LevelDB's log. If LevelDB appended to it, the next start would report everything
      // after it as damaged.
      throw (this.#failure = isDiskFull(error)
        ? swarmError('RAFT_DISK_FULL', { dir: this.dir }, { cause: error })
        : asError(error));
    }
    if (this.#seals.count >= this.#sealsPerKey) this.#renewing ??= this.#renew();
  }
  /** Runs the operations one after the other, in the order of the calls. */
  #exclusively<T>(run: () => Promise<T>): Promise<T> {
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
  async #renew(): Promise<void> {
    try {
      await this.#cipher.renew();
      await this.reseal();
    } catch (error) {
      this.#failure = asError(error);
    }
    this.#renewing = undefined;
  }
  #corrupt(detail: string, cause?: unknown): Error {
    return swarmError('RAFT_STORAGE_CORRUPT', { dir: this.dir, detail }, { cause });
  }
}
