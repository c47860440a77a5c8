// Tier: promises
// Software: current
// Promise: HTTPS by one line
// Failure: the authority cannot reach the nodes, and a name has no DNS credential at first
/** DNS-01 with Knot as the public name server. The swarm's own resolver knows only inner names, and the authority no address. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { LOCAL_IMAGE } from '../../lab/image.js';
import { until } from '../../lab/run.js';
import { startKnot } from '../../routes/knot.js';
import { startPebble } from '../../routes/pebble.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

const CHALLENGE = '_acme-challenge.example.com';
const DELEGATED = 'example-org.acme.example.net';

test('wildcard: names that the authority cannot reach get their certificates by DNS', async (t) => {
  const proxy = await available(t, haproxyImage());
  if (!proxy) return;
  const cluster = await Cluster.up(t, 3, 1);
  const { lab } = cluster;
  const zones = {
    'example.com': ['_acme-challenge TXT "theirs"'],
    'example.org': [`_acme-challenge CNAME ${DELEGATED}.`],
    'acme.example.net': [],
  };
  const [knot, pebble] = await Promise.all([
    startKnot(lab, 'h2', zones),
    startPebble(lab, 'h3'),
    loadImage(lab, proxy, ['h1']),
  ]);
  await pebble.setPublicServer(lab.address('h2'));
  await pebble.setName('example.com', [lab.address('h1')]);
  await cluster.swarm('update', ...pebble.flags);
  const addZone = (zone: string): Promise<string> =>
    cluster.swarm(
      ...['dns', 'add', zone, '--provider', 'rfc2136', '--server', knot.server],
      ...['--credential-file', '/run/lab/dns.key', '--keep', 'nothing'],
    );
  const holds = (name: string, texts: readonly string[]): Promise<void> =>
    until(
      `${name} has only ${texts.join() || 'nothing'}`,
      async () => (await knot.lookUp(name, 'TXT')).join() === texts.join(),
    );
  const chapter = chapters(t);

  await chapter('a wildcard and its base name, beside a record of others', async () => {
    await addZone('example.com');
    const routes = ['--route', 'example.com:8080', '--route', '*.example.com:8080', '--stop-grace-period', '1s'];
    await cluster.swarm(
      'service',
      'create',
      '--name',
      'web',
      ...routes,
      '--no-resolve-image',
      LOCAL_IMAGE,
      'httpd',
      '-f',
      '-p',
      '8080',
    );
    const base = await pebble.certificateAt('h1', 'example.com');
    assert.notEqual(await pebble.certificateAt('h1', 'anything.example.com'), base);
    const { orders, validations } = await pebble.counts();
    assert.deepEqual({ orders, validations }, { orders: 2, validations: 2 });
    await holds(CHALLENGE, ['"theirs"']);
  });

  await chapter('a CNAME record leads from a zone without a credential to one that has it', async () => {
    await cluster.swarm('service', 'update', '--detach', '--route-add', '*.example.org:8080', 'web');
    await until('the list says what is missing', async () =>
      (await cluster.swarm('route', 'ls')).includes(`leads to ${DELEGATED}, for which the swarm has no credential`),
    );
    await addZone('acme.example.net');
    await pebble.certificateAt('h1', 'anything.example.org');
    await holds(DELEGATED, []);
  });
});
