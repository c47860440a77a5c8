// Tier: rest
/** Tests the rules of the simulated clusters: they must find each of the mistakes in mutations/cluster.ts. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { clusterMutations } from '../mutations/cluster.js';
import { plantInClusters } from '../mutations/plant.js';
import { SECONDS } from '../report.js';

const SEEDS = 300;

const dir = mkdtempSync(join(tmpdir(), 'swarm-mutation-'));
after(() => rmSync(dir, { recursive: true, force: true }));
const simulatorWith = await plantInClusters(dir);

for (const mutation of clusterMutations) {
  test(`sim: finds a daemon that ${mutation.title}`, async (t) => {
    const simulate = simulatorWith(mutation);
    const settings = { seconds: SECONDS, world: mutation.world ?? 'services' };
    for (let seed = mutation.seed; seed < mutation.seed + SEEDS; seed++) {
      process.send?.({ type: 'waiting', news: true }); // or the runner takes a long search for a hang
      const { failure } = await simulate(seed, settings);
      if (!failure || mutation.rules?.includes(failure.rule) === false) continue;
      t.diagnostic(`seed ${seed}: ${failure.rule}: ${failure.message}`);
      // In the same copy, since the planting itself may have broken it.
      const sound = await simulatorWith()(seed, settings);
      return assert.equal(sound.failure, undefined, `seed ${seed} also fails without the mistake`);
    }
    assert.fail(`none of ${SEEDS} seeds finds it`);
  });
}
