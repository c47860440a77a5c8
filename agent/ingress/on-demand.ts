/**
 * Stores the managers' records for the proxy, and loads the proxy's code only when the node is told to run a proxy, or
 * finds a container that it must remove. Changes are ignored until a manager has sent a full set of records.
 */
import { messageOf } from '../../lib/errors.js';
import type { RequestTotals } from '../../model/route/calls.js';
import type { NetworkChanges } from '../../proto/gen/swarm/v1/NetworkChanges.js';
import type { PortListener } from '../../proto/gen/swarm/v1/PortListener.js';
import type { ProxyStatus } from '../../proto/gen/swarm/v1/ProxyStatus.js';
import type { RequestSample } from '../../proto/gen/swarm/v1/RequestSample.js';
import { proxyContainers, removeProxy, type ProxyHost } from './host.js';
import type { LoadedProxy, Proxy, ProxyEvents } from './proxy.js';
import { ProxyRecords } from './records.js';

export class ProxyOnDemand implements Proxy {
  readonly #host: ProxyHost;
  readonly #events: ProxyEvents;
  readonly #records: ProxyRecords;
  #loading: Promise<LoadedProxy> | undefined;
  #loaded: LoadedProxy | undefined;
  #hasFullSet = false;
  #isStopped = false;

  constructor(host: ProxyHost, events: ProxyEvents) {
    this.#host = host;
    this.#records = new ProxyRecords(host.clock);
    this.#events = events;
  }

  async update(changes: NetworkChanges, kind: 'full' | 'increment'): Promise<void> {
    const isFirst = kind === 'full' && !this.#hasFullSet;
    this.#hasFullSet ||= isFirst;
    if (!this.#hasFullSet) return;
    this.#records.apply(changes, kind);
    if (this.#records.proxy || this.#loading) await this.#logged(this.#follow());
    else if (isFirst) void this.#logged(this.#removeLeft());
  }
  avoid(taskIds: ReadonlySet<string>): void {
    if (this.#records.avoid(taskIds) && this.#loading) void this.#logged(this.#follow());
  }

  get status(): ProxyStatus | undefined {
    return this.#loaded?.status;
  }
  async sample(): Promise<RequestSample[]> {
    return (await this.#loaded?.sample()) ?? [];
  }
  async latest(serviceIds: readonly string[]): Promise<RequestTotals[]> {
    return (await this.#loaded?.latest(serviceIds)) ?? [];
  }
  owns(listener: PortListener): boolean {
    return this.#loaded?.owns(listener) ?? false;
  }
  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.allSettled([this.#loading]);
    await this.#loaded?.stop();
  }
  remove(): Promise<void> {
    return removeProxy(this.#host);
  }

  /** The last route may have been removed while swarmd was not running. */
  async #removeLeft(): Promise<void> {
    if ((await proxyContainers(this.#host)).length > 0) await this.#follow();
  }
  async #follow(): Promise<void> {
    if (this.#isStopped) return;
    this.#loading ??= import('./haproxy.js').then(
      ({ Haproxy }) => (this.#loaded = new Haproxy(this.#host, this.#records, this.#events)),
    );
    await (await this.#loading).follow();
  }
  async #logged(work: Promise<void>): Promise<void> {
    try {
      await work;
    } catch (error) {
      this.#host.log.error({ err: messageOf(error) }, 'cannot update the proxy');
    }
  }
}
