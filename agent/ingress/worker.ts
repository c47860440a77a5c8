/**
 * A client of one HAProxy worker process: either the newest, or an old worker that only serves its remaining
 * connections. It caches the worker's setup (backends, servers and routes), which it reads from the worker at first and
 * after each failed command.
 *
 * Each HAProxy server is a task. A "closed" server is in maintenance mode: it gets no new requests, and is drained.
 * While a service has no task, its backend "holds" requests, that is, lets them wait in its backup server WAITING_ROOM.
 */
import type { Clock, Millis } from '../../lib/clock.js';
import { ignoreCodes, swarmError } from '../../lib/errors.js';
import type { TaskConnection } from './reset-connections.js';
import {
  parseServerConnections,
  parseSettingsDigest,
  parseIsStopping,
  parseMap,
  parseCommandErrors,
  parseStats,
  parseStickTable,
  parseVersion,
  type StatsRow,
} from './command-output.js';
import { diffSetups, formatServerPath, type SetupDiff } from './setup-diff.js';
import { decideDrainAction, delaysStop, needsProgressCheck, type ClosedServer, type DrainRecords } from './drain.js';
import { fitToExistingBackends, withoutObsoleteServers } from './fit.js';
import { parseOutcomes, SHOW_OUTCOMES, subtractOutcomes, type BackendOutcomes } from './outcomes.js';
import { HOLDS_FILE, toContainerPath, getRouteMapFile } from './paths.js';
import type { CutRequests, WorkerCounts } from './request-counts.js';
import { STREAMS_TABLE } from './settings-file.js';
import { HANDED_OVER_VARIABLE, parseBackendName, parseServerName, type WorkerSetup } from './setup.js';
import type { SendCommand } from './socket.js';
import { WAITING_ROOM } from './waiting-room.js';
import { WorkerCertificates } from './worker-certificates.js';

/** Half of HAProxy's default buffer. */
const COMMAND_LINE_MAX = 8_000;
/** The flags by which `show stat` selects the types of rows. */
const [BACKEND_ROWS, SERVER_ROWS] = [2, 4];

/** The proxy's connections to tasks, as the kernel knows them. Neither function rejects. */
export interface KernelConnections {
  reset(connections: TaskConnection[]): Promise<void>;
  measureIdleTime(task: TaskConnection): Promise<Millis>;
}

export class HaproxyWorker {
  readonly certificates: WorkerCertificates;
  readonly #sendToMaster: SendCommand;
  /** Makes the master process forward a command to this worker. */
  readonly #commandPrefix: string;
  readonly #clock: Clock;
  #settingsDigest = '';
  #version = '';
  #setup: WorkerSetup = { backends: new Map(), routes: { http: new Map(), https: new Map() }, holds: undefined };
  /** The servers that are being drained, by "backend/server". */
  readonly #closedServers = new Map<string, ClosedServer>();
  /** The requests that have run out of time since the last `takeCounts`. */
  readonly #cuts: CutRequests[] = [];
  #isHandedOver = false;
  /**
   * The last reading of the counters of requests that were held, or that the proxy itself has failed. Undefined if this
   * worker does not count them.
   */
  #lastOutcomeCounters: BackendOutcomes | undefined;
  /**
   * The desired setup that was last applied. Undefined if the cached setup must be read again; null if it was read, and
   * nothing was applied since.
   */
  #lastAppliedSetup: WorkerSetup | null | undefined;

