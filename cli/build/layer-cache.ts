/**
 * What earlier commands have learnt about layers, so that they need not be read again. Each key stands for a content,
 * so no entry ever becomes wrong. A file that is missing, damaged or cannot be written only costs time.
 */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { dirname, isAbsolute, join } from 'node:path';
import { hasCode } from '../../lib/errors.js';
import { ensureFolder } from '../../lib/files.js';
import { limits } from '../../lib/limits.js';
import type { Io } from '../app.js';
import { writePrivateFile } from '../private-file.js';

/** `files`: the digest of a layer's files, by its diff id. `id`: its diff id, by its path in the engine's archives. */
type Fact = 'files' | 'id';

/** Another digest of files needs another name. */
const FILE = 'swarm/layers-1';

export class LayerCache {
  /** Undefined for a user without a home. */
  readonly #path: string | undefined;
  /** The last used comes last. */
  readonly #entries: Map<string, string>;

  private constructor(path: string | undefined, entries: Map<string, string>) {
    this.#path = path;
    this.#entries = entries;
  }

  static async open({ XDG_CACHE_HOME: cache = '', HOME: home }: Io['env']): Promise<LayerCache> {
    const path = isAbsolute(cache) ? join(cache, FILE) : home ? join(home, '.cache', FILE) : undefined;
    const text = path === undefined ? '' : await readFile(path, 'latin1').catch(() => '');
    const entries = text.split('\n').flatMap((line): [string, string][] => {
      const [key = '', value = ''] = line.split(' ');
      return line === lineOf([key, value]) ? [[key, value]] : [];
    });
    return new LayerCache(path, new Map(entries));
  }

  get(fact: Fact, key: string): string | undefined {
    const value = this.#entries.get(`${fact}:${key}`);
    if (value !== undefined) this.set(fact, key, value);
    return value;
  }

  set(fact: Fact, key: string, value: string): void {
    this.#entries.delete(`${fact}:${key}`);
    this.#entries.set(`${fact}:${key}`, value);
  }

  /** Of two commands at the same time, the last one wins. */
  async store(): Promise<void> {
    if (this.#path === undefined) return;
    const lines = [...this.#entries].slice(-limits.layer_cache_entries_max).map(lineOf);
    try {
      ensureFolder(dirname(this.#path));
      await writePrivateFile(this.#path, `${lines.join('\n')}\n`);
    } catch (error) {
      if (!hasCode(error, 'FILE_UNWRITABLE')) throw error;
    }
  }
}

/** It ends with a checksum, because a wrong digest would give an image a wrong name. */
const lineOf = ([key, value]: [string, string]): string =>
  `${key} ${value} ${createHash('sha256').update(`${key} ${value}`).digest('hex').slice(0, 16)}`;
