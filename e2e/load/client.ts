import { parseArgs } from 'node:util';
import { Tally, type Line } from './report.js';
import { failureOf, senderFor } from './senders.js';

/*
 * Sends requests to a URL at a steady rate, whether or not they are answered, and counts the outcomes. Its output
 * consists of the lines in report.ts. Ends after --seconds, after --count, at SIGTERM or, with --stdin, with its
 * standard input. It still waits for open requests.
 */

const { values } = parseArgs({
  options: {
    /** http://HOST:PORT/PATH, https://… or udp://HOST:PORT */
    url: { type: 'string' },
    /** Requests per second. */
    rate: { type: 'string', default: '250' },
    seconds: { type: 'string', default: '3600' },
    count: { type: 'string', default: '1000000' },
    /** Number of connections to reuse. 0 means a new one for each request. */
    kept: { type: 'string', default: '0' },
    /** Maximum number of open requests. Beyond that, no request is due until another one is answered. */
    most: { type: 'string', default: 'Infinity' },
    /** Timeout of a request in milliseconds. */
    timeout: { type: 'string', default: '3000' },
    /** A form to post with each request. */
    form: { type: 'string' },
    /** The name of the site, if the URL has an address. */
    site: { type: 'string' },
    /** PEM: the root to trust. */
    ca: { type: 'string' },
    stdin: { type: 'boolean', default: false },
  },
});
if (values.url === undefined) throw new Error('--url says where to');

/**
 * Beyond this number of open requests, further ones fail at once. Otherwise memory or ports could run out if the server
 * does not answer.
 */
const IN_FLIGHT_MAX = 10_000;

const rate = Number(values.rate);
const most = Number(values.most);
const limit = { ms: Number(values.seconds) * 1000, count: Number(values.count) };
const sender = senderFor({
  url: new URL(values.url),
  kept: Number(values.kept),
  timeout: Number(values.timeout),
  form: values.form,
  site: values.site,
  ca: values.ca,
});
const tally = new Tally();
const begin = performance.now();
/** Milliseconds in which no request became due. */
let stalledMs = 0;
let sent = 0;
let inFlight = 0;
let ending = false;
let done = false;

const tell = (line: Line, told?: () => void): boolean => process.stdout.write(`${JSON.stringify(line)}\n`, told);

async function one(due: number): Promise<void> {
  inFlight += 1;
  try {
    const { answer, retried } = await sender.send();
    tally.answered(answer, performance.now() - due, retried);
  } catch (error) {
    const { reason, message } = failureOf(error);
    const now = performance.now();
    // The duration shows whether the first packet was refused, or the client had to repeat it.
    tally.failed(reason, `${message}, after ${Math.round(now - due)} ms`, now - begin);
  }
  inFlight -= 1;
  if (!done) tell({ type: 'begun' });
  done = true;
}

/** Sends all requests that are due, and schedules the next call. */
function pump(): void {
  const now = performance.now();
  const elapsed = now - begin;
  const dueAt = (): number => begin + stalledMs + (sent * 1000) / rate;
  while (!ending && inFlight < most && sent < limit.count && dueAt() <= Math.min(now, begin + limit.ms)) {
    const due = dueAt();
    sent += 1;
    if (inFlight < IN_FLIGHT_MAX) void one(due);
    else tally.failed('overload', `${inFlight} requests are under way`, elapsed);
  }
  if (inFlight >= most) stalledMs += Math.max(0, now - dueAt());
  const over = ending || sent >= limit.count || elapsed >= limit.ms;
  if (!over) setTimeout(pump, Math.max(1, dueAt() - performance.now()));
  else if (inFlight > 0) setTimeout(pump, 10);
  else finish();
}

function finish(): void {
  clearInterval(seconds);
  sender.close();
  // Exits without waiting for name lookups that get no answer. They continue long after their requests have failed.
  tell(tally.summary(sent, performance.now() - begin), () => process.exit());
}

const seconds = setInterval(() => tell(tally.second()), 1000);
for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => (ending = true));
if (values.stdin) process.stdin.resume().once('end', () => (ending = true));
pump();
