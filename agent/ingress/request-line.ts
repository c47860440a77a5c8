/**
 * HAProxy is the node's reverse proxy for HTTP requests to services. This file defines the report (log message) that
 * HAProxy sends for each logged request, and converts a report to a line of the request log. Pure.
 *
 * The query and the headers never leave HAProxy, except for the host. Text that the client controls is hex-encoded, so
 * it cannot inject a field or a line.
 */
import type { Millis } from '../../lib/clock.js';
import { shortenId } from '../../lib/human.js';
import { limits } from '../../lib/limits.js';
import { parseServerName } from './setup.js';
import { WAITING_ROOM } from './waiting-room.js';

const [METHOD_BYTES_MAX, HOST_BYTES_MAX, PATH_BYTES_MAX] = [32, 253, limits.request_log_path_bytes_max];
export const REPORT_BYTES_MAX = 2 * (METHOD_BYTES_MAX + HOST_BYTES_MAX + PATH_BYTES_MAX) + 512;

/**
 * Returns a `log-format` field that hex-encodes the HAProxy expression `sample`. It takes one byte more than
 * `maxBytes`, so that the parser can tell that the value was truncated.
 */
const formatHexField = (sample: string, maxBytes: number): string => `%[${sample},bytes(0,${maxBytes + 1}),hex]`;

/**
 * HAProxy's `log-format`. The proxy's frontends set the `txn` variables for each request. `txn.to` is the request's
 * destination, whose third field is the service's id. The last line has the status, response bytes, duration,
 * termination state and server name.
 */
export const REPORT_FORMAT = [
  'request %[var(txn.to),field(3,|)] %[date(0,ms)] %ci',
  formatHexField('var(txn.method)', METHOD_BYTES_MAX),
  formatHexField('var(txn.host)', HOST_BYTES_MAX),
  formatHexField('var(txn.path)', PATH_BYTES_MAX),
  '%ST %B %Ta %ts %s',
].join(' ');

const REPORT_PATTERN =
  /^request (\S+) (\d{13}) ([\da-f.:]+) (\S+) (\S+) (\S+) (-?\d+) (\d+) (-?\d+) ([\w-])[\w-] (\S+)$/;

/** Why a request ended abnormally, by the first letter of HAProxy's termination state. */
const TERMINATION_REASONS = new Map([
  ['C', 'the visitor left'],
  ['c', 'the visitor timed out'],
  ['S', 'no task answered, or it broke off'],
  ['s', 'the task timed out'],
]);

export interface LoggedRequest {
  serviceId: string;
  /** When the request ended. */
  at: Millis;
  /** Printable ASCII. */
  text: string;
}

/**
 * Converts a report to a line of the request log, or returns undefined for HAProxy's other messages. If the server's
 * name contains ":", the server is a task, and the line names that task. The server WAITING_ROOM queues requests while
 * their service has no task; the line then says "(held)".
 */
export function parseRequestReport(report: string): LoggedRequest | undefined {
  const [
    ,
    serviceId,
    at,
    clientAddress,
    method,
    host,
    path,
    status,
    bytes,
    duration,
    terminationState = '',
    server = '',
  ] = REPORT_PATTERN.exec(report) ?? [];
  if (serviceId === undefined) return undefined;
  const text = [
    clientAddress,
    decodePrintable(method, METHOD_BYTES_MAX),
    decodePrintable(host, HOST_BYTES_MAX) + stripParameters(decodePrintable(path, PATH_BYTES_MAX)),
    Number(status) > 0 ? status : '-',
    `${Number(bytes)}B`,
    `${Math.max(0, Number(duration))}ms`,
    ...(server.includes(':') ? [`task=${shortenId(parseServerName(server).taskId)}`] : []),
    ...(server === WAITING_ROOM ? ['(held)'] : []),
    ...(TERMINATION_REASONS.has(terminationState) ? [`(${TERMINATION_REASONS.get(terminationState) ?? ''})`] : []),
  ].join(' ');
  return { serviceId, at: Number(at), text };
}

/** Bytes outside printable ASCII are percent-encoded. */
function decodePrintable(hexDigits = '', maxBytes: number): string {
  const bytes = Buffer.from(hexDigits, 'hex');
  const escape = (byte: string): string => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
  return bytes.toString('latin1', 0, maxBytes).replace(/[^!-~]/g, escape) + (bytes.length > maxBytes ? '...' : '');
}

/**
 * Removes the query and the values of path parameters. Java servers put the session id there, as in
 * "/cart;jsessionid=1A2B".
 */
const stripParameters = (path: string): string => path.replace(/[?#].*/, '').replace(/;[^/]*/g, ';...');
