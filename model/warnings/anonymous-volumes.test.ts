import assert from 'node:assert/strict';
import test from 'node:test';
import type { AnonymousVolume } from '../../proto/gen/swarm/v1/AnonymousVolume.js';
import type { MountInput } from '../../proto/gen/swarm/v1/Mount.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { summarizeImageConfig } from '../image/config.js';
import { EMPTY_FORECAST } from '../service/forecast.js';
import { listAnonymousVolumeWarnings } from './anonymous-volumes.js';
import { fetchChangedImages } from './images.js';
import type { ProposedChanges, WarningRuleAccess } from './proposal.js';
import { accessTo, h1, named, taskOf, warnings } from './testing/cluster.js';

const { call } = accessTo({});

type ImageCalls = Pick<WarningRuleAccess['cluster'], 'listAnonymousVolumes' | 'findImageVolumes'>;

async function listWarnings(proposal: ProposedChanges, cluster: ImageCalls): Promise<string[]> {
  const images = await fetchChangedImages(proposal, { cluster, call });
  return listAnonymousVolumeWarnings({ ...proposal, images }, { cluster, call });
}

const redis = (version: number, mounts: MountInput[] = [], labels = {}): ServiceSpec =>
  makeServiceSpec({ name: 'db', labels, task_template: { container_spec: { image: `redis:${version}`, mounts } } });

/** Every image declares /data. `bytes`: what the task of `before` has written there. */
async function plan(spec: ServiceSpec, before: ServiceSpec | null = null, bytes = 0): Promise<string> {
  const volume: AnonymousVolume = {
    ...{ name: 'abc', node_id: 'h1', service: 'db', slot: 'db.1', target: '/data', kept_until: '' },
    ...{ is_written: bytes > 0, written_bytes: bytes },
  };
  const cluster = {
    listAnonymousVolumes: () => Promise.resolve({ volumes: [volume] }),
    findImageVolumes: ({ images }: { images: string[] }) =>
      Promise.resolve({ images: images.map((image) => summarizeImageConfig(image, { Volumes: { '/data/': {} } })) }),
  };
  const forecast = { ...EMPTY_FORECAST, restarted: before ? [taskOf(before)] : [], nodes: new Map([[h1.id, h1]]) };
  return (await listWarnings({ services: [{ spec, before }], forecast }, cluster)).join('\n');
}

test('a new service is told of each anonymous volume that is no cache', async () => {
  assert.match(await plan(redis(7, [named('', '/own')])), /volume at \/data \(a VOLUME of its image\), \/own, so/);
  assert.equal(await plan(redis(7, [named('shop_data')])), '');
  assert.equal(await plan(redis(7, [], { 'swarm.cache-volumes': '/data' })), '');
});

test('an update is told only if a task has written to one', async () => {
  assert.equal(await plan(redis(8), redis(7)), '');
  assert.match(await plan(redis(8), redis(7), 2048), /start without the data \(2 ?KiB\) .* stays on h1 for 7 days/);
});

test('a named volume in its place does not get the data by itself', async () => {
  assert.match(await plan(redis(7, [named('shop_data')]), redis(7), 1), /"swarm volume cp h1:abc h1:shop_data"$/);
});

test('a deploy that changes nothing asks no node', async () => {
  const unexpected = (): never => assert.fail('asked');
  const cluster = { listAnonymousVolumes: unexpected, findImageVolumes: unexpected };
  const spec = redis(7, [named('')]);
  const proposal = { services: [{ spec, before: spec }], forecast: EMPTY_FORECAST };
  assert.deepEqual(await listWarnings(proposal, cluster), []);
});

test('a volume above the VOLUME of PostgreSQL gets a warning, also before any node has the image', async () => {
  const [home, data] = ['/var/lib/postgresql', '/var/lib/postgresql/data'];
  const postgres = (version: number, mounts: MountInput[], labels = {}): ServiceSpec =>
    makeServiceSpec({
      name: 'db',
      labels,
      task_template: { container_spec: { image: `postgres:${version}`, mounts } },
    });
  const above = [named('db', home)];
  const advice = new RegExp(`what it writes to ${data} is not in the volume db,`);
  assert.match(await warnings(postgres(15, above)), advice);
  assert.match(await warnings(postgres(15, above), { before: postgres(15, [named('db', data)]) }), advice);
  assert.doesNotMatch(await warnings(postgres(15, [...above, named('', data)])), advice);
  assert.equal(await warnings(postgres(15, above, { 'swarm.cache-volumes': data })), '');
  assert.equal(await warnings(postgres(15, [named('db', `${data}/`)])), '');
  assert.equal(await warnings(postgres(18, above)), '');
});

/** Every image declares the volumes of MongoDB's, and `volumes` are those that the nodes list. */
async function planMongo(spec: ServiceSpec, before: ServiceSpec | null = null, volumes: AnonymousVolume[] = []) {
  const cluster = {
    listAnonymousVolumes: () => Promise.resolve({ volumes }),
    findImageVolumes: ({ images }: { images: string[] }) =>
      Promise.resolve({
        images: images.map((image) =>
          summarizeImageConfig(image, { Volumes: { '/data/configdb': {}, '/data/db': {} } }),
        ),
      }),
  };
  const forecast = { ...EMPTY_FORECAST, restarted: before ? [taskOf(before)] : [] };
  return (await listWarnings({ services: [{ spec, before }], forecast }, cluster)).join('\n');
}

const member = (image: string, args: string[] = [], mounts = [named('db', '/data/db')]): ServiceSpec =>
  makeServiceSpec({ name: 'db', task_template: { container_spec: { image, args, mounts } } });

test("a VOLUME beside a database's data directory counts only if the server uses it", async () => {
  assert.equal(await planMongo(member('mongo:8', ['mongod', '--replSet', 'rs'])), '');
  assert.match(await planMongo(member('mongo:8', [], [])), /volume at \/data\/db \(a VOLUME of its image\), so/);
  assert.match(await planMongo(member('mongo:8', ['--configsvr'])), /volume at \/data\/configdb/);
  assert.match(await planMongo(member('unknown:8')), /volume at \/data\/configdb/);
  const written = {
    ...{ name: 'abc', node_id: 'h1', service: 'db', slot: 'db.1', target: '/data/configdb', kept_until: '' },
    ...{ is_written: true, written_bytes: 9 },
  };
  assert.match(await planMongo(member('mongo:8'), member('mongo:7'), [written]), /without the data .*configdb/);
});

test('a VOLUME that the last image had too is not new, even if no node lists it', async () => {
  assert.equal(await planMongo(member('unknown:8'), member('unknown:7')), '');
});
