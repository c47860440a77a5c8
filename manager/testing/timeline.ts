/** For tests: timelines on real disks, in virtual time. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SimClock } from '../../lib/clock.js';
import type { HistoryPeer } from '../../lib/history/catch-up.js';
import { SealedDb, type SealedDbOptions } from '../../lib/history/sealed-db.js';
import { silentLog } from '../../lib/log.js';
import { SeededRandom } from '../../lib/random.js';
import type { ClusterApi } from '../../model/cluster-api.js';
import { FEATURE_LEVEL } from '../../lib/version.js';
import type { TimelineEntry } from '../../model/timeline/types.js';
import type { TimelineRequest } from '../../proto/gen/swarm/v1/TimelineRequest.js';
import { makeCluster } from '../../proto/objects.js';
import { testCipher } from '../../raft/testing/cipher.js';
import type { TimelinePeerCalls } from '../monitoring/timeline/gaps.js';
import { Timeline, type TimelineOptions } from '../monitoring/timeline/timeline.js';
import { MemoryStore } from '../store/memory-store.js';
import { localStore } from './store.js';

export const localCall = (signal = new AbortController().signal) => ({ caller: { kind: 'local' }, signal }) as const;

export async function readTimeline(
  stream: ClusterApi['timeline'],
  request: Partial<TimelineRequest> = {},
): Promise<TimelineEntry[]> {
  const all: TimelineEntry[] = [];
  await stream(request, localCall(), { write: ({ entries }) => all.push(...entries) >= 0, onDrain: () => undefined });
  return all;
}

/** A manager's store and timeline. */
export interface Copy {
  store: MemoryStore;
  timeline: Timeline;
  stream: ClusterApi['timeline'];
  read: (request?: Partial<TimelineRequest>) => Promise<TimelineEntry[]>;
  /** Writes the waiting entries now. */
  flush: () => Promise<unknown>;
  close: () => Promise<void>;
}

/** A log without raft. `store` writes to it, and each running copy applies it. */
export class TimelineWorld {
  readonly clock = new SimClock();
  readonly store = new MemoryStore({ clock: this.clock });
  readonly dir: string;
  readonly #copies = new Map<string, Copy>();
  #log: Uint8Array[] = [];
  #snapshot = { index: 0, data: [...localStore(this.clock).snapshot()] };

  static async create(): Promise<TimelineWorld> {
    const world = new TimelineWorld(await mkdtemp(join(tmpdir(), 'swarm-timeline-')));
    const object = makeCluster({ id: 'cluster', feature_level: FEATURE_LEVEL });
    await world.store.update(() => [{ action: 'create', kind: 'cluster', object }]);
    return world;
  }

  private constructor(dir: string) {
    this.dir = dir;
    this.store.attach({
      propose: (data) => {
        const index = this.#snapshot.index + this.#log.push(data);
        for (const { store } of this.#copies.values()) store.apply(index, data);
        return Promise.resolve(this.store.apply(index, data));
      },
    });
  }

  /** Replaces the log by a snapshot. */
  compact(): void {
    this.#snapshot = { index: this.#snapshot.index + this.#log.length, data: [...this.store.snapshot()] };
    this.#log = [];
  }

  /** Starts a manager from the snapshot and the log, with the database that this name has had before. */
  async start(name: string, options: Partial<TimelineOptions & SealedDbOptions> = {}): Promise<Copy> {
    const { clock } = this;
    const store = new MemoryStore({ clock });
    const disk = { dir: join(this.dir, name), cipher: testCipher(), clock, log: silentLog, freeBytes: () => 1e12 };
    const timeline = new Timeline({
      openDb: (onLost) => new SealedDb({ ...disk, ...options, onLost }),
      store,
      peers: () => [...this.#copies].filter(([other]) => other !== name).map(peerOf),
      clock,
      random: new SeededRandom(1),
      log: silentLog,
      ...options,
    });
    await store.restore(this.#snapshot.index, this.#snapshot.data);
    this.#log.forEach((data, i) => store.apply(this.#snapshot.index + i + 1, data));
    const stream = timeline.createStreamHandler(() => Promise.resolve());
    const close = (): Promise<void> => {
      this.#copies.delete(name);
      return timeline.close();
    };
    // A manager writes before it answers another one.
    const flush = () => timeline.readFirstRun('changes', { after: '', through: '' });
    const copy: Copy = { store, timeline, stream, flush, read: (request) => readTimeline(stream, request), close };
    this.#copies.set(name, copy);
    return copy;
  }

  async close(): Promise<void> {
    for (const copy of this.#copies.values()) await copy.close();
    await rm(this.dir, { recursive: true });
  }
}

const peerOf = ([addr, { timeline }]: [string, Copy]): HistoryPeer<TimelinePeerCalls> => ({
  addr,
  fetch: (budget, span) => timeline.readFirstRun(budget, span),
  close: () => undefined,
});
