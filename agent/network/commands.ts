/**
 * Runs the system's programs that configure networks: ip, bridge, tc, nft, conntrack, iptables, sysctl, modprobe, ss.
 * They are behind an interface, so that tests can replace them and the end-to-end tests can run them in a host's
 * namespaces.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { readPackaging, type DistributionPackaging } from '../../host/distributions.js';
import type { Clock } from '../../lib/clock.js';
import { getErrorMessage, swarmError, SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { withDefaultOomScore } from '../../lib/oom-score.js';
import { hasSystemd } from '../../lib/systemd.js';
import { ShellLauncher, type ProgramResult } from './launcher.js';
import { RunnableProgramCache } from './program-cache.js';

export interface CommandRunner {
  /** How this host installs packages, for advice in error messages. Undefined if unknown. */
  readonly packaging?: DistributionPackaging | undefined;
  /** Where sysfs has the network devices. Simulated hosts have no such folder. */
  readonly deviceFolder?: string;
  /**
   * Runs a program to completion, and resolves with any exit code. A missing program has the code 127. Throws
   * COMMAND_FAILED if the host cannot start a process now, or the program takes too long or prints too much.
   */
  run(argv: readonly string[], input?: string): Promise<ProgramResult>;
  /**
   * Runs a program that reports events, until it exits or `signal` is aborted. The program also ends with this process,
   * even after SIGKILL. Resolves with the reason for the program's exit. Simulated hosts do not implement this.
   */
  follow?(argv: readonly string[], onLine: (line: string) => void, signal: AbortSignal): Promise<string>;
  /**
   * Like `run`, for a program that leaves a daemon behind. The daemon runs outside swarmd's cgroup, and so does not
   * count against swarmd's resources.
   */
  startDaemon?(argv: readonly string[]): Promise<ProgramResult>;
  /** Whether a program would run, judged without starting it. Undefined if that is unknown. */
  wouldRun?(program: string): boolean | undefined;
}

/** Returns the program's standard output. Throws COMMAND_FAILED with the program's own message. */
export async function runForOutput(commands: CommandRunner, argv: readonly string[], input?: string): Promise<string> {
  const { code, stdout, stderr } = await commands.run(argv, input);
  if (code === 0) return stdout;
  throw createCommandError(argv, stderr.trim() || stdout.trim() || `exit code ${String(code)}`);
}

/**
 * Like `runForOutput`, for programs that a host may lack. Returns undefined if the program is missing or cannot be
 * executed.
 */
export async function runIfInstalled(commands: CommandRunner, argv: readonly string[]): Promise<string | undefined> {
  return getOutputIfInstalled(argv, await commands.run(argv));
}

/** Returns false if the host lacks the program. Throws COMMAND_FAILED. */
export async function startDaemon(commands: CommandRunner, argv: readonly string[]): Promise<boolean> {
  return getOutputIfInstalled(argv, await (commands.startDaemon?.(argv) ?? commands.run(argv))) !== undefined;
}

function getOutputIfInstalled(argv: readonly string[], { code, stdout, stderr }: ProgramResult): string | undefined {
  if (code === 0) return stdout;
  if (NOT_EXECUTABLE_CODES.includes(code)) return undefined;
  throw createCommandError(argv, stderr.trim() || `exit code ${String(code)}`);
}

/**
 * Runs `action`, and adds the message of a SwarmError to `errors` instead of throwing, so that other work can continue.
 */
export async function collectError(errors: string[], action: () => Promise<unknown>): Promise<void> {
  try {
    await action();
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    errors.push(getErrorMessage(error));
  }
}

/** Whether the program exists and runs. Undefined if the host could not try it just now. */
export async function canRun(commands: CommandRunner, argv: readonly string[]): Promise<boolean | undefined> {
  try {
    return commands.wouldRun?.(argv[0] ?? '') ?? (await commands.run(argv)).code === 0;
  } catch {
    return undefined;
  }
}

/** The exit codes of shells and loaders for a program that is missing, or cannot be executed. */
const NOT_EXECUTABLE_CODES = [126, 127];

const createCommandError = (argv: readonly string[], detail: string, cause?: unknown) =>
  swarmError(
    'COMMAND_FAILED',
    { command: argv.slice(0, 4).join(' '), detail: detail.slice(0, ERROR_DETAIL_LENGTH_MAX) },
    { cause },
  );

const ERROR_DETAIL_LENGTH_MAX = 1000;
/**
 * Programs are started through long-lived shells ("launchers"), which is cheaper than forking this process. At most
 * this many stay idle. More are started while more programs run at once.
 */
const IDLE_LAUNCHERS_MAX = 3;

/** Folders of administrators' programs. Not every daemon has them in its PATH. */
const PROGRAM_FOLDERS = ['/usr/local/sbin', '/usr/sbin', '/sbin', '/usr/local/bin', '/usr/bin', '/bin'];
const ENV = { PATH: PROGRAM_FOLDERS.join(':'), LC_ALL: 'C' };

