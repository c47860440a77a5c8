/** What the daemons of a lab host have used. */
import { readFileSync } from 'node:fs';
import { processesOf } from '../e2e/lab/cgroups.js';
import type { Lab } from '../e2e/lab/lab.js';
import { processTimes } from '../e2e/lab/processes.js';
import { getErrorMessage } from '../lib/errors.js';

export const TICKS_PER_SECOND = 100; // sysconf(3), _SC_CLK_TCK: the same on every Linux that Node.js supports

const PROGRAMS = {
  swarmd: /\/node\/main\.js/,
  nomad: /^(\S*\/)?nomad\s/, // the agent, and its processes for the logs of each task
  engine: /^(\S*\/)?(dockerd|containerd|containerd-shim\S*)\s/,
} as const;
export type Program = keyof typeof PROGRAMS;

export interface Use {
  /** Clock ticks, and how often a thread gave up its processor, since the program started. */
  ticks: number;
  wakes: number;
  /** Resident memory in bytes. */
  memory: number;
  /** The part of `memory` that no file backs. The rest counts again in each process of the same program. */
  anonymous: number;
}

/** Counts the program with those that it has started: `swarmd` starts most of them through shells that stay. */
export function useOf(lab: Lab, host: string, program: Program): Use {
  const all = [...processesOf(lab.name, host)].flatMap((pid) => read(pid) ?? []);
  const found = all.filter(({ command }) => PROGRAMS[program].test(command));
  // Those of the engine are its containers.
  if (program === 'swarmd') {
    for (const { pid } of found) found.push(...all.filter((each) => each.parent === pid && !found.includes(each)));
  }
  const sum = (key: keyof Use): number => found.reduce((total, each) => total + each[key], 0);
  return { ticks: sum('ticks'), wakes: sum('wakes'), memory: sum('memory'), anonymous: sum('anonymous') };
}

/** Returns the processes of a host whose command line matches, whoever has started them. */
export const listUses = (lab: Lab, host: string, command: RegExp): (Use & { pid: number })[] =>
  [...processesOf(lab.name, host)].flatMap((pid) => read(pid) ?? []).filter((each) => command.test(each.command));

/** Undefined if the process has ended in the meantime. */
function read(pid: number): (Use & { pid: number; parent: number; command: string }) | undefined {
  try {
    const command = readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    const field = (name: string): number => Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(status)?.[1] ?? 0);
    const times = processTimes(`/proc/${pid}`);
    const use = {
      wakes: field('voluntary_ctxt_switches'),
      memory: field('VmRSS') * 1024,
      anonymous: field('RssAnon') * 1024,
    };
    return times && { pid, parent: times.parent, command, ticks: times.own + times.children, ...use };
  } catch (error) {
    if (/ENOENT|ESRCH/.test(getErrorMessage(error))) return undefined;
    throw error;
  }
}
