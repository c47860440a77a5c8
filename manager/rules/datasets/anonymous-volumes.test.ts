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
  await assert.rejects(shop.write(withMount('/data/uploads'), { accept: [] }), { code: 'EMPTY_DATA' });
  await shop.write(withMount('/data/uploads'));
  await c.settle(60_000);
  assert.deepEqual([c.shown('web'), shop.plan(withMount('/data/uploads', 'app:2'))], ['running on h1', '']);
});

test('anonymous volumes: a new mount asks before it hides uploads or a database beside code, but not a cache', async () => {
  for (const content of ['files', 'store_with_code', 'cache'] as const) {
    const shop = await Shop.start();
    await shop.write(withMount());
    const task = shop.cluster.task('web');
    const written_anonymous_volumes = [{ name: 'a'.repeat(64), target: '/var/www/html', content }];
    const object = { ...task, status: { ...task.status, written_anonymous_volumes } };
    await shop.cluster.change({ action: 'update', kind: 'task', object });

    assert.match(
      shop.plan(withMount('/var/www/html/uploads')),
      content === 'cache' ? /^$/ : /hides the files/,
      content,
    );
    // A new image gets a new volume, about which another question asks.
    assert.equal(shop.plan(withMount('/var/www/html/uploads', 'app:2')), '', content);
  }
});

test("anonymous volumes: another data folder in a slot's volume is asked about, and stops a rollback once it has served", async () => {
  const target = '/var/lib/postgresql/data';
  const withFolder = (path: string): ServiceSpec =>
    specOf('db', { task_template: { container_spec: { image: 'postgres:17', env: [`PGDATA=${path}`] } } });
  const shop = await Shop.start();
  const c = shop.cluster;
  const [first, second] = [withFolder(target), withFolder(`${target}/next`)];
  await shop.write(first);
  const task = c.task('db');
  const status = { ...task.status, written_anonymous_volumes: [{ name: 'a'.repeat(64), target }] };
  await c.change({ action: 'update', kind: 'task', object: { ...task, status } });

  assert.equal(shop.plan(first), '');
  assert.match(shop.plan(withFolder('/elsewhere')), /would run without its data/);
  assert.match(shop.plan(second), /new volume a{64} \(data folder next\) .* starts empty/);
  await assert.rejects(shop.write(second, { accept: [] }), { code: 'EMPTY_DATA' });
  await shop.write(second);
  await c.settle(60_000);
  assert.deepEqual([shop.plan(second), shop.listRefused([first])], ['', ['user', 'rollback']]);
});
