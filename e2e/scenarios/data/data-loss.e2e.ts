// Tier: promises
// Promise: Tasks stay with their data
// Failure: the host of PostgreSQL loses power and is cut off, its volume is pruned, and a second server is deployed
import assert from 'node:assert/strict';
import test from 'node:test';
import { postgresImage } from '../../images/postgres.js';
import { redisImage } from '../../images/redis.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { Ledger } from '../ledger.js';
import { changePostgresPassword } from './password-change.js';
import { clusterWith } from './postgres-stack.js';
import { scaleSiteWithUploads } from './scaled-uploads.js';
import { deployStagingBesideProduction, renameDatabase } from './second-server.js';
import { stallDaemonOnSharedStorage } from './shared-storage.js';
import { backUpUnsavedWrites } from './unsaved-writes.js';

const SLEEP = 'trap "exit 0" TERM; sleep 100000 & wait';
const LOOP = ['sh', '-c', SLEEP];
/**
 * Prints the id of each order that the database has confirmed. It creates its table if that is missing, as applications
 * do, so an empty database would take orders too.
 */
const ORDER = `trap "exit 0" TERM
while :; do
  id=$(cat /proc/sys/kernel/random/uuid)
  sql="create table if not exists orders (id text); insert into orders values ('$id')"
  timeout 3 psql -h db -U postgres -qc "$sql" >/dev/null 2>&1 && echo $id
  sleep 0.2
done`;
const STACK = JSON.stringify({
  services: {
    db: {
      image: 'postgres:15',
      environment: { POSTGRES_PASSWORD: 'secret' },
      volumes: ['data:/var/lib/postgresql/data'],
      deploy: { placement: { constraints: ['node.role==worker'] }, update_config: { order: 'start-first' } },
    },
    orders: {
      image: 'postgres:15',
      environment: { PGPASSWORD: 'secret' },
      command: ['sh', '-c', ORDER.replaceAll('$', () => '$$')],
      deploy: { placement: { constraints: ['node.role==manager'] } },
    },
    // It leaves its data when the cluster has waited long enough, which shows that this time is over.
    cache: {
      image: 'busybox',
      command: ['sh', '-c', `touch /cache/entry; ${SLEEP}`], // an empty copy would not count as split
      volumes: ['cache:/cache'],
      deploy: { placement: { constraints: ['node.role==worker'] } },
    },
  },
  volumes: { data: {}, cache: { 'x-on-loss': 'empty' } },
});

