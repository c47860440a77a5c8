/**
 * The scheduler's loop, which runs on the leader and assigns pending tasks to nodes.
 *
 * - Owns: a task's transition from `pending` to `assigned`, and its `node_id` if it has none yet.
 * - Watches: tasks, nodes and volumes, through every commit. It lists them all only when it starts.
 * - Writes: `node_id` and status of pending tasks that should run; in the same transaction, the records of their
 *   volumes.
 * - Never: moves an assigned task, creates or stops tasks.
 *
 * There is no debounce: the first event starts a scheduling pass at once, and the events that arrive while that pass is
 * being committed form the next one. So a single task is placed without delay, and many are placed in large batches.
 *
 * A pass runs in time slices, and its copy of the cluster must not change meanwhile, so events are queued for the next
 * pass. A decision whose input has changed meanwhile is not written.
 */
import { Backoff } from '../../../lib/backoff.js';
import { pause, type Cancel, type Clock, type Millis } from '../../../lib/clock.js';
import { hasCode, SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import { forEachInSteps, runInSlices, type PausableWork } from '../../../lib/slices.js';
import { getEffectiveEncryptionMode, type EncryptionMode } from '../../../model/network/encryption.js';
import type { Volume } from '../../../proto/types.js';
import { commitBatches } from '../../loops/commit-batches.js';
import type { LoopOptions } from '../../loops/keyed-loop.js';
import { buildVolumeUpdate } from '../../rules/volumes/operation.js';
import type { Commit, LeaderLoop, Store, StoreChange, StoreEvent, StoreView } from '../../store/types.js';
import { ClusterState } from './cluster-state.js';
import { runSchedulingPass, type SchedulingDecision } from './schedule.js';

export class Scheduler implements LeaderLoop {
  readonly name = 'scheduler';
  readonly #store: Store;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #onFatal: (error: unknown) => void;
  readonly #startDelay: LoopOptions['startDelay'];
  readonly #backoff: Backoff;
  /** Undefined until it has been read from the store. */
  #state: ClusterState | undefined;
  /** Whether `#state` must be read again, as after the whole store was replaced. */
  #isOutdated = false;
  /** A change of this mode changes the placement requirements of all pending tasks. */
  #encryption: EncryptionMode | undefined;
  /** The events that have not been applied to `#state` yet. */
  #events: StoreEvent[] = [];
  #unwatch: Cancel | undefined;
  #stopping = new AbortController();
  #work: Promise<void> | undefined;

  constructor(options: LoopOptions) {
    this.#store = options.store;
    this.#clock = options.clock;
    this.#log = options.log.child({ component: this.name });
    this.#onFatal = options.onFatal;
    this.#startDelay = options.startDelay;
    this.#backoff = new Backoff({ first: 50, most: 5_000, random: options.random });
  }

  start(): void {
    this.#stopping = new AbortController();
    this.#encryption = this.#readEncryption();
    this.#unwatch = this.#store.watch((commit) => this.#handleCommit(commit));
    this.#wake(this.#startDelay?.());
  }

  async stop(): Promise<void> {
    this.#unwatch?.();
    this.#stopping.abort();
    await this.#work;
    this.#state = undefined;
    this.#events = [];
  }

  #handleCommit(commit: Commit): void {
    const encryption = this.#readEncryption();
    if (commit.reset || encryption !== this.#encryption) this.#isOutdated = true;
    this.#encryption = encryption;
    this.#events.push(...commit.events);
    this.#wake();
  }

  #readEncryption(): EncryptionMode {
    const { view } = this.#store;
    return getEffectiveEncryptionMode(view.cluster(), view.nodes.size);
  }

  #wake(delay: Millis = 0): void {
    this.#work ??= this.#run(delay).catch(this.#onFatal);
  }

  async #run(delay: Millis): Promise<void> {
    await Promise.resolve(); // return from the watch's callback first
    if (delay > 0) await this.#sleep(delay);
    while (!this.#stopping.signal.aborted && (this.#isBehind || this.#state?.hasWork)) {
      const state = await runInSlices(this.#catchUp(), this.#clock);
      if (!state.hasWork) continue;
      const pass = runSchedulingPass(state, this.#clock.now(), limits.placements_per_pass_max);
      await this.#commit(state, await runInSlices(pass, this.#clock));
    }
    this.#work = undefined;
  }

  get #isBehind(): boolean {
    return !this.#state || this.#isOutdated || this.#events.length > 0;
  }

  *#catchUp(): PausableWork<ClusterState> {
    const { view } = this.#store;
    if (!this.#state || this.#isOutdated) {
      this.#isOutdated = false;
      this.#events = [];
      this.#state = yield* ClusterState.load(view, this.#clock);
    }
    const state = this.#state;
    yield* forEachInSteps(this.#events.splice(0), (event) => state.apply(event, view));
    return this.#isBehind ? yield* this.#catchUp() : state;
  }

  async #commit(state: ClusterState, decisions: readonly SchedulingDecision[]): Promise<void> {
    let obsolete: Iterable<SchedulingDecision>;
    try {
      obsolete = await this.#write(decisions);
      this.#backoff.reset();
    } catch (error) {
      obsolete = decisions;
      if (!(error instanceof SwarmError)) throw error;
      this.#log.warn({ err: error, decisions: decisions.length }, 'placements not stored, deciding again');
      await this.#sleep(this.#backoff.next()); // back off, so as not to flood a failing store
    }
    for (const { from } of obsolete) state.resetTask(from.id, this.#store.view.tasks.get(from.id));
  }

  /** Returns the decisions that were not written, because their input has changed. */
  async #write(decisions: readonly SchedulingDecision[]): Promise<Set<SchedulingDecision>> {
    const obsolete = new Set<SchedulingDecision>();
    const decide = (view: StoreView, batch: readonly SchedulingDecision[]): StoreChange[] => {
      const changes: StoreChange[] = [];
      const volumes = new Map<string, Volume>();
      for (const decision of batch) {
        if (isCurrent(decision, view, volumes)) {
          changes.push({ action: 'update', kind: 'task', object: decision.to });
          for (const { to } of decision.volumes ?? []) volumes.set(to.id, to);
          obsolete.delete(decision);
        } else obsolete.add(decision);
      }
      return [...changes, ...[...volumes.values()].map(buildVolumeUpdate)];
    };
    const volumesMax = decisions.reduce((max, { volumes = [] }) => Math.max(max, volumes.length), 0);
    // The store judges by a later state than the pass has. What it refuses must not keep other tasks waiting.
    const commit = async (batch: readonly SchedulingDecision[]): Promise<SwarmError[]> => {
      try {
        await commitBatches(this.#store, batch, decide, 1 + volumesMax);
        return [];
      } catch (error) {
        if (!(error instanceof SwarmError) || !hasCode(error, 'ASSIGNMENT_REFUSED')) throw error;
        const half = batch.length >> 1;
        return half === 0 ? [error] : [...(await commit(batch.slice(0, half))), ...(await commit(batch.slice(half)))];
      }
    };
    const [refusal] = await commit(decisions);
    if (refusal) throw refusal;
    return obsolete;
  }

  /** Returns early if the loop is stopped. */
  #sleep(ms: Millis): Promise<void> {
    return pause(this.#clock, ms, this.#stopping.signal);
  }
}

/**
 * Whether the input of a decision is unchanged. A decision changes a task, and each of its volumes, `from` one stored
 * object `to` another. Stored objects are immutable, so comparing identity is enough. `written` has the volume records
 * as the transaction's earlier decisions leave them.
 */
function isCurrent(
  { from, node, volumes = [] }: SchedulingDecision,
  view: StoreView,
  written: Map<string, Volume>,
): boolean {
  if (view.tasks.get(from.id) !== from || (node && view.nodes.get(node.id) !== node)) return false;
  return volumes.every(({ from }) => from === (written.get(from.id) ?? view.volumes.get(from.id)));
}
