// Tier: rest
/** Runs the manual's recipes as they are printed, from a laptop at home. Names end in .internal, which needs no CA. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { condaProgram } from '../../images/conda.js';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { resticImage } from '../../images/restic.js';
import { oauth2ProxyImage } from '../../images/servers.js';
import { BARE_PATH, makeBare } from '../../lab/bare.js';
import { Lab } from '../../lab/lab.js';
import { Nat } from '../../lab/nat.js';
import { packageWith } from '../../lab/packages.js';
import { CHECKOUT } from '../../lab/programs.js';
import { until } from '../../lab/run.js';
import { LabSsh } from '../../lab/ssh.js';
import { serve } from '../../receivers/receiver.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { assertShownIn, printedIn } from '../printed.js';
import { Vault } from '../sets/vault.js';

const [RENTED, HOME, LAPTOP] = ['h1', 'h2', 'h3'];
const ISSUER_PORT = 9000;

/** Its page has the host's name and the visitor's. */
const DOCKERFILE = `FROM busybox
RUN mkdir -p /www/cgi-bin && printf '#!/bin/sh\\necho; echo "hello $HTTP_X_FORWARDED_EMAIL"' >/www/cgi-bin/index.cgi && chmod +x /www/cgi-bin/index.cgi
STOPSIGNAL SIGKILL
CMD ["httpd", "-f", "-p", "8080", "-h", "/www"]`;

const SHOP = `x-backup: { to: vault, schedule: '@never' }
services:
  web:
    image: shop/web:2
    command: [nc, -ll, -p, '8080', -e, sh, -c, 'read -r request && echo "cannot connect to the database db:5432" >&2']
    x-route: shop.example.com:8080
    volumes: ['uploads:/srv/uploads']
    deploy: { placement: { constraints: [node.role == worker] } }
volumes: { uploads: }`;

const FILL = `cd /srv/uploads; mkdir -p photos/old 'odd: [a]*'; echo hat >photos/hat.jpg; echo odd >'odd: [a]*/-ü.txt'
head -c 30000000 /dev/urandom >photos/old/film; ln -s hat.jpg photos/link; chown -R 33:44 photos; chmod 640 photos/hat.jpg`;
const LIST = `cd /srv/uploads; find photos -exec stat -c '%n %u %g %a %F' {} + | sort; md5sum photos/old/film`;

