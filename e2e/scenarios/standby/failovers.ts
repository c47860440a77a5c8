/** The ways in which a standby takes over. */
import assert from 'node:assert/strict';
import { millisToNanos, MINUTE } from '../../../lib/clock.js';
import { unary } from '../../../proto/rpc/client.js';
import { withControl } from '../../fleet/large-cluster.js';
import { until } from '../../lab/run.js';
import type { Bank } from './bank.js';

/** Takes the primary's host away, and returns how to bring it back. */
export type Strike = (bank: Bank, host: string) => Promise<() => Promise<unknown>>;

/** The call of `swarm node reboot`, since these hosts have no sshd. */
export const planReboot = ({ cluster }: Bank, ref: string, action: 'begin' | 'cancel'): Promise<unknown> =>
  withControl(cluster.lab, (control) =>
    unary(control, 'PlanReboot', { ref, action, time: millisToNanos(15 * MINUTE) }),
  );

export const STRIKES = {
  'a command': async ({ cluster }) => {
    await cluster.swarm('volume', 'move', 'shop_db');
    return () => Promise.resolve();
  },
  'a cut link': async ({ cluster: { lab } }, host) => {
    await lab.cut(host);
    return () => lab.heal(host);
  },
  'a frozen daemon': async ({ cluster: { lab } }, host) => {
    await lab.signal(host, 'swarmd', 'SIGSTOP');
    return () => lab.signal(host, 'swarmd', 'SIGCONT');
  },
  'a power loss': async (bank, host) => {
    await bank.cluster.lab.powerOff(host);
    return () => bank.boot(host);
  },
  'a drain': async ({ cluster }, host) => {
    await cluster.swarm('node', 'update', '--availability', 'drain', '--wait', host);
    return () => cluster.swarm('node', 'update', '--availability', 'active', host);
  },
  'a planned reboot': async (bank, host) => {
    const { cluster } = bank;
    await planReboot(bank, host, 'begin');
    await cluster.until(`${host} may reboot`, () => cluster.node(host).reboot?.state === 'prepared');
    assert.equal(await bank.serves(host), false);
    await cluster.lab.powerOff(host);
    return () => bank.boot(host).then(() => planReboot(bank, host, 'cancel'));
  },
} satisfies Record<string, Strike>;

/** Returns the longest time for which the client on h1 could not write, in milliseconds. */
export async function failOver(bank: Bank, strike: Strike): Promise<number> {
  const { primary, standby } = await bank.isProtected();
  const before = bank.confirmed(['h1']).length - 1;
  const undo = await strike(bank, primary);
  await until(`${standby} runs the database`, () => bank.serves(standby), { everyMs: 200 });
  await bank.hasAllRows();
  const times = bank.confirmed(['h1']).slice(before);
  await undo();
  await until('the former primary has stopped', async () => !(await bank.serves(primary)), { everyMs: 200 });
  await bank.confirms(primary);
  await bank.hasAllRows();
  return Math.max(...times.map(({ ms }, at) => ms - (times[at - 1]?.ms ?? ms)));
}
