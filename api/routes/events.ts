/**
 * The Docker API's `/events`: events of the cluster and of this host's engine in one stream. API versions are given as
 * their minor number, such as 51 for 1.51.
 */
import type { ServerResponse } from 'node:http';
import { millisToNanos, nanosToMillis, parseTime, type Cancel, type Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { EngineReply } from '../../engine/client.js';
import { mergeByTime, type EventLine } from '../events.js';
import { matchesEventFilters, canMatchEngineEvents, canMatchSwarmEvents, type EventFilters } from '../event-filters.js';
import type { ApiExchange, RouteHandler } from '../exchange.js';
import { findNetwork } from '../../engine/overlays.js';
import { parseFilters, formatFilters } from '../../engine/http/query.js';
import { sendEngineReply } from '../../engine/proxy/translate.js';

/** The last API version (1.51) whose events also name their subject in legacy fields, which old clients need. */
const LAST_LEGACY_FORMAT_VERSION = 51;
/**
 * The query for past events reaches this far into the future. An engine starts to send live events only shortly after
 * it has accepted the request, so events would otherwise be lost in between.
 */
const OVERLAP_MS: Millis = 100;
/** How many of the last past events are remembered for deduplication. Only those can arrive again as live events. */
const OVERLAP_EVENTS_MAX = 5_000;

/**
 * Subscribes to live events first, then sends the past events if the client has asked for them, and then the live ones.
 * If the engine answers the subscription or the query for past events with an error, the result is that error reply
 * instead of a cancel function or a list. The reply is passed on to the client.
 */
export const streamEvents: RouteHandler = async (exchange) => {
  const { query, response, events, engineEvents, clock } = exchange;
  const eventFilters = parseFilters(query);
  const [since, until] = [parseTimeParameter(query.get('since') ?? ''), parseTimeParameter(query.get('until') ?? '')];
  if (since !== undefined && until !== undefined && until < since) throw timeOrderError(query);
  const apiVersion = exchange.apiVersion ?? LAST_LEGACY_FORMAT_VERSION;
  const format = negotiateFormat(exchange.request.headers.accept ?? '', apiVersion);
  const endsInPast = until !== undefined && until < clock.now();

  const url = buildEventsPath(await toEngineFilters(exchange, eventFilters));
  const buffered: EventLine[] = [];
  let bufferedBytes = 0;
  // Live events are buffered until the past events are sent, and count toward the limit of unread bytes.
  let deliver = (line: EventLine): void => {
    buffered.push(line);
    if ((bufferedBytes += line.bytes.length) > limits.api_unread_bytes_max) response.destroy();
  };
  const cleanups: Cancel[] = [];
  response.on('close', () => cleanups.forEach((cleanup) => cleanup()));
  if (!endsInPast) {
    if (canMatchSwarmEvents(eventFilters))
      cleanups.push(events.subscribe(({ event, line }) => matchesEventFilters(eventFilters, event) && deliver(line)));
    if (canMatchEngineEvents(eventFilters)) {
      // When the engine ends the stream, the client must notice.
      const subscription = await engineEvents.subscribe(url, apiVersion, {
        onEvent: (line) => deliver(line),
        onEnd: () => response.end(),
      });
      if (typeof subscription !== 'function') return sendEngineError(exchange, subscription, cleanups);
      cleanups.push(subscription);
      if (response.destroyed) subscription();
    }
  }

  const includesPast = since !== undefined || until !== undefined;
  const pastUntil = Math.min(until ?? Infinity, clock.now() + (endsInPast ? 0 : OVERLAP_MS));
  const pastRange = { url, api: apiVersion, since: since ?? 0, until: pastUntil };
  const pastEngineEvents =
    includesPast && canMatchEngineEvents(eventFilters) ? await fetchPastEngineEvents(exchange, pastRange) : [];
  if (!Array.isArray(pastEngineEvents)) return sendEngineError(exchange, pastEngineEvents, cleanups);
  response.writeHead(200, { 'Content-Type': format.type });
  response.flushHeaders(); // clients wait for the headers, even before there is an event
  const alreadySent = includesPast
    ? await sendPastEvents(exchange, { eventFilters, span: pastRange, format, pastEngineEvents })
    : new Set();
  if (response.destroyed) return undefined;
  const write = (line: EventLine): void => writeOrDisconnect(response, format, line);
  deliver = (line) => void (alreadySent.has(line.text) || write(line));
  buffered.splice(0).forEach(deliver);
  // For a short time, live events may repeat the last past events. After that, deduplication stops.
  cleanups.push(clock.after(OVERLAP_MS * 10, () => (deliver = write)));
  if (endsInPast) response.end();
  else if (until !== undefined) cleanups.push(clock.after(Math.max(0, until - clock.now()), () => response.end()));
  return undefined;
};

interface PastRange {
  url: string;
  api: number;
  since: Millis;
  until: Millis;
}

function fetchPastEngineEvents(
  { engineEvents, call }: ApiExchange,
  { url, api, since, until }: PastRange,
): Promise<EventLine[] | EngineReply> {
  const path = `${url}${url.includes('?') ? '&' : '?'}since=${formatUnixSeconds(since)}&until=${formatUnixSeconds(until)}`;
  return engineEvents.listPastEvents(path, api, call.signal);
}

interface PastEventsRequest {
  eventFilters: EventFilters;
  span: PastRange;
  format: StreamFormat;
  pastEngineEvents: readonly EventLine[];
}

/**
 * Sends the past events of the cluster and the engine in chronological order, with backpressure, since the cluster's
 * events may span months. Returns the texts of the last events sent.
 */
async function sendPastEvents(
  { events, response, call }: ApiExchange,
  { eventFilters, span: pastRange, format, pastEngineEvents }: PastEventsRequest,
): Promise<Set<string>> {
  const unsentEngineEvents = pastEngineEvents
    .map((line) => ({ line, event: JSON.parse(line.text) as { timeNano: number } }))
    .sort((a, b) => a.event.timeNano - b.event.timeNano);
  let lastSent: string[] = [];
  const write = (items: readonly { line: EventLine }[]): boolean => {
    for (const { line } of items) writeEvent(response, format, line);
    lastSent = [...lastSent, ...items.map(({ line }) => line.text)].slice(-OVERLAP_EVENTS_MAX);
    return !response.writableNeedDrain;
  };
  if (canMatchSwarmEvents(eventFilters)) {
    await events.sendPastEvents(pastRange.since, pastRange.until, call.signal, {
      write: (clusterEvents) => {
        const matching = clusterEvents.filter(({ event }) => matchesEventFilters(eventFilters, event));
        return write(mergeByTime(matching, unsentEngineEvents, ({ event }) => event.timeNano));
      },
      onDrain: (listener) => void response.once('drain', listener),
    });
  }
  write(unsentEngineEvents);
  return new Set(lastSent);
}

function sendEngineError(exchange: ApiExchange, reply: EngineReply, cleanups: readonly Cancel[]): undefined {
  cleanups.forEach((cleanup) => cleanup());
  return sendEngineReply(exchange, reply);
}

const buildEventsPath = (eventFilters: EventFilters): string =>
  Object.keys(eventFilters).length > 0
    ? `/events?filters=${encodeURIComponent(formatFilters(eventFilters))}`
    : '/events';

/**
 * Adds the engine's ids to the `network` filter: the engine has its own ids for the cluster's networks, and sometimes
 * its own names.
 */
async function toEngineFilters({ overlays, call }: ApiExchange, eventFilters: EventFilters): Promise<EventFilters> {
  if (!eventFilters.network || !canMatchEngineEvents(eventFilters)) return eventFilters;
  const localNetworks = await overlays.listNetworks(call.signal);
  const values = eventFilters.network.values.flatMap((ref) => {
    const overlay = findNetwork(localNetworks.overlays, ref, (network) => network);
    return overlay ? [ref, overlay.engineId] : [ref];
  });
  return { ...eventFilters, network: { values } };
}

interface StreamFormat {
  type: string;
  /** Precedes each event. */
  prefix?: string;
}

const JSON_SEQ_TYPE = 'application/json-seq'; // RFC 7464
const JSON_LINES_TYPES: readonly string[] = ['application/jsonl', 'application/x-ndjson', 'application/json'];

/**
 * Returns the format of the stream. Since API 1.52, the content type names the format, and the client may choose it.
 */
function negotiateFormat(accept: string, api: number): StreamFormat {
  if (api <= LAST_LEGACY_FORMAT_VERSION) return { type: 'application/json' };
  const accepted = accept.split(',').map((type) => (type.split(';')[0] ?? '').trim());
  if (accepted.includes(JSON_SEQ_TYPE)) return { type: JSON_SEQ_TYPE, prefix: '\u001e' };
  return { type: accepted.find((type) => JSON_LINES_TYPES.includes(type)) ?? 'application/jsonl' };
}

/** Disconnects a client that does not read, since its unread events use memory that all clients share. */
function writeOrDisconnect(response: ServerResponse, format: StreamFormat, line: EventLine): void {
  writeEvent(response, format, line);
  if (response.writableLength > limits.api_unread_bytes_max) response.destroy();
}

function writeEvent(response: ServerResponse, { prefix }: StreamFormat, { bytes }: EventLine): void {
  if (response.writableEnded || response.destroyed) return;
  if (prefix) response.write(prefix);
  response.write(bytes);
}

/**
 * RFC 3339 has four digits for the year. No event or log line lies outside this range, so other times are clamped to
 * it.
 */
const [EARLIEST, LATEST] = [parseTime('0000-01-01T00:00:00Z'), parseTime('9999-12-31T23:59:59Z')];

/** Parses seconds since 1970 with a fraction, or a time in RFC 3339. Returns undefined for "". Throws INVALID_FIELD. */
export function parseTimeParameter(text: string): Millis | undefined {
  if (text === '') return undefined;
  const [, whole, fraction = ''] = /^(\d{1,15})(?:\.(\d{1,9}))?$/.exec(text) ?? [];
  const time =
    whole === undefined ? parseTime(text) : Number(whole) * 1000 + nanosToMillis(Number(fraction.padEnd(9, '0')));
  if (!Number.isNaN(time)) return Math.min(Math.max(time, EARLIEST), LATEST);
  throw swarmError('INVALID_FIELD', { field: 'time', value: text, expected: 'seconds since 1970, or RFC 3339' });
}

/** Formats a time as the engine expects it: seconds since 1970, with nine decimals. */
function formatUnixSeconds(at: Millis): string {
  const whole = Math.floor(at / 1000);
  return `${whole}.${String(Math.round(millisToNanos(at - whole * 1000))).padStart(9, '0')}`;
}

function timeOrderError(query: URLSearchParams): Error {
  const problem = `\`since\` time (${query.get('since')}) cannot be after \`until\` time (${query.get('until')})`;
  return swarmError('BODY_UNREADABLE', { problem });
}
