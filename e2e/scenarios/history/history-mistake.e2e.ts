// Tier: rest
/** Tests the history test: only a disk that loses unsynced data shows this mistake. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { drawPlan } from '../../../history/plan.js';
import { listStorage } from '../../../history/project/project.js';
import { listUnknown, runSeed } from '../../../history/seed.js';
import { createRealBackend } from '../../history/backend.js';
import { hear, patiently } from '../../lab/patience.js';

const SEEDS = 8;
const options = { only: ['volume move', 'power-loss'], trace: (line: string) => hear(() => [line]) };

/** The search skips the projects that have no small volume with synced files, or whose task could not move. */
const hasUploadsOnVolume = (seed: number): boolean =>
  drawPlan(seed, options).project.services.some(
    (service) =>
      service.id === 'notes' &&
      !service.savesAtStop &&
      service.host === undefined &&
      listStorage(service).every(({ type }) => type === 'volume' || type === 'fixed volume'),
  );

test('history: finds a move that does not sync its files', async (t) => {
  const backend = createRealBackend({ mistake: 'a move that does not sync its files' });
  for (let [seed, played] = [1, 0]; played < SEEDS; seed++) {
    if (!hasUploadsOnVolume(seed)) continue;
    played++;
    const findings = listUnknown(await patiently(`seed ${seed}`, runSeed(backend, seed, options)));
    const loss = findings.find(({ rule }) => rule === 'lost numbers' || rule === 'damaged database');
    if (loss) return t.diagnostic(`seed ${seed}, after ${played} seeds: ${loss.rule}: ${loss.message}`);
  }
  assert.fail(`none of ${SEEDS} seeds finds it`);
});
