/**
 * One worker process of HAProxy, whether it is the newest or only serves the connections that it has.
 *
 * Owns: a copy of its setup. That is read from the worker, at first and after each failed command.
 */
import type { Clock, Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { readDigest, readIsStopping, readMap, readRefusals, readRows, type Row } from './answers.js';
import { changesBetween, serverPath, type Changes } from './changes.js';
import { fit, withServersOf } from './fit.js';
import { inside, routesFile } from './paths.js';
import { HANDED_OVER } from './settings-file.js';
import { serverOf, type Server, type Setup } from './setup.js';
import type { Ask } from './socket.js';
import { WorkerCertificates } from './worker-certificates.js';

/** Half of HAProxy's default buffer. */
const LINE_MOST = 8_000;
/** `show stat` takes a sum of these. */
const [BACKENDS, SERVERS] = [2, 4];
/** The time that HAProxy has to move requests to other tasks, after their connections were reset. */
const AFTER_LOSS: Millis = 1_000;

/** A server that gets no new requests. */
interface Closed {
  /** When its requests are ended. */
  until: Millis;
  hasRequests: boolean;
  isLost?: true;
}

const serverAt = (path: string): Server => serverOf(path.slice(path.indexOf('/') + 1));

export class Worker {
  readonly certificates: WorkerCertificates;
  readonly #ask: Ask;
  readonly #prefix: string;
  readonly #clock: Clock;
  #digest = '';
  #setup: Setup = { backends: new Map(), routes: { http: new Map(), https: new Map() } };
  /** By path. */
  readonly #closed = new Map<string, Closed>();
  #isHandedOver = false;
  /** Undefined: the copy must be read. Null: it was read, and has followed nothing since. */
  #followed: Setup | null | undefined;

  private constructor(master: Ask, pid: number, clock: Clock) {
    this.#ask = master;
    this.#prefix = `@!${pid} `;
    this.#clock = clock;
    this.certificates = new WorkerCertificates((line) => this.#show(line));
  }

  /** Throws the errors of `Ask`. */
  static async read(master: Ask, pid: number, clock: Clock): Promise<Worker> {
    const worker = new Worker(master, pid, clock);
    await worker.#read();
    return worker;
  }

  /** That of the settings with which it has started. */
  get digest(): string {
    return this.#digest;
  }
  get setup(): Setup {
    return this.#setup;
  }

  /** Returns the tasks that may get requests, or still work on some. */
  *tasksInUse(): Iterable<string> {
    for (const servers of this.#setup.backends.values())
      for (const server of servers.keys()) yield serverOf(server).taskId;
    for (const path of this.#draining()) yield serverAt(path).taskId;
  }

  /** Gives it as much of `wanted` as it can take. Throws PROXY_REFUSED after it has taken the rest. */
  async follow(wanted: Setup): Promise<void> {
    if (this.#followed === wanted) return;
    if (this.#followed === undefined) await this.#read();
    const next = fit(wanted, this.#setup);
    const changes = changesBetween(this.#setup, next, (path) => this.#closed.has(path));
    this.#followed = undefined;
    const [detail] = await this.#run(changes.commands);
    if (detail !== undefined) throw swarmError('PROXY_REFUSED', { detail });
    this.#note(changes, next, wanted);
  }

  /**
   * For a worker that is not the serving one. Once it has closed its ports, HAProxy refuses to change its servers. So it
   * is told to pass all further requests to the serving worker.
   */
  async giveWay(wanted: Setup): Promise<void> {
    if (!this.#isHandedOver) {
      if (!readIsStopping(await this.#show('show info'))) return this.follow(wanted);
      if (this.#followed === undefined) await this.#read();
      const [detail] = readRefusals(
        await this.#ask(`experimental-mode on; ${this.#prefix}set var ${HANDED_OVER} bool(1)`),
      );
      if (detail !== undefined) throw swarmError('PROXY_REFUSED', { detail });
      this.#isHandedOver = true;
    }
    if (this.#followed === wanted) return;
    const next = withServersOf(this.#setup, wanted);
    this.#note(
      changesBetween(this.#setup, next, () => false),
      next,
      wanted,
    );
  }

  /** Stops waiting for the requests of lost tasks. Returns their servers, each only once. */
  giveUp(lost: Pick<ReadonlySet<string>, 'has'>): Server[] {
    return [...this.#closed].flatMap(([path, closed]) => {
      if (closed.isLost || !lost.has(serverAt(path).taskId)) return [];
      closed.isLost = true;
      closed.until = Math.min(closed.until, this.#clock.monotonic() + AFTER_LOSS);
      return serverAt(path);
    });
  }

  /** Finds out which closed servers have ended their requests. When their time is over, ends the rest, and deletes them. */
  async drain(): Promise<void> {
    for (const backend of new Set(this.#draining().map((path) => path.slice(0, path.indexOf('/'))))) {
      for (const { server = '', open } of await this.#rows(backend, SERVERS)) {
        const closed = this.#closed.get(serverPath(backend, server));
        if (closed) closed.hasRequests = open > 0;
      }
    }
    for (const [path, closed] of this.#closed) {
      if (!this.#isOverdue(closed)) continue;
      if (closed.hasRequests) await this.#run([`shutdown sessions server ${path}`]);
      closed.hasRequests = false;
      // HAProxy refuses while the server has connections.
      if (!this.#isHandedOver && (await this.#run([`del server ${path}`])).length === 0) this.#closed.delete(path);
    }
  }

  /** Returns the figures since the last call. HAProxy's mean latency follows recent requests only after a reset. */
  takeCounts(): Promise<Row[]> {
    return this.#rows('-1', BACKENDS + SERVERS, `; ${this.#prefix}clear counters all`);
  }

  #note({ opened, closed }: Changes, setup: Setup, wanted: Setup): void {
    for (const path of opened) this.#closed.delete(path);
    for (const path of closed) this.#closed.set(path, this.#closing(true));
    this.#setup = setup;
    this.#followed = wanted;
  }

  #draining(): string[] {
    return [...this.#closed].flatMap(([path, closed]) => (closed.hasRequests && !this.#isOverdue(closed) ? path : []));
  }
  #closing(hasRequests: boolean): Closed {
    return { until: this.#clock.monotonic() + limits.route_drain_ms, hasRequests };
  }
  #isOverdue({ until }: Closed): boolean {
    return this.#clock.monotonic() >= until;
  }

  async #read(): Promise<void> {
    const info = await this.#show('show info');
    const digest = readDigest(info);
    if (digest === undefined) throw swarmError('PROXY_SILENT', { detail: info.trim() });
    const rows = await this.#rows('-1', BACKENDS + SERVERS);
    const http = readMap(await this.#show(`show map ${inside(routesFile('http'))}`));
    const https = readMap(await this.#show(`show map ${inside(routesFile('https'))}`));
    const backends = new Map(rows.map(({ backend }) => [backend, new Map<string, number>()]));
    this.#closed.clear();
    for (const { backend, server, weight, isClosed, open } of rows) {
      if (server === undefined) continue;
      if (!isClosed) backends.get(backend)?.set(server, weight);
      else this.#closed.set(serverPath(backend, server), this.#closing(open > 0));
    }
    this.#digest = digest;
    this.#setup = { backends, routes: { http, https } };
    this.#followed = null;
  }

  async #rows(backend: string, kinds: number, then = ''): Promise<Row[]> {
    const text = await this.#show(`show stat ${backend} ${kinds} -1${then}`);
    if (!text.startsWith('# pxname')) throw swarmError('PROXY_SILENT', { detail: text.trim() });
    return readRows(text);
  }

  #show(command: string): Promise<string> {
    return this.#ask(this.#prefix + command);
  }

  /** Sends many commands in a line. Returns the complaints. */
  async #run(commands: readonly string[]): Promise<string[]> {
    const lines: string[] = [];
    for (const command of commands.map((each) => this.#prefix + each)) {
      const last = lines.at(-1);
      if (last === undefined || last.length + command.length > LINE_MOST) lines.push(command);
      else lines[lines.length - 1] = `${last}; ${command}`;
    }
    const refusals: string[] = [];
    for (const line of lines) refusals.push(...readRefusals(await this.#ask(line)));
    return refusals;
  }
}
