import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { processTimes, TICKS_PER_SECOND } from '../e2e/lab/processes.js';

/** Seconds of processor time that were used since the machine started. */
export interface Stock {
  /** Used by all programs, including other virtual machines on the same hardware. */
  all: number;
  /** Used by this process and all processes below it. */
  ours: number;
  /** Used by one process alone. */
  of: (pid: number) => number;
}

/** Reads the processor time that was used so far. Without `/proc`, all processes seem to rest. */
export function takeStock(): Stock {
  if (!existsSync('/proc/stat')) return { all: 0, ours: 0, of: () => 0 };
  // proc(5): user, nice, system, idle, iowait, irq, softirq, steal
  const [, ...times] = (readFileSync('/proc/stat', 'utf8').split('\n')[0] ?? '').split(/ +/).map(Number);
  const [user = 0, nice = 0, system = 0, , , irq = 0, softirq = 0, steal = 0] = times;
  const all = (user + nice + system + irq + softirq + steal) / TICKS_PER_SECOND;

  const processes = new Map<number, { parent: number; own: number; children: number }>();
  for (const name of readdirSync('/proc')) {
    const found = /^\d+$/.test(name) ? processTimes(`/proc/${name}`) : undefined;
    if (found) processes.set(Number(name), found);
  }
  const isOurs = (pid: number): boolean => {
    for (let at = pid; at > 0; at = processes.get(at)?.parent ?? 0) if (at === process.pid) return true;
    return false;
  };
  let ours = 0;
  for (const [pid, { own, children }] of processes) if (isOurs(pid)) ours += own + children;
  return { all, ours: ours / TICKS_PER_SECOND, of: (pid) => (processes.get(pid)?.own ?? 0) / TICKS_PER_SECOND };
}

/** Files at a time for each core that other programs leave free. */
export interface PerCore {
  always: number;
  /** While the files together are expected to leave processor time unused. */
  most: number;
}

/**
 * Returns the index of the waiting file that may start now, or -1. Each file is given as the cores that it is expected
 * to use. `free`: the cores that other programs leave.
 */
export function nextFile(
  { waiting, running }: Record<'waiting' | 'running', readonly number[]>,
  perCore: PerCore,
  free: number,
): number {
  if (waiting.length > 0 && running.length < Math.max(1, Math.round(perCore.always * free))) return 0;
  if (running.length >= Math.round(perCore.most * free)) return -1;
  const unused = running.reduce((rest, cores) => rest - cores, free);
  return waiting.findIndex((cores) => cores <= unused);
}
