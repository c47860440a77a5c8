/** A deploy after a restore of the managers, before the nodes have reported what happened since the backup. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import type { WriteRecordInput } from '../../../proto/gen/swarm/v1/WriteRecord.js';
import { report } from '../../testing/database-servers.js';
import { buildTestHealth } from '../../testing/health.js';
import { app, Shop } from '../../testing/shop.js';
import { ANY_DATA_CONSENT } from './changes.js';
import { listDataServices, observeServices } from './view.js';

const served = (service: string, volume: string, epoch: number): WriteRecordInput => ({
  ...{ service, volume, stack: 'shop', target: '/data' },
  ...{ start_epoch: epoch, change_epoch: epoch, epoch },
});

/** Deploys postgres with this volume, and then lets h1 and h2 report one record each. */
async function deployEarly(volume: string, ...records: WriteRecordInput[]): Promise<Shop> {
  const shop = await Shop.start();
  const c = shop.cluster;
  const setUnsurveyed = (unsurveyed_nodes: string[], more = {}): Promise<void> =>
    c.change({ action: 'update', kind: 'cluster', object: { ...c.view.cluster()!, unsurveyed_nodes, ...more } });
  await c.setOnLoss('wait');
  await c.settle(10_000);
  await setUnsurveyed(['h1', 'h2'], { recovered_at: formatRfc3339(c.clock.now()) });
  for (const id of ['h1', 'h2']) await c.setDown(id);
  assert.equal(shop.plan(app('postgres', volume)), '');
  await shop.write(app('postgres', volume));
  for (const [index, record] of records.entries()) await report(c, `h${index + 1}`, record);
  for (const id of ['h1', 'h2']) await c.setUp(id);
  await setUnsurveyed([]);
  await c.settle(60_000);
  return shop;
}

test('restored managers: a renamed service with a new volume waits once the old node has reported', async () => {
  const shop = await deployEarly('second', served('db', 'first', 5000));
  assert.equal(shop.cluster.shown('postgres'), 'pending: older_data');
  assert.match(shop.cluster.task('postgres').status.err, /db has since used the volume first on h1/);
  await shop.write(app('postgres', 'second'), ANY_DATA_CONSENT);
  assert.match(shop.cluster.shown('postgres'), /^running/);
});

test('restored managers: status offers to give up the newer data only if the task would then start', async () => {
  const { cluster } = await deployEarly('second', served('db', 'first', 5000));
  const findAdvice = (): string =>
    buildTestHealth(cluster)
      .troubles.map(({ advice }) => advice)
      .join('\n');
  assert.match(
    findAdvice(),
    /To go on without it, use "swarm service update --accept older-data=postgres@\w+ postgres"/,
  );
  for (const id of ['h1', 'h2', 'h3']) await cluster.setSpec(id, { availability: 'pause' });
  assert.match(findAdvice(), /To go on with the newer data, .*would not help: postgres would still wait/);
  assert.doesNotMatch(findAdvice(), /--accept/);
});

test('restored managers: a service that has had its volume before does not wait for that of a removed one', async () => {
  const [old, own] = [served('db', 'first', 5000), served('postgres', 'second', 3000)];
  const cases = {
    'the removed one reports first': [old, own],
    'it reports first': [own, old],
    'the removed one had gone on with that volume': [old, served('db', 'second', 7000)],
  };
  for (const [name, records] of Object.entries(cases))
    assert.match((await deployEarly('second', ...records)).cluster.shown('postgres'), /^running/, name);
});

test('datasets: a second observation changes nothing for a volume of which no node has a record', async () => {
  const shop = await Shop.start();
  const c = shop.cluster;
  await c.setOnLoss('wait');
  await shop.write(app('web', 'files'));
  await shop.stop('web');
  // As in a state from before write records: the volume has data, and nothing else tells of a task.
  const objects = [...c.view.datasets.values()];
  await c.store.update(() => objects.map((object) => ({ action: 'remove', kind: 'dataset', object })));
  const observe = () => observeServices(c.view, listDataServices(c.view));
  assert.deepEqual(
    observe().flatMap(({ object }) => object.uses.map(({ service, start_epoch }) => [service, start_epoch])),
    [['web', 1]],
  );
  await c.store.update(observe);
  assert.deepEqual(observe(), []);
  // The first observation has taken the time of the last write from the record.
  await c.settle(60_000);
  await c.change({ action: 'update', kind: 'volume', object: { ...c.volume('files'), awaited_nodes: [] } });
  assert.deepEqual(observe(), []);
});
