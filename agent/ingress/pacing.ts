/**
 * While a service has no task, the reverse proxy (HAProxy) holds back its requests. These HAProxy rules release them
 * gradually once there is a task, so that they do not overflow the new task's listen queue. Pure.
 *
 * Each request draws a ticket number, and is sent when all but a few of the earlier requests have got their response
 * headers. The proxy cannot tell a task that responds slowly from one that accepts no connections, so each ticket also
 * has a deadline, at which it is sent anyway. A server's `maxconn` would not work: it limits new requests too, and a
 * WebSocket occupies its place for good.
 */
import type { Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { formatCommonSection } from './syntax.js';

const TICKET_TABLE = 'pacing';
/** The indexes of the table's counters: tickets drawn, and responses received. */
const [DRAWN, ANSWERED] = [0, 1];

export const PACING_TABLE = formatCommonSection(`backend ${TICKET_TABLE}`, [
  `stick-table type string len 192 size 10k expire ${2 * limits.route_release_ms}ms store gpc(2)`,
]);

/**
 * An HAProxy expression for the number of tickets whose deadline has passed. It grows with the cube of the time: a task
 * that has just started gets a few seconds to warm up, and even the most requests that can be held back
 * (`route_held_max`) are all sent after `route_release_ms`.
 */
const OVERDUE_TICKETS = [
  'date(0,ms),sub(txn.since),set-var(txn.elapsed),mul(txn.elapsed),mul(txn.elapsed)',
  `div(${Math.round(limits.route_release_ms ** 3 / limits.route_held_max)})`,
].join(',');

const PAUSE_MIN: Millis = 4;
/** A request's pause grows by 1 ms for this many requests ahead of it. */
const AHEAD_PER_MS = 4;
/** HAProxy's rules have no loops, so the pause rule is repeated. A request that has passed all repetitions is sent. */
const PAUSE_RULES_MAX = 500;

/**
 * `condition` selects the requests to pace. The frontend must have set `txn.backend`, and `txn.deadline`: the time
 * until which requests are held back. `txn.turn` is the number of responses after which a request may be sent, and
 * `txn.ahead` how many of them are still missing.
 */
export const buildPacingRules = (condition: string): string[] => [
  // `txn.hold` identifies one period of holding back requests. Each period has its own counters, so a request that
  // never got a response does not slow down the next period.
  `http-request set-var(txn.hold) var(txn.backend),concat(/,txn.deadline) if ${condition}`,
  `http-request set-var(txn.turn) var(txn.hold),table_inc_gpc(${DRAWN},${TICKET_TABLE}),sub(${limits.route_release_window})`,
  'http-request set-var(txn.since) date(0,ms)',
  'http-request set-var(txn.ahead) var(txn.turn)',
  // Once a request's turn has come, this ACL skips the table lookups of the remaining rules.
  'acl was_early var(txn.ahead) -m int gt 0',
  `acl is_early var(txn.hold),table_gpc(${ANSWERED},${TICKET_TABLE}),neg,add(txn.turn),set-var(txn.ahead) -m int gt 0`,
  `acl is_due ${OVERDUE_TICKETS},sub(txn.turn) -m int ge 0`,
  ...Array<string>(PAUSE_RULES_MAX).fill(
    `http-request pause var(txn.ahead),div(${AHEAD_PER_MS}),add(${PAUSE_MIN}) if was_early is_early !is_due`,
  ),
  // This rule also sees the responses that the proxy generates itself.
  `http-after-response set-var(txn.answered) var(txn.hold),table_inc_gpc(${ANSWERED},${TICKET_TABLE})`,
];
