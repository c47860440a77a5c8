/**
 * The cluster's events in the format of Docker's `/events`. They are derived from the timeline. The feed keeps one
 * stream of the timeline open, and shares it among all clients.
 */
import { millisToNanos, parseTime, formatRfc3339, sleep, type Cancel, type Clock, type Millis } from '../lib/clock.js';
import { getErrorMessage, SwarmError, swarmError } from '../lib/errors.js';
import type { Log } from '../lib/log.js';
import type { ClusterCall, ClusterReads, StreamSink } from '../model/cluster-api.js';
import type { DockerEvent } from '../model/timeline/docker-events.js';
import type { TimelineRequest } from '../proto/gen/swarm/v1/TimelineRequest.js';
import type { TimelineResponse } from '../proto/gen/swarm/v1/TimelineResponse.js';
import type { Visit as AuditEvent } from '../proto/gen/swarm/v1/Visit.js';

export interface ApiEvent {
  Type: string;
  Action: string;
  Actor: { ID: string; Attributes: Record<string, string> };
  scope: 'swarm';
  time: number;
  timeNano: number;
}

/** An event as clients receive it. All clients share one buffer, so slow clients cause no copies. */
export interface EventLine {
  text: string;
  bytes: Buffer;
}

export const toEventLine = (text: string): EventLine => ({ text, bytes: Buffer.from(`${text}\n`) });

export interface EncodedEvent {
  event: ApiEvent;
  line: EventLine;
}

/** The type of audit events, which record what users do in the containers of tasks. */
export const TASK_TYPE = 'task';

/**
 * Number of events that are kept in memory, as a fallback for when the timeline cannot be read. Docker keeps the same
 * number.
 */
const RECENT_MAX = 256;
const RETRY_DELAY: Millis = 1_000;
/** A worker may never get a manager to read from. When it gets one, `restart` ends this delay. */
const NO_MANAGER_RETRY_DELAY: Millis = 30_000;

export class EventFeed {
  /** Returns the read-only API of the cluster. Throws if this host has no manager to read from. */
  readonly #getReadApi: () => ClusterReads;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #listeners = new Set<(encoded: EncodedEvent) => void>();
  readonly #recent: EncodedEvent[] = [];
  /** Where the next timeline stream begins. `only_new` skips all past entries. */
  #resumePosition: Partial<TimelineRequest> = { only_new: true };
  #isClosed = false;
  /** Aborts the current stream, and the retry delay after it. */
  #attemptController = new AbortController();

  /** Starts to follow the cluster's events, until `close` is called. */
  constructor({ reads, clock, log }: { reads: () => ClusterReads; clock: Clock; log: Log }) {
    this.#getReadApi = reads;
    this.#clock = clock;
    this.#log = log;
    void this.#run();
  }

