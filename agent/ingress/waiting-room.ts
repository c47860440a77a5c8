/**
 * The configuration that holds requests while a service has no task. Pure.
 *
 * HAProxy queues nothing without a server, and cannot pause a request that is already trying to reach a dead one. So
 * each backend has a backup server, which leads back into the proxy. There a request pauses while the map of holds
 * names its backend, and then enters that backend again.
 */
import type { Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { HOLDS_FILE, inside, WAITING_SOCKET } from './paths.js';
import { HANDED_OVER, UNAVAILABLE, type FixedResponse } from './setup.js';
import { section, sectionsSince, sinceVersion, text } from './syntax.js';

/** The name of that server. */
export const WAITING_ROOM = 'waiting_room';

/** The first with `http-request pause`. */
const VERSION = '3.2';
const ifAble = (lines: readonly string[]): string[] => sinceVersion(VERSION, lines);

const PAUSE: Millis = 100;
/** Each reload adds a visit, and so does each successor that dies before it has taken the request. */
const VISITS_MAX = 25;
/** At two a second, these outlast the election of a leader, and its verdict on a silent node. */
const TRIES_OF_ONLY_TASK = 20;

/** Fields of the PROXY protocol, which no visitor can set. */
const [BACKEND_FIELD, VISITS_FIELD] = ['0xE0', '0xE1'];

/** `backend`: an expression for its name. */
const server = (backend: string): string =>
  [
    `server ${WAITING_ROOM} unix@${inside(WAITING_SOCKET)} send-proxy-v2`,
    `set-proxy-v2-tlv-fmt(${BACKEND_FIELD}) %[${backend}]`,
    `set-proxy-v2-tlv-fmt(${VISITS_FIELD}) %[var(txn.visits,0),add(1)]`,
    // With HTTP/1.1, HAProxy would not notice that a paused request was cancelled.
    'proto h2 ws h1',
    // No connection is reused, but each stays long enough to pass on a cancellation.
    'pool-conn-name uuid pool-purge-delay 100ms',
  ].join(' ');

/** Returns the lines of a service's backend. */
export const holding = ({ isHeld, failsFast }: Record<'isHeld' | 'failsFast', boolean>): string[] =>
  ifAble([
    ...(failsFast ? [] : [`http-request set-retries ${TRIES_OF_ONLY_TASK} if { nbsrv eq 1 }`]),
    `${server('be_name')} backup${isHeld ? '' : ' disabled'}`,
  ]);

/** The last lines that all backends share. A refusal comes from there, so that each request enters its backend twice. */
export const AROUND_WAITING = ifAble([
  // Some proxies send this with every request. The way to the room would take it for a real upgrade.
  'http-request del-header connection if { req.hdr(connection) -m str -i upgrade } !{ req.hdr(upgrade) -m found }',
  'acl has_waited var(txn.visits) -m found',
  `http-request ${text(503, UNAVAILABLE)} if has_waited { var(txn.refused) -m found }`,
  // The route's rules have seen it already.
  'http-request disable-l7-retry if has_waited !METH_GET',
  'http-request allow if has_waited',
]);

const DEADLINE = `var(txn.backend),map_str_int(${inside(HOLDS_FILE)})`;
const FRONTEND_NAME = 'waiting';

const FRONTEND = [
  `bind unix@${inside(WAITING_SOCKET)} mode 666 accept-proxy`,
  // The visitor's own connection has the route's timeouts.
  `timeout client ${limits.route_timeout_ms_max}ms`,
  'stick-table type string len 160 size 10k expire 1s store conn_cur',
  `acl is_held ${DEADLINE} -m found`,
  `acl is_old var(${HANDED_OVER}) -m found`,
  'acl is_refused var(txn.refused) -m found',

  'acl has_time date(0,ms),sub(txn.deadline) lt 0',
  `http-request set-var(txn.backend) fc_pp_tlv(${BACKEND_FIELD})`,
  `http-request set-var(txn.visits) fc_pp_tlv(${VISITS_FIELD})`,
  `http-request set-var(txn.deadline) ${DEADLINE}`,
  'http-request track-sc0 var(txn.backend)',
  'http-request track-sc2 str(all)',
  // A released request is still tracked, but no longer waits.
  `http-request set-var(txn.released) str(released),table_conn_cur(${FRONTEND_NAME})`,
  `acl is_too_much sc_conn_cur(0) gt ${limits.route_held_max}`,
  `acl is_too_much sc_conn_cur(2),sub(txn.released) gt ${limits.proxy_held_max}`,
  `acl is_too_much var(txn.visits) -m int gt ${VISITS_MAX}`,
  'http-request set-var(txn.refused) bool(1) if is_too_much',
  'http-request allow if is_refused',
  // The language has no loops.
  ...Array<string>(limits.route_hold_ms / PAUSE).fill(`http-request pause ${PAUSE}ms if is_held has_time !is_old`),
  'http-request return status 400 if { fs.aborted -m bool }',
  'http-request set-var(txn.refused) bool(1) if is_held !is_old',
  'http-request track-sc1 str(released)',
  'use_backend to_newest_room if is_old !is_refused',
  'use_backend %[var(txn.backend)]',
  `default_backend ${'closed' satisfies FixedResponse}`,
];

const TO_NEWEST = [
  `timeout server ${limits.route_timeout_ms_max}ms`,
  `timeout tunnel ${limits.route_timeout_ms_max}ms`,

  server('var(txn.backend)'),
];

export const WAITING_SECTIONS = sectionsSince(VERSION, [
  section(`frontend ${FRONTEND_NAME}`, FRONTEND),
  section('backend to_newest_room', TO_NEWEST),
]);
