/** A standby beside the rest of a database's life: updates, backups, restores, and its removal. */
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import type { TestContext } from 'node:test';
import { postgresFolders, type PostgresVersion } from '../../images/postgres.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { folder } from '../folder.js';
import { Bank } from './bank.js';
import { failOver, STRIKES } from './failovers.js';

const NOW = `SELECT to_char(clock_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')`;
const TRACES = `SELECT (SELECT count(*) FROM pg_roles WHERE rolname = 'swarm_standby')
  + (SELECT count(*) FROM pg_replication_slots WHERE slot_name LIKE 'swarm_standby%')
  + (SELECT count(*) FROM pg_hba_file_rules WHERE 'swarm_standby' = ANY(user_name))
  + length(current_setting('synchronous_standby_names'))`;

export async function livesWithStandby(t: TestContext, version: PostgresVersion): Promise<void> {
  const bank = await Bank.open(t, version);
  if (!bank) return;
  const { cluster } = bank;
  const chapter = chapters(t);
  const commandsOn = (host: string) =>
    cluster.lab.must(host, ['docker', 'ps', '--no-trunc', '--format', '{{.Command}}']);

  await chapter('the standby follows an update and a rollback', async () => {
    const { standby } = await bank.isProtected();
    const isUpdated = async () => (await commandsOn(standby)).includes('max_connections=200');
    await bank.deploy({ 'x-standby': true }, ['-c', 'max_connections=200']);
    await until('the standby has the new version', isUpdated, { everyMs: 500 });
    await cluster.swarm('service', 'rollback', 'shop_db');
    await until('the standby has the old version', async () => !(await isUpdated()), { everyMs: 500 });
    await bank.isProtected();
    await bank.hasAllRows();
  });

  await chapter('it goes back to moments on both sides of a failover, and gets a new standby', async () => {
    const password = folder(t)('password', 'a long password');
    await cluster.swarm('backup-target', 'create', '--password-file', password, 'vault', dirname(password));
    await bank.deploy({ 'x-standby': true, 'x-backup': { to: 'vault', method: 'postgres' } });
    const hasBase = () =>
      bank.until(
        'it has a base backup',
        ({ generation, operation, backup_status: { archive } }) =>
          archive?.generation === generation && archive.has_base && archive.received_until !== '' && !operation,
      );
    const momentAfter = async (note: string): Promise<string> => {
      await hasBase();
      await bank.sql(`CREATE TABLE IF NOT EXISTS notes (note text); INSERT INTO notes VALUES ('${note}')`);
      const moment = await bank.sql(NOW);
      await bank.sql(`INSERT INTO notes VALUES ('${note}+')`);
      return moment;
    };
    const before = await momentAfter('a');
    await failOver(bank, STRIKES['a power loss']);
    const after = await momentAfter('b');
    for (const [moment, notes, ...flags] of [
      [after, 'a a+ b'],
      // The primary was lost before the next reconciliation could ask whether the archive has all up to this moment.
      [before, 'a', '--allow-partial'],
    ] as const) {
      await hasBase();
      await cluster.swarm('volume', 'restore', '--yes', ...flags, '--at', moment, 'shop_db');
      await bank.isProtected();
      assert.equal(await bank.sql(`SELECT string_agg(DISTINCT note, ' ' ORDER BY note) FROM notes`), notes);
    }
  });

  await chapter("each restore has kept the standby's volume as a stale copy, which the user removes", async () => {
    const stale = async () => (await cluster.swarm('volume', 'ls')).match(/ swarm-standby-.* stale/g) ?? [];
    assert.equal((await stale()).length, 2);
    await cluster.swarm('volume', 'rm', '--stale', 'shop_db');
    assert.deepEqual(await stale(), []);
  });

  await chapter('without the key, nothing of the standby is left', async () => {
    const { standby } = await bank.isProtected();
    assert.notEqual(await bank.sql(TRACES), '0');
    await bank.deploy({});
    await until('the database is as before', async () => (await bank.sql(TRACES)) === '0', { everyMs: 500 });
    const volumes = () => cluster.lab.must(standby, ['docker', 'volume', 'ls']);
    await until('the clone is gone', async () => !(await volumes()).includes('swarm-standby-'), { everyMs: 500 });
    await bank.confirms();
  });

  await chapter('a stack that is removed with its standby, and deployed without one, takes writes', async () => {
    await bank.deploy({ 'x-standby': true });
    await bank.isProtected();
    await cluster.swarm('stack', 'rm', 'shop');
    await cluster.until('no service is left', () => cluster.services.length === 0);
    await bank.deploy({});
    await bank.confirms();
  });

  await chapter('a database in a VOLUME of its image, below the named one, gets no standby', async () => {
    const above = dirname(postgresFolders(version).volume);
    await bank.deploy({}, [], above, ['--accept', 'anonymous-data']);
    await bank.deploy({ 'x-standby': true }, [], above);
    await bank.waitsFor(/which is not in this volume/);
    assert.doesNotMatch(await cluster.swarm('service', 'ls'), /swarm-standby-/);
  });
}
