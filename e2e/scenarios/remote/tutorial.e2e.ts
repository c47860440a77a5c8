// Tier: promises
/**
 * Runs docs/guides/tutorial.md as it is printed, from a machine that is no node. The lab provides what the reader
 * brings: hosts, an app, DNS, an authority for certificates, a bucket and ntfy.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { ACCESS_KEY_ID, S3Store, SECRET_ACCESS_KEY } from '../../backups/s3.js';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { postgresImage } from '../../images/postgres.js';
import { resticImage, resticProgram } from '../../images/restic.js';
import { BARE_PATH, makeBare } from '../../lab/bare.js';
import { Lab } from '../../lab/lab.js';
import { packageWith } from '../../lab/packages.js';
import { until } from '../../lab/run.js';
import { LabSsh } from '../../lab/ssh.js';
import { startNtfy } from '../../receivers/ntfy.js';
import { startPebble } from '../../routes/pebble.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { printedIn } from '../printed.js';

const SERVERS = ['h1', 'h2', 'h3'];
const LAPTOP = 'h4';
const HOME = '/var/lib/shop';
const SHOP = 'shop.example.com';

/** The image of PostgreSQL has both psql and httpd. */
const DOCKERFILE = `FROM postgres:15
COPY shop version /usr/local/bin/
STOPSIGNAL SIGTERM`;

/** The worker ships orders, and the site shows them. */
const APP = String.raw`#!/bin/sh -e
version=$(cat /usr/local/bin/version)
sql() { PGHOST=db PGUSER=shop PGPASSWORD=$(cat /run/secrets/db_password) psql -Atc "$1"; }
case "$1" in
  migrate) sql 'CREATE TABLE IF NOT EXISTS orders (item text, state text)' ;;
  worker) while sleep 1; do sql "UPDATE orders SET state = 'shipped'" >/dev/null; done ;;
  web) mkdir -p /tmp/www/cgi-bin; cd /tmp/www; touch health; ln -s "$0" cgi-bin/index.cgi; exec httpd -f -p 8080 ;;
  *) printf 'Content-Type: text/plain\r\n\r\nshop %s: %s' $version "$(sql 'TABLE orders')" ;;
esac`;

const printed = (mark: string, language?: string): string => printedIn('tutorial.md', mark, language);

