import assert from 'node:assert/strict';
import test from 'node:test';
import type { FollowReport, History } from '../history.js';
import { command, fault, judge, report } from './testing/histories.js';

const [OLD, NEW] = ['a'.repeat(40), 'b'.repeat(40)];
const TIMES = Array.from({ length: 25 }, (_, index) => 110 + 10 * index);
const DEPLOY = command(105, 'stack deploy shop', '', { commit: { id: NEW, hasEnded: true, missingFlags: [] } });

/** After a push at second 100, `stack follow` always shows this head, and `status` these problems. */
function judgeHead(head: FollowReport['commits'][number], rules: string[] = [], more: Partial<History> = {}): string[] {
  return judge({
    pushes: [{ at: 100_000, commit: NEW }],
    followReports: TIMES.map((at) => ({ at: at * 1000, end: at * 1000, commits: [head] })),
    reports: TIMES.map((at) => report(at, ...rules)),
    ...more,
  });
}

test('history checker: a push must be noticed, unless a fault keeps the swarm from it', () => {
  assert.deepEqual(judgeHead({ id: OLD, outcome: 'live' }), ['silent push']);
  assert.deepEqual(judgeHead({ id: NEW, outcome: 'live' }, [], { commands: [DEPLOY], followReports: [] }), [
    'silent push',
  ]);
  assert.deepEqual(judgeHead({ id: OLD, outcome: 'live' }, [], { faults: [fault('power-loss', 90, 350)] }), []);
});

test('history checker: a commit that has failed, or waits for a person, is a problem in status', () => {
  for (const verdict of [{ outcome: 'failed' }, { outcome: 'waiting', waitsFor: 'paused' }]) {
    assert.deepEqual(judgeHead({ id: NEW, ...verdict }, ['node_down']), ['silent push']);
    assert.deepEqual(judgeHead({ id: NEW, ...verdict }, ['commit_waits']), []);
  }
});

test('history checker: no commit waits for nothing, or has a verdict that cannot be true', () => {
  for (const verdict of [
    { outcome: 'waiting', waitsFor: 'backoff' },
    ...['deploying', 'live', 'superseded'].map((outcome) => ({ outcome })),
  ])
    assert.deepEqual(judgeHead({ id: NEW, ...verdict }), ['silent push'], verdict.outcome);
  assert.deepEqual(judgeHead({ id: NEW, outcome: 'live' }, [], { commands: [DEPLOY] }), []);
});
