/** Sends a user one file or folder of a volume's backup. Nothing in the swarm changes. */
import { swarmError } from '../../../lib/errors.js';
import type { StreamSink } from '../../../model/cluster-api.js';
import type { ResticRepository } from '../../../model/volume/calls/backup.js';
import type { CallProgress } from '../../../model/volume/calls/calls.js';
import type { ExtractBackupResponseInput } from '../../../proto/gen/swarm/v1/ExtractBackupResponse.js';
import type { BackupChoice } from '../../../proto/types.js';
import { findBackup, findLastBackupBefore } from './choice.js';
import type { RepositoryCaller } from './repository.js';

interface ExtractQuery {
  repository: ResticRepository;
  choice: BackupChoice;
  path: string;
}

/** Throws BACKUP_NONE, BACKUP_WITHOUT_FILES and BACKUP_PATH_MISSING. */
export async function extractFromBackup(
  { callNode, nodeId, signal }: RepositoryCaller,
  { repository, choice, path }: ExtractQuery,
  sink: StreamSink<ExtractBackupResponseInput>,
): Promise<void> {
  const { backups } = await callNode(nodeId, 'backup-list', { repository, withSuspect: true }, { signal });
  // A backup becomes suspect when much was deleted, so it is the least likely to have what the user misses.
  const candidates = choice.snapshot === '' ? backups.filter(({ suspect }) => !suspect) : backups;
  const { snapshot, time, kind } =
    choice.at === ''
      ? findBackup(repository, candidates, choice.snapshot)
      : findLastBackupBefore(repository, candidates, choice.at);
  if (kind !== 'files') throw swarmError('BACKUP_WITHOUT_FILES', { name: repository.volumeId });
  sink.write({ snapshot, time });
  const download = async (data: Buffer): Promise<void> => {
    if (!sink.write({ data })) await waitForDrain(sink, signal);
  };
  const onProgress = ({ totalBytes }: CallProgress): void => void sink.write({ bytes: totalBytes });
  await callNode(nodeId, 'backup-extract', { repository, snapshot, path }, { signal, download, onProgress });
}

function waitForDrain(sink: StreamSink<never>, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason as Error);
    if (signal.aborted) return abort();
    signal.addEventListener('abort', abort, { once: true });
    sink.onDrain(() => {
      signal.removeEventListener('abort', abort);
      resolve();
    });
  });
}
