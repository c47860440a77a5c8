/**
 * A client of one HAProxy worker process: either the newest, or an old worker that only serves its remaining
 * connections.
 *
 * It caches the worker's setup (backends, servers and routes), which it reads from the worker at first and after each
 * failed command. A "closed" server is in maintenance mode: it gets no new requests, and is drained.
 */
import type { Clock } from '../../lib/clock.js';
import { hasCode, swarmError } from '../../lib/errors.js';
import { groupBy } from '../../lib/group-by.js';
import type { Connection } from './abort.js';
import {
  readConnections,
  readDigest,
  readIsStopping,
  readMap,
  readRefusals,
  readRows,
  readTable,
  type Row,
} from './answers.js';
import { changesBetween, serverPath, type Changes } from './changes.js';
import { drainAction, type ClosedServer, type DrainRecords } from './drain.js';
import { fit, withServersOf } from './fit.js';
import { readOutcomes, SHOW_OUTCOMES, subtractOutcomes, type BackendOutcomes } from './outcomes.js';
import { HOLDS_FILE, inside, routesFile } from './paths.js';
import type { WorkerCounts } from './request-counts.js';
import { STREAMS } from './settings-file.js';
import { HANDED_OVER, serverOf, type Setup } from './setup.js';
import type { Ask } from './socket.js';
import { WAITING_ROOM } from './waiting-room.js';
import { WorkerCertificates } from './worker-certificates.js';

/** Half of HAProxy's default buffer. */
const LINE_MOST = 8_000;
/** The flags by which `show stat` selects the types of rows. */
const [BACKENDS, SERVERS] = [2, 4];

export class Worker {
  readonly certificates: WorkerCertificates;
  readonly #ask: Ask;
  readonly #prefix: string;
  readonly #clock: Clock;
  #digest = '';
  #setup: Setup = { backends: new Map(), routes: { http: new Map(), https: new Map() }, holds: undefined };
  /** By "backend/server". */
  readonly #closed = new Map<string, ClosedServer>();
  #isHandedOver = false;
  /** The last reading of held and lost requests. Undefined if this worker does not count them. */
  #outcomes: BackendOutcomes | undefined;
  /**
   * The desired setup that was last applied. Undefined if the cached setup must be read again; null if it was read, and
   * nothing was applied since.
   */
  #followed: Setup | null | undefined;

