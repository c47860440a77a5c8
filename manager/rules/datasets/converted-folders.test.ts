import assert from 'node:assert/strict';
import test from 'node:test';
import { makeServiceSpec } from '../../../proto/objects.js';
import { app, Shop } from '../../testing/shop.js';
import { ANY_DATA_CONSENT } from './changes.js';

test('converted folders: a return to the volume is asked about once the service has written to the folder again', async () => {
  const shop = await Shop.start();
  shop.hosts.put('files', ['h1:/srv/project/data']);
  const [folder, plain] = [app('db', '/srv/project/data'), app('db', 'copy')];
  const project_mounts = [{ path: './data', volume: 'copy', is_data: true }];
  const container_spec = { ...plain.task_template.container_spec, project_mounts };
  const volume = makeServiceSpec({ ...plain, task_template: { ...plain.task_template, container_spec } });
  await shop.run(folder, 'served');
  assert.deepEqual(shop.listRefused([volume]), []);
  await shop.run(volume, 'served');
  await shop.write(folder, ANY_DATA_CONSENT);
  await shop.run(folder, 'served');
  assert.deepEqual(shop.listRefused([volume]), ['user', 'rollback']);
  await shop.write(volume, ANY_DATA_CONSENT);
  await shop.cluster.settle(60_000);
  assert.match(shop.cluster.shown('db'), /^running/);
});
