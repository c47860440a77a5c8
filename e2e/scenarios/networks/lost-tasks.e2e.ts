// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';
import { Stage, type Place, type Talk } from '../../networks/stage.js';
import { chapters } from '../chapters.js';

/* The test replaces the managers of h1 and h2. h3 is a client outside. No connection has keepalives. */

const APP = { host: 'h1', taskId: 'app' };
const RESET = 'closed ECONNRESET';
/** As a stateful firewall does, for the client at this port. */
const GUARDED_PORT = 20_000;
const GUARD = `iptables -A INPUT -p tcp --dport ${GUARDED_PORT} -m conntrack --ctstate INVALID -j DROP`;

test('lost tasks: their silent connections end when they are replaced, and no others', async (t) => {
  const lab = await Lab.up({ name: `lost-${process.pid}`, hosts: 3, owned: true });
  const stage = new Stage(lab);
  t.after(() => {
    stage.end();
    return lab.down();
  });
  const chapter = chapters(t);
  const { cluster } = stage;
  for (const host of ['h1', 'h2']) stage.startNode(host);
  await stage.shell('h1', 'sysctl -qw net.ipv4.conf.all.rp_filter=1');
  await stage.shell('h3', GUARD);
  const ipam = [
    { subnet: '10.0.1.0/24', gateway: '10.0.1.1' },
    { subnet: 'fd00:1::/64', gateway: 'fd00:1::1' },
  ];
  cluster.network('n0', 'ingress', 0x1000, '10.0.0', { ingress: true });
  cluster.network('na', 'back', 0x1001, '10.0.1', { ipam, internal: true });
  cluster.service('db', 'na', 'db', '10.0.1.2');
  cluster.service('app', 'na', 'app', '10.0.1.3');
  cluster.port('db', 'tcp', 8080, 80);
  await stage.tellAll();
  await stage.run('h1', 'app', 'app', { na: ['10.0.1.11', 'fd00:1::11'] });
  await stage.run('h2', 'db', 'db', { na: ['10.0.1.12', 'fd00:1::12'], n0: '10.0.0.12' });
  await stage.run('h2', 'cache', 'cache', { na: ['10.0.1.13', 'fd00:1::13'] });
  await stage.tellAll();

  const open = async (from: Place, address: string, port = 80, ...ownPort: number[]): Promise<Talk> => {
    const talk = await stage.hold(from, 'tcp', address, port, ...ownPort);
    assert.doesNotMatch(await talk.next(), /^closed/, address);
    return talk;
  };
  const echoes = async (talk: Talk): Promise<void> => {
    talk.say('still here');
    assert.equal(await talk.next(), 'still here');
  };
  const endpointsOf = (taskId: string) => cluster.changes.update_endpoints.filter(({ task_id }) => task_id === taskId);
  const clientsOfApp = async (): Promise<number> =>
    (await stage.inContainer('h1', 'app', 'netstat', '-tn')).match(/:80 +\S+ +ESTABLISHED/g)?.length ?? 0;

  const toDb = {
    'by its address': await open(APP, '10.0.1.12'),
    'by IPv6': await open(APP, 'fd00:1::12'),
    'by the virtual address': await open(APP, '10.0.1.2'),
    'from outside': await open({ host: 'h3' }, stage.address('h1'), 8080),
    'from behind a firewall': await open({ host: 'h3' }, stage.address('h1'), 8080, GUARDED_PORT),
    'from the host': await open({ host: 'h1' }, stage.address('h1'), 8080),
    'from localhost': await open({ host: 'h1' }, '127.0.0.1', 8080),
  };
  for (const address of ['10.0.1.11', 'fd00:1::11', '10.0.1.3']) await open({ host: 'h2', taskId: 'db' }, address);
  const toCache = await open(APP, '10.0.1.13');
  const fromCache = await open({ host: 'h2', taskId: 'cache' }, '10.0.1.3');
  assert.equal(await clientsOfApp(), 4);

  await lab.cut('h2');
  await stage.node('h1').update({
    update_endpoints: [
      ...endpointsOf('db').map((each) => ({ ...each, serving: false, replaced: true })),
      ...endpointsOf('cache').map((each) => ({ ...each, serving: false })),
    ],
  });

  for (const [how, talk] of Object.entries(toDb))
    await chapter(`a client is reset: ${how}`, async () => assert.equal(await talk.next(), RESET));

  await chapter('a server loses the replaced client, and no rule stays', async () => {
    await until('one client is left', async () => (await clientsOfApp()) === 1);
    await until('the table is gone', async () => !(await stage.shell('h1', 'nft list tables')).includes('resets'));
  });

  await chapter('a task that was only unreachable has kept its connections', async () => {
    await lab.heal('h2');
    for (const talk of [toCache, fromCache]) await echoes(talk);
  });

  await chapter('the next owner of the address is served', async () => {
    const update_endpoints = endpointsOf('db').map((each) => ({ ...each, key: `next/${each.network_id}` }));
    await stage.node('h1').update({ update_endpoints, remove_endpoints: ['db/na', 'db/n0'] });
    await echoes(await open(APP, '10.0.1.2'));
  });

  await chapter('a task ends with its host while the agent of its peers is away', async () => {
    await stage.node('h1').kill();
    await lab.powerOff('h2');
    cluster.changes.update_endpoints = endpointsOf('app');
    stage.startNode('h1');
    await stage.node('h1').update(cluster.full('h1'), 'full');
    assert.equal(await toCache.next(), RESET);
    await until('no client is left', async () => (await clientsOfApp()) === 0);
  });
});