  private constructor(master: Ask, pid: number, clock: Clock) {
    this.#ask = master;
    this.#prefix = `@!${pid} `;
    this.#clock = clock;
    this.certificates = new WorkerCertificates((line) => this.#show(line));
  }

  /** Throws PROXY_GONE or PROXY_SILENT if the worker does not respond. */
  static async read(master: Ask, pid: number, clock: Clock): Promise<Worker> {
    const worker = new Worker(master, pid, clock);
    await worker.#read();
    worker.#outcomes = await worker.#readOutcomes();
    return worker;
  }

  /** The digest of the settings file with which the worker has started. */
  get digest(): string {
    return this.#digest;
  }
  get setup(): Setup {
    return this.#setup;
  }

  /** Returns the ids of the tasks that may get requests, or still have open requests. */
  *tasksInUse(): Iterable<string> {
    for (const servers of this.#setup.backends.values())
      for (const server of servers.keys()) yield serverOf(server).taskId;
    for (const { server, open, isReleased } of this.#closed.values()) if (open > 0 && !isReleased) yield server.taskId;
  }

  /**
   * Applies as much of `desired` as is possible without a reload. If a command fails, it still runs the others, and
   * then throws PROXY_REFUSED.
   */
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
   * For a worker other than the serving worker. Once a worker has closed its ports, HAProxy refuses to change its
   * servers. So the worker is told to pass all further requests to the serving worker.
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

  /** Takes the next step of draining for each closed server. */
  async drain(records: DrainRecords, reset: (connections: Connection[]) => Promise<void>): Promise<void> {
    await this.#countOpen();
    const now = this.#clock.monotonic();
    const due = groupBy([...this.#closed], ([, closed]) => drainAction(closed, records, now));
    const overdue = new Map(due.get('reset'));
    await reset(await this.#connectionsTo(overdue, records));
    for (const closed of overdue.values()) closed.resetAt = now;
    for (const [, closed] of [...overdue, ...(due.get('release') ?? [])]) closed.isReleased = true;
    await this.#run((due.get('shutdown') ?? []).map(([path]) => `shutdown sessions server ${path}`));
    if (this.#isHandedOver) return;
    // HAProxy refuses to delete a server that has connections.
    for (const [path] of due.get('delete') ?? [])
      if ((await this.#run([`del server ${path}`])).length === 0) this.#closed.delete(path);
  }

  /**
   * Returns the statistics since the last call. The counters are cleared, since HAProxy's mean latency reflects recent
   * requests only after a reset.
   */
  async takeCounts(): Promise<WorkerCounts> {
    const rows = await this.#rows('-1', BACKENDS + SERVERS, `; ${this.#prefix}clear counters all`);
    const before = this.#outcomes;
    if (!before) return { rows };
    const now = await this.#readOutcomes().catch((error: unknown) => {
      // The rows of a worker that has just exited still count.
      if (hasCode(error, 'PROXY_SILENT') || hasCode(error, 'PROXY_GONE')) return undefined;
      throw error;
    });
    this.#outcomes = now ?? before;
    return { rows, outcomes: now ? subtractOutcomes(now, before) : new Map() };
  }

  async #readOutcomes(): Promise<BackendOutcomes | undefined> {
    return readOutcomes(await this.#ask(SHOW_OUTCOMES.map((command) => this.#prefix + command).join('; ')));
  }

  #note({ opened, closed }: Changes, setup: Setup, wanted: Setup): void {
    for (const path of opened) this.#closed.delete(path);
    for (const path of closed) this.#close(path, Infinity);
    this.#setup = setup;
    this.#followed = wanted;
  }

  #close(path: string, open: number): void {
    const [backend = '', name = ''] = path.split('/');
    this.#closed.set(path, { backend, server: serverOf(name), since: this.#clock.monotonic(), open, streams: 0 });
  }

  /**
   * Open requests can only end, or become streams. Streams are counted last, so that no ordinary request is mistaken
   * for a stream.
   */
  async #countOpen(): Promise<void> {
    const busy = [...this.#closed].filter(([, { open }]) => open > 0);
    if (busy.length === 0) return;
    const opens = new Map<string, number>();
    for (const backend of new Set(busy.map(([, closed]) => closed.backend)))
      for (const { server = '', open } of await this.#rows(backend, SERVERS))
        opens.set(serverPath(backend, server), open);
    const streams = readTable(await this.#show(`show table ${STREAMS}`));
    for (const [path, closed] of busy) {
      closed.open = opens.get(path) ?? 0;
      closed.streams = streams && (streams.get(path) ?? 0);
    }
  }

  /**
   * Selects all connections to lost tasks. Other tasks may still serve other backends on the same port, so their
   * connections are selected individually.
   */
  async #connectionsTo(servers: ReadonlyMap<string, ClosedServer>, { lost }: DrainRecords): Promise<Connection[]> {
    const whole = [...servers.values()].map(({ server }) => server).filter(({ taskId }) => lost.has(taskId));
    if (whole.length === servers.size) return whole;
    const single = readConnections(await this.#show('show fd')).flatMap(({ path, ownPort }) => {
      const closed = servers.get(path);
      return closed ? { ...closed.server, ownPort } : [];
    });
    return [...whole, ...single];
  }

  async #read(): Promise<void> {
    const info = await this.#show('show info');
    const digest = readDigest(info);
    if (digest === undefined) throw swarmError('PROXY_SILENT', { detail: info.trim() });
    const rows = await this.#rows('-1', BACKENDS + SERVERS);
    const http = readMap(await this.#show(`show map ${inside(routesFile('http'))}`));
    const https = readMap(await this.#show(`show map ${inside(routesFile('https'))}`));
    const holds = await this.#readHolds(rows);
    const backends = new Map(rows.map(({ backend }) => [backend, new Map<string, number>()]));
    this.#closed.clear();
    for (const { backend, server, weight, isClosed, open } of rows) {
      if (server === undefined || server === WAITING_ROOM) continue;
      if (!isClosed) backends.get(backend)?.set(server, weight);
      else this.#close(serverPath(backend, server), open);
    }
    this.#digest = digest;
    this.#setup = { backends, routes: { http, https }, holds };
    this.#followed = null;
  }

  /**
   * Reads the deadlines until which backends hold requests. A hold that was only half begun or half ended gets the
   * deadline 0, which differs from every desired deadline.
   */
  async #readHolds(rows: readonly Row[]): Promise<Setup['holds']> {
    const rooms = new Map(rows.filter(({ server }) => server === WAITING_ROOM).map((row) => [row.backend, row]));
    if (rooms.size === 0) return undefined;
    const listed = [...readMap(await this.#show(`show map ${inside(HOLDS_FILE)}`))].filter(([name]) => rooms.has(name));
    return new Map(listed.map(([name, deadline]) => [name, rooms.get(name)?.isClosed ? 0 : Number(deadline)]));
  }

  async #rows(backend: string, kinds: number, then = ''): Promise<Row[]> {
    const text = await this.#show(`show stat ${backend} ${kinds} -1${then}`);
    if (!text.startsWith('# pxname')) throw swarmError('PROXY_SILENT', { detail: text.trim() });
    return readRows(text);
  }

  #show(command: string): Promise<string> {
    return this.#ask(this.#prefix + command);
  }

  /** Sends the commands, several to a line. Returns HAProxy's error messages. */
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
