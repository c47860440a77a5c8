import { existsSync, readdirSync } from 'node:fs';
import { setPriority } from 'node:os';

/**
 * Higher priority than other programs (nice(2)). When the machine is busiest, a late manager costs an election, and a
 * late agent costs its node's tasks. The daemon itself needs little processor time.
 */
export const PRIORITY = -10;
const THREADS = '/proc/self/task';

/**
 * On Linux, each thread has a priority of its own, and others than the main one write raft's log. Later threads inherit
 * it. Throws if this process lacks the right.
 */
export function setOwnPriority(priority: number): void {
  const threads = existsSync(THREADS) ? readdirSync(THREADS).map(Number) : [process.pid];
  for (const thread of threads) setPriority(thread, priority);
}
