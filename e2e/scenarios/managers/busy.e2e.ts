// Tier: rest
import assert from 'node:assert/strict';
import { availableParallelism } from 'node:os';
import test from 'node:test';
import { assertEvery } from '../../../lib/testing/every.js';
import { keepBusy } from '../../lab/busy.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { ServiceUnderLoad } from '../under-load.js';

/**
 * SWARM_BUSY_MINUTES=10 repeats all changes for that time. By default, there is only one update, because other tests
 * make no progress meanwhile.
 */
const MINUTES = Number(process.env['SWARM_BUSY_MINUTES'] ?? 0);
/** Requests per second. They reveal every gap, but are hardly a load themselves. */
const RATE = 20;

test('busy: while other processes keep all cores busy, everything works, only more slowly', async (t) => {
  const cluster = await Cluster.up(t, 5, 4, 3);
  await loadProbeImage(cluster.lab);
  const web = await ServiceUnderLoad.create(cluster, 'h5', ['--replicas', '3', '--update-parallelism', '1'], RATE);
  const taken = new Set<string>();
  cluster.onEvent(() => {
    for (const { status, description } of cluster.nodes)
      if (status.state !== 'ready') taken.add(`${description?.hostname}: ${status.state}, ${status.message}`);
  });
  t.after(keepBusy(availableParallelism()));
  const chapter = chapters(t);
  const end = performance.now() + MINUTES * 60_000;
  for (let round = 1; round === 1 || performance.now() < end; round++) {
    const during = (what: string, change: () => Promise<unknown>): Promise<void> =>
      chapter(
        `round ${round}, ${what}: no request fails, no node is taken for down, commands say what is so`,
        async () => {
          await web.during(what, change);
          assert.deepEqual([...taken], []);
        },
      );
    await during('update', async () => {
      const version = `VERSION=v${round}`;
      await cluster.swarm('service', 'update', '--update-order', 'start-first', '--env-add', version, 'web');
      const tasks = cluster.running('web');
      assertEvery(tasks, ({ spec }) => spec.container_spec?.env.includes(version));
    });
    if (MINUTES === 0) return;
    await during('scale up and down', async () => {
      for (const replicas of [5, 3]) {
        await cluster.swarm('service', 'scale', `web=${replicas}`);
        assert.equal(cluster.running('web').length, replicas);
      }
    });
    await during('drain', async () => {
      await cluster.swarm('node', 'update', '--availability', 'drain', '--wait', 'h4');
      assertEvery(cluster.running('web'), ({ node_id }) => node_id !== cluster.node('h4').id);
      await cluster.swarm('node', 'update', '--availability', 'active', 'h4');
    });
  }
});
