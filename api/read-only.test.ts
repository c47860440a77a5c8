import assert from 'node:assert/strict';
import { connect } from 'node:net';
import test from 'node:test';
import { withVariableValues } from '../agent/dependencies/variables.js';
import type { ClusterApi } from '../model/cluster-api.js';
import { makeNode, makeServiceSpec } from '../proto/objects.js';
import { redactEvent } from './sealed-values.js';
import { ask, stage, tunnelEnd } from './testing/api.js';

const CONTENT = { 'GET /containers/c/json': { Id: 'c' }, 'GET /images/json': [] };

test('the read-only socket shows what exists, but no keys or files, and allows no changes', async (t) => {
  const { readOnlySocket, seen } = await stage(t, {
    engine: CONTENT,
    cluster: { listSecrets: () => Promise.resolve({ secrets: [] }) },
  });
  const statusOf = async (line: string, options = {}) => (await ask(readOnlySocket, line, options)).status;
  for (const path of ['/_ping', '/v1.41/images/json', '/containers/c/json', '/secrets'])
    assert.equal(await statusOf(`GET ${path}`), 200, path);
  const before = seen.length;
  const refused = [
    'GET /swarm',
    'GET /v1.41/swarm/unlockkey',
    'GET /%73warm',
    'GET /images/../swarm',
    'GET //swarm',
    'GET /containers/c/archive?path=/etc/shadow',
    'HEAD /containers/c/archive?path=/etc/shadow',
    'GET /containers/c/%61rchive?path=/',
    'GET /containers/c/export',
    'GET /volumes/data/archive',
    'GET /node/h2/volumes/data/archive?live=true',
    'GET /containers/c/attach/ws?stdin=1',
    'GET /images/library/busybox/get',
    'GET /images/get?names=busybox',
    'GET /images/search?term=x',
    'GET /distribution/busybox/json',
    'GET /plugins/privileges?remote=x',
    'POST /containers/c/stop',
    'DELETE /services/web',
    'POST /containers/prune',
    'PUT /containers/c/archive?path=/',
    'OPTIONS /services',
  ];
  for (const line of refused) assert.equal(await statusOf(line), 403, line);
  const upgrade = { headers: { Connection: 'Upgrade', Upgrade: 'tcp' } };
  assert.equal(await statusOf('POST /containers/c/attach?stdin=1', upgrade), 403);
  assert.equal(seen.length, before, 'the engine was asked nothing');
});

test('the read-only socket refuses a body or an upgrade, but not an empty body or an offer of HTTP/2', async (t) => {
  const { readOnlySocket, seen } = await stage(t, { engine: CONTENT });
  const answerTo = async (headers: Record<string, string>, body = '') => {
    const { status, text } = await ask(readOnlySocket, 'GET /images/json', { headers, body });
    return `${status} ${text}`;
  };
  const write = 'POST /volumes/create HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n\r\n{}';
  assert.match(await answerTo({ 'Transfer-Encoding': 'chunked' }, write), /^403 .*with a body is refused/);
  assert.match(await answerTo({ 'Content-Length': String(write.length) }, write), /^403 .*with a body is refused/);
  assert.match(await answerTo({ Connection: 'Upgrade', Upgrade: 'tcp' }), /^403 .*with an upgrade is refused/);
  assert.equal(seen.length, 0);
  assert.equal(await answerTo({ 'Transfer-Encoding': 'chunked' }), '200 []');
  assert.equal(await answerTo({ Connection: 'Upgrade', Upgrade: 'h2c' }), '200 []');
});

test('the read-only socket passes on only the parameters that it knows, and no option of ps that shows secrets', async (t) => {
  const { readOnlySocket, seen } = await stage(t);
  const statusOf = async (query: string) => (await ask(readOnlySocket, `GET /containers/c/top?${query}`)).status;
  for (const options of ['eww', 'auxe', '-aex', '-ef+e', '-o+pid,environ', 'aux&ps_args=e', '%65ww'])
    assert.equal(await statusOf(`ps_args=${options}`), 403, options);
  assert.equal(await statusOf('ps%5Fargs=eww'), 403);
  assert.equal(seen.length, 0);
  for (const query of ['ps_args=aux', 'ps_args=-ef&_=123', 'x=1;ps_args=eww']) await statusOf(query);
  await ask(readOnlySocket, 'GET /containers/c/stats?stream=0;ps_args=e&ps_args=e');
  assert.deepEqual(
    seen.map(({ url }) => url.replace('/containers/c/', '')),
    ['top?ps_args=aux', 'top?ps_args=-ef', 'top', 'stats?stream=0%3Bps_args%3De'],
  );
});

