// Tier: promises
/** Runs docs/guides/databases.md as it is printed. Only the address and the keys of the S3 server are the lab's. */
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import test from 'node:test';
import { ACCESS_KEY_ID, S3Store, SECRET_ACCESS_KEY } from '../../backups/s3.js';
import { loadImage } from '../../images/load.js';
import { postgresImage } from '../../images/postgres.js';
import { resticImage, resticProgram } from '../../images/restic.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { printedIn } from '../printed.js';
import { hostOf } from '../probe.js';

const printed = (mark: string, language = 'sh', page = 'databases.md'): string => printedIn(page, mark, language);

test('databases: the guide leads from a Compose file to a tested restore, and through the loss of the node', async (t) => {
  const images = await available(t, Promise.all([postgresImage(), resticImage()]));
  if (!images) return;
  const cluster = await Cluster.up(t, 2);
  const { lab } = cluster;
  const [s3] = await Promise.all([available(t, S3Store.start(lab, 'h1')), ...images.map((one) => loadImage(lab, one))]);
  if (!s3) return;
  const home = dirname(folder(t)('shop.yml', printed('## 1. Add a backup to the file', 'yaml')));
  const CLUSTER_ID = (await cluster.swarm('info', '--format', '{{.ClusterID}}')).trim();
  const env = { CLUSTER_ID, AWS_ACCESS_KEY_ID: ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY: SECRET_ACCESS_KEY };
  const prelude = `cd "$1"; restic() { "${await resticProgram()}" --no-cache "$@"; }`;
  const type = async (commands: string): Promise<string> => {
    const ours = commands
      .replaceAll('s3:https://s3.example.com/backups', s3.address)
      .replace('your-key-id', ACCESS_KEY_ID)
      .replace('your-secret-key', SECRET_ACCESS_KEY);
    const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
    const output = await lab.must('h1', ['env', ...variables, 'bash', '-ec', `${prelude}\n${ours}`, 'bash', home]);
    await cluster.caughtUp();
    return output;
  };

  await type(printed('## 2. Add a target'));
  // The database must run on the host that is lost later.
  await cluster.swarm('node', 'update', '--availability', 'pause', 'h1');
  await type(printed('## 3. Deploy'));
  await cluster.swarm('node', 'update', '--availability', 'active', 'h1');
  const tested = await type(printed('## 4. Make a backup, and test it'));
  assert.match(tested, /can be restored/);
  assert.match(tested, /^shop_db +vault +0 3 \* \* \* .* ago .* ago +ok$/m);
  await type(printed('## On a schedule, to a backup target', 'sh', 'backup.md'));

  await lab.powerOff('h2');
  await cluster.until('h2 is down', () => cluster.node('h2').status.state === 'down');
  assert.match(await type(printed('## When the node is lost')), /restored on h1 .* The old data stays in h2:shop_db/);
  await cluster.until('the database runs on h1', () =>
    cluster.running('shop_db').some((task) => hostOf(cluster, task) === 'h1'),
  );
  assert.equal(
    await cluster.swarm('exec', 'shop_db', 'psql', '-U', 'postgres', '-Atc', 'TABLE orders'),
    'first order\n',
  );

  await type(printed('## Restore without a cluster'));
  assert.equal(await type('cat restored/15/PG_VERSION'), '15\n');
  await until('the managers have a backup', async () =>
    /^_managers .* ok$/m.test(await cluster.swarm('volume', 'backups')),
  );
  const fetched = printed('(databases.md#restore-without-a-cluster):', 'sh', 'backup.md');
  assert.ok((await type(fetched)).includes(CLUSTER_ID));
});
