/**
 * Resolves names in the engine's own networks, such as those of a Compose project. A standalone container (`docker
 * run`) in an overlay network sends all its queries to our DNS server (resolv-file.ts), and so bypasses the engine's
 * resolver, which knows these names.
 */
import { sleep, type Clock, type Millis } from '../../lib/clock.js';
import { messageOf } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Engine, EngineNetwork, NetworkContainer } from '../engine/engine.js';
import { NETWORK_LABEL } from '../../engine/labels.js';

/** As long as clients may cache our answers. */
const FRESH: Millis = 1000;
/** The engine lists a container only a moment after its start. */
const LISTED: Millis = 100;
const LOOKS = 4;
/** Resolvers give up after five seconds. The upstream servers must be tried before that, even if the engine hangs. */
const PATIENCE: Millis = 1000;
const NAMELESS: ReadonlySet<string> = new Set(['bridge', 'host', 'none']);

type Names = ReadonlyMap<string, readonly string[]>;

interface Known {
  names: Promise<Names>;
  /** Undefined until the engine has responded. */
  until?: Millis;
}

type Lists = Pick<Engine, 'listNetworks' | 'networkContainers'>;

export class EngineNames {
  readonly #engine: Lists;
  readonly #clock: Clock;
  readonly #log: Log;
  /** By the address of the container that sent the query. */
  readonly #known = new Map<string, Known>();

  constructor({ engine, clock, log }: { engine: Lists; clock: Clock; log: Log }) {
    this.#engine = engine;
    this.#clock = clock;
    this.#log = log;
  }

  /**
   * Returns the addresses of a name in the engine's networks of the container with the address `source`. Empty if there
   * are none. Never rejects.
   */
  async addressesOf(source: string, name: string): Promise<readonly string[]> {
    const now = this.#clock.monotonic();
    for (const [address, { until = Infinity }] of this.#known) if (now >= until) this.#known.delete(address);
    const { names } = this.#known.get(source) ?? this.#begin(source);
    const enough = new AbortController();
    const tired = sleep(this.#clock, PATIENCE, enough.signal).then((): Names => new Map());
    try {
      return (await Promise.race([names, tired])).get(name.toLowerCase()) ?? [];
    } finally {
      enough.abort(new Error('answered'));
    }
  }
  #begin(source: string): Known {
    const names = this.#look(source);
    const known: Known = { names };
    this.#known.set(source, known);
    void names.then(() => (known.until = this.#clock.monotonic() + FRESH));
    return known;
  }

  async #look(source: string): Promise<Names> {
    try {
      for (let looks = 1; looks <= LOOKS; looks++) {
        const networks = await this.#networksOf(source);
        if (networks) return await this.#namesIn(networks);
        await sleep(this.#clock, LISTED);
      }
    } catch (error) {
      this.#log.debug({ asker: source, err: messageOf(error) }, 'cannot look for names in the networks of the engine');
    }
    return new Map();
  }

  /** Returns undefined if no container has the address. */
  async #networksOf(source: string): Promise<EngineNetwork[] | undefined> {
    const networks = await this.#engine.listNetworks();
    const all: NetworkContainer[] = [];
    const ids = networks.map(({ id }) => id);
    await this.#engine.networkContainers(ids, (one) => {
      all.push(one);
      return false; // the list has enough details, so inspect none
    });
    const asker = all.find(({ addresses }) => addresses.includes(source))?.id;
    if (asker === undefined) return undefined;
    const its = new Set(all.filter(({ id }) => id === asker).map(({ networkId }) => networkId));
    return networks.filter(({ id, name, labels }) => its.has(id) && !(NETWORK_LABEL in labels) && !NAMELESS.has(name));
  }

  async #namesIn(networks: readonly EngineNetwork[]): Promise<Names> {
    const names = new Map<string, string[]>();
    const ids = networks.map(({ id }) => id);
    for (const { name, aliases, addresses, networkId } of await this.#engine.networkContainers(ids, () => true)) {
      const network = networks.find(({ id }) => id === networkId)?.name ?? '';
      for (const one of new Set([name, ...aliases].map((each) => each.toLowerCase())))
        for (const key of [one, `${one}.${network.toLowerCase()}`])
          names.set(key, [...(names.get(key) ?? []), ...addresses]);
    }
    return names;
  }
}
