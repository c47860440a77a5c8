import assert from 'node:assert/strict';
import test from 'node:test';
import { swarmError } from '../lib/errors.js';
import { makeNetwork } from '../proto/objects.js';
import { ask, stage } from '../api/testing/api.js';
import { toOverlayView } from './overlays.js';

const OWN = { Id: 'b'.repeat(64), Name: 'bridge', Scope: 'local', Driver: 'bridge', Labels: {} };
const overlay = (Id: string, Name: string, of: string, IPRange = '10.0.1.240/28') => ({
  ...{ Id, Name, Scope: 'local', Driver: 'bridge' },
  Labels: { 'com.docker.swarm.network.id': of, 'com.docker.swarm.node.id': 'n1', kind: 'mine' },
  Options: { 'com.docker.network.bridge.name': 'sw-1001', 'com.docker.network.driver.mtu': '1450' },
  IPAM: { Config: [{ Subnet: '10.0.1.0/24', Gateway: '10.0.1.1', IPRange }] },
});
const BACK = overlay('e1', 'back', 'swarmback');
const INGRESS = overlay('e2', '0-swarm-ingress', 'swarmingress', '10.0.1.1/32');
const EVERY = [OWN, BACK, INGRESS];

const BY_HAND = {
  Id: 'c1',
  Labels: {},
  SizeRw: '9223372036854775807 is text here',
  HostConfig: { NetworkMode: 'back' },
  NetworkSettings: { Networks: { back: { NetworkID: 'e1', IPAddress: '10.0.1.241' }, bridge: { NetworkID: OWN.Id } } },
};
const OF_TASK = {
  Id: 'c2',
  Labels: { 'com.docker.swarm.task.id': 't1' },
  HostConfig: { NetworkMode: '0-swarm-ingress' },
  NetworkSettings: { Networks: { '0-swarm-ingress': { NetworkID: 'e2' }, back: { NetworkID: 'of a bridge before' } } },
};

test('answers show containers in their overlays, and never the bridges below', async (t) => {
  const whole = `{"HostConfig":{"NetworkMode":"back","Memory":9223372036854771712},"NetworkSettings":{"Networks":{"back":{"NetworkID":"e1"}}}}`;
  const { socket, seen } = await stage(t, {
    engine: {
      'GET /networks': EVERY,
      'GET /containers/json': [BY_HAND, OF_TASK],
      'GET /system/df': { LayersSize: 1, Containers: [BY_HAND] },
      'GET /containers/c1/json': (_, response) => response.end(whole),
    },
  });
  const [byHand, ofTask] = JSON.parse((await ask(socket, 'GET /containers/json')).text) as (typeof BY_HAND)[];
  assert.deepEqual(byHand, {
    ...BY_HAND,
    NetworkSettings: {
      Networks: { back: { NetworkID: 'swarmback', IPAddress: '10.0.1.241' }, bridge: { NetworkID: OWN.Id } },
    },
  });
  assert.deepEqual(
    [ofTask?.HostConfig, ofTask?.NetworkSettings],
    [
      { NetworkMode: 'default' },
      { Networks: { ingress: { NetworkID: 'swarmingress' }, back: { NetworkID: 'swarmback' } } },
    ],
  );
  const usage = JSON.parse((await ask(socket, 'GET /system/df')).text) as { Containers: unknown[] };
  assert.deepEqual(usage.Containers, [byHand]);
  const inspected = (await ask(socket, 'GET /containers/c1/json')).text;
  assert.equal(inspected, `${whole.replace('"e1"', '"swarmback"')}\n`, 'a number of 64 bits stays what it is');

  const filters = encodeURIComponent('{"network":["swarmingr"],"status":{"running":true}}');
  await ask(socket, `GET /v1.41/containers/json?all=1&filters=${filters}`);
  const asked = new URL(seen.at(-1)?.url ?? '', 'http://engine').searchParams;
  assert.deepEqual(JSON.parse(asked.get('filters') ?? ''), {
    network: { '0-swarm-ingress': true },
    status: { running: true },
  });
});

test('a worker lists its engine’s own networks, and the overlays that it takes part in', async (t) => {
  const { socket } = await stage(t, {
    engine: { 'GET /networks': EVERY, 'GET /networks/e1': BACK },
    status: { state: 'active' },
  });
  const all = JSON.parse((await ask(socket, 'GET /networks')).text) as { Name: string; Id: string; Driver: string }[];
  assert.deepEqual(all.map(({ Name, Id, Driver }) => `${Name} ${Id} ${Driver}`).sort(), [
    'back swarmback overlay',
    `bridge ${OWN.Id} bridge`,
    'ingress swarmingress overlay',
  ]);
  const back = JSON.parse((await ask(socket, 'GET /networks/back')).text) as typeof BACK;
  assert.deepEqual(
    [back.Id, back.Scope, back.Labels, back.Options],
    ['swarmback', 'swarm', { kind: 'mine' }, { 'com.docker.network.driver.mtu': '1450' }],
  );
  assert.equal((await ask(socket, 'GET /networks/back?scope=local')).status, 404);
  assert.equal((await ask(socket, 'DELETE /networks/back')).status, 503, 'only managers remove it');
});

