import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { counters } from './counters.js';
import { withoutExtraRoots } from './extra-roots.js';
import { NO_DOWNLOADS } from './no-downloads.js';
import { backingOff, steady, type Pace } from './pace.js';
import { patiently, Wait } from './patience.js';
import { waitsBelow } from './processes.js';

export interface Result {
  code: number;
  stdout: string;
  stderr: string;
}

export interface RunOptions {
  input?: string | Uint8Array | undefined;
  env?: Record<string, string> | undefined;
  cwd?: string | undefined;
}

/** A command that failed, with its output. */
export class CommandFailure extends Error {
  override readonly name = 'CommandFailure';
  readonly result: Result;

  constructor(argv: readonly string[], result: Result) {
    super(`${argv.join(' ')}: exit code ${result.code}\n${result.stderr.trim() || result.stdout.trim()}`);
    this.result = result;
  }
}

/** The path for commands. It includes the folders for administration, which not every root shell has in its PATH. */
export const PATH = `${process.env['PATH'] ?? '/usr/local/bin:/usr/bin:/bin'}:/usr/sbin:/sbin`;

/** Quotes a text, such as a path with blanks, so that a shell reads it as one word. */
export const shellWord = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;

/** Starts a command with pipes to its input and outputs. */
export function start(argv: readonly string[], options: SpawnOptions = {}): ChildProcess {
  const [command = '', ...args] = argv;
  counters.spawns++;
  return spawn(command, args, {
    stdio: 'pipe',
    ...options,
    env: { ...withoutExtraRoots(process.env), PATH, ...NO_DOWNLOADS, ...options.env },
  });
}

/**
 * Runs a command to its end and ignores the exit code. Rejects only if the command cannot be started, or hangs. In the
 * latter case, it is killed.
 */
export function run(argv: readonly string[], options: RunOptions = {}): Promise<Result> {
  return new Promise((resolve, reject) => {
    const child = start(argv, { env: options.env, cwd: options.cwd });
    const wait = new Wait(argv.join(' '), (error) => {
      const waits = child.pid === undefined ? [] : waitsBelow(child.pid);
      child.kill('SIGKILL');
      reject(new Error([error.message, ...waits, 'its output:', output.stdout + output.stderr].join('\n')));
    });
    const output = { stdout: '', stderr: '' };
    for (const name of ['stdout', 'stderr'] as const) {
      child[name]?.setEncoding('utf8').on('data', (text: string) => {
        output[name] += text;
        for (const line of text.split('\n')) wait.hear(line);
      });
    }
    child.once('error', (error) => {
      wait.end();
      reject(new Error(`${argv.join(' ')}: ${error.message}`));
    });
    child.once('close', (code, signal) => {
      wait.end();
      resolve({ code: code ?? 128, ...output, stderr: signal ? `${output.stderr}ended by ${signal}` : output.stderr });
    });
    // A command that does not read its input closes the pipe. Its exit code shows whether that was a problem.
    child.stdin?.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EPIPE') reject(error);
    });
    child.stdin?.end(options.input);
  });
}

/** Runs a command, which must succeed. Returns its standard output. */
export async function must(argv: readonly string[], options: RunOptions = {}): Promise<string> {
  const result = await run(argv, options);
  if (result.code !== 0) throw new CommandFailure(argv, result);
  return result.stdout;
}

export const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Rejects with `what` if the wait hangs. `everyMs`: the shortest pause between two checks. */
type Poll = (
  what: string,
  condition: () => boolean | Promise<boolean>,
  options?: { everyMs?: number },
) => Promise<void>;

function pollAt(pace: Pace): Poll {
  return async (what, condition, { everyMs = 20 } = {}) => {
    const begin = performance.now();
    let isOver = false;
    const check = async (): Promise<void> => {
      while (!isOver) {
        const since = performance.now();
        const { spawns } = counters;
        const holds = await condition();
        if (counters.spawns > spawns) counters.polls++;
        if (holds) return;
        const now = performance.now();
        await pause(Math.max(everyMs, pace(now - since, now - begin)));
      }
    };
    await patiently(what, check()).finally(() => (isOver = true));
  };
}

/** Polls for a lasting state that has no event, such as an open socket. With its backoff, it may be seconds late. */
export const until = pollAt(backingOff);

/** Polls without a backoff, which costs up to half a core: for a state that soon passes, or a wait that is timed. */
export const asSoonAs = pollAt(steady);
