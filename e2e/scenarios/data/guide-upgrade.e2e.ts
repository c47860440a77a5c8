// Tier: rest
/** The guide's upgrade from PostgreSQL 15 to 18, and its way back. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { parse } from 'yaml';
import { postgresImage } from '../../images/postgres.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { assertShownIn, printedIn } from '../printed.js';
import { BACKED_UP, database, GuideReader, type StackFile } from './guide-reader.js';
import { clusterWith } from './postgres-stack.js';

const app = { image: 'busybox', init: true, command: 'sleep 1d', depends_on: ['db'] };
const shop = (db: object = {}, volumes: StackFile['volumes'] = { db: BACKED_UP.postgres }): StackFile => ({
  services: {
    web: app,
    worker: app,
    db: database({ environment: { POSTGRES_USER: 'shop', POSTGRES_PASSWORD: 'open' }, ...db }),
  },
  volumes,
});

test('the guide upgrades PostgreSQL from 15 to 18', async (t) => {
  const cluster = await clusterWith(t, [postgresImage(15), postgresImage(18)], () => Cluster.up(t, 1));
  if (!cluster) return;
  const [user, chapter] = [new GuideReader(t, cluster), chapters(t)];
  const sql = (statements: string) => user.sql('shop_db', statements, 'shop');
  const orders = () =>
    sql(
      `SET ROLE app; SELECT current_setting('server_version_num')::int / 10000, array_agg(id ORDER BY id) FROM orders`,
    );
  await user.addTarget();
  await user.deploy(shop());
  await sql(`CREATE ROLE readers; CREATE ROLE app IN ROLE readers; CREATE TABLE orders (id serial);
    GRANT SELECT ON orders TO readers; INSERT INTO orders DEFAULT VALUES`);
  await user.untilBaseBackup('shop_db');

  await chapter('the plan asks about a new tag alone', async () => {
    user.write(shop({ image: 'postgres:18' }));
    assert.match(
      await user.type('swarm stack plan shop || true'),
      /PostgreSQL 18 cannot read .*postgres-upgrade\.md.*--accept incompatible-data/,
    );
  });

  await chapter('a mistyped volume is refused', async () => {
    user.write(shop({ volumes: ['bd:/var/lib/postgresql/data'] }, { bd: BACKED_UP.postgres }));
    assertShownIn('data.md', '## Empty data', await user.refusal('swarm stack deploy shop'));
  });

  await chapter('the steps take rows and roles along', async () => {
    await user.type(printedIn('postgres-upgrade.md', '## 1. Stop the writers, and dump'));
    const next = parse(
      printedIn('postgres-upgrade.md', '## 2. Start the new version on a new volume', 'yaml'),
    ) as StackFile;
    user.write(shop(next.services['db'], next.volumes));
    const deployed = await user.type(printedIn('postgres-upgrade.md', '## 2. Start the new version on a new volume'));
    assert.doesNotMatch(deployed, /cannot read|VOLUME/);
    assertShownIn('postgres-upgrade.md', '## 2. Start the new version on a new volume', deployed);
    await user.type(printedIn('postgres-upgrade.md', '## 3. Load the dump'));
    await user.untilBaseBackup('shop_db18');
    const tested = await user.type(printedIn('postgres-upgrade.md', '## 4. Back up, and start the writers'));
    assertShownIn('postgres-upgrade.md', '## 4. Back up, and start the writers', tested);
    assert.equal(await orders(), '18|{1}');
  });

  await chapter('backups continue: a row that only the WAL has is restored', async () => {
    await sql('INSERT INTO orders DEFAULT VALUES');
    await user.statusWith(/All is well/);
    await user.type('swarm volume restore --yes shop_db18');
    assert.equal(await orders(), '18|{1,2}');
  });

  await chapter('the old file brings the old database back, with --accept-older-data', async () => {
    user.write(shop());
    const refusal = await user.refusal('swarm stack deploy shop');
    assert.match(refusal, /older data from the volume shop_db .* shop_db18 /);
    assertShownIn('data.md', '## Older data', refusal);
    assert.equal(await orders(), '18|{1,2}');
    await user.type('swarm stack deploy --accept-older-data shop');
    assert.equal(await orders(), '15|{1}');
  });
});
