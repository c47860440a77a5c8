/** Where the name of the database leads the clients on each host, by the records that its name server has. */
import { TASK_LABEL } from '../../../engine/labels.js';
import type { Millis } from '../../../lib/clock.js';
import { rule } from '../../context.js';
import type { Cluster } from '../cluster.js';
import type { Host } from '../host/host.js';
import type { Primary } from '../postgres/programs.js';
import type { Servers } from '../postgres/servers.js';
import type { Surroundings } from '../surroundings.js';
import { DB } from './stack.js';

/** By then, a connected host has the present records. */
const CATCH_UP: Millis = 5_000;

interface SiteParts {
  readonly around: Surroundings;
  readonly cluster: Cluster;
  readonly servers: Servers;
}

export class DatabaseNames {
  readonly #site: SiteParts;
  /** Since when each host has found a second primary. */
  #ambiguousSince = new Map<Host, Millis>();

  constructor(site: SiteParts) {
    this.#site = site;
  }

  /** Whether clients on another host find the primary by name, although its node is down. */
  isReachedWhileStranded(primary: Primary): boolean {
    if (!this.#isStranded(primary)) return false;
    return this.#listConnected().some((host) => host !== primary.host && this.#resolve(host).includes(primary));
  }
  /** A primary that was replaced confirms nothing, but each client that is led to it would wait for ever. */
  look(): void {
    const now = this.#site.around.clock.monotonic();
    const before = this.#ambiguousSince;
    this.#ambiguousSince = new Map();
    for (const host of this.#listConnected()) {
      const primaries = this.#resolve(host);
      if (primaries.length < 2 || !primaries.some((primary) => this.#isStranded(primary))) continue;
      const since = before.get(host) ?? now;
      this.#ambiguousSince.set(host, since);
      const describe = (): string => `${host.id} finds primaries on ${primaries.map((each) => each.host.id).join()}`;
      rule(now - since <= CATCH_UP, 'a name leads to one primary', describe);
    }
  }

  #listConnected(): Host[] {
    const { cluster } = this.#site;
    return cluster.members.filter((host) => cluster.isConnected(host));
  }
  #isStranded({ host }: Primary): boolean {
    return this.#site.cluster.view.nodes.get(host.id)?.status.state === 'down';
  }
  #resolve({ daemon }: Host): Primary[] {
    const endpoints = [...(daemon?.records?.endpoints.values() ?? [])];
    const tasks = endpoints.filter(({ serving }) => serving).map(({ task_id }) => task_id);
    return this.#site.servers
      .running('primary')
      .filter(({ volume, container }) => volume === DB && tasks.includes(container.labels[TASK_LABEL] ?? ''));
  }
}
