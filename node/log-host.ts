/** The file system access that the agent needs to keep its tasks' log lines in a database on this node. */
import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { LogHost } from '../agent/kept-logs/kept-logs.js';
import { SealedDb, NO_ENCRYPTION, type SealedDbOptions } from '../lib/history/sealed-db.js';
import { trySystemCall } from '../lib/system-errors.js';
import { getLogsFolder } from './state/directory.js';

/** Enough for a log's first line with its timestamp. */
const FINGERPRINT_BYTES = 4096;

/**
 * `SealedDb` can encrypt, but these lines are not encrypted: a worker has no key, and the engine has the same lines on
 * its disk as plain text.
 */
export function createLogHost(
  stateDir: string,
  options: Pick<SealedDbOptions, 'clock' | 'log' | 'freeBytes'>,
): LogHost {
  return {
    openDb: (onLost) => new SealedDb({ ...options, dir: getLogsFolder(stateDir), cipher: NO_ENCRYPTION, onLost }),
    getSize: (path) => tryRead(() => statSync(path).size),
    readFingerprint: (path) => tryRead(() => readFingerprint(path)),
    // The program of the worker thread that searches logs. The path goes through "..", so that it also resolves in the
    // bundled build.
    patternProgram: pathToFileURL(join(import.meta.dirname, '../node/pattern-thread.js')),
  };
}

const tryRead = <Result>(read: () => Result): Result | undefined => trySystemCall(read, () => undefined);

/**
 * Identifies a log file by its inode and first bytes. Undefined for an empty file, which cannot be told from the file
 * that replaces it at a log rotation.
 */
function readFingerprint(path: string): string | undefined {
  const file = openSync(path, 'r');
  try {
    const bytes = Buffer.alloc(FINGERPRINT_BYTES);
    const length = readSync(file, bytes);
    return length > 0 ? `${fstatSync(file).ino} ${bytes.toString('latin1', 0, length)}` : undefined;
  } finally {
    closeSync(file);
  }
}
