import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../lib/clock.js';
import { describeRound, MANAGERS, planOf, LONG_LIFE } from './plan.js';

const SEEDS = Array.from({ length: 20 }, (_, index) => index + 1);
const HOURS = 120 * MINUTE;

test('soak plan: the same seed gives the same plan, and another seed another', () => {
  assert.deepEqual(planOf(7, HOURS), planOf(7, HOURS));
  assert.equal(new Set(SEEDS.map((seed) => JSON.stringify(planOf(seed, HOURS)))).size, SEEDS.length);
});

test('soak plan: even the shortest has an outage of two minutes', () => {
  for (const seed of SEEDS) {
    const { rounds } = planOf(seed, 10 * MINUTE);
    assert.ok(rounds.map(describeRound).includes("the primary's host is dead for 2 min"), `seed ${seed}`);
  }
});

test('soak plan: half an hour has every kind of work and of fault', () => {
  for (const seed of SEEDS) {
    const { rounds } = planOf(seed, 30 * MINUTE);
    const kinds = rounds.flatMap(({ work, fault }) => [
      work?.kind === 'release' ? work.defect : work?.kind,
      fault?.part,
    ]);
    const all = [
      'none',
      'migration',
      'crash',
      'errors',
      'backup',
      'flood',
      'switchover',
      'swarmd',
      'engine',
      'host',
      'table',
    ];
    assert.deepEqual(new Set(kinds), new Set([...all, undefined]), `seed ${seed}`);
  }
});

test('soak plan: a manager and another node are hit, but only near the end', () => {
  for (const seed of SEEDS) {
    const { longLived, rounds } = planOf(seed, HOURS);
    assert.deepEqual(
      longLived.map((host) => MANAGERS.includes(host)),
      [true, false],
    );
    const first = rounds.find(({ fault }) => fault && 'host' in fault && longLived.includes(fault.host));
    assert.ok(first && first.at >= LONG_LIFE * HOURS, `seed ${seed}`);
  }
});

test('soak plan: each fault ends before the next round, and before the end', () => {
  const { rounds } = planOf(1, HOURS);
  for (const [index, { at, fault }] of rounds.entries())
    assert.ok(at + (fault ? fault.after + fault.lasts : 0) < (rounds[index + 1]?.at ?? HOURS));
});
