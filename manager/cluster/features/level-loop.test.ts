import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { must } from '../../../lib/assert.js';
import { SimClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { SystemRandom } from '../../../lib/random.js';
import { FEATURE_LEVEL, LAST_RELEASE } from '../../../lib/version.js';
import type { ClusterSpecInput } from '../../../proto/gen/swarm/v1/ClusterSpec.js';
import type { NodeInput } from '../../../proto/gen/swarm/v1/Node.js';
import { makeCluster, makeNode } from '../../../proto/objects.js';
import { getClusterLevel } from '../../rules/objects/levels.js';
import type { StoreChange } from '../../store/types.js';
import { storeWith } from '../../testing/store.js';
import { FeatureLevelLoop } from './level-loop.js';

const LAST = LAST_RELEASE.level;
const at = (feature_level: number): NodeInput => ({ description: { feature_level } });

/** Runs the loop for the managers a and b, and the worker w, all at this level. */
async function running(t: TestContext, spec: ClusterSpecInput = {}, level: number = LAST) {
  const clock = new SimClock();
  const node = (id: string, role: 'manager' | 'worker'): StoreChange => {
    const object = makeNode({ id, spec: { role }, status: { state: 'ready' }, ...at(level) });
    return { action: 'create', kind: 'node', object };
  };
  const store = await storeWith(clock, [
    { action: 'create', kind: 'cluster', object: makeCluster({ id: 'c', spec, feature_level: level }) },
    node('a', 'manager'),
    node('b', 'manager'),
    node('w', 'worker'),
  ]);
  const loop = new FeatureLevelLoop({
    store,
    clock,
    random: new SystemRandom(),
    log: silentLog,
    onFatal: assert.ifError,
  });
  loop.start();
  t.after(() => loop.stop());
  const stored = (id: string) => must(store.view.nodes.get(id), id);
  /** Changes or removes a node. Returns the cluster's level afterwards. */
  const change = async (id: string, fields?: NodeInput): Promise<number> => {
    const object = makeNode({ ...stored(id), ...fields });
    await store.update(() => [{ action: fields ? 'update' : 'remove', kind: 'node', object }]);
    await clock.advance(1_000);
    return getClusterLevel(store.view);
  };
  const getCluster = () => must(store.view.cluster(), 'the cluster');
  return { change, store, getCluster };
}

test('level loop: the level is the lowest of the managers, whatever workers have, and never falls', async (t) => {
  const { change } = await running(t);
  assert.equal(await change('a', at(LAST + 2)), LAST);
  assert.equal(await change('b', at(LAST + 1)), LAST + 1);
  assert.equal(await change('a', at(LAST)), LAST + 1);
});

test('level loop: a manager that is down keeps the level where it is, until it returns or is removed', async (t) => {
  const { change } = await running(t);
  await change('b', { ...at(LAST + 1), status: { state: 'down' } });
  assert.equal(await change('a', at(LAST + 2)), LAST);
  assert.equal(
    await change('b', { status: { state: 'ready' }, manager_status: { reachability: 'unreachable' } }),
    LAST,
  );
  assert.equal(await change('b', { manager_status: { reachability: 'reachable' } }), LAST + 1);
  assert.equal(await change('b', { status: { state: 'down' } }), LAST + 1);
  assert.equal(await change('b'), LAST + 2);
});

test('level loop: a demoted manager counts until it has left the group', async (t) => {
  const { change } = await running(t);
  await change('b', { spec: { role: 'worker' }, manager_status: { reachability: 'reachable' } });
  assert.equal(await change('a', at(LAST + 1)), LAST);
  assert.equal(await change('b', { manager_status: null }), LAST + 1);
});

test('level loop: a swarm from before the last release waits for no manager', async (t) => {
  for (const level of [0, LAST - 1]) {
    const { change } = await running(t, {}, level);
    assert.equal(await change('b', { status: { state: 'down' } }), FEATURE_LEVEL);
  }
});

const UPGRADED = at(FEATURE_LEVEL);

test('level loop: a choice of encryption stays when the level rises', async (t) => {
  const { change, getCluster } = await running(t, { network_encryption: 'on' });
  for (const manager of ['a', 'b']) await change(manager, UPGRADED);
  assert.deepEqual([getCluster().feature_level, getCluster().spec.network_encryption], [FEATURE_LEVEL, 'on']);
});

test('level loop: an older swarm encrypts where it can once its last node is upgraded, and keeps a setting', async (t) => {
  for (const [stored, afterwards] of [
    ['unset', 'on'],
    ['on', 'on'],
    ['off', 'off'],
  ] as const) {
    const { change, getCluster } = await running(t, { network_encryption: stored }, LAST - 1);
    for (const manager of ['a', 'b']) await change(manager, UPGRADED);
    assert.equal(getCluster().spec.network_encryption, stored);
    await change('w', UPGRADED);
    assert.equal(getCluster().spec.network_encryption, afterwards);
  }
});
