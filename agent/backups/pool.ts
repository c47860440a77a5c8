/**
 * Pools of restic containers. The calls of one operation name the same pool and reuse its containers, since starting a
 * container takes as long as a short command.
 *
 * Never: gives a container to two calls at once, or to another pool; keeps a container whose call has failed, or that
 * can write to a volume.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Cancel, Clock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { Pooled } from '../../model/volume/calls/backup.js';
import type { ContainerOptions, ResticContainer } from './container.js';
import type { BackupDeps } from './deps.js';

export type PoolDeps = BackupDeps & { pools: ContainerPools };
export type PooledContainer = Pick<ResticContainer, 'signal' | 'listings' | 'isRunning' | 'remove'>;
export type PoolRequest = ContainerOptions & Pooled;

interface Member<Container> {
  container: Container;
  /** The request with which the container was opened. */
  request: PoolRequest;
  /** Cancels the timer that removes the idle container. Undefined while a call uses the container. */
  wake?: Cancel | undefined;
}

export class ContainerPools<Container extends PooledContainer = ResticContainer> {
  readonly #clock: Clock;
  readonly #open: (options: ContainerOptions) => Promise<Container>;
  readonly #members = new Set<Member<Container>>();

  constructor(clock: Clock, open: (options: ContainerOptions) => Promise<Container>) {
    this.#clock = clock;
    this.#open = open;
  }

  /** Runs `use` with an idle container of the pool, or else with a new container. */
  async use<Result>(request: PoolRequest, use: (container: Container) => Promise<Result>): Promise<Result> {
    const member = this.#take(request) ?? (await this.#add(request));
    try {
      const result = await use(member.container);
      if (this.#members.has(member) && !request.signal.aborted)
        member.wake = this.#clock.after(limits.restic_pool_idle_ms, () => void this.#remove(member));
      return result;
    } finally {
      if (!member.wake) await this.#remove(member);
    }
  }

  /** Resolves when the pool's idle containers are removed. Busy containers are removed when their calls end. */
  async close(pool: string): Promise<void> {
    const members = this.#membersOf(pool);
    for (const member of members) this.#members.delete(member);
    await Promise.all(members.filter(({ wake }) => wake).map((member) => this.#remove(member)));
  }

  #take({ pool, target, mounts = [], signal }: PoolRequest): Member<Container> | undefined {
    const fits = (opened: PoolRequest): boolean =>
      isDeepStrictEqual(opened.target, target) && (mounts.length === 0 || isDeepStrictEqual(opened.mounts, mounts));
    const member = this.#membersOf(pool).findLast(
      (each) => each.wake && each.container.isRunning && fits(each.request),
    );
    if (!member) return undefined;
    member.wake?.();
    member.wake = undefined;
    member.container.signal = signal;
    return member;
  }

  async #add(request: PoolRequest): Promise<Member<Container>> {
    const { pool, mounts = [] } = request;
    const container = await this.#open(request);
    container.listings = this.#membersOf(pool)[0]?.container.listings ?? container.listings;
    const member = { container, request };
    if (pool !== undefined && mounts.every(({ ReadOnly }) => ReadOnly)) this.#members.add(member);
    return member;
  }

  #remove(member: Member<Container>): Promise<void> {
    member.wake?.();
    this.#members.delete(member);
    return member.container.remove();
  }

  #membersOf(pool: string | undefined): Member<Container>[] {
    return [...this.#members].filter(({ request }) => request.pool === pool);
  }
}
