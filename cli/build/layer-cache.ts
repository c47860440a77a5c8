/**
 * An on-disk LRU cache of what earlier commands have computed about image layers, so that the layers need not be read
 * again. Keys are content-addressed, so no entry ever goes stale. A cache file that is missing, damaged or unwritable
 * only costs time.
 */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { dirname, isAbsolute, join } from 'node:path';
import { hasCode } from '../../lib/errors.js';
import { ensureFolder } from '../../lib/files.js';
import { limits } from '../../lib/limits.js';
import type { Io } from '../app.js';
import { writePrivateFile } from '../private-file.js';

/**
 * `files` maps a layer's diff id to the digest of its files. `id` maps a layer's path in the engine's archives to its
 * diff id.
 */
type EntryKind = 'files' | 'id';

/** Change this name whenever the way to compute the digest of files changes. */
const CACHE_FILE = 'swarm/layers-1';

export class LayerCache {
  /** Undefined for a user without a home directory. */
  readonly #path: string | undefined;
  /** In order of use, the most recently used last. */
  readonly #entries: Map<string, string>;

  private constructor(path: string | undefined, entries: Map<string, string>) {
    this.#path = path;
    this.#entries = entries;
  }

  static async open({ XDG_CACHE_HOME: cache = '', HOME: home }: Io['env']): Promise<LayerCache> {
    const path = isAbsolute(cache) ? join(cache, CACHE_FILE) : home ? join(home, '.cache', CACHE_FILE) : undefined;
    const text = path === undefined ? '' : await readFile(path, 'latin1').catch(() => '');
    const entries = text.split('\n').flatMap((line): [string, string][] => {
      const [key = '', value = ''] = line.split(' ');
      return line === formatLine([key, value]) ? [[key, value]] : [];
    });
    return new LayerCache(path, new Map(entries));
  }

  get(kind: EntryKind, key: string): string | undefined {
    const value = this.#entries.get(`${kind}:${key}`);
    if (value !== undefined) this.set(kind, key, value);
    return value;
  }

  set(kind: EntryKind, key: string, value: string): void {
    this.#entries.delete(`${kind}:${key}`);
    this.#entries.set(`${kind}:${key}`, value);
  }

  /** If two commands save at the same time, the last one wins. */
  async save(): Promise<void> {
    if (this.#path === undefined) return;
    const lines = [...this.#entries].slice(-limits.layer_cache_entries_max).map(formatLine);
    try {
      ensureFolder(dirname(this.#path));
      await writePrivateFile(this.#path, `${lines.join('\n')}\n`);
    } catch (error) {
      if (!hasCode(error, 'FILE_UNWRITABLE')) throw error;
    }
  }
}

/**
 * Each line ends with a checksum, because a corrupted digest would give a built image a wrong name, which is derived
 * from its content.
 */
const formatLine = ([key, value]: [string, string]): string =>
  `${key} ${value} ${createHash('sha256').update(`${key} ${value}`).digest('hex').slice(0, 16)}`;
