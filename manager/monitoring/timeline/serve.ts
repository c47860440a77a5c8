/** Serves one stream of the timeline: the past entries, then a message with `synced`, then each new entry. */
import { parseTime, rfc3339, type Cancel, type Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Sink } from '../../../model/cluster-api.js';
import type { TimelineEntry } from '../../../model/timeline/types.js';
import type { TimelineResponse } from '../../../proto/gen/swarm/v1/TimelineResponse.js';
import type { Archive } from './archive.js';
import { chunksOf } from './entry.js';
import type { Position } from './keys.js';
import { pastEntries } from './past.js';
import { matches, type Query } from './query.js';

export interface Subscriber {
  /** Called with the entries of each commit that has some. */
  take(entries: readonly TimelineEntry[]): void;
  /** Called if entries are missed, or none will come any more. */
  fail(error: Error): void;
}

export interface Source {
  archive: Archive;
  clock: Clock;
  /** Returns the position after the last commit that this manager has applied. */
  position: () => Position;
  follow: (subscriber: Subscriber) => Cancel;
}

export interface Reader {
  query: Query;
  sink: Sink<TimelineResponse>;
  signal: AbortSignal;
  /** Returns what the reader may see of an entry. */
  shown: (entry: TimelineEntry) => TimelineEntry[];
  hasMajority: boolean;
}

const NOTHING: TimelineResponse = { entries: [], synced: false, position: '', no_majority: false };

/** Resolves at the end, or when the reader has gone. Throws HISTORY_UNAVAILABLE, LIMIT_REACHED, WATCH_RENEWED. */
export async function serve({ archive, clock, position, follow }: Source, reader: Reader): Promise<void> {
  const { query, sink, shown } = reader;
  const failed = new AbortController();
  const signal = AbortSignal.any([reader.signal, failed.signal]);
  /** Ends the current wait: for the reader, for entries, or for the time `until`. */
  let wake = (): void => undefined;
  const onAbort = (): void => wake();
  const waitUntil = async (isReady: () => boolean): Promise<void> => {
    while (!signal.aborted && !isReady()) await new Promise<void>((resolve) => (wake = resolve));
    signal.throwIfAborted();
  };
  const send = (message: Partial<TimelineResponse>): Promise<void> => {
    let hasRoom = sink.write({ ...NOTHING, ...message });
    if (!hasRoom) {
      sink.onDrain(() => {
        hasRoom = true;
        wake();
      });
    }
    return waitUntil(() => hasRoom);
  };

  const fresh: TimelineEntry[] = [];
  const take = (entries: readonly TimelineEntry[]): void => {
    fresh.push(...entries.filter((entry) => matches(query, entry)).flatMap(shown));
    const limit = limits.timeline_waiting_max;
    if (fresh.length > limit) failed.abort(swarmError('LIMIT_REACHED', { what: 'the queue of unread entries', limit }));
    wake();
  };
  const left = query.until === '' ? Infinity : parseTime(query.until) - clock.now();
  let isFollowing = query.follow && left > 0;
  const end = (): void => {
    isFollowing = false;
    wake();
  };
  const through = position();
  const cancels = [
    ...(isFollowing ? [follow({ take, fail: (error) => failed.abort(error) })] : []),
    ...(isFollowing && left < Infinity ? [clock.after(left, end)] : []),
  ];
  signal.addEventListener('abort', onAbort);
  try {
    if (!query.only_new) {
      const reading = { contents: await archive.contents(), query, through, now: rfc3339(clock.now()), signal };
      for await (const batch of pastEntries(reading))
        for (const entries of chunksOf(batch.flatMap(shown))) await send({ entries });
    }
    await send({ synced: true, position: through, no_majority: !reader.hasMajority });
    while (isFollowing || fresh.length > 0) {
      await waitUntil(() => !isFollowing || fresh.length > 0);
      for (const entries of chunksOf(fresh.splice(0))) await send({ entries, position: entries.at(-1)?.key ?? '' });
    }
  } catch (error) {
    if (!reader.signal.aborted) throw error;
  } finally {
    signal.removeEventListener('abort', onAbort);
    for (const cancel of cancels) cancel();
  }
}
