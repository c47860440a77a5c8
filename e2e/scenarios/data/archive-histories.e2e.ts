// Tier: rest
/** On a single host, the data of a database is exchanged behind the back of its WAL archive. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { postgresFolders, postgresImage } from '../../images/postgres.js';
import { chapters } from '../chapters.js';
import { ArchivedShop } from './archived-shop.js';

const SHAPE = { image: 'postgres:15', mount: postgresFolders(15).volume, backup: { method: 'postgres' } };
const NOTES = `SELECT string_agg(note, ' ' ORDER BY note) FROM notes`;

test('archive: each history of a database has a chain of its own', async (t) => {
  const shop = await ArchivedShop.up(t, 1, [postgresImage()]);
  if (!shop) return;
  const { cluster } = shop;
  const { lab } = cluster;
  const chapter = chapters(t);
  const note = (text: string) => shop.sql(`INSERT INTO notes VALUES ('${text}')`);
  const whileOff = async (script: string): Promise<void> => {
    await lab.powerOff('h1');
    await lab.powerOn('h1');
    await lab.must('h1', ['sh', '-ec', `cd /var/lib; ${script}`]);
    await lab.startEngine('h1');
    await lab.startSwarmd('h1');
    await cluster.caughtUp();
    await shop.stored();
  };

  await chapter("the whole host goes back to a snapshot, with the manager's state and the receiver", async () => {
    await shop.deploy(SHAPE);
    await shop.stored();
    await shop.sql(`CREATE TABLE notes AS SELECT 'before' AS note`);
    await whileOff('mkdir snapshot; cp -a docker swarm snapshot');
    await note('abandoned');
    const abandoned = new Date().toISOString();
    await shop.sql('SELECT pg_switch_wal()', 'CREATE TABLE more ()');
    await shop.stored();
    await whileOff('rm -r docker swarm; mv snapshot/* .');
    await note('later');
    await shop.restore();
    assert.equal(await shop.sql(NOTES), 'before later');
    await shop.restore('--at', abandoned);
    assert.equal(await shop.sql(NOTES), 'abandoned before');
  });

  await chapter('older files are copied into the volume', async () => {
    const whileStopped = async (...copy: string[]): Promise<void> => {
      await cluster.swarm('service', 'stop', 'shop_db');
      await cluster.swarm('volume', 'cp', ...copy);
      await cluster.swarm('service', 'start', 'shop_db');
      await shop.stored();
    };
    await shop.stored();
    await whileStopped('h1:shop_db', '/var/lib/shop.tar');
    await shop.sql('DELETE FROM notes', 'SELECT pg_switch_wal()', 'DROP TABLE notes');
    await whileStopped('--replace', '/var/lib/shop.tar', 'h1:shop_db');
    await note('copied');
    await shop.restore();
    assert.equal(await shop.sql(NOTES), 'abandoned before copied');
  });

  await chapter('an empty database in its place is critical, and the advice brings back the last commit', async () => {
    await shop.stored();
    await note('last');
    // The swarm asks before a deploy leaves the database, but cannot keep anybody from deleting its files.
    await cluster.swarm('service', 'stop', 'shop_db');
    const folder = await lab.must('h1', ['docker', 'volume', 'inspect', '--format', '{{.Mountpoint}}', 'shop_db']);
    await lab.must('h1', ['find', folder.trim(), '-mindepth', '1', '-delete']);
    await cluster.swarm('service', 'start', 'shop_db');
    await shop.stored();
    const said = (await cluster.trySwarm('status')).stdout.replace(/\s+/g, ' ');
    assert.match(said, /volume shop_db has a new database in place of its former one/);
    const [, flags = ''] = /"swarm volume restore (.*?) shop_db"/.exec(said) ?? [];
    await shop.restore(...flags.split(' '));
    assert.equal(await shop.sql(NOTES), 'abandoned before copied last');
    assert.doesNotMatch((await cluster.trySwarm('status')).stdout, /new database/);
  });
});
