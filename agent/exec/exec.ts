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
import { raceWithAbort } from '../../lib/timeout.js';
import { CUT_MARK, keepText, type TextRedactor } from '../../model/variables/redact.js';
import { toEngineError } from '../engine/docker-errors.js';
import { redactEngineError } from '../engine/redacting-engine.js';
import { ExecOutput } from './exec-output.js';

/**
 * A lazy stream of bytes, which starts when it is first read. Throws the signal's reason when the signal is aborted.
 */
export type ByteSource = (signal: AbortSignal) => AsyncIterable<Buffer>;

export interface ExecDeps {
  client: EngineClient;
  clock: Clock;
  /** Returns a function that removes the container's secret variable values from a text. */
  findRedactor: (containerId: string) => TextRedactor;
}

export interface ExecRequest {
  containerId: string;
  command: readonly string[];
  /** Defaults to the container's user. */
  user?: string;
  /**
   * The command's name in error messages. It must not quote a command that a user has written, because read-only users
   * can see these messages, and must not see such commands.
   */
  name: string;
  /** If the input fails, the command is interrupted, so that it does not mistake partial input for complete input. */
  input?: ByteSource | undefined;
  /**
   * Gets each line of the command's standard error. Secret values are not removed from these lines, nor from the
   * standard output.
   */
  onError?: (line: string) => void;
  /** The first line of standard error that matches explains a failure. Default: the last lines. */
  isFailureReason?: (line: string) => boolean;
  /**
   * Terminates the command. The caller provides this, because the engine has no API for it. `pid` is the process id on
   * the engine's host, or 0 if the command has exited.
   */
  interrupt?: (pid: number, isRunning: () => Promise<boolean>) => Promise<void>;
  /**
   * Returns the error for an exit code other than 0, or undefined to accept the code. `stderr` is the redacted end of
   * the error output.
   */
  failure: (code: number, stderr: string) => Error | undefined;
}

interface ExecState {
  Running: boolean;
  ExitCode: number | null;
  Pid: number;
}

const EXIT_POLL_MS = 50;
/** A longer line is passed on in parts. */
const LINE_CHARACTERS_MAX = 64 * 1024;
/**
 * How much output is kept before redaction. It is more than an error message quotes, since a secret value may be much
 * longer than the placeholder that replaces it.
 */
const KEPT_CHARACTERS_MAX = 8 * limits.backup_detail_bytes_max;

/**
 * Yields the command's standard output. Ends without an error only if the command has read all input, and has
 * succeeded.
 */
export const streamExec = (deps: ExecDeps, exec: ExecRequest, signal: AbortSignal): AsyncGenerator<Buffer> =>
  runCommand(deps, exec, signal);

/**
 * Implements `streamExec` and `runExec`. If `stdout` is given, an error message quotes it when the command has written
 * nothing to standard error.
 */
async function* runCommand(
  deps: ExecDeps,
  exec: ExecRequest,
  callerSignal: AbortSignal,
  stdout?: OutputTail,
): AsyncGenerator<Buffer> {
  const redact = deps.findRedactor(exec.containerId);
  const { connection, state: getState } = await startExec(deps, exec, callerSignal).catch((error: unknown) => {
    throw redactEngineError(error, redact);
  });
  const abortController = new AbortController();
  const signal = AbortSignal.any([callerSignal, abortController.signal]);
  let reason = '';
  const stderr = new OutputTail((line) => {
    if (exec.isFailureReason?.(line)) reason ||= line;
    exec.onError?.(line);
  });
  const isRunning = async (): Promise<boolean> => (await getState()).Running;
  const output = new ExecOutput(connection, { clock: deps.clock, isRunning, onStderr: (data) => stderr.add(data) });
  let connectionError: Error | undefined;
  connection.on('error', (error) => (connectionError = error));
  let isInputConsumed = !exec.input;
  const inputFeeding =
    exec.input &&
    feedInput(connection, exec.input, signal).then(
      (isComplete) => (isInputConsumed = isComplete),
      (error: unknown) => abortController.abort(error),
    );
  let code: number | undefined;
  try {
    const chunks = output.data[Symbol.asyncIterator]() as AsyncIterator<Buffer, undefined>;
    for (let next; !(next = await raceWithAbort(chunks.next(), signal)).done;) yield next.value;
    stderr.end();
    code = await waitForExitCode(deps, getState, signal);
    // A command that recognizes the end of its data may exit before its input source has ended, so wait for the source.
    if (code === 0) await inputFeeding;
    signal.throwIfAborted();
  } finally {
    abortController.abort(swarmError('CANCELLED', { why: 'its reader has ended' }));
    // Closing the connection would tell the command that its input is complete, so interrupt the command first.
    if (code === undefined)
      await Promise.allSettled([getState().then(({ Running, Pid }) => exec.interrupt?.(Running ? Pid : 0, isRunning))]);
    connection.destroy();
    await inputFeeding;
  }
  const describeFailure = (): string => redact(reason) || stderr.format(redact) || (stdout?.format(redact) ?? '');
  const failure = code === 0 ? undefined : exec.failure(code, describeFailure());
  if (failure) throw failure;
  const { name } = exec;
  if (!isInputConsumed)
    throw swarmError('BACKUP_COMMAND_FAILED', { role: name, how: 'has ended before it had read all its input' });
  if (connectionError)
    throw toEngineError(connectionError, {
      addr: deps.client.addr,
      action: `reading from the command "${name}" failed`,
    });
  if (output.mayBeTruncated) throw swarmError('EXEC_OUTPUT_DOUBTFUL', { name });
}

