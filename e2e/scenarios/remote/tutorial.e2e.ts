// Tier: rest
/**
 * Runs docs/guides/tutorial.md as it is printed, from a machine that is no node. The lab provides what the reader
 * brings: hosts, base images, a name server, a certificate authority, a bucket and ntfy.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { ACCESS_KEY_ID, S3Store, SECRET_ACCESS_KEY } from '../../backups/s3.js';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { postgresImage } from '../../images/postgres.js';
import { resticImage, resticProgram } from '../../images/restic.js';
import { BARE_PATH, bootBare, makeBare } from '../../lab/bare.js';
import { LOCAL_IMAGE } from '../../lab/image.js';
import { Lab } from '../../lab/lab.js';
import { packageWith } from '../../lab/packages.js';
import { CHECKOUT } from '../../lab/programs.js';
import { until } from '../../lab/run.js';
import { LabSsh } from '../../lab/ssh.js';
import { hostDir } from '../../lab/state.js';
import { startNtfy } from '../../receivers/ntfy.js';
import { startKnot } from '../../routes/knot.js';
import { startPebble } from '../../routes/pebble.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { printedIn } from '../printed.js';

const SERVERS = ['h1', 'h2', 'h3'];
const LAPTOP = 'h4';
/** The certificate authority has a resolver, and the zone's name server needs port 53 too. */
const AUTHORITY = 'h5';
const HOME = '/var/lib/shop';
const SHOP = 'shop.example.com';

const EXAMPLE = join(CHECKOUT, 'stackfiles/examples/shop');

const offer = (price: number, orders: number): string =>
  `Hats for ${price} euros: ${orders} ordered, ${orders} shipped`;
/** Reduces each page to its paragraph, and leaves errors as they are. */
const textOf = (pages: string): string => pages.replace(/<!doctype.*\n<p>(.*)<\/p>\n<form.*/g, '$1').trimEnd();

const printed = (mark: string, language?: string): string => printedIn('tutorial.md', mark, language);

