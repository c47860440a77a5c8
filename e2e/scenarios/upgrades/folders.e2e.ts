// Tier: rest
/** Earlier releases write project folders and backup sets, and this version takes them over. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { postgresImage } from '../../images/postgres.js';
import { releaseOf } from '../../lab/release.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { addTarget, ConvertedShop } from '../compose/older-data.js';
import { siteWithFolders } from '../compose/site.js';
import { DatabaseProject, definePostgres, locateVolume } from '../data/database-project.js';
import { clusterWith } from '../data/postgres-stack.js';
import { upgradeAllDaemons } from './cold-upgrade.js';

/** Returns a swarm of one host that runs the release, with the target "vault". */
async function startRelease(t: TestContext, commit: string): Promise<Cluster | undefined> {
  const old = await available(t, releaseOf(commit));
  const cluster = old && (await clusterWith(t, [postgresImage()], () => Cluster.up(t, 1, 0)));
  if (!cluster) return undefined;
  cluster.lab.install('h1', old);
  await cluster.form(1, 1);
  await addTarget(t, cluster);
  return cluster;
}

test('the folders and sets of a78100d7 open whole', async (t) => {
  const old = await available(t, releaseOf('a78100d7'));
  const site = old && (await siteWithFolders(t, old));
  if (!site) return;
  const { cluster, type, inApp } = site;
  const { lab } = cluster;
  const chapter = chapters(t);
  const files = () => inApp('cat src/index app.ini files/settings files/tls.key files/uploads/photo | xargs');
  await type('echo psst >files/tls.key; swarm stack deploy');
  await inApp('echo cat >files/uploads/photo');
  await until('it knows of the write', async () => /Backups.*\.\/files/i.test(await type('swarm stack plan')));
  await type('swarm stack backup site');

  await chapter('the upgrade restarts nothing, nor does a deploy', async () => {
    const containers = () => lab.must('h1', ['docker', 'ps', '--quiet']);
    const before = await containers();
    await upgradeAllDaemons(cluster);
    lab.install('h2');
    await type('swarm stack deploy');
    await type('rm files/tls.key; swarm stack deploy');
    assert.equal(await containers(), before);
  });

  await chapter('edits arrive, and a rollback reaches the old revision', async () => {
    await type('echo v2 | tee src/index app.ini files/settings; swarm stack deploy');
    assert.equal(await files(), 'v2 v2 v2 psst cat');
    await type('swarm stack rollback site');
    assert.equal(await files(), 'v1 v1 v1 psst cat');
  });

  await chapter('the old set brings each folder back, and takes edits', async () => {
    await inApp('echo defaced | tee src/index files/uploads/photo');
    await type('swarm stack restore --yes --target vault site');
    assert.equal(await files(), 'v1 v1 v1 psst cat');
    await type('swarm stack deploy');
    assert.equal(await files(), 'v2 v2 v2 psst cat');
  });
});

test('the databases of 33a02e38 run on, and get the rules for data directories', async (t) => {
  const cluster = await startRelease(t, '33a02e38');
  if (!cluster) return;
  const chapter = chapters(t);

  const shop = new ConvertedShop(cluster);
  await shop.deployAndConvert();
  await shop.type('swarm stack backup shop');
  const rowsInSet = shop.confirmed.length;

  const books = new DatabaseProject(cluster, 'books');
  const volume = locateVolume('books_db');
  const deployAs = async (name: string): Promise<void> => {
    await books.writeFile({ services: { [name]: definePostgres('db') }, volumes: { db: {} } });
    await books.type('swarm stack deploy');
  };
  await deployAs('db');
  await books.waitForServer(volume, 'books_db');
  await deployAs('postgres');
  assert.equal((await books.listServers(volume)).length, 2);

  await chapter('the upgrade replaces no container, and the status reports two servers on one volume', async () => {
    const before = await cluster.containers('h1');
    await upgradeAllDaemons(cluster);
    await books.waitForStatus(/books_postgres is a second server on the volume books_db.*--prune/);
    assert.match(await books.type('! swarm status --format json'), /directory_conflict/);
    await shop.deployAndVerify();
    assert.deepEqual(await cluster.containers('h1'), before);

    await books.type('swarm stack deploy --prune');
    await until('one server is left', async () => (await books.listServers(volume)).length <= 1);
    assert.doesNotMatch(await books.type('swarm status --format json || true'), /directory_conflict/);
    // Two servers may have damaged its files.
    await books.type('swarm stack rm books');
  });

  await chapter('the old set brings back the rows that it has', async () => {
    await shop.type('swarm stack restore --yes --target vault shop');
    shop.revertLedger(rowsInSet);
    await shop.verifyAndWrite(shop.volume, 'shop_db');
  });

  await chapter('the old backup of the managers opens, and starts no task on the converted folder', async () => {
    await shop.leaveAndRestore();
    await shop.assertHeld();
    await shop.deployAndVerify();
  });
});

test('the sets, volumes and write records of 2c51e60d4 open whole', async (t) => {
  const cluster = await startRelease(t, '2c51e60d4');
  if (!cluster) return;
  const chapter = chapters(t);
  const shop = new ConvertedShop(cluster);
  await shop.deployAndConvert();
  await shop.type('swarm stack backup shop');
  const rowsInSet = shop.confirmed.length;

  await chapter('the upgrade replaces no container', async () => {
    const before = await cluster.containers('h1');
    await upgradeAllDaemons(cluster);
    await shop.deployAndVerify();
    assert.deepEqual(await cluster.containers('h1'), before);
  });

  await chapter('the old set brings back the removed stack, with the rows that it has', async () => {
    await shop.type('swarm stack rm shop; swarm stack restore --yes --target vault shop');
    shop.revertLedger(rowsInSet);
    await shop.verifyAndWrite(shop.volume, 'shop_db');
  });

  await chapter('the old backup of the managers opens, and starts no task on the converted folder', async () => {
    await shop.leaveAndRestore();
    await shop.assertHeld();
    await shop.deployAndVerify();
  });
});