test('tutorial: from three bare hosts to a shop that survives the loss of its database', async (t) => {
  const images = await available(t, Promise.all([postgresImage(), resticImage(), haproxyImage()]));
  if (!images) return;
  const lab = await Lab.up({ name: `tutorial-${process.pid}`, hosts: 4, owned: true });
  t.after(() => lab.down());
  const chapter = chapters(t);
  const ssh = await LabSsh.of(lab);
  await Promise.all([...SERVERS, LAPTOP].map((host) => makeBare(lab, host)));
  const outside = await available(
    t,
    Promise.all([S3Store.start(lab, LAPTOP), startNtfy(lab, LAPTOP), startPebble(lab, LAPTOP)]),
  );
  if (!outside) return;
  const [s3, ntfy, pebble] = outside;
  await Promise.all([
    ...SERVERS.map((host) => ssh.serve(host, { path: BARE_PATH })),
    ...images.map((image) => loadImage(lab, image)),
  ]);
  const point = (hosts: readonly string[]): Promise<void> =>
    pebble.setName(
      SHOP,
      hosts.map((host) => lab.address(host)),
    );
  await point(SERVERS);

  const env = {
    ...(await ssh.client(LAPTOP)),
    npm_config_prefix: '/usr/local',
    CURL_CA_BUNDLE: '/run/lab/pebble-root.pem',
    AWS_ACCESS_KEY_ID: ACCESS_KEY_ID,
    AWS_SECRET_ACCESS_KEY: SECRET_ACCESS_KEY,
  };
  const prelude = `mkdir -p ${HOME}/app; cd ${HOME}; restic() { "${await resticProgram()}" --no-cache "$@"; }`;
  const shell = (commands: string): string[] => {
    const ours = commands
      .replace(/host-(\d)/g, 'h$1')
      .replace('https://ntfy.sh/your-topic', must(ntfy.args[0], 'the URL of ntfy'))
      .replaceAll('s3:https://s3.example.com/backups', s3.address)
      .replace('your-key-id', ACCESS_KEY_ID)
      .replace('your-secret-key', SECRET_ACCESS_KEY);
    return ['bash', '-ec', `${prelude}\n${ours}`];
  };
  const type = (commands: string, input?: string | Buffer): Promise<string> =>
    lab.must(LAPTOP, shell(commands), { env, input });
  const shows = (page: string): Promise<void> => {
    const visit = async () => (await lab.exec(LAPTOP, shell(printed('Then visit the shop:')), { env })).stdout;
    return until(`the shop shows "${page}"`, async () => (await visit()) === page, { everyMs: 500 });
  };

  await type('cat >app/Dockerfile', DOCKERFILE);
  await type('cat >app/shop; chmod +x app/shop; echo 1 >app/version', APP);
  await type('cat >swarm-ts.tgz; npm install -g ./swarm-ts.tgz', await packageWith());

  await chapter('three hosts become a swarm with alerts and a target', async () => {
    assert.equal((await type(printed('## 1. Make the swarm'))).match(/Ready +Active +(Leader|Reachable)/g)?.length, 3);
    await type(`swarm update ${pebble.flags.join(' ')}`);
    await type(printed('## 2. Get alerts'));
    assert.match((await ntfy.messages())[0]?.title ?? '', /Test message/);
    await type(printed('## 3. Add a place for backups'));
  });

  await chapter('the site shows by HTTPS what the worker has done in the migrated database', async () => {
    await type('cat >compose.yaml', printed('## 4. Write the stack file', 'yaml'));
    await type(printed('a copy in your password manager:'));
    assert.match(await type(printed('## 5. Deploy')), /shop_web .* 2\/2/);
    await type(`swarm exec shop_db psql --username shop --command "INSERT INTO orders VALUES ('hat', 'new')"`);
    await shows('shop 1: hat|shipped');
  });

  await chapter('the backup can be restored', async () => {
    const tested = await type(printed('## 6. Test the backup'));
    assert.match(tested, /can be restored/);
    assert.match(tested, /^shop_db +vault +0 \* \* \* \* .* ago .* ago +ok$/m);
  });

  await chapter('a release is shipped, and taken back by hand, without a failed request', async () => {
    const visit = `{ ${printed('Then visit the shop:').trim()} || true; } 2>&1`;
    const visits = type(`until [ -e /run/enough ]; do ${visit}; echo; sleep 0.2; done`);
    await type(`echo 2 >app/version; ${printed('## 7. Ship a release')}`);
    await shows('shop 2: hat|shipped');
    assert.match(await type(printed('and leaves the data as it is:')), /new prices/);
    await shows('shop 1: hat|shipped');
    await type('touch /run/enough');
    const pages = new Set((await visits).trimEnd().split('\n'));
    assert.deepEqual(pages, new Set(['shop 1: hat|shipped', 'shop 2: hat|shipped']));
    assert.match(await type(printed('## 8. Look at it')), /All is well[^]*shop_web[^]*orders/);
  });

  await chapter('restic alone gets the data and the state of the managers back', async () => {
    const id = (await type(`swarm info --format '{{.ClusterID}}'`)).trim();
    await type(printedIn('backup.md', '## On a schedule, to a backup target'));
    await type(`CLUSTER_ID=${id}; ${printedIn('restores.md', '## Restore without a cluster')}`);
    assert.equal(await type('head -c 5 shop.dump'), 'PGDMP');
    await until('the managers have a backup', async () =>
      /^_managers .* ok$/m.test(await type('swarm volume backups')),
    );
    const fetched = printedIn('backup.md', '(restores.md#restore-without-a-cluster):');
    assert.ok((await type(`CLUSTER_ID=${id}; ${fetched}`)).includes(id));
  });

  await chapter('the host of the database dies: an alert comes, and the backup brings the order back', async () => {
    const lost = (await type(`swarm service ps --filter desired-state=running --format '{{.Node}}' shop_db`)).trim();
    await lab.powerOff(lost);
    const isTold = async () => (await ntfy.messages()).some(({ title }) => title.includes(lost));
    await until('the alert comes', isTold, { everyMs: 1_000 });
    await point(SERVERS.filter((host) => host !== lost));
    assert.match(await type(printed('## When a host dies')), /restored on h\d/);
    await shows('shop 1: hat|shipped');
  });
});
