/**
 * Divides this process's file descriptors among the kinds of connection. Every connection needs one, and a process that
 * runs out cannot write its state or accept connections from administrators.
 */
import { readFileSync } from 'node:fs';
import { limits } from './limits.js';

/** The usual limit of a shell. It is assumed if the kernel does not report one. */
const DEFAULT_FILE_LIMIT = 1024;

/**
 * For each kind of connection: an absolute limit, and a share of all file descriptors. The lower of the two applies.
 *
 * The kinds up to `readerTaskLogs` (log streams of read-only clients) are open to clients without credentials, and
 * together use at most half of the descriptors. "Strangers" are connections without a valid certificate or sign-in, and
 * "page" is the web UI. `nameConnections` and `nameForwards` belong to the DNS server, and are open to containers.
 */
const CONNECTION_BUDGETS = {
  handshakes: [limits.handshakes_max, 1 / 16],
  strangers: [limits.strangers_max, 1 / 32],
  apiHandshakes: [limits.api_handshakes_max, 1 / 32],
  metrics: [limits.metrics_connections_max, 1 / 64],
  pageStrangers: [limits.page_strangers_max, 1 / 64],
  readOnlyIdle: [limits.read_only_idle_max, 1 / 32],
  /** Each request may need a second descriptor, for its connection to the engine. */
  readOnlyRequests: [limits.read_only_requests_max, 1 / 16],
  /**
   * Each log stream needs three descriptors if the task runs on this host: both ends of the connection between the
   * manager and the node's agent, and a connection to the engine.
   */
  readerTaskLogs: [limits.reader_task_logs_max, 1 / 16],

  nameConnections: [limits.name_connections_max, 1 / 64],
  nameForwards: [limits.name_forwards_max, 1 / 16],

  nodes: [limits.connections_max, 1 / 2],
  administrators: [limits.admin_connections_max, 1 / 4],
  pageTabs: [limits.page_tabs_max, 1 / 16],
} as const;

let cachedFileLimit: number | undefined;

/** Returns how many connections of this kind may be open at once. `files` is the process's limit of open files. */
export function getConnectionLimit(
  kind: keyof typeof CONNECTION_BUDGETS,
  files = (cachedFileLimit ??= readOpenFileLimit()),
): number {
  const [limit, share] = CONNECTION_BUDGETS[kind];
  return Math.max(1, Math.min(limit, Math.floor(files * share)));
}

/** Returns the soft limit in the text of /proc/self/limits. Node.js raises it to the hard limit when it starts. */
export function parseOpenFileLimit(table: string): number {
  const soft = /^Max open files +(\d+|unlimited) /m.exec(table)?.[1];
  return soft === 'unlimited' ? Infinity : Number(soft ?? DEFAULT_FILE_LIMIT);
}

function readOpenFileLimit(): number {
  try {
    return parseOpenFileLimit(readFileSync('/proc/self/limits', 'utf8'));
  } catch {
    return DEFAULT_FILE_LIMIT; // not Linux
  }
}
