/**
 * Reads and writes the source and the destination of `swarm volume cp`. Each is a volume on a node, or an archive file
 * on this host.
 */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { createReadStream, createWriteStream, openSync } from 'node:fs';
import { rename, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { PassThrough, Readable, type Writable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import type { EngineVolume } from '../../engine/archives/volume-folder.js';
import { requireCompleteArchive } from '../../engine/archives/volume-root.js';
import type { VolumeCopyResult } from '../../model/volume-copy.js';
import type { Clock } from '../../lib/clock.js';
import { EngineFailure } from '../../engine/client.js';
import { getErrorMessage, SwarmError, swarmError, type ErrorCode } from '../../lib/errors.js';
import { toFileError } from '../../lib/files.js';
import { pipeBuffered } from '../../lib/buffered-pipe.js';
import type { NodeEngineClient } from './engine.js';
import type { NodeTarget } from './node-engines.js';

export interface VolumeOnNode {
  node: NodeTarget;
  name: string;
}

export const ARCHIVE_FILE_NAME = /\.(tar|tar\.gz|tgz)$/i;

const getVolumeUrlPath = (name: string): string => `/volumes/${encodeURIComponent(name)}`;

/**
 * Returns the volume's content as a tar archive. With `live`, the volume may be in use. The stream breaks if the
 * archive is incomplete. Throws the node's error, for example if the volume does not exist or is in use.
 */
export async function readVolume(
  engine: NodeEngineClient,
  { node, name }: VolumeOnNode,
  { live, signal }: { live: boolean; signal: AbortSignal },
): Promise<Readable> {
  const readComplete = async function* (response: IncomingMessage): AsyncGenerator<Buffer> {
    try {
      yield* requireCompleteArchive(response);
    } catch (error) {
      throw await toNodeError(engine, node, error);
    }
  };
  try {
    const response = await engine.stream('GET', node, `${getVolumeUrlPath(name)}/archive`, { query: { live }, signal });
    return Readable.from(readComplete(response), { objectMode: false });
  } catch (error) {
    throw await toNodeError(engine, node, error);
  }
}

/** Adds the node's name to an error, because the source and the destination may be on different nodes. */
async function toNodeError(engine: NodeEngineClient, { name }: NodeTarget, error: unknown): Promise<Error> {
  if (error instanceof SwarmError) return error;
  // Either a forwarding manager reports that the node is unreachable, or the connection broke.
  const isLost = error instanceof EngineFailure ? NODE_UNREACHABLE_CODES.has(error.swarmCode) : hasErrno(error);
  if (isLost) return engine.explainConnectionLoss(name, error);
  const message = getErrorMessage(error);
  const advice = /no space left/i.test(message) ? ': free up space there, and run this command again' : '';
  return new Error(`node ${name}: ${message}${advice}`, { cause: error });
}
const NODE_UNREACHABLE_CODES = new Set<string | undefined>(['ENGINE_UNREACHABLE', 'NODE_AWAY'] satisfies ErrorCode[]);
const hasErrno = (error: unknown): boolean => (error as NodeJS.ErrnoException).code !== undefined;

/** Throws NOT_FOUND. */
export async function inspectVolume(engine: NodeEngineClient, { node, name }: VolumeOnNode): Promise<EngineVolume> {
  try {
    return await engine.get<EngineVolume>(node, getVolumeUrlPath(name));
  } catch (error) {
    if (!(error instanceof EngineFailure) || error.statusCode !== 404) throw error;
    const suggestion = ` on ${node.name}. To see the volumes of all nodes, run "swarm volume ls"`;
    throw swarmError('NOT_FOUND', { kind: 'volume', ref: name }, { cause: error, suggestion });
  }
}

/**
 * Resolves when the node has stored the whole archive. Throws the node's error, for example if the volume already
 * exists, or the archive's error.
 */
export async function writeVolume(
  engine: NodeEngineClient,
  { node, name }: VolumeOnNode,
  archive: Readable,
  options: { labels: Record<string, string>; replace: boolean; clock: Clock; signal: AbortSignal; onSent: () => void },
): Promise<VolumeCopyResult> {
  const { labels, replace, clock, signal, onSent } = options;
  const query = new URLSearchParams({ replace: String(replace) });
  for (const [key, value] of Object.entries(labels)) query.append('label', `${key}=${value}`);
  const upload = new PassThrough();
  const put = async (): Promise<VolumeCopyResult> => {
    const reply = await engine.stream('PUT', node, `${getVolumeUrlPath(name)}/archive?${query.toString()}`, {
      upload,
      signal,
    });
    return (await json(reply)) as VolumeCopyResult;
  };
  const response = put().finally(() => upload.destroy()); // a node that rejects the upload stops reading it
  const [sent, written] = await Promise.allSettled([pipeBuffered(archive, upload, clock).then(onSent), response]);
  // A failure on one side also breaks the other side. These checks find the original error.
  if (archive.errored) throw archive.errored;
  if (written.status === 'rejected') throw await toNodeError(engine, node, written.reason);
  if (sent.status === 'rejected') throw sent.reason;
  return written.value;
}

/**
 * Writes to a temporary file first, so that an incomplete archive never looks complete. That file is always newly
 * created: an existing file could be a symlink, or readable by others, and a volume may contain files that only root
 * may read.
 */
export async function writeArchiveFile(archive: Readable, path: string, signal: AbortSignal): Promise<void> {
  const tempPath = join(dirname(path), `swarm-volume-${randomBytes(6).toString('hex')}.part`);
  const compressors = /\.t?gz$/i.test(path) ? [createGzip()] : [];
  try {
    // Opened synchronously, or the cleanup after a failure could run before the file is created.
    const file = createWriteStream(tempPath, { fd: openSync(tempPath, 'wx', 0o600), flush: true });
    try {
      await pipeline([archive, ...compressors, file], { signal });
      await rename(tempPath, path);
    } finally {
      await rm(tempPath, { force: true });
    }
  } catch (error) {
    archive.destroy();
    throw toFileError('FILE_UNWRITABLE', path, error); // returns errors of the archive unchanged
  }
}

/** Throws FILE_UNREADABLE. */
export async function openArchiveFile(path: string): Promise<Readable> {
  const file = createReadStream(path);
  try {
    await once(file, 'ready');
  } catch (error) {
    const isAbsent = (error as NodeJS.ErrnoException).code === 'ENOENT';
    const looksLikeVolume = isAbsent && !path.includes('/') && !ARCHIVE_FILE_NAME.test(path);
    if (!looksLikeVolume) throw toFileError('FILE_UNREADABLE', path, error);
    const detail = `there is no such file. To name a volume, write NODE:${path}`;
    throw swarmError('FILE_UNREADABLE', { path, detail }, { cause: error });
  }
  if (!(await stat(path)).isDirectory()) return file;
  file.destroy();
  const detail = `it is a folder. Pack it: tar -C ${path} -czf FILE.tar.gz .`;
  throw swarmError('FILE_UNREADABLE', { path, detail });
}

export const writeToOutput = (archive: Readable, output: Writable, signal: AbortSignal): Promise<void> =>
  pipeline(archive, output, { end: false, signal });
