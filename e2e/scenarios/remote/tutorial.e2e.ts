// Tier: rest
/**
 * Runs docs/guides/tutorial.md as it is printed, from a machine that is no node. The lab provides what the reader
 * brings: a host with 1 GB, base images, a domain, a certificate authority and a bucket.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { ACCESS_KEY_ID, S3Store, SECRET_ACCESS_KEY } from '../../backups/s3.js';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { postgresImage } from '../../images/postgres.js';
import { resticImage, resticProgram } from '../../images/restic.js';
import { BARE_PATH, makeBare } from '../../lab/bare.js';
import { LabGitServer } from '../../lab/git-server.js';
import { LOCAL_IMAGE } from '../../lab/image.js';
import { Lab } from '../../lab/lab.js';
import { packageWith } from '../../lab/packages.js';
import { CHECKOUT } from '../../lab/programs.js';
import { until } from '../../lab/run.js';
import { limitToOneGigabyte, listOomKills } from '../../lab/small-host.js';
import { LabSsh } from '../../lab/ssh.js';
import { startPebble } from '../../routes/pebble.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { assertShownIn, printedIn } from '../printed.js';

const SERVER = 'h1';
const LAPTOP = 'h2';
const HOME = '/var/lib/shop';
const SHOP = 'shop.example.com';

const EXAMPLE = join(CHECKOUT, 'stackfiles/examples/shop');

const offer = (price: number, orders: number): string => `Hats for ${price} euros: ${orders} ordered`;
/** Reduces each page to its paragraph, and leaves errors as they are. */
const textOf = (pages: string): string => pages.replace(/<!doctype.*\n<p>(.*)<\/p>\n<form.*/g, '$1').trimEnd();

const printed = (mark: string, language?: string): string => printedIn('tutorial.md', mark, language);

