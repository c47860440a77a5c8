// Tier: promises
// Promise: HTTPS by one line
// Failure: the manager is killed while it renews a certificate
import test from 'node:test';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { until } from '../../lab/run.js';
import { startPebble } from '../../routes/pebble.js';
import { SHOP } from '../../routes/site.js';
import { available } from '../available.js';
import { Cluster } from '../cluster.js';

/** Seconds. It is renewed after half of them. */
const LIFETIME = 60;
const OUTSIDE = 'h2';

test('renewal: a node serves a new certificate, although its manager was killed in the middle of the order', async (t) => {
  const proxy = await available(t, haproxyImage());
  if (!proxy) return;
  const cluster = await Cluster.up(t, 2, 1);
  const { lab } = cluster;
  const pebble = await available(t, startPebble(lab, OUTSIDE, 'installed', { certificateValidityPeriod: LIFETIME }));
  if (!pebble) return;
  await Promise.all([loadImage(lab, proxy, ['h1']), pebble.setName(SHOP, [lab.address('h1')])]);
  await cluster.swarm('update', ...pebble.flags);
  await cluster.swarm('service', 'create', '--name', 'web', '--route', `${SHOP}:80`, 'busybox', 'httpd', '-f');
  const first = await pebble.certificateAt('h1', SHOP);

  await pebble.lose({ of: 'finalizations', lose: 'request' });
  await pebble.lost();
  await lab.kill('h1', 'swarmd');
  const before = await pebble.counts();
  await lab.startSwarmd('h1');
  await until('h1 serves another certificate', async () => (await pebble.certificateAt('h1', SHOP)) !== first, {
    everyMs: 500,
  });
  await until(
    'the authority has issued one since the crash',
    async () => (await pebble.counts()).finalizations > before.finalizations,
  );
});