  /**
   * Sends the events between two times, in order. Falls back to the events in memory if the timeline cannot be read.
   */
  async sendPastEvents(
    since: Millis,
    until: Millis,
    signal: AbortSignal,
    sink: StreamSink<EncodedEvent[]>,
  ): Promise<void> {
    const [first, last] = [since, until].map(millisToNanos) as [number, number];
    const recent = this.#recent.filter(({ event: { timeNano } }) => timeNano >= first && timeNano <= last);
    // Audit events are also sent from memory, since the timeline lacks those that the managers could not store.
    const auditEvents = recent.filter(({ event }) => event.Type === TASK_TYPE);
    const auditLines = new Set(auditEvents.map(({ line }) => line.text));
    let hasSent = false;
    const write = ({ entries }: TimelineResponse): boolean => {
      hasSent ||= entries.length > 0;
      const stored = entries
        .flatMap(({ event, time }) => (event ? [encodeEvent(event, parseTime(time))] : []))
        .filter(({ line }) => !auditLines.has(line.text));
      return sink.write(mergeByTime(stored, auditEvents, ({ event }) => event.timeNano));
    };
    const request = { events: true, since: formatRfc3339(since), until: formatRfc3339(until) };
    try {
      await this.#getReadApi().timeline(request, createLocalCall(signal), {
        write,
        onDrain: (listener) => sink.onDrain(listener),
      });
      sink.write(auditEvents);
    } catch (error) {
      if (hasSent || !(error instanceof SwarmError)) throw error;
      sink.write(recent);
    }
  }

  /**
   * Returns the ids of the containers in which users recently started this audited action (such as an exec) through any
   * manager, the latest first.
   */
  listAuditedContainers(action: string): string[] {
    const auditEvents = this.#recent.filter(({ event }) => event.Type === TASK_TYPE && event.Action === action);
    return [...new Set(auditEvents.map(({ event }) => event.Actor.ID).reverse())];
  }

  /** Calls the listener for each new event. */
  subscribe(listener: (encoded: EncodedEvent) => void): Cancel {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /**
   * Publishes a user's action in a task's container. Only clients that ask for task events receive it, since other
   * clients do not expect that type.
   */
  publishAuditEvent(event: Omit<AuditEvent, 'time'>): void {
    const timestamped = { ...event, time: formatRfc3339(this.#clock.now()) };
    this.#publishAuditLocally(timestamped);
    this.#getReadApi().containers?.publishAuditEvent(timestamped);
  }

  /**
   * Starts a new stream at once. The new stream also publishes the events that were missed since the previous stream.
   */
  restart(): void {
    this.#attemptController.abort(swarmError('CANCELLED', { why: 'the watch has ended' }));
  }

  close(): void {
    this.#isClosed = true;
    this.#listeners.clear();
    this.restart();
  }

  /**
   * Reconnects whenever the stream ends: this host's manager may stop and start, and may lose contact with the other
   * managers.
   */
  async #run(): Promise<void> {
    while (!this.#isClosed) {
      this.#attemptController = new AbortController();
      const { signal } = this.#attemptController;
      let delay = NO_MANAGER_RETRY_DELAY;
      try {
        const cluster = this.#getClusterReads();
        delay = RETRY_DELAY;
        await this.#listen(cluster, signal);
      } catch (error) {
        this.#log.debug({ reason: getErrorMessage(error) }, 'cannot get events of the cluster now');
      }
      await Promise.allSettled([sleep(this.#clock, delay, signal)]);
    }
  }

  #getClusterReads(): ClusterReads {
    try {
      return this.#getReadApi();
    } catch (error) {
      // This host has no manager to read from. The next one may belong to another cluster, so forget the position in
      // the timeline.
      this.#resumePosition = { only_new: true };
      throw error;
    }
  }

  async #listen(cluster: ClusterReads, signal: AbortSignal): Promise<void> {
    const unsubscribe = cluster.containers?.onAuditEvent((event) => this.#publishAuditLocally(event));
    try {
      await this.#followTimeline(cluster, signal);
    } finally {
      unsubscribe?.();
    }
  }

  async #followTimeline(cluster: ClusterReads, signal: AbortSignal): Promise<void> {
    const controller = new AbortController();
    const write = ({ entries, position, no_majority }: TimelineResponse): boolean => {
      // A manager without contact to a majority, such as one that has just started, may still have old changes to
      // apply. They must not be published as new events, so the stream is ended and retried.
      if (no_majority) controller.abort();
      if (controller.signal.aborted) return true;
      const after = position || entries.at(-1)?.key;
      if (after) this.#resumePosition = { after };
      // Audit events are skipped here. They arrive through `onAuditEvent`, which is faster and needs no quorum.
      for (const { event, time } of entries)
        if (event && event.type !== TASK_TYPE) this.#publish(encodeEvent(event, parseTime(time)));
      return true;
    };
    const call = createLocalCall(AbortSignal.any([signal, controller.signal]));
    await cluster.timeline({ ...this.#resumePosition, events: true, follow: true }, call, {
      write,
      onDrain: () => undefined,
    });
  }

  #publishAuditLocally({ action, container_id: id, attributes, time }: AuditEvent): void {
    this.#publish(encodeEvent({ type: TASK_TYPE, action, id, attributes }, parseTime(time)));
  }

  #publish(encoded: EncodedEvent): void {
    this.#recent.push(encoded);
    if (this.#recent.length > RECENT_MAX) this.#recent.shift();
    for (const listener of this.#listeners) listener(encoded);
  }
}

/**
 * Merges two lists that are sorted by time. Returns `items`, each preceded by the older elements of `pending`, and
 * removes those elements from `pending`.
 */
export function mergeByTime<Item>(items: readonly Item[], pending: Item[], getTime: (item: Item) => number): Item[] {
  return items.flatMap((item) => {
    const olderCount = pending.findIndex((other) => getTime(other) >= getTime(item));
    return [...pending.splice(0, olderCount < 0 ? pending.length : olderCount), item];
  });
}

const createLocalCall = (signal: AbortSignal): ClusterCall => ({ caller: { kind: 'local' }, signal });

/** Attributes are stored as an unordered map, but an event must serialize to the same text whatever its source is. */
const ATTRIBUTE_ORDER = [
  ...['name', 'user', 'task', 'node', 'command'],
  ...['image', 'replicas', 'updatestate', 'availability', 'role', 'state', 'leader', 'reachability'].flatMap((key) => [
    `${key}.old`,
    `${key}.new`,
  ]),
];

function encodeEvent({ type, action, id, attributes }: DockerEvent, at: Millis): EncodedEvent {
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
  return { event, line: toEventLine(JSON.stringify(event)) };
}
