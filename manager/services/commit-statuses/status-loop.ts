/** The leader's loop that queues and posts the statuses of commits. Its keys are stacks. */
import type { Millis } from '../../../lib/clock.js';
import { COMMIT_STATUSES_LEVEL } from '../../../model/features/levels.js';
import { findWebAddress } from '../../../model/follow/web-address.js';
import type { CommitStatus } from '../../../proto/gen/swarm/v1/CommitStatus.js';
import type { CommitStatusQueue } from '../../../proto/gen/swarm/v1/CommitStatusQueue.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { StackFollow } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { getClusterLevel } from '../../rules/objects/levels.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { updateFollow } from '../follows/record.js';
import type { PostCommitStatus } from './poster.js';
import { computeWait, findNextStatus, planQueue, withPostResult } from './queue.js';

/** GitHub asks for one write at a time, and for this pause between them. */
const POST_INTERVAL_MS: Millis = 1_000;

interface Options extends LoopOptions {
  post: PostCommitStatus;
  /** Resolves once a majority has confirmed that this manager leads. */
  confirmLead: () => Promise<void>;
}

const getServer = ({ spec }: StackFollow): string => findWebAddress(spec).origin;

export class CommitStatusLoop extends KeyedLoop<Options> {
  readonly name = 'commit-statuses';
  /** By server, on the monotonic clock. The jobs have the same keys. */
  readonly #nextPosts = new Map<string, Millis>();

  override async stop(): Promise<void> {
    await super.stop();
    this.#nextPosts.clear();
  }
  protected enqueueAll(): void {
    for (const { id, has_token } of this.options.store.view.stackFollows.values()) if (has_token) this.enqueue(id);
  }
  protected readonly watches: StoreEventHandlers = {
    stack_follow: ({ object }) => this.enqueue(object.id),
    cluster: () => this.enqueueAll(),
  };

  protected async reconcile(stack: string): Promise<void> {
    const { store, clock, confirmLead } = this.options;
    if (getClusterLevel(store.view) < COMMIT_STATUSES_LEVEL) return;
    await this.#updateQueue(stack, (follow) => planQueue(follow, clock.now()));
    if (!this.#findDuePost(stack)) return;
    // A former leader's status would replace a later one.
    await confirmLead();
    const due = this.#findDuePost(stack);
    if (due) this.#startPost(due.follow, due.status);
  }

  /** If a post is due only later, enqueues the stack for that time. */
  #findDuePost(stack: string): { follow: StackFollow; status: CommitStatus } | undefined {
    const { store, clock } = this.options;
    const follow = store.view.stackFollows.get(stack);
    const next = follow?.status_queue && findNextStatus(follow.status_queue, clock.now());
    if (!follow || !next || this.jobs.has(getServer(follow))) return undefined;
    const wait = Math.max(next.wait, this.#computeServerWait(follow));
    if (wait === 0) return { follow, status: next.status };
    this.enqueueAfter(stack, wait);
    return undefined;
  }

  /** A rate limit holds for all stacks that have the same token. */
  #computeServerWait(follow: StackFollow): Millis {
    const { store, clock } = this.options;
    const server = getServer(follow);
    const rateLimits = [...store.view.stackFollows.values()]
      .filter((other) => other.credentials?.token === follow.credentials?.token && getServer(other) === server)
      .map(({ status_queue: queue }) => computeWait(queue?.limited_until ?? '', clock.now()));
    return Math.max(0, (this.#nextPosts.get(server) ?? -Infinity) - clock.monotonic(), ...rateLimits);
  }

  #startPost(follow: StackFollow, status: CommitStatus): void {
    const { jobs } = this;
    const { clock, post } = this.options;
    const server = getServer(follow);
    const postAndStore = async (signal: AbortSignal): Promise<void> => {
      const result = await post(follow, status, signal);
      for (const [other, time] of this.#nextPosts) if (time < clock.monotonic()) this.#nextPosts.delete(other);
      this.#nextPosts.set(server, clock.monotonic() + POST_INTERVAL_MS);
      await jobs.retry(() =>
        this.#updateQueue(follow.id, ({ status_queue: queue, credentials }) =>
          queue && queue.target === follow.status_queue?.target && credentials?.token === follow.credentials?.token
            ? withPostResult(queue, status, result, clock.now())
            : queue,
        ),
      );
    };
    jobs.start(server, postAndStore, () => !jobs.signal.aborted && this.enqueueAll());
  }

  #updateQueue(stack: string, change: (follow: StackFollow) => CommitStatusQueue | null): Promise<void> {
    return this.options.store.update((view) => {
      const stored = view.stackFollows.get(stack);
      const next = stored && { ...stored, status_queue: change(stored) };
      return next && !isSameMessage(next, stored) ? [updateFollow(next)] : [];
    });
  }
}
