/** What the restores of all kinds of backups share. */
import { swarmError, type SwarmError } from '../../lib/errors.js';
import type { StoredBackup } from '../../model/volume/calls/backup.js';
import type { RequestOf, ResultOf } from '../../model/volume/calls/calls.js';
import type { Source } from '../exec/exec.js';
import type { CallContext } from '../server/calls.js';
import type { BackupDeps } from './deps.js';
import type { Restic } from './restic.js';
import { PATHS } from './snapshots.js';

export interface Restoring {
  deps: BackupDeps;
  /** Its container has the empty staging volume at STAGED. */
  restic: Restic;
  /** As the repository has it. */
  backup: StoredBackup;
  request: RequestOf<'backup-restore'>;
  context: CallContext;
}

/** Turns one kind of backup into the files of the staging volume. */
export type Restorer = (restoring: Restoring) => Promise<Omit<ResultOf<'backup-restore'>, 'bytes'>>;

export const RESTORED = '/restored';
/** It is a folder below RESTORED. So restic also restores the owner and the mode of the volume's top. */
export const STAGED = `${RESTORED}${PATHS.files}`;

/** The beginning of restic's command that writes files. */
export const RESTORE = ['restore', '--json', '--no-lock', '--verify'];

export const notLoaded = (why: string): SwarmError => swarmError('BACKUP_NOT_LOADED', { why });

/** Returns the content of a backup that is one file. It fails before its end if a part is missing. */
export const contentOf = ({ restic, backup, context }: Restoring): Source =>
  async function* (signal) {
    let bytes = 0;
    for await (const data of restic.source(['dump', '--no-lock', backup.snapshot, PATHS[backup.kind]])(signal)) {
      bytes += data.length;
      context.progress({ bytes, totalBytes: backup.bytes });
      yield data;
    }
    if (bytes !== backup.bytes) throw notLoaded(`only ${bytes} of its ${backup.bytes} bytes have arrived`);
  };
