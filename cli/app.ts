/**
 * The environment in which every command of the `swarm` CLI runs: `Io` abstracts the process (streams, files, clock),
 * and `App` adds the clients of the daemon (swarmd), which connect on first use.
 */
import type { Command } from 'commander';
import { must } from '../lib/assert.js';
import type { Cancel, Clock, Millis } from '../lib/clock.js';
import type { SwarmError } from '../lib/errors.js';
import type { Random } from '../lib/random.js';
import type { LocalNodeClient } from '../proto/gen/swarm/v1/LocalNode.js';
import type * as Clients from './cluster-client.js';
import type { HostCheckFinding } from '../host/check-types.js';
import type { PauseWatch } from './follow-pauses.js';
import type { CallTimeouts } from './connect.js';
import { Endpoint } from './endpoint/endpoint.js';
import {
  resolveTarget,
  findUnusedCredentialsWarning,
  type ConnectionTarget,
  type TargetFlags,
} from './endpoint/target.js';
import type { HelperResult } from '../host/run-program.js';
import { exitCodes, type ExitCode } from './exit-codes.js';
import { joinLines } from './render/escape.js';
import { CommandResult } from './result.js';
import type { TerminalSize, Terminal } from './terminal.js';
import { createWarning, type Warning } from '../model/warnings/warning.js';
import { formatWarning, printWarning } from './render/warning.js';

export interface Io {
  out(data: string | Uint8Array): void;
  /**
   * Resolves when the buffer of stdout has drained. Commands that print a stream of unknown length await this, for
   * backpressure.
   */
  drained(): Promise<void>;
  err(data: string | Uint8Array): void;
  /** Size of the terminal in characters. Only set if stderr is a terminal. */
  terminalSize?: () => TerminalSize;
  /**
   * Whether both stdout and stderr are a terminal. If not, a script may be parsing the output, so commands must keep
   * its text stable.
   */
  isOnTerminal?: boolean;
  /** Whether stdout is a terminal, and the user has not turned colours off. */
  hasColours?: boolean;
  env: Readonly<Record<string, string | undefined>>;
  cwd: string;
  clock: Clock;
  random: Random;
  /** Overrides the default timeouts of calls to the daemon (see connect.ts). */
  timeouts?: Partial<CallTimeouts>;
  /** Returns a file's text, decoded by text.ts. Throws FILE_UNREADABLE, also if the file is not text or is too long. */
  readFile(path: string): string;
  /** Returns at most `maxBytes` bytes from the beginning of a file. Throws FILE_UNREADABLE. */
  readBytes(path: string, maxBytes: number): Uint8Array;
  /**
   * Does not read from the path, because a pipe can be read only once. Throws FILE_UNREADABLE if the path does not
   * exist.
   */
  isFolder(path: string): boolean;
  readStdin(): Promise<string>;
  /** Returns at most `maxBytes` bytes from the beginning of stdin. */
  readStdinBytes(maxBytes: number): Promise<Uint8Array>;
  /**
   * Runs another program, such as a credential helper, with `input` on its stdin. The default timeout is 30 seconds.
   */
  runHelper(program: string, args: readonly string[], input: string, timeout?: Millis): Promise<HelperResult>;
  /**
   * Shows `prompt` and returns the line that the user types, without echoing it. If stdin is not a terminal, returns
   * all of stdin. With `isExact`, keeps a byte-order mark, and throws USAGE rather than alter or truncate the input.
   */
  readSecret(prompt: string, options?: { isExact: boolean }): Promise<string>;
  /**
   * Shows `prompt` and returns the line that the user types. If stdin is not a terminal, returns its first line. On a
   * terminal, returns "" as soon as `signal` is aborted. Commands use confirm.ts instead.
   */
  readLine(prompt: string, signal?: AbortSignal): Promise<string>;
  /** Calls `listener` on Ctrl-C, instead of exiting the process, until the returned function is called. */
  onInterrupt(listener: () => void): Cancel;
  /** Like `onInterrupt`, but also for SIGTERM and SIGHUP. For commands that clean up before they exit. */
  onStop(listener: () => void): Cancel;
  /** Returns the raw streams of this process, to attach them to a program in a container. */
  terminal(): Promise<Terminal>;
  /** Version of this program. */
  version: string;
  /** Command that starts swarmd, without its flags. */
  swarmd: readonly [string, ...string[]];
  /**
   * Command that starts a temporary, isolated manager. `swarm migrate save` imports the saved objects of a Docker Swarm
   * into that manager, to test that a real import would work.
   */
  trialManager: readonly [string, ...string[]];
  /** Checks whether this host has what a node needs. */
  checkHost(engine: string, stateDir: string): Promise<HostCheckFinding[]>;
  /**
   * The base URL from which Node.js is downloaded for hosts that need it. If unset, there is no default download
   * source.
   */
  nodejsOrigin?: string;
  /** Folder for systemd unit files. Only set if the host runs systemd. */
  unitFolder?: string;
}

