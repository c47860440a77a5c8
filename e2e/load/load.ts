import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { must } from '../../lib/assert.js';
import type { Lab } from '../lab/lab.js';
import { patiently, Wait } from '../lab/patience.js';
import { CLIENT_IN_IMAGE } from './probe-image.js';
import type { Line, Second, Summary } from './report.js';

const CLIENT = join(import.meta.dirname, 'client.js');

export interface LoadOptions {
  /** http://HOST:PORT/PATH, https://…, or udp://HOST:PORT */
  url: string;
  /** Requests per second. Default: 250. */
  rate?: number;
  /** Number of connections (for UDP, sockets) to reuse in turn. Default: 0, which means a new one for each request. */
  kept?: number;
  /** Maximum number of open requests. Only a busy or a broken machine reaches it. */
  most?: number;
  /** Milliseconds after which a request without a complete answer fails. Default: 3000. */
  timeout?: number;
  /** Ends after this number of requests. */
  count?: number;
  /** A form to post with each request. */
  form?: string;
  /** The name of the site, if the URL has an address. */
  site?: string;
  /** PEM: the root to trust. */
  ca?: string;
}

/**
 * Options for loads in which every request must be answered, however busy the machine is. The kernel gives up on a
 * connection after two minutes.
 */
export const PATIENT = { most: 100, timeout: 150_000 } as const;

/**
 * A running load client, either in a host of a lab or, with `container`, inside that container. The container must use
 * the probe image.
 */
export class Load {
  /** The counts of each second so far. */
  readonly seconds: Second[] = [];
  readonly #child: ChildProcess;
  readonly #url: string;
  readonly #exited: Promise<unknown>;
  #summary: Summary | undefined;
  #begun = false;
  #errors = '';
  readonly #onLine = new Set<() => void>();

  private constructor(child: ChildProcess, url: string) {
    this.#child = child;
    this.#url = url;
    this.#exited = once(child, 'close');
    child.stderr?.setEncoding('utf8').on('data', (text: string) => (this.#errors += text));
    createInterface({ input: must(child.stdout, 'its output') }).on('line', (line) => this.#hear(line));
    child.once('close', () => this.#wake());
  }

  /** Starts a client. Resolves after the outcome of the first request. */
  static async start(lab: Lab, host: string, options: LoadOptions, container?: string): Promise<Load> {
    const flags = Object.entries(options).map(([name, value]) => `--${name}=${String(value)}`);
    const inside = ['docker', 'exec', '-i', container ?? '', 'node', CLIENT_IN_IMAGE];
    const program = container === undefined ? [process.execPath, CLIENT] : inside;
    // The client ends with its standard input, because a signal would only reach the programs that start it in the
    // host.
    const load = new Load(lab.start(host, [...program, ...flags, '--stdin']), options.url);
    await load.#until(() => load.#begun);
    return load;
  }

  /** Resolves after `count` more seconds of load. Use it before and after a change. */
  async more(count: number): Promise<void> {
    const target = this.seconds.length + count;
    await this.#until(
      () => this.seconds.length >= target,
      () => `${this.seconds.length} seconds`,
    );
  }
  /** Resolves after `count` more requests have been answered. */
  async answers(count: number): Promise<void> {
    const answered = (): number => this.seconds.reduce((sum, { ok }) => sum + ok, 0);
    const target = answered() + count;
    await this.#until(
      () => answered() >= target,
      () => `${answered()} answers`,
    );
  }
  /** Resolves after a second for which `condition` holds. */
  async until(condition: (second: Second) => boolean): Promise<void> {
    let looked = this.seconds.length;
    await this.#until(() => {
      const fresh = this.seconds.slice(looked);
      looked = this.seconds.length;
      return fresh.some(condition);
    });
  }
  /** Ends the load after the open requests. Returns the outcome of all requests. */
  async stop(): Promise<Summary> {
    this.#child.stdin?.end();
    return this.done();
  }
  /** Waits until the load ends by itself (see `count`). */
  async done(): Promise<Summary> {
    await patiently(`the end of the load on ${this.#url}`, this.#exited);
    if (!this.#summary) throw new Error(`the load on ${this.#url} ended without a word: ${this.#errors}`);
    return this.#summary;
  }

  #hear(text: string): void {
    const line = JSON.parse(text) as Line;
    if (line.type === 'begun') this.#begun = true;
    else if (line.type === 'second') this.seconds.push(line);
    else this.#summary = line;
    this.#wake();
  }
  #wake(): void {
    for (const look of this.#onLine) look();
  }
  /** `news`: describes the progress, so that the wait does not count as hung. */
  #until(condition: () => boolean, news = () => ''): Promise<void> {
    return new Promise((resolve, reject) => {
      const wait = new Wait(`the load on ${this.#url}`, (error) => {
        this.#onLine.delete(look);
        reject(error);
      });
      const look = (): void => {
        const ended = this.#child.exitCode !== null || this.#child.signalCode !== null;
        wait.hear(news());
        if (condition()) resolve();
        else if (ended) reject(new Error(`the load on ${this.#url} has ended: ${this.#errors}`));
        else return;
        this.#onLine.delete(look);
        wait.end();
      };
      this.#onLine.add(look);
      look();
    });
  }
}
