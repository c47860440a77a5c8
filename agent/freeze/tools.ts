/** Runs the host's programs that list and copy files. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { pauseBulkWork } from '../../lib/bulk-throttle.js';
import { getErrorMessage, SwarmError, swarmError } from '../../lib/errors.js';
import { setOomScore } from '../../lib/oom-score.js';
import { ToolMessages } from './tool-messages.js';

export interface PassOptions {
  /** Whether the writers run. Files may then change or vanish, and the work yields the processor to other programs. */
  isLive: boolean;
  signal: AbortSignal;
}

export interface ToolOptions extends PassOptions {
  cwd: string;
  input?: Iterable<Buffer> | AsyncIterable<Buffer>;
}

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
  const messages = new ToolMessages(isLive);
  createInterface(child.stderr).on('line', (line) => messages.add(line));
  const fed = Promise.allSettled([pipeline(Readable.from(input), child.stdin)]);
  try {
    for await (const chunk of child.stdout as AsyncIterable<Buffer>) {
      yield chunk;
      if (isLive) await pauseBulkWork();
    }
    const [, [feeding]] = await Promise.all([closed, fed]);
    signal.throwIfAborted();
    // If the program that writes the input has failed, this one only complains about the consequence.
    if (feeding.status === 'rejected' && feeding.reason instanceof SwarmError) throw feeding.reason;
    const detail = messages.explainFailure(command[0], child);
    if (detail !== undefined) throw swarmError('FREEZE_COPY_FAILED', { detail });
    if (feeding.status === 'rejected') throw feeding.reason;
  } finally {
    signal.removeEventListener('abort', kill);
    kill();
    await closed;
  }
}

export async function runTool(command: readonly [string, ...string[]], options: ToolOptions): Promise<void> {
  for await (const _ of streamTool(command, options));
}
