/**
 * Starts external programs, such as nft, through a small, long-lived shell, because starting them directly is slow.
 * Node.js forks its own process for each start, which blocks its main thread for milliseconds, and longer with every
 * megabyte of memory. That adds up, since every change of the cluster's networks starts several programs on each node.
 */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { Socket } from 'node:net';
import { withDefaultOomScore } from '../../lib/oom-score.js';

export interface ProgramResult {
  code: number;
  stdout: string;
  stderr: string;
}

export interface LaunchRequest {
  argv: readonly string[];
  /** The path of the file that becomes the program's stdin. */
  input: string;
  /** The limit for stdout and stderr together. */
  bytesMax: number;
}

/**
 * Waits for the program, and kills it if the shell is terminated. It does not kill the process group, because the
 * wireguard-go daemon stays in that group after its start and must keep running.
 */
const WAIT_SCRIPT = `trap 'kill -KILL $!; exit' TERM; wait $!; code=$?; trap - TERM`;
/** The shell appends this marker, with the exit code, to stdout and stderr. No text output contains a zero byte. */
const PRINT_END_MARKER = String.raw`printf '\0end %03d' $code`;
const END_MARKER = { start: '\0end ', length: '\0end 000'.length };

/**
 * The shell prefixes errors with a line number, as in "sh: 12: exec: nft: not found". The prefix is removed, so that
 * the same error always has the same message.
 */
const SHELL_ERROR_PREFIX = /^sh: (line )?\d+: (exec: )?/;

const quoteForShell = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

/** Collects stdout or stderr of one program. */
class OutputBuffer {
  readonly #chunks: Buffer[] = [];
  #tail = '';
  bytes = 0;

  add(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#tail = (this.#tail + chunk.subarray(-END_MARKER.length).toString('latin1')).slice(-END_MARKER.length);
    this.bytes += chunk.length;
  }
  /** The exit code. Undefined until the end marker has arrived. */
  get code(): number | undefined {
    const isComplete = this.#tail.length === END_MARKER.length && this.#tail.startsWith(END_MARKER.start);
    return isComplete ? Number(this.#tail.slice(END_MARKER.start.length)) : undefined;
  }
  get text(): string {
    return Buffer.concat(this.#chunks).subarray(0, -END_MARKER.length).toString();
  }
}

interface ActiveRun {
  stdout: OutputBuffer;
  stderr: OutputBuffer;
  bytesMax: number;
  resolve: (result: ProgramResult) => void;
  reject: (error: Error) => void;
}

/**
 * Runs one program at a time. The shell exits with this process, since its stdin then closes. An idle shell does not
 * keep this process alive.
 */
export class ShellLauncher {
  readonly #shell: ChildProcessWithoutNullStreams;
  #activeRun: ActiveRun | undefined;
  #isClosed = false;

  /** Some failures to start the shell are thrown here. Others make the first run fail. */
  constructor(env: Record<string, string>) {
    const [program, ...args] = withDefaultOomScore(['sh']);
    const shell = spawn(program, args, { env });
    this.#shell = shell;
    shell.on('error', (error) => this.close(error));
    if (shell.pid === undefined) return;
    shell.on('exit', () => this.close(new Error('the shell that starts it has ended')));
    shell.stdin.on('error', (error) => this.close(error));
    shell.stdout.on('data', (chunk: Buffer) => this.#handleOutput('stdout', chunk));
    shell.stderr.on('data', (chunk: Buffer) => this.#handleOutput('stderr', chunk));
    this.#setKeepAlive('unref');
  }

  get isIdle(): boolean {
    return !this.#isClosed && !this.#activeRun;
  }

  /** Resolves with any exit code. As in shells, it is 126 or 127 if the program cannot be started. */
  run({ argv, input, bytesMax }: LaunchRequest): Promise<ProgramResult> {
    return new Promise((resolve, reject) => {
      if (argv.some((word) => word.includes('\0'))) throw new Error('an argument has a zero byte');
      this.#activeRun = { stdout: new OutputBuffer(), stderr: new OutputBuffer(), bytesMax, resolve, reject };
      if (this.#shell.pid === undefined) return; // the shell's `error` event follows
      this.#setKeepAlive('ref');
      const program = `(exec ${argv.map(quoteForShell).join(' ')}) <${quoteForShell(input)}`;
      this.#shell.stdin.write(`${program} & ${WAIT_SCRIPT}; ${PRINT_END_MARKER}; ${PRINT_END_MARKER} >&2\n`);
    });
  }

  /** Ends the shell and kills its program, whose run fails with `reason`. */
  close(reason = new Error('it was stopped')): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#activeRun?.reject(reason);
    this.#activeRun = undefined;
    if (this.#shell.pid === undefined) return;
    this.#shell.kill();
    for (const pipe of this.#shell.stdio) pipe?.destroy();
  }

  #handleOutput(name: 'stdout' | 'stderr', chunk: Buffer): void {
    const run = this.#activeRun;
    if (!run) return this.close(); // output of a process that a program left behind
    const { stdout, stderr, bytesMax, resolve } = run;
    run[name].add(chunk);
    if (stdout.bytes + stderr.bytes > bytesMax) return this.close(new Error('its output is too large'));
    if (stdout.code === undefined || stderr.code === undefined) return;
    this.#activeRun = undefined;
    this.#setKeepAlive('unref');
    resolve({ code: stdout.code, stdout: stdout.text, stderr: stderr.text.replace(SHELL_ERROR_PREFIX, '') });
  }

  #setKeepAlive(method: 'ref' | 'unref'): void {
    this.#shell[method]();
    for (const pipe of this.#shell.stdio) if (pipe instanceof Socket) pipe[method]();
  }
}
