/**
 * Runs a command in a running container (`docker exec`), and streams its output. The output of one command can be the
 * input of another.
 */
import type { Duplex } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import type { EngineClient } from '../../engine/client.js';
import { sleep, type Clock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { unlessAborted } from '../../lib/within.js';
import { CUT_MARK, keepText, type TextRedactor } from '../../model/variables/redact.js';
import { engineError } from '../engine/docker-errors.js';
import { redactEngineError } from '../engine/redacting-engine.js';
import { ExecOutput } from './exec-output.js';

/**
 * A lazy stream of bytes, which starts when it is first read. Throws the signal's reason when the signal is aborted.
 */
export type Source = (signal: AbortSignal) => AsyncIterable<Buffer>;

export interface ExecDeps {
  client: EngineClient;
  clock: Clock;
  /** Returns a function that removes the container's sealed (secret) variable values from a text. */
  findRedactor: (containerId: string) => TextRedactor;
}

export interface Exec {
  containerId: string;
  command: readonly string[];
  /** Default: the container's user. */
  user?: string;
  /** The command's name in error messages. Never a part of a user's command, which the role `view` must not see. */
  name: string;
  /** If the input fails, the command is interrupted, so that it does not mistake partial input for complete input. */
  input?: Source | undefined;
  /** Gets each line of the command's standard error. Like the output, the lines are not redacted. */
  onError?: (line: string) => void;
  /** The first line of standard error that matches explains a failure. Default: the last lines. */
  isReason?: (line: string) => boolean;
  /**
   * Terminates the command, which the engine cannot do. `pid` is the process id on the engine's host, or 0 if the
   * command has exited.
   */
  interrupt?: (pid: number, isRunning: () => Promise<boolean>) => Promise<void>;
  /**
   * Returns the error for an exit code other than 0, or undefined to accept the code. `stderr` is the redacted end of
   * the error output.
   */
  failure: (code: number, said: string) => Error | undefined;
}

interface ExecState {
  Running: boolean;
  ExitCode: number | null;
  Pid: number;
}

const END_POLL_MS = 50;
/** A longer line is passed on in parts. */
const LINE_CHARACTERS_MAX = 64 * 1024;
/**
 * How much output is kept before redaction. It is more than an error message quotes, since a placeholder may be much
 * shorter than the value that it replaces.
 */
const KEPT_CHARACTERS_MAX = 8 * limits.backup_detail_bytes_max;

/**
 * Yields the command's standard output. Ends without an error only if the command has read all input, and has
 * succeeded.
 */
export const execute = (deps: ExecDeps, exec: Exec, signal: AbortSignal): AsyncGenerator<Buffer> =>
  run(deps, exec, signal);

/** `stdout` is the end of the standard output, if that may explain a failure. */
async function* run(deps: ExecDeps, exec: Exec, callers: AbortSignal, printed?: Transcript): AsyncGenerator<Buffer> {
  const redact = deps.findRedactor(exec.containerId);
  const { connection, state } = await start(deps, exec, callers).catch((error: unknown) => {
    throw redactEngineError(error, redact);
  });
  const over = new AbortController();
  const signal = AbortSignal.any([callers, over.signal]);
  let reason = '';
  const errors = new Transcript((line) => {
    if (exec.isReason?.(line)) reason ||= line;
    exec.onError?.(line);
  });
  const isRunning = async (): Promise<boolean> => (await state()).Running;
  const output = new ExecOutput(connection, { clock: deps.clock, isRunning, onErrors: (data) => errors.add(data) });
  let broken: Error | undefined;
  connection.on('error', (error) => (broken = error));
  let isFed = !exec.input;
  const feeding =
    exec.input &&
    feed(connection, exec.input, signal).then(
      (all) => (isFed = all),
      (error: unknown) => over.abort(error),
    );
  let code: number | undefined;
  try {
    const chunks = output.data[Symbol.asyncIterator]() as AsyncIterator<Buffer, undefined>;
    for (let next; !(next = await unlessAborted(chunks.next(), signal)).done;) yield next.value;
    errors.end();
    code = await exitCode(deps, state, signal);
    // A command that recognizes the end of its data may exit before its input source has ended, so wait for the source.
    if (code === 0) await feeding;
    signal.throwIfAborted();
  } finally {
    over.abort(swarmError('CANCELLED', { why: 'its reader has ended' }));
    // Closing the connection would tell the command that its input is complete, so interrupt the command first.
    if (code === undefined)
      await Promise.allSettled([state().then(({ Running, Pid }) => exec.interrupt?.(Running ? Pid : 0, isRunning))]);
    connection.destroy();
    await feeding;
  }
  const quote = (): string => redact(reason) || errors.quoteEnd(redact) || (printed?.quoteEnd(redact) ?? '');
  const failure = code === 0 ? undefined : exec.failure(code, quote());
  if (failure) throw failure;
  const { name } = exec;
  if (!isFed)
    throw swarmError('BACKUP_COMMAND_FAILED', { role: name, how: 'has ended before it had read all its input' });
  if (broken)
    throw engineError(broken, { addr: deps.client.addr, action: `reading from the command "${name}" failed` });
  if (output.mayBeCut) throw swarmError('EXEC_OUTPUT_DOUBTFUL', { name });
}

/**
 * Like `streamExec`, but returns the end of the output. That is data for the caller to parse, so it is not redacted.
 */
export async function executeToEnd(deps: ExecDeps, exec: Exec, signal: AbortSignal): Promise<string> {
  const output = new Transcript();
  for await (const data of run(deps, exec, signal, output)) output.add(data);
  return output.quoteEnd(keepText);
}

async function start({ client }: ExecDeps, { containerId, command, user, name, input }: Exec, signal: AbortSignal) {
  const context = { addr: client.addr, action: `running the command "${name}" failed`, container: containerId };
  const explain = (error: unknown): never => {
    throw signal.aborted ? signal.reason : engineError(error, context);
  };
  const body = { Cmd: command, User: user, AttachStdin: input !== undefined, AttachStdout: true, AttachStderr: true };
  const { Id: id } = await client
    .post<{ Id: string }>(`/containers/${containerId}/exec`, { body, signal })
    .catch(explain);
  const upgrade = client.upgrade(`/exec/${id}/start`, { body: { Detach: false, Tty: false } });
  const connection = await unlessAborted(upgrade, signal).catch((error: unknown) => {
    upgrade.then(
      (late) => late.destroy(),
      () => undefined,
    ); // the caller already has an error
    return explain(error);
  });
  // The engine forgets a command when its container is removed.
  const state = async (): Promise<ExecState> => (await client.find<ExecState>(`/exec/${id}/json`)) ?? GONE;
  return { connection, state };
}

export const KILLED = 137;
const GONE: ExecState = { Running: false, ExitCode: KILLED, Pid: 0 };

/** Writes the input to the command. Returns whether the command has read all of it. Throws the errors of the input. */
async function feed(connection: Duplex, input: Source, signal: AbortSignal): Promise<boolean> {
  for await (const chunk of input(signal)) {
    const written = new Promise<boolean>((resolve) => connection.write(chunk, (error) => resolve(!error)));
    if (!(await unlessAborted(written, signal))) return false;
  }
  connection.end();
  return true;
}

/** Polls for the exit code, since a command may close its output before it exits. */
async function exitCode({ clock }: ExecDeps, state: () => Promise<ExecState>, signal: AbortSignal): Promise<number> {
  for (;;) {
    const { Running: runs, ExitCode: code } = await state();
    if (!runs && code !== null) return code;
    await sleep(clock, END_POLL_MS, signal);
  }
}

/** Splits a program's output into lines, and keeps the end of the output. */
class Transcript {
  readonly #decoder = new StringDecoder('utf8');
  readonly #onLine: ((line: string) => void) | undefined;
  #rest = '';
  #last = '';

  constructor(onLine?: (line: string) => void) {
    this.#onLine = onLine;
  }
  /** Returns the end of the output as one redacted line. */
  quoteEnd(redact: TextRedactor): string {
    return redact(this.#last)
      .slice(-limits.backup_detail_bytes_max)
      .replace(/[\s\p{Cc}]+/gu, ' ')
      .trim();
  }
  add(data: Buffer): void {
    const text = this.#decoder.write(data);
    this.#last += text;
    if (this.#last.length > KEPT_CHARACTERS_MAX) this.#last = CUT_MARK + this.#last.slice(-KEPT_CHARACTERS_MAX);
    const lines = (this.#rest + text).split('\n');
    this.#rest = lines.pop() ?? '';
    for (const line of lines) this.#onLine?.(line);
    if (this.#rest.length > LINE_CHARACTERS_MAX) this.end();
  }
  end(): void {
    if (this.#rest !== '') this.#onLine?.(this.#rest);
    this.#rest = '';
  }
}
