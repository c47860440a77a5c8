/** The environment of commands: input and output, and clients of the daemon that connect at first use. */
import type { Command } from 'commander';
import { must } from '../lib/assert.js';
import type { Cancel, Clock, Millis } from '../lib/clock.js';
import type { SwarmError } from '../lib/errors.js';
import type { Random } from '../lib/random.js';
import type { LocalNodeClient } from '../proto/gen/swarm/v1/LocalNode.js';
import type * as Clients from './cluster-client.js';
import type { Finding } from '../host/check.js';
import type { Patience } from './connect.js';
import { Endpoint } from './endpoint/endpoint.js';
import { targetOf, unusedCredentials, type Target, type TargetFlags } from './endpoint/target.js';
import type { HelperResult } from '../host/run-program.js';
import { exitCodes, type ExitCode } from './exit-codes.js';
import { asLines } from './render/visible.js';
import { CommandResult } from './result.js';
import type { Size, Terminal } from './terminal.js';

export interface Io {
  out(data: string | Uint8Array): void;
  /** Resolves when the reader of `out` has caught up. Commands that print a stream of unknown length await it. */
  drained(): Promise<void>;
  err(data: string | Uint8Array): void;
  /** Size of the terminal in characters. Only set if stderr is a terminal. */
  terminalSize?: () => Size;
  /** Whether both streams are a terminal. Scripts read a pipe or a file, whose text must not change. */
  isOnTerminal?: boolean;
  /** Whether `out` is a terminal, and its user has not turned colours off. */
  hasColours?: boolean;
  env: Readonly<Record<string, string | undefined>>;
  cwd: string;
  clock: Clock;
  random: Random;
  /** How long to wait for the daemon. Default: `PATIENCE` in connect.ts. */
  patience?: Partial<Patience>;
  /** Returns a file's text, decoded by text.ts. Throws FILE_UNREADABLE, also if the file is not text or is too long. */
  readFile(path: string): string;
  /** Returns at most `most` bytes from the beginning of a file. Throws FILE_UNREADABLE. */
  readBytes(path: string, most: number): Uint8Array;
  /** Reads nothing, because a pipe can be read only once. Throws FILE_UNREADABLE if the path does not exist. */
  isFolder(path: string): boolean;
  readStdin(): Promise<string>;
  /** Returns at most `most` bytes from the beginning of stdin. */
  readStdinBytes(most: number): Promise<Uint8Array>;
  /** Runs another program, such as a credential helper, with `input` on its stdin. Ends it after half a minute. */
  runHelper(program: string, args: readonly string[], input: string, timeout?: Millis): Promise<HelperResult>;
  /**
   * Shows `prompt` and returns the line that the user types, without showing it. Returns all of stdin if that is not a
   * terminal. With `isExact`, it keeps a byte-order mark, and throws USAGE rather than change or cut the input.
   */
  readSecret(prompt: string, options?: { isExact: boolean }): Promise<string>;
  /**
   * Shows `prompt` and returns the line that the user types. Returns the first line of stdin if that is not a terminal.
   * On a terminal, returns "" as soon as `giveUp` is aborted.
   */
  readLine(prompt: string, giveUp?: AbortSignal): Promise<string>;
  /** Calls `listener` on Ctrl-C, instead of ending the process, until cancelled. */
  onInterrupt(listener: () => void): Cancel;
  /** Like `onInterrupt`, but also for SIGTERM and SIGHUP. For commands that clean up before they end. */
  onStop(listener: () => void): Cancel;
  /** The streams of this process, for programs that run in containers as if they were local. */
  terminal(): Promise<Terminal>;
  /** Version of this program. */
  version: string;
  /** Command that starts swarmd, without its flags. */
  swarmd: readonly [string, ...string[]];
  /** Command that starts a manager on which `swarm migrate load` can be tried (model/trial.ts). */
  trialManager: readonly [string, ...string[]];
  /** Checks whether this host has what a node needs. */
  checkHost(engine: string, stateDir: string): Promise<Finding[]>;
  /** The URL from which Node.js is downloaded for hosts. Unset: nothing is downloaded by default. */
  nodejsOrigin?: string;
  /** Folder for units of systemd. Only set if systemd runs the host. */
  unitFolder?: string;
}

