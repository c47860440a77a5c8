import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { must } from '../../lib/assert.js';
import type { Lab } from '../lab/lab.js';
import { patiently } from '../lab/patience.js';
import { CommandFailure, type Result } from '../lab/run.js';
import { SSH_HOME } from '../lab/ssh.js';

type Env = Readonly<Record<string, string>>;

/** A user's shell on a host that is in no swarm. It works in that user's home. */
export class Laptop {
  readonly #lab: Lab;
  readonly #host: string;
  readonly #env: Env;

  /** `env`: from `LabSsh.client`. */
  constructor(lab: Lab, host: string, env: Env) {
    this.#lab = lab;
    this.#host = host;
    this.#env = env;
  }

  /** Returns a shell with more variables. */
  with(env: Env): Laptop {
    return new Laptop(this.#lab, this.#host, { ...this.#env, ...env });
  }

  try(script: string, input?: string): Promise<Result> {
    return this.#lab.exec(this.#host, this.#argv(script), { input });
  }
  /** Runs a script that must succeed. Returns its output, trimmed. */
  async run(script: string, input?: string): Promise<string> {
    const result = await this.try(script, input);
    if (result.code !== 0) throw new CommandFailure([script], result);
    return result.stdout.trim();
  }
  /** Runs a script that must fail. Returns its errors. */
  async refusal(script: string): Promise<string> {
    const result = await this.try(script);
    if (result.code === 0) throw new CommandFailure([script], result);
    return result.stderr;
  }

  /** Starts a command in a process group of its own, as a shell at a terminal does. */
  start(command: string): Job {
    const child = this.#lab.start(this.#host, ['setsid', '--wait', ...this.#argv(`echo $$; exec ${command}`)]);
    return new Job(command, child, (group) => this.run(`kill -INT -- -${group}`));
  }

  #argv(script: string): string[] {
    const variables = Object.entries(this.#env).map(([name, value]) => `${name}=${value}`);
    return ['env', '-C', SSH_HOME, ...variables, 'bash', '--norc', '-ec', script];
  }
}

export class Job {
  /** The lines of its output that were read so far. */
  readonly lines: string[] = [];
  errors = '';
  readonly ended: Promise<number | null>;
  readonly #command: string;
  readonly #output: AsyncIterator<string>;
  readonly #group: Promise<IteratorResult<string>>;
  readonly #interrupt: (group: string) => Promise<unknown>;

  constructor(command: string, child: ChildProcess, interrupt: (group: string) => Promise<unknown>) {
    this.#command = command;
    this.#interrupt = interrupt;
    this.#output = createInterface({ input: must(child.stdout, 'its output') })[Symbol.asyncIterator]();
    this.#group = this.#output.next();
    child.stderr?.setEncoding('utf8').on('data', (text: string) => (this.errors += text));
    this.ended = once(child, 'close').then(([code]) => code as number | null);
  }

  /** Reads on to the next line that matches, and returns the match. */
  async line(pattern: RegExp): Promise<RegExpExecArray> {
    for (;;) {
      const next = await patiently(`${this.#command} prints ${String(pattern)}`, this.#output.next());
      if (next.done) throw new Error(`${this.#command} has ended with ${String(await this.ended)}: ${this.errors}`);
      this.lines.push(next.value);
      const match = pattern.exec(next.value);
      if (match) return match;
    }
  }

  /** Presses Ctrl-C. Returns the exit code. */
  async interrupt(): Promise<number | null> {
    await this.#interrupt(String((await this.#group).value));
    return patiently(`${this.#command} ends`, this.ended);
  }
}