test('tutorial: from three bare hosts to a shop that survives the loss of its database', async (t) => {
  const images = await available(t, Promise.all([postgresImage(), resticImage(), haproxyImage()]));
  if (!images) return;
  const lab = await Lab.up({ name: `tutorial-${process.pid}`, hosts: 5, owned: true });
  t.after(() => lab.down());
  const chapter = chapters(t);
  const ssh = await LabSsh.of(lab);
  await Promise.all([...SERVERS, LAPTOP].map((host) => makeBare(lab, host)));
  const outside = await available(
    t,
    Promise.all([
      S3Store.start(lab, LAPTOP),
      startNtfy(lab, LAPTOP),
      startPebble(lab, AUTHORITY),
      startKnot(lab, LAPTOP, { 'example.com': [] }),
    ]),
  );
  if (!outside) return;
  const [s3, ntfy, pebble, knot] = outside;
  await Promise.all([
    ...SERVERS.map((host) => ssh.serve(host, { path: BARE_PATH })),
    ...images.map((image) => loadImage(lab, image, SERVERS)),
    loadImage(lab, images[0], [LAPTOP]),
    lab.must(LAPTOP, ['docker', 'tag', LOCAL_IMAGE, 'busybox:musl']),
  ]);
  await pebble.setPublicServer(lab.address(LAPTOP));
  await pebble.setName('ns.example.com', [lab.address(LAPTOP)]);
  writeFileSync(join(hostDir(lab.name, LAPTOP), 'resolv.conf'), `nameserver ${lab.address(LAPTOP)}\n`);
  const resolvesTo = (hosts: readonly string[]): Promise<void> => {
    const wanted = hosts.map((host) => lab.address(host)).join();
    return until(`${SHOP} resolves to ${wanted}`, async () => (await knot.lookUp(SHOP)).join() === wanted, {
      everyMs: 500,
    });
  };

  const env = {
    ...(await ssh.client(LAPTOP)),
    npm_config_prefix: '/usr/local',
    CURL_CA_BUNDLE: '/run/lab/pebble-root.pem',
    AWS_ACCESS_KEY_ID: ACCESS_KEY_ID,
    AWS_SECRET_ACCESS_KEY: SECRET_ACCESS_KEY,
  };
  const prelude = `mkdir -p ${HOME}; cd ${HOME}; restic() { "${await resticProgram()}" --no-cache "$@"; }`;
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
    return until(`the shop shows "${page}"`, async () => textOf(await visit()) === page, { everyMs: 500 });
  };

  const order = (): Promise<string> => type(`curl -fsS --data '' https://${SHOP}/`);
  const backedUp = (volume: string): Promise<void> => {
    const isOk = async () => new RegExp(`^${volume} .* ago .* ok\\b`, 'm').test(await type('swarm volume backups'));
    return until(`${volume} has a backup`, isOk, { everyMs: 2_000 });
  };

  await type(`cp -r "${EXAMPLE}/." /run/lab/dns.key .`);
  await type('cat >swarm-ts.tgz; npm install -g ./swarm-ts.tgz', await packageWith());

  await chapter('three hosts become a swarm with a DNS zone, alerts and a target', async () => {
    assert.equal((await type(printed('## 1. Make the swarm'))).match(/Ready +Active +(Leader|Reachable)/g)?.length, 3);
    await type(`swarm update ${pebble.flags.join(' ')}`);
    await type(printed('### Connect your DNS zone'));
    await type(printed('## 2. Get alerts'));
    assert.match((await ntfy.messages())[0]?.title ?? '', /Test message/);
    await type(printed('## 3. Add a place for backups'));
  });

  await chapter('the site shows by HTTPS what the worker has done in the migrated database', async () => {
    assert.equal(await type('cat compose.yaml'), printed('## 4. Write the stack file', 'yaml'));
    await type(printed('### Store the variables'));
    assert.match(await type(printed('## 5. Deploy')), /shop_web .* 2\/2/);
    await resolvesTo(SERVERS);
    for (const host of SERVERS) await pebble.certificateAt(host, SHOP);
    await shows(offer(20, 0));
    await order();
    await shows(offer(20, 1));
  });

  await chapter('the backup can be restored', async () => {
    assert.match(
      await type(printed('## 6. Test the backup')),
      /(stored|nothing has changed since) the backup set[^]*can be restored/,
    );
  });

  await chapter('a release is shipped, and rolled back by hand, without a failed request', async () => {
    const visit = `{ ${printed('Then visit the shop:').trim()} || true; } 2>&1`;
    const visits = type(`until [ -e /run/enough ]; do ${visit}; sleep 0.2; done`);
    await type(`sed -i s/^PRICE=20/PRICE=25/ app/shop; ${printed('## 7. Ship a release')}`);
    await shows(offer(25, 1));
    assert.match(await type(printed('and leaves the data as it is:')), /new prices/);
    await shows(offer(20, 1));
    await type('touch /run/enough');
    const pages = new Set(textOf(await visits).split('\n'));
    assert.deepEqual(pages, new Set([offer(20, 1), offer(25, 1)]));
    assert.match(await type(printed('## 8. Watch the shop')), /All is well[^]*shop_web[^]*orders/);
  });

  await chapter('restic alone gets the data and the state of the managers back', async () => {
    const id = (await type(`swarm info --format '{{.ClusterID}}'`)).trim();
    await type(printedIn('recovery.md', '### On a schedule, to a backup target'));
    // The guide fetches a dump. A base backup differs only in the name of its file.
    const fetchData = printedIn('../reference/backup-sets.md', '### A volume without a cluster').replace(
      ' /dump ',
      ' /base.tar ',
    );
    await type(`CLUSTER_ID=${id}; ${fetchData}`);
    assert.match(await type('tar -tf shop.dump'), /backup_label/);
    await backedUp('_managers');
    const fetched = printedIn('../reference/backup-sets.md', "### The managers' state without a cluster");
    assert.ok((await type(`CLUSTER_ID=${id}; ${fetched}`)).includes(id));
  });

  const primary = async (): Promise<string> =>
    (await type(`swarm service ps --filter desired-state=running --format '{{.Node}}' shop_db`)).trim();
  const status = async (): Promise<string> => (await lab.exec(LAPTOP, shell('swarm status'), { env })).stdout;
  const statusSays = (text: RegExp): Promise<void> =>
    until(`the status says ${text}`, async () => text.test(await status()), { everyMs: 2_000 });
  let lost = '';

  await chapter('the plug is pulled: an alert comes, the host leaves DNS, and the shop keeps selling', async () => {
    assert.match(await type(printed('## 9. Pull the plug')), /All is well/);
    lost = await primary();
    await order();
    await lab.powerOff(lost);
    const isTold = async () => (await ntfy.messages()).some(({ title }) => title.includes(lost));
    await until('the alert comes', isTold, { everyMs: 1_000 });
    await resolvesTo(SERVERS.filter((host) => host !== lost));
    await shows(offer(20, 2));
    await order();
    await shows(offer(20, 3));
  });

  await chapter('the host returns, and its old copy of the database is removed', async () => {
    await bootBare(lab, lost);
    await ssh.serve(lost, { path: BARE_PATH });
    await lab.startSwarmd(lost);
    await resolvesTo(SERVERS);
    await statusSays(/swarm volume use/);
    await type(printed('### Bring the host back').replace('NODE', await primary()));
    assert.equal(await lab.must(lost, ['docker', 'volume', 'ls', '--quiet', '--filter', 'name=^shop_db$']), '');
    await statusSays(/All is well/);
    await shows(offer(20, 3));
  });
});
