/**
 * The reconcile loop for HAProxy's worker processes. It discovers the workers, applies the managers' records to them,
 * reloads HAProxy, drains removed tasks, and collects statistics. All of that holds one mutex, since HAProxy's master
 * process does not respond while it reloads.
 */
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import { DAY, type Clock, type Millis } from '../../lib/clock.js';
import { hasCode, messageOf } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import { Mutex } from '../../lib/mutex.js';
import { SingleFlight } from '../../lib/single-flight.js';
import type { RequestTotals } from '../../model/route/calls.js';
import type { RequestSample } from '../../proto/gen/swarm/v1/RequestSample.js';
import { generateKeys, privateKeyToPem, SIGNATURE_ALGORITHM, X509CertificateGenerator } from '../../proto/x509.js';
import type { Commands } from '../network/commands.js';
import { abortConnections, type Connection } from './abort.js';
import { Configuration } from './configuration.js';
import type { Processes } from './containers.js';
import type { ProxyFolder } from './folder.js';
import { WORKER_SOCKET } from './paths.js';
import type { ProxyEvents } from './proxy.js';
import type { ProxyRecords } from './records.js';
import { RequestCounts, type WorkerCounts } from './request-counts.js';
import { RequestLog } from './request-log.js';
import { whileConnected } from './socket.js';
import { Workers } from './workers.js';

/** These intervals determine how soon the agent notices the end of a task's last request, and an exit of the proxy. */
const WHILE_DRAINING: Millis = 100;
const LOOK_EVERY: Millis = 1_000;

export interface SteeringOptions {
  records: ProxyRecords;
  folder: ProxyFolder;
  onRequests: ProxyEvents['onRequests'];
  /** Called when anything that the getters return may have changed. */
  onRound: () => void;
  signal: AbortSignal;
  commands: Commands;
  clock: Clock;
  log: Log;
}

export class Steering implements Processes {
  readonly #options: SteeringOptions;
  readonly #mutex = new Mutex();
  readonly #workers: Workers;
  readonly #configuration: Configuration;
  readonly #counts: RequestCounts;
  readonly #requestLog: RequestLog;
  readonly #rounds: BackgroundWorker;
  /** Coalesces the reads, so that they do not pile up behind a hung worker. */
  readonly #counting = new SingleFlight(() => this.#mutex.run(() => this.#count()));
  #hasLooked = false;
  #isLoading = false;
  #failure = '';

