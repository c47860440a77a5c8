// Tier: promises
/** The backup sets of earlier commits are listed and restored. manager/testdata/README.md describes most fixtures. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { before } from 'node:test';
import { toStoredBackups } from '../../../agent/backups/snapshots.js';
import { must } from '../../../lib/assert.js';
import type { StoredBackup } from '../../../model/volume/calls/backup.js';
import type { ListBackupSetsResponse } from '../../../proto/gen/swarm/v1/ListBackupSetsResponse.js';
import { makeService } from '../../../proto/objects.js';
import type { Service } from '../../../proto/types.js';
import { NEVER } from '../../data/backups/testing/backup-world.js';
import { buildIngressNetwork } from '../../rules/networks/ingress.js';
import type { StoreView } from '../../store/types.js';
import { listFixtures, type Fixture } from '../../testing/fixtures.js';
import { OldManager } from '../../testing/old-manager.js';
import { prepareVirtualTime, SetWorld } from './testing/set-world.js';

/** The repositories of a `SetWorld` whose services mount a secret and a config, as that commit wrote them. */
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

/** Returns a new cluster whose target has what restic has read from the fixture's target. */
async function openTarget({ target }: Fixture): Promise<SetWorld> {
  const world = await SetWorld.openEmpty('new');
  const { repositories, recovery_key } = must(target, 'a target');
  const object = { ...world.cluster.view.backupTargets.get('v')!, recovery_keys: [recovery_key] };
  await world.cluster.change(
    { action: 'update', kind: 'backup_target', object },
    { action: 'create', kind: 'network', object: buildIngressNetwork('ingress', false) },
  );
  for (const [name, snapshots] of Object.entries(repositories))
    world.nodes.repositories.set(
      name,
      snapshots.flatMap(({ snapshot, files }) =>
        toStoredBackups([snapshot]).map((backup) => ({
          ...backup,
          counts: true,
          data: Buffer.from(files['data/note'] ?? '', 'base64').toString(),
          archive: Buffer.from(files['set.tar'] ?? '', 'base64'),
        })),
      ),
    );
  return world;
}

for (const fixture of listFixtures().filter(({ target }) => target)) {
  const { sets } = fixture.answers.find(({ method }) => method === 'ListBackupSets')!
    .response as ListBackupSetsResponse;

  test(`${fixture.commit}: a new cluster lists the sets as that commit did`, async () => {
    const world = await openTarget(fixture);
    const listed = await world.answer(world.api.list({ stack: '', target: 'vault' }, NEVER));
    assert.partialDeepStrictEqual(listed.sets, sets);
    assert.deepEqual([listed.sets.length, listed.warnings], [sets.length, []]);
  });

  for (const { id, stack, missing_volumes } of sets)
    test(`${fixture.commit}: a new cluster restores the set ${id} of ${stack} whole`, async () => {
      const world = await openTarget(fixture);
      const { view } = world.cluster;
      if (missing_volumes.length > 0) await assert.rejects(world.beginRestore({ stack, set: id }), /--allow-partial/);
      await world.beginRestore({ stack, set: id, allow_partial: missing_volumes.length > 0 });
      assert.match(await world.result(stack), /^succeeded/);

      await using old = new OldManager(fixture);
      const before = (await old.openBackup()).store.view;
      const describe = (state: StoreView, { spec: current, previous_spec }: Service, isBeforeUpgrade = false) => {
        const { secrets, configs, ...container } = (isBeforeUpgrade ? previous_spec! : current).task_template
          .container_spec;
        return {
          // Ids are new. Sealed values are named by their variables, and compared below.
          container: JSON.parse(JSON.stringify(container).replace(/"secret_id":"\w+"/g, '"secret_id":""')) as object,
          secrets: secrets.map(({ secret_id, file }) => [file, String(state.secrets.get(secret_id)?.spec.data)]),
          configs: configs.map(({ config_id, file }) => [file, String(state.configs.get(config_id)?.spec.data)]),
          mode: current.mode,
          ports: current.endpoint_spec,
        };
      };
      const byName = (state: StoreView) =>
        [...state.services.byStack(stack)].sort((a, b) => a.spec.name.localeCompare(b.spec.name));
      assert.deepEqual(
        byName(view).map((service) => describe(view, service)),
        byName(before).map((service) => describe(before, service, stack === 'wiki')),
      );
      const listValues = (state: StoreView) =>
        state.variableSets
          .get(stack)
          ?.secret_ids.map((each) => String(state.secrets.get(each)?.spec.data))
          .sort();
      assert.deepEqual(listValues(view), listValues(before));

      const found = [...view.tasks.values()].flatMap(({ node_id, status, spec }) =>
        spec.container_spec.mounts
          .filter(({ target }) => target === '/data' && status.state === 'running')
          .map(({ source }) => world.nodes.data.get(`${node_id}:${source}`)),
      );
      const sources = stack === 'wiki' ? ['pages'] : ['./notes', 'orders', 'uploads'];
      assert.deepEqual(
        found.sort(),
        sources.map((source) => `written to ${source}\n`),
      );
      const filesets = Object.entries(fixture.hosts['h1']!.state).filter(([path]) => path.startsWith('filesets/'));
      assert.deepEqual(
        [...world.filesets].map(([key, content]) => [`filesets/${key}`, content.toString('base64')]),
        stack === 'wiki' ? [] : filesets,
      );
    });
}

test('the services of a manifest are migrated when it is read', async () => {
  const world = await SetWorld.open();
  const service = world.cluster.view.services.byName('shop_a')!;
  const object = makeService({ ...service, confinement: { holder: 'ci' } });
  await world.cluster.change({ action: 'update', kind: 'service', object });
  assert.match(await world.backUp(), /^succeeded/);
  await world.beginRestore();
  assert.match(await world.result(), /^succeeded/);
  const { confinement } = world.cluster.view.services.byName('shop_a')!;
  assert.partialDeepStrictEqual(confinement, { stacks: ['shop'], inherited_volumes: ['shop_a'] });
});
