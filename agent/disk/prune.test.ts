import assert from 'node:assert/strict';
import test from 'node:test';
import { FakeImages } from '../testing/fake-images.js';
import { pruneImages } from './prune.js';

const NOW = 10_000_000;

async function prune(engine: FakeImages, filters: object, ...keep: string[]): Promise<string[]> {
  const query = new URLSearchParams({ filters: JSON.stringify(filters) });
  for (const name of keep) query.append('keep', name);
  const before = engine.ids;
  await pruneImages(engine, query, NOW);
  return before.filter((id) => !engine.ids.includes(id));
}

function engineWithImages(): FakeImages {
  const engine = new FakeImages();
  engine.add('dangling', []);
  engine.add('old', ['shop/web:1', 'shop/web:one'], { Labels: { team: 'a' } });
  engine.add('new', ['shop/web:2'], { Labels: { team: 'b' }, Created: NOW / 1000 - 60 });
  engine.add('used', ['shop/web:3']);
  engine.use('used');
  return engine;
}

test('prune: the filters mean what they mean to an engine, and an unknown one removes nothing', async () => {
  const all = { dangling: ['false'] };
  for (const [filters, removed] of [
    [{}, ['dangling']],
    [all, ['dangling', 'new', 'old']],
    [{ ...all, until: ['1h'] }, ['dangling', 'old']],
    [{ ...all, label: ['team'] }, ['new', 'old']],
    [{ ...all, label: ['team', 'team=b'] }, ['new']],
    [{ ...all, 'label!': ['team=b'] }, ['dangling', 'old']],
  ] as const)
    assert.deepEqual(await prune(engineWithImages(), filters), removed, JSON.stringify(filters));
  for (const filters of [{ reference: ['x'] }, { until: ['soon'] }, { dangling: ['maybe'] }])
    await assert.rejects(prune(engineWithImages(), filters), { code: 'REQUEST_UNFIT' });
});

test('prune: named images stay, also on a full disk', async () => {
  const engine = engineWithImages();
  engine.isFull = true;
  assert.deepEqual(await prune(engine, { dangling: ['false'] }, 'shop/web:2', 'dangling', 'absent'), ['old']);
});

test('prune: the containers by which an earlier version held images go, but not those of users', async () => {
  const engine = new FakeImages();
  const Labels = { 'com.docker.swarm.spares-image': '' };
  engine.add('plain', []);
  engine.add('labelled', [], { Config: { Labels } } as object);
  for (const image of engine.ids) engine.use(image, { Labels, State: 'created' });
  assert.deepEqual(await prune(engine, {}), ['plain']);
  assert.deepEqual(
    engine.containers.map(({ Id }) => Id),
    ['of-labelled'],
  );
});
