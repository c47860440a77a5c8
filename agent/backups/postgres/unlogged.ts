/** Finds out whether restored data has unlogged tables of PostgreSQL that have lost their rows. */
import { existsSync } from 'node:fs';
import { glob } from 'node:fs/promises';
import { join } from 'node:path';
import type { StoredBackup } from '../../../model/volume/calls/backup.js';

/** Only an unlogged relation has such a file. The data folder is the volume, one in it, or one like 18/docker. */
const INIT_FORKS = '{,*/,[0-9]*/*/}base/[0-9]*/[0-9]*_init';

/** Recovery empties them. It follows a base backup, and a copy of the files of a running server. */
export async function hasEmptiedUnloggedTables(folder: string, { kind }: StoredBackup): Promise<boolean> {
  if (kind === 'dump') return false;
  for await (const path of glob(INIT_FORKS, { cwd: folder }))
    if (kind === 'base' || existsSync(join(folder, path, '../../../postmaster.pid'))) return true;
  return false;
}
