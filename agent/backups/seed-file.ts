/** The seed record of a project's folder, as a file beside the volume's data in its snapshot. */
import { Readable } from 'node:stream';
import { messageOf } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { MovedSeed } from '../../model/project/calls.js';
import type { BackupSource } from '../../model/volume/calls/backup.js';
import { exportSeed, importSeed, isReachable } from '../project/seed-record.js';
import type { BackupDeps } from './deps.js';
import type { Restic } from './restic.js';
import { notLoaded, type Restoring } from './restorer.js';

export const SEED_PATH = '/project.json';

/** Returns "" for a volume that is no folder of a project. An empty one would be filled anew without its record. */
export async function seedTextOf({ work }: BackupDeps, source: BackupSource): Promise<string> {
  const volume = source.kind === 'files' ? await work.engine.named(source.volume) : undefined;
  const seed = volume && exportSeed(volume);
  return seed ? JSON.stringify(seed) : '';
}

export async function putSeedFile({ container }: Restic, text: string): Promise<void> {
  if (text !== '') await container.shell(`cat >${SEED_PATH}`, () => Readable.from([Buffer.from(text)]));
}

/** Gives the staging volume the record of its backup. Its adoption passes that on. */
export async function restoreSeed({ deps, restic, backup, request, context }: Restoring): Promise<void> {
  const staging = backup.seedBytes ? await deps.work.engine.named(request.staging) : undefined;
  if (!staging || !isReachable(staging)) return;
  const pieces: Uint8Array[] = [];
  let bytes = 0;
  for await (const piece of restic.source(['dump', '--no-lock', backup.snapshot, SEED_PATH])(context.signal)) {
    bytes += piece.length;
    if (bytes > limits.seed_bytes_max) throw notLoaded('its list of project files is too long');
    pieces.push(piece);
  }
  try {
    await importSeed(staging, JSON.parse(Buffer.concat(pieces).toString()) as MovedSeed);
  } catch (error) {
    // The data matters more. Without the record, no merge changes what differs from the project.
    deps.log.warn({ volume: request.volume, reason: messageOf(error) }, 'cannot restore the list of project files');
  }
}
