/**
 * A disk cache of the compressed image layers that this manager has verified, so that it can send them again without
 * reading a whole image from an engine. Each stack has its own copy of a layer, so that knowing a layer's id gives no
 * access to another stack's layer.
 *
 * - Owns: its folder.
 * - Never: stores a layer under an id other than the digest of its bytes; fills the disk.
 */
import { createHash } from 'node:crypto';
import { createReadStream, existsSync, readdirSync, rmSync, statSync, utimesSync } from 'node:fs';
import { mkdir, open, rename, rm, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipLayer, computeLayerDigests, type LayerDigests } from '../../../engine/images/layer-digests.js';
import type { LayerBlob } from '../../../engine/images/layered-archive.js';
import { throttleBulk } from '../../../lib/bulk-throttle.js';
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { readDiskSpace, isDiskFull, type DiskSpace } from '../../../lib/disk.js';
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { trackSpentBuffer } from '../../../lib/spent-buffers.js';

/**
 * A layer has up to three digests:
 * - `bytes`: the digest of its uncompressed tar. This is the layer's id.
 * - `digest`: the digest of the gzipped blob.
 * - `files`: a digest of the files in it.
 */
export interface StoredLayer extends LayerBlob, LayerDigests {
  /** The file's name in the folder. It contains all digests, so that a single rename stores a layer. */
  file: string;
  usedAt: Millis;
}

export interface LayerStoreOptions {
  folder: string;
  clock: Clock;
  log: Log;
  /** Default: the space on the folder's disk. */
  space?: () => DiskSpace;
}

/**
 * The eviction priority of a layer, by what needs it. The layers of services are evicted last, after those that only a
 * revision needs.
 */
export const LAYER_RANKS = { nothing: 0, revision: 1, service: 2 } as const;

export interface NeededLayer {
  stack: string;
  id: string;
  rank: number;
}

const FILE_NAME_PATTERN = /^(?<key>[0-9a-f]{32}\.(?<id>[0-9a-f]{64}))\.(?<blob>[0-9a-f]{64})\.(?<files>[0-9a-f]{64})?$/;
const toHex = (digest: string): string => digest.slice('sha256:'.length);
const toLayerKey = (stack: string, id: string): string =>
  `${createHash('sha256').update(stack).digest('hex').slice(0, 32)}.${toHex(id)}`;
/** An upload reserves space in steps of this size. */
const RESERVE_STEP_BYTES = 1024 * 1024;

export class LayerStore {
  readonly #options: LayerStoreOptions;
  readonly #layers = new Map<string, StoredLayer>();
  /** The size of all layers, plus the space that unfinished uploads have reserved. */
  #bytes = 0;
  /** The eviction priority (`LAYER_RANKS`) of each pinned layer, by its key. */
  #ranks = new Map<string, number>();
  #tempFileCount = 0;
  #cancelCleaning: Cancel | undefined;
  #isStopped = false;

  constructor(options: LayerStoreOptions) {
    this.#options = options;
  }

