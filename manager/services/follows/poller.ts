/**
 * Asks the servers for the heads of the followed branches, also while a commit is being deployed.
 *
 * - Owns: the failures of polls in the records of followed stacks.
 * - Watches: those records.
 * - Never: decides what a head means. `FollowLoop` does.
 */
import { getErrorMessage, SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { isCheckRequested } from '../../../model/follow/state.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { StackFollow } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { withFetchFailure } from './decide.js';
import { PollSchedule } from './poll-schedule.js';
import { updateFollow } from './record.js';
import { GitRefusal, type FollowRunner } from './runner.js';

/** The stacks share their limits, so one pass decides for all. */
const KEY = 'polls';

export interface PolledHead {
  head: string;
  /** The record as it was when the poll began. */
  follow: StackFollow;
}

interface BranchPollerOptions extends LoopOptions {
  runner: Pick<FollowRunner, 'findHead' | 'keepRepositories'>;
  onHead: (polled: PolledHead) => void;
}

/** Whether a user has changed the settings, or requested a check, since a poll began with the record `started`. */
export const isPollObsolete = (follow: StackFollow | undefined, started: StackFollow): boolean =>
  follow?.created_at !== started.created_at || follow.checks_requested > started.checks_requested;

export class BranchPoller extends KeyedLoop<BranchPollerOptions> {
  readonly name = 'follow-polls';
  /** By stack, the record with which its poll began. */
  readonly #running = new Map<string, StackFollow>();
  #schedule = new PollSchedule();

  override async stop(): Promise<void> {
    await super.stop();
    this.#schedule = new PollSchedule();
    void this.options.runner.keepRepositories?.(new Set());
  }
  protected enqueueAll(): void {
    this.enqueue(KEY);
  }
  protected readonly watches: StoreEventHandlers = { stack_follow: () => this.enqueue(KEY) };

  protected reconcile(): Promise<void> {
    const { store, clock, runner } = this.options;
    for (const [stack, started] of this.#running)
      if (isPollObsolete(store.view.stackFollows.get(stack), started)) void this.jobs.cancel(stack);
    const follows = [...store.view.stackFollows.values()];
    this.#schedule.retain(follows);
    const polled = follows.filter(({ pause }) => pause?.cause !== 'removal');
    void runner.keepRepositories?.(new Set(polled.map(({ id }) => id)));
    const candidates = polled.filter(({ id }) => !this.#running.has(id));
    if (this.#running.size < limits.follow_polls_max) {
      const time = { now: clock.now(), monotonic: clock.monotonic() };
      const next = this.#schedule.findNext(candidates, time);
      if (typeof next !== 'number') this.#startPoll(next, this.#schedule.recordStart(next, candidates, time));
      else if (next < Infinity) this.enqueueAfter(KEY, next);
    }
    return Promise.resolve();
  }

  #startPoll(follow: StackFollow, others: readonly StackFollow[]): void {
    const { jobs } = this;
    if (jobs.signal.aborted) return;
    this.#running.set(follow.id, follow);
    const onEnd = (): void => {
      this.#running.delete(follow.id);
      if (!jobs.signal.aborted) this.enqueue(KEY);
    };
    jobs.start(follow.id, (signal) => this.#poll(follow, others, signal), onEnd);
    this.enqueue(KEY);
  }

  async #poll(follow: StackFollow, others: readonly StackFollow[], signal: AbortSignal): Promise<void> {
    const { runner, clock, onHead } = this.options;
    // Among thousands of polls a day, some fail. One of them alone is no news, unless somebody waits for it.
    const isFailureNews =
      isCheckRequested(follow) || follow.spec.interval !== 0 || this.#schedule.hasLastPollFailed(follow);
    let head: string;
    try {
      head = await runner.findHead(follow, signal);
    } catch (cause) {
      const error = cause instanceof SwarmError ? cause : swarmError('INTERNAL', { detail: getErrorMessage(cause) });
      const result = error.code === 'GIT_BRANCH_MISSING' ? 'missing' : 'failed';
      this.#schedule.recordEnd(follow, signal.aborted ? 'cancelled' : result, clock.monotonic());
      if (error.cause instanceof GitRefusal) this.#schedule.recordRefusal(follow, error.cause, clock.monotonic());
      signal.throwIfAborted();
      return isFailureNews ? this.#storeFailure(follow, error) : undefined;
    }
    this.#schedule.recordEnd(follow, 'found', clock.monotonic());
    for (const one of [follow, ...others]) onHead({ head, follow: one });
  }

  #storeFailure(started: StackFollow, error: SwarmError): Promise<void> {
    const { store, clock } = this.options;
    const log = error.cause === undefined ? '' : getErrorMessage(error.cause);
    return this.jobs.retry(() =>
      store.update((view) => {
        const stored = view.stackFollows.get(started.id);
        if (!stored || isPollObsolete(stored, started)) return [];
        const next = withFetchFailure(stored, error, log, clock.now());
        return isSameMessage(next, stored) ? [] : [updateFollow(next)];
      }),
    );
  }
}
