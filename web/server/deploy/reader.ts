/**
 * Parses stack files that a user has uploaded to the web UI. That happens in a child process, with time and memory
 * limits: parsing is one long synchronous step, and a few lines of aliases, includes or variables can expand to
 * gigabytes. The server may be a manager, which must neither block on that nor run out of memory. In the names of
 * limits and error codes, "page" means the web UI.
 */
import { fork } from 'node:child_process';
import { join } from 'node:path';
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { Mutex } from '../../../lib/mutex.js';
import { STATIC_FOLDER } from '../static-folder.js';
import type { UploadReadResult, UploadToRead } from './read-upload.js';
import type { ReaderResponse } from './main.js';

/** scripts/bundle.ts puts the program at the same relative path. */
const PARSER_PROGRAM = join(STATIC_FOLDER, '../server/deploy/main.js');

interface ParserLimits {
  ms: Millis;
  mib: number;
}
const DEFAULT_LIMITS: ParserLimits = { ms: limits.page_reading_ms, mib: limits.page_reading_mib };

/** Only one child process runs at a time, so that all tabs together use at most one CPU. */
const mutex = new Mutex();

/**
 * Throws PAGE_STACK_TOO_LARGE if a limit is exceeded, and PAGE_FILES_UNREAD if the child process fails otherwise.
 * Aborting `signal` kills the child process.
 */
export const readUploadIsolated = (
  upload: UploadToRead,
  clock: Clock,
  signal: AbortSignal,
  parserLimits = DEFAULT_LIMITS,
): Promise<UploadReadResult> => mutex.run(() => runParserProcess(upload, clock, signal, parserLimits));

async function runParserProcess(
  upload: UploadToRead,
  clock: Clock,
  signal: AbortSignal,
  { ms, mib }: ParserLimits,
): Promise<UploadReadResult> {
  signal.throwIfAborted();
  const child = fork(PARSER_PROGRAM, {
    cwd: '/',
    env: {},
    execArgv: [`--max-old-space-size=${mib}`],
    serialization: 'advanced',
    stdio: 'ignore',
    signal,
    killSignal: 'SIGKILL',
  });
  const createTooLargeError = (requirement: string): Error =>
    swarmError('PAGE_STACK_TOO_LARGE', { why: `reading its files takes ${requirement}` });
  let cancelTimer: Cancel | undefined;
  try {
    const response = await new Promise<ReaderResponse>((resolve, reject) => {
      cancelTimer = clock.after(ms, () => reject(createTooLargeError(`more than ${ms / 1_000} seconds`)));
      child.on('message', resolve).on('error', reject);
      // Node.js aborts when its heap is full.
      child.on('close', (code, killedBy) =>
        killedBy === 'SIGABRT'
          ? reject(createTooLargeError(`more than ${mib} MiB of memory`))
          : resolve(`the process that parses them exited with ${killedBy ?? String(code)}`),
      );
      // Ignore send errors. If the child exits before it has the whole upload, the `close` handler reports that.
      child.send(upload, () => undefined);
    });
    if (typeof response === 'string') throw swarmError('PAGE_FILES_UNREAD', { why: response });
    return response;
  } finally {
    cancelTimer?.();
    child.kill('SIGKILL');
  }
}
