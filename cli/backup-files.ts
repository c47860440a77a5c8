/** Transfers backups of the managers' state to and from the daemon. */
import { once } from 'node:events';
import { readFile, stat } from 'node:fs/promises';
import type { ClientWritableStream } from '@grpc/grpc-js';
import { must } from '../lib/assert.js';
import { SystemClock } from '../lib/clock.js';
import { toFileError } from '../lib/files.js';
import { limits } from '../lib/limits.js';
import { checkBackupSize } from '../proto/backup-file.js';
import type { BackupRequestInput } from '../proto/gen/swarm/v1/BackupRequest.js';
import type { BackupResponse } from '../proto/gen/swarm/v1/BackupResponse.js';
import type { LocalNodeClient } from '../proto/gen/swarm/v1/LocalNode.js';
import type { RestoreOptionsInput } from '../proto/gen/swarm/v1/RestoreOptions.js';
import type { RestoreRequestInput } from '../proto/gen/swarm/v1/RestoreRequest.js';
import type { RestoreResponse } from '../proto/gen/swarm/v1/RestoreResponse.js';
import { toCallError } from '../proto/rpc/local-client.js';
import { toChangeError } from './call.js';
import { toStreamError } from './clients.js';

/** Long, because the daemon must read and verify a large backup, and then write it to disk with fsync. */
const RESTORE_TIMEOUT_MS = 300_000;
const systemClock = new SystemClock();

/** Reads a backup from a file. Throws FILE_UNREADABLE, or LIMIT_REACHED without reading the file. */
export async function readBackup(path: string): Promise<Buffer> {
  try {
    checkBackupSize((await stat(path)).size);
    return await readFile(path);
  } catch (error) {
    throw toFileError('FILE_UNREADABLE', path, error);
  }
}

/** Requests a backup from the daemon. Throws the daemon's error, or LIMIT_REACHED. */
export async function fetchBackup(client: LocalNodeClient, request: BackupRequestInput = {}): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const { data } of client.Backup(request) as AsyncIterable<BackupResponse>) {
      chunks.push(data);
      checkBackupSize((bytes += data.length));
    }
  } catch (error) {
    throw error instanceof Error && 'details' in error ? toStreamError(client, 'Backup', error) : error;
  }
  return Buffer.concat(chunks);
}

/** Sends a backup to the daemon, which restores the managers' state from it. Throws the daemon's error. */
export async function sendBackup(
  client: LocalNodeClient,
  options: RestoreOptionsInput,
  file: Buffer,
): Promise<RestoreResponse> {
  const chunkSize = limits.backup_chunk_bytes;
  const { call, result } = openRestore(client);
  call.write({ options });
  for (let offset = 0; offset < file.length; offset += chunkSize) {
    if (!call.write({ data: file.subarray(offset, offset + chunkSize) }))
      await Promise.race([once(call, 'drain'), result]);
  }
  call.end();
  return result;
}

/**
 * Opens the gRPC stream of a restore. If it is unknown whether a failed call took effect, the error suggests checking
 * with `swarm info`.
 */
function openRestore(client: LocalNodeClient): {
  call: ClientWritableStream<RestoreRequestInput>;
  result: Promise<RestoreResponse>;
} {
  let call: ClientWritableStream<RestoreRequestInput> | undefined;
  const result = new Promise<RestoreResponse>((resolve, reject) => {
    call = client.Restore({ deadline: systemClock.now() + RESTORE_TIMEOUT_MS }, (error, response) => {
      if (error) reject(toChangeError(client, toCallError(client, 'Restore', error), 'swarm info'));
      else resolve(must(response, 'the answer of a call that went well'));
    });
  });
  return { call: must(call, 'the call'), result };
}
