/** The file system access that the agent needs to store its tasks' log lines. */
import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { LogHost } from '../agent/kept-logs/kept-logs.js';
import { SealedDb, UNSEALED, type SealedDbOptions } from '../lib/history/sealed-db.js';
import { trySystemCall } from '../lib/system-errors.js';
import { logsFolder } from './state/directory.js';

/** Enough for a log's first line with its timestamp. */
const START_BYTES = 4096;

/** The lines are not encrypted: a worker has no key, and the engine has the same lines on its disk as plain text. */
export function logHost(stateDir: string, options: Pick<SealedDbOptions, 'clock' | 'log' | 'freeBytes'>): LogHost {
  return {
    openDb: (onLost) => new SealedDb({ ...options, dir: logsFolder(stateDir), cipher: UNSEALED, onLost }),
    sizeOf: (path) => ifReadable(() => statSync(path).size),
    startOf: (path) => ifReadable(() => startOf(path)),
    // The path goes through "..", so that it also resolves from the chunks of the bundle.
    patternProgram: pathToFileURL(join(import.meta.dirname, '../node/pattern-thread.js')),
  };
}

const ifReadable = <Result>(read: () => Result): Result | undefined => trySystemCall(read, () => undefined);

/**
 * Identifies a log file by its inode and first bytes. Undefined for an empty file, which cannot be told from its
 * successor.
 */
function startOf(path: string): string | undefined {
  const file = openSync(path, 'r');
  try {
    const bytes = Buffer.alloc(START_BYTES);
    const length = readSync(file, bytes);
    return length > 0 ? `${fstatSync(file).ino} ${bytes.toString('latin1', 0, length)}` : undefined;
  } finally {
    closeSync(file);
  }
}
