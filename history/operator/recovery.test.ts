import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock, sleep } from '../../lib/clock.js';
import type { Backend, ContainerRun } from '../backend.js';
import { drawPlan } from '../plan.js';
import { Operator } from './operator.js';
import { recover } from './recovery.js';

const GOOD: ContainerRun = {
  id: 'c1',
  host: 'h1',
  service: 'shop_blog',
  image: '',
  command: [],
  env: {},
  mounts: [],
  start: 0,
};
const BROKEN: ContainerRun = { ...GOOD, env: { DEFECT: 'exit-later' } };

/** The sites look steady, the file has no defect, and `status` has no advice. */
function createOperator(clock: SimClock, runs: ContainerRun[], outcome: 'ok' | 'unknown', status = ''): Operator {
  const backend: Pick<Backend, 'clock' | 'run' | 'listRuns'> = {
    clock,
    run: ({ args, onOutput }) => {
      if (args[0] === 'status') onOutput(status);
      return Promise.resolve(outcome);
    },
    listRuns: () => Promise.resolve(runs),
  };
  const operator = new Operator(backend as Backend, drawPlan(1), () => undefined);
  operator.waitUntilSteady = () => Promise.resolve(true);
  operator.listNodes = () =>
    Promise.resolve(operator.nodes.map((host) => ({ id: host, host, isReady: true, isActive: true, isManager: true })));
  return operator;
}

async function countDeploys(runs: ContainerRun[], isFileDeployed: boolean): Promise<number> {
  const operator = createOperator(new SimClock(), runs, 'ok');
  let deploys = 0;
  operator.isFileDeployed = isFileDeployed;
  operator.deploy = () => {
    deploys++;
    return operator.run('stack deploy');
  };
  await recover(operator, { sample: () => Promise.resolve(undefined) });
  return deploys;
}

test('history operator: the recovery replaces a broken release that an earlier edit has repaired', async () => {
  assert.equal(await countDeploys([GOOD, BROKEN], false), 1);
});

test('history operator: the recovery neither repeats a successful deploy, nor replaces a good release', async () => {
  assert.equal(await countDeploys([GOOD, BROKEN], true), 0);
  assert.equal(await countDeploys([BROKEN, GOOD], false), 0);
});

test('history operator: the recovery lasts until the managers have finished an interrupted command', async () => {
  const clock = new SimClock();
  const operator = createOperator(clock, [GOOD], 'unknown');
  operator.isFileDeployed = true;
  await operator.run('stack deploy shop');
  const busyUntil = clock.now() + 20_000;
  const sample = () => Promise.resolve({ at: clock.now(), isBusy: clock.now() < busyUntil, problems: [], risks: [] });
  const ended = recover(operator, { sample }).then(() => clock.now());
  await clock.advance(60_000);
  assert.equal(await ended, busyUntil);
});

test('history operator: the recovery deploys once if status says that a detached deploy was rolled back', async () => {
  const countRedeploys = async (flag: string, status: string): Promise<number> => {
    const clock = new SimClock();
    const operator = createOperator(clock, [GOOD], 'ok', status);
    await operator.run(`stack deploy ${flag} shop`);
    operator.isFileDeployed = true;
    operator.deploy = () => operator.run('stack deploy shop');
    operator.waitUntilSteady = (wait) => sleep(clock, wait).then(() => false);
    const ended = recover(operator, { sample: () => Promise.resolve(undefined) });
    await clock.advance(3_600_000);
    assert.equal(await ended, false);
    return operator.commands.filter(({ args }) => args[1] === 'deploy').length - 1;
  };
  const rolledBack = '  1 second before, the managers rolled it back (revision 4 of stack shop)';
  assert.equal(await countRedeploys('--detach', rolledBack), 1);
  assert.equal(await countRedeploys('--detach', 'shop_blog fails again and again'), 0);
  assert.equal(await countRedeploys('--prune', rolledBack), 0);
});
