// Tier: promises
/** A set is made after a release that has not succeeded, and restored in a new cluster. */
import assert from 'node:assert/strict';
import test, { before } from 'node:test';
import { makeSecret, makeServiceSpec } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { JOB, specOf, type SpecOverrides } from '../../testing/volume-cluster.js';
import { RevisionRecorder } from '../revisions/recorder.js';
import { chooseSetServices } from './service-versions.js';
import { prepareVirtualTime, SetWorld } from './testing/set-world.js';

before(() => prepareVirtualTime());

/** The name of its image is that of the service. The tag "bad" fails. */
const service = (image: string, more: SpecOverrides = {}): ServiceSpec =>
  specOf(`shop_${image.replace(/:.*/, '')}`, { image, mounts: [], stack_backup: { target: 'vault' }, ...more });
const withContainer = (spec: ServiceSpec, more: object): ServiceSpec =>
  makeServiceSpec({
    ...spec,
    task_template: { ...spec.task_template, container_spec: { ...spec.task_template.container_spec, ...more } },
  });
const migration = (tag: string): ServiceSpec => {
  const spec = service(`migrate:${tag}`, JOB);
  return makeServiceSpec({ ...spec, task_template: { ...spec.task_template, restart_policy: { condition: 'none' } } });
};
const WITH_DATA = { mounts: ['shop_web'] };
const MIGRATED: SpecOverrides = { ...WITH_DATA, depends_on: [{ service: 'shop_migrate', condition: 'completed' }] };

async function openCluster(id: string) {
  const world = await SetWorld.openEmpty(id);
  const migrations: string[] = [];
  world.cluster.ends = ({
    spec: {
      container_spec: { image },
    },
  }) => {
    if (image.startsWith('migrate:')) migrations.push(image);
    if (image.endsWith(':bad')) return 'failed';
    return image.startsWith('migrate:') ? 'complete' : undefined;
  };
  new RevisionRecorder(world.cluster.options).start();
  return { world, migrations };
}

async function release(...releases: ServiceSpec[][]): Promise<SetWorld> {
  const { world } = await openCluster('c');
  for (const specs of releases) await world.release(specs);
  for (const { node_id, name } of world.cluster.view.volumes.values())
    world.nodes.data.set(`${node_id}:${name}`, 'rows');
  return world;
}

async function backUpAndRestore(old: SetWorld) {
  assert.match(await old.backUp(), /^succeeded/);
  const { world, migrations } = await openCluster('new');
  for (const [name, snapshots] of old.nodes.repositories) world.nodes.repositories.set(name, snapshots);
  const { set } = await world.beginRestore();
  assert.match(await world.result(), /^succeeded/);
  assert.deepEqual(migrations, []);
  return {
    revision: set?.revision,
    warnings: old.record().history.at(-1)!.warnings,
    images: [...world.cluster.view.services.values()].map(({ spec }) => spec.task_template.container_spec.image).sort(),
    serving: world
      .serving()
      .map((pair) => pair.replace(' undefined', ''))
      .sort(),
  };
}

test('after a failed migration, the set has what served, and a service that the release has updated', async () => {
  const world = await release(
    [migration('1'), service('web:1', MIGRATED), service('cache:1')],
    [migration('bad'), service('web:2', MIGRATED), service('cache:2')],
  );
  assert.deepEqual(await backUpAndRestore(world), {
    revision: 1,
    images: ['cache:2', 'migrate:1', 'web:1'],
    serving: ['cache:2', 'web:1 rows'],
    warnings: ['migrate', 'web'].map(
      (name) =>
        `the set has the last working version of shop_${name} (${name}:1 from revision 1), since its update has not succeeded`,
    ),
  });
});

test('a migration that has succeeded stays, and does not run again, although its service has failed', async () => {
  const world = await release(
    [migration('1'), service('web:1', MIGRATED)],
    [migration('2'), service('web:bad', MIGRATED)],
  );
  const { images, serving } = await backUpAndRestore(world);
  assert.deepEqual([images, serving], [['migrate:2', 'web:1'], ['web:1 rows']]);
});

test('of the services that a failed release has added, the set has only those that run', async () => {
  const world = await release(
    [service('web:1', WITH_DATA)],
    [
      migration('bad'),
      service('web:1', MIGRATED),
      service('search:bad', { mounts: ['shop_search'] }),
      service('cache:1'),
    ],
  );
  const { images, serving, warnings } = await backUpAndRestore(world);
  assert.deepEqual(
    [images, serving],
    [
      ['cache:1', 'web:1'],
      ['cache:1', 'web:1 rows'],
    ],
  );
  assert.deepEqual(
    warnings.toSorted(),
    ['migrate', 'search'].map((name) => `the set leaves out shop_${name}, which is new and has never run well`),
  );
});