/**
 * A shell script that runs a program for as long as the shell's stdin is open. The kernel closes that pipe when this
 * process exits, for whatever reason. The shell closes its own output, so that the end of the output signals the
 * program's exit. The shell ignores signals to the whole process group, because a background program ignores some of
 * them too, and would be orphaned.
 */
const RUN_WHILE_STDIN_IS_OPEN = '"$@" & trap "" HUP INT QUIT TERM; exec >&- 2>&-; read -r _; kill -KILL $!; wait $!';

/**
 * A shell script that runs a program in its own cgroup, if systemd grants one. Without default dependencies, a host
 * shutdown does not stop the program while tasks are still being drained.
 */
const RUN_IN_OWN_SCOPE = `command -v "$1" >/dev/null || exit 127
scope='systemd-run --quiet --scope --collect --property=DefaultDependencies=no'
if $scope true 2>/dev/null; then exec $scope "$@"; else exec "$@"; fi`;

export class SystemCommandRunner implements CommandRunner {
  readonly packaging = readPackaging();
  readonly deviceFolder = '/sys/class/net';
  readonly #clock: Clock;
  readonly #programCache = new RunnableProgramCache(PROGRAM_FOLDERS);
  #idleLaunchers: ShellLauncher[] = [];

  constructor(options: { clock: Clock }) {
    this.#clock = options.clock;
  }

  wouldRun(program: string): boolean | undefined {
    return this.#programCache.wouldRun(program);
  }

  async run(argv: readonly string[], input = ''): Promise<ProgramResult> {
    const markSucceeded = this.#programCache.beginRun(argv[0] ?? '');
    const file = input === '' ? undefined : openInputFile(input, argv);
    try {
      const result = await this.#launch(argv, file === undefined ? '/dev/null' : getProcFdPath(file));
      if (result.code === 0) markSucceeded();
      return result;
    } catch (error) {
      throw createCommandError(argv, getErrorMessage(error), error);
    } finally {
      if (file !== undefined) closeSync(file);
    }
  }
  startDaemon(argv: readonly string[]): Promise<ProgramResult> {
    return this.run(hasSystemd() ? ['sh', '-c', RUN_IN_OWN_SCOPE, 'sh', ...argv] : argv);
  }
  async #launch(argv: readonly string[], input: string): Promise<ProgramResult> {
    this.#idleLaunchers = this.#idleLaunchers.filter(({ isIdle }) => isIdle);
    const launcher = this.#idleLaunchers.pop() ?? new ShellLauncher(ENV);
    const timeout = limits.network_command_ms;
    const cancel = this.#clock.after(timeout, () => launcher.close(new Error(`not done after ${timeout / 1000} s`)));
    try {
      return await launcher.run({ argv, input, bytesMax: limits.network_command_output_bytes_max });
    } finally {
      cancel();
      if (this.#idleLaunchers.push(launcher) > IDLE_LAUNCHERS_MAX) this.#idleLaunchers.shift()?.close();
    }
  }

  async follow(argv: readonly string[], onLine: (line: string) => void, signal: AbortSignal): Promise<string> {
    let stderr = '';
    try {
      const [program, ...args] = withDefaultOomScore(['sh', '-c', RUN_WHILE_STDIN_IS_OPEN, 'sh', ...argv]);
      const shell = spawn(program, args, { env: ENV });
      await once(shell, 'spawn');
      const closeInput = (): void => void shell.stdin.destroy();
      shell.stderr.on(
        'data',
        (chunk: Buffer) => (stderr = (stderr + chunk.toString()).slice(-ERROR_DETAIL_LENGTH_MAX)),
      );
      createInterface({ input: shell.stdout }).on('line', onLine).on('close', closeInput);
      if (signal.aborted) closeInput();
      signal.addEventListener('abort', closeInput);
      await once(shell, 'close').finally(() => signal.removeEventListener('abort', closeInput));
      return stderr.trim() || `exit code ${String(shell.exitCode)}`;
    } catch (error) {
      return getErrorMessage(error);
    }
  }
}

/**
 * Returns the descriptor of an already unlinked file with the text. nft up to 0.9.8 opens its standard input by name,
 * which fails for the sockets that Node.js uses as pipes. The file is in memory if there is space.
 */
function openInputFile(text: string, argv: readonly string[]): number {
  const write = (folder: string): number => {
    const privateFolder = mkdtempSync(join(folder, 'swarmd-')); // no other user can read this folder
    try {
      writeFileSync(join(privateFolder, 'input'), text);
      return openSync(join(privateFolder, 'input'), 'r');
    } finally {
      rmSync(privateFolder, { recursive: true });
    }
  };
  try {
    return write('/dev/shm');
  } catch {
    try {
      return write(tmpdir());
    } catch (error) {
      throw createCommandError(argv, `there is no room for its input: ${getErrorMessage(error)}`, error);
    }
  }
}

/** Returns the path by which another process can open a file descriptor of this process. */
const getProcFdPath = (file: number): string => `/proc/${readlinkSync('/proc/self')}/fd/${file}`;
