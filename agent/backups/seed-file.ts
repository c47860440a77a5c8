/**
 * Backs up and restores a volume's seed record. A deploy can fill ("seed") a volume with "project files": local files
 * from the folder of the stack file. The seed record lists those files, so that later deploys can merge changes into
 * the volume. In the restic snapshot, the record is a file beside the volume's data.
 */
import { Readable } from 'node:stream';
import { getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { MovedSeed } from '../../model/project/calls.js';
import type { BackupSource } from '../../model/volume/calls/backup.js';
import { formatSeed, importSeed, isVolumeAccessible } from '../project/seed-record.js';
import type { BackupDeps } from './deps.js';
import type { Restic } from './restic.js';
import { createNotLoadedError, type RestoreJob } from './restorer.js';

export const SEED_PATH = '/project.json';

/**
 * Returns the volume's seed record as JSON, or "" if the volume was not seeded. The backup needs the record, because an
 * empty volume without one would be seeded again after a restore.
 */
export async function readSeedJson({ volumeGuard, freezes }: BackupDeps, source: BackupSource): Promise<string> {
  if (source.kind !== 'files') return '';
  if (source.frozenCopy) return freezes.getFrozenCopy(source.volume, source.frozenCopy).seed;
  const volume = await volumeGuard.engine.findVolume(source.volume);
  return volume ? formatSeed(volume) : '';
}

/** Writes the record into the restic container, from where restic backs it up. "" means that there is no record. */
export async function writeSeedFile({ container }: Restic, text: string): Promise<void> {
  if (text !== '') await container.runShell(`cat >${SEED_PATH}`, () => Readable.from([Buffer.from(text)]));
}

/**
 * Copies the seed record from the backup to the staging volume: the new volume that a restore fills, and that then
 * replaces the real volume, taking the record along. `seedBytes` is the size of the record in the backup, if any.
 */
export async function restoreSeed({ deps, restic, backup, request, context }: RestoreJob): Promise<void> {
  const staging = backup.seedBytes ? await deps.volumeGuard.engine.findVolume(request.staging) : undefined;
  if (!staging || !isVolumeAccessible(staging)) return;
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of restic.stream(['dump', '--no-lock', backup.snapshot, SEED_PATH])(context.signal)) {
    bytes += chunk.length;
    if (bytes > limits.seed_bytes_max) throw createNotLoadedError('its list of project files is too long');
    chunks.push(chunk);
  }
  try {
    await importSeed(staging, JSON.parse(Buffer.concat(chunks).toString()) as MovedSeed);
  } catch (error) {
    // Only warn, since the data matters more. Without the record, later merges leave alone all files that differ from
    // the project.
    deps.log.warn(
      { volume: request.volume, reason: getErrorMessage(error) },
      'cannot restore the list of project files',
    );
  }
}
