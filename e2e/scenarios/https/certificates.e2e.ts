// Tier: rest
/** Certificates by ACME, with three managers, the real proxy, and Debian's pebble on a fourth host. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { LOCAL_IMAGE } from '../../lab/image.js';
import { until } from '../../lab/run.js';
import type { Loss } from '../../routes/acme-front.js';
import { startPebble } from '../../routes/pebble.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

const MANAGERS = ['h1', 'h2', 'h3'];
const OUTSIDE = 'h4';
const SHOP = 'shop.example.com';
const SERVER = 'mkdir /www && echo hello >/www/index.html && exec httpd -f -p 8080 -h /www';

const LOSSES: Loss[] = [
  { of: 'orders', lose: 'request' },
  { of: 'orders', lose: 'answer' },
  { of: 'validations', lose: 'request' },
  { of: 'validations', lose: 'answer' },
  { of: 'finalizations', lose: 'request' },
  { of: 'finalizations', lose: 'answer' },
  { of: 'downloads', lose: 'answer' },
];

test('certificates: each name gets one, whenever its DNS is right and whichever leader dies', async (t) => {
  const proxy = await available(t, haproxyImage());
  if (!proxy) return;
  const cluster = await Cluster.up(t, 4, 3, 3);
  const { lab } = cluster;
  const pebble = await available(t, startPebble(lab, OUTSIDE));
  if (!pebble) return;
  const chapter = chapters(t);
  const addresses = MANAGERS.map((host) => lab.address(host));
  await loadImage(lab, proxy);
  await cluster.waitLongForNodes();
  await cluster.swarm('update', ...pebble.flags);
  await cluster.agreed(MANAGERS);

  const create = () =>
    cluster.swarm(
      ...['service', 'create', '--name', 'web', '--route', `${SHOP}:8080`, '--stop-grace-period', '1s'],
      ...['--no-resolve-image', LOCAL_IMAGE, 'sh', '-c', SERVER],
    );
  const addRoute = (name: string) =>
    cluster.swarm('service', 'update', '--detach', '--route-add', `${name}:8080`, 'web');
  const says = (name: string, words: string): Promise<void> =>
    until(
      `route ls says "${words}" of ${name}`,
      async () => {
        const lines = (await cluster.swarm('route', 'ls', '--format', '{{.Host}} {{.Certificate}} {{.Error}}')).split(
          '\n',
        );
        return lines.some((line) => line.startsWith(`${name} `) && line.includes(words));
      },
      { everyMs: 500 },
    );
  /** Waits until these hosts serve a trusted certificate for the name. Returns its fingerprint. */
  const served = async (name: string, hosts = MANAGERS): Promise<string> => {
    const seen = new Set(await Promise.all(hosts.map((host) => pebble.certificateAt(host, name))));
    assert.equal(seen.size, 1, 'all serve the same certificate');
    return [...seen].join();
  };
  let counted = await pebble.counts();
  /** Returns the orders, validations and certificates since the last call. */
  const spent = async (): Promise<number[]> => {
    const before = counted;
    counted = await pebble.counts();
    return (['orders', 'validations', 'finalizations'] as const).map((name) => counted[name] - before[name]);
  };

  await chapter('three nodes and one name make one order, and the same service again makes none', async () => {
    await pebble.setName(SHOP, addresses);
    await create();
    const first = await served(SHOP);
    assert.deepEqual(await spent(), [1, 1, 1]);
    await cluster.swarm('service', 'rm', 'web');
    await create();
    assert.equal(await served(SHOP), first);
    assert.deepEqual(await spent(), [0, 0, 0]);
  });

  await chapter('a name whose DNS is not ready says so, spends nothing, and gets its certificate later', async () => {
    const [name, remote] = ['late.example.com', lab.address(OUTSIDE)];
    await lab.startProgram(OUTSIDE, 'old-site', ['busybox', 'httpd', '-f', '-p', '80', '-h', '/run/lock']);
    await addRoute(name);
    await says(name, `pending ${name} has no address in DNS`);
    await pebble.setName(name, [remote]);
    await says(name, `DNS leads to ${remote}, which answers on port 80, but not as a proxy of this cluster`);
    assert.deepEqual(await spent(), [0, 0, 0]);
    await pebble.setName(name, addresses);
    await served(name);
    assert.deepEqual(await spent(), [1, 1, 1]);
  });

  for (const loss of LOSSES) {
    await chapter(`the leader is killed at the ${loss.lose} of one of the ${loss.of}`, async () => {
      const name = `${loss.lose}.${loss.of}.example.com`;
      const leader = await cluster.agreed(MANAGERS);
      await pebble.setName(name, addresses);
      await pebble.lose(loss);
      await addRoute(name);
      await pebble.lost();
      await lab.kill(leader, 'swarmd');
      const fingerprint = await served(
        name,
        MANAGERS.filter((host) => host !== leader),
      );
      await lab.startSwarmd(leader);
      assert.equal(await served(name, [leader]), fingerprint);
      // Only the answer names a new order, so without it the next leader must order again.
      assert.deepEqual(await spent(), [loss.of === 'orders' && loss.lose === 'answer' ? 2 : 1, 1, 1]);
    });
  }

  await chapter('a new node orders nothing', async () => {
    await cluster.agreed(MANAGERS);
    await lab.must(OUTSIDE, ['sh', '-c', 'kill "$(cat /run/lab/old-site.pid)"']);
    await lab.startSwarmd(OUTSIDE);
    await cluster.join(OUTSIDE, await cluster.token());
    await served(SHOP, ['h1', OUTSIDE]);
    assert.deepEqual([await spent(), counted.accounts], [[0, 0, 0], 1]);
  });

  await chapter('node ls warns of a certificate that is not replaced, and no key is shown or logged', async () => {
    const first = await served(SHOP);
    const nowhere = `https://${lab.address(OUTSIDE)}:1/dir`;
    await cluster.swarm('update', '--acme-directory', nowhere);
    await says(SHOP, `overdue the leader cannot reach ${nowhere}`);
    assert.equal(await served(SHOP), first);
    assert.match((await cluster.trySwarm('node', 'ls')).stderr, /Warning: the certificate of .* is overdue/);
    assert.match((await cluster.trySwarm('status')).stdout, /certificate of .* is overdue/);
    const timeline = await cluster.swarm('timeline');
    assert.match(timeline, /shop.example.com got a certificate from/);
    const logs = lab.hosts.map(({ name }) => lab.log(name, 'swarmd', 10_000));
    assert.doesNotMatch(
      [timeline, await cluster.swarm('route', 'ls', '--format', 'json'), ...logs].join(),
      /PRIVATE KEY/,
    );
  });
});
