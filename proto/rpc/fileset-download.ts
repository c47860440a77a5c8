/** Downloads a fileset from a manager to a node. */
import type { FilesetRef } from '../gen/swarm/v1/FilesetRef.js';
import type { FilesetsClient } from '../gen/swarm/v1/Filesets.js';
import { Filesets } from '../load.js';
import { hasCode, getErrorMessage, SwarmError, swarmError } from '../../lib/errors.js';
import { unary } from './client.js';
import type { ManagerDialer } from './transport.js';

/** A chunk has a megabyte, and the link to a manager may be slow. */
const CHUNK_TIMEOUT_MS = 60_000;

export interface FilesetDownload {
  fileset: FilesetRef;
  /** Addresses of managers, best first. */
  from: readonly string[];
  /** Checks and stores the bytes. It may be called again after an error. */
  save: (packed: AsyncIterable<Buffer>) => Promise<void>;
  signal: AbortSignal;
}

/**
 * Gets a fileset from the first manager that has it. Throws FILESET_MISSING if all managers report that they lack it,
 * FILESET_UNREACHABLE if one has failed otherwise, and the errors of the local disk.
 */
export async function downloadFileset(
  dialer: Pick<ManagerDialer, 'connect'>,
  download: FilesetDownload,
): Promise<void> {
  const failures: string[] = [];
  for (const addr of download.from) {
    const client = dialer.connect(Filesets, addr);
    try {
      return await download.save(fetchChunks(client, download));
    } catch (error) {
      if (!(error instanceof SwarmError) || hasCode(error, 'FILESET_NO_ROOM') || download.signal.aborted) throw error;
      if (!hasCode(error, 'FILESET_MISSING')) failures.push(getErrorMessage(error));
    } finally {
      client.close();
    }
  }
  const [detail] = failures;
  throw detail === undefined
    ? swarmError('FILESET_MISSING', { stack: download.fileset.stack })
    : swarmError('FILESET_UNREACHABLE', { detail });
}

async function* fetchChunks(client: FilesetsClient, { fileset, signal }: FilesetDownload): AsyncGenerator<Buffer> {
  for (let offset = 0, isLast = false; !isLast;) {
    const request = { fileset, offset };
    const { data, is_last } = await unary(client, 'Read', request, { signal, timeoutMs: CHUNK_TIMEOUT_MS });
    [offset, isLast] = [offset + data.length, is_last];
    yield data;
  }
}
