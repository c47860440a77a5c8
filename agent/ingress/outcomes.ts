/**
 * Counts, in HAProxy's stick tables, what happened to requests while tasks were replaced. While a service has no task,
 * its backend sends requests to the "waiting room": a backup server that leads back into the proxy, pauses each
 * request, and then sends it to the backend a second time. A request is "held" if it was served after such a pause, and
 * "lost" if the proxy itself responded with a server error. Pure.
 *
 * HAProxy's statistics cannot provide these counts, since a failure may count on either pass through the backend, or on
 * both. The tables are never cleared, because a request that arrived between reading and clearing them would not be
 * counted.
 */
import type { DisruptionCounts } from '../../model/route/calls.js';
import { addDisruptions, NO_DISRUPTIONS, subtractDisruptions } from '../../model/route/disruption-counts.js';
import { formatCommonSection } from './syntax.js';

/**
 * These stick tables are keyed by backend name. The first has running totals. The second tracks the requests that are in
 * the waiting room.
 */
const [TOTALS_TABLE, UNANSWERED_TABLE] = ['outcomes', 'unanswered'];
/**
 * Counts held requests by backend and by the seconds until their response. Unlike a maximum, these counts show the
 * longest wait between any two readings.
 */
const WAITS_TABLE = 'waits';
const WAITED_INFIX = '/waited/';
/** The indexes of the general purpose counters in TOTALS_TABLE. */
const [SERVED_AFTER_HOLD, ERRORS_SENT_TO_CLIENTS, ERRORS_FROM_TASKS] = [0, 1, 2];
/**
 * Requests in the waiting room are tracked a second time, under a key with this suffix, once they have a response. The
 * difference of the two counts is the number that still wait.
 */
const ANSWERED_SUFFIX = '/answered';

export const OUTCOME_TABLES = [
  formatCommonSection(`backend ${TOTALS_TABLE}`, ['stick-table type string len 160 size 100k store gpc(3)']),
  formatCommonSection(`backend ${UNANSWERED_TABLE}`, [
    'stick-table type string len 176 size 10k expire 1s store conn_cur',
  ]),
  formatCommonSection(`backend ${WAITS_TABLE}`, ['stick-table type string len 176 size 10k store gpc(1)']),
];
/**
 * Responses arrive between these commands. The waiting requests are read first, so that a reading without any has all
 * of them in its totals.
 */
export const SHOW_OUTCOMES = [UNANSWERED_TABLE, TOTALS_TABLE, WAITS_TABLE].map((table) => `show table ${table}`);

const buildIncrement = (counter: number): string =>
  `set-var(txn.counted) be_name,table_inc_gpc(${counter},${TOTALS_TABLE})`;

/**
 * Returns configuration lines for the backends of services. `waitingRoom` is the waiting room's server name. The
 * waiting room sets `txn.visits`.
 */
export const buildOutcomeRules = (waitingRoom: string): string[] => [
  'acl is_second_pass var(txn.visits) -m found',
  `acl is_from_room srv_name -m str ${waitingRoom}`,
  'http-after-response set-var(txn.began) request_date(ms) if is_from_room !is_second_pass',
  'http-after-response set-var(txn.waited) date(0,ms),sub(txn.began),add(500),div(1000) if is_from_room !is_second_pass',
  `http-after-response set-var(txn.counted) be_name,concat(${WAITED_INFIX},txn.waited),table_inc_gpc(0,${WAITS_TABLE}) if is_from_room !is_second_pass`,
  // Unlike the last rule, these two do not see the responses that the proxy generates itself.
  `http-response ${buildIncrement(SERVED_AFTER_HOLD)} if is_second_pass !is_from_room`,
  `http-response ${buildIncrement(ERRORS_FROM_TASKS)} if { status ge 500 } !is_from_room`,
  `http-after-response ${buildIncrement(ERRORS_SENT_TO_CLIENTS)} if { status ge 500 } !is_second_pass`,
];

/** Configuration lines for the frontend of the waiting room. */
export const TRACK_UNANSWERED = [
  `http-request track-sc4 var(txn.backend) table ${UNANSWERED_TABLE}`,
  `http-response track-sc5 var(txn.backend),concat(${ANSWERED_SUFFIX}) table ${UNANSWERED_TABLE}`,
];

/** The counts, by backend name. */
export type BackendOutcomes = ReadonlyMap<string, DisruptionCounts>;

/** Parses the output of SHOW_OUTCOMES. Returns undefined if the HAProxy worker process has no such tables. */
export function parseOutcomes(text: string): BackendOutcomes | undefined {
  if (!text.includes(`# table: ${TOTALS_TABLE},`)) return undefined;
  const outcomes = new Map<string, DisruptionCounts>();
  for (const [, key = '', fields = ''] of text.matchAll(/ key=(\S+) (.*)/g)) {
    const readField = (name: string): number => Number(new RegExp(`\\b${name}=(\\d+)`).exec(fields)?.[1] ?? 0);
    const [name = '', seconds] = key.split(WAITED_INFIX);
    const backend = name.replace(ANSWERED_SUFFIX, '');
    const errors = readField(`gpc${ERRORS_FROM_TASKS}`);
    const row =
      seconds === undefined
        ? {
            held: readField(`gpc${SERVED_AFTER_HOLD}`),
            lost: readField(`gpc${ERRORS_SENT_TO_CLIENTS}`) - errors,
            waiting: (backend === key ? 1 : -1) * readField('conn_cur'),
            errors,
          }
        : { waits: { [seconds]: readField('gpc0') } };
    outcomes.set(backend, addDisruptions(outcomes.get(backend) ?? NO_DISRUPTIONS, { ...NO_DISRUPTIONS, ...row }));
  }
  return outcomes;
}

/** Returns what was counted between two readings, and the requests that wait at the second. */
export const subtractOutcomes = (now: BackendOutcomes, before: BackendOutcomes | undefined): BackendOutcomes =>
  new Map(
    [...now].map(([backend, counts]) => [backend, subtractDisruptions(counts, before?.get(backend) ?? NO_DISRUPTIONS)]),
  );
