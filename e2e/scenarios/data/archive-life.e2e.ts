// Tier: rest
/** The archive of PostgreSQL's log follows what users do to nodes and stacks. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { postgisImage, postgresFolders } from '../../images/postgres.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { ArchivedShop, PASSWORD, RECEIVER } from './archived-shop.js';

const POSTGIS = { image: 'postgis/postgis:15', mount: postgresFolders(15).volume };

test('archive: PostGIS keeps one chain through a move, a drain and a removal of its stack', async (t) => {
  const shop = await ArchivedShop.up(t, 2, [postgisImage()]);
  if (!shop) return;
  const { cluster } = shop;
  const chapter = chapters(t);
  const addPoint = (): Promise<string> => shop.sql(`INSERT INTO places VALUES ('POINT(3 4)')`);
  let chain = '';

  await chapter('the plan says what changes, and only the receiver may replicate', async () => {
    const plan = await cluster.trySwarm('stack', 'plan', '--resolve-image', 'never', '-c', shop.file(POSTGIS), 'shop');
    assert.match(plan.stdout, /replication slot swarm_archive.*pg_hba\.conf.*max_slot_wal_keep_size.*64M/s);
    await shop.deploy(POSTGIS);
    ({ chain } = await shop.stored());
    await shop.sql('CREATE TABLE places (at geometry)');
    await addPoint();
    const connect = (password: string, settings: string): Promise<string> =>
      shop.exec(
        RECEIVER,
        'sh',
        '-c',
        `PGPASSWORD="${password}" psql -w 'host=db ${settings}' -c IDENTIFY_SYSTEM 2>&1 || :`,
      );
    const own = '$(cat /run/secrets/password)';
    assert.match(await connect(own, 'user=swarm_archive replication=true'), /systemid/);
    assert.match(await connect('wrong', 'user=swarm_archive replication=true'), /password authentication failed/);
    assert.match(await connect(own, 'user=swarm_archive dbname=keeper'), /pg_hba.conf rejects/);
    assert.match(await connect(PASSWORD, 'user=keeper replication=true'), /no pg_hba.conf entry for replication/);
  });

  await chapter('the receiver makes way when the database moves to its node, and joins it after a drain', async () => {
    const [database, receiver] = [await shop.place(), await shop.place(RECEIVER)];
    await cluster.swarm('volume', 'move', 'shop_db', receiver.host);
    await shop.reaches('the receiver has moved', ({ node_id }) => node_id === cluster.node(database.host).id);
    await addPoint();
    await shop.stored();
    await addPoint();
    await cluster.swarm('node', 'update', '--availability', 'drain', database.host);
    await shop.reaches('the receiver has moved', ({ node_id }) => node_id === cluster.node(receiver.host).id);
    assert.equal((await shop.stored()).chain, chain);
  });

  await chapter('the receiver goes with the stack, and the chain goes on after the next deploy', async () => {
    await addPoint();
    // Unlike ours, Docker's command tries only once to remove the network.
    await cluster.lab.must('h1', ['docker', '--host', 'unix:///run/swarm/docker.sock', 'stack', 'rm', 'shop']);
    await shop.reaches('no node has a receiver', (status) => status.node_id === '' && status.left_nodes.length === 0);
    assert.deepEqual(cluster.services, []);
    assert.equal(await cluster.swarm('secret', 'ls', '-q'), '');
    for (const host of ['h1', 'h2'])
      assert.doesNotMatch(await cluster.lab.must(host, ['docker', 'volume', 'ls']), /swarm-archive/);
    await shop.deploy(POSTGIS);
    assert.equal((await shop.stored()).chain, chain);
  });

  await chapter('the first base backup and the log of four receivers have all rows', async () => {
    await addPoint();
    await shop.restore();
    assert.equal(await shop.sql(`SELECT sum(ST_Distance(at, 'POINT(0 0)')) FROM places`), '25');
  });

  await chapter('with another method, the database forgets the receiver', async () => {
    await shop.deploy({ ...POSTGIS, backup: { method: 'stop' } });
    await until('the archive has ended', async () => (await shop.volume()).backup_status.archive === null);
    const left = await shop.sql(
      'SELECT slot_name FROM pg_replication_slots',
      `SELECT rolname FROM pg_roles WHERE rolname ~ 'swarm'`,
      `SELECT line_number FROM pg_hba_file_rules WHERE user_name::text ~ 'swarm'`,
    );
    assert.equal(left, '');
  });
});
