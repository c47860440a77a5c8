import assert from 'node:assert/strict';
import test from 'node:test';
import { assertForwardTransition, isTerminal, TASK_STATE_ORDER } from '../../model/task/state.js';
import type { TaskState } from '../../proto/types.js';
import type { ContainerDetails } from '../engine/engine.js';
import { NO_PORT_WAIT } from '../ready/port-watch.js';
import { READY } from '../ready/readiness.js';
import { decideRemovalStep, decideNextStep, type ObservedContainer } from './step.js';

const container = (more: Partial<ContainerDetails>): ContainerDetails => ({
  id: 'c1',
  labels: {},
  state: 'created',
  pid: 0,
  hasRestartPolicy: false,
  exitCode: 0,
  endedAt: 0,
  endedWithEngine: false,
  oomKilled: false,
  error: '',
  health: 'none',
  ports: [],
  addresses: [],
  tty: false,
  ...more,
});
const running = container({ state: 'running' });
const exited = (exitCode: number, more: Partial<ContainerDetails> = {}) =>
  container({ state: 'exited', exitCode, ...more });

/** A task without special conditions. */
const plain = {
  note: '',
  awaitsManager: false,
  hasFiles: false,
  isWithdrawn: false,
  isUnready: false,
  awaitsPort: false,
  ports: NO_PORT_WAIT,
  wasHealthy: true,
  readiness: READY,
  err: '',
  reason: undefined,
  lostAddress: undefined,
  pid: 0,
  mayBeRestarted: false,
  isInterrupted: false,
  endedWithEngine: false,
  hasRestartPolicy: false,
  blockingContainer: '',
};

/** state, desired state, container, cause -> step, written as "action" or "state: message: error". */
const table: [TaskState, TaskState, ObservedContainer, string, string][] = [
  ['assigned', 'running', 'unknown', '', 'inspect'],
  ['assigned', 'ready', 'absent', '', 'accepted: accepted: '],
  ['accepted', 'running', 'absent', '', 'preparing: preparing: '],
  ['preparing', 'running', 'absent', '', 'create'],
  ['preparing', 'running', 'absent', 'No such image: x: y', 'rejected: preparing: No such image: x: y'],
  ['preparing', 'running', container({}), '', 'ready: prepared: '],
  ['ready', 'ready', container({}), '', 'wait'],
  ['ready', 'running', container({}), '', 'starting: starting: '],
  ['ready', 'running', 'absent', '', 'create'],
  ['ready', 'ready', 'absent', 'no network', 'rejected: prepared: no network'],
  ['ready', 'ready', exited(1), '', 'starting: starting: '],
  ['starting', 'running', container({}), '', 'start'],
  [
    'starting',
    'running',
    container({}),
    'starting container failed: x',
    'failed: starting: starting container failed: x',
  ],
  ['starting', 'running', running, '', 'running: started: '],
  ['starting', 'running', container({ state: 'running', health: 'starting' }), '', 'wait'],
  ['starting', 'running', container({ state: 'running', health: 'healthy' }), '', 'running: started: '],
  ['starting', 'running', container({ state: 'running', health: 'unhealthy' }), '', 'withdraw'],
  ['starting', 'running', 'absent', '', 'failed: started: dockerexec: container destroyed'],
  ['running', 'running', running, '', 'wait'],
  ['running', 'running', container({ state: 'running', health: 'starting' }), '', 'wait'],
  ['running', 'running', container({ state: 'running', health: 'unhealthy' }), '', 'withdraw'],
  ['running', 'running', exited(0), '', 'complete: finished: '],
  [
    'running',
    'running',
    exited(0),
    'dockerexec: unhealthy container',
    'failed: started: dockerexec: unhealthy container',
  ],
  [
    'running',
    'running',
    exited(143),
    'dockerexec: unhealthy container',
    'failed: started: task: non-zero exit (143): dockerexec: unhealthy container',
  ],
  ['running', 'running', exited(3), '', 'failed: started: task: non-zero exit (3)'],
  [
    'running',
    'running',
    exited(137, { oomKilled: true }),
    '',
    'failed: started: task: non-zero exit (137): out of memory',
  ],
  [
    'running',
    'running',
    exited(128, { error: 'no network' }),
    '',
    'failed: started: task: non-zero exit (128): no network',
  ],
  ['running', 'running', 'absent', '', 'failed: started: dockerexec: container destroyed'],
  ['running', 'shutdown', running, '', 'stop'],
  ['running', 'shutdown', exited(143), '', 'shutdown: shutdown: '],
  ['running', 'remove', running, '', 'stop'],
  ['preparing', 'shutdown', 'absent', '', 'shutdown: shutdown: '],
  ['ready', 'shutdown', container({}), '', 'shutdown: shutdown: '],
  ['failed', 'running', running, '', 'stop'],
  ['failed', 'shutdown', exited(1), '', 'wait'],
  ['shutdown', 'shutdown', 'absent', '', 'wait'],
];

