// Tier: rest
/** What a stranger does with a release: the install guide's line on a laptop without Node.js, or npm. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { VERSION } from '../../../lib/version.js';
import { haproxyImage } from '../../images/haproxy.js';
import { archiveOf } from '../../images/image.js';
import { loadImage } from '../../images/load.js';
import { postgresImage } from '../../images/postgres.js';
import { resticImage } from '../../images/restic.js';
import { Customer } from '../../lab/customer.js';
import { extraRoots } from '../../lab/extra-roots.js';
import { LOCAL_IMAGE } from '../../lab/image.js';
import { Lab } from '../../lab/lab.js';
import { minimalDebian } from '../../lab/minimal-debian.js';
import { releaseInto } from '../../lab/packages.js';
import { CHECKOUT } from '../../lab/programs.js';
import { must, until } from '../../lab/run.js';
import { serve } from '../../receivers/receiver.js';
import { startPebble } from '../../routes/pebble.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { folder } from '../folder.js';
import { printedIn } from '../printed.js';

const LAPTOP = 'h3';
const PORT = 8099;
const REPOSITORY = `http://127.0.0.1:${PORT}`;
const SHOP = 'shop.example.com';

test('published: a laptop without Node.js installs a release, and takes the example shop to bare servers', async (t) => {
  const software = await available(t, Promise.all([minimalDebian(), postgresImage(18), resticImage(), haproxyImage()]));
  if (!software) return;
  const [debian, ...images] = software;
  const forge = dirname(folder(t)('index.html'));
  const files = join(forge, `releases/download/v${VERSION}`);
  await releaseInto(files, REPOSITORY);
  await must(['install', '-D', '-t', join(forge, 'releases/latest/download'), join(files, 'install.sh')]);
  const lab = await Lab.up({ name: `published-${process.pid}`, hosts: 3, owned: true });
  t.after(() => lab.down());
  const pebble = await available(t, startPebble(lab, LAPTOP));
  if (!pebble) return;
  // The servers boot with the authority's name server.
  const user = await Customer.of(lab, debian, readFileSync(join(files, `swarm-ts-${VERSION}.tgz`)));
  await pebble.setName(SHOP, [lab.address('h1'), lab.address('h2')]);
  await serve(lab, LAPTOP, PORT, ['busybox', 'httpd', '-f', '-p', String(PORT), '-h', forge]);
  const chapter = chapters(t);
  const type = (script: string): Promise<string> =>
    user.type(`export PATH=/run/lab/bin:/usr/local/bin:/usr/bin SWARM_HOST=ssh://root@h1\n${script}`);

  await chapter('npm installs the file of the release', async () => {
    const said = await user.type('npm install -g ./swarm-ts.tgz; swarm --version; npm uninstall -g swarm-ts');
    assert.ok(said.includes(VERSION), said);
  });

  await chapter('one line installs it, and the servers get the Node.js that it has brought', async () => {
    await type('rm -f /usr/bin/node /usr/local/bin/node /run/lab/bin/node; ! command -v node');
    await type(printedIn('install.md', '`URL` is that of the repository:').replace('URL', REPOSITORY));
    await type('swarm init --yes; swarm node add --yes ssh://root@h2');
    assert.equal((await type('swarm node ls')).match(/Ready +Active/g)?.length, 2);
  });

  await chapter('the shop takes an order by HTTPS', async () => {
    for (const image of images) {
      const input = readFileSync(await archiveOf(image));
      await Promise.all(user.servers.map((server) => server.must(['docker', 'load'], { input })));
    }
    await loadImage(lab, images[0], [LAPTOP]);
    await type(`docker tag ${LOCAL_IMAGE} busybox:musl
      swarm update --dispatcher-heartbeat 10s ${pebble.flags.join(' ')}
      cp -r "${CHECKOUT}/stackfiles/examples/shop/." .
      ${printedIn('tutorial.md', 'Use your own domain:')}
      swarm stack deploy --build`);
    const curl = `curl -fsS --cacert /run/lab/pebble-root.pem --resolve ${SHOP}:443:${lab.address('h2')} https://${SHOP}/`;
    await until('the shop has its certificate', async () => (await user.try(curl)).code === 0, { everyMs: 500 });
    await type(`${curl} --data ''`);
    assert.match(await type(curl), /1 ordered/);
  });
});

test('published: npm installs from git', async (t) => {
  const prefix = dirname(folder(t)('empty'));
  const env = { ...extraRoots(), npm_config_prefix: prefix };
  await must(['npm', 'install', '-g', '--allow-git=root', `git+file://${CHECKOUT}`], { cwd: prefix, env });
  assert.match(await must([join(prefix, 'bin/swarm'), '--version']), /\d+\.\d+\.\d+/);
});
