/**
 * An encrypted LevelDB for a history whose loss is acceptable: the log of cluster events, or the recorded resource
 * usage. Values are encrypted ("sealed") with the cipher of the owner, the component that uses the database. Record
 * keys are not encrypted, and must sort before "~".
 *
 * The database owns its folder, and at most one damaged predecessor beside it, which is also encrypted. It opens on
 * first use, and again after a failure. Damage never stops the process, and never makes a rotation of the encryption
 * key fail. The database discards its content instead, and calls `onLost`.
 */
import { readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { constants, deflateRaw, inflateRaw } from 'node:zlib';
import type { ClassicLevel } from 'classic-level';
import { Level } from 'level';
import { BrokenSealError, MissingSealKeyError, type Cipher } from '../cipher.js';
import type { Cancel, Clock, Millis } from '../clock.js';
import { readFreeBytes, isDiskFull } from '../disk.js';
import { getErrorMessage, swarmError } from '../errors.js';
import { compactFiles, findLevelDbDamage, isCorruption } from '../level-files.js';
import { limits } from '../limits.js';
import type { Log } from '../log.js';
import { Mutex } from '../mutex.js';
import { trySystemCall } from '../system-errors.js';

type HistoryCipher = Pick<Cipher, 'keyId' | 'readKeyId' | 'seal' | 'open' | 'registerResealer'>;

/** The cipher for an owner without encryption keys. */
export const NO_ENCRYPTION: HistoryCipher = {
  keyId: '',
  readKeyId: () => '',
  seal: (_, plain) => plain,
  open: (_, stored) => stored,
  registerResealer: () => () => undefined,
};

export interface SealedDbOptions {
  dir: string;
  cipher: HistoryCipher;
  clock: Clock;
  log: Log;
  /** Called when the content is lost. All calls made before then fail, and later calls find an empty database. */
  onLost: () => void;
  /** Returns the free space of the folder's disk. By default, asks the operating system. */
  freeBytes?: ((folder: string) => number) | undefined;
}

export interface KeyRange {
  gt?: string;
  gte?: string;
  lt?: string;
  /** The maximum number of records to return. */
  limit: number;
}

/** A write without a value deletes the record. */
export type HistoryWrite = readonly [key: string, value?: Uint8Array];

export type HistoryDb = Pick<
  SealedDb,
  'get' | 'read' | 'write' | 'compress' | 'decompress' | 'compact' | 'room' | 'close'
>;
/** Creates the database of a history. For `onLost`, see SealedDbOptions. */
export type OpenHistoryDb = (onLost: () => void) => HistoryDb;

type Db = Level<string, Uint8Array>;

/** After a failure that left the content in place, calls fail at once for this long. */
const RETRY_DELAY: Millis = 10_000;
/** Encrypted data does not compress. The defaults would take 16 MB of memory. */
const LEVEL_OPTIONS = {
  valueEncoding: 'view',
  compression: false,
  cacheSize: 2 ** 18,
  writeBufferSize: 2 ** 20,
  maxOpenFiles: 80,
};
const RESEAL_BATCH_SIZE = 64;

const inflate = promisify(inflateRaw);

class DamagedDbError extends Error {}

/** Calls are serialized. They reject with HISTORY_UNAVAILABLE, whose cause is already logged. */
export class SealedDb {
  /**
   * Owners must compress values before writing them, since encrypted data does not compress. This and `decompress` run
   * in the thread pool.
   */
  readonly compress: (content: Buffer) => Promise<Buffer> = promisify(deflateRaw);
  /**
   * If the `size` of the result is given, this takes one round trip to the thread pool instead of one for each 16 KiB.
   */
  readonly decompress = (stored: Uint8Array, size = 0): Promise<Buffer> =>
    inflate(stored, { chunkSize: Math.max(size + 1, constants.Z_DEFAULT_CHUNK) });
  readonly #options: SealedDbOptions;
  readonly #mutex = new Mutex();
  readonly #unregister: Cancel;
  #db: Db | undefined;
  /** How often the content was discarded. A call that was queued before a loss must fail. */
  #lossCount = 0;
  #failure: { until: Millis; detail: string } | undefined;

  /**
   * Create the database before the cipher's keys can be rotated, and close it only after all rotations have finished.
   */
  constructor(options: SealedDbOptions) {
    this.#options = options;
    this.#unregister = options.cipher.registerResealer(() => this.#reseal());
  }

  get(key: string): Promise<Uint8Array | undefined> {
    return this.#withDb(async (db) => {
      const sealed = await db.get(key);
      return sealed && this.#options.cipher.open(key, sealed);
    });
  }

  /** Returns records in the order of their keys. */
  read(range: KeyRange): Promise<[key: string, value: Uint8Array][]> {
    return this.#withDb(async (db) => {
      const records = await db.iterator(range).all();
      return records.map(([key, sealed]) => [key, this.#options.cipher.open(key, sealed)]);
    });
  }

  /** Writes atomically. After a failure, it is unknown whether the writes were applied. */
  write(writes: readonly HistoryWrite[]): Promise<void> {
    return this.#withDb((db) => this.#write(db, writes));
  }

  /** Frees the space of deleted records between two keys. LevelDB only does so by itself where new keys arrive. */
  compact(first: string, last: string): Promise<void> {
    return this.#withDb((db) => (db as Db & Pick<ClassicLevel, 'compactRange'>).compactRange(first, last));
  }

  /**
   * Returns by how many bytes the content may grow before it takes the disk space that the raft log needs. If the
   * result is negative, the owner should delete that much, but need not shrink the database below
   * `limits.history_kept_bytes`.
   */
  room(): number {
    const { dir, freeBytes: getFreeBytes = readFreeBytes } = this.#options;
    const bytes = trySystemCall(
      () => getFreeBytes(dir),
      () => undefined, // the daemon reports disk errors
    );
    return (bytes ?? Infinity) - limits.history_leaves_free_bytes;
  }

  close(): Promise<void> {
    this.#unregister();
    return this.#mutex.run(async () => {
      this.#failure = { until: Infinity, detail: 'it is closed' };
      await this.#closeDb();
    });
  }

  #withDb<Result>(work: (db: Db) => Promise<Result>): Promise<Result> {
    const { dir, clock } = this.#options;
    const lossCount = this.#lossCount;
    const createUnavailableError = (detail: string): Error => swarmError('HISTORY_UNAVAILABLE', { dir, detail });
    return this.#mutex.run(async () => {
      if (this.#failure && clock.monotonic() < this.#failure.until) throw createUnavailableError(this.#failure.detail);
      if (lossCount !== this.#lossCount) throw createUnavailableError('it was lost, and begins again');
      try {
        return await work(this.#db ?? (await this.#open()));
      } catch (error) {
        const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
        await this.#recover(cause);
        throw createUnavailableError(getErrorMessage(cause));
      }
    });
  }

  async #open(): Promise<Db> {
    const damage = await findLevelDbDamage(this.#options.dir);
    if (damage !== undefined) throw new DamagedDbError(damage);
    this.#db = new Level<string, Uint8Array>(this.#options.dir, LEVEL_OPTIONS);
    await this.#db.open();
    return this.#db;
  }

  /** Writes are synced, since a hole that a power failure leaves in LevelDB's log would count as damage. */
  #write(db: Db, writes: readonly HistoryWrite[]): Promise<void> {
    const { cipher } = this.#options;
    return db.batch(
      writes.map(([key, value]) =>
        value ? { type: 'put', key, value: cipher.seal(key, value) } : { type: 'del', key },
      ),
      { sync: true },
    );
  }

  /** LevelDB must be opened again after any failed write. */
  async #recover(error: unknown): Promise<void> {
    const { dir, cipher, clock, log } = this.#options;
    const reason = getErrorMessage(error);
    await this.#closeDb();
    if (isDamageError(error)) {
      const keep = cipher !== NO_ENCRYPTION; // an unencrypted copy would stay readable forever
      log.error({ dir, reason, ...(keep && { kept_in: this.#damagedDir }) }, 'a history is damaged, and begins again');
      if (await this.#discard({ keep })) return;
    } else if (
      isDiskFull(error) &&
      (await measureFolderSize(dir)) + (await measureFolderSize(this.#damagedDir)) > 2 * limits.history_kept_bytes
    ) {
      log.error({ dir }, 'the disk is full: a history is deleted to make room');
      await this.#discard({ keep: false });
    } else if (reason !== this.#failure?.detail) log.warn({ dir, reason }, 'cannot use a history now');
    this.#failure = { until: clock.monotonic() + RETRY_DELAY, detail: reason };
  }

  /**
   * Deletes the database, or with `keep` moves it aside for inspection if the disk has room. Returns whether the folder
   * is gone.
   */
  async #discard({ keep }: { keep: boolean }): Promise<boolean> {
    const { dir, log, onLost } = this.#options;
    try {
      await removeFolder(this.#damagedDir);
      await (keep && this.room() > 0 ? rename(dir, this.#damagedDir) : removeFolder(dir));
      return true;
    } catch (error) {
      log.error({ dir, reason: getErrorMessage(error) }, 'cannot remove a history');
      return false;
    } finally {
      this.#lossCount++;
      onLost();
    }
  }

  /** Re-encrypts all records with the current key, and leaves nothing on the disk that an earlier key can decrypt. */
  async #reseal(): Promise<void> {
    const { dir, cipher, log } = this.#options;
    const resealBatch = async (db: Db, gt: string): Promise<string | undefined> => {
      const records = await db.iterator({ gt, limit: RESEAL_BATCH_SIZE }).all();
      const old = records.filter(([, sealed]) => cipher.readKeyId(sealed) !== cipher.keyId);
      await this.#write(
        db,
        old.map(([key, sealed]) => [key, cipher.open(key, sealed)]),
      );
      return records.at(-1)?.[0];
    };
    try {
      // Compact before re-encrypting. Otherwise a record and its re-encrypted version could both be only in LevelDB's
      // log. The final compaction would then write both into one file, so that the old version would survive.
      await this.#withDb(compactFiles);
      for (let last: string | undefined = ''; last !== undefined;) {
        const after: string = last;
        last = await this.#withDb((db) => resealBatch(db, after));
      }
      await this.#withDb(compactFiles);
      await removeFolder(this.#damagedDir);
    } catch (error) {
      log.error({ dir, reason: getErrorMessage(error) }, 'a history cannot be sealed with the new key, and is deleted');
      await this.#mutex.run(async () => {
        await this.#closeDb();
        await this.#discard({ keep: false });
      });
    }
  }

  async #closeDb(): Promise<void> {
    const db = this.#db;
    this.#db = undefined;
    await db?.close().catch((error: unknown) => {
      this.#options.log.warn({ dir: this.#options.dir, reason: getErrorMessage(error) }, 'cannot close a history');
    });
  }

  get #damagedDir(): string {
    return `${this.#options.dir}.damaged`;
  }
}

const isDamageError = (error: unknown): boolean =>
  error instanceof DamagedDbError ||
  error instanceof BrokenSealError ||
  error instanceof MissingSealKeyError ||
  isCorruption(error);

const removeFolder = (dir: string): Promise<void> => rm(dir, { recursive: true, force: true });

/** Returns the total size of the files in a folder. Ignores files that cannot be read. */
export async function measureFolderSize(dir: string): Promise<number> {
  const [names] = await Promise.allSettled([readdir(dir)]);
  if (names.status === 'rejected') return 0;
  const files = await Promise.allSettled(names.value.map((name) => stat(join(dir, name))));
  return files.reduce((sum, file) => sum + (file.status === 'fulfilled' ? file.value.size : 0), 0);
}
