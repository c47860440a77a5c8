/** Downloads Node.js from nodejs.org, or from a mirror with the same layout. */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import type { Millis } from '../../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
import { ensureFolder, toFileError } from '../../../lib/files.js';
import { limits } from '../../../lib/limits.js';
import type { Io } from '../../app.js';
import {
  verifyChecksum,
  parseArchiveName,
  computeSha256,
  nodejsUnusableError,
  type Checksums,
  type NodejsArchive,
} from './archives.js';
import { download } from './download.js';
import { isNodejsMirrorOff } from './origin.js';

/**
 * The checksums of the newest release in the major version that we ship. From 25 on, Node.js needs libatomic, which
 * minimal hosts lack.
 */
export const LATEST_CHECKSUMS_PATH = 'latest-v26.x/SHASUMS256.txt';
/** There is no total timeout: a slow download continues as long as data arrives. */
const IDLE_TIMEOUT_MS: Millis = 60_000;

export type MirrorIo = Pick<Io, 'clock' | 'env' | 'err'>;

/** Returns the checksums in a SHASUMS256.txt. Only gzip archives are included, since every tar reads those. */
export function parseChecksums(text: string): Checksums {
  const lines = [...text.matchAll(/^([\da-f]{64}) [ *](\S+\.tar\.gz)\r?$/gim)];
  return Object.fromEntries(
    lines.flatMap(([, checksum = '', name = '']) => (parseArchiveName(name) ? [[name, checksum.toLowerCase()]] : [])),
  );
}

export class NodejsMirror {
  readonly #url: string;
  readonly #io: MirrorIo;

  /** Throws NODEJS_UNUSABLE if the URL is invalid, or is "off", which disables downloads. */
  constructor(url: string, io: MirrorIo) {
    if (isNodejsMirrorOff(url)) throw nodejsUnusableError('a mirror', '$SWARM_NODEJS_MIRROR is "off"');
    if (!/^https?:\/\//i.test(url))
      throw nodejsUnusableError('the mirror', 'its URL must begin with https:// or http://');
    // A URL with a login is rejected, since plans and errors show the URL.
    if (/^\w+:\/\/[^/]*@/.test(url))
      throw nodejsUnusableError('the mirror', 'its URL has a login: download the archive, and name that file');
    this.#url = url.replace(/\/+$/, '');
    this.#io = io;
  }

  /** Returns the archives in a list of checksums. Each is downloaded on first use, and kept in the user's cache. */
  listArchives(checksums: Checksums): NodejsArchive[] {
    return Object.entries(checksums).flatMap(([name, checksum]) => {
      const parsed = parseArchiveName(name);
      if (!parsed) return [];
      const path = `v${parsed.version}/${name}`;
      return [
        {
          ...parsed,
          origin: `${this.#url}/${path}`,
          getVerifiedFile: () => this.#downloadToCache(path, name, checksum),
        },
      ];
    });
  }

  /** Throws NODEJS_UNUSABLE. */
  async get(path: string, idleTimeout = IDLE_TIMEOUT_MS): Promise<Buffer> {
    const url = `${this.#url}/${path}`;
    const controller = new AbortController();
    const startIdleTimer = () =>
      this.#io.clock.after(idleTimeout, () =>
        controller.abort(new Error(`nothing has arrived for ${idleTimeout / 1000} s`)),
      );
    let cancel = startIdleTimer();
    try {
      const chunks: Uint8Array[] = [];
      let bytes = 0;
      for await (const chunk of await download(url, this.#io.env, controller.signal)) {
        cancel();
        cancel = startIdleTimer();
        chunks.push(chunk);
        bytes += chunk.length;
        if (bytes > limits.nodejs_bytes_max) throw new Error(`it has more than ${limits.nodejs_bytes_max} bytes`);
      }
      return Buffer.concat(chunks);
    } catch (error) {
      throw nodejsUnusableError(url, getErrorMessage(controller.signal.reason ?? error), error);
    } finally {
      cancel();
      controller.abort();
    }
  }

  async #downloadToCache(path: string, name: string, checksum: string): Promise<string> {
    const folder = getCacheFolder(this.#io.env);
    const file = join(folder, name);
    if (existsSync(file) && computeSha256(readFileSync(file)) === checksum) return file;
    ensureFolder(folder);
    this.#io.err(`Downloading ${this.#url}/${path}\n`);
    const data = await this.get(path);
    verifyChecksum(`${this.#url}/${path}`, data, checksum);
    try {
      writeFileSync(`${file}.${process.pid}`, data);
      renameSync(`${file}.${process.pid}`, file); // atomic: another command may be reading it
    } catch (error) {
      throw toFileError('FILE_UNWRITABLE', file, error);
    }
    return file;
  }
}

function getCacheFolder({ XDG_CACHE_HOME: cache = '', HOME: home }: Io['env']): string {
  const folder = isAbsolute(cache) ? cache : home && join(home, '.cache');
  if (!folder) throw swarmError('MISSING_FIELD', { field: '$HOME', expected: 'a folder, for the download of Node.js' });
  return join(folder, 'swarm/nodejs');
}
