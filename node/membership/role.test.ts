import test from 'node:test';
import assert from 'node:assert/strict';
import type { NodeRole } from '../../proto/types.js';
import { decideRoleStep, type NodeRoleState, type RoleStep } from './role.js';

const resting: NodeRoleState = {
  desiredRole: 'worker',
  certificateRole: 'worker',
  storedRole: 'worker',
  hasLog: false,
  manager: 'none',
  mustRecheckRole: false,
};
const manager: NodeRoleState = {
  desiredRole: 'manager',
  certificateRole: 'manager',
  storedRole: 'manager',
  hasLog: true,
  manager: 'running',
  mustRecheckRole: false,
};

/** Returns the facts after `step` has succeeded. `desired`: the role that the cluster certifies. */
function after(step: RoleStep, facts: NodeRoleState, desired: NodeRole): NodeRoleState {
  switch (step) {
    case 'rest':
      return facts;
    case 'renew':
      return { ...facts, certificateRole: desired, mustRecheckRole: false };
    case 'appoint':
      return { ...facts, storedRole: 'manager' };
    case 'open':
      return { ...facts, hasLog: true, manager: 'running' };
    case 'suspend':
      return { ...facts, manager: 'none' };
    case 'retire': {
      const expelled = facts.manager === 'expelled';
      const told = expelled ? undefined : facts.desiredRole; // what the managers sent before no longer counts
      return {
        ...facts,
        storedRole: 'worker',
        manager: 'none',
        desiredRole: told,
        mustRecheckRole: facts.mustRecheckRole || expelled,
      };
    }
    case 'wipe':
      return { ...facts, hasLog: false };
  }
}

/** Returns the steps from `facts` until nothing remains to be done. */
function steps(facts: NodeRoleState, desired: NodeRole): { taken: RoleStep[]; end: NodeRoleState } {
  const taken: RoleStep[] = [];
  let now = facts;
  for (let step = decideRoleStep(now); step !== 'rest'; step = decideRoleStep(now)) {
    assert.ok(taken.length < 20, `no end: ${taken.join()}`);
    taken.push(step);
    now = after(step, now, desired);
  }
  return { taken, end: now };
}

/** Returns the facts after the daemon was killed: only those on disk remain. */
const restarted = ({ certificateRole: certified, storedRole: recorded, hasLog }: NodeRoleState): NodeRoleState => ({
  certificateRole: certified,
  storedRole: recorded,
  hasLog,
  desiredRole: undefined,
  manager: 'none',
  mustRecheckRole: false,
});

test('role: the managers make a worker a manager, and a manager a worker', () => {
  assert.deepEqual(steps({ ...resting, desiredRole: 'manager' }, 'manager').taken, ['renew', 'appoint', 'open']);
  assert.deepEqual(steps({ ...manager, desiredRole: 'worker' }, 'worker').taken, ['renew', 'retire', 'wipe']);
});

test('role: a manager that cannot continue is closed and reopened, but not if it was demoted in the meantime', () => {
  const halted: NodeRoleState = { ...manager, manager: 'halted' };
  assert.deepEqual(steps(halted, 'manager').taken, ['suspend', 'open']);
  assert.deepEqual(steps({ ...halted, desiredRole: 'worker' }, 'worker').taken, ['suspend', 'renew', 'retire', 'wipe']);
});

test('role: an expelled manager removes its log before it requests its role', () => {
  const expelled: NodeRoleState = { ...manager, manager: 'expelled' };
  assert.deepEqual(steps(expelled, 'manager').taken, ['retire', 'wipe', 'renew', 'appoint', 'open']);
  assert.deepEqual(steps(expelled, 'worker').taken, ['retire', 'wipe', 'renew']);
});

test('role: a role that changed at a regular renewal is followed without a message from the managers', () => {
  assert.deepEqual(steps({ ...resting, desiredRole: undefined, certificateRole: 'manager' }, 'manager').taken, [
    'appoint',
    'open',
  ]);
  assert.deepEqual(steps({ ...manager, desiredRole: undefined, certificateRole: 'worker' }, 'worker').taken, [
    'retire',
    'wipe',
  ]);
});

test('role: a restarted manager continues with its log before any manager contacts it', () => {
  assert.deepEqual(steps(restarted(manager), 'manager').taken, ['open']);
});

test('role: if the daemon is killed after any step, the next start completes the change', () => {
  const changes: [string, NodeRoleState, NodeRole][] = [
    ['promoted', { ...resting, desiredRole: 'manager' }, 'manager'],
    ['demoted', { ...manager, desiredRole: 'worker' }, 'worker'],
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
      const { end } = steps({ ...alone.end, desiredRole: desired }, desired);
      const expected = desired === 'manager' ? manager : resting;
      assert.deepEqual(end, expected, `${what}, killed after ${taken.slice(0, killedAfter).join() || 'nothing'}`);
    }
  }
});

test('role: a manager is never opened with the log of an ended term', () => {
  // For all facts, a raft folder beside "worker" is removed before a manager may open.
  for (const told of [undefined, 'worker', 'manager'] as const) {
    for (const doubted of [false, true]) {
      const facts: NodeRoleState = {
        desiredRole: told,
        certificateRole: 'manager',
        storedRole: 'worker',
        hasLog: true,
        manager: 'none',
        mustRecheckRole: doubted,
      };
      assert.equal(decideRoleStep(facts), 'wipe');
      assert.notEqual(decideRoleStep({ ...facts, hasLog: false }), 'open');
    }
  }
});
