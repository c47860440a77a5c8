/**
 * The resource usage of nodes and tasks in the last 15 minutes, in the leader's memory. A frame is one sample of a
 * node, and a slot is the number of a sampling period.
 *
 * Owns: the samples.
 * Watches: the samples that the dispatcher passes on.
 * Writes: nothing; it emits each minute's sums to its listeners.
 * Never: accepts a node's sample of another node's task, or keeps more than one sample of a node for each period.
 */
import { MINUTE, sleep, type Cancel, type Clock, type Millis } from '../../../lib/clock.js';
import { eachInSteps, inSlices } from '../../../lib/slices.js';
import type { Period } from '../../../model/usage/requests.js';
import { SAMPLE_EVERY, SAMPLES_RETURN, type Use } from '../../../model/usage/use.js';
import type { HostSample } from '../../../proto/gen/swarm/v1/HostSample.js';
import type { Sample } from '../../../proto/gen/swarm/v1/Sample.js';
import type { Task } from '../../../proto/types.js';
import type { NodeClocks } from '../../access/ca/node-clocks.js';
import type { LeaderLoop, StoreView } from '../../store/types.js';
import { Frame } from './frame.js';
import { MinuteSums, type Minute } from './minute.js';
import { RecentRequests } from './recent-requests.js';

const WINDOW: Millis = 15 * MINUTE;
/** An older sample does not describe the current usage. This allows for two lost samples. */
const FRESH: Millis = 3.5 * SAMPLE_EVERY;
/** Time for the samples of a minute to arrive after its end. */
const LATE: Millis = 15_000;
/**
 * A new leader emits the minutes that began up to this long before its term. This plus SAMPLES_RETURN is below
 * SAMPLES_KEPT, so agents still have those samples.
 */
const REPEATED: Millis = 140_000;

export type TaskPlace = Pick<Task, 'id' | 'node_id'>;

interface Track {
  /** Oldest first. */
  frames: Frame[];
  /** When the last frame was measured. */
  at: Millis;
}

export class RecentUse implements LeaderLoop {
  readonly name = 'recent use';
  readonly requests: RecentRequests;
  readonly clocks: NodeClocks | undefined;
  readonly #view: StoreView;
  readonly #clock: Clock;
  readonly #tracks = new Map<string, Track>();
  readonly #listeners = new Set<(minute: Minute) => void>();
  #term = new AbortController();

  constructor({ view, clock, clocks }: { view: StoreView; clock: Clock; clocks?: NodeClocks }) {
    this.clocks = clocks;
    this.#view = view;
    this.#clock = clock;
    this.requests = new RecentRequests(view, clock);
  }

