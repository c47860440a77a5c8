import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { SystemClock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { makeStackFollow } from '../../proto/follow-objects.js';
import type { ReadFollowLogResponse } from '../../proto/gen/swarm/v1/ReadFollowLogResponse.js';
import { FakeSwarm } from '../testing/fake-swarm.js';

/** Runs `--now` for a build that fails after the manager has given these answers. Returns the printed log. */
async function printLog(t: TestContext, answers: (ReadFollowLogResponse | 'no leader')[]) {
  const asked: number[] = [];
  const getFollow = () => {
    const failure = { state: 'failed', error_code: 'BUILD_FAILED', message: 'it failed', log: 'stored\n' } as const;
    const attempt = { id: 'a', commit: { id: 'c'.repeat(40) }, ...(answers.length <= 1 && failure) };
    return makeStackFollow({ id: 'shop', tried_commit: attempt.commit.id, attempt });
  };
  const fake = await FakeSwarm.start({
    ListStackFollows: () => ({ follows: [getFollow()] }),
    ControlStackFollow: getFollow,
    ReadFollowLog: ({ from }) => {
      asked.push(from);
      const answer = answers.shift() ?? assert.fail('asked too often');
      if (answer === 'no leader') throw swarmError('CANCELLED', { why: 'this manager no longer leads' });
      return answer;
    },
  });
  t.after(() => fake.stop());
  const { code, err } = await fake.swarm(['stack', 'follow', 'shop', '--now'], { clock: new SystemClock() });
  assert.equal(code, 1);
  assert.match(err, /it failed/);
  return { asked, lines: err.match(/(?<=^ {2}\| ).*/gm) };
}

test('--now prints each line once, goes on after an outage, and says what it has missed', async (t) => {
  const { asked, lines } = await printLog(t, [
    { lines: ['one', 'two'], next: 2 },
    'no leader',
    { lines: ['six'], next: 6 },
  ]);
  assert.deepEqual(asked, [0, 2, 2]);
  assert.deepEqual(lines, ['one', 'two', '(3 lines left out)', 'six']);
});

test('--now prints the end of the stored log if the leader has sent no line', async (t) => {
  assert.deepEqual((await printLog(t, ['no leader', 'no leader'])).lines, ['stored']);
});

test('--now notices the end of the deploy between two reads of its log', async (t) => {
  const calls: string[] = [];
  const getFollow = () => {
    const hasEnded =
      calls.includes('log') && calls.slice(calls.indexOf('log')).filter((call) => call === 'record').length >= 2;
    const attempt = { id: 'a', commit: { id: 'c'.repeat(40) }, ...(hasEnded && ({ state: 'failed' } as const)) };
    return makeStackFollow({
      id: 'shop',
      version: { index: hasEnded ? 2 : 1 },
      tried_commit: attempt.commit.id,
      attempt,
    });
  };
  const fake = await FakeSwarm.start({
    ListStackFollows: () => {
      calls.push('record');
      return { follows: [getFollow()] };
    },
    ControlStackFollow: getFollow,
    ReadFollowLog: () => {
      calls.push('log');
      return { lines: [], next: 0 };
    },
  });
  t.after(() => fake.stop());
  await fake.swarm(['stack', 'follow', 'shop', '--now']);
  assert.deepEqual(calls.slice(calls.indexOf('log')), ['log', 'record', 'record', 'log']);
});
