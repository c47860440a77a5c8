/** Lets the backup of several volumes go on without a volume that has a fault of its own. */
import { getErrorMessage, hasCode, SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import type { Volume } from '../../../proto/types.js';
import type { VolumeOperationRun } from '../volumes/run.js';
import { findSkipReason, keepsFailingToFreeze, type SkipReason } from './built-in/skips.js';
import type { VolumeBackup } from './volume-backup.js';

/**
 * The errors that concern one volume, and that a retry would meet again. After any other, such as a broken connection,
 * the whole backup fails and is retried, which keeps the volumes at one moment.
 */
const VOLUME_FAULTS = [
  'BACKUP_IMPOSSIBLE',
  'BACKUP_COMMAND_FAILED',
  'BACKUP_UNREADABLE',
  'BACKUP_VOLUME_MISSING',
  'HOST_FOLDER_UNUSABLE',
  'VOLUME_MISSING',
  'FREEZE_UNSUPPORTED',
  'FREEZE_TOO_LARGE',
  'FREEZE_NO_SPACE',
  'FREEZE_COPY_FAILED',
  'REPOSITORY_MISSING',
  'REPOSITORY_PASSWORD',
  'REPOSITORY_LOCKED',
  'TARGET_RESERVED',
] as const;

const ERRORS_NAMING_VOLUME = [
  'BACKUP_IMPOSSIBLE',
  'FREEZE_DISTURBED',
  'HOST_FOLDER_UNUSABLE',
  'RESTORE_IMPOSSIBLE',
  'RESTORE_NO_MOMENT',
  'VOLUME_MISSING',
] as const;

/** Adds the name of the volume to a failure, since all volumes of an operation share the message. */
function addVolumeContext({ name, host_folder }: Volume, error: unknown): unknown {
  if (!(error instanceof SwarmError) || ERRORS_NAMING_VOLUME.some((code) => hasCode(error, code))) return error;
  const subject = host_folder?.path ?? `volume ${name}`;
  return swarmError('STACK_OPERATION_FAILED', { why: `${subject}: ${error.message}` }, { cause: error });
}

export const withVolumeContext = <Result>(volume: Volume, work: Promise<Result>): Promise<Result> =>
  work.catch((error: unknown) => {
    throw addVolumeContext(volume, error);
  });

export class PartFailures {
  /** Why each volume was left out, by its id. */
  readonly reasons = new Map<string, string>();
  /** Those of them that default backups skip from now on. */
  readonly skips = new Map<string, SkipReason>();
  readonly #run: VolumeOperationRun;

  constructor(run: VolumeOperationRun) {
    this.#run = run;
  }

  has({ id }: Volume): boolean {
    return this.reasons.has(id);
  }

  /** Leaves the volume out. Throws the error instead if it is not the volume's fault, or no other volume is left. */
  add(volume: Volume, error: unknown): void {
    const { volumes, operation } = this.#run;
    const skip = findSkipReason(volume, error);
    if (skip) this.skips.set(volume.id, skip);
    const isVolumeFault =
      skip !== undefined ||
      keepsFailingToFreeze(volume, error) ||
      (error instanceof SwarmError && VOLUME_FAULTS.some((code) => error.code === code));
    if (!isVolumeFault || this.reasons.size + 1 >= volumes.length) throw addVolumeContext(volume, error);
    // A backup set reports the reasons of all its volumes together.
    this.reasons.set(volume.id, getErrorMessage(operation.stack === '' ? error : addVolumeContext(volume, error)));
  }

  /** Returns the results of the volumes that are not left out. */
  mapVolumes<Result>(volumes: readonly Volume[], work: (volume: Volume) => Promise<Result>): Promise<Result[]> {
    return this.#map(volumes, (volume) => volume, work);
  }
  mapBackups<const Result>(
    backups: readonly VolumeBackup[],
    work: (backup: VolumeBackup) => Promise<Result>,
  ): Promise<Result[]> {
    return this.#map(backups, ({ run }) => run.volume, work);
  }

  async #map<Item, Result>(
    items: readonly Item[],
    getVolume: (item: Item) => Volume,
    work: (item: Item) => Promise<Result>,
  ): Promise<Result[]> {
    const remaining = items.filter((item) => !this.has(getVolume(item)));
    const results = await mapConcurrently(remaining, limits.set_copies_max, async (item) => {
      try {
        return [await work(item)];
      } catch (error) {
        this.add(getVolume(item), error);
        return [];
      }
    });
    return results.flat();
  }
}
