import type { ServerReadableStream, ServerWritableStream } from '@grpc/grpc-js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { copyPiecesRange, countPiecesBytes, type BufferList } from '../../lib/pieces.js';
import { checkBackupSize } from '../backup-file.js';
import type { BackupRequest } from '../gen/swarm/v1/BackupRequest.js';
import type { BackupResponseInput } from '../gen/swarm/v1/BackupResponse.js';
import type { LocalNodeHandlers } from '../gen/swarm/v1/LocalNode.js';
import type { RestoreOptions } from '../gen/swarm/v1/RestoreOptions.js';
import type { RestoreRequest } from '../gen/swarm/v1/RestoreRequest.js';
import type { RestoreResponseInput } from '../gen/swarm/v1/RestoreResponse.js';
import { endWithError, toCallStatus } from './handlers.js';

/**
 * The daemon's operations behind `swarm manager backup` and `swarm manager restore`, which save and restore the
 * managers' cluster state.
 */
export interface RecoveryApi {
  /** Returns the bytes of the backup file, as a list of buffers. */
  backup(request: BackupRequest): Promise<BufferList>;
  restore(options: RestoreOptions, file: Buffer): Promise<RestoreResponseInput>;
}

/** Returns their gRPC handlers, which stream the backup file in chunks. */
export function createRecoveryHandlers(daemon: RecoveryApi): Pick<LocalNodeHandlers, 'Backup' | 'Restore'> {
  return {
    Backup: (call) => {
      daemon.backup(call.request).then(
        (file) => streamBackup(call, file, 0),
        (error: unknown) => endWithError(call, error),
      );
    },
    Restore: (call, callback) => {
      receiveBackup(call)
        .then(({ options, file }) => daemon.restore(options, file))
        .then(
          (response) => callback(null, response),
          (error: unknown) => callback(toCallStatus(call, error)),
        );
    },
  };
}

/** Writes as fast as the caller reads. If the caller disconnects, the rest is dropped with the call. */
function streamBackup(
  call: ServerWritableStream<BackupRequest, BackupResponseInput>,
  file: BufferList,
  from: number,
): void {
  const size = limits.backup_chunk_bytes;
  for (let offset = from; offset < countPiecesBytes(file); offset += size) {
    if (call.write({ data: copyPiecesRange(file, offset, offset + size) })) continue;
    call.once('drain', () => streamBackup(call, file, offset + size));
    return;
  }
  call.end();
}

/**
 * Reads the uploaded backup file. If it is too large, this discards the data but still reads the stream to its end
 * before it throws, because a caller that is still writing would not see the error.
 */
async function receiveBackup(
  call: ServerReadableStream<RestoreRequest, RestoreResponseInput>,
): Promise<{ options: RestoreOptions; file: Buffer }> {
  let chunks: Buffer[] = [];
  let bytes = 0;
  let options: RestoreOptions | null = null;
  for await (const message of call as AsyncIterable<RestoreRequest>) {
    options ??= message.options;
    bytes += message.data.length;
    if (bytes > limits.backup_bytes_max) chunks = [];
    else chunks.push(message.data);
  }
  checkBackupSize(bytes);
  if (!options)
    throw swarmError('MISSING_FIELD', { field: 'options', expected: 'how to restore, in the first message' });
  return { options, file: Buffer.concat(chunks) };
}
