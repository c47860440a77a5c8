/** Runs the host's programs that list and copy files. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { pauseBulkWork } from '../../lib/bulk-throttle.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { setOomScore } from '../../lib/oom-score.js';

export interface PassOptions {
  /** Whether the writers run. Files may then change or vanish, and the work yields the processor to other programs. */
  isLive: boolean;
  signal: AbortSignal;
}

export interface ToolOptions extends PassOptions {
  cwd: string;
  input?: Iterable<Buffer> | AsyncIterable<Buffer>;
}

/** What find, tar and cp say about a file that a writer has changed under them. The next pass sees that change. */
const CHANGED_FILE_MESSAGE = new RegExp(
  [
    ': (No such file or directory|Not a directory|Too many levels of symbolic links)$',
    ': (file changed as we read it|File removed before we read it|File shrank by \\d+ bytes; padding with zeros)$',
    ': Exiting with failure status due to previous errors$',
    ', as it was replaced while being copied$',
  ].join('|'),
);

/** Yields the program's output, and ends when the program has. Throws FREEZE_COPY_FAILED. */
export async function* streamTool(
  command: readonly [string, ...string[]],
  { cwd, input = [], isLive, signal }: ToolOptions,
): AsyncGenerator<Buffer> {
  signal.throwIfAborted();
  // No shell may run here: a safe mount belongs to no namespace, so getcwd(3) fails in it.
  const child = spawn('env', ['-u', 'TAR_OPTIONS', 'LC_ALL=C', ...command], { cwd });
  if (child.pid !== undefined) setOomScore(child.pid, 0);
  await once(child, 'spawn').catch((cause: unknown) => {
    throw swarmError('FREEZE_COPY_FAILED', { detail: getErrorMessage(cause) }, { cause });
  });
  const closed = once(child, 'close');
  const kill = (): void => void child.kill('SIGKILL');
  signal.addEventListener('abort', kill);
  let failure: string | undefined;
  let hasMetChanges = false;
  createInterface(child.stderr).on('line', (line) => {
    if (isLive && CHANGED_FILE_MESSAGE.test(line)) return void (hasMetChanges = true);
    failure ??= line;
    kill();
  });
  const fed = Promise.allSettled([pipeline(Readable.from(input), child.stdin)]);
  try {
    for await (const chunk of child.stdout as AsyncIterable<Buffer>) {
      yield chunk;
      if (isLive) await pauseBulkWork();
    }
    const [, [feeding]] = await Promise.all([closed, fed]);
    signal.throwIfAborted();
    if (failure !== undefined) throw swarmError('FREEZE_COPY_FAILED', { detail: failure });
    if (feeding.status === 'rejected') throw feeding.reason;
    if (child.exitCode === null || (child.exitCode !== 0 && !hasMetChanges))
      throw swarmError('FREEZE_COPY_FAILED', {
        detail: `${command[0]} has ended with ${child.exitCode ?? child.signalCode}`,
      });
  } finally {
    signal.removeEventListener('abort', kill);
    kill();
    await closed;
  }
}

export async function runTool(command: readonly [string, ...string[]], options: ToolOptions): Promise<void> {
  for await (const _ of streamTool(command, options));
}
