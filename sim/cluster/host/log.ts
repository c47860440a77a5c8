import { createLog, type Log } from '../../../lib/log.js';
import type { Surroundings } from '../surroundings.js';
import type { Process } from './process.js';

interface Line {
  level: number;
  time: string;
  msg: string;
  /** Set for a thrown error. One with a code was foreseen. */
  err?: string | { stack: string; code?: string };
}

/** The log of a daemon. An error that the product did not foresee fails the seed, even if it is only logged. */
export function daemonLog(name: string, process: Process, { trace, onFatal, showsLogs }: Surroundings): Log {
  const write = (text: string): void => {
    if (!process.isAlive) return;
    const { level: _level, time: _time, msg, ...fields } = JSON.parse(text) as Line;
    if (typeof fields.err === 'object' && !fields.err.code) onFatal(name, `${msg}: ${fields.err.stack}`);
    if (showsLogs) trace(`  ${name}: ${msg} ${JSON.stringify(fields)}`);
  };
  return createLog(showsLogs ? 'info' : 'error', { write });
}
