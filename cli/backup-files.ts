/** Transfers backups of the managers' state to and from the daemon. */
import { once } from 'node:events';
import { readFile, stat } from 'node:fs/promises';
import type { ClientWritableStream } from '@grpc/grpc-js';
import { must } from '../lib/assert.js';
import { SystemClock } from '../lib/clock.js';
import { fileError } from '../lib/files.js';
import { limits } from '../lib/limits.js';
import { checkBackupSize } from '../proto/backup-file.js';
import type { BackupResponse } from '../proto/gen/swarm/v1/BackupResponse.js';
import type { LocalNodeClient } from '../proto/gen/swarm/v1/LocalNode.js';
import type { RestoreOptionsInput } from '../proto/gen/swarm/v1/RestoreOptions.js';
import type { RestoreRequestInput } from '../proto/gen/swarm/v1/RestoreRequest.js';
import type { RestoreResponse } from '../proto/gen/swarm/v1/RestoreResponse.js';
import { asThrown } from '../proto/rpc/local-client.js';
import { changeError } from './call.js';
import { streamError } from './clients.js';

/** Long, because the daemon must read and verify a large backup, and then write it to disk with fsync. */
const RESTORE_TIMEOUT_MS = 300_000;
const systemClock = new SystemClock();

/** Reads a backup from a file. Throws FILE_UNREADABLE, or LIMIT_REACHED without reading the file. */
export async function readBackup(path: string): Promise<Buffer> {
  try {
    checkBackupSize((await stat(path)).size);
    return await readFile(path);
  } catch (error) {
    throw fileError('FILE_UNREADABLE', path, error);
  }
}

/** Requests a backup from the daemon. Throws the daemon's error, or LIMIT_REACHED. */
export async function fetchBackup(client: LocalNodeClient): Promise<Buffer> {
  const parts: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const { data } of client.Backup({}) as AsyncIterable<BackupResponse>) {
      parts.push(data);
      checkBackupSize((bytes += data.length));
    }
  } catch (error) {
    throw error instanceof Error && 'details' in error ? streamError(client, 'Backup', error) : error;
  }
  return Buffer.concat(parts);
}

/** Sends a backup to the daemon. Throws the daemon's error. */
export async function sendBackup(
  client: LocalNodeClient,
  options: RestoreOptionsInput,
  file: Buffer,
): Promise<RestoreResponse> {
  const size = limits.backup_chunk_bytes;
  const { call, answer } = openRestore(client);
  call.write({ options });
  for (let at = 0; at < file.length; at += size) {
    if (!call.write({ data: file.subarray(at, at + size) })) await Promise.race([once(call, 'drain'), answer]);
  }
  call.end();
  return answer;
}

function openRestore(client: LocalNodeClient): {
  call: ClientWritableStream<RestoreRequestInput>;
  answer: Promise<RestoreResponse>;
} {
  let call: ClientWritableStream<RestoreRequestInput> | undefined;
  const answer = new Promise<RestoreResponse>((resolve, reject) => {
    call = client.Restore({ deadline: systemClock.now() + RESTORE_TIMEOUT_MS }, (error, response) => {
      if (error) reject(changeError(client, asThrown(client, 'Restore', error), 'swarm info'));
      else resolve(must(response, 'the answer of a call that went well'));
    });
  });
  return { call: must(call, 'the call'), answer };
}
