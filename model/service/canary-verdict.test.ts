import assert from 'node:assert/strict';
import test from 'node:test';
import { SeededRandom, type Random } from '../../lib/random.js';
import type { TalliesByVersion, RequestTally } from '../usage/requests.js';
import { evaluateCanaries } from './canary-verdict.js';

const tally = (requests: number, errors = 0, latency = 0.01): RequestTally => ({
  requests,
  errors,
  timed: requests,
  waited: requests * latency,
});
const times = (count: number, period: TalliesByVersion): TalliesByVersion[] =>
  Array<TalliesByVersion>(count).fill(period);
const kindOf = (periods: readonly TalliesByVersion[]): string => evaluateCanaries(periods).kind;

interface Traffic {
  /** The mean number in a period. */
  requests: number;
  /** The canaries' share. */
  share: number;
  /** The chance of an error in a period. */
  failing: (period: number, side: keyof TalliesByVersion) => number;
  /** The chance that an answer takes half a minute. */
  hanging?: number;
}

/** Returns the number of periods after which the canaries are called worse, with a look after each. */
function periodsToAbort(random: Random, { requests, share, failing, hanging = 0 }: Traffic, most: number): number {
  const happens = (chance: number): boolean => chance > 0 && random.int(1e6) < chance * 1e6;
  const periods: TalliesByVersion[] = [];
  while (periods.length < most) {
    const sides = { stable: { ...tally(0) }, canary: { ...tally(0) } };
    for (let left = requests / 2 + random.int(requests + 1); left > 0; left--) {
      const side = happens(share) ? 'canary' : 'stable';
      sides[side].requests = ++sides[side].timed;
      sides[side].waited += happens(hanging) ? 30 : 0.01;
      if (happens(failing(periods.length, side))) sides[side].errors++;
    }
    periods.push(sides);
    if (kindOf(periods) === 'worse') return periods.length;
  }
  return Infinity;
}

function simulated(runs: number, traffic: Traffic, most: number): number[] {
  const random = new SeededRandom(runs);
  return Array.from({ length: runs }, () => periodsToAbort(random, traffic, most)).sort((a, b) => a - b);
}

test('canary verdict: at 10 requests a second, one that always fails is found in 3 periods, nearly always', () => {
  for (const share of [0.1, 0.5, 0.9]) {
    const found = simulated(200, { requests: 100, share, failing: (_, side) => (side === 'canary' ? 1 : 0.01) }, 5);
    assert.ok(found.filter((periods) => periods <= 3).length >= 180, `${share}: ${found.join()}`);
    assert.ok(!found.includes(Infinity), `${share}: ${found.join()}`);
  }
});

test('canary verdict: one that fails a fifth of its requests is found within four minutes', () => {
  const failing: Traffic['failing'] = (_, side) => (side === 'canary' ? 0.2 : 0.005);
  assert.ok(!simulated(100, { requests: 100, share: 0.1, failing }, 24).includes(Infinity));
});

test('canary verdict: an equal one is never aborted in five minutes, whatever both versions suffer', () => {
  const cases: Record<string, Omit<Traffic, 'requests' | 'share'>> = {
    'a few errors': { failing: () => 0.02 },
    'one error in three': { failing: () => 1 / 3 },
    'a dead database': { failing: () => 1 },
    'a database that comes and goes': { failing: (period) => [0, 0.4, 1, 1, 0.7, 0][period % 6] ?? 0 },
    'rare long answers': { failing: () => 0, hanging: 0.02 },
  };
  for (const [name, rest] of Object.entries(cases))
    for (const share of [0.05, 0.5, 0.95])
      assert.equal(simulated(40, { ...rest, requests: 100, share }, 30)[0], Infinity, `${name} at ${share}`);
});

test('canary verdict: an outage is not held against canaries that had a larger share in it', () => {
  const before = times(30, { stable: tally(1000), canary: tally(1) });
  assert.equal(kindOf([...before, ...times(6, { stable: tally(500, 500), canary: tally(500, 500) })]), 'no_worse');
});

test('canary verdict: it needs enough requests, a large difference, and more than one bad moment', () => {
  const unvisited = { stable: tally(10), canary: tally(0) };
  assert.equal(kindOf([...times(9, { stable: tally(1000), canary: tally(1, 1) }), unvisited]), 'doubtful');
  assert.equal(kindOf([{ stable: tally(27), canary: tally(3, 1) }]), 'too_few');
  assert.equal(kindOf(times(9, { stable: tally(0), canary: tally(100, 100) })), 'too_few');
  assert.equal(kindOf(times(9, { stable: tally(1e6), canary: tally(1e5, 500) })), 'no_worse');
  assert.equal(kindOf(times(9, { stable: tally(1e6, 2e5), canary: tally(1e5, 25_000) })), 'no_worse');
  const [good, bad] = [
    { stable: tally(900), canary: tally(100) },
    { stable: tally(900), canary: tally(100, 100) },
  ];
  assert.deepEqual([kindOf([good, bad]), kindOf([good, bad, good])], ['doubtful', 'no_worse']);
  assert.deepEqual(evaluateCanaries([good, bad, bad]), {
    kind: 'worse',
    figures: '200 of 300 requests failed, against 0 of 2700',
  });
});

test('canary verdict: a slow one is aborted after three minutes, but not one that warms up or is a little slower', () => {
  const taking = (latency: number, usual = 0.05): TalliesByVersion => ({
    stable: tally(90, 0, usual),
    canary: tally(10, 0, latency),
  });
  assert.deepEqual(evaluateCanaries([taking(0.05), ...times(18, taking(0.8))]), {
    kind: 'worse',
    figures: 'they took 800 ms on average, against 50 ms',
  });
  assert.equal(kindOf([...times(17, taking(0.8)), taking(0.1)]), 'no_worse');
  assert.equal(kindOf(times(30, taking(0.2))), 'no_worse');
  assert.equal(kindOf(times(30, taking(1.9, 1))), 'no_worse');
});