  private constructor(sendToMaster: SendCommand, pid: number, clock: Clock) {
    this.#sendToMaster = sendToMaster;
    this.#commandPrefix = `@!${pid} `;
    this.#clock = clock;
    this.certificates = new WorkerCertificates((line) => this.#send(line));
  }

  /**
   * Connects to a worker and reads its setup. Throws PROXY_GONE if nobody listens, or PROXY_SILENT if a response is
   * late or incomplete.
   */
  static async read(sendToMaster: SendCommand, pid: number, clock: Clock): Promise<HaproxyWorker> {
    const worker = new HaproxyWorker(sendToMaster, pid, clock);
    await worker.#readSetup();
    worker.#lastOutcomeCounters = await worker.#readOutcomeCounters();
    return worker;
  }

  /** The digest of the settings file with which the worker has started. */
  get digest(): string {
    return this.#settingsDigest;
  }
  get version(): string {
    return this.#version;
  }
  get setup(): WorkerSetup {
    return this.#setup;
  }

  get closedServers(): Iterable<ClosedServer> {
    return this.#closedServers.values();
  }

  /** Returns the ids of the tasks that may get requests, or whose stop must still wait for open requests. */
  *listTasksInUse(): Iterable<string> {
    for (const servers of this.#setup.backends.values())
      for (const server of servers.keys()) yield parseServerName(server).taskId;
    for (const closed of this.#closedServers.values()) if (delaysStop(closed)) yield closed.server.taskId;
  }

  /**
   * Applies as much of `desired` as is possible without a reload. If a command fails, it still runs the others, and
   * then throws PROXY_REFUSED.
   */
  async applySetup(desired: WorkerSetup): Promise<void> {
    if (this.#lastAppliedSetup === desired) return;
    if (this.#lastAppliedSetup === undefined) await this.#readSetup();
    const next = fitToExistingBackends(desired, this.#setup);
    const changes = diffSetups(this.#setup, next, (serverKey) => this.#closedServers.has(serverKey));
    this.#lastAppliedSetup = undefined;
    const [detail] = await this.#runCommands(changes.commands);
    if (detail !== undefined) throw swarmError('PROXY_REFUSED', { detail });
    this.#recordChanges(changes, next, desired);
  }

  /**
   * Applies `desired` to a worker that a reload has replaced. Once such a worker has closed its ports, HAProxy refuses
   * to change its servers. From then on it is "handed over": it passes all further requests to the worker that now
   * serves the ports.
   */
  async handOver(desired: WorkerSetup): Promise<void> {
    if (!this.#isHandedOver) {
      if (!parseIsStopping(await this.#send('show info'))) return this.applySetup(desired);
      if (this.#lastAppliedSetup === undefined) await this.#readSetup();
      const [detail] = parseCommandErrors(
        await this.#sendToMaster(`experimental-mode on; ${this.#commandPrefix}set var ${HANDED_OVER_VARIABLE} bool(1)`),
      );
      if (detail !== undefined) throw swarmError('PROXY_REFUSED', { detail });
      this.#isHandedOver = true;
    }
    if (this.#lastAppliedSetup === desired) return;
    const next = withoutObsoleteServers(this.#setup, desired);
    this.#recordChanges(
      diffSetups(this.#setup, next, () => false),
      next,
      desired,
    );
  }

  /** Takes the next `DrainAction` for each closed server. */
  async drain(records: DrainRecords, kernel: KernelConnections): Promise<void> {
    await this.#countOpenRequests();
    const now = this.#clock.monotonic();
    for (const closed of this.#closedServers.values())
      if (needsProgressCheck(closed, records, now))
        closed.progressAt = now - (await kernel.measureIdleTime(closed.server));
    const serversByAction = Map.groupBy([...this.#closedServers], ([, closed]) =>
      decideDrainAction(closed, records, now),
    );
    const toReset = new Map(serversByAction.get('reset'));
    await kernel.reset(await this.#listConnections(toReset, records));
    for (const closed of toReset.values()) closed.resetAt = now;
    const overdue = [...toReset, ...(serversByAction.get('abandon') ?? [])];
    for (const [, closed] of overdue) if (!records.lost.has(closed.server.taskId)) this.#countCutRequests(closed);
    for (const [, closed] of [...overdue, ...(serversByAction.get('release') ?? [])]) closed.releasedAt ??= now;
    await this.#runCommands(
      (serversByAction.get('shutdown') ?? []).map(([serverKey]) => `shutdown sessions server ${serverKey}`),
    );
    if (this.#isHandedOver) return;
    // HAProxy refuses to delete a server that has connections.
    for (const [serverKey] of serversByAction.get('delete') ?? [])
      if ((await this.#runCommands([`del server ${serverKey}`])).length === 0) this.#closedServers.delete(serverKey);
  }

  /** Whether a backend that can hold requests has any open to the service's tasks, other than streams. */
  async hasOpenRequests(serviceId: string): Promise<boolean> {
    const { backends, holds } = this.#setup;
    const own = holds ? [...backends.keys()].filter((name) => parseBackendName(name).serviceId === serviceId) : [];
    const rows: StatsRow[] = [];
    for (const backend of own) rows.push(...(await this.#readStats(backend, SERVER_ROWS)));
    const busy = rows.filter(({ server, open }) => server !== WAITING_ROOM && open > 0);
    if (busy.length === 0) return false;
    const streams = parseStickTable(await this.#send(`show table ${STREAMS_TABLE}`));
    return busy.some(({ backend, server = '', open }) => open > (streams?.get(formatServerPath(backend, server)) ?? 0));
  }

  /**
   * Returns the statistics since the last call. The counters are cleared, since HAProxy's mean latency reflects recent
   * requests only after a reset.
   */
  async takeCounts(): Promise<WorkerCounts> {
    const rows = await this.#readStats('-1', BACKEND_ROWS + SERVER_ROWS, `; ${this.#commandPrefix}clear counters all`);
    const before = this.#lastOutcomeCounters;
    if (!before) return { rows, cuts: this.#cuts.splice(0) };
    // The rows of a worker that has just exited still count.
    const current = await this.#readOutcomeCounters().catch(ignoreCodes('PROXY_SILENT', 'PROXY_GONE'));
    this.#lastOutcomeCounters = current ?? before;
    return { rows, cuts: this.#cuts.splice(0), outcomes: current ? subtractOutcomes(current, before) : new Map() };
  }

  #countCutRequests(closed: ClosedServer): void {
    if (!closed.isCut) this.#cuts.push({ backend: closed.backend, count: closed.open - (closed.streams ?? 0) });
    closed.isCut = true;
  }

  async #readOutcomeCounters(): Promise<BackendOutcomes | undefined> {
    return parseOutcomes(
      await this.#sendToMaster(SHOW_OUTCOMES.map((command) => this.#commandPrefix + command).join('; ')),
    );
  }

  #recordChanges({ opened, closed }: SetupDiff, setup: WorkerSetup, desired: WorkerSetup): void {
    for (const serverKey of opened) this.#closedServers.delete(serverKey);
    for (const serverKey of closed) this.#markClosed(serverKey, Infinity);
    this.#setup = setup;
    this.#lastAppliedSetup = desired;
  }

  /** `openRequests` is Infinity until they have been counted. */
  #markClosed(serverKey: string, openRequests: number): void {
    const [backend = '', name = ''] = serverKey.split('/');
    this.#closedServers.set(serverKey, {
      backend,
      server: parseServerName(name),
      closedAt: this.#clock.monotonic(),
      open: openRequests,
      streams: 0,
    });
  }

  /**
   * Updates each closed server's numbers of open requests and of streams (WebSockets or event streams). Between the two
   * queries, a request can only end or become a stream. Streams are counted last, so that no ordinary request is
   * mistaken for a stream.
   */
  async #countOpenRequests(): Promise<void> {
    const busy = [...this.#closedServers].filter(([, { open }]) => open > 0);
    if (busy.length === 0) return;
    const openCounts = new Map<string, number>();
    for (const backend of new Set(busy.map(([, closed]) => closed.backend)))
      for (const { server = '', open } of await this.#readStats(backend, SERVER_ROWS))
        openCounts.set(formatServerPath(backend, server), open);
    const streams = parseStickTable(await this.#send(`show table ${STREAMS_TABLE}`));
    for (const [serverKey, closed] of busy) {
      closed.open = openCounts.get(serverKey) ?? 0;
      closed.streams = streams && (streams.get(serverKey) ?? 0);
    }
  }

  /**
   * Returns the connections to reset. For a lost task, whose node is down, one entry selects all its connections. Other
   * tasks may still serve other backends on the same port, so their connections are listed individually.
   */
  async #listConnections(
    servers: ReadonlyMap<string, ClosedServer>,
    { lost }: DrainRecords,
  ): Promise<TaskConnection[]> {
    const lostServers = [...servers.values()].map(({ server }) => server).filter(({ taskId }) => lost.has(taskId));
    if (lostServers.length === servers.size) return lostServers;
    const individual = parseServerConnections(await this.#send('show fd')).flatMap(({ path: serverKey, ownPort }) => {
      const closed = servers.get(serverKey);
      return closed ? { ...closed.server, ownPort } : [];
    });
    return [...lostServers, ...individual];
  }

  async #readSetup(): Promise<void> {
    const info = await this.#send('show info');
    const digest = parseSettingsDigest(info);
    if (digest === undefined) throw swarmError('PROXY_SILENT', { detail: info.trim() });
    this.#version = parseVersion(info);
    const rows = await this.#readStats('-1', BACKEND_ROWS + SERVER_ROWS);
    const http = parseMap(await this.#send(`show map ${toContainerPath(getRouteMapFile('http'))}`));
    const https = parseMap(await this.#send(`show map ${toContainerPath(getRouteMapFile('https'))}`));
    const holds = await this.#readHoldDeadlines(rows);
    const backends = new Map(rows.map(({ backend }) => [backend, new Map<string, number>()]));
    this.#closedServers.clear();
    for (const { backend, server, weight, isClosed, open } of rows) {
      if (server === undefined || server === WAITING_ROOM) continue;
      if (!isClosed) backends.get(backend)?.set(server, weight);
      else this.#markClosed(formatServerPath(backend, server), open);
    }
    this.#settingsDigest = digest;
    this.#setup = { backends, routes: { http, https }, holds };
    this.#lastAppliedSetup = null;
  }

  /**
   * Reads the deadlines until which backends hold requests. An interrupted change can leave a backend with a deadline
   * although its WAITING_ROOM server is disabled. Such a backend is returned with the deadline 0, which differs from
   * every desired deadline, so the change is repeated.
   */
  async #readHoldDeadlines(rows: readonly StatsRow[]): Promise<WorkerSetup['holds']> {
    const rooms = new Map(rows.filter(({ server }) => server === WAITING_ROOM).map((row) => [row.backend, row]));
    if (rooms.size === 0) return undefined;
    const entries = [...parseMap(await this.#send(`show map ${toContainerPath(HOLDS_FILE)}`))].filter(([name]) =>
      rooms.has(name),
    );
    return new Map(entries.map(([name, deadline]) => [name, rooms.get(name)?.isClosed ? 0 : Number(deadline)]));
  }

  /** The backend "-1" selects all backends. */
  async #readStats(backend: string, kinds: number, commandSuffix = ''): Promise<StatsRow[]> {
    const text = await this.#send(`show stat ${backend} ${kinds} -1${commandSuffix}`);
    if (!text.startsWith('# pxname')) throw swarmError('PROXY_SILENT', { detail: text.trim() });
    return parseStats(text);
  }

  #send(command: string): Promise<string> {
    return this.#sendToMaster(this.#commandPrefix + command);
  }

  /** Sends the commands, several to a line. Returns HAProxy's error messages. */
  async #runCommands(commands: readonly string[]): Promise<string[]> {
    const lines: string[] = [];
    for (const command of commands.map((text) => this.#commandPrefix + text)) {
      const last = lines.at(-1);
      if (last === undefined || last.length + command.length > COMMAND_LINE_MAX) lines.push(command);
      else lines[lines.length - 1] = `${last}; ${command}`;
    }
    const errors: string[] = [];
    for (const line of lines) errors.push(...parseCommandErrors(await this.#sendToMaster(line)));
    return errors;
  }
}
