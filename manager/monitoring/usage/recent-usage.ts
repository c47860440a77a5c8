/**
 * The resource usage of nodes and tasks in the last 15 minutes, in the leader's memory. A frame is one sample of a
 * node, and its `slot` is the number of its sampling period (unrelated to a task's slot). A `Use` holds the measured
 * values of a task or service.
 *
 * Owns: the samples.
 * Watches: the samples that the dispatcher receives from the agents.
 * Writes: nothing; it emits each minute's sums to its listeners.
 * Never: accepts a node's sample of another node's task, or keeps more than one sample of a node for each period.
 */
import { MINUTE, sleep, type Cancel, type Clock, type Millis } from '../../../lib/clock.js';
import { forEachInSteps, runInSlices } from '../../../lib/slices.js';
import type { RequestPeriod } from '../../../model/usage/requests.js';
import { SAMPLE_INTERVAL, SAMPLE_RESEND_TIME, type Use } from '../../../model/usage/use.js';
import type { HostSample } from '../../../proto/gen/swarm/v1/HostSample.js';
import type { Sample } from '../../../proto/gen/swarm/v1/Sample.js';
import type { Task } from '../../../proto/types.js';
import type { NodeClockTracker } from '../../access/ca/node-clocks.js';
import type { LeaderLoop, StoreView } from '../../store/types.js';
import { UsageFrame } from './frame.js';
import { MinuteAggregator, type MinuteUsage } from './minute.js';
import { RecentRequests } from './recent-requests.js';

const WINDOW: Millis = 15 * MINUTE;
/** An older sample does not describe the current usage. This allows for two lost samples. */
const SAMPLE_MAX_AGE: Millis = 3.5 * SAMPLE_INTERVAL;
/** Time for the samples of a minute to arrive after its end. */
const LATE_SAMPLE_GRACE: Millis = 15_000;
/**
 * A new leader emits the minutes that began up to this long before its term. Agents keep their samples for longer than
 * this plus SAMPLE_RESEND_TIME, and resend them to a new leader.
 */
const BACKFILL_SPAN: Millis = 140_000;

export type TaskOnNode = Pick<Task, 'id' | 'node_id'>;

interface NodeSamples {
  /** Oldest first. */
  frames: UsageFrame[];
  /** When the last frame was measured. */
  at: Millis;
}

export class RecentUsage implements LeaderLoop {
  readonly name = 'recent use';
  /** The recent statistics of the services' HTTP requests. */
  readonly requests: RecentRequests;
  /** Tracks the nodes' clocks, from the times at which they send their samples. */
  readonly clocks: NodeClockTracker | undefined;
  readonly #view: StoreView;
  readonly #clock: Clock;
  readonly #nodes = new Map<string, NodeSamples>();
  readonly #listeners = new Set<(minute: MinuteUsage) => void>();
  #term = new AbortController();

  constructor({ view, clock, clocks }: { view: StoreView; clock: Clock; clocks?: NodeClockTracker }) {
    this.clocks = clocks;
    this.#view = view;
    this.#clock = clock;
    this.requests = new RecentRequests(view, clock);
  }

