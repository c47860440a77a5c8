/**
 * The reconcile loop for the worker processes of HAProxy, the node's reverse proxy. It discovers the workers,
 * configures them from the records that the managers send, reloads HAProxy, drains removed tasks, and collects
 * statistics. All of that holds one mutex, since HAProxy's master process does not respond while it reloads.
 *
 * In the records, `proxy` is undefined if the node must run no proxy, `targets` are the tasks that should get requests,
 * and `source` is the address from which the proxy connects to them.
 */
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import { DAY, type Clock, type Millis } from '../../lib/clock.js';
import { hasCode, getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { Mutex } from '../../lib/mutex.js';
import { SingleFlight } from '../../lib/single-flight.js';
import type { RequestTotals } from '../../model/route/calls.js';
import type { OpenRequests } from '../../proto/gen/swarm/v1/OpenRequests.js';
import type { RequestSample } from '../../proto/gen/swarm/v1/RequestSample.js';
import { generateKeys, privateKeyToPem, SIGNATURE_ALGORITHM, X509CertificateGenerator } from '../../proto/x509.js';
import type { CommandRunner } from '../network/commands.js';
import { resetConnections, type TaskConnection } from './reset-connections.js';
import { ProxyConfigApplier } from './config-applier.js';
import { measureIdleTime } from './connection-progress.js';
import type { HaproxyControl } from './container-manager.js';
import { hasLongRequests, type ClosedServer } from './drain.js';
import type { ProxyFolder } from './folder.js';
import { WORKER_SOCKET } from './paths.js';
import type { ProxyEvents } from './proxy.js';
import type { ProxyRecords } from './records.js';
import { RequestCounter, type WorkerCounts } from './request-counts.js';
import { RequestLogListener } from './request-log.js';
import { whileConnected } from './socket.js';
import { WorkerRegistry } from './worker-registry.js';

/**
 * The first interval determines how soon the agent notices the end of a task's last request, and the second how soon it
 * notices an exit of the proxy.
 */
const DRAIN_POLL_INTERVAL: Millis = 100;
const POLL_INTERVAL: Millis = 1_000;

export interface WorkerControllerOptions {
  records: ProxyRecords;
  folder: ProxyFolder;
  onRequests: ProxyEvents['onRequests'];
  /** Called when anything that the getters return may have changed. */
  onReconciled: () => void;
  signal: AbortSignal;
  commands: CommandRunner;
  clock: Clock;
  log: Log;
}

export class WorkerController implements HaproxyControl {
  readonly #options: WorkerControllerOptions;
  readonly #mutex = new Mutex();
  readonly #workers: WorkerRegistry;
  readonly #configApplier: ProxyConfigApplier;
  readonly #requestCounter: RequestCounter;
  readonly #requestLog: RequestLogListener;
  readonly #loop: BackgroundWorker;
  /** Coalesces the reads, so that they do not pile up behind a hung worker. */
  readonly #statsCollection = new SingleFlight(() => this.#mutex.run(() => this.#collectStats()));
  #hasDiscardedOldCounts = false;
  #isStartingWorker = false;
  #failure = '';
  /** The ids of the services whose open requests delay the stop of one that they need. */
  #busyServiceIds: readonly string[] = [];

  constructor(options: WorkerControllerOptions) {
    const { records, folder, clock, signal } = options;
    this.#options = options;
    this.#workers = new WorkerRegistry(folder, options);
    this.#configApplier = new ProxyConfigApplier(records, folder, this.#workers, clock);
    this.#requestCounter = new RequestCounter(records, clock.monotonic());
    this.#requestLog = new RequestLogListener(options);
    this.#loop = new BackgroundWorker({ clock, signal, run: () => this.#mutex.run(() => this.#reconcile()) }).start(
      'idle',
    );
  }

  get isServing(): boolean {
    return this.#workers.serving !== undefined;
  }
  /** The version of HAProxy that serves, or "". */
  get version(): string {
    return this.#workers.serving?.version ?? '';
  }
  /** Whether a worker process is being started. HAProxy's master process may not respond meanwhile. */
  get isLoading(): boolean {
    return this.#isStartingWorker;
  }
  /** Whether no worker runs, and the loop is blocked until the engine has started a container. */
  get isWaitingForEngine(): boolean {
    return this.#isStartingWorker && this.#workers.all.length === 0;
  }
  get problems(): string[] {
    return [this.#failure, ...this.#configApplier.problems, this.#requestLog.problem];
  }

  /** Resolves when all workers have the changes that need no reload. A reload may follow. */
  sync(): Promise<void> {
    this.#requestCounter.updateCanaries();
    return this.#loop.wakeAndWait();
  }
  async waitUntilIdle(): Promise<void> {
    await this.#loop.settled();
    await this.#mutex.run(() => Promise.resolve());
  }

  /** Returns the removed tasks that a worker still uses, and the services that still need a dependency. */
  listOpenRequests(): OpenRequests {
    const { records, clock } = this.#options;
    const workers = records.proxy ? this.#workers.all : [];
    const toIdList = (ids: string[]): string[] => [...new Set(ids)].filter((id) => !records.targets.has(id)).sort();
    const closedServers = workers.flatMap((worker) => [...worker.closedServers]);
    const listStopping = (test: (closed: ClosedServer) => boolean): string[] =>
      toIdList(closedServers.filter(test).map(({ server }) => server.taskId)).filter((id) => records.stopping.has(id));
    return {
      task_ids: toIdList([...workers.flatMap((worker) => [...worker.listTasksInUse()]), ...this.#busyServiceIds]),
      long_task_ids: listStopping((closed) => hasLongRequests(closed, clock.monotonic())),
      cut_task_ids: listStopping(({ isCut }) => isCut === true),
    };
  }

  collectStats(): Promise<void> {
    return this.#statsCollection.request();
  }
  getRecentTotals(serviceId: string): RequestTotals {
    return this.#requestCounter.getRecentTotals(serviceId);
  }
  takeSamples(): RequestSample[] {
    return this.#requestCounter.takeSamples(this.#options.clock.monotonic());
  }

  prepareFolder(): Promise<void> {
    return this.#mutex.run(() => this.#options.folder.prepare(() => createFallbackPem(this.#options.clock.now())));
  }
  /** Writes the configuration files, and keeps them unchanged while `start` starts a new container. */
  async writeFilesAndStart(start: Parameters<HaproxyControl['writeFilesAndStart']>[0]): Promise<void> {
    await this.#mutex.run(async () => {
      await this.#refreshWorkers();
      this.#isStartingWorker = true;
      try {
        await this.#configApplier.writeFilesAndStart(() =>
          start((containerNumber) => this.#isContainerServing(containerNumber)),
        );
      } finally {
        this.#isStartingWorker = false;
      }
      await this.#collectStats(); // now, because the previous container exits soon
    });
    await this.#loop.wakeAndWait();
  }
  isContainerServing(containerNumber: number): Promise<boolean> {
    return this.#mutex.run(() => this.#isContainerServing(containerNumber));
  }

  async #isContainerServing(containerNumber: number): Promise<boolean> {
    await this.#refreshWorkers();
    return this.#workers.isContainerServing(containerNumber);
  }

  async #refreshWorkers(): Promise<void> {
    await this.#workers.refresh();
    // The first request counts that this agent reads from the workers are discarded, since they cover an unknown
    // period.
    if (!this.#hasDiscardedOldCounts) await this.#workers.forEach(async (worker) => void (await worker.takeCounts()));
    this.#hasDiscardedOldCounts = true;
  }

  async #collectStats(): Promise<void> {
    const counts: WorkerCounts[] = [];
    await this.#workers.forEach(async (worker) => void counts.push(await worker.takeCounts()));
    this.#requestCounter.add(counts);
  }

  async #reconcile(): Promise<NextRun> {
    const { records, onReconciled } = this.#options;
    let isUnwanted = false;
    let mayHaveMore = false;
    try {
      await this.#requestLog.reconcile();
      await this.#refreshWorkers();
      // If no proxy is desired, the workers keep their configuration until they exit.
      isUnwanted = !records.proxy;
      if (!isUnwanted) ({ mayHaveMore } = await this.#configApplier.apply());
      this.#failure = '';
    } catch (error) {
      // A proxy that has just exited is not reported as a failure.
      this.#failure = hasCode(error, 'PROXY_GONE') ? '' : getErrorMessage(error);
    }
    await this.#workers.forEach((worker) =>
      worker.drain(records, {
        reset: (connections) => this.#resetConnections(connections),
        measureIdleTime: (task) => this.#measureIdleTime(task),
      }),
    );
    this.#busyServiceIds = await this.#findBusyServices();
    onReconciled();
    if (isUnwanted) return 'idle';
    return this.#scheduleNextPass(mayHaveMore ? 0 : POLL_INTERVAL);
  }

  /** Shortens `delay` if a reload or a drain is due earlier, and queues a reload that is due now. */
  #scheduleNextPass(delay: Millis): Millis {
    const { records, clock } = this.#options;
    const untilReload = (this.#configApplier.reloadAt ?? Infinity) - clock.monotonic();
    // A draining task may take minutes, and nobody waits for it.
    const isStopAwaited = this.listOpenRequests().task_ids.some((id) => !records.stopping.get(id)?.is_draining);
    if (untilReload > 0) return Math.min(delay, untilReload, isStopAwaited ? DRAIN_POLL_INTERVAL : delay);
    // Queued separately, so that callers who wait for this pass do not wait for the reload.
    void this.#mutex.run(() => this.#reload());
    return 0;
  }

  async #findBusyServices(): Promise<string[]> {
    const { records, clock } = this.#options;
    const busy = new Set<string>();
    for (const [id, since] of records.dependencyWaits)
      if (clock.now() < since + limits.route_dependency_drain_ms)
        await this.#workers.forEach(async (worker) => void ((await worker.hasOpenRequests(id)) && busy.add(id)));
    return [...busy];
  }

  async #resetConnections(connections: readonly TaskConnection[]): Promise<void> {
    const { records, commands, log } = this.#options;

    await resetConnections(commands, records.source, connections).catch((error: unknown) =>
      log.warn({ err: getErrorMessage(error) }, 'cannot reset connections to tasks'),
    );
  }

  async #measureIdleTime(task: TaskConnection): Promise<Millis> {
    const { records, commands, log } = this.#options;
    return measureIdleTime(commands, records.source, task).catch((error: unknown) => {
      log.warn({ err: getErrorMessage(error) }, 'cannot tell whether the requests of a task make progress');
      return Infinity;
    });
  }

  async #reload(): Promise<void> {
    const { folder, signal, log } = this.#options;
    if (signal.aborted) return;
    this.#isStartingWorker = true;
    try {
      await whileConnected(folder.getPath(WORKER_SOCKET), async () => {
        await this.#configApplier.reload(signal);
        await this.#refreshWorkers();
        await this.#collectStats(); // now, because the old worker exits soon
      });
    } catch (error) {
      log.warn({ err: getErrorMessage(error) }, 'cannot reload the proxy');
    } finally {
      this.#isStartingWorker = false;
    }
  }
}

/**
 * Returns a self-signed certificate that names no site, and its key. It lets health checks and requests for unknown
 * hosts get a response.
 */
async function createFallbackPem(now: Millis): Promise<string> {
  const keys = await generateKeys();
  const certificate = await X509CertificateGenerator.createSelfSigned({
    name: [{ CN: ['no-certificate.invalid'] }],
    notBefore: new Date(now - DAY),
    notAfter: new Date(now + 3_650 * DAY),
    signingAlgorithm: SIGNATURE_ALGORITHM,
    keys,
  });
  return `${certificate.toString('pem')}\n${await privateKeyToPem(keys.privateKey)}`;
}
