/** The real managers of a fleet. */
import { readFileSync } from 'node:fs';
import { must } from '../../lib/assert.js';
import { trySystemCall } from '../../lib/system-errors.js';
import { processesOf } from '../lab/cgroups.js';
import type { Lab } from '../lab/lab.js';

/** Simulated nodes cannot encrypt, so by default they would get no tasks in overlay networks. */
export const WITHOUT_TUNNELS = ['--encryption', 'on'];

export const MANAGERS = ['h1', 'h2', 'h3'];

/** Makes drained managers of the running daemons. h1 leads. */
export async function formManagers(lab: Lab): Promise<void> {
  await lab.swarm('h1', ['init', '--advertise-addr', lab.address('h1'), '--availability', 'drain', ...WITHOUT_TUNNELS]);
  const token = (await lab.swarm('h1', ['join-token', '-q', 'manager'])).trim();
  for (const host of MANAGERS.slice(1))
    await lab.swarm(host, ['join', '--availability', 'drain', '--token', token, `${lab.address('h1')}:2377`]);
}

/** Returns the pid by which this machine knows the host's swarmd. */
export function pidOfSwarmd(lab: Lab, host: string): number {
  const isSwarmd = (pid: number): boolean =>
    trySystemCall(
      () => /^\S*node\0.*\/node\/main\.js/.test(readFileSync(`/proc/${pid}/cmdline`, 'utf8')),
      () => false, // it has ended
    );
  return must([...processesOf(lab.name, host)].find(isSwarmd), `the process of swarmd on ${host}`);
}
