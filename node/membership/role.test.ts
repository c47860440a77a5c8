import test from 'node:test';
import assert from 'node:assert/strict';
import type { NodeRole } from '../../proto/types.js';
import { nextStep, type RoleFacts, type RoleStep } from './role.js';

const resting: RoleFacts = {
  told: 'worker',
  certified: 'worker',
  recorded: 'worker',
  hasLog: false,
  manager: 'none',
  doubted: false,
};
const manager: RoleFacts = {
  told: 'manager',
  certified: 'manager',
  recorded: 'manager',
  hasLog: true,
  manager: 'running',
  doubted: false,
};

/** Returns the facts after `step` has succeeded. `desired`: the role that the cluster certifies. */
function after(step: RoleStep, facts: RoleFacts, desired: NodeRole): RoleFacts {
  switch (step) {
    case 'rest':
      return facts;
    case 'renew':
      return { ...facts, certified: desired, doubted: false };
    case 'appoint':
      return { ...facts, recorded: 'manager' };
    case 'open':
      return { ...facts, hasLog: true, manager: 'running' };
    case 'suspend':
      return { ...facts, manager: 'none' };
    case 'retire': {
      const expelled = facts.manager === 'expelled';
      const told = expelled ? undefined : facts.told; // what the managers sent before no longer counts
      return { ...facts, recorded: 'worker', manager: 'none', told, doubted: facts.doubted || expelled };
    }
    case 'wipe':
      return { ...facts, hasLog: false };
  }
}

/** Returns the steps from `facts` until nothing remains to be done. */
function steps(facts: RoleFacts, desired: NodeRole): { taken: RoleStep[]; end: RoleFacts } {
  const taken: RoleStep[] = [];
  let now = facts;
  for (let step = nextStep(now); step !== 'rest'; step = nextStep(now)) {
    assert.ok(taken.length < 20, `no end: ${taken.join()}`);
    taken.push(step);
    now = after(step, now, desired);
  }
  return { taken, end: now };
}

/** Returns the facts after the daemon was killed: only those on disk remain. */
const restarted = ({ certified, recorded, hasLog }: RoleFacts): RoleFacts => ({
  certified,
  recorded,
  hasLog,
  told: undefined,
  manager: 'none',
  doubted: false,
});

test('role: the managers make a worker a manager, and a manager a worker', () => {
  assert.deepEqual(steps({ ...resting, told: 'manager' }, 'manager').taken, ['renew', 'appoint', 'open']);
  assert.deepEqual(steps({ ...manager, told: 'worker' }, 'worker').taken, ['renew', 'retire', 'wipe']);
});

test('role: a manager that cannot continue is closed and reopened, but not if it was demoted in the meantime', () => {
  const halted: RoleFacts = { ...manager, manager: 'halted' };
  assert.deepEqual(steps(halted, 'manager').taken, ['suspend', 'open']);
  assert.deepEqual(steps({ ...halted, told: 'worker' }, 'worker').taken, ['suspend', 'renew', 'retire', 'wipe']);
});

test('role: an expelled manager removes its log before it requests its role', () => {
  const expelled: RoleFacts = { ...manager, manager: 'expelled' };
  assert.deepEqual(steps(expelled, 'manager').taken, ['retire', 'wipe', 'renew', 'appoint', 'open']);
  assert.deepEqual(steps(expelled, 'worker').taken, ['retire', 'wipe', 'renew']);
});

test('role: a role that changed at a regular renewal is followed without a message from the managers', () => {
  assert.deepEqual(steps({ ...resting, told: undefined, certified: 'manager' }, 'manager').taken, ['appoint', 'open']);
  assert.deepEqual(steps({ ...manager, told: undefined, certified: 'worker' }, 'worker').taken, ['retire', 'wipe']);
});

test('role: a restarted manager continues with its log before any manager contacts it', () => {
  assert.deepEqual(steps(restarted(manager), 'manager').taken, ['open']);
});

test('role: if the daemon is killed after any step, the next start completes the change', () => {
  const changes: [string, RoleFacts, NodeRole][] = [
    ['promoted', { ...resting, told: 'manager' }, 'manager'],
    ['demoted', { ...manager, told: 'worker' }, 'worker'],
    ['expelled, still wanted', { ...manager, manager: 'expelled' }, 'manager'],
    ['expelled and demoted', { ...manager, manager: 'expelled' }, 'worker'],
  ];
  for (const [what, start, desired] of changes) {
    const { taken } = steps(start, desired);
    for (let killedAfter = 0; killedAfter <= taken.length; killedAfter++) {
      let now = start;
      for (const step of taken.slice(0, killedAfter)) now = after(step, now, desired);
      // At first, no manager contacts the node. Then one does.
      const alone = steps(restarted(now), desired);
      const { end } = steps({ ...alone.end, told: desired }, desired);
      const expected = desired === 'manager' ? manager : resting;
      assert.deepEqual(end, expected, `${what}, killed after ${taken.slice(0, killedAfter).join() || 'nothing'}`);
    }
  }
});

test('role: a manager is never opened with the log of an ended term', () => {
  // For all facts, a raft folder beside "worker" is removed before a manager may open.
  for (const told of [undefined, 'worker', 'manager'] as const) {
    for (const doubted of [false, true]) {
      const facts: RoleFacts = {
        told,
        certified: 'manager',
        recorded: 'worker',
        hasLog: true,
        manager: 'none',
        doubted,
      };
      assert.equal(nextStep(facts), 'wipe');
      assert.notEqual(nextStep({ ...facts, hasLog: false }), 'open');
    }
  }
});
