/**
 * Starts programs through a small, long-lived shell. Node.js forks its own process for each start, which blocks its
 * main thread for milliseconds, and longer with every megabyte of memory. A change of the networks starts several
 * programs on each node.
 */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { Socket } from 'node:net';
import { resetOomScore } from '../../lib/oom-score.js';

export interface Outcome {
  code: number;
  stdout: string;
  stderr: string;
}

export interface Launch {
  argv: readonly string[];
  /** The path of the file that becomes the program's stdin. */
  input: string;
  /** The limit for stdout and stderr together. */
  bytesMax: number;
}

/** Only the program is killed, not its process group: the wireguard-go daemon stays in that group after its start. */
const WAIT = `trap 'kill -KILL $!; exit' TERM; wait $!; code=$?; trap - TERM`;
/** The shell appends this marker, with the exit code, to stdout and stderr. No text output contains a zero byte. */
const PRINT_END = String.raw`printf '\0end %03d' $code`;
const END = { start: '\0end ', length: '\0end 000'.length };

/**
 * The shell prefixes errors with a line number, as in "sh: 12: exec: nft: not found". The prefix is removed, so that
 * the same fault always has the same message.
 */
const SHELLS_PREFIX = /^sh: (line )?\d+: (exec: )?/;

const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

/** Collects stdout or stderr of one program. */
class Output {
  readonly #chunks: Buffer[] = [];
  #tail = '';
  bytes = 0;

  add(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#tail = (this.#tail + chunk.subarray(-END.length).toString('latin1')).slice(-END.length);
    this.bytes += chunk.length;
  }
  /** The exit code. Undefined until the end marker has arrived. */
  get code(): number | undefined {
    const isOver = this.#tail.length === END.length && this.#tail.startsWith(END.start);
    return isOver ? Number(this.#tail.slice(END.start.length)) : undefined;
  }
  get text(): string {
    return Buffer.concat(this.#chunks).subarray(0, -END.length).toString();
  }
}

interface Run {
  stdout: Output;
  stderr: Output;
  bytesMax: number;
  resolve: (outcome: Outcome) => void;
  reject: (error: Error) => void;
}

/**
 * Runs one program at a time. The shell exits with this process, since its stdin then closes. An idle shell does not
 * keep this process alive.
 */
export class Launcher {
  readonly #shell: ChildProcessWithoutNullStreams;
  #run: Run | undefined;
  #isOver = false;

  /** Some failures to start the shell are thrown here. Others make the first run fail. */
  constructor(env: Record<string, string>) {
    const [program, ...args] = resetOomScore(['sh']);
    const shell = spawn(program, args, { env });
    this.#shell = shell;
    shell.on('error', (error) => this.end(error));
    if (shell.pid === undefined) return;
    shell.on('exit', () => this.end(new Error('the shell that starts it has ended')));
    shell.stdin.on('error', (error) => this.end(error));
    shell.stdout.on('data', (chunk: Buffer) => this.#read('stdout', chunk));
    shell.stderr.on('data', (chunk: Buffer) => this.#read('stderr', chunk));
    this.#hold('unref');
  }

  get isIdle(): boolean {
    return !this.#isOver && !this.#run;
  }

  /** Resolves with any exit code. As in shells, it is 126 or 127 if the program cannot be started. */
  run({ argv, input, bytesMax }: Launch): Promise<Outcome> {
    return new Promise((resolve, reject) => {
      if (argv.some((word) => word.includes('\0'))) throw new Error('an argument has a zero byte');
      this.#run = { stdout: new Output(), stderr: new Output(), bytesMax, resolve, reject };
      if (this.#shell.pid === undefined) return; // the shell's `error` event follows
      this.#hold('ref');
      const program = `(exec ${argv.map(quoted).join(' ')}) <${quoted(input)}`;
      this.#shell.stdin.write(`${program} & ${WAIT}; ${PRINT_END}; ${PRINT_END} >&2\n`);
    });
  }

  /** Ends the shell and kills its program, whose run fails with `reason`. */
  end(reason = new Error('it was stopped')): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#run?.reject(reason);
    this.#run = undefined;
    if (this.#shell.pid === undefined) return;
    this.#shell.kill();
    for (const pipe of this.#shell.stdio) pipe?.destroy();
  }

  #read(name: 'stdout' | 'stderr', chunk: Buffer): void {
    const run = this.#run;
    if (!run) return this.end(); // output of a process that a program left behind
    const { stdout, stderr, bytesMax, resolve } = run;
    run[name].add(chunk);
    if (stdout.bytes + stderr.bytes > bytesMax) return this.end(new Error('its output is too large'));
    if (stdout.code === undefined || stderr.code === undefined) return;
    this.#run = undefined;
    this.#hold('unref');
    resolve({ code: stdout.code, stdout: stdout.text, stderr: stderr.text.replace(SHELLS_PREFIX, '') });
  }

  #hold(how: 'ref' | 'unref'): void {
    this.#shell[how]();
    for (const pipe of this.#shell.stdio) if (pipe instanceof Socket) pipe[how]();
  }
}
