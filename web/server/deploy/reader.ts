/**
 * Parses stack files that a user has uploaded to the web UI. That happens in a child process, with time and memory
 * limits: parsing is one long synchronous step, and a few lines of aliases, includes or variables can expand to
 * gigabytes. The server may be a manager, which must neither block on that nor run out of memory. In the names of
 * limits and error codes, "page" means the web UI.
 */
import { fork, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import type { Clock, Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { Mutex } from '../../../lib/mutex.js';
import { raceWithAbort } from '../../../lib/timeout.js';
import { STATIC_FOLDER } from '../static-folder.js';
import type { UploadReadResult, UploadToRead } from './read-upload.js';
import type { ReaderResponse } from './main.js';

/** scripts/bundle.ts puts the program at the same relative path. */
const PARSER_PROGRAM = join(STATIC_FOLDER, '../server/deploy/main.js');

/** A parser exits after this time without an upload. */
const IDLE_MS: Millis = 40_000;

interface ParserLimits {
  ms: Millis;
  mib: number;
}
const DEFAULT_LIMITS: ParserLimits = { ms: limits.page_reading_ms, mib: limits.page_reading_mib };

/** Only one upload is parsed at a time, so that all tabs together use at most one CPU. */
const mutex = new Mutex();

/** A start costs several times as much as a parse, and an editor's checks, its plan and its deploy follow each other. */
let idleParser: { child: ChildProcess; mib: number; since: Millis } | undefined;

/**
 * Throws PAGE_STACK_TOO_LARGE if a limit is exceeded, and PAGE_FILES_UNREAD if the child process fails otherwise.
 * Aborting `signal` kills the child process.
 */
export const readUploadIsolated = (
  upload: UploadToRead,
  clock: Clock,
  signal: AbortSignal,
  parserLimits = DEFAULT_LIMITS,
): Promise<UploadReadResult> => mutex.run(() => runParser(upload, clock, signal, parserLimits));

async function runParser(
  upload: UploadToRead,
  clock: Clock,
  signal: AbortSignal,
  { ms, mib }: ParserLimits,
): Promise<UploadReadResult> {
  signal.throwIfAborted();
  const child = takeParser(clock, mib);
  const createTooLargeError = (requirement: string): Error =>
    swarmError('PAGE_STACK_TOO_LARGE', { why: `reading its files takes ${requirement}` });
  const { promise, resolve, reject } = Promise.withResolvers<ReaderResponse>();
  // Node.js aborts when its heap is full.
  const onClose = (code: number | null, killedBy: NodeJS.Signals | null): void =>
    killedBy === 'SIGABRT'
      ? reject(createTooLargeError(`more than ${mib} MiB of memory`))
      : resolve(`the process that parses them exited with ${killedBy ?? String(code)}`);
  const cancelTimer = clock.after(ms, () => reject(createTooLargeError(`more than ${ms / 1_000} seconds`)));
  child.on('message', resolve).on('error', reject).on('close', onClose);
  // Ignore send errors. If the child exits before it has the whole upload, the `close` handler reports that.
  child.send(upload, () => undefined);
  try {
    const response = await raceWithAbort(promise, signal);
    if (typeof response === 'string') throw swarmError('PAGE_FILES_UNREAD', { why: response });
    child.off('message', resolve).off('error', reject).off('close', onClose).unref();
    child.channel?.unref();
    idleParser = { child, mib, since: clock.monotonic() };
    return response;
  } catch (error) {
    child.kill('SIGKILL');
    throw error;
  } finally {
    cancelTimer();
  }
}

/** An idle process exits by itself, so one that is close to that gets no more work. */
function takeParser(clock: Clock, mib: number): ChildProcess {
  const idle = idleParser;
  idleParser = undefined;
  if (idle?.child.connected && idle.mib === mib && clock.monotonic() - idle.since < IDLE_MS / 2) {
    idle.child.ref();
    idle.child.channel?.ref();
    return idle.child;
  }
  idle?.child.kill('SIGKILL');
  return fork(PARSER_PROGRAM, [String(IDLE_MS)], {
    cwd: '/',
    env: {},
    execArgv: [`--max-old-space-size=${mib}`],
    serialization: 'advanced',
    stdio: 'ignore',
  });
}
