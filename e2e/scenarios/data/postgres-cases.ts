/** The harder restores of `method: postgres`. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { PostgresVersion } from '../../images/postgres.js';
import { resticProgram } from '../../images/restic.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { printedIn } from '../printed.js';
import { Shop } from './postgres-shop.js';
import { lostOrders, moreOrders } from './postgres-stories.js';

const NOTES = `SELECT string_agg(note, ' ' ORDER BY note) FROM notes`;

/** Returns a moment after its commit. */
async function note(shop: Shop, text: string): Promise<string> {
  await shop.sql('CREATE TABLE IF NOT EXISTS notes (note text)', `INSERT INTO notes VALUES ('${text}')`);
  return shop.now();
}

/** Restores to moments of a database that goes back twice. */
export async function histories(t: TestContext, version: PostgresVersion): Promise<void> {
  const shop = await Shop.open(t, version, () => Cluster.up(t, 2));
  if (!shop) return;
  const chapter = chapters(t);
  const moments = { a: '', b: '', c: '' };

  await chapter(
    'a moment before the first backup is refused with the span, and one after the last commit works',
    async () => {
      await shop.deploy();
      await shop.isProtected();
      moments.a = await note(shop, 'a');
      assert.equal(await shop.copy('idle', ['--at', moments.a], NOTES), 'a');
      assert.match(await shop.refusal('--at', '1h', 'shop_db'), /its backups cover the time from \S+Z to \S+Z/);
    },
  );

  await chapter('a dropped database comes back, from closed segments and an open one', async () => {
    await shop.sql(
      'CREATE DATABASE books',
      '\\connect books',
      'CREATE TABLE titles AS SELECT generate_series(1, 1000)',
    );
    await shop.sql('SELECT pg_switch_wal()');
    moments.b = await note(shop, 'b');
    await shop.sql('DROP DATABASE books');
    const rows = await shop.copy('books', ['--at', moments.b], NOTES, '\\connect books', 'SELECT count(*) FROM titles');
    assert.equal(rows, 'a b\n1000');
  });

  await chapter('after two restores, each moment has the history that was true then', async () => {
    await shop.restore('--yes', '--at', moments.a, 'shop_db');
    const between = (await shop.volume()).history.findLast(({ kind }) => kind === 'restore')?.ended_at ?? '';
    await shop.isProtected();
    moments.c = await note(shop, 'c');
    assert.equal(await shop.sql(NOTES), 'a c');
    await shop.restore('--yes', '--at', moments.b, 'shop_db');
    await shop.isProtected();
    await note(shop, 'd');
    assert.equal(await shop.copy('second', ['--at', moments.c], NOTES), 'a c');
    assert.equal(await shop.copy('third', [], NOTES), 'a b d');
    assert.match(await shop.refusal('--at', between, 'shop_db'), /cover the time from .*, and from .*, and from /);
  });

  await chapter("the guide's commands restore it with restic and PostgreSQL alone", async () => {
    const { cluster, vault, password } = shop;
    const id = (await cluster.swarm('info', '--format', '{{.ClusterID}}')).trim();
    const block = printedIn('../reference/backup-sets.md', '### PostgreSQL without a cluster');
    const promoted = `until psql -U shop -Atc 'SELECT pg_is_in_recovery()' | grep -q f; do sleep 0.1; done`;
    const script = `${block}${promoted}; psql -U shop -Atc "${NOTES}"`;
    const own = 'mkdir /own; cd /own; cp -r /vault .; cp /password vault.password; chown -R postgres .';
    const mounts = [`${vault}:/vault`, `${password}:/password`, `${await resticProgram()}:/usr/local/bin/restic`];
    const output = await cluster.lab.must('h1', [
      ...['docker', 'run', '--rm', '--network', 'none', ...mounts.flatMap((mount) => ['--volume', `${mount}:ro`])],
      ...['--env', 'ADDRESS=/own/vault', '--env', `CLUSTER_ID=${id}`, shop.image],
      ...['sh', '-ec', `${own}; exec gosu postgres sh -ec "$0"`, script],
    ]);
    assert.match(output, /^a b d$/m);
  });
}

/** Restores after the loss of nodes. */
export async function losses(t: TestContext, version: PostgresVersion): Promise<void> {
  const shop = await Shop.open(t, version, () => Cluster.up(t, 4));
  if (!shop) return;
  const { cluster } = shop;
  const { lab } = cluster;
  const chapter = chapters(t);

  await chapter(
    'the primary is cut off with a client: it stops when it returns, and its copy keeps the rows',
    async () => {
      await shop.deploy();
      await shop.isProtected();
      const [home, receiver] = [await shop.hostOf(), await shop.receiverHost()];
      const confirmed = await shop.startClient(home);
      const received = await moreOrders(confirmed);
      await shop.isReceived();
      await lab.cut(home);
      await shop.isDown(home);
      await moreOrders(confirmed);
      const third = ['h2', 'h3', 'h4'].find((host) => host !== home && host !== receiver) ?? '';
      assert.match(await shop.restore('--yes', '--node', third, 'shop_db'), /so the volume is split/);
      const orders = await confirmed();
      const lost = await lostOrders(shop, orders, received);
      assert.ok(lost.length >= 20);
      t.diagnostic(`${lost.length} of ${orders.length} confirmed rows are only on the node that was cut off`);

      await lab.heal(home);
      await cluster.until('its task has ended', () => {
        const { id, status } = cluster.node(home);
        const tasks = cluster.tasks('shop_db').filter(({ node_id }) => node_id === id);
        return status.state === 'ready' && tasks.every(({ status }) => status.state !== 'running');
      });
      assert.deepEqual(
        (await cluster.containers(home, 'shop_db')).filter(({ running }) => running),
        [],
      );
      assert.match(await cluster.swarm('volume', 'ls', '--node', home), new RegExp(`^${home} +shop_db .*split`, 'm'));
      const kept = await shop.sqlOn(home, 'shop_db', 'SELECT id FROM orders');
      assert.deepEqual(
        orders.filter(({ id }) => !kept.includes(id)),
        [],
      );
      assert.equal(await shop.hostOf(), third);
      await cluster.swarm('volume', 'use', 'shop_db', third);
    },
  );

  await chapter('the receiver is lost together with the primary: all that the target has comes back', async () => {
    await shop.isProtected();
    await note(shop, 'stored');
    await shop.isStored();
    const hosts = [await shop.hostOf(), await shop.receiverHost()];
    await Promise.all(hosts.map((host) => lab.powerOff(host)));
    for (const host of hosts) await shop.isDown(host);
    assert.match(
      await shop.restore('--yes', 'shop_db'),
      /The receiver on h\d may have later commits, but its node is down/,
    );
    assert.equal(await shop.sql(NOTES), 'stored');
  });
}