for (const [state, desired, observed, cause, expected] of table) {
  const shown = typeof observed === 'string' ? observed : `${observed.state}/${observed.health}/${observed.exitCode}`;
  test(`step: ${state} wanted ${desired}, container ${shown}${cause && `, ${cause}`} -> ${expected}`, () => {
    const step = decideNextStep({ state, desired, container: observed, cause, ...plain });
    const told =
      step.do === 'report'
        ? `${step.state}: ${step.message}: ${step.err}`
        : step.do === 'stop' && step.cause !== ''
          ? `stop because ${step.cause}`
          : step.do;
    assert.equal(told, expected);
  });
}

test('step: reported states never go back, and an ended task reports nothing more', () => {
  const states = Object.keys(TASK_STATE_ORDER) as TaskState[];
  const observed: ObservedContainer[] = ['unknown', 'absent', container({}), running, exited(0), exited(1)];
  for (const state of states) {
    for (const desired of states) {
      for (const seen of observed) {
        for (const cause of ['', 'x']) {
          const step = decideNextStep({ state, desired, container: seen, cause, ...plain });
          if (step.do !== 'report') continue;
          assertForwardTransition(state, step.state);
          assert.ok(!isTerminal(state), state);
          assert.notEqual(step.state, state);
        }
      }
    }
  }
});

test('removal: inspect, stop, remove, done', () => {
  const steps = (['unknown', running, exited(0), container({}), 'absent'] as ObservedContainer[]).map(
    (c) => decideRemovalStep(c, false).do,
  );
  assert.deepEqual(steps, ['inspect', 'stop', 'remove', 'remove', 'done']);
});

test('step: waits for data from a manager, unless the container already exists', () => {
  const view = { ...plain, state: 'preparing', desired: 'running', cause: '', awaitsManager: true } as const;
  assert.equal(decideNextStep({ ...view, container: 'absent' }).do, 'wait');
  assert.equal(decideNextStep({ ...view, container: container({}) }).do, 'report');
  assert.equal(decideNextStep({ ...view, container: 'absent', desired: 'shutdown' }).do, 'report');
});

test("step: an ended task's files are removed once its container has ended; a removed task's, after its container", () => {
  const view = { ...plain, desired: 'running', cause: '', hasFiles: true } as const;
  assert.equal(decideNextStep({ ...view, state: 'failed', container: running }).do, 'stop');
  assert.equal(decideNextStep({ ...view, state: 'failed', container: exited(1) }).do, 'release');
  assert.equal(decideNextStep({ ...view, state: 'rejected', container: 'absent' }).do, 'release');
  assert.equal(decideNextStep({ ...view, state: 'running', container: running }).do, 'wait');
  assert.equal(decideRemovalStep(exited(0), true).do, 'remove');
  assert.equal(decideRemovalStep('absent', true).do, 'release');
});

test('step: an unhealthy container is withdrawn before it is stopped', () => {
  const unwell = container({ state: 'running', health: 'unhealthy' });
  const view = { ...plain, state: 'running', desired: 'running', cause: '', container: unwell } as const;
  assert.deepEqual(decideNextStep(view), {
    do: 'withdraw',
    err: 'dockerexec: unhealthy container',
    reason_code: 'unhealthy',
  });
  assert.equal(decideNextStep({ ...view, isWithdrawn: true }).do, 'stop');
  const failedCheck = { exitCode: 1, output: '' };
  const err = 'dockerexec: unhealthy container: its health check ended with 1';
  assert.deepEqual(decideNextStep({ ...view, container: { ...unwell, failedCheck } }), {
    do: 'withdraw',
    err,
    reason_code: 'unhealthy',
  });
});

