/** What the daemons of a lab host have used. */
import { readFileSync } from 'node:fs';
import { processesOf } from '../e2e/lab/cgroups.js';
import type { Lab } from '../e2e/lab/lab.js';
import { processTimes } from '../e2e/lab/processes.js';
import { messageOf } from '../lib/errors.js';

export const TICKS_PER_SECOND = 100; // sysconf(3), _SC_CLK_TCK: the same on every Linux that Node.js supports

const PROGRAMS = {
  swarmd: /\/node\/main\.js/,
  engine: /^(\S*\/)?(dockerd|containerd|containerd-shim\S*)\s/,
} as const;
type Program = keyof typeof PROGRAMS;

export interface Use {
  /** Clock ticks, and how often a thread gave up its processor, since the program started. */
  ticks: number;
  wakes: number;
  /** Resident memory in bytes. */
  memory: number;
}

export function useOf(lab: Lab, host: string, program: Program): Use {
  const use = { ticks: 0, wakes: 0, memory: 0 };
  for (const pid of processesOf(lab.name, host)) {
    try {
      const command = readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
      const times = PROGRAMS[program].test(command) ? processTimes(`/proc/${pid}`) : undefined;
      if (!times) continue;
      const status = readFileSync(`/proc/${pid}/status`, 'utf8');
      const field = (name: string): number => Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(status)?.[1] ?? 0);
      use.ticks += times.own + times.children;
      use.wakes += field('voluntary_ctxt_switches');
      use.memory += field('VmRSS') * 1024;
    } catch (error) {
      if (!/ENOENT|ESRCH/.test(messageOf(error))) throw error; // it ended in the meantime
    }
  }
  return use;
}
