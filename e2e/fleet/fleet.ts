import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { DAEMON_FLAGS } from '../../host/daemon-flags.js';
import { must } from '../../lib/assert.js';
import type { Lab } from '../lab/lab.js';
import { hear } from '../lab/patience.js';
import { CHECKOUT } from '../lab/programs.js';
import { until } from '../lab/run.js';
import type { FleetAnswers, FleetOrder } from './orders.js';

export type Fleet = <Order extends FleetOrder>(order: Order) => Promise<FleetAnswers[Order]>;

/**
 * Starts one process on `host`, in which simulated workers with these names begin to join the manager on h1.
 * `nodeFlags`: further flags of Node.js. `checkout`: whose simulated workers, and so whose agent's code, it runs.
 */
export async function launchFleet(
  lab: Lab,
  host: string,
  names: readonly string[],
  nodeFlags: readonly string[] = [],
  checkout = CHECKOUT,
): Promise<Fleet> {
  const token = (await lab.swarm('h1', ['join-token', '-q', 'worker'])).trim();
  const program = [process.execPath, ...DAEMON_FLAGS, ...nodeFlags, join(checkout, 'dist/e2e/fleet/agents-main.js')];
  const child = lab.start(host, [...program, lab.address('h1'), token, lab.address(host), ...names]);
  child.stderr?.pipe(process.stderr, { end: false });
  child.stdin?.on('error', () => undefined); // the missing answer reports that it has ended
  const answers = createInterface({ input: must(child.stdout, 'its output') })[Symbol.asyncIterator]();
  return async <Order extends FleetOrder>(order: Order) => {
    child.stdin?.write(`${order}\n`);
    const answer = await answers.next();
    if (answer.done) throw new Error(`the simulated nodes on ${host} have ended`);
    return JSON.parse(answer.value) as FleetAnswers[Order];
  };
}

/** Like `launchFleet`, but resolves when all have joined. */
export async function startFleet(lab: Lab, host: string, names: readonly string[]): Promise<Fleet> {
  const fleet = await launchFleet(lab, host, names);
  await until('all simulated nodes have a session', async () => {
    const sessions = Object.values((await fleet('count')).sessionsAt);
    return sessions.reduce((sum, each) => sum + each, 0) === names.length;
  });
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
