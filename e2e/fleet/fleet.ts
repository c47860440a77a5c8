import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { must } from '../../lib/assert.js';
import type { Lab } from '../lab/lab.js';
import { hear } from '../lab/patience.js';
import { until } from '../lab/run.js';
import type { FleetOrder, FleetState } from './agents-main.js';

export type Fleet = (order: FleetOrder) => Promise<FleetState>;

/** Joins simulated workers with these names to the manager on h1. They run in one process on `host`. */
export async function startFleet(lab: Lab, host: string, names: readonly string[]): Promise<Fleet> {
  const token = (await lab.swarm('h1', ['join-token', '-q', 'worker'])).trim();
  const program = [process.execPath, join(import.meta.dirname, 'agents-main.js')];
  const child = lab.start(host, [...program, lab.address('h1'), token, ...names]);
  child.stderr?.pipe(process.stderr);
  const answers = createInterface({ input: must(child.stdout, 'its output') })[Symbol.asyncIterator]();
  const fleet: Fleet = async (order) => {
    child.stdin?.write(`${order}\n`);
    const answer = await answers.next();
    if (answer.done) throw new Error('the simulated nodes have ended');
    return JSON.parse(answer.value) as FleetState;
  };
  await until('all simulated nodes have a session', async () => (await fleet('count')).sessionsBegun >= names.length);
  return fleet;
}

export function untilRunning(fleet: Fleet, tasks: number): Promise<void> {
  const areRunning = async (): Promise<boolean> => {
    const { running } = await fleet('count');
    hear(() => [`${running} simulated tasks run`]);
    return running >= tasks;
  };
  return until(`${tasks} simulated tasks run`, areRunning, { everyMs: 500 });
}