  start(): void {
    this.requests.reset();
    this.#term = new AbortController();
    const { signal } = this.#term;
    this.#emitMinutes(signal).catch((error: unknown) => {
      if (!signal.aborted) throw error;
    });
  }
  stop(): Promise<void> {
    this.#term.abort();
    this.#nodes.clear();
    this.requests.reset();
    return Promise.resolve();
  }

  /**
   * Stores a validated sample, unless the node already has one of that period or a later one. `age` is how long ago the
   * sample was measured.
   */
  addSample(nodeId: string, { age, host, tasks, requests, sent_at = 0 }: Sample): void {
    this.clocks?.record(nodeId, sent_at);
    if (age > WINDOW) return;
    const now = this.#clock.now();
    const at = now - age;
    let samples = this.#nodes.get(nodeId);
    if (!samples || samples.at > now) samples = { frames: [], at }; // start over if the clock was set back
    const previous = samples.frames.at(-1);
    const slot = assignSamplingPeriod(at, previous && { slot: previous.slot, at: samples.at });
    if (previous && slot <= previous.slot) return;
    const usageByTask = new Map<Task, Use>();
    for (const { task_id, use } of tasks) {
      const task = this.#view.tasks.get(task_id);
      if (use && task?.node_id === nodeId) usageByTask.set(task, use);
    }
    samples.frames.push(new UsageFrame(slot, host, usageByTask, previous));
    samples.at = at;
    this.#nodes.set(nodeId, samples);
    this.requests.addSamples(nodeId, { at, slot }, requests);
  }

  /** What a node uses now. Undefined if the node has sent no recent sample. */
  getHostSample(nodeId: string): HostSample | undefined {
    return this.#findFreshFrame(nodeId)?.host ?? undefined;
  }
  /** What a task uses now. */
  findTaskUsage({ id, node_id }: TaskOnNode): Use | undefined {
    return this.#findFreshFrame(node_id)?.findTaskUsage(id);
  }
  /** What the tasks of each service use now, by the service's id. Each call adds up all tasks. */
  sumByService(): ReadonlyMap<string, Use> {
    const services = new Map<string, Use>();
    for (const nodeId of this.#nodes.keys()) this.#findFreshFrame(nodeId)?.addTo(services);
    return services;
  }
  listRequestPeriods(serviceId: string): RequestPeriod[] {
    return this.requests.listPeriods(serviceId);
  }
  /** A task's samples of the last `span`, oldest first. */
  listTaskHistory({ id, node_id }: TaskOnNode, span: Millis): { at: Millis; use: Use }[] {
    return this.#listFrames(node_id, this.#clock.now() - span, Infinity).flatMap((frame) => {
      const use = frame.findTaskUsage(id);
      return use ? [{ at: frame.slot * SAMPLE_INTERVAL, use }] : [];
    });
  }

  /**
   * Calls `listener` with each minute that has samples, in order, 15 s after its end. A new leader begins about two
   * minutes before its term, so it may emit a minute that the previous leader has emitted too.
   */
  onMinute(listener: (minute: MinuteUsage) => void): Cancel {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #findFreshFrame(nodeId: string): UsageFrame | undefined {
    const samples = this.#nodes.get(nodeId);
    const isFresh = samples && Math.abs(this.#clock.now() - samples.at) <= SAMPLE_MAX_AGE;
    return isFresh && this.#view.nodes.get(nodeId) ? samples.frames.at(-1) : undefined;
  }
  #listFrames(nodeId: string, from: Millis, until: Millis): UsageFrame[] {
    const frames = this.#nodes.get(nodeId)?.frames ?? [];
    return frames.filter(({ slot }) => slot * SAMPLE_INTERVAL >= from && slot * SAMPLE_INTERVAL < until);
  }

  async #emitMinutes(signal: AbortSignal): Promise<void> {
    const clock = this.#clock;
    let next = Math.ceil((clock.now() - BACKFILL_SPAN) / MINUTE) * MINUTE;
    await sleep(clock, SAMPLE_RESEND_TIME, signal);
    for (;;) {
      this.#prune();
      // The clock may have jumped either way.
      const currentMinute = Math.floor(clock.now() / MINUTE) * MINUTE;
      next = Math.min(Math.max(next, currentMinute - WINDOW), currentMinute);
      const delay = next + MINUTE + LATE_SAMPLE_GRACE - clock.now();
      if (delay > 0) await sleep(clock, delay, signal);
      else {
        await this.#emitMinute(next, signal);
        next += MINUTE;
      }
    }
  }
  async #emitMinute(at: Millis, signal: AbortSignal): Promise<void> {
    const sums = new MinuteAggregator();
    for (const nodeId of [...this.#nodes.keys()]) {
      sums.add(nodeId, this.#listFrames(nodeId, at, at + MINUTE));
      await sleep(this.#clock, 0, signal); // all nodes in one turn would hold up the leader
    }
    const requestPeriods = this.requests.listBetween(at, at + MINUTE);
    await runInSlices(
      forEachInSteps(requestPeriods, ([id, periods]) => sums.addRequests(id, periods)),
      this.#clock,
      signal,
    );
    const minute = sums.build(at);
    const isEmpty = minute.nodes.size + minute.services.size + minute.requests.size === 0;
    if (!isEmpty) for (const listener of this.#listeners) listener(minute);
  }
  #prune(): void {
    this.requests.prune();
    for (const [nodeId, samples] of this.#nodes) {
      samples.frames = this.#listFrames(nodeId, this.#clock.now() - WINDOW, Infinity);
      if (samples.frames.length === 0) this.#nodes.delete(nodeId);
    }
  }
}

/**
 * Returns the number of the sampling period that a sample belongs to. If a node measures near the border of two
 * periods, jitter would put its samples sometimes into one period, and sometimes into the other. So the number is the
 * previous sample's number plus the periods that have passed since. Only if the sample's time lies half a period or
 * more outside that period is the number computed from the time alone.
 */
function assignSamplingPeriod(at: Millis, previous: { slot: number; at: Millis } | undefined): number {
  const exact = at / SAMPLE_INTERVAL;
  if (previous) {
    const following = previous.slot + Math.round((at - previous.at) / SAMPLE_INTERVAL);
    if (exact > following - 0.5 && exact < following + 1.5) return following;
  }
  return Math.floor(exact);
}
