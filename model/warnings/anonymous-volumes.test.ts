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

test('an anonymous volume beside the named ones needs no warning', async () => {
  assert.equal(await plan(redis(7, [named('', '/own')])), '');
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

const member = (image: string, args: string[] = [], mounts = [named('db', '/data')]): ServiceSpec =>
  makeServiceSpec({ name: 'db', task_template: { container_spec: { image, args, mounts } } });

test("a VOLUME beside a database's data directory counts only if the server uses it", async () => {
  const mounts = [named('all', '/data'), named('db', '/data/db')];
  assert.equal(await planMongo(member('mongo:8', ['mongod', '--replSet', 'rs'], mounts)), '');
  assert.match(await planMongo(member('mongo:8')), /writes to \/data\/db is not in/);
  assert.match(await planMongo(member('mongo:8', ['--configsvr'], mounts)), /writes to \/data\/configdb is not in/);
  assert.match(await planMongo(member('unknown:8', [], mounts)), /writes to \/data\/configdb is not in/);
});

test('a VOLUME that the last image had too is not new, even if no node has that image', async () => {
  assert.equal(await planMongo(member('unknown:8'), member('unknown:7')), '');
});
