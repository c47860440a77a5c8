import assert from 'node:assert/strict';
import { chmodSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import test, { type TestContext } from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { silentLog as log } from '../../lib/log.js';
import { getVolumeCreator } from '../../model/access/volume-owners.js';
import { STACK_LABEL } from '../../model/labels.js';
import { FakeEngine } from '../testing/volume-engine.js';
import { withoutSync } from '../testing/volume-files.js';
import { StagingVolumeManager } from './staging.js';

withoutSync(process.env);

const names = { volume: 'db', staging: 'db.incoming-1' };
const ASIDE = 'db.old-20260101-000000';
const context = {
  signal: new AbortController().signal,
  progress: () => undefined,
  upload: Readable.from([]),
  download: () => Promise.resolve(),
};

/** A node with a filled staging volume. `old`: the files of the volume "db", if it has one. */
async function staged(t: TestContext, old?: Record<string, string>) {
  const [engine, clock] = [new FakeEngine(t), new SimClock()];
  if (old) engine.make('db', old);
  const staging = new StagingVolumeManager(engine.copies.volumeGuard, { clock, log });
  await staging.fill(names, ({ Mountpoint: folder }) => {
    writeFileSync(join(folder, 'table'), 'new');
    return Promise.resolve(chmodSync(folder, 0o710));
  });
  return {
    engine,
    clock,
    staging,
    adopt: async (): Promise<string> => {
      try {
        return (await staging.calls['staging-adopt']({ ...names, labels: { a: 'b' } }, context)).setAside;
      } finally {
        await staging.pendingRemovals;
      }
    },
    restart: async (): Promise<void> => {
      engine.failure.after = Infinity;
      const next = new StagingVolumeManager(engine.newSwarmd().volumeGuard, { clock, log });
      await engine.removeLeft();
      await next.removeLeftovers();
      await next.pendingRemovals;
    },
    state: () => Object.fromEntries(engine.volumes().map((name) => [name, engine.content(name).join()])),
  };
}

test('staging: new data takes the place of a volume with its folder, and old data is set aside', async (t) => {
  const first = await staged(t);
  assert.equal(await first.adopt(), '');
  assert.deepEqual([first.state(), first.engine.labels.get('db')], [{ db: 'table: new' }, { a: 'b' }]);
  assert.equal(statSync(first.engine.folder('db')).mode & 0o777, 0o710);

  const empty = await staged(t, {});
  assert.deepEqual([await empty.adopt(), empty.state()], ['', { db: 'table: new' }]);

  const used = await staged(t, { table: 'old' });
  used.engine.leave('ended', {});
  used.engine.mounts.set('ended', 'db');
  assert.deepEqual([await used.adopt(), used.state()], [ASIDE, { db: 'table: new', [ASIDE]: 'table: old' }]);
  await used.restart();
  assert.deepEqual(used.state(), { db: 'table: new', [ASIDE]: 'table: old' });
});

test('staging: old data that is set aside still names its stack', async (t) => {
  const { engine, adopt } = await staged(t, { table: 'old' });
  engine.labels.set('db', { [STACK_LABEL]: 'shop_db' });
  assert.equal(getVolumeCreator(engine.labels.get(await adopt())), 'shop_db');
});

test('staging: a volume that a container runs on is not replaced', async (t) => {
  const { engine, adopt, state } = await staged(t, { table: 'old' });
  engine.running.set('db', ['mine']);
  await assert.rejects(adopt(), { code: 'IN_USE', message: /mine/ });
  assert.deepEqual(state(), { db: 'table: old' });
});

test('staging: whenever the engine fails during an adoption, the next start has all old data or all new', async (t) => {
  const seen = new Set<string>();
  for (let after = 0, isDone = false; !isDone; after++)
    for (const isTorn of [false, true]) {
      const { engine, adopt, restart, state } = await staged(t, { table: 'old' });
      engine.requests.length = 0;
      Object.assign(engine.failure, { after, isTorn });
      await Promise.allSettled([adopt()]);
      isDone = engine.requests.length <= after;
      await restart();
      seen.add(JSON.stringify(state()));
    }
  assert.deepEqual([...seen], ['{"db":"table: old"}', `{"db":"table: new","${ASIDE}":"table: old"}`]);
});

test('staging: if the power fails between the two renames, the old data returns', async (t) => {
  const { engine, restart, state } = await staged(t, { table: 'old' });
  await engine.copies.volumeGuard.engine.create({
    Name: ASIDE,
    Labels: { 'com.docker.swarm.replaced-by': names.staging },
  });
  renameSync(engine.folder('db'), engine.folder(ASIDE));
  await restart();
  assert.deepEqual(state(), { db: 'table: old' });
});

test('staging: if only the engine can reach the folders, it copies the old data aside and the new in', async (t) => {
  const { engine, adopt, state } = await staged(t, { table: 'old' });
  const { engine: requests } = engine.copies.volumeGuard;
  const named = requests.findVolume.bind(requests);
  t.mock.method(requests, 'findVolume', async (name: string) => {
    const volume = await named(name);
    return volume && { ...volume, Mountpoint: '/nowhere' };
  });
  assert.deepEqual([await adopt(), state()], [ASIDE, { db: 'table: new', [ASIDE]: 'table: old' }]);
});

test('staging: a volume goes after a failure, with the next attempt, after a restart, or when no call comes', async (t) => {
  const { staging, state, adopt } = await staged(t);
  const failing = staging.fill({ ...names, staging: 'db.incoming-2' }, async () => {
    await staging.calls['staging-discard']({ volume: 'db' }, context);
    assert.deepEqual(Object.keys(state()), ['db.incoming-2']);
    throw new Error('the disk is full');
  });
  await assert.rejects(failing, /the disk is full/);
  assert.deepEqual(state(), {});
  await assert.rejects(adopt(), { code: 'STAGING_GONE' });

  const restarted = await staged(t);
  await restarted.restart();
  assert.deepEqual(restarted.state(), {});

  const forgotten = await staged(t);
  await forgotten.staging.removeLeftovers();
  await forgotten.clock.advance(limits.staging_idle_ms - 1);
  assert.deepEqual(Object.keys(forgotten.state()), [names.staging]);
  await forgotten.clock.advance(1);
  await forgotten.staging.pendingRemovals;
  assert.deepEqual(forgotten.state(), {});
});