test('the read-only socket hides the stored variables of containers', async (t) => {
  const { container_spec: spec } = makeServiceSpec({
    task_template: { container_spec: { env: ['A=${stored:K}', 'B=open'], args: ['${stored:K}'] } },
  }).task_template;
  const { labels: Labels, env: Env, args: Cmd } = withVariableValues(spec, new Map([['K', 'psst']]));
  const listed = [{ Id: 'c', Labels, Command: 'psst' }];
  const engine = {
    'GET /containers/c/json': {
      Id: 'c',
      Args: Cmd,
      Config: { Labels, Env, Cmd, Healthcheck: { Test: ['CMD', 'psst'] } },
    },
    'GET /containers/json': listed,
    'GET /system/df': { Containers: listed },
    'GET /containers/c/top': { Processes: [['1', 'psst']] },
    'GET /exec/e/json': { ContainerID: 'c', ProcessConfig: { arguments: ['psst'] } },
  };
  const { socket, readOnlySocket } = await stage(t, { engine });
  for (const line of Object.keys(engine)) {
    assert.match((await ask(socket, line)).text, /psst/, line);
    assert.match((await ask(readOnlySocket, line)).text, /^(?!.*psst).*\(hidden\)/, line);
  }
  assert.match((await ask(readOnlySocket, 'GET /containers/c/json')).text, /"B=open"/);
  assert.doesNotMatch(
    redactEvent(JSON.stringify({ Action: 'exec_start: "a" psst', Actor: { Attributes: Labels } })),
    /psst/,
  );
});

/** Returns the labels of a container whose variable K has the value "psst". */
function createLabels(container_spec: { env?: string[]; args?: string[] }): Record<string, string> {
  const { task_template } = makeServiceSpec({ task_template: { container_spec } });
  return withVariableValues(task_template.container_spec, new Map([['K', 'psst']])).labels;
}

test('the read-only socket hides what a container may have made of a value in its environment or files', async (t) => {
  for (const Labels of [createLabels({ env: ['PW=${stored:K}'] }), createLabels({}), {}]) {
    const Health = { Status: 'unhealthy', Log: [{ ExitCode: 1, Output: 'wrong password psst' }] };
    const engine = {
      'GET /containers/c/json': { Id: 'c', Config: { Labels }, State: { Error: 'exec: "psst"', Health } },
      'GET /containers/c/top': { Processes: [['1', 'httpd -f -r psst']] },
    };
    const { readOnlySocket } = await stage(t, { engine });
    const read = async (path: string) => JSON.parse((await ask(readOnlySocket, `GET ${path}`)).text) as object;
    const shown = { ...(await read('/containers/c/json')), ...(await read('/containers/c/top')) };
    const hidden = {
      State: { Error: '(hidden)', Health: { ...Health, Log: [{ ExitCode: 1, Output: '(hidden)' }] } },
      Processes: [['1', 'httpd (hidden)']],
    };
    const open = { State: engine['GET /containers/c/json'].State, ...engine['GET /containers/c/top'] };
    assert.deepEqual(shown, { ...shown, ...(Object.keys(Labels).length > 0 ? hidden : open) });
  }
});

test("the read-only socket hides a health check's command in the events of another node", async (t) => {
  let tunnel = '';
  const containers = { dial: () => Promise.resolve(connect(tunnel)), onAuditEvent: () => () => undefined };
  const Attributes = createLabels({ args: ['${stored:K}'] });
  const staged = await stage(t, {
    cluster: {
      containers: containers as unknown as ClusterApi['containers'],
      getNode: () => Promise.resolve(makeNode({ id: 'n2', description: { hostname: 'h2' } })),
    },
    engine: { 'GET /events': { Action: 'exec_create: redis-cli -a psst', Actor: { Attributes } } },
  });
  tunnel = await tunnelEnd(t, staged, () => true);
  const { status, text } = await ask(staged.readOnlySocket, 'GET /node/h2/events');
  assert.deepEqual([status, JSON.parse(text)], [200, { Action: 'exec_create: (hidden)', Actor: { Attributes } }]);
});