test('step: a container that has lost an address is withdrawn, then stopped with the reason', () => {
  const view = { ...plain, desired: 'running', cause: '', container: running, lostAddress: '10.0.1.5' } as const;
  const err = 'its container was disconnected from a network: 10.0.1.5 is gone';
  assert.deepEqual(decideNextStep({ ...view, state: 'running' }), { do: 'withdraw', err });
  assert.deepEqual(decideNextStep({ ...view, state: 'running', isWithdrawn: true }), { do: 'stop', cause: err });
  assert.deepEqual(decideNextStep({ ...view, state: 'starting' }), { do: 'withdraw', err });
  const back = { ...view, state: 'running', isWithdrawn: true, err, lostAddress: undefined } as const;
  assert.deepEqual(decideNextStep(back), { do: 'stop', cause: err }, 'also when somebody has connected it again');
  assert.equal(decideNextStep({ ...view, state: 'running', desired: 'shutdown' }).do, 'stop');
});

test("step: the messages of its container's states contain the note", () => {
  const view = { ...plain, desired: 'running', cause: '', note: ', so' } as const;
  const messages = [
    decideNextStep({ ...view, state: 'preparing', container: container({}) }),
    decideNextStep({ ...view, state: 'starting', container: running }),
  ].map((step) => step.do === 'report' && step.message);
  assert.deepEqual(messages, ['prepared, so', 'started, so']);
});

test("step: a restart from outside is stopped, and so is a container that runs after its task's end", () => {
  const view = { ...plain, state: 'running', desired: 'running', cause: '', pid: 7 } as const;
  const again = container({ state: 'running', pid: 8 });
  assert.equal(decideNextStep({ ...view, container: container({ state: 'running', pid: 7 }) }).do, 'wait');
  assert.equal(decideNextStep({ ...view, container: again }).do, 'withdraw');
  const err = 'its container was started again from outside';
  assert.deepEqual(decideNextStep({ ...view, container: again, isWithdrawn: true, err }), { do: 'stop', cause: err });
  assert.equal(decideNextStep({ ...view, container: again, hasRestartPolicy: true }).do, 'forbid-restart');
  assert.equal(
    decideNextStep({ ...view, state: 'failed', container: exited(1), hasRestartPolicy: true }).do,
    'forbid-restart',
  );
});

test('step: a container that someone has stopped may return: it is withdrawn, but its end is not reported yet', () => {
  const view = { ...plain, state: 'running', desired: 'running', cause: '', mayBeRestarted: true } as const;
  assert.equal(decideNextStep({ ...view, container: exited(143) }).do, 'withdraw');
  assert.equal(decideNextStep({ ...view, container: exited(143), isWithdrawn: true }).do, 'await-return');
  const stopped = { ...view, container: exited(143), cause: 'x', isWithdrawn: true };
  assert.equal(decideNextStep(stopped).do, 'await-return', 'somebody else has stopped it as well');
  assert.equal(decideNextStep({ ...stopped, mayBeRestarted: false }).do, 'report', 'it was us alone');
  assert.equal(decideNextStep({ ...view, container: exited(143), desired: 'shutdown' }).do, 'await-return');
  const back = { ...view, container: running, isWithdrawn: true, err: 'any text', reason: 'container_ended' } as const;
  assert.deepEqual(decideNextStep(back), { do: 'stop', cause: 'its container was started again from outside' });
});

test('step: a container waits until the container of an ended task no longer blocks it', () => {
  const view = { ...plain, state: 'starting', desired: 'running', cause: '' } as const;
  assert.equal(decideNextStep({ ...view, container: container({}), blockingContainer: 'web.1.old' }).do, 'wait');
  assert.equal(decideNextStep({ ...view, container: container({}) }).do, 'start');
});

test('step: a task that the kernel has killed has the reason out_of_memory', () => {
  const view = { ...plain, state: 'running', desired: 'running', cause: '' } as const;
  const reasonAfter = (exitCode: number): unknown => {
    const step = decideNextStep({ ...view, container: exited(exitCode, { oomKilled: true }) });
    return 'reason_code' in step ? step.reason_code : undefined;
  };
  assert.deepEqual([reasonAfter(137), reasonAfter(0)], ['out_of_memory', undefined]);
});