test('in a new swarm, a restored task has the host name under which its data was written', async () => {
  const old = await release([service('web:1', WITH_DATA)]);
  // The task of an older release has its container's id as its name.
  const task = { ...old.cluster.task('shop_web'), default_hostname: '' };
  await old.cluster.change({ action: 'update', kind: 'task', object: task });
  assert.match(await old.backUp(), /^succeeded/);
  const { world } = await openCluster('new');
  for (const [name, snapshots] of old.nodes.repositories) world.nodes.repositories.set(name, snapshots);
  await world.beginRestore();
  assert.match(await world.result(), /^succeeded/);
  assert.equal(
    world.cluster.task('shop_web').default_hostname,
    task.status.container_status!.container_id.slice(0, 12),
  );
});

test("in a new swarm, a service of Docker's client is restored as one", async () => {
  const old = await release([service('web:1', WITH_DATA), service('api:1')]);
  const object = { ...old.cluster.view.services.byName('shop_web')!, docker_semantics: true };
  await old.cluster.change({ action: 'update', kind: 'service', object });
  assert.match(await old.backUp(), /^succeeded/);
  const { world } = await openCluster('new');
  for (const [name, snapshots] of old.nodes.repositories) world.nodes.repositories.set(name, snapshots);
  await world.beginRestore();
  assert.match(await world.result(), /^succeeded/);
  const flags = ['shop_web', 'shop_api'].map((name) => world.cluster.view.services.byName(name)?.docker_semantics);
  assert.deepEqual(flags, [true, false]);
});

test('while canaries wait, the set has the stable version', async () => {
  const canary = { canary: { tasks: 1 } };
  const world = await release([service('web:1', canary)], [service('web:2', canary)]);
  assert.equal(world.serving().length, 2);
  assert.deepEqual((await backUpAndRestore(world)).serving, ['web:1']);
});

test('after a good release, the set has it, also for services without tasks', async () => {
  const idle = { mode: { replicated: { replicas: 0 } } };
  const build = (tag: string) => [migration(tag), service(`web:${tag}`, MIGRATED), service(`shell:${tag}`, idle)];
  assert.deepEqual(await backUpAndRestore(await release(build('1'), build('2'))), {
    revision: 2,
    images: ['migrate:2', 'shell:2', 'web:2'],
    serving: ['web:2 rows'],
    warnings: [],
  });
});

test('the set has the secrets of the version that it stores', async () => {
  const { world } = await openCluster('c');
  for (const [id, tag] of [
    ['old', '1'],
    ['new', 'bad'],
  ] as const) {
    const object = makeSecret({ id, spec: { name: id, data: Buffer.from(id) } });
    await world.cluster.change({ action: 'create', kind: 'secret', object });
    const secrets = [{ secret_id: id, secret_name: id, file: { name: 'key', uid: '0', gid: '0' } }];
    await world.release([withContainer(service(`web:${tag}`), { secrets })]);
  }
  await world.backUp();
  const { steps } = await world.beginRestore({ dry_run: true });
  assert.deepEqual(
    steps.flatMap(({ kind, name }) => (kind === 'secret' ? name : [])),
    ['old'],
  );
});

test('while canaries wait, a volume of the project has the project files of the stable version', async () => {
  const build = (tag: string) => [
    withContainer(service(`web:${tag}`, { mounts: ['shop_web:ro'], canary: { tasks: 1 } }), {
      project_mounts: [{ path: './site', volume: 'shop_web', digest: tag.repeat(64) }],
    }),
  ];
  const { cluster } = await release(build('1'), build('2'));
  const [web] = chooseSetServices(cluster.view, 'shop', []).services;
  assert.equal(web?.spec.task_template.container_spec.project_mounts[0]?.digest, '1'.repeat(64));
});

test('without a version that has worked, the set has the present one, and warns', async () => {
  const world = await release([service('web:bad'), service('cache:1')]);
  assert.match(await world.backUp(), /^succeeded/);
  assert.match(
    world.record().history.at(-1)!.warnings.join(),
    /^a restore may fail to start shop_web: it has never run well/,
  );
  assert.equal((await world.beginRestore({ dry_run: true })).steps.length, 2);
});

test('an earlier version is not stored if the set lacks its data', async () => {
  const { cluster } = await release([service('web:1', WITH_DATA)], [service('web:bad', { mounts: ['shop_other'] })]);
  const { services, warnings } = chooseSetServices(cluster.view, 'shop', []);
  assert.equal(services[0]?.spec.task_template.container_spec.image, 'web:bad');
  assert.match(warnings.join(), /has its data in another place/);
});
