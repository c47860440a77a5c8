/**
 * Has each new head of a followed branch deployed. Its `BranchPoller` finds the heads.
 *
 * - Owns: the attempts, the waiting commits and the fetch failures in the records of followed stacks.
 * - Watches: those records, and the revisions of their stacks.
 * - Never: changes a service. An ordinary client does that, through the API.
 */
import type { Millis } from '../../../lib/clock.js';
import { generateId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { StackFollow } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { planFollowStep, type FollowStep } from './decide.js';
import { BranchPoller, isPollObsolete, type PolledHead } from './poller.js';
import { FollowRun, type FollowRunOptions } from './run.js';

/** A hold may end with a change of a node, a task or a volume, or with time. */
const HOLD_RECHECK_MS: Millis = 1_000;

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
  /** By stack, when its fetch began, until its build has ended. On the monotonic clock. */
  readonly #builds = new Map<string, Millis>();
  /** The stacks that wait for room to build, in the order in which they get it. */
  readonly #buildQueue = new Set<string>();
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
    this.#buildQueue.clear();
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
    const polled = this.#heads.get(stack);
    const decided: { step?: FollowStep; follow?: StackFollow | undefined } = {};
    await store.update((view) => {
      const follow = (decided.follow = view.stackFollows.get(stack));
      decided.step = follow
        ? planFollowStep({ view, now: clock.now() }, follow, {
            polledHead: polled && !isOutdated(polled, follow) ? polled.head : undefined,
            run: this.#runs.get(stack)?.phase,
            hasRoomToBuild: this.#hasRoomToBuild(stack),
          })
        : { changes: [] };
      return decided.step.changes;
    });
    if (this.#heads.get(stack) === polled) this.#heads.delete(stack);
    const { dueHead, hold = 'none' } = decided.step ?? {};
    if (hold === 'builds') this.#buildQueue.add(stack);
    else this.#buildQueue.delete(stack);
    if (hold !== 'none') this.enqueueAfter(stack, HOLD_RECHECK_MS);
    const run = this.#runs.get(stack);
    if (run) {
      if (run.isObsolete || dueHead !== undefined) void this.jobs.cancel(stack);
    } else if (decided.follow && dueHead !== undefined) this.#startRun(decided.follow, dueHead);
  }

  /** A stack's own build does not count, since it gives way to the next. */
  #hasRoomToBuild(stack: string): boolean {
    const now = this.options.clock.monotonic();
    const others = [...this.#builds].filter(([name]) => name !== stack);
    const [next = stack] = this.#buildQueue;
    return (
      next === stack &&
      others.length < limits.follow_builds_max &&
      others.every(([, startedAt]) => now - startedAt >= limits.follow_build_turn_ms)
    );
  }

  /** `started` is the record on which the decision was based, so that the run notices each request since then. */
  #startRun(started: StackFollow, head: string): void {
    const { jobs, options } = this;
    const { id: stack } = started;
    if (jobs.signal.aborted) return;
    const onBuilt = (): void => {
      const [next] = this.#buildQueue;
      if (this.#builds.delete(stack) && next !== undefined && !jobs.signal.aborted) this.enqueue(next);
    };
    const run = new FollowRun({ ...options, jobs, onBuilt }, { started, head, attemptId: generateId(options.random) });
    this.#runs.set(stack, run);
    this.#builds.set(stack, options.clock.monotonic());
    jobs.start(
      stack,
      (signal) => run.run(signal),
      () => {
        onBuilt();
        this.#runs.delete(stack);
        if (!jobs.signal.aborted) this.enqueue(stack);
      },
    );
  }
}
