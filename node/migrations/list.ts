/** The migrations of the files that make a host a node, in the order in which they run. README.md has the rules. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { toFileError } from '../../lib/files.js';
import type { Log } from '../../lib/log.js';
import { writeWithCopy, type FileWithSpareCopy } from '../state/copies.js';

type FileContent = Readonly<Record<string, unknown>>;

export interface FileMigration {
  /** Names the migration in the log. */
  name: string;
  file: FileWithSpareCopy & `${string}.json`;
  /** Returns undefined for any content but the earlier form, also for that of a later version. Pure. */
  convert: (content: FileContent) => FileContent | undefined;
}

const FILE_MIGRATIONS: readonly FileMigration[] = [
  {
    // The first nodes did not follow a change of their address.
    name: 'the interface of the advertised address',
    file: 'node.json',
    convert: (state) =>
      state['format'] === 1 && !('advertiseInterface' in state) ? { ...state, advertiseInterface: '' } : undefined,
  },
];

/** Leaves a missing or damaged file to its reader, which knows the advice. Throws FILE_UNWRITABLE. */
export async function migrateNodeFiles(stateDir: string, log: Log): Promise<void> {
  for (const { name, file, convert } of FILE_MIGRATIONS) {
    const path = join(stateDir, file);
    const [stored] = await Promise.allSettled([readFile(path, 'utf8').then((text): unknown => JSON.parse(text))]);
    const content = stored.status === 'fulfilled' && convert(Object(stored.value) as FileContent);
    if (!content) continue;
    await writeWithCopy(stateDir, file, `${JSON.stringify(content, null, 2)}\n`).catch((cause: unknown) => {
      throw toFileError('FILE_UNWRITABLE', path, cause);
    });
    log.info({ migration: name, path }, 'migrated a file');
  }
}
