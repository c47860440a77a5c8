/** Runs git, ssh and the `swarm` command for the leader, with nothing of the daemon's environment or priority. */
import { spawn } from 'node:child_process';
import { hostname } from 'node:os';
import { resolve as resolvePath } from 'node:path';
import { adviseTool, readPackaging, type Tool } from '../../host/distributions.js';
import type { Clock, Millis } from '../../lib/clock.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { withDefaultOomScore } from '../../lib/oom-score.js';
import { trySystemCall } from '../../lib/system-errors.js';
import { keepLastBytes } from '../../lib/truncate.js';
import { stripControlCharacters } from '../../model/follow/output.js';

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
/** A program is ended when it prints more than this to stdout. */
const OUTPUT_BYTES_MAX = 1024 * 1024;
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
  const { cwd, env, input, fileBytesMax, timeout, signal } = options;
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
    // A shared connection of ssh has the pipes too, and is in another process group.
    const abandon = (): void => {
      killAll();
      for (const pipe of [child.stdout, child.stderr]) pipe.destroy();
    };
    const exceed = (limit: LimitedProgramResult['exceeded']): void => {
      result.exceeded ??= limit;
      abandon();
    };
    const cancelTimer = host.clock.after(timeout, () => exceed('time'));
    signal.addEventListener('abort', abandon);
    const finish = (error?: Error): void => {
      cancelTimer();
      signal.removeEventListener('abort', abandon);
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
      if (result.stdout.length + text.length > OUTPUT_BYTES_MAX) exceed('output');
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

export const TIMEOUT_TEXT = 'the server has not answered in time';

/** Returns why a program has failed, in one line. */
export function describeFailure({ exceeded, stderr, code }: LimitedProgramResult): string {
  return exceeded === 'time' ? TIMEOUT_TEXT : summarizeOutput(stderr) || `exit code ${code ?? 'none'}`;
}

/** Joins the first lines that say something: no rulers, such as GitLab's, and no notes of git or OpenSSH. */
export function summarizeOutput(output: string): string {
  const lines = stripControlCharacters(output)
    .split(/[\r\n]+/)
    .map((line) =>
      line
        .replace(/\s+/g, ' ')
        .trim()
        .replace(/^remote: ?/, ''),
    )
    .filter((line) => /[\p{L}\d]/u.test(line) && !/^(\*\* |hint:|warning:)/i.test(line));
  return lines.slice(0, 2).join(' ').replace(/\.$/, '').slice(0, 300);
}

/**
 * Removes a folder of any size. Node's `rm` would queue a request for each file in the threads that also write the raft
 * log.
 */
export async function removeFolder(host: ProgramHost, folder: string): Promise<void> {
  const options = { cwd: '/', timeout: limits.follow_fetch_ms, signal: new AbortController().signal };
  const result = await runProgram(host, ['rm', '-rf', '--', resolvePath(folder)], options);
  if (result.code !== 0) throw new Error(result.exceeded ? `rm ${folder} has taken too long` : describeFailure(result));
}
