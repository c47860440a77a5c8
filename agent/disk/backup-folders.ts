/** Measures what backups keep in the engine's data directory. The engine counts none of it. */
import { execFile } from 'node:child_process';
import { glob, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { DiskFiller } from '../../proto/gen/swarm/v1/DiskFiller.js';
import { COPIES_FOLDER } from '../freeze/copy-folder.js';
import { HOLDER_FOLDER } from '../holder/folder.js';
import { createFiller } from './fillers.js';

const PATTERNS = [
  ['backups', HOLDER_FOLDER],
  ['private_copies', `volumes/*/${COPIES_FOLDER}`],
] as const;

/** Leaves out a folder on which another disk is mounted. */
export async function measureBackupFolders(engineFolder: string): Promise<DiskFiller[]> {
  const { dev } = await stat(engineFolder);
  const fillers: DiskFiller[] = [];
  for (const [kind, pattern] of PATTERNS) {
    let bytes = 0;
    for await (const name of glob(pattern, { cwd: engineFolder })) {
      const folder = join(engineFolder, name);
      if ((await stat(folder)).dev === dev) bytes += await measureTree(folder);
    }
    fillers.push(createFiller(kind, bytes, { name: join(engineFolder, pattern) }));
  }
  return fillers;
}

/** du(1) fails if a file vanishes meanwhile, but still prints the sum of the others. */
const measureTree = (folder: string): Promise<number> =>
  new Promise((resolve) => {
    execFile('du', ['-sxk', '--', folder], (_error, output) => resolve(1024 * (Number.parseInt(output) || 0)));
  });
