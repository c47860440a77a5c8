import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { listPlatformImages } from '../../../engine/images/platforms.js';
import { HOUR, MINUTE, SimClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { buildLostImageNotes } from '../../../model/health/images.js';
import { makeCluster, makeNode, makeStackRevision } from '../../../proto/objects.js';
import { storeWith } from '../../testing/store.js';
import type { ImageEngines } from './engines.js';
import { RevisionImageCopier } from './revision-copier.js';

const web = (tag: string): string => `swarm.internal/shop/web:${tag}`;
const FOUND = { created: 0, builds: listPlatformImages({ Os: 'linux', Architecture: 'amd64' }) };

/** Three revisions are kept. The manager m1 has the builds of the first two, and the worker w1 has all. */
async function setUp(t: TestContext) {
  const clock = new SimClock();
  const store = await storeWith(clock, [
    { action: 'create', kind: 'cluster', object: makeCluster({ id: 'c', feature_level: FEATURE_LEVEL }) },
  ]);
  const tags = new Map<string, string[]>();
  const state = { canVerify: false, failing: '', full: '' };
  const engines: ImageEngines = {
    getCached: () => ({ builds: [], canVerify: state.canVerify }),
    inspect: (id, names) => {
      return Promise.resolve(names.map((name) => (tags.get(id)?.map(web).includes(name) ? FOUND : 'missing')));
    },
    copy: ({ image, to }) => {
      if (to === state.failing) return Promise.reject(new Error('the tunnel broke'));
      return Promise.resolve(void tags.get(to)?.push(image.replace(web(''), '')));
    },
  };
  const join = async (id: string, ...own: string[]): Promise<void> => {
    tags.set(id, own);
    const description = { hostname: id, platform: { os: 'linux', architecture: 'x86_64' } };
    const role = id.startsWith('m') && { spec: { role: 'manager' as const }, manager_status: {} };
    const object = makeNode({ id, status: { state: 'ready' }, description, ...role });
    await store.update(() => [{ action: 'create', kind: 'node', object }]);
  };
  for (const id of ['1', '2', '3']) {
    const services = [{ name: 'web', task_template: { container_spec: { image: web(id), never_pull: true } } }];
    await store.update(() => [
      {
        action: 'create',
        kind: 'stack_revision',
        object: makeStackRevision({ id, stack: 'shop', number: Number(id), services }),
      },
    ]);
  }
  await join('m1', '1', '2');
  await join('w1', '1', '2', '3');
  const ofNode = (id: string) => {
    const disk = { used: id === state.full ? 95 : 50, total: 100, fillers: [] };
    return { use: null, engine_disk: disk, state_disk: disk };
  };
  const options = { store, clock, random: new SeededRandom(1), log: silentLog, onFatal: assert.ifError };
  const copier = new RevisionImageCopier({ ...options, engines, samples: { getHostSample: ofNode } });
  copier.start();
  t.after(() => copier.stop());
  await clock.advance(HOUR);
  return { clock, store, tags, state, join, tagsOn: (id: string) => tags.get(id)?.sort() };
}

test('revision copier: a new manager gets what another manager has, but not again after a prune', async (t) => {
  const { clock, tags, join, tagsOn } = await setUp(t);
  await join('m2');
  await join('w2');
  await clock.advance(MINUTE);
  assert.deepEqual([tagsOn('m2'), tagsOn('w2')], [['1', '2'], []]);
  tags.set('m2', []);
  await clock.advance(HOUR);
  assert.deepEqual(tagsOn('m2'), []);
});

test('revision copier: a manager that fails or has no room gets them later, and delays no other', async (t) => {
  const { clock, state, join, tagsOn } = await setUp(t);
  Object.assign(state, { failing: 'm2', full: 'm3' });
  for (const id of ['m2', 'm3', 'm4']) await join(id);
  await clock.advance(MINUTE);
  assert.deepEqual(['m2', 'm3', 'm4'].map(tagsOn), [[], [], ['1', '2']]);
  Object.assign(state, { failing: '', full: '' });
  await clock.advance(HOUR);
  for (const id of ['m2', 'm3']) assert.deepEqual(tagsOn(id), ['1', '2']);
});

test('revision copier: a pruned manager regains what a worker has, and the status names what is lost', async (t) => {
  const { clock, store, tags, state, tagsOn } = await setUp(t);
  state.canVerify = true;
  tags.set('m1', []).set('w1', ['2', '3']);
  await clock.advance(11 * MINUTE);
  assert.deepEqual(tagsOn('m1'), ['2', '3']);
  assert.match(buildLostImageNotes(store).join(), /rollback to revision 1 of stack shop\./);
  tags.set('w1', ['1']);
  await clock.advance(11 * MINUTE);
  assert.deepEqual(buildLostImageNotes(store), []);
});
