import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ContainerDetails } from '../engine/engine.js';
import {
  hasRemovablePolicy,
  isUncertain,
  getLastSeenContainer,
  applyWatchEvent,
  mayBeRunning,
  getRemainingRestartWindow,
  createContainerWatch,
  type ContainerWatch,
  type ContainerWatchEvent,
} from './container-watch.js';

/** The date at which containers end. The monotonic clock shows 0 then. */
const END = 1_700_000_000_000;
const RUNNING: ContainerDetails = {
  id: 'c1',
  labels: {},
  state: 'running',
  pid: 7,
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
};

const inspected = (changes: Partial<ContainerDetails> = {}, answeredIn = 0): ContainerWatchEvent => ({
  is: 'inspected',
  container: { ...RUNNING, ...changes },
  answeredIn,
});
const exited = (answeredIn = 0): ContainerWatchEvent => inspected({ state: 'exited', endedAt: END }, answeredIn);
const at = (monotonic: number, now = END + monotonic): ContainerWatchEvent => ({ is: 'time', now, monotonic });
const TERM: ContainerWatchEvent = { is: 'signal', signal: 15 };
const HINT: ContainerWatchEvent = { is: 'hint', exitCode: undefined };
const MISSED: ContainerWatchEvent = { is: 'events-missed' };
const BETWEEN: ContainerWatchEvent = { is: 'between-steps' };
const STOP: ContainerWatchEvent = { is: 'stop-sent' };

/** What is known about a running container after these facts. */
const after = (...facts: ContainerWatchEvent[]): ContainerWatch =>
  [inspected(), ...facts].reduce(applyWatchEvent, createContainerWatch(undefined));

const ENDS: [string, ContainerWatchEvent[], 'may return' | 'has ended for good'][] = [
  ['by itself', [], 'has ended for good'],
  ['after a signal from somebody else', [TERM], 'may return'],
  ['after docker kill', [{ is: 'signal', signal: 9 }], 'has ended for good'],
  ['after our own stop', [STOP, TERM, { is: 'stop-answered', wasRunning: true }], 'has ended for good'],
  ['after a second signal during our own stop', [STOP, TERM, TERM], 'may return'],
  ['after a signal that follows our own stop', [STOP, { is: 'stop-answered', wasRunning: true }, TERM], 'may return'],
  ['just before our own stop', [STOP, { is: 'stop-answered', wasRunning: false }], 'may return'],
  ['while events were missed', [MISSED], 'may return'],
  ['after events were missed and it was seen running', [MISSED, inspected()], 'has ended for good'],
  ['after it was seen running in its grace period', [TERM, MISSED, inspected()], 'may return'],
  ['by itself after it had returned', [TERM, exited(), at(0), inspected()], 'has ended for good'],
];
for (const [how, facts, outcome] of ENDS) {
  test(`a container that ends ${how} ${outcome}`, () => {
    assert.equal(getRemainingRestartWindow(after(...facts, exited(), at(0)), 0), outcome === 'may return' ? 1_000 : 0);
  });
}

test('a container from before the runner started may return, because nobody watched it', () => {
  assert.equal(
    getRemainingRestartWindow([exited(), at(0)].reduce(applyWatchEvent, createContainerWatch('c1')), 0),
    1_000,
  );
});

test('a container that ended with its engine does not return', () => {
  const withEngine = inspected({ state: 'exited', endedAt: END, endedWithEngine: true });
  assert.equal(getRemainingRestartWindow(after(TERM, withEngine, at(0)), 0), 0);
  assert.equal(getRemainingRestartWindow(after(TERM, exited(), at(0), withEngine), 0), 0);
});

test('the time for a return counts from the end, and is longer on a slow engine, up to a limit', () => {
  assert.equal(getRemainingRestartWindow(after(TERM, exited(), at(400)), 400), 600);
  assert.equal(getRemainingRestartWindow(after(TERM, exited(), at(5_000)), 5_000), 0);
  assert.equal(getRemainingRestartWindow(after(TERM, exited(200), at(0)), 0), 3_000);
  assert.equal(getRemainingRestartWindow(after(TERM, exited(60_000), at(0)), 0), 15_000);
});

test('neither a change of the date nor later facts extend the time for a return', () => {
  assert.equal(getRemainingRestartWindow(after(TERM, exited(), at(0, END - 60_000)), 0), 1_000);
  const later = after(TERM, exited(), at(0), TERM, MISSED, exited(500), at(700, END - 60_000));
  assert.equal(getRemainingRestartWindow(later, 700), 300);
  assert.equal(getRemainingRestartWindow(later, 2_000), 0);
});

test('a hint during an inspection causes another inspection', () => {
  const answered = after(HINT, exited());
  assert.ok(isUncertain(answered) && mayBeRunning(answered));
  assert.equal(applyWatchEvent(answered, BETWEEN).observed, 'unknown');
  const settled = after(HINT, BETWEEN, exited(), BETWEEN);
  assert.ok(!isUncertain(settled) && !mayBeRunning(settled));
});

test('a hint causes no inspection before there is a container', () => {
  const hinted = applyWatchEvent(createContainerWatch(undefined), HINT);
  assert.ok(!mayBeRunning(hinted));
  assert.deepEqual(applyWatchEvent(hinted, BETWEEN), createContainerWatch(undefined));
});

test('a container that is not found keeps the exit code of its event, and is absent without one', () => {
  const gone = getLastSeenContainer(after({ is: 'hint', exitCode: 3 }, HINT, { is: 'not-found' }));
  assert.deepEqual([gone?.id, gone?.state, gone?.exitCode], ['c1', 'exited', 3]);
  assert.equal(after(HINT, { is: 'not-found' }).observed, 'absent');
  assert.equal(after({ is: 'hint', exitCode: 3 }, { is: 'removed' }).observed, 'absent');
});

test('a restart policy counts as removable until the engine refuses to change it', () => {
  const restarts = inspected({ hasRestartPolicy: true });
  assert.ok(!hasRemovablePolicy(after()));
  assert.ok(hasRemovablePolicy(after(restarts)));
  assert.ok(!hasRemovablePolicy(after(restarts, { is: 'policy-change-refused' }, restarts)));
});
