/** Runs git, ssh and the `swarm` command for the leader, with nothing of the daemon's environment or priority. */
import { spawn } from 'node:child_process';
import { hostname } from 'node:os';
import { adviseTool, readPackaging, type Tool } from '../../host/distributions.js';
import type { Clock, Millis } from '../../lib/clock.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { withDefaultOomScore } from '../../lib/oom-score.js';
import { trySystemCall } from '../../lib/system-errors.js';
import { keepLastBytes } from '../../lib/truncate.js';

export interface ProgramHost {
  clock: Clock;
  /** The value of PATH. */
  path: string;
}

export interface ProgramOptions {
  cwd: string;
  env?: Readonly<Record<string, string>>;
  input?: string;
  /** The kernel ends a process that writes a larger file. */
  fileBytesMax?: number;
  /** The program is ended when it prints more than this to stdout. Default: 1 MiB. */
  outputBytesMax?: number;
  /** Called with each piece that the program prints to stderr. */
  onStderr?: (text: string) => void;
  timeout: Millis;
  signal: AbortSignal;
}

export interface LimitedProgramResult {
  /** Undefined if a signal has ended the program. */
  code: number | undefined;
  /** The limit for which the program was ended, if any. */
  exceeded: 'time' | 'output' | undefined;
  stdout: string;
  /** Only its end. */
  stderr: string;
}

/** The shell's exit code for a program that it cannot find. */
export const NOT_FOUND_CODE = 127;
const BLOCK_BYTES = 512;
/**
 * The daemon's umask would make the files of a checkout unreadable for the users of containers. `$1` is the limit on
 * the size of files, in blocks, or "".
 */
const LAUNCHER = 'umask 022; ulimit -c 0; [ -z "$1" ] || ulimit -f "$1"; shift; exec nice -n 20 "$@"';

/** Rejects with the reason of `signal`, after the program and its children have been killed. */
export function runProgram(
  host: ProgramHost,
  argv: readonly string[],
  options: ProgramOptions,
): Promise<LimitedProgramResult> {
  const { cwd, env, input, fileBytesMax, outputBytesMax = 1024 * 1024, timeout, signal } = options;
  const blocks = fileBytesMax === undefined ? '' : String(Math.ceil(fileBytesMax / BLOCK_BYTES));
  const [program, ...args] = withDefaultOomScore(['sh', '-c', LAUNCHER, 'sh', blocks, ...argv]);
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const child = spawn(program, args, { cwd, env: { PATH: host.path, LC_ALL: 'C', ...env }, detached: true });
    const killAll = (): void =>
      trySystemCall(
        () => void (child.pid !== undefined && process.kill(-child.pid, 'SIGKILL')),
        () => undefined, // all of them have ended
      );
    const result: LimitedProgramResult = { code: undefined, exceeded: undefined, stdout: '', stderr: '' };
    const exceed = (limit: LimitedProgramResult['exceeded']): void => {
      result.exceeded ??= limit;
      killAll();
    };
    const cancelTimer = host.clock.after(timeout, () => exceed('time'));
    signal.addEventListener('abort', killAll);
    const finish = (error?: Error): void => {
      cancelTimer();
      signal.removeEventListener('abort', killAll);
      if (signal.aborted) reject(signal.reason as Error);
      else if (error) reject(error);
      else resolve(result);
    };
    child.once('error', finish);
    // Its children would otherwise keep the pipes open.
    child.once('exit', killAll);
    child.once('close', (code) => {
      result.code = code ?? undefined;
      finish();
    });
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      if (result.stdout.length + text.length > outputBytesMax) exceed('output');
      else result.stdout += text;
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      options.onStderr?.(text);
      result.stderr = keepLastBytes(result.stderr + text, limits.follow_log_bytes_max);
    });
    child.stdin.on('error', () => undefined).end(input); // it may exit without reading
  });
}

export const createMissingProgramError = (program: string, tool: Tool): SwarmError =>
  swarmError('GIT_PROGRAM_MISSING', { program, host: hostname(), fix: adviseTool(readPackaging(), tool) });

/** Returns why a program has failed, in one line. */
export function describeFailure({ exceeded, stderr, code }: LimitedProgramResult): string {
  if (exceeded === 'time') return 'the server has not answered in time';
  const lines = stderr.split(/[\r\n]+/).map((line) => line.replace(/[\p{Cc}\s]+/gu, ' ').trim());
  return lines.filter(Boolean).slice(0, 2).join(' ').replace(/\.$/, '').slice(0, 300) || `exit code ${code ?? 'none'}`;
}
