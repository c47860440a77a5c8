/** Runs the host's tar, which preserves links, modes and times. */
import { spawn } from 'node:child_process';
import { getPriority } from 'node:os';
import { PassThrough, Readable, type Writable } from 'node:stream';
import type { Clock } from '../../lib/clock.js';
import { messageOf, swarmError } from '../../lib/errors.js';
import { resetOomScore } from '../../lib/oom-score.js';
import { bufferedPipe } from '../../lib/buffered-pipe.js';

export interface RunningTar {
  stdin: Writable;
  stdout: Readable;
  /** Rejects with TAR_FAILED and tar's message. */
  done: Promise<void>;
}

/**
 * By default, GNU tar reads and writes 10 KiB at a time, which takes more than twice as long. It also exits at the
 * end-of-archive marker, which breaks the pipe if more bytes follow. Other implementations of tar ignore TAR_OPTIONS.
 */
const ENVIRONMENT = ['TAR_OPTIONS=--blocking-factor=256 --ignore-zeros', 'LC_ALL=C.UTF-8'];
/** Exit code of GNU tar if files changed while they were read. */
const CHANGED = 1;
/** Errors after which tar is killed. GNU tar would continue with the next file, which would fail too. */
const HOPELESS = /: (No space left on device|Disk quota exceeded|Read-only file system|Input\/output error)$/m;
/** How much of tar's stderr is kept. There may be a message for every file. */
const SAID_MAX = 10_000;
/** Message about a file that was written only in part. */
const PARTLY = /: Wrote only \d+ of \d+ bytes$/gm;

/** Starts tar. With `mayChange`, files that change while they are read do not count as a failure. */
export function runTar(args: readonly string[], { mayChange = false } = {}): RunningTar {
  // tar may be busy for hours, so it must not inherit swarmd's raised priority.
  const nice = getPriority() < 0 ? ['nice', '-n', String(-getPriority())] : [];
  const [program, ...words] = resetOomScore(['env', ...ENVIRONMENT, ...nice, 'tar', ...args]);
  const child = spawn(program, words, { stdio: 'pipe' });
  if (child.pid === undefined) {
    // The spawn failed. If this process is out of file descriptors, the child has no streams either.
    const done = new Promise<void>((_, reject) => {
      child.on('error', (error) => reject(swarmError('TAR_FAILED', { detail: messageOf(error) })));
    });
    return { stdin: new PassThrough().resume(), stdout: Readable.from([]), done };
  }
  let said = '';
  let isStopped = false;
  child.stderr.setEncoding('utf8').on('data', (words: string) => {
    const now = words.replace(PARTLY, ': No space left on device');
    const isHopeless = HOPELESS.test(now);
    if (isHopeless || said.length < SAID_MAX) said += now;
    isStopped ||= isHopeless;
    if (isHopeless) child.kill();
  });
  const done = new Promise<void>((resolve, reject) => {
    const fail = (detail: string): void => reject(swarmError('TAR_FAILED', { detail }));
    child.on('error', (error) => fail(messageOf(error)));
    child.on('close', (code) => {
      const isDone = code === 0 || (mayChange && code === CHANGED);
      if (isDone && !isStopped) resolve();
      else fail(reasonIn(said));
    });
  });
  return { stdin: child.stdin, stdout: child.stdout, done };
}

/** Returns the error that ended tar, or else the first one, which usually caused the others. */
function reasonIn(words: string): string {
  const lines = words.split('\n').map((line) => line.replace(/^tar: /, '').trim());
  return lines.find((line) => HOPELESS.test(line)) ?? lines.find((line) => line !== '') ?? 'it was stopped';
}

/** Sends an archive to tar. Resolves with the archive's size. */
export async function pipeInto({ stdin, stdout, done }: RunningTar, archive: Readable, clock: Clock): Promise<number> {
  stdout.resume();
  const written = bufferedPipe(archive, stdin, clock);
  // If tar has failed, its own error is more useful than that of the closed pipe.
  const [bytes] = await Promise.all([
    written.catch((error: unknown) => done.then(() => Promise.reject(error as Error))),
    done,
  ]);
  return bytes;
}
