/**
 * The web UI's static files, as scripts/page.ts has built them. They are the same for all users, and need no sign-in.
 */
import { createHash } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { extname, join } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { must } from '../../../lib/assert.js';
import { STATIC_FOLDER } from '../static-folder.js';

const CONTENT_TYPES: Record<string, string> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
};
const PREFIX = '/static/';

export interface StaticFile {
  type: string;
  cache: string;
  plain: Buffer;
  gzipped: Buffer;
}

export class StaticFiles {
  /** A hash that changes if any file does, since index.html refers to the other files by their hashes. */
  readonly build: string;
  readonly #byName: ReadonlyMap<string, StaticFile>;
  readonly #indexHtml: StaticFile;

  private constructor(byName: ReadonlyMap<string, StaticFile>) {
    this.#byName = byName;
    this.#indexHtml = must(byName.get('index.html'), 'the first page');
    this.build = createHash('sha256').update(this.#indexHtml.plain).digest('hex').slice(0, 16);
  }

  /**
   * Reads all files into memory. So no request can name a path on the disk, and an upgrade does not affect a running
   * server.
   */
  static async load(): Promise<StaticFiles> {
    const byName = new Map<string, StaticFile>();
    for (const name of await readdir(STATIC_FOLDER)) {
      const plain = await readFile(join(STATIC_FOLDER, name));
      const type = must(CONTENT_TYPES[extname(name)], `the type of ${name}`);
      const cache = name === 'index.html' ? 'no-store' : 'max-age=31536000, immutable';
      byName.set(name, { type, cache, plain, gzipped: await promisify(gzip)(plain) });
    }
    return new StaticFiles(byName);
  }

  /** Any path outside /static/ belongs to a view, and gets index.html. */
  find(path: string): StaticFile | undefined {
    return path.startsWith(PREFIX) ? this.#byName.get(path.slice(PREFIX.length)) : this.#indexHtml;
  }
}

export function sendFile(file: StaticFile, request: IncomingMessage, response: ServerResponse): void {
  const isGzipped = /\bgzip\b/.test(request.headers['accept-encoding'] ?? '');
  const body = isGzipped ? file.gzipped : file.plain;
  response.writeHead(200, {
    'content-type': file.type,
    'content-length': body.length,
    'cache-control': file.cache,
    vary: 'accept-encoding',
    ...(isGzipped && { 'content-encoding': 'gzip' }),
  });
  response.end(body);
}
