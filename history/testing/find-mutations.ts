import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after } from 'node:test';
import type { HistoryMutation } from '../../sim/mutations/history.js';
import { plant } from '../../sim/mutations/plant.js';
import type { runJob } from '../job.js';
import { drawPlan } from '../plan.js';
import { listUnknown } from '../seed.js';

/** Each mistake names a seed that finds it. If a change has moved that, the search goes on for so many. */
const SEEDS = 100;

/** Adds a test for each mistake: the history test must find it, and pass the same seed without it. */
export async function testMutations(mutations: readonly HistoryMutation[]): Promise<void> {
  const dir = mkdtempSync(join(tmpdir(), 'swarm-mutation-'));
  after(() => rmSync(dir, { recursive: true, force: true }));
  const loadWith = await plant<{ runJob: typeof runJob }>(dir, mutations, 'history/job.js');

  for (const mutation of mutations) {
    void test(`history: finds a daemon that ${mutation.title}`, async (t) => {
      const { only, isPromising = () => true } = mutation;
      const options = { isReal: false, shrinkAttempts: 0, only };
      const findBreak = async (seed: number, planted?: typeof mutation) =>
        listUnknown((await loadWith(planted).runJob(seed, options)).result).find(({ rule }) => rule === mutation.rule);
      for (let [seed, played] = [mutation.seed, 0]; played < SEEDS; seed++) {
        if (!isPromising(drawPlan(seed, { only }))) continue;
        played++;
        process.send?.({ type: 'waiting', news: true }); // or the runner takes a long search for a hang
        const finding = await findBreak(seed, mutation);
        if (!finding || (await findBreak(seed))) continue;
        return t.diagnostic(`seed ${seed}, after ${played} seeds: ${finding.message}`);
      }
      assert.fail(`none of ${SEEDS} seeds finds it`);
    });
  }
}
