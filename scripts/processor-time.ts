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
  /** While the files leave processor time unused. */
  most: number;
}

/** The weight of one measurement against the earlier ones: a moment of work or of rest changes little. */
const WEIGHT = 0.4;
/** The unused cores for which one more file starts. */
const UNUSED = 0.4;
/** The same for a file that replaces one that has ended. Waiting to measure the gap would leave it unused meanwhile. */
const UNUSED_TO_REPLACE = 0.1;

/** Decides how many files run at a time, by how the cores were used in the last seconds. */
export class Room {
  readonly #cores: number;
  readonly #perCore: PerCore;
  /** The cores that other programs use. */
  #others: number | undefined;
  #unused = 0;
  /** How many files ran after the last decision. */
  #running = 0;

  constructor(cores: number, perCore: PerCore) {
    this.#cores = cores;
    this.#perCore = perCore;
  }

  /** Takes a measurement: the cores that all programs have used, and those that the tests have used. */
  note(all: number, ours: number): void {
    const others = Math.min(this.#cores, Math.max(0, all - ours));
    this.#others = this.#others === undefined ? others : this.#others + WEIGHT * (others - this.#others);
    this.#unused += WEIGHT * (this.#cores - all - this.#unused);
  }

  /** Returns whether one more file may start beside those that run. It then gets the unused time. */
  admit(running: number): boolean {
    const needed = running < this.#running ? UNUSED_TO_REPLACE : UNUSED;
    this.#running = running;
    const perCore = this.#unused >= needed ? this.#perCore.most : this.#perCore.always;
    const free = this.#cores - (this.#others ?? this.#cores);
    if (running >= Math.max(1, Math.round(perCore * free))) return false;
    this.#unused = 0;
    this.#running += 1;
    return true;
  }
}
