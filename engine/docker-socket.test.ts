import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import test from 'node:test';
import { createLinkArchive, planSocketAccess } from './docker-socket.js';

const SOCKET = '/run/swarm/docker.sock';
const OURS = '/run/swarm-docker-api';
const docker = { source: '/var/run/docker.sock', target: '/var/run/docker.sock' };
const memory = (target: string) => ({ source: '', target, isMemory: true });

/** Returns the paths with links, and the added folders. */
function planned(mounts: Parameters<typeof planSocketAccess>[0]['mounts'], isReadOnly = false): string[][] {
  const { links, folders } = planSocketAccess({ isReadOnly, mounts }, SOCKET);
  return [links.map(({ path }) => path), folders.map(({ source }) => source)];
}

test('docker socket: a container that mounts it gets a link there, and the folder that the link leads to', () => {
  const other = { source: '/run/docker.sock', target: '/tmp/api.sock' };
  const plan = planSocketAccess(
    { isReadOnly: false, mounts: [docker, other, { source: 'data', target: '/data' }] },
    SOCKET,
  );
  assert.deepEqual(plan, {
    links: [docker, other].map(({ target: path }) => ({ path, to: `${OURS}/docker.sock` })),
    folders: [{ source: '/run/swarm', target: OURS }],
  });
  assert.deepEqual(planned([{ source: 'data', target: '/data' }]), [[], []]);
});

test('docker socket: swarmd’s own sockets are as good, and the read-only one gives no access to the other', () => {
  for (const source of [SOCKET, '/var/run/swarm/docker.sock'])
    assert.deepEqual(planned([{ source, target: '/x.sock' }]), [['/x.sock'], ['/run/swarm']]);
  const mounts = [{ source: '/run/swarm/read-only/docker.sock', target: '/var/run/docker.sock' }];
  assert.deepEqual(planSocketAccess({ isReadOnly: false, mounts }, SOCKET), {
    links: [{ path: '/var/run/docker.sock', to: `${OURS}-read-only/docker.sock` }],
    folders: [{ source: '/run/swarm/read-only', target: `${OURS}-read-only` }],
  });
});

test('docker socket: the mount stays if no link can be written or seen, and the folder is added', () => {
  assert.deepEqual(planned([docker], true), [[], ['/run/swarm']]);
  for (const target of ['/run', '/var/run', '/var'])
    assert.deepEqual(planned([docker, memory(target)]), [[], ['/run/swarm']]);
  assert.deepEqual(planned([docker, memory('/run/lock')]), [[docker.target], ['/run/swarm']]);
});

test('docker socket: nothing is added where files of the host or of a volume are in the way', () => {
  for (const target of ['/run', '/var/run', '/var'])
    assert.deepEqual(planned([docker, { source: 'x', target }]), [[], []]);
  const moved = { ...docker, target: '/tmp/api.sock' };
  assert.deepEqual(planned([moved, { source: 'x', target: '/run' }]), [[], []]);
  assert.deepEqual(planned([moved, { source: 'x', target: '/var/lib' }], true), [[], []]);
  assert.deepEqual(planned([docker, { source: 'x', target: '/run/lock' }]), [[docker.target], ['/run/swarm']]);
});

test('docker socket: tar can read the archive with the links', async () => {
  const to = `${OURS}/docker.sock`;
  const input = await createLinkArchive(['/var/run/docker.sock', '/tmp/api.sock'].map((path) => ({ path, to })));
  const { stdout } = spawnSync('tar', ['-tvf', '-'], { input, encoding: 'utf8' });
  const named = stdout
    .trim()
    .split('\n')
    .map((line) => line.replace(/^.*\d\d:\d\d /, ''));
  assert.deepEqual(named, [`var/run/docker.sock -> ${to}`, `tmp/api.sock -> ${to}`]);
});
