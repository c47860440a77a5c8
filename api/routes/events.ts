/** `/events`: events of the cluster and of this host's engine in one stream. */
import type { ServerResponse } from 'node:http';
import { millisToNanos, nanosToMillis, parseTime, type Cancel, type Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { EngineReply } from '../../engine/client.js';
import { weave, type Line } from '../events.js';
import { fits, mayBeOfEngine, mayBeOfSwarm, type EventFilters } from '../event-filters.js';
import type { Exchange, Route } from '../exchange.js';
import { findNetwork } from '../../engine/overlays.js';
import { filters, filtersText } from '../../engine/http/query.js';
import { pass } from '../../engine/proxy/translated.js';

/** The last API version whose events also name their subject in legacy fields, which old clients need. */
const TWICE_TOLD_UNTIL = 51;
/**
 * Past and live events overlap by this time, since an engine starts to send shortly after it has accepted the request.
 */
const OVERLAP: Millis = 100;
/** How many of the last past events are remembered for deduplication. Only those can arrive again as live events. */
const OVERLAP_MAX = 5_000;

export const streamEvents: Route = async (exchange) => {
  const { query, response, events, engineEvents, clock } = exchange;
  const wanted = filters(query);
  const [since, until] = [moment(query.get('since') ?? ''), moment(query.get('until') ?? '')];
  if (since !== undefined && until !== undefined && until < since) throw isAfter(query);
  const api = exchange.asked ?? TWICE_TOLD_UNTIL;
  const format = formatOf(exchange.request.headers.accept ?? '', api);
  const isPast = until !== undefined && until < clock.now();

  const url = eventsPath(await ofEngine(exchange, wanted));
  const early: Line[] = [];
  let earlyBytes = 0;
  // Live events are buffered until the past events are sent, and count toward the limit of unread bytes.
  let tell = (line: Line): void => {
    early.push(line);
    if ((earlyBytes += line.bytes.length) > limits.api_unread_bytes_max) response.destroy();
  };
  const stops: Cancel[] = [];
  response.on('close', () => stops.forEach((stop) => stop()));
  if (!isPast) {
    if (mayBeOfSwarm(wanted)) stops.push(events.subscribe(({ event, line }) => fits(wanted, event) && tell(line)));
    if (mayBeOfEngine(wanted)) {
      // When the engine ends the stream, the client must notice.
      const answer = await engineEvents.subscribe(url, api, { event: (line) => tell(line), end: () => response.end() });
      if (typeof answer !== 'function') return refuse(exchange, answer, stops);
      stops.push(answer);
      if (response.destroyed) answer();
    }
  }

  const isOfPast = since !== undefined || until !== undefined;
  const last = Math.min(until ?? Infinity, clock.now() + (isPast ? 0 : OVERLAP));
  const span = { url, api, since: since ?? 0, until: last };
  const local = isOfPast && mayBeOfEngine(wanted) ? await pastOfEngine(exchange, span) : [];
  if (!Array.isArray(local)) return refuse(exchange, local, stops);
  response.writeHead(200, { 'Content-Type': format.type });
  response.flushHeaders(); // clients wait for the headers, even before there is an event
  const told = isOfPast ? await sendPast(exchange, { wanted, span, format, local }) : new Set();
  if (response.destroyed) return undefined;
  const write = (line: Line): void => send(response, format, line);
  tell = (line) => void (told.has(line.text) || write(line));
  early.splice(0).forEach(tell);
  // For a short time, live events may repeat the last past events. After that, deduplication stops.
  stops.push(clock.after(OVERLAP * 10, () => (tell = write)));
  if (isPast) response.end();
  else if (until !== undefined) stops.push(clock.after(Math.max(0, until - clock.now()), () => response.end()));
  return undefined;
};

interface Span {
  url: string;
  api: number;
  since: Millis;
  until: Millis;
}

function pastOfEngine(
  { engineEvents, call }: Exchange,
  { url, api, since, until }: Span,
): Promise<Line[] | EngineReply> {
  const path = `${url}${url.includes('?') ? '&' : '?'}since=${seconds(since)}&until=${seconds(until)}`;
  return engineEvents.between(path, api, call.signal);
}

interface Past {
  wanted: EventFilters;
  span: Span;
  format: Format;
  local: readonly Line[];
}

/**
 * Sends the past events of the cluster and the engine in chronological order, with backpressure, since the cluster's
 * events may span months. Returns the texts of the last events sent.
 */
async function sendPast(
  { events, response, call }: Exchange,
  { wanted, span, format, local }: Past,
): Promise<Set<string>> {
  const waiting = local
    .map((line) => ({ line, event: JSON.parse(line.text) as { timeNano: number } }))
    .sort((a, b) => a.event.timeNano - b.event.timeNano);
  let last: string[] = [];
  const write = (items: readonly { line: Line }[]): boolean => {
    for (const { line } of items) put(response, format, line);
    last = [...last, ...items.map(({ line }) => line.text)].slice(-OVERLAP_MAX);
    return !response.writableNeedDrain;
  };
  if (mayBeOfSwarm(wanted)) {
    await events.between(span.since, span.until, call.signal, {
      write: (told) => {
        const fitting = told.filter(({ event }) => fits(wanted, event));
        return write(weave(fitting, waiting, ({ event }) => event.timeNano));
      },
      onDrain: (listener) => void response.once('drain', listener),
    });
  }
  write(waiting);
  return new Set(last);
}

function refuse(exchange: Exchange, answer: EngineReply, stops: readonly Cancel[]): undefined {
  stops.forEach((stop) => stop());
  return pass(exchange, answer);
}

const eventsPath = (wanted: EventFilters): string =>
  Object.keys(wanted).length > 0 ? `/events?filters=${encodeURIComponent(filtersText(wanted))}` : '/events';

/**
 * Adds the engine's ids to the `network` filter: the engine has its own ids for the cluster's networks, and sometimes
 * its own names.
 */
async function ofEngine({ overlays, call }: Exchange, wanted: EventFilters): Promise<EventFilters> {
  if (!wanted.network || !mayBeOfEngine(wanted)) return wanted;
  const here = await overlays.here(call.signal);
  const values = wanted.network.values.flatMap((ref) => {
    const overlay = findNetwork(here.overlays, ref, (one) => one);
    return overlay ? [ref, overlay.engineId] : [ref];
  });
  return { ...wanted, network: { values } };
}

interface Format {
  type: string;
  /** Precedes each event. */
  mark?: string;
}

const SEQUENCE = 'application/json-seq'; // RFC 7464
const LINES: readonly string[] = ['application/jsonl', 'application/x-ndjson', 'application/json'];

/**
 * Returns the format of the stream. Since API 1.52, the content type names the format, and the client may choose it.
 */
function formatOf(accept: string, api: number): Format {
  if (api <= TWICE_TOLD_UNTIL) return { type: 'application/json' };
  const asked = accept.split(',').map((one) => (one.split(';')[0] ?? '').trim());
  if (asked.includes(SEQUENCE)) return { type: SEQUENCE, mark: '\u001e' };
  return { type: asked.find((one) => LINES.includes(one)) ?? 'application/jsonl' };
}

/** Disconnects a client that does not read, since its unread events use memory that all clients share. */
function send(response: ServerResponse, format: Format, line: Line): void {
  put(response, format, line);
  if (response.writableLength > limits.api_unread_bytes_max) response.destroy();
}

function put(response: ServerResponse, { mark }: Format, { bytes }: Line): void {
  if (response.writableEnded || response.destroyed) return;
  if (mark) response.write(mark);
  response.write(bytes);
}

/**
 * RFC 3339 has four digits for the year. No event or log line lies outside this range, so other times are clamped to
 * it.
 */
const [EARLIEST, LATEST] = [parseTime('0000-01-01T00:00:00Z'), parseTime('9999-12-31T23:59:59Z')];

/** Parses seconds since 1970 with a fraction, or a time in RFC 3339. Returns undefined for "". Throws INVALID_FIELD. */
export function moment(text: string): Millis | undefined {
  if (text === '') return undefined;
  const [, whole, fraction = ''] = /^(\d{1,15})(?:\.(\d{1,9}))?$/.exec(text) ?? [];
  const time =
    whole === undefined ? parseTime(text) : Number(whole) * 1000 + nanosToMillis(Number(fraction.padEnd(9, '0')));
  if (!Number.isNaN(time)) return Math.min(Math.max(time, EARLIEST), LATEST);
  throw swarmError('INVALID_FIELD', { field: 'time', value: text, expected: 'seconds since 1970, or RFC 3339' });
}

/** Formats a time as the engine expects it: seconds since 1970, with nine decimals. */
function seconds(at: Millis): string {
  const whole = Math.floor(at / 1000);
  return `${whole}.${String(Math.round(millisToNanos(at - whole * 1000))).padStart(9, '0')}`;
}

function isAfter(query: URLSearchParams): Error {
  const problem = `\`since\` time (${query.get('since')}) cannot be after \`until\` time (${query.get('until')})`;
  return swarmError('BODY_UNREADABLE', { problem });
}
