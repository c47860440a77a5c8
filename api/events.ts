/**
 * The cluster's events in the format of Docker's `/events`. They are derived from the timeline (the cluster's event
 * history and audit log), which is followed once, however many clients listen.
 */
import { millisToNanos, parseTime, rfc3339, sleep, type Cancel, type Clock, type Millis } from '../lib/clock.js';
import { hasCode, messageOf, SwarmError, swarmError } from '../lib/errors.js';
import type { Log } from '../lib/log.js';
import type { Call, ClusterReads, Sink } from '../model/cluster-api.js';
import type { DockerEvent } from '../model/timeline/docker-events.js';
import type { TimelineRequest } from '../proto/gen/swarm/v1/TimelineRequest.js';
import type { TimelineResponse } from '../proto/gen/swarm/v1/TimelineResponse.js';
import type { Visit as AuditEvent } from '../proto/gen/swarm/v1/Visit.js';
import { WatchedEvents } from './watched-events.js';

export interface ApiEvent {
  Type: string;
  Action: string;
  Actor: { ID: string; Attributes: Record<string, string> };
  scope: 'swarm';
  time: number;
  timeNano: number;
}

/** An event as clients receive it. All clients share one buffer, so slow clients cause no copies. */
export interface Line {
  text: string;
  bytes: Buffer;
}

export const lineOf = (text: string): Line => ({ text, bytes: Buffer.from(`${text}\n`) });

export interface ToldEvent {
  event: ApiEvent;
  line: Line;
}

/** The type of audit events, which record what users do in the containers of tasks. */
export const TASK_TYPE = 'task';

/**
 * Number of events that are kept in memory, as a fallback for when the timeline cannot be read. Docker keeps the same
 * number.
 */
const RECENT_MAX = 256;
const RETRY: Millis = 1_000;

export class EventFeed {
  readonly #reads: () => ClusterReads;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #listeners = new Set<(told: ToldEvent) => void>();
  /** Derives events from a watch of the store, if the manager is too old to serve the timeline. */
  readonly #watched: WatchedEvents;
  readonly #recent: ToldEvent[] = [];
  /** Where the next timeline stream begins. */
  #next: Partial<TimelineRequest> = { only_new: true };
  #isClosed = false;
  /** Aborts the current stream, and the retry delay after it. */
  #attempt = new AbortController();

  /** Starts to follow the cluster's events, until `close` is called. */
  constructor({ reads, clock, log }: { reads: () => ClusterReads; clock: Clock; log: Log }) {
    this.#reads = reads;
    this.#clock = clock;
    this.#log = log;
    this.#watched = new WatchedEvents(clock, (event, at) => this.#publish(toldOf(event, at)));
    void this.#run();
  }

  /**
   * Sends the events between two times, in order. Falls back to the events in memory if the timeline cannot be read.
   */
  async between(since: Millis, until: Millis, signal: AbortSignal, sink: Sink<ToldEvent[]>): Promise<void> {
    const [first, last] = [since, until].map(millisToNanos) as [number, number];
    const recent = this.#recent.filter(({ event: { timeNano } }) => timeNano >= first && timeNano <= last);
    // The timeline lacks the audit events that the managers could not store.
    const audited = recent.filter(({ event }) => event.Type === TASK_TYPE);
    const inMemory = new Set(audited.map(({ line }) => line.text));
    let hasSent = false;
    const write = ({ entries }: TimelineResponse): boolean => {
      hasSent ||= entries.length > 0;
      const stored = entries
        .flatMap(({ event, time }) => (event ? [toldOf(event, parseTime(time))] : []))
        .filter(({ line }) => !inMemory.has(line.text));
      return sink.write(weave(stored, audited, ({ event }) => event.timeNano));
    };
    const request = { events: true, since: rfc3339(since), until: rfc3339(until) };
    try {
      await this.#reads().timeline(request, callOf(signal), { write, onDrain: (listener) => sink.onDrain(listener) });
      sink.write(audited);
    } catch (error) {
      if (hasSent || !(error instanceof SwarmError)) throw error;
      sink.write(recent);
    }
  }

  /**
   * Returns the ids of the containers in which users recently started this action through any manager, the latest
   * first.
   */
  auditedContainers(action: string): string[] {
    const audited = this.#recent.filter(({ event }) => event.Type === TASK_TYPE && event.Action === action);
    return [...new Set(audited.map(({ event }) => event.Actor.ID).reverse())];
  }

