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
import { formatCommonSection } from './syntax.js';

/**
 * Both stick tables are keyed by backend name. The first has running totals. The second tracks the requests that are in
 * the waiting room.
 */
const [TOTALS_TABLE, UNANSWERED_TABLE] = ['outcomes', 'unanswered'];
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
];
export const SHOW_OUTCOMES = [TOTALS_TABLE, UNANSWERED_TABLE].map((table) => `show table ${table}`);

const buildIncrement = (counter: number): string =>
  `set-var(txn.counted) be_name,table_inc_gpc(${counter},${TOTALS_TABLE})`;

/**
 * Returns configuration lines for the backends of services. `waitingRoom` is the waiting room's server name. The
 * waiting room sets `txn.visits`.
 */
export const buildOutcomeRules = (waitingRoom: string): string[] => [
  'acl is_second_pass var(txn.visits) -m found',
  `acl is_from_room srv_name -m str ${waitingRoom}`,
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
export type BackendOutcomes = ReadonlyMap<string, Required<DisruptionCounts>>;

/** Parses the output of SHOW_OUTCOMES. Returns undefined if the HAProxy worker process has no such tables. */
export function parseOutcomes(text: string): BackendOutcomes | undefined {
  if (!text.includes(`# table: ${TOTALS_TABLE},`)) return undefined;
  const outcomes = new Map<string, Required<DisruptionCounts>>();
  for (const [, key = '', fields = ''] of text.matchAll(/ key=(\S+) (.*)/g)) {
    const readField = (name: string): number => Number(new RegExp(`\\b${name}=(\\d+)`).exec(fields)?.[1] ?? 0);
    const backend = key.replace(ANSWERED_SUFFIX, '');
    const { held, lost, waiting } = outcomes.get(backend) ?? { held: 0, lost: 0, waiting: 0 };
    outcomes.set(backend, {
      held: held + readField(`gpc${SERVED_AFTER_HOLD}`),
      lost: lost + readField(`gpc${ERRORS_SENT_TO_CLIENTS}`) - readField(`gpc${ERRORS_FROM_TASKS}`),
      waiting: waiting + (backend === key ? 1 : -1) * readField('conn_cur'),
    });
  }
  return outcomes;
}

/** Returns the requests that were held and lost between two readings, and those waiting at the second reading. */
export const subtractOutcomes = (now: BackendOutcomes, before: BackendOutcomes | undefined): BackendOutcomes =>
  new Map(
    [...now].map(([backend, { held, lost, waiting }]) => {
      const earlier = before?.get(backend) ?? { held: 0, lost: 0 };
      return [backend, { held: held - earlier.held, lost: lost - earlier.lost, waiting }];
    }),
  );
