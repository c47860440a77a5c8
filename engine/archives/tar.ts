/** Runs the host's tar, which preserves links, modes and times. */
import { spawn } from 'node:child_process';
import { getPriority } from 'node:os';
import { PassThrough, Readable, type Writable } from 'node:stream';
import type { Clock } from '../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { withDefaultOomScore } from '../../lib/oom-score.js';
import { pipeBuffered } from '../../lib/buffered-pipe.js';

export interface RunningTar {
  stdin: Writable;
  stdout: Readable;
  /** Rejects with TAR_FAILED and tar's message. */
  done: Promise<void>;
}

/**
 * Makes GNU tar use large blocks, since its default of 10 KiB takes more than twice as long. Also makes it read past
 * the end-of-archive marker, since exiting there would break the pipe if more bytes follow. Other implementations of
 * tar ignore TAR_OPTIONS.
 */
const ENVIRONMENT = ['TAR_OPTIONS=--blocking-factor=256 --ignore-zeros', 'LC_ALL=C.UTF-8'];
/** Exit code of GNU tar if files changed while they were read. */
const EXIT_FILES_CHANGED = 1;
/** Errors after which tar is killed. GNU tar would continue with the next file, which would fail too. */
const FATAL_ERROR = /: (No space left on device|Disk quota exceeded|Read-only file system|Input\/output error)$/m;
/** How much of tar's stderr is kept. There may be a message for every file. */
const STDERR_CHARS_MAX = 10_000;
/** GNU tar's message about a file that was written only in part. It is treated as a full disk. */
const PARTIAL_WRITE = /: Wrote only \d+ of \d+ bytes$/gm;

/** Starts tar. With `mayChange`, files that change while they are read do not count as a failure. */
export function runTar(args: readonly string[], { mayChange = false } = {}): RunningTar {
  // tar may be busy for hours, so it must not inherit swarmd's raised priority.
  const nice = getPriority() < 0 ? ['nice', '-n', String(-getPriority())] : [];
  const [program, ...parts] = withDefaultOomScore(['env', ...ENVIRONMENT, ...nice, 'tar', ...args]);
  const child = spawn(program, parts, { stdio: 'pipe' });
  if (child.pid === undefined) {
    // The spawn failed. If this process is out of file descriptors, the child has no streams either.
    const done = new Promise<void>((_, reject) => {
      child.on('error', (error) => reject(swarmError('TAR_FAILED', { detail: getErrorMessage(error) })));
    });
    return { stdin: new PassThrough().resume(), stdout: Readable.from([]), done };
  }
  let stderr = '';
  let wasKilled = false;
  child.stderr.setEncoding('utf8').on('data', (parts: string) => {
    const normalized = parts.replace(PARTIAL_WRITE, ': No space left on device');
    const isFatal = FATAL_ERROR.test(normalized);
    if (isFatal || stderr.length < STDERR_CHARS_MAX) stderr += normalized;
    wasKilled ||= isFatal;
    if (isFatal) child.kill();
  });
  const done = new Promise<void>((resolve, reject) => {
    const fail = (detail: string): void => reject(swarmError('TAR_FAILED', { detail }));
    child.on('error', (error) => fail(getErrorMessage(error)));
    child.on('close', (code) => {
      const isSuccess = code === 0 || (mayChange && code === EXIT_FILES_CHANGED);
      if (isSuccess && !wasKilled) resolve();
      else fail(findFailureReason(stderr));
    });
  });
  return { stdin: child.stdin, stdout: child.stdout, done };
}

/** Returns the error that ended tar, or else the first one, which usually caused the others. */
function findFailureReason(stderr: string): string {
  const lines = stderr.split('\n').map((line) => line.replace(/^tar: /, '').trim());
  return lines.find((line) => FATAL_ERROR.test(line)) ?? lines.find((line) => line !== '') ?? 'it was stopped';
}

/** Sends an archive to tar. Resolves with the archive's size. */
export async function pipeIntoTar(
  { stdin, stdout, done }: RunningTar,
  archive: Readable,
  clock: Clock,
): Promise<number> {
  stdout.resume();
  const written = pipeBuffered(archive, stdin, clock);
  // If tar has failed, its own error is more useful than that of the closed pipe.
  const [bytes] = await Promise.all([
    written.catch((error: unknown) => done.then(() => Promise.reject(error as Error))),
    done,
  ]);
  return bytes;
}