const NEW = {
  Image: 'busybox',
  HostConfig: { NetworkMode: 'swarmlate', Memory: 1 },
  NetworkingConfig: { EndpointsConfig: { swarmlate: { Aliases: ['a'] } } },
};
const post = { headers: { 'Content-Type': 'application/json' } };

test('a new container waits for a network that its node does not have yet, and cannot use one that is not attachable', async (t) => {
  let looks = 0;
  const LATE = overlay('e3', 'late', 'swarmlate');
  const stored = [
    makeNetwork({ id: 'swarmlate', spec: { name: 'late', attachable: true } }),
    makeNetwork({ id: 'swarmback', spec: { name: 'back' } }),
  ];
  const { socket, seen } = await stage(t, {
    engine: {
      'GET /networks': (_, response) => response.end(JSON.stringify(++looks < 3 ? EVERY : [...EVERY, LATE])),
      'POST /containers/create': (_, response) => response.writeHead(201).end('{"Id":"new"}'),
      'POST /containers/new/start': (_, response) =>
        response.writeHead(404).end('{"message":"network nosuch not found"}'),
    },
    cluster: {
      getNetwork: ({ ref }) => {
        const network = stored.find(({ id, spec }) => id === ref || spec.name === ref);
        if (!network) return Promise.reject(swarmError('NOT_FOUND', { kind: 'network', ref }));
        return Promise.resolve({ network, members: [], services: [], addresses_used: 0, addresses_total: 0 });
      },
    },
  });
  assert.equal((await ask(socket, 'POST /containers/create', { ...post, body: JSON.stringify(NEW) })).status, 201);
  assert.equal(looks, 3);
  assert.deepEqual(JSON.parse(seen.at(-1)?.body.toString() ?? ''), {
    ...NEW,
    HostConfig: { NetworkMode: 'late', Memory: 1 },
    NetworkingConfig: { EndpointsConfig: { late: { Aliases: ['a'] } } },
  });

  const create = (mode: string) =>
    ask(socket, 'POST /containers/create', { ...post, body: `{"HostConfig": {"NetworkMode": "${mode}"}}` });
  const refused = await create('back');
  assert.deepEqual(
    [refused.status, JSON.parse(refused.text)],
    [
      403,
      {
        message:
          'Could not attach to network back: rpc error: code = PermissionDenied desc = network back not manually attachable',
      },
    ],
  );
  assert.equal((await create('nosuch')).status, 201, 'there may be one before it starts');
  assert.equal(seen.at(-1)?.body.toString(), '{"HostConfig": {"NetworkMode": "nosuch"}}');
  const started = await ask(socket, 'POST /containers/new/start');
  assert.deepEqual(
    [started.status, JSON.parse(started.text)],
    [
      404,
      { message: 'Could not attach to network nosuch: rpc error: code = NotFound desc = network nosuch not found' },
    ],
  );
});

test('a new container cannot take a port that a service publishes, since it would get no connections', async (t) => {
  const { socket, seen } = await stage(t, {
    engine: { 'POST /containers/create': (_, response) => response.writeHead(201).end('{"Id":"new"}') },
    published: ['tcp/8080'],
  });
  const create = (target: string, HostIp: string, HostPort: string) => {
    const body = JSON.stringify({ HostConfig: { PortBindings: { [target]: [{ HostIp, HostPort }] } } });
    return ask(socket, 'POST /containers/create', { ...post, body });
  };
  for (const address of ['', '127.0.0.1']) {
    const { status, text } = await create('80/tcp', address, '8080');
    assert.equal(status, 500);
    assert.match(text, /failed: port is already allocated: a service .* see ."docker service ls/);
  }
  assert.deepEqual(seen, []);
  assert.equal((await create('80/udp', '', '8080')).status, 201);
  assert.equal((await create('80/tcp', '', '8081')).status, 201);
  assert.equal((await create('80/tcp', '', '')).status, 201, 'the engine chooses one');
  assert.equal((await create('80/tcp', '::1', '8080')).status, 201);
});

test('overlays: an extension of the ingress network has its own name', () => {
  const { Name, Ingress } = toOverlayView(overlay('e3', '0-swarm-ingress.ingress-2', 'swarmmore'));
  assert.deepEqual([Name, Ingress], ['ingress-2', true]);
});
