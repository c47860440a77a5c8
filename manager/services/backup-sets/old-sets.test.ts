/** The fixture has the repositories of a `SetWorld` whose services mount a secret and a config, as that commit wrote them. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { before } from 'node:test';
import type { StoredBackup } from '../../../model/volume/calls/backup.js';
import { prepareVirtualTime, SetWorld } from './testing/set-world.js';

const FILE = join(import.meta.dirname, '../../../../manager/services/backup-sets/testdata/set-33a02e38.json');
type Repositories = Record<string, (StoredBackup & { data: string; counts: boolean; archive?: string })[]>;

before(() => prepareVirtualTime({ isCheap: false }));

test('a new cluster restores a set of 33a02e38 whole', async () => {
  const world = await SetWorld.openEmpty('new');
  for (const [name, snapshots] of Object.entries(JSON.parse(readFileSync(FILE, 'utf8')) as Repositories))
    world.nodes.repositories.set(
      name,
      snapshots.map(({ archive = '', ...snapshot }) => ({ ...snapshot, archive: Buffer.from(archive, 'base64') })),
    );
  await world.beginRestore();
  assert.match(await world.result(), /^succeeded/);
  assert.deepEqual(world.serving(), ['app:1 first', 'app:1 first']);
  const { view } = world.cluster;
  const { secrets, configs } = view.services.byName('shop_a')!.spec.task_template.container_spec;
  assert.equal(String(view.secrets.get(secrets[0]!.secret_id)?.spec.data), 'hunter2');
  assert.equal(String(view.configs.get(configs[0]!.config_id)?.spec.data), 'hello');
});
