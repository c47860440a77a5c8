/** Stores the write journal, which records which services have written to which directories on this node, as a file. */
import { access, constants, open, readFile, rename, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { toFileError, isMissingFile } from '../../lib/files.js';
import type { JournalStorage } from './write-journal.js';

const JOURNAL_FILE_NAME = 'swarm-writes.json';

/**
 * Keeps the journal in the engine's data folder, so that it lasts as long as the volumes, even if the node's state is
 * lost. `stateDir` is the fallback for a daemon that cannot write to that folder.
 */
export function createJournalFile(engineFolder: string, stateDir: string): JournalStorage {
  const findPath = async (): Promise<string> => {
    const [accessResult] = await Promise.allSettled([access(engineFolder, constants.W_OK)]);
    return join(accessResult.status === 'fulfilled' ? engineFolder : stateDir, JOURNAL_FILE_NAME);
  };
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
        const folder = await open(dirname(path));
        await folder.sync().finally(() => folder.close());
      } catch (error) {
        throw toFileError('FILE_UNWRITABLE', path, error);
      }
    },
  };
}
