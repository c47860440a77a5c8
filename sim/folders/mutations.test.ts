// Tier: rest
/** Tests the ledger: it must find each of the mistakes in mutations/folders.ts. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { getErrorMessage } from '../../lib/errors.js';
import { folderMutations } from '../mutations/folders.js';
import { plant } from '../mutations/plant.js';
import type * as story from './story.js';

const SEEDS = 60;

test('project folders: planted mistakes', async (all) => {
  const dir = mkdtempSync(join(tmpdir(), 'swarm-mutation-'));
  all.after(() => rmSync(dir, { recursive: true }));
  const mutant = await plant<typeof story>(dir, folderMutations, 'sim/folders/story.js');
  for (const mutation of folderMutations) {
    await all.test(`finds a cluster that ${mutation.title}`, async (t) => {
      for (let { seed } = mutation; seed < mutation.seed + SEEDS; seed++) {
        const failure = await mutant(mutation).playFolder(t, seed).catch(getErrorMessage);
        if (!failure) continue;
        assert.match(failure, /rule \d/);
        await mutant().playFolder(t, seed);
        return t.diagnostic(failure);
      }
      assert.fail(`none of ${SEEDS} seeds finds it`);
    });
  }
});
