/**
 * Pools of restic containers. The calls that a manager sends for one backup or restore name the same pool and reuse its
 * containers, since starting a container takes as long as a short command.
 *
 * A container is never given to two calls at once, or to another pool. It is not kept for reuse if its call has failed,
 * if the call names no pool, or if the container can write to a volume.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Cancel, Clock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { PooledRequest } from '../../model/volume/calls/backup.js';
import type { ResticContainerOptions, ResticContainer } from './restic-container.js';
import type { BackupDeps } from './deps.js';

export type PoolDeps = BackupDeps & { pools: ContainerPools };
export type PooledContainer = Pick<ResticContainer, 'signal' | 'grant' | 'snapshotCache' | 'isRunning' | 'remove'>;
export type PoolRequest = ResticContainerOptions & PooledRequest;

interface PoolMember<Container> {
  container: Container;
  /** The request with which the container was opened. */
  request: PoolRequest;
  /** Cancels the timer that removes the idle container. Undefined while a call uses the container. */
  cancelIdleTimer?: Cancel | undefined;
}

export class ContainerPools<Container extends PooledContainer = ResticContainer> {
  readonly #clock: Clock;
  readonly #open: (options: ResticContainerOptions) => Promise<Container>;
  readonly #members = new Set<PoolMember<Container>>();

  constructor(clock: Clock, open: (options: ResticContainerOptions) => Promise<Container>) {
    this.#clock = clock;
    this.#open = open;
  }

  /** Runs `use` with an idle container of the pool, or else with a new container. */
  async use<Result>(request: PoolRequest, use: (container: Container) => Promise<Result>): Promise<Result> {
    const member = this.#takeIdle(request) ?? (await this.#add(request));
    try {
      const result = await use(member.container);
      if (this.#members.has(member) && !request.signal.aborted)
        member.cancelIdleTimer = this.#clock.after(limits.restic_pool_idle_ms, () => void this.#remove(member));
      return result;
    } finally {
      if (!member.cancelIdleTimer) await this.#remove(member);
    }
  }

  /** Resolves when the pool's idle containers are removed. Busy containers are removed when their calls end. */
  async close(pool: string): Promise<void> {
    const members = this.#listMembers(pool);
    for (const member of members) this.#members.delete(member);
    await Promise.all(members.filter(({ cancelIdleTimer }) => cancelIdleTimer).map((member) => this.#remove(member)));
  }

  #takeIdle({ pool, target, held, grant, mounts = [], signal }: PoolRequest): PoolMember<Container> | undefined {
    /**
     * Whether a container that was opened with `opened` can serve this request. A request without mounts accepts any
     * mounts.
     */
    const fits = (opened: PoolRequest): boolean =>
      isDeepStrictEqual([opened.target, opened.held], [target, held]) &&
      (mounts.length === 0 || isDeepStrictEqual(opened.mounts, mounts));
    const member = this.#listMembers(pool).findLast(
      (candidate) => candidate.cancelIdleTimer && candidate.container.isRunning && fits(candidate.request),
    );
    if (!member) return undefined;
    member.cancelIdleTimer?.();
    member.cancelIdleTimer = undefined;
    member.container.signal = signal;
    member.container.grant = grant;
    return member;
  }

  async #add(request: PoolRequest): Promise<PoolMember<Container>> {
    const { pool, mounts = [] } = request;
    const container = await this.#open(request);
    container.snapshotCache = this.#listMembers(pool)[0]?.container.snapshotCache ?? container.snapshotCache;
    const member = { container, request };
    if (pool !== undefined && mounts.every(({ ReadOnly }) => ReadOnly)) this.#members.add(member);
    return member;
  }

  #remove(member: PoolMember<Container>): Promise<void> {
    member.cancelIdleTimer?.();
    this.#members.delete(member);
    return member.container.remove();
  }

  #listMembers(pool: string | undefined): PoolMember<Container>[] {
    return [...this.#members].filter(({ request }) => request.pool === pool);
  }
}
