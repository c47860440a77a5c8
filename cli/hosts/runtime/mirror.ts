/** Downloads Node.js from nodejs.org, or from a mirror with the same layout. */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import type { Millis } from '../../../lib/clock.js';
import { messageOf, swarmError } from '../../../lib/errors.js';
import { ensureFolder, fileError } from '../../../lib/files.js';
import { limits } from '../../../lib/limits.js';
import type { Io } from '../../app.js';
import { check, parseName, sha256, unusable, type Checksums, type NodeArchive } from './archives.js';
import { download } from './download.js';
import { isOff } from './origin.js';

/**
 * The checksums of the newest release in the major version that we ship. From 25 on, Node.js needs libatomic, which
 * minimal hosts lack.
 */
export const NEWEST_LIST = 'latest-v24.x/SHASUMS256.txt';
/** There is no total timeout: a slow download continues as long as data arrives. */
const SILENCE_MS: Millis = 60_000;

export type MirrorIo = Pick<Io, 'clock' | 'env' | 'err'>;

/** Returns the checksums in a SHASUMS256.txt. Only gzip archives are included, since every tar reads those. */
export function parseChecksums(text: string): Checksums {
  const lines = [...text.matchAll(/^([\da-f]{64}) [ *](\S+\.tar\.gz)\r?$/gim)];
  return Object.fromEntries(
    lines.flatMap(([, sum = '', name = '']) => (parseName(name) ? [[name, sum.toLowerCase()]] : [])),
  );
}

export class Mirror {
  readonly #url: string;
  readonly #io: MirrorIo;

  /** Throws NODEJS_UNUSABLE. */
  constructor(url: string, io: MirrorIo) {
    if (isOff(url)) throw unusable('a mirror', '$SWARM_NODEJS_MIRROR is "off"');
    if (!/^https?:\/\//i.test(url)) throw unusable('the mirror', 'its URL must begin with https:// or http://');
    // A URL with a login is rejected, since plans and errors show the URL.
    if (/^\w+:\/\/[^/]*@/.test(url))
      throw unusable('the mirror', 'its URL has a login: download the archive, and name that file');
    this.#url = url.replace(/\/+$/, '');
    this.#io = io;
  }

  /** Returns the archives in a list of checksums. Each is downloaded on first use, and kept in the user's cache. */
  archives(checksums: Checksums): NodeArchive[] {
    return Object.entries(checksums).flatMap(([name, sum]) => {
      const named = parseName(name);
      if (!named) return [];
      const path = `v${named.version}/${name}`;
      return [{ ...named, from: `${this.#url}/${path}`, file: () => this.#cached(path, name, sum) }];
    });
  }

  /** Throws NODEJS_UNUSABLE. */
  async get(path: string, silence = SILENCE_MS): Promise<Buffer> {
    const url = `${this.#url}/${path}`;
    const stop = new AbortController();
    const watch = () =>
      this.#io.clock.after(silence, () => stop.abort(new Error(`nothing has arrived for ${silence / 1000} s`)));
    let cancel = watch();
    try {
      const chunks: Uint8Array[] = [];
      let bytes = 0;
      for await (const chunk of await download(url, this.#io.env, stop.signal)) {
        cancel();
        cancel = watch();
        chunks.push(chunk);
        bytes += chunk.length;
        if (bytes > limits.nodejs_bytes_max) throw new Error(`it has more than ${limits.nodejs_bytes_max} bytes`);
      }
      return Buffer.concat(chunks);
    } catch (error) {
      throw unusable(url, messageOf(stop.signal.reason ?? error), error);
    } finally {
      cancel();
      stop.abort();
    }
  }

  async #cached(path: string, name: string, sum: string): Promise<string> {
    const folder = cacheOf(this.#io.env);
    const file = join(folder, name);
    if (existsSync(file) && sha256(readFileSync(file)) === sum) return file;
    ensureFolder(folder);
    this.#io.err(`Downloading ${this.#url}/${path}\n`);
    const data = await this.get(path);
    check(`${this.#url}/${path}`, data, sum);
    try {
      writeFileSync(`${file}.${process.pid}`, data);
      renameSync(`${file}.${process.pid}`, file); // atomic: another command may be reading it
    } catch (error) {
      throw fileError('FILE_UNWRITABLE', file, error);
    }
    return file;
  }
}

function cacheOf({ XDG_CACHE_HOME: cache = '', HOME: home }: Io['env']): string {
  const folder = isAbsolute(cache) ? cache : home && join(home, '.cache');
  if (!folder) throw swarmError('MISSING_FIELD', { field: '$HOME', expected: 'a folder, for the download of Node.js' });
  return join(folder, 'swarm/nodejs');
}