  constructor(options: SteeringOptions) {
    const { records, folder, clock, signal } = options;
    this.#options = options;
    this.#workers = new Workers(folder, options);
    this.#configuration = new Configuration(records, folder, this.#workers, clock);
    this.#counts = new RequestCounts(records, clock.monotonic());
    this.#requestLog = new RequestLog(options);
    this.#rounds = new BackgroundWorker({ clock, signal, run: () => this.#mutex.run(() => this.#round()) }).start(
      'idle',
    );
  }

  get isServing(): boolean {
    return this.#workers.serving !== undefined;
  }
  /** Whether a worker is being started. Its master may not respond meanwhile. */
  get isLoading(): boolean {
    return this.#isLoading;
  }
  /** Whether no worker runs, and the loop is blocked until the engine has started a container. */
  get awaitsEngine(): boolean {
    return this.#isLoading && this.#workers.all.length === 0;
  }
  get problems(): string[] {
    return [this.#failure, ...this.#configuration.problems, this.#requestLog.problem];
  }

  /** Resolves when all workers have the changes that need no reload. A reload may follow. */
  follow(): Promise<void> {
    this.#counts.noteCanaries();
    return this.#rounds.wakeAndWait();
  }
  async settled(): Promise<void> {
    await this.#rounds.settled();
    await this.#mutex.run(() => Promise.resolve());
  }

  /** Returns the ids of the removed tasks that a worker still uses. */
  openRequests(): string[] {
    const { proxy, targets } = this.#options.records;
    const inUse = proxy ? this.#workers.all.flatMap((worker) => [...worker.tasksInUse()]) : [];
    return [...new Set(inUse.filter((taskId) => !targets.has(taskId)))].sort();
  }

  count(): Promise<void> {
    return this.#counting.ask();
  }
  latest(serviceId: string): RequestTotals {
    return this.#counts.latest(serviceId);
  }
  takeSamples(): RequestSample[] {
    return this.#counts.take(this.#options.clock.monotonic());
  }

  prepare(): Promise<void> {
    return this.#mutex.run(() => this.#options.folder.prepare(() => fallbackPem(this.#options.clock.now())));
  }
  async load(start: Parameters<Processes['load']>[0]): Promise<void> {
    await this.#mutex.run(async () => {
      await this.#look();
      this.#isLoading = true;
      try {
        await this.#configuration.load(() => start((number) => this.#serves(number)));
      } finally {
        this.#isLoading = false;
      }
      await this.#count(); // the previous container exits soon
    });
    await this.#rounds.wakeAndWait();
  }
  serves(number: number): Promise<boolean> {
    return this.#mutex.run(() => this.#serves(number));
  }

  async #serves(number: number): Promise<boolean> {
    await this.#look();
    return this.#workers.serves(number);
  }

  async #look(): Promise<void> {
    await this.#workers.look();
    // The first counts are discarded, since they cover an unknown period.
    if (!this.#hasLooked) await this.#workers.each(async (worker) => void (await worker.takeCounts()));
    this.#hasLooked = true;
  }

  async #count(): Promise<void> {
    const counts: WorkerCounts[] = [];
    await this.#workers.each(async (worker) => void counts.push(await worker.takeCounts()));
    this.#counts.add(counts);
  }

  async #round(): Promise<NextRun> {
    const { records, clock, onRound } = this.#options;
    let pause: Millis | undefined = LOOK_EVERY;
    try {
      await this.#requestLog.follow();
      await this.#look();
      // If no proxy is desired, the workers keep their configuration until they exit.
      if (!records.proxy) pause = undefined;
      else if (await this.#configuration.apply()) pause = 0;
      this.#failure = '';
    } catch (error) {
      // A proxy that has just exited is not reported as a failure.
      this.#failure = hasCode(error, 'PROXY_GONE') ? '' : messageOf(error);
    }
    await this.#workers.each((worker) => worker.drain(records, (connections) => this.#reset(connections)));
    onRound();
    if (pause === undefined) return 'idle';
    const untilReload = (this.#configuration.reloadAt ?? Infinity) - clock.monotonic();
    if (untilReload > 0) return Math.min(pause, untilReload, this.openRequests().length > 0 ? WHILE_DRAINING : pause);
    // Queued separately, so that callers who wait for this pass do not wait for the reload.
    void this.#mutex.run(() => this.#reload());
    return 0;
  }

  async #reset(connections: readonly Connection[]): Promise<void> {
    const { records, commands, log } = this.#options;

    await abortConnections(commands, records.source, connections).catch((error: unknown) =>
      log.warn({ err: messageOf(error) }, 'cannot reset connections to tasks'),
    );
  }

  async #reload(): Promise<void> {
    const { folder, signal, log } = this.#options;
    if (signal.aborted) return;
    this.#isLoading = true;
    try {
      await whileConnected(folder.pathOf(WORKER_SOCKET), async () => {
        await this.#configuration.reload(signal);
        await this.#look();
        await this.#count(); // the old worker exits with its last connection
      });
    } catch (error) {
      log.warn({ err: messageOf(error) }, 'cannot reload the proxy');
    } finally {
      this.#isLoading = false;
    }
  }
}

/**
 * Returns a self-signed certificate that names no site, and its key. It lets health checks and requests for unknown
 * hosts get a response.
 */
async function fallbackPem(now: Millis): Promise<string> {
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
