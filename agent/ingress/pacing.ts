/**
 * The lines of the waiting room that release held requests gradually, so that a short listen queue takes them. Pure.
 *
 * When its hold ends, each request draws a number. It is sent when all but a few of those before it have the head of an
 * answer. A task that accepts at once and answers slowly looks the same as one that does not accept, so each number also
 * has a latest time. A server's `maxconn` would not do: it limits new requests too, and a WebSocket keeps its place.
 */
import type { Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { commonSection } from './syntax.js';

const TABLE = 'pacing';
/** Its counters. */
const [DRAWN, ANSWERED] = [0, 1];

export const PACING_TABLE = commonSection(`backend ${TABLE}`, [
  `stick-table type string len 192 size 10k expire ${2 * limits.route_release_ms}ms store gpc(2)`,
]);

/** The count grows with the cube of the time: a cold task has a few seconds, and a full room is empty at the limit. */
const DUE_BY_TIME = [
  'date(0,ms),sub(txn.since),set-var(txn.elapsed),mul(txn.elapsed),mul(txn.elapsed)',
  `div(${Math.round(limits.route_release_ms ** 3 / limits.route_held_max)})`,
].join(',');

const PAUSE_MIN: Millis = 4;
/** A request pauses 1 ms longer for so many that are ahead of it. */
const AHEAD_PER_MS = 4;
/** The language has no loops. A request that has used them all is sent. */
const PAUSES = 500;

/** `condition`: which requests take turns. The frontend has set `txn.backend` and `txn.deadline`. */
export const pacingRules = (condition: string): string[] => [
  // Each hold has counters of its own, so a request that never got an answer does not slow down the next.
  `http-request set-var(txn.hold) var(txn.backend),concat(/,txn.deadline) if ${condition}`,
  `http-request set-var(txn.turn) var(txn.hold),table_inc_gpc(${DRAWN},${TABLE}),sub(${limits.route_release_window})`,
  'http-request set-var(txn.since) date(0,ms)',
  'http-request set-var(txn.ahead) var(txn.turn)',
  // Spares a request whose turn has come the lookups of the remaining lines.
  'acl was_early var(txn.ahead) -m int gt 0',
  `acl is_early var(txn.hold),table_gpc(${ANSWERED},${TABLE}),neg,add(txn.turn),set-var(txn.ahead) -m int gt 0`,
  `acl is_due ${DUE_BY_TIME},sub(txn.turn) -m int ge 0`,
  ...Array<string>(PAUSES).fill(
    `http-request pause var(txn.ahead),div(${AHEAD_PER_MS}),add(${PAUSE_MIN}) if was_early is_early !is_due`,
  ),
  // This also sees the proxy's own answers.
  `http-after-response set-var(txn.answered) var(txn.hold),table_inc_gpc(${ANSWERED},${TABLE})`,
];
