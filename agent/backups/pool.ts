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
export type PooledContainer = Pick<
  ResticContainer,
  'target' | 'held' | 'reassign' | 'snapshotCache' | 'isRunning' | 'remove'
>;
export type PoolRequest = ResticContainerOptions & PooledRequest;

interface PoolMember<Container> {
  container: Container;
  /** The request with which the container was opened. Its pool and its mounts stay. */
  request: PoolRequest;
  /** Cancels the timer that removes the idle container. Undefined while a call uses the container. */
  cancelIdleTimer?: Cancel | undefined;
}

const mountsVolume = ({ request: { mounts = [] } }: PoolMember<unknown>): boolean =>
  mounts.some(({ Type }) => Type === 'volume');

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
    const idle = this.#takeIdle(request);
    const member = idle ?? (await this.#add(request));
    try {
      await idle?.container.reassign(request);
      const result = await use(member.container);
      if (this.#members.has(member) && !request.signal.aborted)
        member.cancelIdleTimer = this.#clock.after(limits.restic_pool_idle_ms, () => void this.#remove(member));
      return result;
    } finally {
      if (!member.cancelIdleTimer) await this.#remove(member);
    }
  }

  has(pool: string | undefined): boolean {
    return this.#listMembers(pool).length > 0;
  }

  /**
   * Removes the pool's idle containers, and the busy ones when their calls end. It waits only for idle ones that mount
   * a volume, since no other one is in anybody's way. With `keepsOne`, one of those others stays for further calls.
   */
  async close(pool: string, { keepsOne = false } = {}): Promise<void> {
    const members = this.#listMembers(pool);
    const idle = members.filter(({ cancelIdleTimer }) => cancelIdleTimer);
    const kept = keepsOne ? idle.find((member) => !mountsVolume(member)) : undefined;
    for (const member of members) if (member !== kept) this.#members.delete(member);
    for (const member of idle) if (member !== kept && !mountsVolume(member)) void this.#remove(member);
    await Promise.all(idle.filter(mountsVolume).map((member) => this.#remove(member)));
  }

  #takeIdle({ pool, target, held, mounts = [] }: PoolRequest): PoolMember<Container> | undefined {
    // A request without mounts accepts any mounts.
    const candidates = this.#listMembers(pool).filter(
      ({ cancelIdleTimer, container, request }) =>
        cancelIdleTimer && container.isRunning && (mounts.length === 0 || isDeepStrictEqual(request.mounts, mounts)),
    );
    const member =
      candidates.findLast(({ container }) => isDeepStrictEqual([container.target, container.held], [target, held])) ??
      // Held repositories differ only in their passwords, and a new password costs less than a new container.
      candidates.findLast(({ container }) => held && container.held && container.target.image === target.image);
    if (!member) return undefined;
    member.cancelIdleTimer?.();
    member.cancelIdleTimer = undefined;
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
