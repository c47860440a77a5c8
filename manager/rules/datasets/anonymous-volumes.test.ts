import assert from 'node:assert/strict';
import test from 'node:test';
import { STACK_LABEL } from '../../../model/labels.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { Shop } from '../../testing/shop.js';
import { specOf } from '../../testing/volume-cluster.js';

function withMount(target?: string, image = 'app:1'): ServiceSpec {
  const mounts = target === undefined ? [] : [{ type: 'volume' as const, source: 'uploads', target }];
  return specOf('web', { labels: { [STACK_LABEL]: 'shop' }, task_template: { container_spec: { image, mounts } } });
}

test("anonymous volumes: a new mount that hides a folder of a slot's volume is asked about, once", async () => {
  const shop = await Shop.start();
  const c = shop.cluster;
  await shop.write(withMount());
  const task = c.task('web');
  const status = { ...task.status, written_anonymous_volumes: [{ name: 'a'.repeat(64), target: '/data' }] };
  await c.change({ action: 'update', kind: 'task', object: { ...task, status } });

  assert.match(
    shop.plan(withMount('/data/uploads')),
    /volume uploads at \/data\/uploads hides the files .* volume a{64} on h1/,
  );
  assert.deepEqual([shop.plan(withMount('/uploads')), shop.plan(withMount('/data/cache'))], ['', '']);
  await assert.rejects(shop.write(withMount('/data/uploads'), { acceptsEmptyData: false }), { code: 'EMPTY_DATA' });
  await shop.write(withMount('/data/uploads'));
  await c.settle(60_000);
  assert.deepEqual([c.shown('web'), shop.plan(withMount('/data/uploads', 'app:2'))], ['running on h1', '']);
});
