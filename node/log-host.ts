/** Where a node keeps the lines of its tasks. */
import { statSync } from 'node:fs';
import type { LogHost } from '../agent/kept-logs/kept-logs.js';
import { SealedDb, UNSEALED, type SealedDbOptions } from '../lib/history/sealed-db.js';
import { trySystemCall } from '../lib/system-errors.js';
import { logsFolder } from './state/directory.js';

/** The lines are not sealed: a worker has no key, and the engine has the same lines on its disk as plain text. */
export function logHost(stateDir: string, options: Pick<SealedDbOptions, 'clock' | 'log' | 'freeBytes'>): LogHost {
  return {
    openDb: (onLost) => new SealedDb({ ...options, dir: logsFolder(stateDir), cipher: UNSEALED, onLost }),
    sizeOf: (path) =>
      trySystemCall(
        () => statSync(path).size,
        () => undefined,
      ),
    patternProgram: new URL('../node/pattern-thread.js', import.meta.url), // by way of "..", for the bundle's chunks
  };
}