  /** Calls the listener for each new event. */
  subscribe(listener: (told: ToldEvent) => void): Cancel {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /**
   * Publishes a user's action in a task's container. Only clients that ask for task events receive it, since other
   * clients do not expect that type.
   */
  audit(event: Omit<AuditEvent, 'time'>): void {
    const timed = { ...event, time: rfc3339(this.#clock.now()) };
    this.#publishAudit(timed);
    this.#reads().containers?.announce(timed);
  }

  /**
   * Starts a new stream at once. The new stream also publishes the events that were missed since the previous stream.
   */
  watchAgain(): void {
    this.#attempt.abort(swarmError('CANCELLED', { why: 'the watch has ended' }));
  }

  close(): void {
    this.#isClosed = true;
    this.#listeners.clear();
    this.watchAgain();
  }

  /**
   * Reconnects whenever the stream ends: this host's manager may stop and start, and may lose contact with the other
   * managers.
   */
  async #run(): Promise<void> {
    while (!this.#isClosed) {
      this.#attempt = new AbortController();
      const { signal } = this.#attempt;
      try {
        await this.#listen(this.#source(), signal);
      } catch (error) {
        this.#log.debug({ reason: messageOf(error) }, 'cannot get events of the cluster now');
      }
      await Promise.allSettled([sleep(this.#clock, RETRY, signal)]);
    }
  }

  #source(): ClusterReads {
    try {
      return this.#reads();
    } catch (error) {
      // The next manager may belong to another cluster.
      this.#next = { only_new: true };
      this.#watched.forget();
      throw error;
    }
  }

  async #listen(cluster: ClusterReads, signal: AbortSignal): Promise<void> {
    const forget = cluster.containers?.onAuditEvent((event) => this.#publishAudit(event));
    try {
      await this.#follow(cluster, signal);
    } catch (error) {
      if (!hasCode(error, 'UNIMPLEMENTED')) throw error;
      await this.#watched.watch(cluster, callOf(signal)).finally(() => {
        this.#next = { since: rfc3339(this.#clock.now()) };
      });
    } finally {
      forget?.();
    }
  }

  async #follow(cluster: ClusterReads, signal: AbortSignal): Promise<void> {
    const over = new AbortController();
    const write = ({ entries, position, no_majority }: TimelineResponse): boolean => {
      // A manager that has just started may still have old changes to apply, which must not be published as new events.
      if (no_majority) over.abort();
      if (over.signal.aborted) return true;
      this.#watched.forget();
      const after = position || entries.at(-1)?.key;
      if (after) this.#next = { after };
      // Audit events are skipped here. They arrive through `onAuditEvent`, which is faster and needs no quorum.
      for (const { event, time } of entries)
        if (event && event.type !== TASK_TYPE) this.#publish(toldOf(event, parseTime(time)));
      return true;
    };
    const call = callOf(AbortSignal.any([signal, over.signal]));
    await cluster.timeline({ ...this.#next, events: true, follow: true }, call, { write, onDrain: () => undefined });
  }

  #publishAudit({ action, container_id: id, attributes, time }: AuditEvent): void {
    this.#publish(toldOf({ type: TASK_TYPE, action, id, attributes }, time ? parseTime(time) : this.#clock.now()));
  }

  #publish(told: ToldEvent): void {
    this.#recent.push(told);
    if (this.#recent.length > RECENT_MAX) this.#recent.shift();
    for (const listener of this.#listeners) listener(told);
  }
}

/**
 * Merges two lists that are sorted by time. Returns `items`, each preceded by the older elements of `pending`, and
 * removes those elements from `pending`.
 */
export function weave<Item>(items: readonly Item[], waiting: Item[], timeOf: (item: Item) => number): Item[] {
  return items.flatMap((item) => {
    const older = waiting.findIndex((other) => timeOf(other) >= timeOf(item));
    return [...waiting.splice(0, older < 0 ? waiting.length : older), item];
  });
}

const callOf = (signal: AbortSignal): Call => ({ caller: { kind: 'local' }, signal });

/** Attributes are stored as an unordered map, but an event must serialize to the same text whatever its source is. */
const ATTRIBUTE_ORDER = [
  ...['name', 'user', 'task', 'node', 'command'],
  ...['image', 'replicas', 'updatestate', 'availability', 'role', 'state', 'leader', 'reachability'].flatMap((key) => [
    `${key}.old`,
    `${key}.new`,
  ]),
];

function toldOf({ type, action, id, attributes }: DockerEvent, at: Millis): ToldEvent {
  const ordered = Object.entries(attributes).sort(
    ([a], [b]) => ATTRIBUTE_ORDER.indexOf(a) - ATTRIBUTE_ORDER.indexOf(b),
  );
  const event: ApiEvent = {
    Type: type,
    Action: action,
    Actor: { ID: id, Attributes: Object.fromEntries(ordered) },
    scope: 'swarm',
    time: Math.floor(at / 1000),
    timeNano: millisToNanos(at),
  };
  return { event, line: lineOf(JSON.stringify(event)) };
}
