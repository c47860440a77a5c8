/** A ready task writes to a mount after the check of an automatic rollback, which drops that mount. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { STACK_LABEL } from '../../../model/labels.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import { Shop } from '../../testing/shop.js';
import { specOf, type SpecOverrides } from '../../testing/volume-cluster.js';
import { buildServiceRestoration } from '../specs/service-writes.js';
import { findAwaitedData } from './admit.js';
import { ANY_DATA_CONSENT, mayRollBackTo } from './changes.js';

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
const isHeld = (shop: Shop): boolean => findAwaitedData(shop.cluster.view, getWeb(shop)).length > 0;

async function writeLate(
  release: ServiceSpec,
  prepare?: (shop: Shop) => unknown,
  evidence: 'served' | 'changed' = 'served',
): Promise<Shop> {
  const shop = await Shop.start();
  await prepare?.(shop);
  await shop.run(FLAT, 'served');
  shop.cluster.ends = () => 'failed';
  await shop.run(release, 'unwritten');
  assert.ok(mayRollBackTo(shop.cluster.view, FLAT));
  await shop.cluster.change(...buildServiceRestoration(shop.moment, getWeb(shop), FLAT, { isAutomatic: true }));
  await shop.report(release.task_template.container_spec.mounts[1]!.source, { in_use: false }, evidence);
  return shop;
}

test('late writes: the next task waits until a user accepts the loss', async () => {
  const shop = await writeLate(withMount('up:/data/up'));
  assert.ok(isHeld(shop));
  await shop.write(FLAT, ANY_DATA_CONSENT);
  assert.ok(!isHeld(shop));
});

test('late writes: no task waits for what the rollback could have dropped if it had known', async () => {
  const uploads = withMount('up:/uploads');
  const putFile = (shop: Shop) => shop.hosts.put('file', ['h1:/srv/app.db', 'h2:/srv/app.db', 'h3:/srv/app.db']);
  const cases = {
    'a task that was never ready': () => writeLate(uploads, undefined, 'changed'),
    "a cache's target": () => writeLate(withMount('up:/app/cache')),
    'x-on-loss': () => writeLate(withMount('up:/uploads', { volumes: [{ source: 'up', on_loss: 'empty' }] })),
    'another writer': () => writeLate(uploads, (shop) => shop.write(service('worker', ['up:/uploads']))),
    'a single file': () => writeLate(withMount('/srv/app.db:/app/app.db'), putFile),
  };
  for (const [name, run] of Object.entries(cases)) assert.ok(!isHeld(await run()), name);
});

test('late writes: if the release fails again, no second rollback leaves them', async () => {
  const release = withMount('up:/uploads');
  const shop = await writeLate(release);
  await shop.run(release, 'unwritten');
  assert.equal(mayRollBackTo(shop.cluster.view, FLAT), false);
});
