/** Parses the output of commands of HAProxy's runtime API. Pure. */
import { basename } from 'node:path';
import { isServiceBackend } from './setup.js';

const splitLines = (text: string): string[] => text.split('\n').filter((line) => line !== '');

/**
 * Parses `show proc`. Returns the workers' pids, the newest worker (that with the fewest reloads) first. The headings
 * are ignored: after a failed reload, HAProxy 3.2 lists the worker that accepts new connections among the old workers.
 */
export function parseWorkerPids(text: string): number[] {
  return [...text.matchAll(/^(\d+)\s+worker\s+(\d+)/gm)]
    .sort(([, , a], [, , b]) => Number(a) - Number(b))
    .map(([, pid]) => Number(pid));
}

/** Parses `show info`. Its field `description` contains the digest of the settings file that the worker has loaded. */
export const parseSettingsDigest = (text: string): string | undefined => /^description: (\S+)/im.exec(text)?.[1];

/** Parses `show info`. Returns a version such as "3.2.22", without the suffix of its build. */
export const parseVersion = (text: string): string => /^Version: (\d[\d.]{0,15})/m.exec(text)?.[1] ?? '';

/** Parses `show info`. Returns whether the worker has closed its ports. */
export const parseIsStopping = (text: string): boolean => /^Stopping: 1/m.test(text);

/** Parses `show map FILE`. */
export function parseMap(text: string): Map<string, string> {
  return new Map([...text.matchAll(/^0x\w+ (\S+) (\S+)$/gm)].map(([, key = '', value = '']) => [key, value]));
}

/** Parses `show table NAME`. Returns the open requests of each key, or undefined if there is no such table. */
export function parseStickTable(text: string): Map<string, number> | undefined {
  if (!text.startsWith('# table')) return undefined;
  return new Map([...text.matchAll(/ key=(\S+) .* conn_cur=(\d+)/g)].map(([, key = '', open]) => [key, Number(open)]));
}

/**
 * Parses `show fd`. Returns the connections to servers, each with the server's full name (`path`, as "backend/server")
 * and the proxy's local port.
 */
export function parseServerConnections(text: string): { path: string; ownPort: number }[] {
  return [...text.matchAll(/ lport=(\d+) .*?\bsv=(\S+)/g)].map(([, port, path = '']) => ({
    path,
    ownPort: Number(port),
  }));
}

/** Parses `show ssl crt-list FILE`. Returns pairs of a host and the name of its certificate. */
export function parseCertificateList(text: string): [host: string, name: string][] {
  return [...text.matchAll(/^(\/\S+) (\S+)$/gm)].map(([, path = '', host = '']) => [host, basename(path, '.pem')]);
}

/** The statistics of a service's backend, or of one of its servers, since the counters were cleared. */
export interface StatsRow {
  backend: string;
  /** Undefined in the row of the backend itself, which includes the responses that the proxy has generated. */
  server: string | undefined;
  /** Whether the server is in maintenance mode, and so gets no new requests. */
  isClosed: boolean;
  weight: number;
  /** The number of open requests. */
  open: number;
  /** The number of responses. */
  answers: number;
  /** The number of responses with a status of 500 or higher. */
  errors: number;
  /** The number of requests that got no connection, or no valid response. */
  failures: number;
  /** The mean time until the response's headers arrived, in milliseconds. */
  latency: number;
}

const RESPONSE_COLUMNS = ['1xx', '2xx', '3xx', '4xx', '5xx', 'other'].map((kind) => `hrsp_${kind}`);

/** Parses `show stat`, which is CSV with a header line. Returns only the rows of backends that belong to a service. */
export function parseStats(text: string): StatsRow[] {
  const [header = '', ...lines] = splitLines(text);
  const columns = new Map(header.split(',').map((name, index) => [name, index]));
  return lines.flatMap((line) => {
    const cells = line.split(',');
    const [backend = '', server] = cells;
    if (!isServiceBackend(backend)) return [];
    const getCell = (name: string): string => cells[columns.get(name) ?? -1] ?? '';
    const sum = (...names: string[]): number => names.reduce((total, name) => total + Number(getCell(name)), 0);
    return {
      backend,
      server: server === 'BACKEND' ? undefined : server,
      isClosed: getCell('status').startsWith('MAINT'),
      weight: sum('uweight'),
      open: sum('scur'),
      answers: sum(...RESPONSE_COLUMNS),
      errors: sum('hrsp_5xx'),
      failures: sum('econ', 'eresp'),
      latency: sum('rtime'),
    };
  });
}

/** Returns the error messages in the output of commands that change servers and maps. */
export const parseCommandErrors = (text: string): string[] =>
  splitLines(text).filter((line) => !/^(New server registered|Server deleted)\.$/.test(line));

/** Returns the first error in the output of a start or a reload that has failed. */
export function parseStartFailure(text: string): string | undefined {
  // Skip a harmless warning: when the first HAProxy container starts, there is no old process whose sockets it could
  // take over.
  const lines = splitLines(text).filter((line) => !/the old process|^Success=|^--$|^\[NOTICE\]/.test(line));
  return (lines.find((line) => line.startsWith('[ALERT]')) ?? lines.at(-1))?.replace(/^\[\w+\]\s+\(\d+\) : /, '');
}
