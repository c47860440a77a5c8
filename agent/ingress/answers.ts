/** Reads HAProxy's answers to commands. Pure. */
import { basename } from 'node:path';
import { isOfService } from './setup.js';

const linesOf = (text: string): string[] => text.split('\n').filter((line) => line !== '');

/**
 * Reads `show proc`. Returns the pids, that with the fewest reloads first. The headings do not help: after a failed
 * reload, HAProxy 3.2 lists the worker that serves among the old ones.
 */
export function readWorkers(text: string): number[] {
  return [...text.matchAll(/^(\d+)\s+worker\s+(\d+)/gm)]
    .sort(([, , a], [, , b]) => Number(a) - Number(b))
    .map(([, pid]) => Number(pid));
}

/** Reads the description in `show info`. */
export const readDigest = (text: string): string | undefined => /^description: (\S+)/im.exec(text)?.[1];

/** Reads `show info`: whether the worker has closed its ports. */
export const readIsStopping = (text: string): boolean => /^Stopping: 1/m.test(text);

/** Reads `show map FILE`. */
export function readMap(text: string): Map<string, string> {
  return new Map([...text.matchAll(/^0x\w+ (\S+) (\S+)$/gm)].map(([, key = '', value = '']) => [key, value]));
}

/** Reads `show table NAME`. Returns the open requests of each key, or undefined if there is no such table. */
export function readTable(text: string): Map<string, number> | undefined {
  if (!text.startsWith('# table')) return undefined;
  return new Map([...text.matchAll(/ key=(\S+) .* conn_cur=(\d+)/g)].map(([, key = '', open]) => [key, Number(open)]));
}

/** Reads `show fd`. Returns the connections to servers, each with the server's path and the proxy's own port. */
export function readConnections(text: string): { path: string; ownPort: number }[] {
  return [...text.matchAll(/ lport=(\d+) .*?\bsv=(\S+)/g)].map(([, port, path = '']) => ({
    path,
    ownPort: Number(port),
  }));
}

/** Reads `show ssl crt-list FILE`. Returns pairs of a host and the name of its certificate. */
export function readCertificates(text: string): [host: string, name: string][] {
  return [...text.matchAll(/^(\/\S+) (\S+)$/gm)].map(([, path = '', host = '']) => [host, basename(path, '.pem')]);
}

/** The figures of a backend of a service, or of one of its servers, since the counters were cleared. */
export interface Row {
  backend: string;
  /** Undefined: the row is that of the backend, and includes the answers of the proxy itself. */
  server: string | undefined;
  isClosed: boolean;
  weight: number;
  open: number;
  answers: number;
  /** Those of the answers that have a status from 500 on. */
  errors: number;
  /** Requests that got no connection, or no proper answer. */
  failures: number;
  /** Mean milliseconds until the head of an answer. */
  latency: number;
}

const ANSWER_COLUMNS = ['1xx', '2xx', '3xx', '4xx', '5xx', 'other'].map((kind) => `hrsp_${kind}`);

/** Reads `show stat`, which is CSV with a head. */
export function readRows(text: string): Row[] {
  const [head = '', ...lines] = linesOf(text);
  const columns = new Map(head.split(',').map((name, index) => [name, index]));
  return lines.flatMap((line) => {
    const cells = line.split(',');
    const [backend = '', server] = cells;
    if (!isOfService(backend)) return [];
    const cell = (name: string): string => cells[columns.get(name) ?? -1] ?? '';
    const sum = (...names: string[]): number => names.reduce((total, name) => total + Number(cell(name)), 0);
    return {
      backend,
      server: server === 'BACKEND' ? undefined : server,
      isClosed: cell('status').startsWith('MAINT'),
      weight: sum('uweight'),
      open: sum('scur'),
      answers: sum(...ANSWER_COLUMNS),
      errors: sum('hrsp_5xx'),
      failures: sum('econ', 'eresp'),
      latency: sum('rtime'),
    };
  });
}

/** Returns the complaints among the answers to commands that change servers and maps. */
export const readRefusals = (text: string): string[] =>
  linesOf(text).filter((line) => !/^(New server registered|Server deleted)\.$/.test(line));

/** Returns the first reason in the output of a start or a reload that has failed. */
export function readFailure(text: string): string | undefined {
  // A container that starts alone finds no sockets to take over, and continues.
  const lines = linesOf(text).filter((line) => !/the old process|^Success=|^--$|^\[NOTICE\]/.test(line));
  return (lines.find((line) => line.startsWith('[ALERT]')) ?? lines.at(-1))?.replace(/^\[\w+\]\s+\(\d+\) : /, '');
}
