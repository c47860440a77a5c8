import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../lib/limits.js';
import { formatRfc3339 } from '../lib/clock.js';
import { makeCluster } from '../proto/objects.js';
import { parseJsonBody } from '../engine/http/body.js';
import { parseTimeParameter } from './routes/events.js';
import { rewriteSocketMounts } from './socket-mounts.js';
import { ask, stage } from './testing/api.js';

const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);

test('bad input: JSON has limits for nesting and values, and strings do not count', () => {
  const parse = (text: string): unknown => parseJsonBody(Buffer.from(text));
  const zeros = (count: number): string => JSON.stringify(new Array(count).fill(0));
  for (const text of [nested(limits.json_depth_max), zeros(limits.json_values_max), `"\\"${nested(100)}"`]) parse(text);
  assert.throws(() => parse(nested(limits.json_depth_max + 1)), {
    message: 'invalid JSON: nested deeper than 64 levels',
  });
  assert.throws(() => parse(zeros(limits.json_values_max + 1)), { message: 'invalid JSON: more than 100000 values' });
  assert.throws(() => parse('{'), { code: 'BODY_UNREADABLE', message: /^invalid JSON: / });
});

test('bad input: a body that is too deep to check does not reach the engine', async (t) => {
  const { socket, seen } = await stage(t);
  for (const kind of ['containers', 'networks', 'volumes']) {
    const { status, text } = await ask(socket, `POST /v1.44/${kind}/create`, { body: `{"a":${nested(100_000)}}` });
    assert.deepEqual([status, text], [400, '{"message":"invalid JSON: nested deeper than 64 levels"}\n']);
  }
  assert.deepEqual(seen, []);
});

test('bad input: a value of the wrong type is refused with its path', async (t) => {
  const { socket } = await stage(t, { cluster: { getCluster: () => Promise.resolve(makeCluster({})) } });
  const cases: [path: string, body: object, field: string][] = [
    ['containers/create', { HostConfig: { NetworkMode: { toString: 1 } } }, 'HostConfig.NetworkMode'],
    [
      'containers/create',
      { HostConfig: { PortBindings: { 80: [{ HostIp: 1, HostPort: '80' }] } } },
      'HostConfig.PortBindings.80[0].HostIp',
    ],
    ['containers/create', { HostConfig: { Binds: 1 } }, 'HostConfig.Binds'],
    ['networks/create', { Driver: 'overlay', IPAM: { Config: 1 } }, 'IPAM.Config'],
    ['networks/create', { Driver: 'overlay', Labels: { a: 1 } }, 'Labels.a'],
    ['services/create', { TaskTemplate: { Runtime: { toString: 1 } } }, 'TaskTemplate.Runtime'],
    ['swarm/init', { Spec: { CAConfig: { ExternalCAs: 1 } } }, 'CAConfig.ExternalCAs'],
    ['swarm/update?version=1', { CAConfig: { SigningCACert: 1 } }, 'CAConfig.SigningCACert'],
  ];
  for (const [path, body, field] of cases) {
    const { status, text } = await ask(socket, `POST /${path}`, { body: JSON.stringify(body) });
    assert.equal(status, 400, text);
    assert.ok(text.includes(`invalid ${field} `), text);
  }
});

test('bad input: null is an empty value in a new container, and the engine judges invalid JSON', async (t) => {
  const { socket, seen } = await stage(t, { engine: { 'POST /containers/create': {} } });
  const bodies = ['{"HostConfig":{"PortBindings":{"80":[null,{"HostIp":null,"HostPort":"80"}]}}}', '{"Labels":{"a":"'];
  for (const body of bodies) assert.equal((await ask(socket, 'POST /containers/create', { body })).status, 200);
  assert.deepEqual(
    seen.map(({ body }) => body.toString()),
    bodies,
  );
});

test('bad input: the value of a filter cannot be an object', async (t) => {
  const { socket } = await stage(t);
  const { status } = await ask(socket, `GET /events?filters=${encodeURIComponent('{"label":[{"toString":1}]}')}`);
  assert.equal(status, 400);
});

test('bad input: a time beyond the years of RFC 3339 means the first or last time that it has', () => {
  assert.equal(formatRfc3339(parseTimeParameter('999999999999999') ?? 0), '9999-12-31T23:59:59.000Z');
  assert.equal(formatRfc3339(parseTimeParameter('-200000-01-01T00:00:00Z') ?? 0), '0000-01-01T00:00:00.000Z');
});

test('bad input: the mounts of the API’s socket have a limit, since each is compared with all others', () => {
  const mount = (count: number) =>
    rewriteSocketMounts(
      { Binds: Array.from({ length: count }, (_, i) => `/run/docker.sock:/s${i}`) },
      '/run/swarm/docker.sock',
    );
  assert.equal(mount(16)?.length, 16);
  assert.throws(() => mount(17), { code: 'INVALID_FIELD' });
});
