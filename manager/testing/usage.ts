/** For tests and benchmarks: resource histories of several managers that call each other directly, in virtual time. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatRfc3339, SimClock, type Millis } from '../../lib/clock.js';
import type { HistoryPeer } from '../../lib/history/catch-up.js';
import { SealedDb } from '../../lib/history/sealed-db.js';
import { silentLog } from '../../lib/log.js';
import { SeededRandom } from '../../lib/random.js';
import type { GetUsageResponse } from '../../proto/gen/swarm/v1/GetUsageResponse.js';
import type { GetUsageRequest } from '../../proto/gen/swarm/v1/GetUsageRequest.js';
import { testCipher } from '../../raft/testing/cipher.js';
import type { UsagePeerCalls } from '../monitoring/usage/history/copies.js';
import { UsageHistory } from '../monitoring/usage/history/history.js';
import type { MemoryStore } from '../store/memory-store.js';
import type { StoreChange } from '../store/types.js';
import { storeWith } from './store.js';
import { localCall } from './timeline.js';

export class UsageWorld {
  readonly clock: SimClock;
  readonly store: MemoryStore;
  readonly dir: string;
  /** Managers besides the running ones. */
  readonly strangers: HistoryPeer<UsagePeerCalls>[] = [];
  freeBytes = Infinity;
  /** Blocks that managers have fetched from each other. */
  fetched = 0;
  readonly #running = new Map<string, UsageHistory>();
  readonly #cipher = testCipher();

  private constructor(clock: SimClock, store: MemoryStore, dir: string) {
    this.clock = clock;
    this.store = store;
    this.dir = dir;
  }

  /** The clock is at midnight. */
  static async create(objects: readonly StoreChange[]): Promise<UsageWorld> {
    const clock = new SimClock();
    return new UsageWorld(clock, await storeWith(clock, objects), await mkdtemp(join(tmpdir(), 'swarm-usage-')));
  }

  start(name: string): UsageHistory {
    const disk = { dir: join(this.dir, name), cipher: this.#cipher, freeBytes: () => this.freeBytes };
    const history = new UsageHistory({
      openDb: (onLost) => new SealedDb({ ...disk, clock: this.clock, log: silentLog, onLost }),
      clock: this.clock,
      random: new SeededRandom(1),
      log: silentLog,
      view: this.store.view,
      peers: () => [
        ...this.strangers,
        ...[...this.#running].flatMap(([addr, other]) => (addr === name ? [] : this.#peer(addr, other))),
      ],
    });
    this.#running.set(name, history);
    return history;
  }

  async stop(name: string): Promise<void> {
    const history = this.#running.get(name);
    this.#running.delete(name);
    await history?.close();
  }

  async close(): Promise<void> {
    for (const name of [...this.#running.keys()]) await this.stop(name);
    await rm(this.dir, { recursive: true });
  }

  /** Asks for the time between two moments, at the later one. */
  ask(
    history: UsageHistory,
    since: Millis,
    until: Millis,
    request: Partial<GetUsageRequest> = {},
  ): Promise<GetUsageResponse> {
    this.clock.adjust(until - this.clock.now());
    return history.getUsage({ since: formatRfc3339(since), ...request }, localCall());
  }

  #peer(addr: string, other: UsageHistory): HistoryPeer<UsagePeerCalls> {
    return {
      addr,
      addMinute: (minute) => other.addMinute(minute),
      listBlocks: () => other.listBlocks(),
      getBlock: (place) => {
        this.fetched++;
        return other.getBlock(place);
      },
      close: () => undefined,
    };
  }
}
