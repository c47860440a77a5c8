/** The entry point of a node as the holder of repositories. It reads no disk before its first use. */
import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import { formatRfc3339, type Clock } from '../../lib/clock.js';
import { readDiskCapacity, type DiskCapacity } from '../../lib/disk.js';
import { getErrorMessage } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import { trySystemCall } from '../../lib/system-errors.js';
import type { EvictableRepository, HolderCalls } from '../../model/volume/calls/holder.js';
import type { NodeCallHandlers } from '../server/calls.js';
import { DiskBudget } from './budget.js';
import { DiskEvictor, type EvictableCopy } from './evictor.js';
import { createPermitFile, EvictionPermits } from './permits.js';
import { assertRepositoryId, HeldRepositories } from './repositories.js';
import { RepositorySession } from './session.js';

export interface HolderOptions {
  findFolder: () => Promise<string>;
  listPrivateCopies: () => EvictableCopy[];
  /** Called when `evictedAt` has changed. */
  onEviction: () => void;
  readCapacity?: (folder: string) => DiskCapacity;
  clock: Clock;
  log: Log;
}

interface HolderState {
  repositories: HeldRepositories;
  budget: DiskBudget;
  permits: EvictionPermits;
  evictor: DiskEvictor;
}

export class HolderService {
  /** When it has last evicted a repository, or "". The managers ask for details when this changes. */
  evictedAt = '';
  readonly #options: Required<HolderOptions>;
  /** By the id of their grant. */
  readonly #sessions = new Map<string, RepositorySession>();
  #state: Promise<HolderState> | undefined;

  constructor(options: HolderOptions) {
    this.#options = { readCapacity: readDiskCapacity, ...options };
  }

  get calls(): NodeCallHandlers<keyof HolderCalls> {
    return {
      'holder-open': async ({ id, grantId, access }, { signal, download }) => {
        assertRepositoryId(id);
        const listSessions = (): RepositorySession[] => this.#listSessions(id);
        const { repositories, budget, evictor } = await this.#open();
        const session = new RepositorySession({ id, access, listSessions, repositories, budget });
        this.#sessions.set(grantId, session);
        try {
          await download(Buffer.of(1));
          if (!signal.aborted) await once(signal, 'abort');
          return {};
        } finally {
          await session.close();
          this.#sessions.delete(grantId);
          void evictor.check();
        }
      },
      'holder-measure': ({ evictable = [] }) => this.#measure(evictable),
      'holder-remove': async ({ id }) => {
        assertRepositoryId(id);
        await this.#remove(id);
        return {};
      },
    };
  }

  /** Answers restic's requests on `stream`. Closes it unless the grant's `holder-open` is running. */
  serve(grantId: string, stream: Duplex): void {
    const session = this.#sessions.get(grantId);
    if (session) session.serve(stream);
    else stream.destroy();
  }

  async openBudget(): Promise<DiskBudget> {
    return (await this.#open()).budget;
  }

  /** Call this at the start, and when there is a new private copy. Resolves after the first check, and never rejects. */
  watchDisks(): Promise<void> {
    const { log } = this.#options;
    return this.#open()
      .then(({ evictor }) => evictor.check())
      .catch((error: unknown) => log.warn({ reason: getErrorMessage(error) }, 'cannot watch the disk of backups'));
  }

  close(): void {
    // The caller of `#open` has got its error.
    void Promise.allSettled([this.#state?.then(({ evictor }) => evictor.close())]);
  }

  async #measure(evictable: EvictableRepository[]): Promise<HolderCalls['holder-measure']['result']> {
    const { log } = this.#options;
    const { repositories, budget, permits, evictor } = await this.#open();
    trySystemCall(
      () => permits.renew(evictable),
      ({ message }) => log.debug({ reason: message }, 'cannot store which backups may be evicted'),
    );
    await evictor.check();
    return {
      repositories: evictor.describe(await repositories.measure()),
      evicted: await repositories.listEvicted(),
      budget: budget.describe(),
    };
  }

  async #evict(repositories: HeldRepositories, id: string): Promise<void> {
    await Promise.all([...this.#listSessions(id).map((session) => session.close()), repositories.evict(id)]);
    this.#reportEviction();
  }

  #reportEviction(): void {
    this.evictedAt = formatRfc3339(this.#options.clock.now());
    this.#options.onEviction();
  }

  async #remove(id: string): Promise<void> {
    const { repositories } = await this.#open();
    await Promise.all(this.#listSessions(id).map((session) => session.close()));
    await repositories.remove(id);
  }

  #listSessions(id: string): RepositorySession[] {
    return [...this.#sessions.values()].filter((session) => session.id === id);
  }

  #open(): Promise<HolderState> {
    return (this.#state ??= this.#load().catch((error: unknown) => {
      this.#state = undefined;
      throw error;
    }));
  }

  async #load(): Promise<HolderState> {
    const { findFolder, listPrivateCopies, readCapacity, clock } = this.#options;
    const folder = await findFolder();
    const repositories = await HeldRepositories.open(folder, (growth) => {
      budget.recordChange(growth);
      void evictor.check();
    });
    if ((await repositories.listEvicted()).length > 0) this.#reportEviction();
    const budget = new DiskBudget({
      readRepositories: () => repositories.usage,
      listPrivateCopies: () => listPrivateCopies().filter(({ isBudgeted }) => isBudgeted),
      readCapacity,
    });
    const permits = new EvictionPermits(createPermitFile(folder), clock);
    // A restore may be reading the repository before the leader has withdrawn its permit.
    const isRead = (id: string): boolean => this.#listSessions(id).some(({ access }) => access === 'read');
    const listCandidates = () =>
      permits.list().flatMap((permit) => {
        const use = repositories.findUse(permit.id);
        return use && !isRead(permit.id) ? { ...permit, ...use } : [];
      });
    const evictor = new DiskEvictor({
      ...this.#options,
      budget,
      listRepositories: () => ({ folder, candidates: listCandidates() }),
      evictRepository: (id) => this.#evict(repositories, id),
    });
    return { repositories, budget, permits, evictor };
  }
}
