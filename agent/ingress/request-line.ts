/**
 * Defines the report (log message) that HAProxy sends for each logged request, and converts a report to a line of the
 * request log. Pure.
 *
 * The query and the headers never leave HAProxy, except for the host. Text that the client controls is hex-encoded, so
 * it cannot inject a field or a line.
 */
import type { Millis } from '../../lib/clock.js';
import { shortId } from '../../lib/human.js';
import { limits } from '../../lib/limits.js';
import { serverOf } from './setup.js';
import { WAITING_ROOM } from './waiting-room.js';

const [METHOD_BYTES_MAX, HOST_BYTES_MAX, PATH_BYTES_MAX] = [32, 253, limits.request_log_path_bytes_max];
export const REPORT_BYTES_MAX = 2 * (METHOD_BYTES_MAX + HOST_BYTES_MAX + PATH_BYTES_MAX) + 512;

/** Takes one byte more than `maxBytes`, which reveals that the value was truncated. */
const hex = (sample: string, most: number): string => `%[${sample},bytes(0,${most + 1}),hex]`;

/** HAProxy's `log-format`. The frontends in settings-file.ts set the variables. */
export const REPORT_FORMAT = [
  'request %[var(txn.to),field(3,|)] %[date(0,ms)] %ci',
  hex('var(txn.method)', METHOD_BYTES_MAX),
  hex('var(txn.host)', HOST_BYTES_MAX),
  hex('var(txn.path)', PATH_BYTES_MAX),
  '%ST %B %Ta %ts %s',
].join(' ');

const REPORT = /^request (\S+) (\d{13}) ([\da-f.:]+) (\S+) (\S+) (\S+) (-?\d+) (\d+) (-?\d+) ([\w-])[\w-] (\S+)$/;

/** By the first letter of HAProxy's termination state. */
const ENDS = new Map([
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

/** Returns undefined for HAProxy's other messages. */
export function readRequest(report: string): LoggedRequest | undefined {
  const [, serviceId, at, visitor, method, host, path, status, bytes, time, end = '', server = ''] =
    REPORT.exec(report) ?? [];
  if (serviceId === undefined) return undefined;
  const text = [
    visitor,
    printable(method, METHOD_BYTES_MAX),
    printable(host, HOST_BYTES_MAX) + withoutValues(printable(path, PATH_BYTES_MAX)),
    Number(status) > 0 ? status : '-',
    `${Number(bytes)}B`,
    `${Math.max(0, Number(time))}ms`,
    ...(server.includes(':') ? [`task=${shortId(serverOf(server).taskId)}`] : []),
    ...(server === WAITING_ROOM ? ['(held)'] : []),
    ...(ENDS.has(end) ? [`(${ENDS.get(end) ?? ''})`] : []),
  ].join(' ');
  return { serviceId, at: Number(at), text };
}

/** Bytes outside printable ASCII are percent-encoded. */
function printable(hexDigits = '', most: number): string {
  const bytes = Buffer.from(hexDigits, 'hex');
  const escape = (byte: string): string => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
  return bytes.toString('latin1', 0, most).replace(/[^!-~]/g, escape) + (bytes.length > most ? '...' : '');
}

/** Java servers put the session id into the path, as in "/cart;jsessionid=1A2B". */
const withoutValues = (path: string): string => path.replace(/[?#].*/, '').replace(/;[^/]*/g, ';...');
