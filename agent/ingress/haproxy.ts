/**
 * The node's reverse proxy. It runs two reconcile loops. The worker controller sends commands to HAProxy, and is fast.
 * The container loop calls the engine, and may wait minutes for an image. A watchdog detects a hung proxy, which is
 * then replaced.
 */
import { isDeepStrictEqual } from 'node:util';
import { BackgroundWorker, type NextRun } from '../../lib/background-worker.js';
import { Backoff } from '../../lib/backoff.js';
import type { Millis } from '../../lib/clock.js';
import { cut } from '../../lib/cut.js';
import { messageOf } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { resolvesWithin } from '../../lib/within.js';
import type { RequestTotals } from '../../model/route/calls.js';
import type { PortListener } from '../../proto/gen/swarm/v1/PortListener.js';
import type { ProxyStatus } from '../../proto/gen/swarm/v1/ProxyStatus.js';
import type { RequestSample } from '../../proto/gen/swarm/v1/RequestSample.js';
import { Containers } from './containers.js';
import { ProxyFolder } from './folder.js';
import { removeProxyFolder, type ProxyHost } from './host.js';
import { findFirewallObstacle, LISTENED } from './obstacles.js';
import type { LoadedProxy, ProxyEvents } from './proxy.js';
import type { ProxyRecords } from './records.js';
import { Steering } from './steering.js';
import { Watchdog } from './watchdog.js';

const RETRY = { first: 1_000, most: 30_000 };
/** Firewalls change without an event, so they are polled. */
const LOOK_EVERY: Millis = 60_000;
/** Shorter, because a user who has just opened the ports is waiting for the problem to clear. */
const LOOK_WHILE_BLOCKED: Millis = 10_000;
/** How long a busy or hung proxy may delay an acknowledgement to the manager, or a metrics sample. */
const PATIENCE: Millis = 3_000;
const HANGS = `it has not answered for ${limits.proxy_hang_ms / 1000} s, and is being replaced`;

export class Haproxy implements LoadedProxy {
  readonly #host: ProxyHost;
  readonly #records: ProxyRecords;
  readonly #events: ProxyEvents;
  readonly #stop = new AbortController();
  readonly #folder: ProxyFolder;
  readonly #steering: Steering;
  readonly #containers: Containers;
  readonly #containerRounds: BackgroundWorker;
  readonly #backoff: Backoff;
  readonly #watchdog: Watchdog;
  /** The sequence numbers of the hung containers that are being removed. */
  readonly #hanging = new Set<number>();
  /** Aborted when the containers must be reconciled again, so that the loop does not keep waiting for an image. */
  #pulling = new AbortController();
  /**
   * The image that was last requested from the container loop. Null before the first request; undefined if no proxy is
   * desired.
   */
  #image: string | undefined | null = null;
  #version = -1;
  #followed = Promise.resolve();
  #wasServing = false;
  #failure = '';
  #firewall: ProxyStatus['obstacle'] = null;
  #status: ProxyStatus | undefined;
  /** The last reported ids of the removed tasks that still have open requests. */
  #open: readonly string[] = [];

