import assert from 'node:assert/strict';
import test from 'node:test';
import { CACHE_LABEL, STACK_LABEL } from '../../../model/labels.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { Shop } from '../../testing/shop.js';
import { specOf } from '../../testing/volume-cluster.js';
import { findDataRisks, mayRollBackTo } from './changes.js';

const LOGS = '/tmp/kraft-combined-logs';

function createService(source: string, { target = LOGS, image = 'app:1', labels = {} } = {}): ServiceSpec {
  const mounts = source === '' ? [] : [{ type: 'volume' as const, source, target }];
  const task_template = { container_spec: { image, mounts } };
  return specOf('web', { labels: { [STACK_LABEL]: 'shop', ...labels }, task_template });
}

async function serve(...versions: ServiceSpec[]): Promise<Shop> {
  const shop = await Shop.start();
  for (const spec of versions) await shop.run(spec, 'served');
  return shop;
}

const ask = ({ moment }: Shop, spec: ServiceSpec): string =>
  findDataRisks(moment, { specs: [spec], remove_services: [] })
    .questions.map(({ code }) => code)
    .join();

test("named data: a slip in a mount asks at any path, unless the owner's key makes it a cache", async () => {
  const shop = await serve(createService('events'));
  for (const [source, target] of [
    ['evnets', LOGS],
    ['events', '/tmp/kraft-logs'],
    ['', LOGS],
  ] as const) {
    assert.equal(ask(shop, createService(source, { target })), 'EMPTY_DATA', `${source}:${target}`);
    assert.equal(ask(shop, createService(source, { target, labels: { [CACHE_LABEL]: LOGS } })), '');
  }
});

test('named data: a release that has added or renamed a volume for logs rolls back without a question', async () => {
  for (const former of [createService(''), createService('old')]) {
    const shop = await serve(former, createService('logs'));
    assert.deepEqual([ask(shop, former), mayRollBackTo(shop.cluster.view, former)], ['', true]);
  }
});

test('named data: the data of a known program holds a rollback, although its path looks like logs', async () => {
  const [former, next] = ['old', 'new'].map((source) => createService(source, { image: 'apache/kafka:4.1.0' }));
  const shop = await serve(former!, next!);
  assert.deepEqual([ask(shop, former!), mayRollBackTo(shop.cluster.view, former!)], ['OLDER_DATA', false]);
});
