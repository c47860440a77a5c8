import assert from 'node:assert/strict';
import type { ImageInfo } from 'dockerode';
import test from 'node:test';
import {
  toContainerHealthCheck,
  toEngineInfo,
  toContainerPorts,
  listUntaggedImageNames,
  type EngineInfoResponse,
} from './docker-inspect.js';

test('ports of a container: one bound at every address is listed once, one at single addresses once for each', () => {
  const ports = toContainerPorts({
    '80/tcp': [
      { HostIp: '0.0.0.0', HostPort: '8080' },
      { HostIp: '::', HostPort: '8080' },
    ],
    '81/udp': [
      { HostIp: '127.0.0.1', HostPort: '8081' },
      { HostIp: '::1', HostPort: '8081' },
    ],
    '82/tcp': [{ HostPort: '8082' }],
    '83/tcp': null,
    '84/dccp': [{ HostPort: '8084' }],
  });
  assert.deepEqual(
    ports.map(({ hostIp, publishedPort, targetPort, protocol }) => [hostIp, publishedPort, targetPort, protocol]),
    [
      ['', 8080, 80, 'tcp'],
      ['127.0.0.1', 8081, 81, 'udp'],
      ['::1', 8081, 81, 'udp'],
      ['', 8082, 82, 'tcp'],
    ],
  );
});

test('docker inspect: if an engine remaps users, the name of its folder gives the containers’ root on the host', () => {
  const rootOf = (DockerRootDir: string, ...SecurityOptions: string[]) =>
    toEngineInfo({ DockerRootDir, SecurityOptions } as EngineInfoResponse, '1.51').containerRoot;
  const remapped = rootOf('/var/lib/docker/231072.100000', 'name=seccomp,profile=builtin', 'name=userns');
  assert.deepEqual(remapped, { uid: 231_072, gid: 100_000 });
  assert.deepEqual(rootOf('/mnt/docker/20.10', 'name=seccomp,profile=builtin'), { uid: 0, gid: 0 });
});

test('docker inspect: finds a pulled image without a tag in the listings of all kinds of engines', () => {
  const [old, other] = ['shop/web@sha256:1', 'shop/web@sha256:2'];
  const listed = [
    { Created: 3, RepoTags: ['shop/web:7'], RepoDigests: [other] },
    { Created: 3, RepoTags: [other, 'shop/web:7'], RepoDigests: [other] },
    { Created: 2, RepoTags: [], RepoDigests: [] }, // built here, and its tag has moved to a later image
    { Created: 2, RepoTags: ['<none>:<none>'], RepoDigests: ['<none>@<none>'] },
  ];
  const ways = { containerd: [old], 'of its own': [], 'before 25': ['<none>:<none>'], 'before 24': null };
  for (const [engine, RepoTags] of Object.entries(ways)) {
    const images = [...listed, { Created: 1, RepoTags, RepoDigests: [old] }] as ImageInfo[];
    assert.deepEqual(listUntaggedImageNames(images), [old], engine);
  }
});

test('docker inspect: the command of a health check is the one that the engine runs', () => {
  const Healthcheck = { Test: ['CMD-SHELL', 'test -f /up'], StartPeriod: 9e9 };
  const times = { timeout: 30e9, startPeriod: 9e9, startInterval: 0 };
  assert.deepEqual(toContainerHealthCheck({ Healthcheck }, 41), {
    command: ['/bin/sh', '-c', 'test -f /up'],
    ...times,
  });
  assert.deepEqual(toContainerHealthCheck({ Healthcheck, Shell: ['bash', '-ec'] }, 41).command, [
    'bash',
    '-ec',
    'test -f /up',
  ]);
  assert.deepEqual(toContainerHealthCheck({ Healthcheck: { Test: ['CMD', 'ping', 'db'] } }, 41).command, [
    'ping',
    'db',
  ]);
  assert.equal(toContainerHealthCheck({ Healthcheck }, 46).startInterval, 5e9);
});
