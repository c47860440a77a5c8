/**
 * The HAProxy configuration that holds requests while a service has no task, or waits for one that it needs. Such a
 * period is a "hold". The agent lists the backends that are on hold, with their deadlines, in the map HOLDS_FILE. Pure.
 *
 * HAProxy queues nothing in a backend without a server, and cannot pause a request that is already trying to reach a
 * dead server. So each backend has a backup server, the "waiting room", which leads back into the proxy. There a
 * request pauses while the map lists its backend, waits for its turn (pacing.ts), and then enters its backend again.
 */
import type { Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { renderMaintenancePage } from '../../model/route/maintenance.js';
import { buildOutcomeRules, OUTCOME_TABLES, TRACK_UNANSWERED } from './outcomes.js';
import { buildPacingRules, PACING_TABLE } from './pacing.js';
import { HOLDS_FILE, toContainerPath, WAITING_SOCKET } from './paths.js';
import { HANDED_OVER_VARIABLE, UNAVAILABLE_MESSAGE, UPGRADING_ARGUMENT, type FixedResponse } from './setup.js';
import { formatCommonSection, guardSectionsByVersion, guardByVersion, formatTextResponse } from './syntax.js';

/** The name of the backup server. */
export const WAITING_ROOM = 'waiting_room';

/** HAProxy has `http-request pause` from 3.2 on, but before 3.2.3 it rejects a condition after an expression there. */
const MIN_VERSION = '3.2.3';
const guardIfSupported = (lines: readonly string[]): string[] => guardByVersion(MIN_VERSION, lines);

/** A hold is divided into this many pauses. After each, the request checks whether it may continue. */
const PAUSES = 600;
const PAUSE_STEP: Millis = limits.route_hold_ms / PAUSES;
/**
 * How often a request may enter the waiting room. Each reload of HAProxy adds a visit, and so does each replacement
 * task that dies before it has taken the request.
 */
const VISITS_MAX = 25;
/**
 * How often a request is retried if its backend has only one task. At two a second, the retries outlast a leader
 * election, plus the time until the leader declares an unresponsive node down.
 */
const RETRIES_WITH_SINGLE_TASK = 20;

/**
 * Custom fields (TLVs) of the PROXY protocol, which no client can set. They tell the waiting room a request's backend,
 * how often the request has entered the room, and the argument of its destination.
 */
const [BACKEND_FIELD, VISITS_FIELD, ARGUMENT_FIELD] = ['0xE0', '0xE1', '0xE2'];
const ARGUMENT_EXPRESSION = 'var(txn.to),field(2,|)';

/** The options of a server that leads back into the proxy. */
const CANCELLABLE_SERVER_OPTIONS = [
  // With HTTP/1.1, HAProxy would not notice that a paused request was cancelled.
  'proto h2 ws h1',
  // No connection is reused, but each stays open long enough to pass on the cancellation of its request.
  'pool-conn-name uuid pool-purge-delay 100ms',
  // Otherwise HAProxy keeps only one of several connections that become idle together.
  `pool-low-conn ${limits.proxy_held_max}`,
].join(' ');

/** `backend` is an HAProxy expression that yields the backend's name. */
const formatWaitingRoomServer = (backend: string): string =>
  [
    `server ${WAITING_ROOM} unix@${toContainerPath(WAITING_SOCKET)} send-proxy-v2`,
    `set-proxy-v2-tlv-fmt(${BACKEND_FIELD}) %[${backend}]`,
    `set-proxy-v2-tlv-fmt(${VISITS_FIELD}) %[var(txn.visits,0),add(1)]`,
    `set-proxy-v2-tlv-fmt(${ARGUMENT_FIELD}) %[${ARGUMENT_EXPRESSION}]`,
    CANCELLABLE_SERVER_OPTIONS,
  ].join(' ');

/**
 * Returns the lines that give a service's backend its waiting room. The room's server is enabled only during a hold
 * (`isHeld`). `failsFast` omits the extra retries.
 */
export const buildHoldRules = ({ isHeld, failsFast }: Record<'isHeld' | 'failsFast', boolean>): string[] =>
  guardIfSupported([
    ...(failsFast ? [] : [`http-request set-retries ${RETRIES_WITH_SINGLE_TASK} if { nbsrv eq 1 }`]),
    `${formatWaitingRoomServer('be_name')} backup${isHeld ? '' : ' disabled'}`,
    // The tasks stay enabled while they wait for another service, so they get requests again at the deadline, even
    // without the agent.
    `use-server ${WAITING_ROOM} if { var(txn.held_until) -m found } { date(0,ms),sub(txn.held_until) lt 0 }`,
  ]);

const RETURN_MAINTENANCE_PAGE = [
  'http-request return status 503 content-type "text/html; charset=utf-8"',
  `string '${renderMaintenancePage().replaceAll('\n', '')}' hdr cache-control no-store hdr retry-after 60`,
].join(' ');

/** During the first start of an upgrade, a request that cannot wait any longer gets the maintenance page. */
export const UPGRADE_RULES = [
  `acl is_upgrading ${ARGUMENT_EXPRESSION} -m str ${UPGRADING_ARGUMENT}`,
  `${RETURN_MAINTENANCE_PAGE} if is_upgrading { var(txn.refused) -m found } || is_upgrading { be_name,nbsrv -m int eq 0 }`,
];

/**
 * The last of the rules that all backends share. A request that the waiting room refuses gets its 503 here, rather than
 * in the room. So every request that has waited enters its backend twice, which the rules that count responses
 * (`buildOutcomeRules`) rely on.
 */
export const SHARED_BACKEND_RULES = guardIfSupported([
  'acl has_waited var(txn.visits) -m found',
  `http-request set-var(txn.held_until) be_name,map_str_int(${toContainerPath(HOLDS_FILE)})`,
  `http-request ${formatTextResponse(503, UNAVAILABLE_MESSAGE)} if has_waited { var(txn.refused) -m found }`,
  // The route's rules have already been applied to a request that has waited.
  'http-request disable-l7-retry if has_waited !METH_GET',
  'http-request allow if has_waited',
  ...buildOutcomeRules(WAITING_ROOM),
]);

const HOLD_DEADLINE_EXPRESSION = `var(txn.backend),map_str_int(${toContainerPath(HOLDS_FILE)})`;
const FRONTEND_NAME = 'waiting';
const DROP_CANCELLED = 'http-request return status 400 if { fs.aborted -m bool }';

/**
 * The waiting room itself. It refuses a request, which then gets a 503, if too many requests wait or it arrives after
 * the deadline, which means that its backend has no task. Counter `sc0` counts the waiting requests of one backend, and `sc2` those of all backends. `is_old` is true
 * in an HAProxy worker process that a reload has replaced. Such a process passes its requests to the waiting room of
 * the newest worker.
 */
const WAITING_ROOM_FRONTEND = [
  `bind unix@${toContainerPath(WAITING_SOCKET)} mode 666 accept-proxy`,
  // Use the longest timeout here, since the route's own timeouts are enforced on the client's connection.
  `timeout client ${limits.route_timeout_ms_max}ms`,
  'stick-table type string len 160 size 10k expire 1s store conn_cur',
  `acl is_held ${HOLD_DEADLINE_EXPRESSION} -m found`,
  `acl is_old var(${HANDED_OVER_VARIABLE}) -m found`,
  'acl is_refused var(txn.refused) -m found',

  'acl has_time date(0,ms),sub(txn.deadline) lt 0',
  `http-request set-var(txn.backend) fc_pp_tlv(${BACKEND_FIELD})`,
  `http-request set-var(txn.visits) fc_pp_tlv(${VISITS_FIELD})`,
  `http-request set-var-fmt(txn.to) %[var(txn.backend)]|%[fc_pp_tlv(${ARGUMENT_FIELD})]`,
  `http-request set-var(txn.deadline) ${HOLD_DEADLINE_EXPRESSION}`,
  'http-request track-sc0 var(txn.backend)',
  'http-request track-sc2 str(all)',
  ...TRACK_UNANSWERED,
  // A request that has left the room ("released") is still tracked, so it is subtracted from those that wait.
  `http-request set-var(txn.released) str(released),table_conn_cur(${FRONTEND_NAME})`,
  `acl is_too_much sc_conn_cur(0) gt ${limits.route_held_max}`,
  `acl is_too_much sc_conn_cur(2),sub(txn.released) gt ${limits.proxy_held_max}`,
  `acl is_too_much var(txn.visits) -m int gt ${VISITS_MAX}`,
  'http-request set-var(txn.refused) bool(1) if is_too_much || is_held !has_time !is_old',
  'http-request allow if is_refused',
  // HAProxy's rules have no loops, so the pause is repeated.
  ...Array<string>(PAUSES).fill(`http-request pause ${PAUSE_STEP}ms if is_held has_time !is_old`),
  DROP_CANCELLED,
  ...buildPacingRules('!is_refused !is_old'),
  DROP_CANCELLED,
  'http-request track-sc1 str(released)',
  'use_backend to_newest_room if is_old !is_refused',
  'use_backend %[var(txn.backend)]',
  `default_backend ${'closed' satisfies FixedResponse}`,
];

/** The longest allowed timeouts, so that only the route's own timeouts, in the service's backend, take effect. */
const LONGEST_TIMEOUTS = ['server', 'tunnel'].map((kind) => `timeout ${kind} ${limits.route_timeout_ms_max}ms`);

const HANDOVER_BACKEND = [...LONGEST_TIMEOUTS, formatWaitingRoomServer('var(txn.backend)')];

export const WAITING_SECTIONS = guardSectionsByVersion(MIN_VERSION, [
  formatCommonSection(`frontend ${FRONTEND_NAME}`, WAITING_ROOM_FRONTEND),
  formatCommonSection('backend to_newest_room', HANDOVER_BACKEND),
  PACING_TABLE,
  ...OUTCOME_TABLES,
]);
