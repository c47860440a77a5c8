import assert from 'node:assert/strict';
import { mkdtemp, rm, truncate } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { FakeEngine } from '../testing/fake-engine.js';
import { EngineInfoCache } from './info-cache.js';

/** An earlier daemon has seen 2 processors. Now there are 4. */
async function setUp(t: TestContext) {
  const folder = await mkdtemp(join(tmpdir(), 'info-cache-'));
  t.after(() => rm(folder, { recursive: true }));
  const path = join(folder, 'info');
  const clock = new SimClock();
  const engine = new FakeEngine({ clock });
  await new EngineInfoCache(path, clock).get(engine);
  engine.facts.cpus = 4;
  const readCpus = async (cache: EngineInfoCache, wait: number): Promise<number | undefined> => {
    let cpus: number | undefined;
    void cache.get(engine).then((info) => (cpus = info.cpus));
    await clock.advance(wait);
    return cpus;
  };
  return { path, clock, engine, readCpus };
}

test('engine info cache: the last facts serve only while the engine gives none', async (t) => {
  const { path, clock, engine, readCpus } = await setUp(t);
  const cache = new EngineInfoCache(path, clock);
  engine.latency.info = 60_000;
  assert.equal(await readCpus(cache, 5_000), 2);
  assert.equal(await readCpus(cache, 0), 2);
  await clock.advance(55_000);
  delete engine.latency.info;
  engine.facts.cpus = 8;
  assert.equal(await readCpus(cache, 0), 8);
});

test('engine info cache: an engine that is still starting is awaited', async (t) => {
  const { path, clock, engine, readCpus } = await setUp(t);
  engine.latency.ping = 30_000;
  const cache = new EngineInfoCache(path, clock);
  assert.equal(await readCpus(cache, 29_000), undefined);
  assert.equal(await readCpus(cache, 30_000), 4);
});

test('engine info cache: an incomplete file is ignored', async (t) => {
  const { path, clock, engine, readCpus } = await setUp(t);
  await truncate(path, 20);
  engine.latency.info = 60_000;
  assert.equal(await readCpus(new EngineInfoCache(path, clock), 60_000), 4);
});