test('recipes: a home server, a login, a 502, a lost file, and the way back to Compose', async (t) => {
  const wanted = [haproxyImage(), resticImage(), oauth2ProxyImage('oauth2-proxy:7')];
  const images = await available(t, Promise.all(wanted));
  const compose = await available(t, condaProgram('docker-compose', '2.*'));
  if (!images || !compose) return;
  const lab = await Lab.up({ name: `recipes-${process.pid}`, hosts: 3, owned: true });
  t.after(() => lab.down());
  const chapter = chapters(t);
  await Nat.before(lab, [HOME, LAPTOP]);
  const ssh = await LabSsh.of(lab);
  await Promise.all([RENTED, HOME, LAPTOP].map((host) => makeBare(lab, host)));
  for (const host of [RENTED, HOME]) {
    await ssh.serve(host, { path: BARE_PATH });
    await Promise.all(images.map((image) => loadImage(lab, image, [host])));
    await lab.must(host, ['docker', 'build', '--tag', 'shop/web:2', '-'], { input: DOCKERFILE });
  }
  const issuer = `http://${lab.address(RENTED)}:${ISSUER_PORT}`;
  const user = await ssh.client(LAPTOP);
  const env = { ...user, npm_config_prefix: '/usr/local', SWARM_HOST: `ssh://root@${lab.address(RENTED)}` };

  const localize = (printed: string): string =>
    printed
      .replace('203.0.113.7', lab.address(RENTED))
      .replace('192.168.1.20', lab.address(HOME))
      .replace('https://accounts.google.com', issuer)
      .replace(/\S+\/oauth2-proxy:v7\S+/, 'oauth2-proxy:7')
      .replaceAll('example.com', 'example.internal')
      .replaceAll('host-2', HOME)
      .replace('swarm stack deploy', '$& --resolve-image never')
      .replace('sudo ', '')
      .replace('docker compose', compose);
  const type = (script: string, input?: string | Buffer): Promise<string> => {
    const commands = `exec 2>&1; mkdir -p /var/lib/project; cd /var/lib/project\n${localize(script)}`;
    return lab.must(LAPTOP, ['bash', '-eo', 'pipefail', '-c', commands], { env, input });
  };
  const runAndCompare = async (page: string, mark: string): Promise<void> =>
    assertShownIn(page, mark, (await type(printedIn(page, mark))).replaceAll('example.internal', 'example.com'));
  const writeStack = (text: string): Promise<string> => type('cat >compose.yaml', localize(text));
  const visit = (name: string, path = '/', flags = ''): Promise<string> =>
    type(`curl -sk --noproxy '*' --resolve ${name}.example.com:443:${lab.address(RENTED)} -w '%{http_code}' ${flags} \
      https://${name}.example.com${path} || true`);
  const untilAnswers = (name: string, page: RegExp): Promise<void> =>
    until(`${name} answers ${page}`, async () => page.test(await visit(name)), { everyMs: 1000 });

  await type('cat >/var/lib/swarm-ts.tgz; npm install -g /var/lib/swarm-ts.tgz', await packageWith());

  await chapter('a rented server takes the visitors of a site behind a closed router', async () => {
    await runAndCompare('home-server.md', '## Make the swarm');
    await type('swarm update --dispatcher-heartbeat 30s');
    await writeStack(printedIn('home-server.md', '## Deploy the site', 'yaml'));
    await type(printedIn('home-server.md', '## Deploy the site'));
    await untilAnswers('photos', /^hello \n200$/);
    assert.match(await lab.must(HOME, ['docker', 'ps']), /photos_web/);
  });

  await chapter('only visitors of the domain get past the login', async () => {
    const provider = [process.execPath, join(CHECKOUT, 'dist/e2e/routes/identity-provider.js')];
    await serve(lab, RENTED, ISSUER_PORT, [...provider, issuer, 'your-client-id', 'your-client-secret']);
    await writeStack(printedIn('single-sign-on.md', '# Put a login before a site', 'yaml'));
    await runAndCompare('single-sign-on.md', '# Put a login before a site');
    await untilAnswers('wiki', /Sign in with[^]*403$/);
    const signIn = (account: string) => visit('wiki', '/oauth2/start', `-L -b none -H 'X-Account: ${account}'`);
    assert.equal(await signIn('ana@example.com'), 'hello ana@example.internal\n200');
    assert.match(await signIn('eve@elsewhere.internal'), /403$/);
    assert.match(await visit('wiki', '/', `-H 'X-Forwarded-Email: ana@example.com'`), /403$/);
  });

  await chapter("the app's log explains a 502", async () => {
    const words = (...args: string[]) => type(`swarm ${args.map((arg) => `'${arg}'`).join(' ')}`);
    await new Vault(t).addAsOnlyTarget({ swarm: words });
    await writeStack(SHOP);
    await type('swarm stack deploy shop');
    await untilAnswers('shop', /502$/);
    await type(`${printedIn('troubleshooting.md', '# Troubleshooting').trim()} || test $? = 1`);
    await runAndCompare('troubleshooting.md', 'what the app has printed:');
  });

  const inApp = (script: string): Promise<string> => type('swarm exec -i shop_web sh -e', script);
  let files = '';

  await chapter('one command gets a file or a folder back, with owners and modes', async () => {
    await inApp(FILL);
    files = await inApp(LIST);
    await type('swarm stack backup shop');
    await until('the app runs again', async () => /1\/1/.test(await type('swarm stack services shop')));
    await inApp('rm /srv/uploads/photos/hat.jpg');
    await runAndCompare('restores.md', 'as the container sees it:');
    assert.equal(await type('cat hat.jpg'), 'hat\n');
    await type(printedIn('restores.md', '### Put it back into the app'));
    assert.equal(await inApp(LIST), files);

    await inApp('rm -r /srv/uploads/photos');
    await type('swarm volume extract shop_uploads /photos/ - | swarm cp - shop_web:/srv/uploads');
    assert.equal(await inApp(LIST), files);
    assert.equal(await type(`swarm volume extract -q shop_uploads 'odd: [a]*/-ü.txt' odd; cat odd`), 'odd\n');
    assert.equal(await type('swarm volume extract -q shop_uploads . && cat shop_uploads/photos/link'), 'hat\n');
  });

  await chapter('the command replaces no file, and explains a wrong path or time', async () => {
    const refusal = (operands: string): Promise<string> => type(`! swarm volume extract ${operands}`);
    assert.match(await refusal('shop_uploads photos/hat.jpg'), /hat\.jpg exists/);
    assert.match(await refusal('shop_uploads /srv/uploads/a'), /has no \/srv\/uploads\/a\. .* which has odd.*, photos/);
    assert.match(await refusal('shop_uploads photos/link'), /name the folder that has it/);
    assert.match(await refusal('--at 2h shop_uploads photos'), /no complete backup of shop_uploads from before/);
    assert.doesNotMatch(await type('ls -A'), /swarm-cp/);
  });

  await chapter('plain Compose runs the same file on the same data', async () => {
    await lab.must(LAPTOP, ['docker', 'build', '--tag', 'shop/web:2', '-'], { input: DOCKERFILE });
    await runAndCompare('back-to-compose.md', '## Move the data');
    await type(printedIn('back-to-compose.md', 'volume before the first start:'));
    assert.equal(await type('docker exec -i shop-web-1 sh -e', LIST), files);
  });
});
