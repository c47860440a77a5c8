/** Checks and compacts the files of a LevelDB database, and classifies its errors. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ClassicLevel } from 'classic-level'; // The class behind `level` on Node.js. The types of `level` lack its extra methods.
import type { Level } from 'level';
import { getErrorMessage } from './errors.js';
import { findDamagedTable } from './level-tables.js';
import { findLogDamage } from './level-wal.js';

/**
 * Describes any damage that LevelDB would mistake for the end of a log or for a new database, and so silently lose
 * confirmed writes.
 */
export async function findLevelDbDamage(dir: string): Promise<string | undefined> {
  let files: string[];
  try {
    files = await readdir(dir);
  } catch (error) {
    if (getErrorCode(error) === 'ENOENT') return undefined;
    throw error;
  }
  // A crash during the creation of the database can leave a manifest without CURRENT, which is written last. That is
  // not damage, since nothing was stored yet.
  if (files.some((name) => /\.(ldb|log)$/.test(name)) && !files.includes('CURRENT')) {
    return 'the file CURRENT is missing';
  }
  if (files.includes('CURRENT')) {
    // CURRENT contains the name of the manifest. If that name is wrong, LevelDB reports a missing file, not damage.
    const manifestName = await readFile(join(dir, 'CURRENT'), 'utf8');
    if (!/^MANIFEST-\d+\n$/.test(manifestName) || !files.includes(manifestName.trimEnd())) {
      return 'the file CURRENT names no manifest that is there';
    }
  }
  for (const name of files.filter((name) => name.endsWith('.log'))) {
    const damage = await findLogDamage(await readFile(join(dir, name)));
    if (damage !== undefined) return `the file ${name} is damaged at byte ${damage}`;
  }
  return findDamagedTable(dir);
}

/** Rewrites all files without deleted and overwritten values, and removes the old files. */
export async function compactFiles(db: Level<string, Uint8Array>): Promise<void> {
  const classic = db as typeof db & Pick<ClassicLevel<string, Uint8Array>, 'compactRange'>;
  await classic.compactRange('', '~'); // all our keys are in this range
}

export function getErrorCode(error: unknown): unknown {
  return error instanceof Error && 'code' in error ? error.code : undefined;
}

export function isCorruption(error: unknown): boolean {
  return getErrorCode(error) === 'LEVEL_CORRUPTION' || /^Corruption/.test(getErrorMessage(error));
}
