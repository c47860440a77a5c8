/** The entry point of a node as the holder of repositories. It reads no disk before the first call. */
import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import type { HolderCalls } from '../../model/volume/calls/holder.js';
import type { NodeCallHandlers } from '../server/calls.js';
import { DiskBudget, type BudgetSources } from './budget.js';
import { assertRepositoryId, HeldRepositories } from './repositories.js';
import { RepositorySession } from './session.js';

export interface HolderOptions extends Omit<BudgetSources, 'readRepositories'> {
  findFolder: () => Promise<string>;
  /** Removes private copies while their disk is over its budget. */
  shrinkPrivateCopies: () => Promise<void>;
}

interface HolderState {
  repositories: HeldRepositories;
  budget: DiskBudget;
}

export class HolderService {
  readonly #options: HolderOptions;
  /** By the id of their grant. */
  readonly #sessions = new Map<string, RepositorySession>();
  #state: Promise<HolderState> | undefined;

  constructor(options: HolderOptions) {
    this.#options = options;
  }

  get calls(): NodeCallHandlers<keyof HolderCalls> {
    return {
      'holder-open': async ({ id, grantId, access }, { signal, download }) => {
        assertRepositoryId(id);
        const listSessions = (): RepositorySession[] => this.#listSessions(id);
        const session = new RepositorySession({ id, access, listSessions, ...(await this.#open()) });
        this.#sessions.set(grantId, session);
        try {
          await download(Buffer.of(1));
          if (!signal.aborted) await once(signal, 'abort');
          return {};
        } finally {
          await session.close();
          this.#sessions.delete(grantId);
        }
      },
      'holder-measure': async () => {
        const { repositories, budget } = await this.#open();
        const measured = await repositories.measure();
        await this.#options.shrinkPrivateCopies();
        return { repositories: measured, budget: budget.measure() };
      },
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
    const folder = await this.#options.findFolder();
    const repositories = await HeldRepositories.open(folder, (bytes) => budget.recordChange(bytes));
    const budget = new DiskBudget({ ...this.#options, readRepositories: () => repositories.usage });
    return { repositories, budget };
  }
}
