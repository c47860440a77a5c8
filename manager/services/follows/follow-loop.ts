/**
 * Has each new head of a followed branch deployed. Its `BranchPoller` finds the heads.
 *
 * - Owns: the attempts and the fetch failures in the records of followed stacks.
 * - Watches: those records, and the revisions of their stacks.
 * - Never: changes a service. An ordinary client does that, through the API.
 */
import { generateId } from '../../../lib/id.js';
import { Mutex } from '../../../lib/mutex.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { StackFollow } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { isAwaitingRelease, planUpkeep, withPollDone } from './decide.js';
import { BranchPoller, isPollObsolete, type PolledHead } from './poller.js';
import { updateFollow } from './record.js';
import { FollowRun, type FollowRunOptions } from './run.js';

/** An attempt that began after the poll may have fetched a newer commit than the poll has seen. */
const isOutdated = (polled: PolledHead, follow: StackFollow): boolean =>
  isPollObsolete(follow, polled.follow) || follow.attempt?.id !== polled.follow.attempt?.id;

export class FollowLoop extends KeyedLoop<
  LoopOptions & Pick<FollowRunOptions, 'runner' | 'callNode' | 'dial' | 'nodeId'>
> {
  readonly name = 'follows';
  readonly #runs = new Map<string, FollowRun>();
  /** By stack, the result of the last poll, until it has been acted on. */
  readonly #heads = new Map<string, PolledHead>();
  readonly #buildMutex = new Mutex();
  readonly #poller = new BranchPoller({
    ...this.options,
    onHead: (polled) => {
      this.#heads.set(polled.follow.id, polled);
      this.enqueue(polled.follow.id);
    },
  });

  override start(): void {
    super.start();
    this.#poller.start();
  }
  override async stop(): Promise<void> {
    await Promise.all([this.#poller.stop(), super.stop()]);
    this.#heads.clear();
  }
  protected enqueueAll(): void {
    for (const { id } of this.options.store.view.stackFollows.values()) this.enqueue(id);
    for (const stack of this.#runs.keys()) this.enqueue(stack);
  }
  protected readonly watches: StoreEventHandlers = {
    stack_follow: ({ object }) => this.enqueue(object.id),
    stack_revision: ({ object: { stack } }) => {
      if (this.options.store.view.stackFollows.get(stack)) this.enqueue(stack);
    },
  };

  protected async reconcile(stack: string): Promise<void> {
    const { store, clock } = this.options;
    const run = this.#runs.get(stack);
    if (run?.isObsolete) return void this.jobs.cancel(stack);
    if (!run)
      await store.update((view) => {
        const stored = view.stackFollows.get(stack);
        return stored ? planUpkeep({ view, now: clock.now() }, stored) : [];
      });
    const [follow, polled] = [store.view.stackFollows.get(stack), this.#heads.get(stack)];
    if (!follow || follow.pause || !polled || isOutdated(polled, follow)) return void this.#heads.delete(stack);
    if (polled.head === follow.tried_commit) return this.#storeNoNews(polled);
    if (run || isAwaitingRelease({ view: store.view, now: clock.now() }, follow)) return;
    this.#startRun(follow, polled.head);
  }

  async #storeNoNews(polled: PolledHead): Promise<void> {
    const { id: stack } = polled.follow;
    await this.options.store.update((view) => {
      const stored = view.stackFollows.get(stack);
      if (!stored || isOutdated(polled, stored)) return [];
      const next = withPollDone(stored);
      return isSameMessage(next, stored) ? [] : [updateFollow(next)];
    });
    if (this.#heads.get(stack) === polled) this.#heads.delete(stack);
  }

  #startRun(follow: StackFollow, head: string): void {
    const { jobs, options } = this;
    const { id: stack } = follow;
    if (jobs.signal.aborted) return;
    const run = new FollowRun({ ...options, jobs, buildMutex: this.#buildMutex }, follow, generateId(options.random));
    this.#runs.set(stack, run);
    this.#heads.delete(stack);
    jobs.start(
      stack,
      (signal) => run.run(head, signal),
      () => {
        this.#runs.delete(stack);
        if (!jobs.signal.aborted) this.enqueue(stack);
      },
    );
  }
}
