/**
 * Wraps the node's reverse proxy (HAProxy), so that the proxy's code is loaded only when it is needed: when the
 * managers tell the node to run a proxy, or when a leftover proxy container must be removed.
 *
 * This class stores the records that the managers send for the proxy: its settings (`records.proxy`, undefined if the
 * node should run none), routes, tasks and certificates. Incremental changes are ignored until a manager has sent all
 * records once.
 */
import { getErrorMessage } from '../../lib/errors.js';
import type { RequestTotals } from '../../model/route/calls.js';
import type { NetworkChanges } from '../../proto/gen/swarm/v1/NetworkChanges.js';
import type { PortListener } from '../../proto/gen/swarm/v1/PortListener.js';
import type { ProxyStatus } from '../../proto/gen/swarm/v1/ProxyStatus.js';
import type { RequestSample } from '../../proto/gen/swarm/v1/RequestSample.js';
import { listProxyContainers, removeProxy, type ProxyHost } from './host.js';
import type { LoadedProxy, Proxy, ProxyEvents } from './proxy.js';
import { ProxyRecords } from './records.js';

export class ProxyOnDemand implements Proxy {
  readonly #host: ProxyHost;
  readonly #events: ProxyEvents;
  readonly #records: ProxyRecords;
  #loading: Promise<LoadedProxy> | undefined;
  #loaded: LoadedProxy | undefined;
  #hasAllRecords = false;
  #isStopped = false;

  constructor(host: ProxyHost, events: ProxyEvents) {
    this.#host = host;
    this.#records = new ProxyRecords(host.clock);
    this.#events = events;
  }

  async update(changes: NetworkChanges, kind: 'full' | 'increment'): Promise<void> {
    const isFirstFullUpdate = kind === 'full' && !this.#hasAllRecords;
    this.#hasAllRecords ||= isFirstFullUpdate;
    if (!this.#hasAllRecords) return;
    this.#records.apply(changes, kind);
    if (this.#records.proxy || this.#loading) await this.#logErrors(this.#loadAndSync());
    else if (isFirstFullUpdate) void this.#logErrors(this.#removeLeftovers());
  }
  /** Sets the tasks that this node cannot reach. They get requests only if no other task of their service can. */
  setAvoidedTasks(taskIds: ReadonlySet<string>): void {
    if (this.#records.setAvoidedTasks(taskIds) && this.#loading) void this.#logErrors(this.#loadAndSync());
  }

  get status(): ProxyStatus | undefined {
    return this.#loaded?.status;
  }
  /** Returns the counts of HTTP requests since the last call, as metrics samples. */
  async takeSamples(): Promise<RequestSample[]> {
    return (await this.#loaded?.takeSamples()) ?? [];
  }
  /** Returns the request counts of these services, for the last metrics sample and the time since. */
  async getRecentTotals(serviceIds: readonly string[]): Promise<RequestTotals[]> {
    return (await this.#loaded?.getRecentTotals(serviceIds)) ?? [];
  }
  /** Whether this listening socket of the host belongs to the proxy. */
  ownsListener(listener: PortListener): boolean {
    return this.#loaded?.ownsListener(listener) ?? false;
  }
  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.allSettled([this.#loading]);
    await this.#loaded?.stop();
  }
  remove(): Promise<void> {
    return removeProxy(this.#host);
  }

  /**
   * Removes proxy containers that are no longer needed. The last route may have been removed while swarmd was not
   * running.
   */
  async #removeLeftovers(): Promise<void> {
    if ((await listProxyContainers(this.#host)).length > 0) await this.#loadAndSync();
  }
  async #loadAndSync(): Promise<void> {
    if (this.#isStopped) return;
    this.#loading ??= import('./haproxy.js').then(
      ({ Haproxy }) => (this.#loaded = new Haproxy(this.#host, this.#records, this.#events)),
    );
    await (await this.#loading).sync();
  }
  async #logErrors(work: Promise<void>): Promise<void> {
    try {
      await work;
    } catch (error) {
      this.#host.log.error({ err: getErrorMessage(error) }, 'cannot update the proxy');
    }
  }
}
