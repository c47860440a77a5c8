/** Replicas on one named volume without `x-shared`, stored as users' requests are, and placed by the leader's loops. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { runToCompletion } from '../../../lib/slices.js';
import { MULTI_WRITER_LABEL } from '../../../model/labels.js';
import { simulateChanges } from '../../services/scheduler/preview.js';
import { ask } from '../../testing/questions.js';
import { specOf, START_FIRST, VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';
import { checkServerReplicas } from '../validate/server-replicas.js';
import { buildServiceCreation, buildServiceUpdate } from './service-writes.js';

const replicas = (count: number) => ({ mode: { replicated: { replicas: count } } });
const COPIES = { volumes: [{ source: 'data', separate_copies: true }] };
const PGDATA = '/var/lib/postgresql/data';

function running(image: string, target: string, placement = {}): SpecOverrides {
  return {
    task_template: { container_spec: { image, mounts: [{ type: 'volume', source: 'data', target }] }, placement },
  };
}

/** Unlike `VolumeCluster.deploy`, which stores a service as the last release did. Returns the number of writes. */
async function request(c: VolumeCluster, name: string, overrides: SpecOverrides = {}): Promise<number> {
  const moment = { view: c.view, now: c.clock.now() };
  const [stored, spec] = [c.view.services.byName(name), specOf(name, overrides)];
  const changes = stored ? buildServiceUpdate(moment, stored, spec, {}) : buildServiceCreation(moment, name, spec, {});
  await c.change(...changes);
  await c.settle(60_000);
  return changes.length;
}

const listNodes = (c: VolumeCluster, name: string): string =>
  c.shown(name).replaceAll('running on ', '').split(', ').sort().join(' ');

test('replicas share a volume: scaled or new, writers or readers, also with a placement preference', async () => {
  const c = await VolumeCluster.start('empty');
  await request(c, 'web');
  await request(c, 'web', replicas(3));
  await request(c, 'nginx', { ...replicas(2), mounts: ['data:ro'] });
  await request(c, 'thumbs', {
    ...replicas(2),
    ...running('app:1', '/a', { preferences: [{ spread: { spread_descriptor: 'node.id' } }] }),
  });
  assert.deepEqual(
    ['web', 'nginx', 'thumbs'].map((name) => listNodes(c, name)),
    ['h1 h1 h1', 'h1 h1', 'h1 h1'],
  );
  assert.equal(await request(c, 'web', replicas(3)), 0);
  await c.setDown('h1');
  await c.settle(3600_000);
  assert.doesNotMatch(c.shown('web'), /h2|h3/);
});

test('a dry run places replicas on the node of the volume that they will share', async () => {
  const c = await VolumeCluster.start();
  await request(c, 'web', { cpus: 1 });
  const change = { specs: [specOf('web', { ...replicas(3), cpus: 1 })], remove_services: [] };
  const { services } = runToCompletion(simulateChanges(c.view, change, c.clock.now()));
  assert.equal(services[0]?.unplaced_tasks, 1);
});

test('a file that spreads its replicas gets copies', async () => {
  const ports = [{ target_port: 80, published_port: 80, publish_mode: 'host' } as const];
  const files: SpecOverrides[] = [
    COPIES,
    { volumes: [{ source: 'data', on_loss: 'empty' }] },
    { quorum: { group: 'store' } },
    { mounts: ['data-{{.Task.Slot}}'] },
    { isSeeded: true },
    running('app:1', '/a', { max_replicas: 1 }),
    { endpoint_spec: { ports } },
  ];
  for (const file of files) {
    const c = await VolumeCluster.start();
    await request(c, 'web', { ...replicas(2), ...file });
    assert.deepEqual(c.view.services.byName('web')?.shared_volumes, [], JSON.stringify(file));
    if (!file.endpoint_spec) assert.equal(listNodes(c, 'web'), 'h1 h2', JSON.stringify(file));
  }
});

test('replicas keep their copies through a redeploy, an update, a scale to zero and a removal', async () => {
  const c = await VolumeCluster.start();
  await c.deploy('web', replicas(2));
  assert.equal(await ask(c, { web: replicas(2) }), '');
  assert.equal(await request(c, 'web', replicas(2)), 0);
  const update = { ...replicas(2), image: 'app:2' };
  const interruptions = [
    () => c.settle(),
    () => request(c, 'web', { ...update, ...replicas(0) }),
    () => c.remove('web'),
  ];
  for (const interrupt of interruptions) {
    await interrupt();
    await request(c, 'web', update);
    assert.equal(listNodes(c, 'web'), 'h1 h2');
  }
});

test('replicas that have shared go on without x-shared, and through a scale to zero, beside split copies', async () => {
  const c = await VolumeCluster.start();
  await c.deploy('web', replicas(2));
  await request(c, 'web', { ...replicas(2), volumes: [{ source: 'data', shared_by_tasks: true }] });
  for (const count of [3, 0, 3]) await request(c, 'web', replicas(count));
  assert.equal(listNodes(c, 'web'), 'h1 h1 h1');
});

test('after a scale-down to one replica, an update stops the writer first again', async () => {
  const c = await VolumeCluster.start();
  for (const count of [2, 1]) await request(c, 'web', { ...replicas(count), ...START_FIRST });
  c.mostAtOnce = 0;
  await request(c, 'web', { ...START_FIRST, image: 'app:2' });
  assert.deepEqual([c.task('web').spec.container_spec.image, c.mostAtOnce], ['app:2', 1]);
});

test("replicas do not make another service's cache wait for a lost node", async () => {
  const c = await VolumeCluster.start();
  await request(c, 'cache', { volumes: [{ source: 'data', on_loss: 'empty' }] });
  await request(c, 'viewer', { ...replicas(2), mounts: ['data:ro'] });
  await c.setDown('h1');
  await c.settle(3600_000);
  assert.match(c.shown('cache'), /^running on h[23]/);
});

test('a second replica of a server is refused on the same files, and asked about on an empty copy', async () => {
  const refusal = { code: 'VOLUME_HAS_SERVER', message: /several servers on the files of the volume data/ };
  const servers = [
    running('postgres:15', PGDATA),
    running('redis:7', '/data'),
    running('own-database:1', PGDATA),
    running('rabbitmq:4', '/var/lib/rabbitmq'),
  ];
  for (const db of servers) {
    const c = await VolumeCluster.start();
    assert.throws(() => checkServerReplicas(c.view, specOf('db', { ...db, ...replicas(2) })), refusal);
    await request(c, 'db', db);
    assert.throws(() => checkServerReplicas(c.view, specOf('db', { ...db, ...replicas(2) })), refusal);
  }
  const c = await VolumeCluster.start();
  const postgres = running('postgres:15', PGDATA);
  checkServerReplicas(c.view, specOf('db', { ...postgres, ...replicas(2), labels: { [MULTI_WRITER_LABEL]: PGDATA } }));
  checkServerReplicas(c.view, specOf('web', { ...running('app:1', '/app/uploads'), ...replicas(2) }));
  const cache = { volumes: [{ source: 'data', on_loss: 'empty' as const }] };
  for (const db of [
    running('postgres:15', PGDATA, { max_replicas: 1 }),
    { ...postgres, ...COPIES },
    { ...postgres, ...cache },
  ]) {
    await request(c, 'db', db);
    assert.match(await ask(c, { db: { ...db, ...replicas(2) } }), /^SPLIT_DATA db: .* PostgreSQL servers cannot share/);
  }
});