test('tutorial: from a bare host to a shop with HTTPS and a tested backup', async (t) => {
  const images = await available(t, Promise.all([postgresImage(18), resticImage(), haproxyImage()]));
  if (!images) return;
  const lab = await Lab.up({ name: `tutorial-${process.pid}`, hosts: 2, owned: true });
  t.after(() => lab.down());
  const chapter = chapters(t);
  const ssh = await LabSsh.of(lab);
  await Promise.all([SERVER, LAPTOP].map((host) => makeBare(lab, host)));
  await limitToOneGigabyte(lab, SERVER);
  const outside = await available(t, Promise.all([S3Store.start(lab, LAPTOP), startPebble(lab, LAPTOP)]));
  if (!outside) return;
  const [s3, pebble] = outside;
  await Promise.all([
    ssh.serve(SERVER, { path: BARE_PATH }),
    ...images.map((image) => loadImage(lab, image, [SERVER])),
    loadImage(lab, images[0], [LAPTOP]),
    ...[SERVER, LAPTOP].map((host) => lab.must(host, ['docker', 'tag', LOCAL_IMAGE, 'busybox:musl'])),
    pebble.setName(SHOP, [lab.address(SERVER)]),
  ]);

  const env = {
    ...(await ssh.client(LAPTOP)),
    npm_config_prefix: '/usr/local',
    CURL_CA_BUNDLE: '/run/lab/pebble-root.pem',
    AWS_ACCESS_KEY_ID: ACCESS_KEY_ID,
    AWS_SECRET_ACCESS_KEY: SECRET_ACCESS_KEY,
  };
  const prelude = `mkdir -p ${HOME}; cd ${HOME}; restic() { "${await resticProgram()}" --no-cache "$@"; }`;
  // The reader's shell keeps what the first command has exported.
  const [exported] = printed('## 1. Make the swarm').split('\n');
  const shell = (commands: string): string[] => {
    const ours = `${exported}\n${commands}`
      .replace(/host-(\d)/g, 'h$1')
      .replaceAll('s3:https://s3.example.com/backups', s3.address)
      .replace('your-key-id', ACCESS_KEY_ID)
      .replace('your-secret-key', SECRET_ACCESS_KEY);
    return ['bash', '-ec', `${prelude}\n${ours}`];
  };
  const type = (commands: string, input?: string | Buffer): Promise<string> =>
    lab.must(LAPTOP, shell(commands), { env, input });
  const runAndCompare = async (page: string, mark: string): Promise<void> =>
    assertShownIn(page, mark, await type(`exec 2>&1\n${printedIn(page, mark)}`));
  const visit = `curl -sS https://${SHOP}/`;
  const assertShows = async (page: string): Promise<void> => assert.equal(textOf(await type(visit)), page);

  await type(`cp -r "${EXAMPLE}/." .`);
  await type('cat >swarm-ts.tgz; npm install -g ./swarm-ts.tgz', await packageWith());

  await chapter('a bare host serves the shop by HTTPS, with a migrated database', async () => {
    await type(printed('## 1. Make the swarm'));
    await type(`swarm update ${pebble.flags.join(' ')}`);
    assert.equal(await type('cat compose.yaml'), printed('## 2. Read the Compose file', 'yaml'));
    await type(printed('Use your own domain:'));
    await runAndCompare('tutorial.md', '## 3. Deploy');
    await pebble.certificateAt(SERVER, SHOP);
    await runAndCompare('tutorial.md', 'or what is wrong with DNS:');
    await assertShows(offer(20, 0));
    await type(`${visit} --fail --data ''`);
    await assertShows(offer(20, 1));
  });

  await chapter('with nothing set up, the backup can be restored', async () => {
    await runAndCompare('tutorial.md', '## 4. Test the backup');
  });

  await chapter('a release is shipped, and rolled back by hand, without a failed request', async () => {
    const visits = type(`until [ -e /run/enough ]; do { ${visit} || true; } 2>&1; sleep 0.2; done`);
    await type(`sed -i s/^PRICE=20/PRICE=25/ app/shop; ${printed('## 5. Ship a change')}`);
    await assertShows(offer(25, 1));
    await type(printed('The orders stay as they are:'));
    await assertShows(offer(20, 1));
    await type('touch /run/enough');
    assert.deepEqual(new Set(textOf(await visits).split('\n')), new Set([offer(20, 1), offer(25, 1)]));
    await runAndCompare('tutorial.md', '## 6. Watch the shop');
    assert.match(await type(printed('what the containers have printed:')), /^db\.1\./m);
  });

  await chapter('the server builds and deploys a push during a backup, and 1 GB is enough for all that', async () => {
    const git = await LabGitServer.start(lab, LAPTOP);
    await git.run(`cp -r "${EXAMPLE}/." .; sed -i s/^PRICE=20/PRICE=30/ app/shop`);
    await git.push('Raise the price');
    await git.authorize(
      /^ssh-ed25519 .*/m.exec(await type(`swarm stack follow shop ${git.sshUrl} --branch main`))?.[0] ?? '',
    );
    await Promise.all([type('swarm stack follow shop --now'), type('swarm stack backup shop')]);
    await assertShows(offer(30, 1));
    await type('swarm stack follow shop --stop');
    assert.deepEqual(await listOomKills(lab, SERVER), []);

    await lab.exec(SERVER, ['sh', '-c', 'echo 1000 >/proc/self/oom_score_adj; exec tail /dev/zero']);
    assert.deepEqual(await listOomKills(lab, SERVER), ['tail'], 'the limit holds, and a kill would show');
  });

  await chapter('with a bucket, restic alone gets the data and the state of the managers back', async () => {
    await type(printedIn('stack-backups.md', '## Add a target'));
    await type('cat >>compose.yaml', printedIn('stack-backups.md', '## Back up a stack', 'yaml'));
    await type('swarm stack deploy --build; swarm stack backup shop');
    const id = (await type(`swarm info --format '{{.ClusterID}}'`)).trim();
    await type(printedIn('recovery.md', '### On a schedule, to a backup target'));
    // The guide fetches a dump. A base backup differs only in the name of its file.
    const fetchData = printedIn('../reference/backup-sets.md', '### A volume without a cluster').replace(
      ' /dump ',
      ' /base.tar ',
    );
    await type(`CLUSTER_ID=${id}; ${fetchData}`);
    assert.match(await type('tar -tf shop.dump'), /backup_label/);
    const isBackedUp = async () => /^_managers .* ago .* ok\b/m.test(await type('swarm volume backups'));
    await until('the managers have a backup', isBackedUp, { everyMs: 2_000 });
    const fetched = printedIn('../reference/backup-sets.md', "### The managers' state without a cluster");
    assert.ok((await type(`CLUSTER_ID=${id}; ${fetched}`)).includes(id));
  });
});
