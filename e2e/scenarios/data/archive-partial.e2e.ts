// Tier: rest
/** An S3 bucket loses the last parts of a WAL archive, as by a wrong lifecycle rule. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { postgresFolders, postgresImage } from '../../images/postgres.js';
import { chapters } from '../chapters.js';
import { ArchivedShop, RECEIVER } from './archived-shop.js';

test('archive: a restore from S3 that cannot be complete fails, and says what is missing', async (t) => {
  const shop = await ArchivedShop.up(t, 2, [postgresImage()]);
  if (!shop?.s3) return;
  const { cluster, s3 } = shop;
  const { lab } = cluster;
  const chapter = chapters(t);
  const refusal = async (flag: string): Promise<string> => {
    const { code, stderr } = await cluster.trySwarm('volume', 'restore', flag, 'shop_db');
    assert.equal(code, 1, stderr);
    return stderr;
  };

  await chapter('while the archive is whole, the test passes', async () => {
    await shop.deploy({ image: 'postgres:15', mount: postgresFolders(15).volume });
    await shop.stored();
    await shop.sql(`CREATE TABLE notes AS SELECT 'kept' AS note`);
    assert.match(await cluster.swarm('volume', 'restore', '--test', 'shop_db'), /has read 1 row in 1 table/);
    await shop.stored();
  });

  await chapter('without its last parts, the test and the restore fail, and the status says so', async () => {
    await lab.must('h1', ['touch', '/run/last-kept']);
    await shop.sql(`INSERT INTO notes VALUES ('lost')`);
    await shop.stored();
    const { host } = await shop.place(RECEIVER);
    await cluster.swarm('service', 'stop', 'shop_db');
    await shop.reaches('all is shipped', ({ task_id }) => task_id === '');
    await lab.must(host, ['sh', '-c', `rm -r /var/lib/docker/volumes/${RECEIVER}-*/_data/*`]);
    await s3.stop();
    await lab.must('h1', [
      'find',
      s3.folder,
      '-path',
      '*/_archive.*/snapshots/*',
      '-newer',
      '/run/last-kept',
      '-delete',
    ]);
    await s3.serve();
    const lack = /are missing all commits after \S+Z: the replay has ended at the WAL position \S+, but/;
    assert.match(await refusal('--test'), lack);
    assert.match((await cluster.trySwarm('status')).stdout, /the test of a restore of volume shop_db has failed/);
    assert.match(await refusal('--yes'), /Nothing was changed.*--allow-partial/);
  });

  await chapter('the flag of that message restores what there is', async () => {
    assert.match(await cluster.swarm('volume', 'restore', '--yes', '--allow-partial', 'shop_db'), /It is partial/);
    await cluster.swarm('service', 'start', 'shop_db');
    await shop.stored();
    assert.equal(await shop.sql('TABLE notes'), 'kept');
  });
});
