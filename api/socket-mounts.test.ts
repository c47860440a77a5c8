import assert from 'node:assert/strict';
import test from 'node:test';
import { usesDockerSocket, writeSocketLinks, rewriteSocketMounts } from './socket-mounts.js';

const FOLDER = '/run/swarm:/run/swarm-docker-api:ro';
const to = '/run/swarm-docker-api/docker.sock';

test('socket mounts: the folder of our socket replaces Docker’s socket, in both forms of a mount', () => {
  const socket = '/run/swarm/docker.sock';
  const short = { Binds: ['/var/run/docker.sock:/var/run/docker.sock:ro', '/a:/b'] };
  assert.deepEqual(rewriteSocketMounts(short, socket), [{ path: '/var/run/docker.sock', to }]);
  assert.deepEqual(short, { Binds: ['/a:/b', FOLDER] });

  const data = { Type: 'volume', Source: 'data', Target: '/data' };
  const long = { Mounts: [data, { Type: 'bind', Source: '/run/docker.sock', Target: '/x.sock' }] };
  assert.deepEqual(rewriteSocketMounts(long, socket), [{ path: '/x.sock', to }]);
  assert.deepEqual(long, { Binds: [FOLDER], Mounts: [data] });

  for (const body of [{ Binds: ['/a:/b'] }, {}, { Binds: null }]) {
    const before = structuredClone(body);
    assert.deepEqual([rewriteSocketMounts(body, socket), body], [undefined, before]);
  }
});

test('socket mounts: a container that hides links keeps its mount, and gets the folder', () => {
  const Binds = ['/run/docker.sock:/run/docker.sock'];
  const hiding = [
    { Tmpfs: { '/run': 'size=1m' } },
    { Mounts: [{ Type: 'tmpfs', Target: '/run' }] },
    { ReadonlyRootfs: true },
  ];
  for (const more of hiding) {
    const body = { Binds, ...more };
    assert.deepEqual(rewriteSocketMounts(body, '/run/swarm/docker.sock'), []);
    assert.deepEqual(body, { ...more, Binds: [...Binds, '/run/swarm:/var/lib/swarm-docker-api:ro'] });
  }
});

test('socket mounts: Docker’s path may belong to another program if the engine is elsewhere', () => {
  assert.deepEqual(
    ['unix:///var/run/docker.sock', 'unix:///run/engine.sock', 'tcp://127.0.0.1:2375'].map((addr) =>
      usesDockerSocket({ addr }),
    ),
    [true, false, false],
  );
});

test('socket mounts: a container that cannot get its links is removed, and the client learns why', async () => {
  const reply = (status: number, text: string) => ({ status, rawHeaders: [], bytes: Buffer.from(text) });
  const created = reply(201, '{"Id":"c1"}');
  for (const written of [reply(200, ''), reply(500, '{"message":"no space left on device"}')]) {
    const asked: string[] = [];
    const ask = (method: string, url: string) => {
      asked.push(`${method} ${url}`);
      return Promise.resolve(written);
    };
    const answer = await writeSocketLinks({ fetch: ask }, created, [{ path: '/var/run/docker.sock', to }]);
    const isWritten = written.status === 200;
    assert.equal(answer, isWritten ? created : written);
    const removal = isWritten ? [] : ['DELETE /containers/c1?v=1'];
    assert.deepEqual(asked, ['PUT /containers/c1/archive?path=%2F', ...removal]);
  }
});
