import { pino } from 'pino';
import { limits } from './limits.js';

/** The interface for all logging. It is pino's, so that a child logger can be bound to a component and its ids. */
export type Log = pino.Logger;

export const LOG_LEVELS = ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

export function createLog(level: LogLevel, destination?: pino.DestinationStream): Log {
  const options = { level, base: null, timestamp: pino.stdTimeFunctions.isoTime };
  return pino(options, destination ?? createFileDestination(2));
}

/**
 * Writes synchronously to an open file. A failed write does not stop the program, since the log is often on the disk
 * that is full, or its reader may have exited. The lines are buffered, up to a limit, and are written with the next
 * successful write.
 */
export function createFileDestination(fd: number): pino.DestinationStream {
  const file = pino.destination({ fd, sync: true, maxLength: limits.log_pending_bytes_max });
  file.on('error', () => {
    // There is no place to report the error, and the lines stay buffered.
  });
  return file;
}

/** For tests that do not check logs. */
export const silentLog: Log = pino({ level: 'silent' });