test('data loss: PostgreSQL stays with its data, and loses no order', async (t) => {
  const cluster = await clusterWith(t, [postgresImage(), redisImage()], () => Cluster.up(t, 3));
  if (!cluster) return;
  const { lab } = cluster;
  const file = folder(t)('shop.yml', STACK);
  const chapter = chapters(t);
  const [home, other] = [cluster.node('h2').id, cluster.node('h3').id];

  const confirmed = new Set<string>();
  const readConfirmed = async (): Promise<number> => {
    for (const { id } of await cluster.containers('h1', 'shop_orders'))
      for (const line of (await lab.must('h1', ['docker', 'logs', id])).split('\n')) if (line) confirmed.add(line);
    return confirmed.size;
  };
  /** Waits for new orders. Then checks that the database has all orders so far, and has never been elsewhere. */
  const takesOrders = async (): Promise<void> => {
    const before = await readConfirmed();
    await until('the database confirms orders', async () => (await readConfirmed()) >= before + 5);
    const rows = await cluster.swarm('exec', 'shop_db', 'psql', '-U', 'postgres', '-Atc', 'select id from orders');
    const lost = [...confirmed].filter((id) => !rows.includes(id));
    assert.deepEqual(lost, []);
    assert.doesNotMatch(await lab.must('h3', ['docker', 'volume', 'ls', '-q']), /shop_data/);
  };
  const errors = (service: string) => cluster.swarm('service', 'ps', '--no-trunc', '--format', '{{.Error}}', service);
  const nodesOf = (service: string): string[] => cluster.running(service).map(({ node_id }) => node_id);

  await backUpUnsavedWrites(t, cluster, chapter);
  await changePostgresPassword(cluster, chapter);
  await scaleSiteWithUploads(cluster, chapter);
  await renameDatabase(cluster, chapter);
  await deployStagingBesideProduction(cluster, chapter);
  await stallDaemonOnSharedStorage(cluster, chapter);

  await chapter('it starts on the only open worker', async () => {
    await cluster.swarm('node', 'update', '--availability', 'pause', 'h3');
    await cluster.swarm('stack', 'deploy', '-c', file, 'shop');
    await cluster.swarm('node', 'update', '--availability', 'active', 'h3');
    // Without a record, new tasks would now go to the other worker.
    const place = ['--replicas', '2', '--constraint', 'node.hostname==h2'];
    await cluster.swarm('service', 'create', '--name', 'ballast', ...place, 'busybox', ...LOOP);
    await takesOrders();
  });

  await chapter('a database on a bind volume finds its folder, and a deploy keeps it on that busy host', async () => {
    const device = '/var/lib/pg';
    await lab.must('h2', ['mkdir', device]);
    const ledger = await Ledger.start(t, cluster, 'bound', { device });
    await ledger.hasAllOn('h2');
    for (const host of ['h1', 'h3']) await lab.must(host, ['mkdir', device]);
    const [first] = cluster.running(ledger.name);
    await cluster.swarm(...ledger.deployment({ device, mounts: ['/etc/passwd:/users:ro'] }));
    await cluster.until('a new task runs', () => cluster.running(ledger.name).some(({ id }) => id !== first?.id));
    await ledger.hasAllOn('h2');
    await ledger.remove();
  });

  await chapter('its host is off for longer than any time-out: it waits, and says how to end that', async () => {
    await lab.powerOff('h2');
    await cluster.until('the cache has left its data', () => nodesOf('shop_cache').includes(other));
    assert.deepEqual(
      cluster.tasks('shop_db').map(({ node_id, desired_state }) => [node_id, desired_state]),
      [[home, 'running']],
    );
    const why =
      /volume shop_data is on node h2, which is down\..*bring the node back.*swarm volume use --empty shop_data/;
    assert.match(await errors('shop_db'), why);
    assert.match(await cluster.swarm('task', 'why', 'shop_db.1'), new RegExp(why, 'is'));
  });

  await chapter('the host is back: every confirmed order is there, and the split of the cache shows', async () => {
    await lab.boot('h2');
    await lab.startSwarmd('h2');
    await takesOrders();
    assert.deepEqual(nodesOf('shop_cache'), [other]);
    const told = (await cluster.swarm('task', 'why', 'shop_cache.1')).replace(/\s+/g, ' ');
    assert.match(told, /volume shop_cache is split: h2:shop_cache .* may have data that the copy in use on h3 lacks/);
  });

  await chapter('a job finds the data', async () => {
    const job = ['--mode', 'replicated-job', '--restart-condition', 'none'];
    const mount = ['--mount', 'type=volume,source=shop_data,target=/data,readonly'];
    const check = ['busybox', 'test', '-f', '/data/PG_VERSION'];
    await cluster.swarm('service', 'create', '--name', 'check', ...job, ...mount, ...check);
    assert.deepEqual(
      cluster.tasks('check').map(({ node_id, status }) => [node_id, status.state]),
      [[home, 'complete']],
    );
  });

  await chapter('a start-first update stops the old server first', async () => {
    let most = 0;
    const isUp = ({ status: { state } }: { status: { state: string } }) => state === 'starting' || state === 'running';
    const { id } = cluster.service('shop_db');
    cluster.onEvent(() => {
      if (cluster.services.some((service) => service.id === id))
        most = Math.max(most, cluster.tasks('shop_db').filter(isUp).length);
    });
    await cluster.swarm('service', 'update', '--force', 'shop_db');
    assert.equal(most, 1);
    await takesOrders();
  });

  await chapter('a stack that is removed and deployed again finds the data', async () => {
    await readConfirmed();
    await cluster.swarm('stack', 'rm', 'shop');
    await cluster.swarm('stack', 'deploy', '-c', file, 'shop');
    await takesOrders();
  });

  await chapter('the deadline of a drain stops it, and it returns with its node', async () => {
    await cluster.swarm('node', 'update', '--availability', 'drain', '--deadline', '0s', 'h2');
    await until('it says what it waits for', async () => /on node h2, which is drained/.test(await errors('shop_db')));
    await cluster.swarm('node', 'update', '--availability', 'active', 'h2');
    await takesOrders();
  });

  await chapter('a user ends the wait: the old server stops when its host is back, and keeps its data', async () => {
    await lab.cut('h2');
    await until('it waits', async () => /on node h2, which is down/.test(await errors('shop_db')));
    await cluster.swarm('volume', 'use', '--empty', '--force', 'shop_data');
    await cluster.until('it runs on the other worker', () => nodesOf('shop_db').join() === other);
    await lab.heal('h2');
    await until('the old server has stopped', async () =>
      (await cluster.containers('h2', 'shop_db')).every(({ running }) => !running),
    );
    await lab.must('h2', ['test', '-f', '/var/lib/docker/volumes/shop_data/_data/PG_VERSION']);
  });

  await chapter('a volume that was pruned on a drained node is not created again until a user allows it', async () => {
    await cluster.swarm('node', 'update', '--availability', 'drain', '--deadline', '0s', 'h3');
    await until('it waits', async () => /which is drained/.test(await errors('shop_db')));
    await until('the volume is unused', async () => {
      const prune = 'docker container prune --force && docker volume rm shop_data';
      return (await lab.exec('h3', ['sh', '-c', prune])).code === 0;
    });
    await cluster.swarm('node', 'update', '--availability', 'active', 'h3');
    await until('it waits', async () => /had data on node h3, but that is gone/.test(await errors('shop_db')));
    assert.doesNotMatch(await lab.must('h3', ['docker', 'volume', 'ls', '-q']), /^shop_data$/m);
    await cluster.swarm('volume', 'rm', '--force', 'h3:shop_data');
    await cluster.until('it runs', () => nodesOf('shop_db').join() === other);
  });
});
