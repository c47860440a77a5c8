/** A ready task writes to a mount after the check of an automatic rollback, which drops that mount. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { STACK_LABEL } from '../../../model/labels.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import { Shop } from '../../testing/shop.js';
import { specOf, type SpecOverrides } from '../../testing/volume-cluster.js';
import { buildServiceRestoration } from '../specs/service-writes.js';
import { findUnacceptedData, hasDataToAccept } from './older-data.js';
import { mayRollBackTo } from './rollbacks.js';

function service(name: string, lines: string[], more: SpecOverrides = {}): ServiceSpec {
  const mounts = lines.map((line) => {
    const [source = '', target = ''] = line.split(':');
    return { type: source.startsWith('/') ? ('bind' as const) : ('volume' as const), source, target };
  });
  const task_template = { container_spec: { image: 'app:1', mounts } };
  return specOf(name, { labels: { [STACK_LABEL]: 'shop' }, task_template, ...more });
}

const FLAT = service('web', ['data:/data']);
const withMount = (line: string, more?: SpecOverrides): ServiceSpec => service('web', ['data:/data', line], more);
const getWeb = (shop: Shop): Service => shop.cluster.view.services.byName('web')!;
const isHeld = (shop: Shop): boolean => findUnacceptedData(shop.cluster.view, getWeb(shop)).length > 0;
const isRejectedByNode = (shop: Shop): boolean => hasDataToAccept(shop.cluster.view, getWeb(shop));
const rollBack = (shop: Shop): Promise<void> =>
  shop.cluster.change(...buildServiceRestoration(shop.moment, getWeb(shop), FLAT, { isAutomatic: true }));

async function writeLate(
  release: ServiceSpec,
  prepare?: (shop: Shop) => unknown,
  evidence: 'served' | 'changed' = 'served',
): Promise<Shop> {
  const shop = await Shop.start();
  await prepare?.(shop);
  await shop.run(FLAT, 'served');
  await shop.run(release, 'unwritten');
  assert.ok(mayRollBackTo(shop.cluster.view, getWeb(shop), FLAT));
  shop.cluster.stops = () => false;
  await rollBack(shop);
  await shop.report(release.task_template.container_spec.mounts[1]!.source, { in_use: false }, evidence);
  return shop;
}

const putFolder = (content: 'file' | 'empty', path: string) => (shop: Shop) =>
  shop.hosts.put(content, [`h1:${path}`, `h2:${path}`, `h3:${path}`]);

test('late writes: the next task waits until a user accepts the loss', async () => {
  const shop = await writeLate(withMount('up:/data/up'));
  assert.ok(isHeld(shop));
  await shop.write(FLAT, { acceptsOlderData: true });
  assert.ok(!isRejectedByNode(shop));
});

test('late writes: no task waits for what the rollback could have dropped if it had known', async () => {
  const uploads = withMount('up:/uploads');
  const cases = {
    'a task that was never ready': () => writeLate(uploads, undefined, 'changed'),
    "a cache's target": () => writeLate(withMount('up:/app/cache')),
    'x-on-loss': () => writeLate(withMount('up:/uploads', { volumes: [{ source: 'up', on_loss: 'empty' }] })),
    'another writer': () => writeLate(uploads, (shop) => shop.write(service('worker', ['up:/uploads']))),
    'a single file': () => writeLate(withMount('/srv/app.db:/app/app.db'), putFolder('file', '/srv/app.db')),
  };
  for (const [name, run] of Object.entries(cases)) assert.ok(!isRejectedByNode(await run()), name);
});

test('late writes: consent reaches a node that does not know that the folder is empty', async () => {
  const shop = await writeLate(withMount('/srv/spool:/var/lib/spool'), putFolder('empty', '/srv/spool'));
  assert.deepEqual([isHeld(shop), isRejectedByNode(shop)], [false, true]);
  await shop.write(FLAT, { acceptsOlderData: true });
  assert.ok(!isRejectedByNode(shop));
});

test('late writes: if the release fails again, no second rollback leaves them', async () => {
  const release = withMount('up:/uploads');
  const shop = await writeLate(release);
  const records = [...shop.cluster.view.nodes.values()].flatMap((node) => node.description!.write_records);
  const { epoch } = records.find(({ volume }) => volume === 'up')!;
  shop.cluster.stops = () => true;
  await shop.cluster.settle(60_000);
  shop.cluster.ends = () => 'failed';
  await shop.run(release, 'unwritten');
  await shop.report('up', { epoch, change_epoch: epoch, in_use: false });
  assert.equal(mayRollBackTo(shop.cluster.view, getWeb(shop), FLAT), false);
});
