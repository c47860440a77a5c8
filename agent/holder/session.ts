/**
 * Serves restic's REST protocol (version 2) for one call and one repository. No request names a repository, so no path
 * can lead to another one.
 *
 * Locks are kept in memory, and end with the session in which they were taken. Its restic can change nothing from then
 * on, so an interrupted backup blocks nobody, and a lock needs no disk space.
 */
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { createServer, STATUS_CODES, type IncomingMessage, type ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { throttleBulk } from '../../lib/bulk-throttle.js';
import { DISK_RESOURCES, isDiskFull, type DiskUse } from '../../lib/disk.js';
import { getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { RepositoryAccess } from '../../model/volume/calls/holder.js';
import { formatDiskAmount, type DiskBudget, type WritePurpose } from './budget.js';
import {
  ChecksumError,
  hasErrno,
  STORED_FILE_TYPES,
  toDiskBytes,
  type HeldRepositories,
  type ListedFile,
  type RepositoryFile,
} from './repositories.js';

/** Our additions to the protocol. */
export const DIGEST_PATH = '/digest';
export const ROOM_PATH = '/room';
export interface RepositoryRoom {
  repositoryBytes: number;
  /** How much data this session may write. */
  roomBytes: number;
}

export interface SessionOptions {
  id: string;
  access: RepositoryAccess;
  repositories: HeldRepositories;
  budget: DiskBudget;
  /** Returns the open sessions of this repository, including this one. */
  listSessions: () => RepositorySession[];
}

const LIST_CONTENT_TYPE = 'application/vnd.x.restic.rest.v2';
const FILE_PATH = /^\/(?<type>[a-z]+)\/(?<name>[\da-f]{64})?$/;
const RANGE = /^bytes=(?<start>\d{1,15})-(?<end>\d{1,15})?$/;
const READ_BUFFER_BYTES = 256 * 1024;

/** restic prints the reason phrase of a status, but not the body. So the detail goes into that phrase. */
class HttpError extends Error {
  readonly status: number;
  constructor(status: number, detail = '') {
    super([STATUS_CODES[status], detail.replace(/[^ -~]/g, '?')].filter(Boolean).join(': '));
    this.status = status;
  }
}

export class RepositorySession {
  readonly id: string;
  readonly access: RepositoryAccess;
  readonly locks = new Map<string, Buffer>();
  readonly #options: SessionOptions;
  readonly #server = createServer({ requestTimeout: 0, keepAliveTimeout: 0 });
  readonly #connections = new Set<Duplex>();
  readonly #requests = new Set<Promise<void>>();
  #isClosed = false;

  constructor(options: SessionOptions) {
    this.id = options.id;
    this.access = options.access;
    this.#options = options;
    this.#server.on('request', (request, response) => {
      // restic sends one request at a time on each connection. Each pipelined one would hold a file open.
      if (this.#isClosed || this.#requests.size >= 2 * limits.held_connections_max) return void request.destroy();
      response.on('error', () => undefined); // the client has disconnected
      const handling = this.#handle(request, response)
        .catch((error: unknown) => sendError(request, response, error))
        .finally(() => this.#requests.delete(handling));
      this.#requests.add(handling);
    });
  }

  /** Answers the requests on `stream` until it or the session is closed. */
  serve(stream: Duplex): void {
    if (this.#isClosed || stream.destroyed) return void stream.destroy();
    this.#connections.add(stream);
    stream.on('close', () => this.#connections.delete(stream)).on('error', () => undefined);
    this.#server.emit('connection', stream);
  }

  /** Resolves when the session can no longer change the repository. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const stream of this.#connections) stream.destroy();
    await Promise.all(this.#requests);
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { id, access, repositories, budget } = this.#options;
    const { method = '', url = '' } = request;
    const isRead = method === 'GET' || method === 'HEAD';
    if (!isRead && method !== 'POST' && method !== 'DELETE') throw new HttpError(405);
    if (!isRead && access === 'read') throw new HttpError(403, 'this call may only read');
    if (method === 'POST' && url === '/?create=true') {
      this.#checkRoom('backup', { bytes: 1, inodes: 1 });
      await repositories.create(id);
    } else if (method === 'GET' && url === ROOM_PATH) {
      const roomBytes = budget.computeRoom(this.#choosePurpose('data')).bytes;
      return sendJson(response, { repositoryBytes: repositories.findUse(id)?.bytes ?? 0, roomBytes });
    } else if (method === 'GET' && url === DIGEST_PATH) response.write(await repositories.computeDigest(id));
    else if (url === '/config') await this.#handleFile({ type: 'config' }, request, response);
    else await this.#handleByType(request, response);
    response.end();
  }

  async #handleByType(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { id, repositories } = this.#options;
    const { type: typeName, name } = FILE_PATH.exec(request.url ?? '')?.groups ?? {};
    const type = [...STORED_FILE_TYPES, 'locks' as const].find((known) => known === typeName);
    if (type === undefined) throw new HttpError(404);
    if (name !== undefined)
      return type === 'locks'
        ? this.#handleLock(name, request, response)
        : this.#handleFile({ type, name }, request, response);
    if (request.method !== 'GET') throw new HttpError(405);
    sendJson(response, type === 'locks' ? this.#listLocks() : await repositories.list(id, type));
  }

  async #handleFile(file: RepositoryFile, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { id, repositories, budget } = this.#options;
    if (request.method === 'DELETE') return repositories.delete(id, file);
    if (request.method !== 'POST') {
      const path = repositories.getPath(id, file);
      const range = sendContentHeaders(request, response, (await stat(path)).size);
      if (!range) return;
      return pipeline(throttleBulk(createReadStream(path, { ...range, highWaterMark: READ_BUFFER_BYTES })), response);
    }
    if (file.type === 'config' && repositories.has(id)) throw new HttpError(403, 'the repository exists');
    const use = { bytes: toDiskBytes(readContentLength(request)), inodes: 1 };
    this.#checkRoom(this.#choosePurpose(file.type), use);
    await budget.withClaim(use, () => repositories.write(id, file, request.iterator({ destroyOnReturn: false })));
  }

  async #handleLock(name: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (request.method === 'POST') {
      if (readContentLength(request) > limits.held_lock_bytes_max) throw new HttpError(413);
      if (this.locks.size >= limits.held_locks_max) throw new HttpError(403, 'this call has too many locks');
      return void this.locks.set(name, await buffer(request));
    }
    const locks = this.#options.listSessions().find((session) => session.locks.has(name))?.locks;
    const content = locks?.get(name);
    if (!locks || !content) throw new HttpError(404);
    if (request.method === 'DELETE') return void locks.delete(name);
    const range = sendContentHeaders(request, response, content.length);
    if (range) response.write(content.subarray(range.start, range.end + 1));
  }

  #listLocks(): ListedFile[] {
    const locks = this.#options.listSessions().flatMap((session) => [...session.locks]);
    return locks.map(([name, { length }]) => ({ name, size: length }));
  }

  #choosePurpose(type: RepositoryFile['type']): WritePurpose {
    if (type !== 'data') return 'metadata';
    return this.#options.access === 'clean' ? 'repack' : 'backup';
  }

  #checkRoom(purpose: WritePurpose, use: DiskUse): void {
    const { budget } = this.#options;
    const room = budget.computeRoom(purpose);
    const resource = DISK_RESOURCES.find((each) => use[each] > room[each]);
    if (resource === undefined) return;
    const { share, limit } = budget.measure()[resource];
    const cause = limit < share ? ', until you free space there' : '';
    throw new HttpError(507, `backups may take only ${formatDiskAmount(limit, resource)} of its disk${cause}`);
  }
}

function readContentLength({ headers }: IncomingMessage): number {
  const length = Number(headers['content-length']);
  if (!Number.isSafeInteger(length)) throw new HttpError(411);
  return length;
}

/** Returns the first and the last byte that the body must have, or undefined if there is no body. */
function sendContentHeaders(
  { method, headers }: IncomingMessage,
  response: ServerResponse,
  size: number,
): { start: number; end: number } | undefined {
  const wanted = headers.range === undefined ? undefined : RANGE.exec(headers.range)?.groups;
  const start = Number(wanted?.['start'] ?? 0);
  const end = Math.min(Number(wanted?.['end'] ?? Infinity), size - 1);
  if (headers.range !== undefined && (!wanted || start > end)) throw new HttpError(416);
  response.writeHead(wanted ? 206 : 200, {
    'Content-Length': end + 1 - start,
    ...(wanted && { 'Content-Range': `bytes ${start}-${end}/${size}` }),
  });
  return method === 'GET' && size > 0 ? { start, end } : undefined;
}

function sendJson(response: ServerResponse, body: ListedFile[] | RepositoryRoom): void {
  response.setHeader('Content-Type', Array.isArray(body) ? LIST_CONTENT_TYPE : 'application/json');
  response.end(JSON.stringify(body));
}

function sendError(request: IncomingMessage, response: ServerResponse, error: unknown): void {
  if (response.headersSent) return void response.destroy();
  const { status, message } = toHttpError(error);
  // restic would take a closed connection for a fault of the network, and try again.
  request.resume();
  response.writeHead(status, message, { 'Content-Length': 0 }).end();
}

function toHttpError(error: unknown): HttpError {
  if (error instanceof HttpError) return error;
  if (error instanceof ChecksumError) return new HttpError(400, error.message);
  if (isDiskFull(error)) return new HttpError(507, 'its disk is full');
  return hasErrno(error, 'ENOENT') ? new HttpError(404) : new HttpError(500, getErrorMessage(error));
}
