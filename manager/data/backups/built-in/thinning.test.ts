import assert from 'node:assert/strict';
import test from 'node:test';
import { DAY, HOUR, MINUTE, type Millis } from '../../../../lib/clock.js';
import { chooseThinned, type RestorePoint } from './thinning.js';

const TURN = 15 * MINUTE;

const toPoints = (times: readonly Millis[], pinned?: Millis): RestorePoint[] =>
  times.map((time) => ({ time, standing: time === times.at(-1) ? 'last' : time === pinned ? 'pinned' : 'ordinary' }));

test('thinning: however few sets fit, one is always one to three hours old, and the others are spread', () => {
  for (const capacity of [4, 6, 20]) {
    let times: Millis[] = [];
    for (let now = 0; now < 3 * DAY; now += TURN) {
      if (times.length === capacity) {
        const thinned = chooseThinned(toPoints(times), { now, mayTakeAll: false }).map(({ time }) => time);
        times = times.filter((time) => !thinned.includes(time));
      }
      times.push(now);
      const ages = times.map((time) => (now - time) / HOUR);
      const facts = `with room for ${capacity}, the sets are ${ages.join(', ')} hours old`;
      assert.ok(times.length <= capacity, facts);
      assert.ok(now < HOUR || ages.some((age) => age >= 1 && age <= 3), facts);
      assert.ok(now < DAY || capacity < 6 || ages.some((age) => age > 12), facts);
    }
  }
});

test('thinning: a pinned set goes after all others, then that of an hour ago, and the last one never', () => {
  const now = 10 * HOUR;
  let points = toPoints(
    [5, 2, 1, 0.5, 0].map((hours) => now - hours * HOUR),
    now - 2 * HOUR,
  );
  const thin = (mayTakeAll: boolean): number[] => {
    const thinned = chooseThinned(points, { now, mayTakeAll });
    points = points.filter((point) => !thinned.includes(point));
    return thinned.map(({ time }) => (now - time) / HOUR);
  };
  assert.deepEqual([false, false, false, true, true, true].map(thin), [[5], [0.5], [], [2], [1], []]);
});
