import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { canariesOf, canaryWorld, imageOf, phaseOf, rest, stableOf } from '../../testing/canary.js';
import { AutoUpdater } from './auto-update.js';

const digest = (version: number): string => `sha256:${String(version).repeat(64)}`;

test('auto-update: a newer image gets canaries, and no later check promotes them', async () => {
  const task_template = { container_spec: { image: `web:1@${digest(1)}` } };
  const w = await canaryWorld(2, { tasks: 1 }, { task_template, auto_update: '0 * * * *' });
  let newest = 1;
  const updater = new AutoUpdater({
    previewQuestions: () => Promise.resolve([]),
    store: w.store,
    clock: w.clock,
    random: w.random,
    log: silentLog,
    onFatal: assert.ifError,
    registry: { distribution: () => Promise.resolve({ digest: digest(newest), platforms: [] }) },
    peekDigest: () => Promise.resolve(undefined),
  });
  updater.start();
  for (newest of [2, 2, 3, 3]) {
    await w.clock.advance(60 * MINUTE);
    await rest(w);
    const versions = [...stableOf(w), ...canariesOf(w)].map((task) => Number(imageOf(task).at(-1)));
    assert.deepEqual([versions, phaseOf(w)], [[1, 1, newest], 'holding']);
  }
  await updater.stop();
});
