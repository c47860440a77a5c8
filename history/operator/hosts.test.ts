import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import type { Backend } from '../backend.js';
import { drawPlan } from '../plan.js';
import { removeNode } from './hosts.js';
import { HOME, Operator, type NodeRow } from './operator.js';

const MANAGER: NodeRow = { id: 'n3', host: 'h3', isReady: true, isActive: true, isManager: true };

function createOperator(mayLoseManager: boolean): Operator {
  const backend: Pick<Backend, 'clock' | 'run'> = { clock: new SimClock(), run: () => Promise.resolve('failed') };
  return new Operator(backend as Backend, { ...drawPlan(1), mayLoseManager }, () => undefined);
}

async function isForced(operator: Operator, row: NodeRow, others: NodeRow[] = []): Promise<boolean | undefined> {
  await removeNode(operator, row, [row, ...others], '--force');
  return operator.commands.at(-1)?.args.includes('--force');
}

test('history operator: no manager is removed by force before the loss of another, also if it is down', async () => {
  assert.equal(await isForced(createOperator(true), MANAGER), false);
  assert.equal(await isForced(createOperator(true), { ...MANAGER, isReady: false }), false);
});

test('history operator: all other removals keep their --force', async () => {
  assert.equal(await isForced(createOperator(false), MANAGER), true);
  const operator = createOperator(true);
  assert.equal(await isForced(operator, { ...MANAGER, isManager: false }), true);
  assert.equal(await isForced(operator, { ...MANAGER, isReady: false }, [{ ...MANAGER, id: 'n3x1' }]), true);
  operator.lostHosts.add('h2');
  assert.equal(await isForced(operator, MANAGER), true);
});

test('history operator: the node of their own host is never removed, but an earlier node of that host is', async () => {
  const home = { ...MANAGER, id: 'n1', host: HOME, isReady: false };
  assert.equal(await isForced(createOperator(false), home), undefined);
  assert.equal(await isForced(createOperator(false), { ...home, id: 'n0', isManager: false }, [home]), true);
});
