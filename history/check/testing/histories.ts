/** Builds small histories of one site, for the tests of the checker. All arguments give times in seconds. */
import type { ContainerRun, Fault, SiteResponse } from '../../backend.js';
import { decodeHistory, encodeHistory } from '../../history.js';
import type { CallRecord, CommandRecord, FaultRecord, History, StatusReport, VolumeRisk } from '../../history.js';
import { checkHistory } from '../check.js';
import { isStateless } from '../facts.js';

export const SITE = { name: 'blog.shop.test', stack: 'shop', key: 'blog', address: { hostname: 'blog.shop.test' } };
export const SECONDS = 400;

export const command = (at: number, line: string, output = '', more: Partial<CommandRecord> = {}): CommandRecord => ({
  ...{ host: 'h1', args: line.split(' '), answer: 'y', outcome: 'ok', start: at * 1000, end: (at + 5) * 1000 },
  lines: output.split('\n').map((text) => ({ at: at * 1000, text })),
  ...more,
});

export const deployFile = (file: object): CommandRecord =>
  command(5, 'stack deploy shop', '', { stackFile: JSON.stringify(file) });

export const database = (id: string, directory: string, from: number, to?: number, host = 'h1'): ContainerRun => ({
  ...{ id, host, service: 'shop_db', image: 'postgres', command: [], start: from * 1000 },
  ...(to !== undefined && { end: to * 1000 }),
  env: { POSTGRES_PASSWORD: '', PGDATA: '/data', NEEDED_BY: 'blog' },
  mounts: [{ source: directory.replace(/.*\//, ''), target: '/data', isReadOnly: false, directory }],
});

/** Returns the same container with a program that the swarm does not know. */
export const withSqlite = (run: ContainerRun, env: Record<string, string> = {}): ContainerRun => ({
  ...run,
  env: { DATA_DIR: '/data', NEEDED_BY: 'blog', ...env },
});

export const fault = (type: Fault['type'], from: number, to: number, host = 'h1'): FaultRecord => ({
  ...{ type, host, choice: 0 },
  ...{ start: from * 1000, end: to * 1000 },
});

export const report = (at: number, ...rules: string[]): StatusReport => ({
  ...{ at: at * 1000, isBusy: false, risks: [] },
  problems: rules.map((rule) => ({ rule, labels: {} })),
});

export const reportRisk = (at: number, protection: VolumeRisk['protection'], savedUntil?: number): StatusReport => ({
  ...report(at),
  risks: [{ volume: 'shop_db1', protection, savedUntil: savedUntil && savedUntil * 1000 }],
});

/** Returns the numbers from `from` to just before `to`. Each second adds its own number. */
export const range = (from: number, to: number): bigint => (1n << BigInt(to)) - (1n << BigInt(from));

export interface Behavior {
  /** Replaces the answers of a second. If it has numbers, that second has only a read. */
  readonly answer?: (second: number) => SiteResponse | undefined;
  /** The id of the server that answers. Default: the newest that runs. */
  readonly pickServer?: (second: number) => string | undefined;
  /** By the ids of servers: the numbers that each finds in its directory at its first answer. */
  readonly contents?: Readonly<Record<string, bigint>>;
}

/** Each second, a server adds a number and reads those of its directory. */
function listCalls(servers: readonly ContainerRun[], { answer, pickServer, contents = {} }: Behavior): CallRecord[] {
  const directories = new Map<string | undefined, bigint>();
  const unread = new Map(Object.entries(contents));
  return Array.from({ length: SECONDS + 1 }, (_, second): CallRecord[] => {
    const at = second * 1000;
    const id =
      pickServer?.(second) ?? servers.findLast(({ start, end = Infinity }) => start <= at && at < end)?.id ?? '';
    const [directory, other] = [servers.find((each) => each.id === id)?.mounts[0]?.directory, answer?.(second)];
    const numbers = (unread.get(id) ?? directories.get(directory) ?? 0n) | (other ? 0n : range(second, second + 1));
    unread.delete(id);
    directories.set(directory, numbers);
    const call = { ...(other ?? { outcome: 'ok', status: 200, server: id }), site: SITE.name, host: 'h1' } as const;
    const add = { ...call, request: { type: 'add', number: second }, start: at, end: at + 10 } as const;
    return [
      ...(other?.numbers === undefined ? [add] : []),
      { ...call, request: { type: 'read' }, start: at + 500, end: at + 510, ...(!other && { numbers }) },
    ];
  }).flat();
}

/** Returns the rules that the history breaks. It begins with a deploy, and has a site in front of `parts.runs`, unless those have a stateless one. */
export function judge(parts: Partial<History>, behavior: Behavior = {}): string[] {
  const servers = parts.runs ?? [database('a', 'h1:volume/db1', 0)];
  const front = { ...database('web', '', 0), service: 'shop_blog', env: { SITE: 'blog' }, mounts: [] };
  const history: History = {
    ...{ start: 0, hosts: ['h1', 'h2'], managers: ['h1'], sites: [SITE] },
    ...{ edits: [], faults: [], absences: [], reports: [] },
    calls: listCalls(
      servers.filter(({ mounts }) => mounts.length > 0),
      behavior,
    ),
    recovery: { start: (SECONDS - 10) * 1000, end: SECONDS * 1000 },
    ...parts,
    runs: servers.some(isStateless) ? servers : [front, ...servers],
    commands: [command(0, 'stack deploy shop'), ...(parts.commands ?? [])],
  };
  return [...new Set(checkHistory(decodeHistory(encodeHistory(history))).map(({ rule }) => rule))];
}

export const failBetween = (from: number, to: number): Behavior => ({
  answer: (second) => (second >= from && second < to ? { outcome: 'failed', status: 500 } : undefined),
});
