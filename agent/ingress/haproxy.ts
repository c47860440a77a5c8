/**
 * Runs the node's reverse proxy, HAProxy, as described by the records that the managers send: `records.proxy` has its
 * settings, and is undefined if the node must run no proxy.
 *
 * There are two reconcile loops. The worker controller sends commands to HAProxy's worker processes, and is fast. The
 * container loop calls the engine, and may wait minutes for an image. A watchdog detects a hung proxy, which is then
 * replaced.
 */
import { isDeepStrictEqual } from 'node:util';
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import { Backoff } from '../../lib/backoff.js';
import type { Millis } from '../../lib/clock.js';
import { truncateToBytes } from '../../lib/truncate.js';
import { getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { resolvesWithin } from '../../lib/timeout.js';
import type { RequestTotals } from '../../model/route/calls.js';
import type { OpenRequests } from '../../proto/gen/swarm/v1/OpenRequests.js';
import type { PortListener } from '../../proto/gen/swarm/v1/PortListener.js';
import type { ProxyStatus } from '../../proto/gen/swarm/v1/ProxyStatus.js';
import type { RequestSample } from '../../proto/gen/swarm/v1/RequestSample.js';
import { ProxyContainerManager } from './container-manager.js';
import { ProxyFolder } from './folder.js';
import { removeProxyFolder, type ProxyHost, type ProxyImage } from './host.js';
import { findFirewallObstacle, PROXY_PORTS } from './obstacles.js';
import type { LoadedProxy, ProxyEvents } from './proxy.js';
import type { ProxyRecords } from './records.js';
import { WorkerController } from './worker-controller.js';
import { ProxyWatchdog } from './watchdog.js';

const RETRY_BACKOFF = { first: 1_000, most: 30_000 };
/**
 * How often to check whether the host's firewall blocks the proxy's ports. Firewalls change without an event, so they
 * are polled.
 */
const RECHECK_INTERVAL: Millis = 60_000;
/**
 * The interval while the firewall blocks the ports. It is shorter, because a user who has just opened the ports is
 * waiting for the problem to clear.
 */
const BLOCKED_RECHECK_INTERVAL: Millis = 10_000;
/** How long a busy or hung proxy may delay an acknowledgement to the manager, or a metrics sample. */
const WAIT_TIMEOUT: Millis = 3_000;
const HANG_PROBLEM = `it has not answered for ${limits.proxy_hang_ms / 1000} s, and is being replaced`;

export class Haproxy implements LoadedProxy {
  readonly #host: ProxyHost;
  readonly #records: ProxyRecords;
  readonly #events: ProxyEvents;
  readonly #stop = new AbortController();
  readonly #folder: ProxyFolder;
  readonly #workerController: WorkerController;
  readonly #containers: ProxyContainerManager;
  readonly #containerLoop: BackgroundWorker;
  readonly #backoff: Backoff;
  readonly #watchdog: ProxyWatchdog;
  /** The sequence numbers of the hung containers that are being removed. */
  readonly #hungContainers = new Set<number>();
  /** Aborted when the containers must be reconciled again, so that the loop does not keep waiting for an image. */
  #pullAbort = new AbortController();
  /**
   * The image that was last requested from the container loop. Null before the first request; undefined if no proxy is
   * desired.
   */
  #desiredImage: string | undefined | null = null;
  #recordsVersion = -1;
  #lastSync = Promise.resolve();
  #wasServing = false;
  #containerError = '';
  /**
   * The firewall that blocks the proxy's ports, if any. If its `may_be_intended` is true, some clients get through, so
   * the firewall is not treated as a problem.
   */
  #blockingFirewall: ProxyStatus['obstacle'] = null;
  #status: ProxyStatus | undefined;
  #reportedRequests: OpenRequests = { task_ids: [], long_task_ids: [], cut_task_ids: [] };

  constructor(host: ProxyHost, records: ProxyRecords, events: ProxyEvents) {
    const { signal } = this.#stop;
    this.#host = host;
    this.#records = records;
    this.#events = events;
    this.#folder = new ProxyFolder(host.proxyDir);
    this.#workerController = new WorkerController({
      ...host,
      onRequests: events.onRequests,
      records,
      folder: this.#folder,
      signal,
      onReconciled: () => this.#handleWorkersReconciled(),
    });
    this.#containers = new ProxyContainerManager(host, this.#folder, this.#workerController, () =>
      this.#triggerContainerLoop(),
    );
    this.#containerLoop = new BackgroundWorker({
      clock: host.clock,
      signal,
      run: () => this.#reconcileContainers(),
    }).start('idle');
    this.#backoff = new Backoff({ ...RETRY_BACKOFF, random: host.random });
    this.#watchdog = new ProxyWatchdog({
      folder: this.#folder,
      isSilenceExpected: () => this.#workerController.isLoading,
      onHang: (containerNumber) => void this.#replaceHung(containerNumber),
      clock: host.clock,
      signal,
    });
  }

  /** Applies the current records. Waits a few seconds at most until HAProxy's worker processes use them. */
  async sync(): Promise<void> {
    const { version } = this.#records;
    const image = this.#findDesiredImage()?.image;
    if (this.#desiredImage !== image) {
      this.#desiredImage = image;
      this.#containerError = '';
      this.#backoff.reset();
      this.#triggerContainerLoop();
    }
    if (version !== this.#recordsVersion) this.#lastSync = this.#workerController.sync();
    this.#recordsVersion = version;
    // Wait even if the worker controller has last found no HAProxy worker process: the engine may have restarted the
    // container since.
    if (!this.#workerController.isWaitingForEngine)
      await resolvesWithin(this.#host.clock, WAIT_TIMEOUT, this.#lastSync);
    this.#reportOpenRequests();
  }

  get status(): ProxyStatus | undefined {
    return this.#status;
  }

  /** Returns the request metrics that were collected since the last call. */
  async takeSamples(): Promise<RequestSample[]> {
    if (this.#records.proxy)
      await resolvesWithin(this.#host.clock, WAIT_TIMEOUT, this.#workerController.collectStats());
    return this.#workerController.takeSamples();
  }
  async getRecentTotals(serviceIds: readonly string[]): Promise<RequestTotals[]> {
    if (this.#records.proxy) await this.#workerController.collectStats();
    return serviceIds.map((id) => this.#workerController.getRecentTotals(id));
  }

  /**
   * Whether a process that listens on a host port is this proxy, and not another HAProxy on the host. If another
   * program had taken the proxy's ports first, the proxy's state would be `failed`.
   */
  ownsListener({ port, program }: PortListener): boolean {
    const mayListen = this.#records.proxy !== undefined && this.#status?.state !== 'failed';
    return mayListen && program === 'haproxy' && PROXY_PORTS.includes(port);
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    this.#pullAbort.abort();
    const settled = Promise.all([this.#workerController.waitUntilIdle(), this.#containerLoop.settled()]);
    await resolvesWithin(this.#host.clock, WAIT_TIMEOUT, settled);
  }

  /** Returns undefined if the node must run no proxy. */
  #findDesiredImage(): ProxyImage | undefined {
    const { proxy } = this.#records;
    if (!proxy) return undefined;
    const renewed = proxy.node_images[this.#host.nodeId];
    return { image: renewed ?? proxy.image, pin: renewed ?? proxy.pinned_image };
  }

  #triggerContainerLoop(): void {
    this.#pullAbort.abort();
    this.#containerLoop.wake();
  }

  async #reconcileContainers(): Promise<NextRun> {
    const { signal: pulling } = (this.#pullAbort = new AbortController());
    const desired = this.#findDesiredImage();
    this.#watchdog.start();
    try {
      if (!desired) return await this.#removeAll();
      await this.#containers.ensureServing(desired, { pulling, stop: this.#stop.signal });
      this.#watchdog.start();
      this.#containerError = '';
      this.#backoff.reset();
      this.#reportStatus();
      const routes = [...this.#records.services.values()].flatMap((service) => service.routes);
      this.#blockingFirewall = await findFirewallObstacle(this.#host.commands, routes).catch(
        () => this.#blockingFirewall,
      );
      return this.#blockingFirewall?.may_be_intended === false ? BLOCKED_RECHECK_INTERVAL : RECHECK_INTERVAL;
    } catch (error) {
      if (error !== pulling.reason) this.#containerError = getErrorMessage(error);
      return this.#backoff.next();
    } finally {
      this.#reportStatus();
    }
  }

  /** Does not go through the container loop, which may itself be waiting for the hung container. */
  async #replaceHung(containerNumber: number): Promise<void> {
    const { log } = this.#host;
    if (this.#hungContainers.has(containerNumber) || this.#stop.signal.aborted) return;
    this.#hungContainers.add(containerNumber);
    this.#reportStatus();
    try {
      await this.#containers.kill(containerNumber);
      await this.#workerController.sync();
    } catch (error) {
      log.error({ err: getErrorMessage(error) }, 'cannot remove the proxy that hangs');
    } finally {
      this.#hungContainers.delete(containerNumber);
      this.#triggerContainerLoop();
    }
  }

  async #removeAll(): Promise<NextRun> {
    const isDone = await this.#containers.retireAll();
    await (isDone ? removeProxyFolder(this.#host.proxyDir) : this.#folder.pruneCertificates([]));
    return isDone ? 'idle' : RECHECK_INTERVAL;
  }

  #handleWorkersReconciled(): void {
    const { isServing } = this.#workerController;
    if (this.#wasServing && !isServing) this.#triggerContainerLoop();
    this.#wasServing = isServing;
    this.#reportOpenRequests();
    this.#reportStatus();
  }

  #reportOpenRequests(): void {
    const requests = this.#workerController.listOpenRequests();
    if (isDeepStrictEqual(requests, this.#reportedRequests)) return;
    this.#reportedRequests = requests;
    this.#events.onOpenRequests(requests);
  }

  #reportStatus(): void {
    const status = this.#computeStatus();
    if (this.#stop.signal.aborted || isDeepStrictEqual(status, this.#status)) return;
    if (status?.problem && status.problem !== this.#status?.problem)
      this.#host.log.warn({ problem: status.problem }, 'the proxy has a problem');
    if (status?.obstacle?.may_be_intended === false && !isDeepStrictEqual(status.obstacle, this.#status?.obstacle))
      this.#host.log.warn({ ...status.obstacle }, 'visitors cannot reach the proxy');
    this.#status = status;
    this.#events.onStatus();
  }

  #computeStatus(): ProxyStatus | undefined {
    const desired = this.#findDesiredImage();
    if (!desired) return undefined;
    const obstacle = this.#blockingFirewall;
    if (this.#hungContainers.size > 0)
      return { state: 'failed', problem: HANG_PROBLEM, image: desired.image, version: '', obstacle };
    const { isServing, version, problems } = this.#workerController;
    const messages = [this.#containerError, ...problems, ...this.#records.problems].filter((message) => message !== '');
    return {
      state: isServing ? 'serving' : this.#containerError === '' ? 'starting' : 'failed',
      problem: truncateToBytes(messages.join('; '), limits.status_text_bytes_max),
      image: (isServing && this.#containers.image) || desired.image,
      version,
      obstacle,
    };
  }
}
