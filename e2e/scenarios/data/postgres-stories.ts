/** What users of `method: postgres` rely on. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { must } from '../../../lib/assert.js';
import type { PostgresVersion } from '../../images/postgres.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { Shop, type Order } from './postgres-shop.js';

const NAMES = `SELECT string_agg(name, ' ' ORDER BY name) FROM customers`;

export async function mishaps(t: TestContext, version: PostgresVersion): Promise<void> {
  const shop = await Shop.open(t, version, () => Cluster.up(t, 3));
  if (!shop) return;
  const chapter = chapters(t);
  await chapter('one line of the stack file protects the database', async () => {
    await shop.deploy();
    await shop.isProtected();
  });
  await chapter('a dropped table comes back in another volume, while the shop runs', () => droppedTable(shop));
  await chapter('the database goes back to before a release and its migration', () => badMigration(shop));
  await chapter('the host is destroyed under writes, and one command restores on another', async () => {
    await shop.isProtected();
    t.diagnostic(await lostHost(shop));
  });
  await chapter('with the method dump, a dropped table comes back too', () => dumpedTable(shop));
}

async function dumpedTable(shop: Shop): Promise<void> {
  const commands = {
    dump: 'pg_dump --username shop --format custom shop',
    load: 'pg_restore --username shop --dbname shop --exit-on-error',
    ready: 'pg_isready --host 127.0.0.1',
  };
  await shop.isProtected();
  await shop.cluster.swarm('volume', 'use', 'shop_db', await shop.hostOf());
  await shop.deploy({ backup: { method: 'dump', ...commands } });
  await shop.cluster.swarm('volume', 'backup', 'shop_db');
  await shop.sql('DROP TABLE customers');
  // A default backup may have come since.
  await shop.restore('--yes', '--target', 'vault', 'shop_db');
  assert.equal(await shop.sql(NAMES), 'Cy');
}

async function droppedTable(shop: Shop): Promise<void> {
  await shop.sql('CREATE TABLE customers (name text)', `INSERT INTO customers VALUES ('Ana'), ('Bo')`);
  const at = await shop.now();
  await shop.sql(`INSERT INTO customers VALUES ('too late')`, 'DROP TABLE customers');
  const running = (): string[] =>
    shop.cluster.services.flatMap(({ spec }) => shop.cluster.running(spec.name)).map(({ id }) => id);
  const chain = async (): Promise<string | undefined> => (await shop.volume()).backup_status.archive?.chain;
  const before = [running(), await chain()];
  assert.equal(await shop.copy('rescue', ['--at', at], NAMES, 'SELECT pg_is_in_recovery()'), 'Ana Bo\nf');
  assert.deepEqual([running(), await chain()], before);
  assert.equal(await shop.sql(`SELECT to_regclass('customers') IS NULL`), 't');
}

async function badMigration(shop: Shop): Promise<void> {
  await shop.sql('CREATE TABLE customers (name text)', `INSERT INTO customers VALUES ('Cy')`);
  await shop.deploy({ migration: 'DROP TABLE customers' });
  assert.equal(await shop.sql(`SELECT to_regclass('customers') IS NULL`), 't');
  const numbers = await shop.cluster.swarm('stack', 'history', '--format', '{{.Revision}}', 'shop');
  const last = Math.max(...numbers.trim().split('\n').map(Number));
  const said = await shop.restore('--yes', '--before-revision', String(last), 'shop_db');
  assert.match(said, /and its WAL, up to \S+Z .* The old data stays in h\d:shop_db\.old-/);
  assert.equal(await shop.sql(NAMES), 'Cy');
}

/** Waits for more orders, and returns how many there are. */
export async function moreOrders(confirmed: () => Promise<Order[]>): Promise<number> {
  const wanted = (await confirmed()).length + 20;
  await until('the database confirms orders', async () => (await confirmed()).length >= wanted);
  return wanted;
}

/** The lost orders must be the last ones, and none of the first `safe`. Returns them. */
export async function lostOrders(shop: Shop, orders: Order[], safe: number): Promise<Order[]> {
  const rows = new Set((await shop.sql('SELECT id FROM orders')).split('\n'));
  const lost = orders.filter(({ id }) => !rows.has(id));
  assert.deepEqual(lost, orders.slice(Math.max(safe, orders.length - lost.length)));
  return lost;
}

/** Returns a sentence about the loss. */
async function lostHost(shop: Shop): Promise<string> {
  const home = await shop.hostOf();
  assert.notEqual(await shop.receiverHost(), home);
  const confirmed = await shop.startClient('h1');
  const received = await moreOrders(confirmed);
  await shop.isReceived();
  await shop.cluster.lab.powerOff(home);
  await shop.isDown(home);
  const said = await shop.restore('--yes', 'shop_db');
  assert.match(said, /restored on h\d from the backup \w+ and its WAL, up to \S+Z .* Its last commit is from \S+Z/);
  const orders = await confirmed();
  const lost = await lostOrders(shop, orders, received);
  const seconds = must(orders.at(-1), 'an order').seconds - must(orders.at(-1 - lost.length), 'an order').seconds;
  await shop.sql('INSERT INTO orders VALUES (gen_random_uuid())');
  return `${lost.length} of ${orders.length} confirmed rows are lost, which is ${seconds.toFixed(3)} s of writes`;
}
