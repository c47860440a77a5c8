/**
 * Resolves the DNS names of containers in the engine's own (non-overlay) networks, such as those of a Compose project.
 * A standalone container (`docker run`) in an overlay network sends all its queries to our DNS server (resolv-file.ts),
 * and so bypasses the engine's resolver, which knows these names. So may a task that is only in internal networks
 * (dependencies/task-resolver.ts), and it needs the hostnames of the local containers there.
 */
import { sleep, type Clock, type Millis } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Engine, EngineNetworkDetails, NetworkContainer } from '../engine/engine.js';
import { NETWORK_LABEL } from '../../engine/labels.js';

/** The names are cached for as long as clients may cache our answers. */
const CACHE_TTL: Millis = 1000;
/** The engine lists a new container only after a short delay, so a lookup that does not find it is retried. */
const RETRY_DELAY: Millis = 100;
const ATTEMPTS_MAX = 4;
/** Resolvers give up after five seconds. The upstream servers must be tried before that, even if the engine hangs. */
const LOOKUP_TIMEOUT: Millis = 1000;
const NETWORKS_WITHOUT_DNS: ReadonlySet<string> = new Set(['bridge', 'host', 'none']);

type AddressesByName = ReadonlyMap<string, readonly string[]>;

interface CacheEntry {
  names: Promise<AddressesByName>;
  /** Undefined until the engine has responded. */
  expiresAt?: Millis;
}

type NetworkLister = Pick<Engine, 'listNetworks' | 'listNetworkContainers'>;

export class EngineNameResolver {
  readonly #engine: NetworkLister;
  readonly #clock: Clock;
  readonly #log: Log;
  /** By the address of the container that sent the query. */
  readonly #cache = new Map<string, CacheEntry>();

  constructor({ engine, clock, log }: { engine: NetworkLister; clock: Clock; log: Log }) {
    this.#engine = engine;
    this.#clock = clock;
    this.#log = log;
  }

  /**
   * Returns the addresses of the DNS name `name`, for the container whose IP address is `source`. Searches the engine's
   * networks that this container is in. Empty if there are none. Never rejects.
   */
  async findAddresses(source: string, name: string): Promise<readonly string[]> {
    const now = this.#clock.monotonic();
    for (const [address, { expiresAt = Infinity }] of this.#cache) if (now >= expiresAt) this.#cache.delete(address);
    const { names } = this.#cache.get(source) ?? this.#startLookup(source);
    const timer = new AbortController();
    const timeout = sleep(this.#clock, LOOKUP_TIMEOUT, timer.signal).then((): AddressesByName => new Map());
    try {
      return (await Promise.race([names, timeout])).get(name.toLowerCase()) ?? [];
    } finally {
      timer.abort(new Error('answered'));
    }
  }
  #startLookup(source: string): CacheEntry {
    const names = this.#loadNames(source);
    const cacheEntry: CacheEntry = { names };
    this.#cache.set(source, cacheEntry);
    void names.then(() => (cacheEntry.expiresAt = this.#clock.monotonic() + CACHE_TTL));
    return cacheEntry;
  }

  async #loadNames(source: string): Promise<AddressesByName> {
    try {
      for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
        const networks = await this.#findContainerNetworks(source);
        if (networks) return await this.#listNames(networks);
        await sleep(this.#clock, RETRY_DELAY);
      }
    } catch (error) {
      this.#log.debug(
        { asker: source, err: getErrorMessage(error) },
        'cannot look for names in the networks of the engine',
      );
    }
    return new Map();
  }

  /**
   * Returns the engine's own networks of the container whose IP address is `source`, without the cluster's overlay
   * networks (NETWORK_LABEL) unless they are internal. Returns undefined if no container has the address.
   */
  async #findContainerNetworks(source: string): Promise<EngineNetworkDetails[] | undefined> {
    const networks = await this.#engine.listNetworks();
    const containers: NetworkContainer[] = [];
    const ids = networks.map(({ id }) => id);
    await this.#engine.listNetworkContainers(ids, (container) => {
      containers.push(container);
      return false; // the list has enough details, so inspect none
    });
    const clientId = containers.find(({ addresses }) => addresses.includes(source))?.id;
    if (clientId === undefined) return undefined;
    const clientNetworkIds = new Set(containers.filter(({ id }) => id === clientId).map(({ networkId }) => networkId));
    return networks.filter(
      ({ id, name, labels, internal }) =>
        clientNetworkIds.has(id) && (internal || !(NETWORK_LABEL in labels)) && !NETWORKS_WITHOUT_DNS.has(name),
    );
  }

  async #listNames(networks: readonly EngineNetworkDetails[]): Promise<AddressesByName> {
    const names = new Map<string, string[]>();
    const ids = networks.map(({ id }) => id);
    for (const { name, aliases, addresses, networkId } of await this.#engine.listNetworkContainers(ids, () => true)) {
      const network = networks.find(({ id }) => id === networkId)?.name ?? '';
      for (const hostname of new Set([name, ...aliases].map((alias) => alias.toLowerCase())))
        for (const key of [hostname, `${hostname}.${network.toLowerCase()}`])
          names.set(key, [...(names.get(key) ?? []), ...addresses]);
    }
    return names;
  }
}