  start(): void {
    this.requests.reset();
    this.#term = new AbortController();
    const { signal } = this.#term;
    this.#tellMinutes(signal).catch((error: unknown) => {
      if (!signal.aborted) throw error;
    });
  }
  stop(): Promise<void> {
    this.#term.abort();
    this.#tracks.clear();
    this.requests.reset();
    return Promise.resolve();
  }

  /** Keeps a sample that has passed sample-check.ts, unless the node has one of that period or a later one. */
  take(nodeId: string, { age, host, tasks, requests, sent_at = 0 }: Sample): void {
    this.clocks?.note(nodeId, sent_at);
    if (age > WINDOW) return;
    const now = this.#clock.now();
    const at = now - age;
    let track = this.#tracks.get(nodeId);
    if (!track || track.at > now) track = { frames: [], at }; // or this manager's clock was set back
    const before = track.frames.at(-1);
    const slot = slotOf(at, before && { slot: before.slot, at: track.at });
    if (before && slot <= before.slot) return;
    const uses = new Map<Task, Use>();
    for (const { task_id, use } of tasks) {
      const task = this.#view.tasks.get(task_id);
      if (use && task?.node_id === nodeId) uses.set(task, use);
    }
    track.frames.push(new Frame(slot, host, uses, before));
    track.at = at;
    this.#tracks.set(nodeId, track);
    this.requests.take(nodeId, { at, slot }, requests);
  }

  /** What a node uses now. Undefined: it is silent, or its agent is of a version without samples. */
  ofNode(nodeId: string): HostSample | undefined {
    return this.#latest(nodeId)?.host ?? undefined;
  }
  /** What a task uses now. */
  ofTask({ id, node_id }: TaskPlace): Use | undefined {
    return this.#latest(node_id)?.ofTask(id);
  }
  /** What the tasks of each service use now, by the service's id. Each call adds up all tasks. */
  ofServices(): ReadonlyMap<string, Use> {
    const services = new Map<string, Use>();
    for (const nodeId of this.#tracks.keys()) this.#latest(nodeId)?.addTo(services);
    return services;
  }
  requestsOf(serviceId: string): Period[] {
    return this.requests.ofService(serviceId);
  }
  /** A task's samples of the last `span`, oldest first. */
  pastOfTask({ id, node_id }: TaskPlace, span: Millis): { at: Millis; use: Use }[] {
    return this.#framesOf(node_id, this.#clock.now() - span, Infinity).flatMap((frame) => {
      const use = frame.ofTask(id);
      return use ? [{ at: frame.slot * SAMPLE_EVERY, use }] : [];
    });
  }

  /**
   * Calls `listener` with each minute that has samples, in order, 15 s after its end. A new leader begins about two
   * minutes before its term, so it may emit a minute that the previous leader has emitted too.
   */
  onMinute(listener: (minute: Minute) => void): Cancel {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #latest(nodeId: string): Frame | undefined {
    const track = this.#tracks.get(nodeId);
    const isFresh = track && Math.abs(this.#clock.now() - track.at) <= FRESH;
    return isFresh && this.#view.nodes.get(nodeId) ? track.frames.at(-1) : undefined;
  }
  #framesOf(nodeId: string, from: Millis, until: Millis): Frame[] {
    const frames = this.#tracks.get(nodeId)?.frames ?? [];
    return frames.filter(({ slot }) => slot * SAMPLE_EVERY >= from && slot * SAMPLE_EVERY < until);
  }

  async #tellMinutes(signal: AbortSignal): Promise<void> {
    const clock = this.#clock;
    let next = Math.ceil((clock.now() - REPEATED) / MINUTE) * MINUTE;
    await sleep(clock, SAMPLES_RETURN, signal);
    for (;;) {
      this.#forgetOld();
      // The clock may have jumped either way.
      const present = Math.floor(clock.now() / MINUTE) * MINUTE;
      next = Math.min(Math.max(next, present - WINDOW), present);
      const rest = next + MINUTE + LATE - clock.now();
      if (rest > 0) await sleep(clock, rest, signal);
      else {
        await this.#tell(next, signal);
        next += MINUTE;
      }
    }
  }
  async #tell(at: Millis, signal: AbortSignal): Promise<void> {
    const sums = new MinuteSums();
    for (const nodeId of [...this.#tracks.keys()]) {
      sums.add(nodeId, this.#framesOf(nodeId, at, at + MINUTE));
      await sleep(this.#clock, 0, signal); // all nodes in one turn would hold up the leader
    }
    const routed = this.requests.between(at, at + MINUTE);
    await inSlices(
      eachInSteps(routed, ([id, periods]) => sums.addRequests(id, periods)),
      this.#clock,
      signal,
    );
    const minute = sums.result(at);
    const isEmpty = minute.nodes.size + minute.services.size + minute.requests.size === 0;
    if (!isEmpty) for (const listener of this.#listeners) listener(minute);
  }
  #forgetOld(): void {
    this.requests.forgetOld();
    for (const [nodeId, track] of this.#tracks) {
      track.frames = this.#framesOf(nodeId, this.#clock.now() - WINDOW, Infinity);
      if (track.frames.length === 0) this.#tracks.delete(nodeId);
    }
  }
}

/**
 * Returns the period of a sample. If a node measures near the border of two periods, its samples would fall sometimes
 * into one, and sometimes into the other. So a sample's period follows from the previous sample's, as long as that is
 * less than half a period off.
 */
function slotOf(at: Millis, before: { slot: number; at: Millis } | undefined): number {
  const exact = at / SAMPLE_EVERY;
  if (before) {
    const following = before.slot + Math.round((at - before.at) / SAMPLE_EVERY);
    if (exact > following - 0.5 && exact < following + 1.5) return following;
  }
  return Math.floor(exact);
}