/**
 * Like `streamExec`, but returns the end of the output. That is data for the caller to parse, so it is not redacted.
 */
export async function runExec(deps: ExecDeps, exec: ExecRequest, signal: AbortSignal): Promise<string> {
  const output = new OutputTail();
  for await (const data of runCommand(deps, exec, signal, output)) output.add(data);
  return output.format(keepText);
}

async function startExec(
  { client }: ExecDeps,
  { containerId, command, user, name, input }: ExecRequest,
  signal: AbortSignal,
) {
  const context = { addr: client.addr, action: `running the command "${name}" failed`, container: containerId };
  const rethrow = (error: unknown): never => {
    throw signal.aborted ? signal.reason : toEngineError(error, context);
  };
  const body = { Cmd: command, User: user, AttachStdin: input !== undefined, AttachStdout: true, AttachStderr: true };
  const { Id: id } = await client
    .post<{ Id: string }>(`/containers/${containerId}/exec`, { body, signal })
    .catch(rethrow);
  const upgrade = client.upgrade(`/exec/${id}/start`, { body: { Detach: false, Tty: false } });
  const connection = await raceWithAbort(upgrade, signal).catch((error: unknown) => {
    upgrade.then(
      (lateConnection) => lateConnection.destroy(),
      () => undefined,
    ); // the caller already has an error
    return rethrow(error);
  });
  // The engine forgets a command when its container is removed.
  const getState = async (): Promise<ExecState> => (await client.find<ExecState>(`/exec/${id}/json`)) ?? REMOVED_STATE;
  return { connection, state: getState };
}

export const SIGKILL_EXIT_CODE = 137;
const REMOVED_STATE: ExecState = { Running: false, ExitCode: SIGKILL_EXIT_CODE, Pid: 0 };

/** Writes the input to the command. Returns whether the command has read all of it. Throws the errors of the input. */
async function feedInput(connection: Duplex, input: ByteSource, signal: AbortSignal): Promise<boolean> {
  for await (const chunk of input(signal)) {
    const written = new Promise<boolean>((resolve) => connection.write(chunk, (error) => resolve(!error)));
    if (!(await raceWithAbort(written, signal))) return false;
  }
  connection.end();
  return true;
}

/** Polls for the exit code, since a command may close its output before it exits. */
async function waitForExitCode(
  { clock }: ExecDeps,
  getState: () => Promise<ExecState>,
  signal: AbortSignal,
): Promise<number> {
  for (;;) {
    const { Running: isRunning, ExitCode: code } = await getState();
    if (!isRunning && code !== null) return code;
    await sleep(clock, EXIT_POLL_MS, signal);
  }
}

/** Splits a program's output into lines, and keeps the end of the output. */
class OutputTail {
  readonly #decoder = new StringDecoder('utf8');
  readonly #onLine: ((line: string) => void) | undefined;
  #partialLine = '';
  #tail = '';

  constructor(onLine?: (line: string) => void) {
    this.#onLine = onLine;
  }
  /** Returns the end of the output as one redacted line. */
  format(redact: TextRedactor): string {
    return redact(this.#tail)
      .slice(-limits.backup_detail_bytes_max)
      .replace(/[\s\p{Cc}]+/gu, ' ')
      .trim();
  }
  add(data: Buffer): void {
    const text = this.#decoder.write(data);
    this.#tail += text;
    if (this.#tail.length > KEPT_CHARACTERS_MAX) this.#tail = CUT_MARK + this.#tail.slice(-KEPT_CHARACTERS_MAX);
    const lines = (this.#partialLine + text).split('\n');
    this.#partialLine = lines.pop() ?? '';
    for (const line of lines) this.#onLine?.(line);
    if (this.#partialLine.length > LINE_CHARACTERS_MAX) this.end();
  }
  end(): void {
    if (this.#partialLine !== '') this.#onLine?.(this.#partialLine);
    this.#partialLine = '';
  }
}