  constructor(host: ProxyHost, records: ProxyRecords, events: ProxyEvents) {
    const { signal } = this.#stop;
    this.#host = host;
    this.#records = records;
    this.#events = events;
    this.#folder = new ProxyFolder(host.proxyDir);
    this.#steering = new Steering({
      ...host,
      onRequests: events.onRequests,
      records,
      folder: this.#folder,
      signal,
      onRound: () => this.#steered(),
    });
    this.#containers = new Containers(host, this.#folder, this.#steering, () => this.#lookAtContainers());
    this.#containerRounds = new BackgroundWorker({
      clock: host.clock,
      signal,
      run: () => this.#keepContainers(),
    }).start('idle');
    this.#backoff = new Backoff({ ...RETRY, random: host.random });
    this.#watchdog = new Watchdog({
      folder: this.#folder,
      isExcused: () => this.#steering.isLoading,
      onHang: (number) => void this.#replace(number),
      clock: host.clock,
      signal,
    });
  }

  async follow(): Promise<void> {
    const { version, proxy } = this.#records;
    if (this.#image !== proxy?.image) {
      this.#image = proxy?.image;
      this.#failure = '';
      this.#backoff.reset();
      this.#lookAtContainers();
    }
    if (version !== this.#version) this.#followed = this.#steering.follow();
    this.#version = version;
    // Waits even if the last pass has found no worker: the engine may have restarted the container since.
    if (!this.#steering.awaitsEngine) await resolvesWithin(this.#host.clock, PATIENCE, this.#followed);
    this.#tellOpenRequests();
  }

  get status(): ProxyStatus | undefined {
    return this.#status;
  }

  async sample(): Promise<RequestSample[]> {
    if (this.#records.proxy) await resolvesWithin(this.#host.clock, PATIENCE, this.#steering.count());
    return this.#steering.takeSamples();
  }
  async latest(serviceIds: readonly string[]): Promise<RequestTotals[]> {
    if (this.#records.proxy) await this.#steering.count();
    return serviceIds.map((id) => this.#steering.latest(id));
  }

  /**
   * While the proxy listens on its ports, no other program can. If another program took them first, the proxy's state
   * is `failed`.
   */
  owns({ port, program }: PortListener): boolean {
    const mayListen = this.#records.proxy !== undefined && this.#status?.state !== 'failed';
    return mayListen && program === 'haproxy' && LISTENED.includes(port);
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    this.#pulling.abort();
    const settled = Promise.all([this.#steering.settled(), this.#containerRounds.settled()]);
    await resolvesWithin(this.#host.clock, PATIENCE, settled);
  }

  #lookAtContainers(): void {
    this.#pulling.abort();
    this.#containerRounds.wake();
  }

  async #keepContainers(): Promise<NextRun> {
    const { signal: pulling } = (this.#pulling = new AbortController());
    const { proxy } = this.#records;
    this.#watchdog.watch();
    try {
      if (!proxy) return await this.#removeAll();
      await this.#containers.serve(
        { image: proxy.image, pin: proxy.pinned_image },
        { pulling, stop: this.#stop.signal },
      );
      this.#watchdog.watch();
      this.#failure = '';
      this.#backoff.reset();
      this.#tellStatus();
      const routes = [...this.#records.services.values()].flatMap((service) => service.routes);
      this.#firewall = await findFirewallObstacle(this.#host.commands, routes).catch(() => this.#firewall);
      return this.#firewall?.may_be_intended === false ? LOOK_WHILE_BLOCKED : LOOK_EVERY;
    } catch (error) {
      if (error !== pulling.reason) this.#failure = messageOf(error);
      return this.#backoff.next();
    } finally {
      this.#tellStatus();
    }
  }

  /** Does not go through the container loop, which may itself be waiting for the hung container. */
  async #replace(number: number): Promise<void> {
    const { log } = this.#host;
    if (this.#hanging.has(number) || this.#stop.signal.aborted) return;
    this.#hanging.add(number);
    this.#tellStatus();
    try {
      await this.#containers.kill(number);
      await this.#steering.follow();
    } catch (error) {
      log.error({ err: messageOf(error) }, 'cannot remove the proxy that hangs');
    } finally {
      this.#hanging.delete(number);
      this.#lookAtContainers();
    }
  }

  async #removeAll(): Promise<NextRun> {
    const isDone = await this.#containers.retireAll();
    await (isDone ? removeProxyFolder(this.#host.proxyDir) : this.#folder.keepCertificates([]));
    return isDone ? 'idle' : LOOK_EVERY;
  }

  #steered(): void {
    const { isServing } = this.#steering;
    if (this.#wasServing && !isServing) this.#lookAtContainers();
    this.#wasServing = isServing;
    this.#tellOpenRequests();
    this.#tellStatus();
  }

  #tellOpenRequests(): void {
    const open = this.#steering.openRequests();
    if (isDeepStrictEqual(open, this.#open)) return;
    this.#open = open;
    this.#events.onOpenRequests(open);
  }

  #tellStatus(): void {
    const status = this.#presentStatus();
    if (this.#stop.signal.aborted || isDeepStrictEqual(status, this.#status)) return;
    if (status?.problem && status.problem !== this.#status?.problem)
      this.#host.log.warn({ problem: status.problem }, 'the proxy has a problem');
    if (status?.obstacle?.may_be_intended === false && !isDeepStrictEqual(status.obstacle, this.#status?.obstacle))
      this.#host.log.warn({ ...status.obstacle }, 'visitors cannot reach the proxy');
    this.#status = status;
    this.#events.onStatus();
  }

  #presentStatus(): ProxyStatus | undefined {
    const { proxy } = this.#records;
    if (!proxy) return undefined;
    if (this.#hanging.size > 0)
      return { state: 'failed', problem: HANGS, image: proxy.image, obstacle: this.#firewall };
    const { isServing, problems } = this.#steering;
    const all = [this.#failure, ...problems, ...this.#records.problems].filter((each) => each !== '');
    return {
      state: isServing ? 'serving' : this.#failure === '' ? 'starting' : 'failed',
      problem: cut(all.join('; '), limits.status_text_bytes_max),
      image: (isServing && this.#containers.image) || proxy.image,
      obstacle: this.#firewall,
    };
  }
}
