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
import { messageOf, swarmError, SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { resetOomScore } from '../../lib/oom-score.js';
import { hasSystemd } from '../../lib/systemd.js';
import { Launcher, type Outcome } from './launcher.js';
import { ProgramFiles } from './program-files.js';

export type { Outcome };

export interface Commands {
  /** How this host installs packages, for advice in error messages. Undefined if unknown. */
  readonly packaging?: DistributionPackaging | undefined;
  /** Where sysfs has the network devices. Simulated hosts have no such folder. */
  readonly deviceFolder?: string;
  /**
   * Runs a program to completion, and resolves with any exit code. A missing program has the code 127. Throws
   * COMMAND_FAILED if the host cannot start a process now, or the program takes too long or prints too much.
   */
  run(argv: readonly string[], input?: string): Promise<Outcome>;
  /**
   * Runs a program that reports events, until it exits or `signal` is aborted. The program also ends with this process,
   * even after SIGKILL. Resolves with the reason of its exit. Simulated hosts do not implement this.
   */
  follow?(argv: readonly string[], onLine: (line: string) => void, signal: AbortSignal): Promise<string>;
  /**
   * Like `run`, for a program that leaves a daemon behind. The daemon runs outside swarmd's cgroup, and so does not use
   * swarmd's share of the host.
   */
  startDaemon?(argv: readonly string[]): Promise<Outcome>;
  /** Whether a program would run, as far as that is known without starting it. */
  wouldRun?(program: string): boolean | undefined;
}

/** Returns the program's standard output. Throws COMMAND_FAILED with the program's own message. */
export async function output(commands: Commands, argv: readonly string[], input?: string): Promise<string> {
  const { code, stdout, stderr } = await commands.run(argv, input);
  if (code === 0) return stdout;
  throw commandFailed(argv, stderr.trim() || stdout.trim() || `exit code ${String(code)}`);
}

/**
 * Like `runForOutput`, for programs that a host may lack. Returns undefined if the program is missing or cannot be
 * executed.
 */
export async function outputIfAny(commands: Commands, argv: readonly string[]): Promise<string | undefined> {
  return readOutputIfAny(argv, await commands.run(argv));
}

/** Returns false if the host lacks the program. Throws COMMAND_FAILED. */
export async function startDaemon(commands: Commands, argv: readonly string[]): Promise<boolean> {
  return readOutputIfAny(argv, await (commands.startDaemon?.(argv) ?? commands.run(argv))) !== undefined;
}

function readOutputIfAny(argv: readonly string[], { code, stdout, stderr }: Outcome): string | undefined {
  if (code === 0) return stdout;
  if (NOT_RUN.includes(code)) return undefined;
  throw commandFailed(argv, stderr.trim() || `exit code ${String(code)}`);
}

/**
 * Runs `action`, and adds the message of a SwarmError to `errors` instead of throwing, so that other work can continue.
 */
export async function attempt(errors: string[], effect: () => Promise<unknown>): Promise<void> {
  try {
    await effect();
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    errors.push(messageOf(error));
  }
}

/** Whether the program exists and runs. Undefined if the host could not try it just now. */
export async function runs(commands: Commands, argv: readonly string[]): Promise<boolean | undefined> {
  try {
    return commands.wouldRun?.(argv[0] ?? '') ?? (await commands.run(argv)).code === 0;
  } catch {
    return undefined;
  }
}

/** The exit codes of shells and loaders for a program that is missing, or cannot be executed. */
const NOT_RUN = [126, 127];

const commandFailed = (argv: readonly string[], detail: string, cause?: unknown) =>
  swarmError('COMMAND_FAILED', { command: argv.slice(0, 4).join(' '), detail: detail.slice(0, DETAIL_MAX) }, { cause });

const DETAIL_MAX = 1000;
/**
 * The maximum number of idle launchers (shells that start programs). More are started while more programs run at once.
 */
const IDLE_MAX = 3;

/** Folders of administrators' programs. Not every daemon has them on its path. */
const SBIN = ['/usr/local/sbin', '/usr/sbin', '/sbin', '/usr/local/bin', '/usr/bin', '/bin'];
const ENV = { PATH: SBIN.join(':'), LC_ALL: 'C' };

/**
 * A shell script that runs a program for as long as the shell's stdin is open. The kernel closes that pipe when this
 * process exits, for whatever reason. The shell closes its own output, so that the end of the output signals the
 * program's exit. The shell ignores signals to the whole process group, because a background program ignores some of
 * them too, and would be orphaned.
 */
const WHILE_INPUT_IS_OPEN = '"$@" & trap "" HUP INT QUIT TERM; exec >&- 2>&-; read -r _; kill -KILL $!; wait $!';

/**
 * A shell script that runs a program in its own cgroup, if systemd grants one. Without default dependencies, a host
 * shutdown does not stop the program while tasks are still being drained.
 */
const IN_OWN_SCOPE = `command -v "$1" >/dev/null || exit 127
scope='systemd-run --quiet --scope --collect --property=DefaultDependencies=no'
if $scope true 2>/dev/null; then exec $scope "$@"; else exec "$@"; fi`;

export class SystemCommands implements Commands {
  readonly packaging = readPackaging();
  readonly deviceFolder = '/sys/class/net';
  readonly #clock: Clock;
  readonly #files = new ProgramFiles(SBIN);
  #idle: Launcher[] = [];

  constructor(options: { clock: Clock }) {
    this.#clock = options.clock;
  }

  wouldRun(program: string): boolean | undefined {
    return this.#files.wouldRun(program);
  }

  async run(argv: readonly string[], input = ''): Promise<Outcome> {
    const succeeded = this.#files.starts(argv[0] ?? '');
    const file = input === '' ? undefined : fileOf(input, argv);
    try {
      const outcome = await this.#launch(argv, file === undefined ? '/dev/null' : pathOf(file));
      if (outcome.code === 0) succeeded();
      return outcome;
    } catch (error) {
      throw commandFailed(argv, messageOf(error), error);
    } finally {
      if (file !== undefined) closeSync(file);
    }
  }
  startDaemon(argv: readonly string[]): Promise<Outcome> {
    return this.run(hasSystemd() ? ['sh', '-c', IN_OWN_SCOPE, 'sh', ...argv] : argv);
  }
  async #launch(argv: readonly string[], input: string): Promise<Outcome> {
    this.#idle = this.#idle.filter(({ isIdle }) => isIdle);
    const launcher = this.#idle.pop() ?? new Launcher(ENV);
    const timeout = limits.network_command_ms;
    const cancel = this.#clock.after(timeout, () => launcher.end(new Error(`not done after ${timeout / 1000} s`)));
    try {
      return await launcher.run({ argv, input, bytesMax: limits.network_command_output_bytes_max });
    } finally {
      cancel();
      if (this.#idle.push(launcher) > IDLE_MAX) this.#idle.shift()?.end();
    }
  }

  async follow(argv: readonly string[], onLine: (line: string) => void, signal: AbortSignal): Promise<string> {
    let stderr = '';
    try {
      const [program, ...args] = resetOomScore(['sh', '-c', WHILE_INPUT_IS_OPEN, 'sh', ...argv]);
      const shell = spawn(program, args, { env: ENV });
      await once(shell, 'spawn');
      const end = (): void => void shell.stdin.destroy();
      shell.stderr.on('data', (chunk: Buffer) => (stderr = (stderr + chunk.toString()).slice(-DETAIL_MAX)));
      createInterface({ input: shell.stdout }).on('line', onLine).on('close', end);
      if (signal.aborted) end();
      signal.addEventListener('abort', end);
      await once(shell, 'close').finally(() => signal.removeEventListener('abort', end));
      return stderr.trim() || `exit code ${String(shell.exitCode)}`;
    } catch (error) {
      return messageOf(error);
    }
  }
}

/**
 * Returns the descriptor of an already unlinked file with the text. nft up to 0.9.8 opens its standard input by name,
 * which fails for the sockets that Node.js uses as pipes. The file is in memory if there is space.
 */
function fileOf(text: string, argv: readonly string[]): number {
  const write = (folder: string): number => {
    const own = mkdtempSync(join(folder, 'swarmd-')); // no other user can read this folder
    try {
      writeFileSync(join(own, 'input'), text);
      return openSync(join(own, 'input'), 'r');
    } finally {
      rmSync(own, { recursive: true });
    }
  };
  try {
    return write('/dev/shm');
  } catch {
    try {
      return write(tmpdir());
    } catch (error) {
      throw commandFailed(argv, `there is no room for its input: ${messageOf(error)}`, error);
    }
  }
}

/** Returns the path by which another process can open a file descriptor of this process. */
const pathOf = (file: number): string => `/proc/${readlinkSync('/proc/self')}/fd/${file}`;
