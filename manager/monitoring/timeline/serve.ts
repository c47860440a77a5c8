/** Streams the timeline to one client: the past entries, then a message with `synced`, then each new entry. */
import { parseTime, formatRfc3339, type Cancel, type Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { StreamSink } from '../../../model/cluster-api.js';
import type { TimelineEntry } from '../../../model/timeline/types.js';
import type { TimelineResponse } from '../../../proto/gen/swarm/v1/TimelineResponse.js';
import type { TimelineArchive } from './archive.js';
import { splitIntoChunks } from './entry.js';
import type { TimelinePosition } from './keys.js';
import { readPastEntries } from './past.js';
import { matchesQuery, type TimelineQuery } from './query.js';

export interface TimelineSubscriber {
  /** Called with the entries of each commit that has some. */
  onEntries(entries: readonly TimelineEntry[]): void;
  /** Called if entries have been missed, or if no more entries will come. */
  onError(error: Error): void;
}

export interface TimelineStreamSource {
  archive: TimelineArchive;
  clock: Clock;
  /** Returns the position after the last commit that this manager has applied. */
  position: () => TimelinePosition;
  subscribe: (subscriber: TimelineSubscriber) => Cancel;
}

export interface TimelineClient {
  query: TimelineQuery;
  sink: StreamSink<TimelineResponse>;
  signal: AbortSignal;
  /** Returns what the client may see of an entry. */
  redact: (entry: TimelineEntry) => TimelineEntry[];
  /** Whether this manager has a quorum. Without one, the client is told that entries may be missing. */
  hasMajority: boolean;
}

const EMPTY_RESPONSE: TimelineResponse = { entries: [], synced: false, position: '', no_majority: false };

/**
 * Resolves when all requested entries are sent, or when the client has disconnected. Throws HISTORY_UNAVAILABLE,
 * LIMIT_REACHED, WATCH_RENEWED.
 */
export async function serveTimeline(
  { archive, clock, position, subscribe }: TimelineStreamSource,
  client: TimelineClient,
): Promise<void> {
  const { query, sink, redact } = client;
  const failed = new AbortController();
  const signal = AbortSignal.any([client.signal, failed.signal]);
  /** Ends the current wait: for the client to accept more, for new entries, or for the time `query.until`. */
  let wake = (): void => undefined;
  const onAbort = (): void => wake();
  const waitUntil = async (isReady: () => boolean): Promise<void> => {
    while (!signal.aborted && !isReady()) await new Promise<void>((resolve) => (wake = resolve));
    signal.throwIfAborted();
  };
  const send = (message: Partial<TimelineResponse>): Promise<void> => {
    let hasRoom = sink.write({ ...EMPTY_RESPONSE, ...message });
    if (!hasRoom) {
      sink.onDrain(() => {
        hasRoom = true;
        wake();
      });
    }
    return waitUntil(() => hasRoom);
  };

  const pending: TimelineEntry[] = [];
  const onEntries = (entries: readonly TimelineEntry[]): void => {
    pending.push(...entries.filter((entry) => matchesQuery(query, entry)).flatMap(redact));
    const limit = limits.timeline_waiting_max;
    if (pending.length > limit)
      failed.abort(swarmError('LIMIT_REACHED', { what: 'the queue of unread entries', limit }));
    wake();
  };
  /** How long to follow new entries. An empty `until` means no end. */
  const timeLeft = query.until === '' ? Infinity : parseTime(query.until) - clock.now();
  let isFollowing = query.follow && timeLeft > 0;
  const stopFollowing = (): void => {
    isFollowing = false;
    wake();
  };
  const startPosition = position();
  const cancels = [
    ...(isFollowing ? [subscribe({ onEntries, onError: (error) => failed.abort(error) })] : []),
    ...(isFollowing && timeLeft < Infinity ? [clock.after(timeLeft, stopFollowing)] : []),
  ];
  signal.addEventListener('abort', onAbort);
  try {
    if (!query.only_new) {
      const readOptions = {
        contents: await archive.snapshot(),
        query,
        through: startPosition,
        now: formatRfc3339(clock.now()),
        signal,
      };
      for await (const batch of readPastEntries(readOptions))
        for (const entries of splitIntoChunks(batch.flatMap(redact))) await send({ entries });
    }
    await send({ synced: true, position: startPosition, no_majority: !client.hasMajority });
    while (isFollowing || pending.length > 0) {
      await waitUntil(() => !isFollowing || pending.length > 0);
      for (const entries of splitIntoChunks(pending.splice(0)))
        await send({ entries, position: entries.at(-1)?.key ?? '' });
    }
  } catch (error) {
    if (!client.signal.aborted) throw error;
  } finally {
    signal.removeEventListener('abort', onAbort);
    for (const cancel of cancels) cancel();
  }
}
