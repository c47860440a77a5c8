import { existsSync, readdirSync } from 'node:fs';
import { setPriority } from 'node:os';

/**
 * The daemon's nice value. On a busy machine, a delayed manager causes an election, and a delayed agent loses its
 * node's tasks. A high priority costs other programs little, since bulk work is throttled (lib/bulk-throttle.ts).
 */
export const DAEMON_PRIORITY = -10;
const THREADS_FOLDER = '/proc/self/task';

/**
 * Sets the priority of all threads: on Linux each has its own, and raft's log is written by background threads. Later
 * threads inherit it. Throws if this process lacks the permission.
 */
export function setOwnPriority(priority: number): void {
  const threads = existsSync(THREADS_FOLDER) ? readdirSync(THREADS_FOLDER).map(Number) : [process.pid];
  for (const thread of threads) setPriority(thread, priority);
}
