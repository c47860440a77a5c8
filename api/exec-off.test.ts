import assert from 'node:assert/strict';
import { connect } from 'node:net';
import test, { type TestContext } from 'node:test';
import { makeNode } from '../proto/objects.js';
import type { TaskContainer } from '../model/cluster-api.js';
import { ask, stage, tunnelEnd } from './testing/api.js';

const [CLOSED, OPEN, BY_HAND] = ['db', 'ee', 'ff'].map((digits) => digits.repeat(32)) as [string, string, string];
const TASKS: TaskContainer[] = [
  { id: CLOSED, task: 'vault.1', taskId: 't1', nodeId: 'n1', node: 'h1', refusalReason: 'it is so' },
  { id: OPEN, task: 'db.1', taskId: 't2', nodeId: 'n1', node: 'h1', refusalReason: undefined },
];
/** What the engine takes each spelling for. "db" is also the name of the open task's service. */
const KNOWN = { d: CLOSED, db: CLOSED, dbdbdbdbdbd: CLOSED, renamed: CLOSED, 'web/link': CLOSED, e: OPEN, f: BY_HAND };

/** A manager with these tasks on its own node. `users`: the containers that mount each volume. */
async function manager(t: TestContext, users: Record<string, string[]> = {}) {
  let tunnel = '';
  const find = (ref: string) =>
    TASKS.find(({ id, task }) => [id, id.slice(0, 12), task, task.slice(0, -2)].includes(ref));
  const containers = {
    ...{
      find,
      list: () => Promise.resolve([]),
      findNode: () => undefined,
      dial: () => Promise.resolve(connect(tunnel)),
    },
    ...{
      findVolumeRefusal: () => undefined,
      publishAuditEvent: () => undefined,
      recordImageLoad: () => undefined,
      onAuditEvent: () => () => undefined,
    },
  };
  const staged = await stage(t, {
    cluster: { containers, getNode: () => Promise.resolve(makeNode({ id: 'n1', description: { hostname: 'h1' } })) },
    status: { state: 'active', node_id: 'n1' },
    engine: {
      ...Object.fromEntries(
        Object.entries(KNOWN).map(([ref, Id]) => [`GET /containers/${encodeURIComponent(ref)}/json`, { Id }]),
      ),
      'GET /exec/early/json': { ContainerID: CLOSED },
      'GET /exec/other/json': { ContainerID: OPEN },
      'GET /networks': [],
      'GET /volumes': { Volumes: [] },
      'GET /containers/json': ({ url = '' }, response) => {
        const [, ids = []] = Object.entries(users).find(([name]) => url.includes(`%22${name}%22`)) ?? [];
        response.end(JSON.stringify(ids.map((Id) => ({ Id }))));
      },
    },
  });
  tunnel = await tunnelEnd(t, staged, (id) => id !== BY_HAND);
  const calls = () =>
    staged.seen.map(({ method, url }) => `${method} ${url}`).filter((line) => !line.includes('/json'));
  return { socket: staged.socket, calls };
}

const INTO = [
  ...['exec', 'attach', 'kill', 'copy', 'checkpoints', 'port/80', 'unheard-of'].map(
    (verb) => `POST /containers/*/${verb}`,
  ),
  ...['attach/ws', 'export', 'archive?path=/', 'top?ps_args=eww'].map((verb) => `GET /containers/*/${verb}`),
  'HEAD /containers/*/archive?path=/',
  'PUT /containers/*/archive?path=/',
  'POST /commit?container=*',
];

test('exec=off: no call gets into the container, however the client names it', async (t) => {
  const { socket, calls } = await manager(t);
  const refs = ['d', 'dbdbdbdbdbd', 'renamed', 'web/link', 'vault', 'vault.1', CLOSED.slice(0, 12), CLOSED];
  for (const headers of [{}, { Connection: 'Upgrade', Upgrade: 'websocket' }])
    for (const line of refs.flatMap((ref) => INTO.map((call) => call.replace('*', ref)))) {
      const answer = await ask(socket, line, { headers });
      assert.deepEqual([answer.status, answer.headers['swarm-error']], [403, 'CONTAINER_CLOSED'], line);
    }
  assert.equal((await ask(socket, 'POST /containers/db/exec')).status, 403, 'the engine does not mean the service db');
  assert.deepEqual(calls(), []);
});

test('exec=off: the container can still be watched, stopped and removed', async (t) => {
  const { socket, calls } = await manager(t);
  const lines = [
    ...['logs', 'stats', 'top', 'top?ps_args=aux', 'changes'].map((verb) => `GET /containers/d/${verb}`),
    ...['wait', 'stop', 'restart'].map((verb) => `POST /containers/d/${verb}`),
    'DELETE /containers/d',
  ];
  for (const line of lines) await ask(socket, line);
  assert.deepEqual(calls(), lines);
});

test('exec=off: other containers are not affected, and the engine gets the id that was checked', async (t) => {
  const { socket, calls } = await manager(t);
  for (const line of ['GET /containers/e/export', 'POST /commit?container=e&repo=x', 'GET /containers/f/export'])
    await ask(socket, line);
  assert.deepEqual(calls(), [
    `GET /containers/${OPEN}/export`,
    `POST /commit?container=${OPEN}&repo=x`,
    'GET /containers/f/export',
  ]);
});

test('exec=off: a volume that the container mounts cannot be copied, even if no specification names it', async (t) => {
  const { socket, calls } = await manager(t, { anonymous: [OPEN, CLOSED], other: [OPEN] });
  for (const method of ['GET', 'PUT'])
    assert.match((await ask(socket, `${method} /node/h1/volumes/anonymous/archive`)).text, /not allowed: it is so/);
  assert.deepEqual(
    calls().filter((line) => line.includes('/volumes')),
    [],
  );
  assert.match((await ask(socket, 'GET /node/h1/volumes/other/archive')).text, /volume other not found/);
});

test('exec=off: an exec instance that was created earlier cannot be started', async (t) => {
  const { socket, calls } = await manager(t);
  assert.equal((await ask(socket, 'POST /exec/early/start')).status, 403);
  await ask(socket, 'POST /exec/other/start');
  assert.deepEqual(calls(), ['POST /exec/other/start']);
});
