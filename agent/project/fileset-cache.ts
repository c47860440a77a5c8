/**
 * Caches the filesets that this node's tasks mount. A deploy uploads it to the managers, and its digest identifies it.
 * It stays cached while a task uses it, and a while longer for the task's successor.
 */
import { createReadStream, createWriteStream, existsSync } from 'node:fs';
import { link, mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { Clock } from '../../lib/clock.js';
import { hasCode, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { readFileset, verifyFileset, type Fileset } from '../../model/project/fileset.js';
import type { FilesetRef } from '../../proto/gen/swarm/v1/FilesetRef.js';
import type { FilesetDownload } from '../../proto/rpc/fileset-download.js';

/** Downloads a fileset from any manager. Throws the same errors as `downloadFileset`. */
export type FetchFileset = (download: Omit<FilesetDownload, 'from'>) => Promise<void>;

interface FilesetCacheOptions {
  folder: string;
  fetch: FetchFileset;
  clock: Clock;
  signal: AbortSignal;
}

export class FilesetCache {
  readonly #options: FilesetCacheOptions;
  readonly #downloads = new Map<string, Promise<void>>();

  constructor(options: FilesetCacheOptions) {
    this.#options = options;
  }

  /**
   * Downloads the fileset if necessary, and passes it to `use`. The cached file is hard-linked into the task's folder,
   * so its link count shows whether any task still uses it. Throws FILESET_MISSING, FILESET_UNREACHABLE.
   */
  async read<Result>(
    fileset: FilesetRef,
    taskFolder: string,
    use: (fileset: Fileset) => Promise<Result> | Result,
  ): Promise<Result> {
    const taskLink = join(taskFolder, fileset.digest);
    if (!existsSync(taskLink)) {
      await this.#download(fileset);
      await link(this.#getPath(fileset), taskLink);
    }
    try {
      return await readFileset(createReadStream(taskLink), fileset.digest, use);
    } catch (cause) {
      if (!hasCode(cause, 'FILESET_DAMAGED')) throw cause;
      for (const path of [taskLink, this.#getPath(fileset)]) await rm(path, { force: true });
      throw swarmError('FILESET_UNREACHABLE', { detail: "this node's copy was damaged" }, { cause });
    }
  }

  /**
   * Removes the filesets that have been unused for a while. The ctime shows when a file was last linked or unlinked.
   */
  async sweep(): Promise<void> {
    const { folder, clock } = this.#options;
    for (const name of existsSync(folder) && this.#downloads.size === 0 ? await readdir(folder) : []) {
      const { nlink, ctimeMs } = await stat(join(folder, name));
      if (nlink === 1 && ctimeMs < clock.now() - limits.fileset_keep_ms) await rm(join(folder, name));
    }
  }

  #download(fileset: FilesetRef): Promise<void> {
    const { folder, fetch, signal } = this.#options;
    const path = this.#getPath(fileset);
    if (existsSync(path)) return Promise.resolve();
    const save = async (packed: AsyncIterable<Buffer>): Promise<void> => {
      await mkdir(folder, { recursive: true, mode: 0o700 });
      await pipeline(packed, createWriteStream(`${path}.draft`, { mode: 0o600 }));
      await verifyFileset(createReadStream(`${path}.draft`), fileset.digest);
      await rename(`${path}.draft`, path);
    };
    return this.#downloads.getOrInsertComputed(path, () =>
      fetch({ fileset, save, signal }).finally(() => this.#downloads.delete(path)),
    );
  }
  /** The stack is a part of the file name, so that a task cannot get a fileset that only another stack has uploaded. */
  #getPath({ stack, digest }: FilesetRef): string {
    return join(this.#options.folder, `${Buffer.from(stack).toString('base64url')}.${digest}`);
  }
}