  /** Indexes the stored layers, and removes the unfinished files of an earlier process. */
  start(): void {
    const { folder } = this.#options;
    this.#runOrWarn(() => {
      for (const file of existsSync(folder) ? readdirSync(folder) : []) {
        const { size, mtimeMs } = statSync(join(folder, file));
        if (!this.#addToIndex(file, size, mtimeMs)) rmSync(join(folder, file), { recursive: true });
      }
    });
  }
  stop(): void {
    this.#isStopped = true;
    this.#cancelCleaning?.();
  }

  /** Marks these layers as needed, so that they do not expire. Replaces the previous list. */
  pin(needed: readonly NeededLayer[]): void {
    const highestLast = needed.toSorted((a, b) => a.rank - b.rank);
    this.#ranks = new Map(highestLast.map(({ stack, id, rank }) => [toLayerKey(stack, id), rank]));
  }

  /** Does not update the layer's time of last use. */
  has(stack: string, id: string): boolean {
    const layer = this.#layers.get(toLayerKey(stack, id));
    return layer !== undefined && existsSync(join(this.#options.folder, layer.file));
  }

  /** Updates the layer's time of last use. `stack` is "" for images that no deploy has built. */
  find(stack: string, id: string): StoredLayer | undefined {
    const { folder, clock } = this.#options;
    const layer = this.#layers.get(toLayerKey(stack, id));
    if (!layer) return undefined;
    layer.usedAt = clock.now();
    try {
      utimesSync(join(folder, layer.file), layer.usedAt / 1000, layer.usedAt / 1000);
      return layer;
    } catch {
      this.#remove(layer); // somebody has emptied the folder
      return undefined;
    }
  }

  /**
   * Reads a layer, and returns its id. Stores the layer only if `isWanted` accepts that id. Throws LAYERS_NO_ROOM,
   * ARCHIVE_UNREADABLE.
   */
  async add(stack: string, gzipped: AsyncIterable<Buffer>, isWanted: (id: string) => boolean): Promise<string> {
    const { folder, clock } = this.#options;
    const tempFile = join(folder, `draft-${++this.#tempFileCount}`);
    const blobHash = createHash('sha256');
    let [size, reserved] = [0, 0];
    const reserve = (bytes: number): void => {
      this.#makeRoom(bytes);
      this.#bytes += bytes;
      reserved += bytes;
    };
    async function* writeThrough(target: FileHandle): AsyncGenerator<Buffer> {
      for await (const chunk of gzipped) {
        size += chunk.length;
        if (size > reserved) reserve(size - reserved + RESERVE_STEP_BYTES);
        blobHash.update(chunk);
        await target.writeFile(chunk);
        yield chunk;
      }
    }
    try {
      await mkdir(folder, { recursive: true, mode: 0o700 });
      const handle = await open(tempFile, 'w', 0o600);
      const { bytes: id, files = '' } = await computeLayerDigests(gunzipLayer(writeThrough(handle))).finally(() =>
        handle.close(),
      );
      if (!isWanted(id) || this.find(stack, id)) return id;
      // No fsync is needed: a file that a power failure has corrupted is detected when it is read.
      const file = `${toLayerKey(stack, id)}.${blobHash.digest('hex')}.${files}`;
      await rename(tempFile, join(folder, file));
      this.#addToIndex(file, size, clock.now());
      return id;
    } catch (error) {
      throw isDiskFull(error) ? swarmError('LAYERS_NO_ROOM', {}, { cause: error }) : error;
    } finally {
      this.#bytes -= reserved;
      await rm(tempFile, { force: true });
    }
  }

  /**
   * If the file is missing or corrupt, removes the layer and throws LAYER_MISSING. The last chunk is held back until
   * the digest is verified.
   */
  async *read(layer: StoredLayer): AsyncGenerator<Buffer> {
    const blobHash = createHash('sha256');
    try {
      const file = createReadStream(join(this.#options.folder, layer.file), { highWaterMark: 256 * 1024 });
      let previousChunk: Buffer = Buffer.alloc(0);
      for await (const chunk of throttleBulk<Buffer>(file)) {
        blobHash.update(chunk);
        yield previousChunk;
        trackSpentBuffer(previousChunk);
        previousChunk = chunk;
      }
      if (blobHash.digest('hex') !== toHex(layer.digest)) throw new Error('its file is damaged');
      yield previousChunk;
    } catch (error) {
      this.#options.log.warn({ layer: layer.bytes, reason: getErrorMessage(error) }, 'cannot read a stored layer');
      this.#remove(layer);
      throw swarmError('LAYER_MISSING', { layer: layer.bytes }, { cause: error });
    }
  }

  /** Returns false for a file that is not a layer, or that duplicates an indexed layer. */
  #addToIndex(file: string, size: number, usedAt: Millis): boolean {
    const { key, id, blob, files } = FILE_NAME_PATTERN.exec(file)?.groups ?? {};
    if (key === undefined || this.#layers.has(key)) return false;
    const digests = { bytes: `sha256:${id}`, digest: `sha256:${blob}`, ...(files && { files }) };
    this.#layers.set(key, { ...digests, file, size, usedAt });
    this.#bytes += size;
    this.#scheduleCleaning();
    return true;
  }

  #remove(layer: StoredLayer): void {
    const key = FILE_NAME_PATTERN.exec(layer.file)?.groups?.['key'] ?? '';
    if (this.#layers.get(key) !== layer) return;
    this.#layers.delete(key);
    this.#bytes -= layer.size;
    this.#runOrWarn(() => rmSync(join(this.#options.folder, layer.file), { force: true }));
  }

  /**
   * Recently used layers are not evicted, since a deploy is about to load them. Otherwise an upload would evict its own
   * first layers.
   */
  #makeRoom(bytes: number): void {
    const inUseFrom = this.#options.clock.now() - limits.layers_in_use_ms;
    if (this.#fits(bytes)) return;
    this.#evict(bytes, ({ usedAt }, rank) => usedAt < inUseFrom && rank < LAYER_RANKS.service);
    if (!this.#fits(bytes)) throw swarmError('LAYERS_NO_ROOM', {});
  }

  #fits(bytes: number): boolean {
    const { size, free } = this.#options.space?.() ?? readDiskSpace(this.#options.folder);
    return (
      this.#layers.size < limits.layers_max &&
      this.#bytes + bytes <= Math.min(limits.layers_disk_share * size, limits.layers_bytes_max) &&
      free - bytes >= Math.min(limits.layers_disk_share * size, limits.layers_free_bytes)
    );
  }

  /** Evicts layers until `bytes` fit: the lowest rank first, and within a rank the least recently used. */
  #evict(bytes: number, canEvict: (layer: StoredLayer, rank: number) => boolean): void {
    const ranked = [...this.#layers]
      .map(([key, layer]) => ({ layer, rank: this.#ranks.get(key) ?? LAYER_RANKS.nothing }))
      .filter(({ layer, rank }) => canEvict(layer, rank))
      .sort((a, b) => a.rank - b.rank || a.layer.usedAt - b.layer.usedAt);
    for (const { layer } of ranked) {
      if (this.#fits(bytes)) return;
      this.#remove(layer);
    }
  }

  /** Periodically removes expired layers. Also frees space when other programs fill the disk. */
  #scheduleCleaning(): void {
    const { clock } = this.#options;
    if (this.#cancelCleaning || this.#isStopped || this.#layers.size === 0) return;
    this.#cancelCleaning = clock.after(limits.layers_clean_ms, () => {
      this.#cancelCleaning = undefined;
      const keepFrom = clock.now() - limits.layers_keep_ms;
      for (const [key, layer] of this.#layers)
        if (layer.usedAt < keepFrom && !this.#ranks.has(key)) this.#remove(layer);
      this.#runOrWarn(() => this.#evict(0, () => true));
      this.#scheduleCleaning();
    });
  }

  /** The stored layers are only a cache, so a disk error must not stop the manager. */
  #runOrWarn(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#options.log.warn({ reason: getErrorMessage(error) }, 'cannot clean the folder of layers');
    }
  }
}
