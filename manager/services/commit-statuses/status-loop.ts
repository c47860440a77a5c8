/** The leader's loop that queues and posts the statuses of commits. Its keys are stacks. */
import type { Millis } from '../../../lib/clock.js';
import { findWebAddress } from '../../../model/follow/web-address.js';
import type { CommitStatus } from '../../../proto/gen/swarm/v1/CommitStatus.js';
import type { CommitStatusQueue } from '../../../proto/gen/swarm/v1/CommitStatusQueue.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { StackFollow } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { updateFollow } from '../follows/record.js';
import type { PostCommitStatus } from './poster.js';
import {
  computeWait,
  findNextStatus,
  formatStatusTarget,
  listFinalStatuses,
  planQueue,
  withPostResult,
} from './queue.js';

/** GitHub asks for one write at a time, and for this pause between them. */
const POST_INTERVAL_MS: Millis = 1_000;

interface Options extends LoopOptions {
  post: PostCommitStatus;
  /** Resolves once a majority has confirmed that this manager leads. */
  confirmLead: () => Promise<void>;
}

interface StatusPost {
  follow: StackFollow;
  status: CommitStatus;
}

const getServer = ({ spec }: StackFollow): string => findWebAddress(spec).origin;

export class CommitStatusLoop extends KeyedLoop<Options> {
  readonly name = 'commit-statuses';
  /** By server, on the monotonic clock. The jobs have the same keys. */
  readonly #nextPosts = new Map<string, Millis>();
  /** By stack, the posts for branches that it has left. Each gets one try, so that a deleted token is soon forgotten. */
  readonly #finalPosts = new Map<string, StatusPost[]>();

  override async stop(): Promise<void> {
    await super.stop();
    this.#nextPosts.clear();
    this.#finalPosts.clear();
  }
  protected enqueueAll(): void {
    for (const { id, has_token } of this.options.store.view.stackFollows.values()) if (has_token) this.enqueue(id);
    for (const stack of this.#finalPosts.keys()) this.enqueue(stack);
  }
  protected readonly watches: StoreEventHandlers = {
    stack_follow: (event) => {
      const { object } = event;
      if (event.action === 'remove') this.#addFinalPosts(object);
      else if (event.action === 'update' && formatStatusTarget(event.old) !== formatStatusTarget(object))
        this.#addFinalPosts(event.old);
      this.enqueue(object.id);
    },
  };

  protected async reconcile(stack: string): Promise<void> {
    const { clock, confirmLead } = this.options;
    await this.#updateQueue(stack, (follow) => planQueue(follow, clock.now()));
    if (!this.#findDuePost(stack)) return;
    // A former leader's status would replace a later one.
    await confirmLead();
    const due = this.#findDuePost(stack);
    if (!due) return;
    const finalPosts = this.#finalPosts.get(stack)?.slice(1) ?? [];
    if (finalPosts.length > 0) this.#finalPosts.set(stack, finalPosts);
    else this.#finalPosts.delete(stack);
    this.#startPost(due);
  }

  #addFinalPosts(follow: StackFollow): void {
    const added = listFinalStatuses(follow, this.options.clock.now()).map((status) => ({ follow, status }));
    if (added.length > 0) this.#finalPosts.getOrInsert(follow.id, []).push(...added);
  }

  /** Final posts go first, since the stack may follow their branch again, and then has newer statuses. */
  #findNextPost(stack: string): (StatusPost & { wait: Millis }) | undefined {
    const { store, clock } = this.options;
    const [finalPost] = this.#finalPosts.get(stack) ?? [];
    if (finalPost) return { ...finalPost, wait: 0 };
    const follow = store.view.stackFollows.get(stack);
    const next = follow?.status_queue && findNextStatus(follow.status_queue, clock.now());
    return next ? { follow, ...next } : undefined;
  }

  /** If a post is due only later, enqueues the stack for that time. */
  #findDuePost(stack: string): StatusPost | undefined {
    const next = this.#findNextPost(stack);
    if (!next || this.jobs.has(getServer(next.follow))) return undefined;
    const wait = Math.max(next.wait, this.#computeServerWait(next.follow));
    if (wait === 0) return next;
    this.enqueueAfter(stack, wait);
    return undefined;
  }

  /** A rate limit holds for all stacks that have the same token. */
  #computeServerWait(follow: StackFollow): Millis {
    const { store, clock } = this.options;
    const server = getServer(follow);
    const rateLimits = [follow, ...store.view.stackFollows.values()]
      .filter((other) => other.credentials?.token === follow.credentials?.token && getServer(other) === server)
      .map(({ status_queue: queue }) => computeWait(queue?.limited_until ?? '', clock.now()));
    return Math.max(0, (this.#nextPosts.get(server) ?? -Infinity) - clock.monotonic(), ...rateLimits);
  }

  #startPost({ follow, status }: StatusPost): void {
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
