import assert from 'node:assert/strict';
import test from 'node:test';
import type { MountInput } from '../../proto/gen/swarm/v1/Mount.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { named, risks } from './testing/cluster.js';

const redis = (version: number, mounts: MountInput[] = [], labels = {}): ServiceSpec =>
  makeServiceSpec({ name: 'db', labels, task_template: { container_spec: { image: `redis:${version}`, mounts } } });

/** Only the new image can be read, and it declares these volumes. */
function plan(spec: ServiceSpec, before?: ServiceSpec, Volumes: object = { '/data/': {} }): Promise<string> {
  return risks(spec, { ...(before && { before }), images: { [spec.task_template.container_spec.image]: { Volumes } } });
}

test('a new service is told of each anonymous volume that is no cache', async () => {
  assert.match(await plan(redis(7, [named('', '/own')])), /volume at \/data \(a VOLUME of its image\), \/own, so/);
  assert.equal(await plan(redis(7, [named('shop_data')])), '');
  assert.equal(await plan(redis(7, [], { 'swarm.cache-volumes': '/data' })), '');
});

test('a volume above the VOLUME of PostgreSQL is a question, also before any node has the image', async () => {
  const [home, data] = ['/var/lib/postgresql', '/var/lib/postgresql/data'];
  const postgres = (version: number, mounts: MountInput[], labels = {}): ServiceSpec =>
    makeServiceSpec({
      name: 'db',
      labels,
      task_template: { container_spec: { image: `postgres:${version}`, mounts } },
    });
  const above = [named('db', home)];
  const advice = new RegExp(`^ANONYMOUS_DATA db: what it writes to ${data} is not in the volume db,`);
  assert.match(await risks(postgres(15, above)), advice);
  assert.match(await risks(postgres(15, above), { before: postgres(15, [named('db', data)]) }), advice);
  assert.equal(await risks(postgres(15, above), { before: postgres(15, above) }), '');
  assert.doesNotMatch(await risks(postgres(15, [...above, named('', data)])), advice);
  assert.equal(await risks(postgres(15, above, { 'swarm.cache-volumes': data })), '');
  assert.equal(await risks(postgres(15, [named('db', `${data}/`)])), '');
  assert.equal(await risks(postgres(18, above)), '');
});

const planMongo = (spec: ServiceSpec, before?: ServiceSpec): Promise<string> =>
  plan(spec, before, { '/data/configdb': {}, '/data/db': {} });

const member = (image: string, args: string[] = [], mounts = [named('db', '/data/db')]): ServiceSpec =>
  makeServiceSpec({ name: 'db', task_template: { container_spec: { image, args, mounts } } });

test("a VOLUME beside a database's data directory counts only if the server uses it", async () => {
  assert.equal(await planMongo(member('mongo:8', ['mongod', '--replSet', 'rs'])), '');
  assert.match(await planMongo(member('mongo:8', [], [])), /volume at \/data\/db \(a VOLUME of its image\), so/);
  assert.match(await planMongo(member('mongo:8', ['--configsvr'])), /volume at \/data\/configdb/);
  assert.match(await planMongo(member('unknown:8')), /volume at \/data\/configdb/);
});

test('a VOLUME that the last image had too is not new, even if no node has that image', async () => {
  assert.equal(await planMongo(member('unknown:8'), member('unknown:7')), '');
});
