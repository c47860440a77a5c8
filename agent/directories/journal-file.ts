/** Stores the write journal, which records which services have written to which directories on this node, as a file. */
import { access, constants, link, readdir, readFile, rename, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { syncFolder, toFileError, isMissingFile } from '../../lib/files.js';
import type { JournalStorage } from './write-journal.js';

const JOURNAL_FILE_NAME = 'swarm-writes.json';
const DAMAGED_PREFIX = `${JOURNAL_FILE_NAME}.damaged-`;

/**
 * Keeps the journal in the engine's data folder, so that it lasts as long as the volumes, even if the node's state is
 * lost. `stateDir` is the fallback for a daemon that cannot write to that folder.
 */
export function createJournalFile(engineFolder: string, stateDir: string): JournalStorage {
  const findFolder = async (): Promise<string> => {
    const [accessResult] = await Promise.allSettled([access(engineFolder, constants.W_OK)]);
    return accessResult.status === 'fulfilled' ? engineFolder : stateDir;
  };
  const findPath = async (): Promise<string> => join(await findFolder(), JOURNAL_FILE_NAME);
  return {
    read: async () => {
      const path = await findPath();
      return readFile(path, 'utf8').catch((cause: unknown) => {
        const error = toFileError('FILE_UNREADABLE', path, cause);
        if (isMissingFile(error)) return undefined;
        throw error;
      });
    },
    write: async (text) => {
      const path = await findPath();
      try {
        await writeFile(`${path}.new`, text, { flush: true, mode: 0o600 });
        await rename(`${path}.new`, path);
        await syncFolder(dirname(path));
      } catch (error) {
        throw toFileError('FILE_UNWRITABLE', path, error);
      }
    },
    // A link needs no space and no readable file, and leaves the journal in place until it is written again.
    keepDamaged: async (time) => {
      const path = await findPath();
      await link(path, join(dirname(path), DAMAGED_PREFIX + Math.floor(time))).catch((cause: unknown) => {
        const error = toFileError('FILE_UNWRITABLE', path, cause);
        if (!isMissingFile(error)) throw error;
      });
    },
    listDamaged: async () => {
      const folder = await findFolder();
      const names = await readdir(folder);
      return names.filter((name) => name.startsWith(DAMAGED_PREFIX)).map((name) => join(folder, name));
    },
  };
}
