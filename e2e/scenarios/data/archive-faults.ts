/** The receiver and the target of PostgreSQL's log are away for a long time. One scenario for each version runs this. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { postgresFolders, postgresImage } from '../../images/postgres.js';
import { chapters } from '../chapters.js';
import { ArchivedShop, RECEIVER } from './archived-shop.js';

const MIB = 2 ** 20;
/** 20 segments are five times the limit of the shop's stack file. */
const DAYS_OF_WRITES = Array.from({ length: 20 }, () => [
  'INSERT INTO orders DEFAULT VALUES',
  'SELECT pg_switch_wal()',
  'CHECKPOINT',
]).flat();

const logBytes = async (shop: ArchivedShop): Promise<number> =>
  Number(await shop.sql('SELECT sum(size) FROM pg_ls_waldir()'));

/** Writes 20 orders without a receiver, and waits for the base backup that ends the gap. */
async function outliveReceiver(shop: ArchivedShop): Promise<void> {
  const { chain } = await shop.reaches(
    'there is a base backup',
    ({ has_base }, { operation }) => has_base && !operation,
  );
  await shop.cluster.swarm('service', 'scale', `${RECEIVER}=0`);
  await shop.sql('CREATE TABLE orders (n serial)', ...DAYS_OF_WRITES);
  assert.ok((await logBytes(shop)) <= 128 * MIB);
  await shop.reaches('the gap is known', ({ gap_since }) => gap_since !== '');
  const next = await shop.reaches('the gap has ended', ({ gap_since }) => gap_since === '');
  assert.deepEqual([next.has_base, next.chain === chain], [true, false]);
}

export async function awayForDays(t: TestContext, version: 15 | 18): Promise<void> {
  const shop = await ArchivedShop.up(t, 2, [postgresImage(version)]);
  if (!shop?.s3) return;
  const { cluster, s3 } = shop;
  const chapter = chapters(t);

  await chapter('the first base backup needs no request', async () => {
    await shop.deploy({ image: `postgres:${version}`, mount: postgresFolders(version).volume });
    const { facts } = await shop.stored();
    assert.deepEqual([facts['version'], facts['folder']], [String(version), postgresFolders(version).data]);
    assert.notEqual((await shop.place(RECEIVER)).host, (await shop.place()).host);
  });
  const database = await shop.place();

  await chapter('without a receiver, the log stays within its limit, and a base backup ends the gap', async () => {
    await outliveReceiver(shop);
    await shop.stored();
  });

  await chapter('without a target, both disks stay within the limit, and both faults are problems', async () => {
    await s3.stop();
    // The receiver gets each segment before the database may remove it.
    await shop.sql(...DAYS_OF_WRITES.flatMap((statement) => [statement, 'SELECT pg_sleep(0.2)']));
    assert.ok((await logBytes(shop)) <= 128 * MIB);
    assert.ok(parseInt(await shop.exec(RECEIVER, 'du', '-sm', '/archive')) <= 160);
    await shop.reaches('the failure is known', ({ failure }) => failure !== '');
    assert.match((await cluster.trySwarm('status')).stdout, /the WAL of volume shop_db is not being archived/);
    await s3.serve();
    await shop.reaches('the gap is known', ({ gap_since }) => gap_since !== '');
    assert.equal((await shop.stored()).gap_since, '');
    assert.deepEqual(await shop.place(), database);
  });

  await chapter('all rows come back', async () => {
    await shop.sql('INSERT INTO orders DEFAULT VALUES');
    await shop.restore();
    assert.equal(await shop.sql('SELECT count(*) FROM orders'), '41');
  });
}