/** The work of a command. It receives the operands, and the options under the names that commander gives them. */
export type Handler<Options> = (operands: string[], options: Options, command: Command) => Promise<ExitCode | void>;

export class App {
  readonly result = new CommandResult();
  exitCode: ExitCode = exitCodes.done;
  #io: Io;
  #flags: TargetFlags = {};
  #isUnattended = false;
  #target: Target | undefined;
  #endpoint: Endpoint | undefined;
  #clients: typeof Clients | undefined;
  #cluster: Clients.ClusterClient | undefined;
  #local: LocalNodeClient | undefined;

  constructor(io: Io) {
    this.#io = io;
  }
  get io(): Io {
    return this.#io;
  }
  /** Throws if the flags, the environment or the context are wrong. Commands that need no daemon work anyway. */
  get target(): Target {
    return (this.#target ??= targetOf(this.#flags, this.io));
  }
  get endpoint(): Endpoint {
    if (this.#endpoint) return this.#endpoint;
    const warning = this.#isUnattended ? undefined : unusedCredentials(this.target, this.io.env);
    if (warning !== undefined) this.io.err(`Warning: ${warning}\n`);
    return (this.#endpoint = new Endpoint(this.target, { ...this.io, isUnattended: this.#isUnattended }));
  }
  /** The daemon's address, for messages. */
  get host(): string {
    return this.endpoint.addr;
  }
  get cluster(): Clients.ClusterClient {
    const { clusterClient, connectControl } = this.#connections;
    return (this.#cluster ??= clusterClient(connectControl(this.endpoint, this.io)));
  }
  /** The node of the daemon, wherever that runs. */
  get local(): LocalNodeClient {
    return (this.#local ??= this.#connections.connectNode(this.endpoint, this.io));
  }

  /** Keeps stdout for the result. The text for people goes to stderr from now on. */
  reserveStdout(): void {
    const io = this.#io;
    this.#io = { ...io, out: (data) => io.err(data) };
  }
  /** Prints warnings, and adds them to the result. */
  warn(warnings: readonly string[]): void {
    this.result.addWarnings(warnings);
    for (const warning of warnings) this.io.err(asLines([`Warning: ${warning}`]));
  }
  /** The same for an error after which the command has more to do. */
  fail(error: SwarmError): ExitCode {
    this.result.addError(error);
    this.io.err(`Error: ${error.message}\n`);
    return exitCodes.failed;
  }

  /** Takes the flags of a command line that the user is still typing. Only before the first use of `target`. */
  completeFor(flags: TargetFlags): void {
    this.#flags = flags;
    this.#isUnattended = true;
  }

  get #connections(): typeof Clients {
    return must(this.#clients, 'the clients of a command that runs');
  }

  /** Converts a handler into a function that commander can call. */
  action<Options>(handler: Handler<Options>): (...args: unknown[]) => Promise<void> {
    return this.direct<Options>(async (...call) => {
      this.#clients = await import('./cluster-client.js');
      return handler(...call);
    });
  }
  /**
   * Like `action`, for handlers that use neither `cluster` nor `local`. They start sooner, because no client is loaded.
   */
  direct<Options>(handler: Handler<Options>): (...args: unknown[]) => Promise<void> {
    return async (...args) => {
      const command = args.at(-1) as Command;
      this.#flags = { host: flagOf(command, 'host'), context: flagOf(command, 'context') };
      this.exitCode = (await handler(command.args, command.opts() as Options, command)) ?? exitCodes.done;
    };
  }

  close(): void {
    this.#cluster?.close();
    this.#local?.close();
    this.#endpoint?.close();
  }
}

/** Returns a flag of the program or of a command. `service create --host` has another meaning, and is a list. */
function flagOf(command: Command, name: keyof TargetFlags): string | undefined {
  for (let at: Command | null = command; at; at = at.parent) {
    const value: unknown = at.getOptionValue(name);
    if (typeof value === 'string') return value;
  }
  return undefined;
}