/**
 * The implementation of a command. Receives the operands, and the options under the names that commander gives them.
 */
export type CommandHandler<Options> = (
  operands: string[],
  options: Options,
  command: Command,
) => Promise<ExitCode | void>;

export class App {
  /** Collects the command's outcome, warnings and errors, for machine-readable output. */
  readonly result = new CommandResult();
  exitCode: ExitCode = exitCodes.done;
  /** Whether the user has given `--yes`. */
  assumesYes = false;
  #io: Io;
  #flags: TargetFlags = {};
  /** Set during shell completion, when nothing may prompt the user or print a warning. */
  #isUnattended = false;
  #target: ConnectionTarget | undefined;
  #endpoint: Endpoint | undefined;
  #clients: typeof Clients | undefined;
  #cluster: (Clients.ClusterClient & PauseWatch) | undefined;
  #local: LocalNodeClient | undefined;

  constructor(io: Io) {
    this.#io = io;
  }
  get io(): Io {
    return this.#io;
  }
  /**
   * The daemon to connect to. Resolved lazily, so that commands that need no daemon work even if this throws because
   * the flags, the environment or the context are invalid.
   */
  get target(): ConnectionTarget {
    return (this.#target ??= resolveTarget(this.#flags, this.io));
  }
  get endpoint(): Endpoint {
    if (this.#endpoint) return this.#endpoint;
    const warning = this.#isUnattended ? undefined : findUnusedCredentialsWarning(this.target, this.io.env);
    if (warning !== undefined) printWarning(this.io, createWarning('credentials_unused', warning));
    return (this.#endpoint = new Endpoint(this.target, { ...this.io, isUnattended: this.#isUnattended }));
  }
  /** The daemon's address, for messages. */
  get host(): string {
    return this.endpoint.addr;
  }
  get cluster(): Clients.ClusterClient {
    const { createCommandClient, connectControl } = this.#clientModule;
    return (this.#cluster ??= createCommandClient(connectControl(this.endpoint, this.io)));
  }
  /**
   * Client of the API for the daemon's own node (its status, joining, leaving). "Local" is from the daemon's point of
   * view: the daemon may run on another host than this command.
   */
  get local(): LocalNodeClient {
    return (this.#local ??= this.#clientModule.connectNode(this.endpoint, this.io));
  }

  /** Reserves stdout for the machine-readable result: from now on, `io.out` writes to stderr. */
  reserveStdout(): void {
    const io = this.#io;
    this.#io = { ...io, out: (data) => io.err(data) };
  }
  /** Prints warnings, and adds them to the result. */
  warn(warnings: readonly Warning[]): void {
    this.result.addWarnings(warnings);
    this.io.err(joinLines(warnings.map(formatWarning)));
  }
  /**
   * Prints an error after which the command continues, and adds it to the result. Returns the exit code for a failure.
   */
  fail(error: SwarmError): ExitCode {
    this.result.addError(error);
    this.io.err(`Error: ${error.message}\n`);
    return exitCodes.failed;
  }

  /**
   * For shell completion: selects the daemon by the flags of the command line that the user is still typing, and turns
   * prompts and warnings off. Must be called before the first use of `target`.
   */
  useCompletionFlags(flags: TargetFlags): void {
    this.#flags = flags;
    this.#isUnattended = true;
  }

  get #clientModule(): typeof Clients {
    return must(this.#clients, 'the clients of a command that runs');
  }

  /** Wraps a handler as a commander action, which loads the daemon's clients first. */
  action<Options>(handler: CommandHandler<Options>): (...args: unknown[]) => Promise<void> {
    return this.direct<Options>(async (...call) => {
      this.#clients = await import('./cluster-client.js');
      try {
        return await handler(...call);
      } finally {
        const warnings = (await this.#cluster?.listPauseWarnings()) ?? [];
        if (warnings.length > 0) this.warn(warnings);
      }
    });
  }
  /**
   * Like `action`, for handlers that use neither `cluster` nor `local`. They start sooner, because no client is loaded.
   */
  direct<Options>(handler: CommandHandler<Options>): (...args: unknown[]) => Promise<void> {
    return async (...args) => {
      const command = args.at(-1) as Command;
      this.#flags = { host: findTargetFlag(command, 'host'), context: findTargetFlag(command, 'context') };
      this.assumesYes = command.getOptionValue('yes') === true;
      this.exitCode = (await handler(command.args, command.opts() as Options, command)) ?? exitCodes.done;
    };
  }

  close(): void {
    this.#cluster?.close();
    this.#local?.close();
    this.#endpoint?.close();
  }
}

/**
 * Looks up `--host` or `--context` on the command and then on its parents. Skips list values, because `service create`
 * has its own `--host`, a list with another meaning.
 */
function findTargetFlag(command: Command, name: keyof TargetFlags): string | undefined {
  for (let current: Command | null = command; current; current = current.parent) {
    const value: unknown = current.getOptionValue(name);
    if (typeof value === 'string') return value;
  }
  return undefined;
}
