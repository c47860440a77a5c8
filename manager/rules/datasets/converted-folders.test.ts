import assert from 'node:assert/strict';
import test from 'node:test';
import { makeServiceSpec } from '../../../proto/objects.js';
import { createStoreDraft } from '../../store/draft.js';
import { DatasetTable } from '../../store/tables.js';
import { app, Shop } from '../../testing/shop.js';
import { ANY_DATA_CONSENT, rebindServices } from './changes.js';

const [folder, plain] = [app('db', '/srv/project/data'), app('db', 'copy')];
const project_mounts = [{ path: './data', volume: 'copy', is_data: true }];
const container_spec = { ...plain.task_template.container_spec, project_mounts };
const volume = makeServiceSpec({ ...plain, task_template: { ...plain.task_template, container_spec } });

async function startOnFolder(): Promise<Shop> {
  const shop = await Shop.start();
  shop.hosts.put('files', ['h1:/srv/project/data']);
  await shop.run(folder, 'served');
  return shop;
}

test('converted folders: a return to the volume is asked about once the service has written to the folder again', async () => {
  const shop = await startOnFolder();
  assert.deepEqual(shop.listRefused([volume]), []);
  await shop.run(volume, 'served');
  await shop.write(folder, ANY_DATA_CONSENT);
  await shop.run(folder, 'served');
  assert.deepEqual(shop.listRefused([volume]), ['user', 'rollback']);
  await shop.write(volume, ANY_DATA_CONSENT);
  await shop.cluster.settle(60_000);
  assert.match(shop.cluster.shown('db'), /^running/);
});

test('converted folders: an open task on the folder raises a question only if it began after the conversion', async () => {
  const shop = await startOnFolder();
  const { cluster } = shop;
  const { spec, data_epoch } = cluster.view.services.byName('db')!;
  await shop.run(volume, 'served');
  const converted = cluster.view.services.byName('db')!;
  /** As with restored managers, which are back on the folder, and have a task there of which no node has a record. */
  const listFindings = (ready_epoch: number): string[] => {
    const view = { ...createStoreDraft(cluster.view), datasets: new DatasetTable() };
    view.services.put({ ...converted, spec, data_epoch });
    for (const dataset of cluster.view.datasets.values()) {
      const is_bound = dataset.location.volume === '';
      const changes = { is_bound, in_use: false, opened_epoch: 0, ready_epoch: is_bound ? ready_epoch : 0 };
      view.datasets.put({ ...dataset, uses: dataset.uses.map((use) => ({ ...use, ...changes })) });
    }
    const { findings } = rebindServices({ view, now: cluster.clock.now() }, { specs: [volume], remove_services: [] });
    return findings.map(({ kind }) => kind);
  };
  assert.deepEqual([listFindings(converted.data_epoch - 1), listFindings(converted.data_epoch)], [[], ['older']]);
});
