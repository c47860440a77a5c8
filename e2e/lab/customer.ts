/** Rented servers, and a machine with swarm-ts from which a user reaches them. */
import type { ChildProcess } from 'node:child_process';
import { stripVTControlCharacters } from 'node:util';
import { makeBare } from './bare.js';
import type { Lab } from './lab.js';
import type { Machine } from './machine.js';
import type { MinimalDebian } from './minimal-debian.js';
import { hear, patiently, show } from './patience.js';
import { rent } from './rented.js';
import { shellWord, type Result } from './run.js';
import { LabSsh } from './ssh.js';

const FOLDER = '/var/lib/shop';

export class Customer {
  /** h1, h2 and so on. */
  readonly servers: Machine[] = [];
  /** The last host of the lab. */
  readonly laptop: string;
  readonly #lab: Lab;
  readonly #env: Record<string, string>;

  private constructor(lab: Lab, laptop: string, env: Record<string, string>) {
    this.#lab = lab;
    this.laptop = laptop;
    this.#env = env;
  }

  /** The laptop has Docker, Node.js, and the package in the file swarm-ts.tgz. */
  static async of(lab: Lab, debian: MinimalDebian, swarmTs: Buffer): Promise<Customer> {
    const [mirror = '', ...others] = lab.hosts.map(({ name }) => name).reverse();
    const ssh = await LabSsh.of(lab);
    const customer = await Customer.withoutServers(lab, ssh, swarmTs);
    customer.servers.push(...(await rent(lab, others.reverse(), { debian, ssh, mirror })));
    return customer;
  }

  /** Like `of`, and leaves the other hosts as they are. */
  static async withoutServers(lab: Lab, ssh: LabSsh, swarmTs: Buffer): Promise<Customer> {
    const laptop = lab.hosts.at(-1)?.name ?? '';
    await makeBare(lab, laptop);
    const customer = new Customer(lab, laptop, { ...(await ssh.client(laptop)), npm_config_prefix: '/usr/local' });
    await customer.type('cat >swarm-ts.tgz', swarmTs);
    return customer;
  }

  /** Makes this command line the laptop's `node`. */
  async useNode(argv: readonly string[]): Promise<void> {
    const script = `#!/bin/sh\nexec ${argv.map(shellWord).join(' ')} "$@"\n`;
    await this.type('cat >/run/lab/bin/node; chmod +x /run/lab/bin/node', script);
  }

  /** Runs a script on the laptop, which must succeed. Returns its standard output. */
  type(script: string, input?: string | Buffer): Promise<string> {
    return this.#lab.must(this.laptop, shell(script), { env: this.#env, input });
  }

  try(script: string): Promise<Result> {
    return this.#lab.exec(this.laptop, shell(script), { env: this.#env });
  }

  start(script: string): ChildProcess {
    const variables = Object.entries(this.#env).map((pair) => pair.join('='));
    return this.#lab.start(this.laptop, ['env', ...variables, ...shell(script)]);
  }

  /** Starts a script in a terminal, and gives `answer` to each question. */
  atTerminal(script: string, answer = 'y'): Session {
    const command = shellWord(`set -e; stty cols 200 rows 50\n${script}`);
    const child = this.start(`SHELL=/bin/bash exec script --quiet --command ${command} /dev/null`);
    let [screen, answered] = ['', 0];
    child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      screen += text;
      hear(() => text.split('\n'));
      for (; answered < screen.split('[y/N]').length - 1; answered++) child.stdin?.write(`${answer}\r`);
    });
    const hide = show(() => `the terminal:\n${stripVTControlCharacters(screen)}`);
    const ended = new Promise<void>((resolve) => child.once('close', () => resolve())).finally(hide);
    const shows = (pattern: RegExp): Promise<void> =>
      new Promise((resolve, reject) => {
        const look = (): void => void (pattern.test(screen) && resolve());
        child.stdout?.on('data', look);
        look();
        void ended.then(() => reject(new Error(`the terminal has not shown ${pattern}:\n${screen}`)));
      });
    return {
      screen: () => screen,
      shows: async (...patterns) => {
        for (const pattern of patterns) await patiently(`the terminal shows ${pattern}`, shows(pattern));
      },
      interrupt: () => void child.stdin?.write('\x03'),
      ended: () => patiently('the script ends', ended),
    };
  }
}

export interface Session {
  screen(): string;
  /** Waits for one after the other. Rejects if the script ends before. */
  shows(...patterns: RegExp[]): Promise<void>;
  /** Presses Ctrl-C. */
  interrupt(): void;
  ended(): Promise<void>;
}

const shell = (script: string): string[] => ['bash', '-ec', `mkdir -p ${FOLDER}; cd ${FOLDER}\n${script}`];
