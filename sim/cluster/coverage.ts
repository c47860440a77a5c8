/** Runs seeds for a test until its rules have had something to check. Any change of the product changes what a seed does. */
import assert from 'node:assert/strict';
import { SECONDS } from '../report.js';
import { renderOutcome, renderTally } from './report.js';
import { simulateCluster, type Outcome, type WorldName } from './simulate.js';
import { Tally } from './sweep.js';

const SEEDS_MAX = 40;

export interface TracedRun {
  outcome: Outcome;
  lines: string[];
}

/** Throws if the seed breaks a rule. */
export async function traceSeed(world: WorldName, seed: number): Promise<TracedRun> {
  const lines: string[] = [];
  const outcome = await simulateCluster(seed, { seconds: SECONDS, world, trace: (line) => lines.push(line) });
  assert.equal(renderOutcome(outcome, SECONDS), '');
  return { outcome, lines };
}

/** Runs `seeds`, and then the next higher ones until each of `events` has been counted. Throws if that takes too many. */
export async function coverEvents(
  world: WorldName,
  seeds: readonly number[],
  events: readonly string[],
): Promise<TracedRun[]> {
  const tally = new Tally();
  const runs: TracedRun[] = [];
  const listMissing = (): string[] => events.filter((name) => !tally.counts[name]);
  while (runs.length < seeds.length || (listMissing().length > 0 && runs.length < SEEDS_MAX)) {
    const run = await traceSeed(world, seeds[runs.length] ?? Math.max(...seeds) + runs.length - seeds.length + 1);
    runs.push(run);
    tally.add(run.outcome);
  }
  assert.deepEqual(listMissing(), [], renderTally(tally));
  return runs;
}
