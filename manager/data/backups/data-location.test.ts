import assert from 'node:assert/strict';
import test from 'node:test';
import { BackupWorld } from './testing/backup-world.js';

/** The service mounts its volume at /data, and has an anonymous one at `target`. */
async function worldWith(method: 'stop' | 'live' | 'dump', target: string, bytes = 100): Promise<BackupWorld> {
  const world = await BackupWorld.withDatabase({ method, dump: ['dump'], load: ['load'] });
  const volume = { name: 'abc', node_id: '', service: 'db', slot: 'db.1', target, kept_until: '' };
  world.nodes.more['anonymous-volumes'] = () => ({
    volumes: [{ ...volume, is_written: bytes > 0, written_bytes: bytes }],
  });
  return world;
}

test('a backup fails, and stops no task, if a VOLUME inside the volume has the data', async () => {
  for (const method of ['stop', 'live', 'dump'] as const) {
    const world = await worldWith(method, '/data/db');
    assert.match(await world.backUp(), /^failed: .* cp --replace h1:abc h1:data", mount data at \/data\/db,/);
    assert.deepEqual([world.nodes.good(), world.holds], [[], 0]);
  }
});

test('an anonymous volume that is unused, or lies elsewhere, fails no backup', async () => {
  assert.match(await (await worldWith('dump', '/data/db', 0)).backUp(), /^succeeded/);
  assert.match(await (await worldWith('dump', '/database')).backUp(), /^succeeded/);
});

test('a dump fails if its volume is empty, and an anonymous one has the data', async () => {
  const world = await worldWith('dump', '/database');
  world.nodes.more['volume-survey'] = () => ({
    found: [['data', { shared: false, empty: true, modified: 0 }]],
    now: world.cluster.clock.now(),
  });
  assert.match(await world.backUp(), /^failed: .*mount data at \/database,/);
});
