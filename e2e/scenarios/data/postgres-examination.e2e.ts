// Tier: rest
/** What the examination of a primary says about real servers. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { must } from '../../../lib/assert.js';
import { releaseStandby, requireStandby } from '../../../manager/data/standby/postgres/server.js';
import type { PostgresVersion } from '../../images/postgres.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { PostgresPair } from './postgres-pair.js';

const table = (name: string, rows: number): string =>
  `CREATE TABLE ${name} AS SELECT md5(random()::text) FROM generate_series(1, ${rows})`;

async function examinations(t: TestContext, version: PostgresVersion): Promise<void> {
  const pair = await PostgresPair.up(t, version);
  if (!pair) return;
  const chapter = chapters(t);
  let known = '';
  const continued = async () => {
    const found = await pair.examine(known);
    assert.equal(found.hasDiverged, false, `${known}, then ${found.history}`);
    assert.notEqual(found.history, '');
    known = found.history;
    return found;
  };

  await chapter('a recycled segment is no divergence, and the size follows the data', async () => {
    const before = await continued();
    const segment = await pair.sql('SELECT pg_walfile_name(pg_current_wal_flush_lsn())');
    await pair.sql(table('ballast', 100_000), 'SELECT pg_switch_wal()', 'CHECKPOINT');
    assert.equal(await pair.sql(`SELECT count(*) FROM pg_ls_waldir() WHERE name = '${segment}'`), '0');
    assert.ok((await continued()).dataBytes > before.dataBytes + 100_000 * 32);
  });

  await chapter('logical slots are named, and many of them still fit into the answer', async () => {
    await pair.whileStopped('echo wal_level=logical >>"$PGDATA/postgresql.conf"');
    await pair.follow();
    const rule = { clone: must((await continued()).replica, 'the replica').clone, token: 'mnopqrstuvwx' };
    await requireStandby(pair.exec, rule);
    const names = ['app', ...[1, 2, 3, 4, 5].map((n) => `long${n}`.padEnd(63, 'x'))];
    await pair.sql(...names.map((name) => `SELECT pg_create_logical_replication_slot('${name}', 'pgoutput')`));
    const found = await continued();
    assert.deepEqual([found.rule, found.logicalSlots, found.dataBytes], [rule, names.slice(0, 2), 0]);
    await pair.sql(...names.map((name) => `SELECT pg_drop_replication_slot('${name}')`));
    await releaseStandby(pair.exec, rule);
  });

  await chapter('load, switches of segments and crashes raise no alarm', async () => {
    await pair.docker('exec', 'primary', 'pgbench', '-U', 'postgres', '--initialize', 'postgres');
    for (const mode of ['on', 'off']) {
      const load = pair.exec(
        [
          'env',
          `PGOPTIONS=-c synchronous_commit=${mode}`,
          'pgbench',
          '-U',
          'postgres',
          '-c',
          '4',
          '-T',
          '3600',
          'postgres',
        ],
        '',
      );
      for (let i = 0; i < 15; i++) {
        const hasReplica = continued().then(({ replica }) => assert.ok(replica));
        await Promise.all([hasReplica, i % 5 === 0 && pair.sql('SELECT pg_switch_wal()')]);
      }
      await pair.docker('kill', 'primary');
      assert.notEqual((await load).code, 0);
      await pair.start();
      await continued();
      await pair.replayed();
    }
    assert.notEqual(await pair.sql('SELECT count(*) FROM pgbench_history'), '0');
  });

  await chapter('a folder that was put back shows in the history, and in a standby that is ahead', async () => {
    await pair.sql('ALTER SYSTEM SET autovacuum = off', 'SELECT pg_switch_wal()');
    await pair.whileStopped('cp -a "$PGDATA" /saved/data');
    await pair.sql(table('oops', 5000));
    await pair.replayed();
    await continued();
    await pair.whileStopped('rm -r "$PGDATA"/*; cp -a /saved/data/. "$PGDATA"');
    assert.ok((await pair.examine(known)).hasDiverged);
    await pair.replayed();
    const { hasDiverged, replica } = await pair.examine();
    assert.deepEqual([hasDiverged, replica], [true, undefined]);
  });

  await chapter(
    'once the primary has passed that position, its bytes differ, and the standby is no replica',
    async () => {
      const { length } = await pair.standbyLog();
      await pair.sql(table('other', 20_000));
      await until('the standby hangs up', async () =>
        (await pair.standbyLog()).includes('terminating walreceiver', length),
      );
      assert.ok((await pair.examine(known)).hasDiverged);
      for (let i = 0; i < 20; i++) assert.equal((await pair.examine()).replica, undefined);
    },
  );
}

for (const version of [15, 18] as const)
  test(`examination of a primary, version ${version}`, (t) => examinations(t, version));
