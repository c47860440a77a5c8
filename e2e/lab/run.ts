import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { withoutExtraRoots } from './extra-roots.js';
import { NO_DOWNLOADS } from './no-downloads.js';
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

/**
 * Polls for a condition without an event, such as the end of a process or an open socket. The default interval is 20
 * ms. If a check takes longer than that, the pause after it is as long as the check, so that checks use at most half of
 * a processor. Rejects with `what` if it hangs.
 */
export async function until(
  what: string,
  condition: () => boolean | Promise<boolean>,
  { everyMs = 20 } = {},
): Promise<void> {
  let given = false;
  const looking = async (): Promise<void> => {
    while (!given) {
      const since = performance.now();
      if (await condition()) return;
      await pause(Math.max(everyMs, performance.now() - since));
    }
  };
  await patiently(what, looking()).finally(() => (given = true));
}
