import assert from 'node:assert/strict';
import { test } from 'node:test';
import { makeTask } from '../../proto/objects.js';
import type { Task } from '../../proto/types.js';
import { buildContainerConfig } from '../engine/container-config.js';
import { parseHealthCommand, createIsolatedTask, buildLoaderConfig } from './loader-config.js';

const PROFILE = '{"defaultAction":"SCMP_ACT_ALLOW"}';
const task = makeTask({
  id: 'live',
  ports: [{ protocol: 'tcp', target_port: 5432, published_port: 5432, publish_mode: 'host' }],
  spec: {
    container_spec: {
      image: 'postgres',
      user: '999',
      labels: { 'traefik.enable': 'true' },
      privileges: { seccomp: { mode: 'seccomp_custom', profile: Buffer.from(PROFILE) } },
      mounts: [
        { type: 'volume', source: 'db', target: '/db', volume_options: { labels: { stack: 'shop' } } },
        { type: 'volume', source: 'wal', target: '/wal', volume_options: { driver_config: { name: 'nfs' } } },
        { type: 'bind', source: '/etc/pg.conf', target: '/pg.conf', read_only: true },
        { type: 'bind', source: '/run/postgresql', target: '/run/postgresql' },
        { type: 'bind', source: '/var/run/docker.sock', target: '/var/run/docker.sock', read_only: true },
      ],
    },
  },
});

function configFor(volume: string) {
  const sent = JSON.parse(JSON.stringify(task)) as Task;
  const host = { nodeId: 'n1', files: [], selinux: false, cpus: 2, apiVersion: '1.47' };
  const config = buildContainerConfig(createIsolatedTask(sent, 'own'), host);
  return buildLoaderConfig(config, { name: 'loader', nodeId: 'n1', volume, staging: 'db.incoming' });
}

test('the container has the staging volume, and nothing by which it could change the service that runs', () => {
  const { HostConfig: host, Labels: labels, ExposedPorts: ports, User: user } = configFor('db');
  const mounts = host?.Mounts?.map(({ Source, Target }) => `${Source}:${Target}`);
  assert.deepEqual(mounts, ['db.incoming:/db', ':/wal', '/etc/pg.conf:/pg.conf']);
  assert.doesNotMatch(JSON.stringify(host), /nfs|shop/);
  assert.deepEqual([host?.NetworkMode, host?.PortBindings, ports], ['none', undefined, {}]);
  assert.deepEqual(
    [labels, user, host?.SecurityOpt],
    [{ 'com.docker.swarm.backup': 'n1' }, '999', [`seccomp=${PROFILE}`]],
  );
});

test('a service that does not mount the volume cannot fill it', () => {
  assert.throws(() => configFor('other'), /does not mount the volume other/);
});

test('a health check becomes a command', () => {
  assert.deepEqual(parseHealthCommand(['CMD', 'pg_isready', '-q']), ['pg_isready', '-q']);
  assert.deepEqual(parseHealthCommand(['CMD-SHELL', 'a || b']), ['/bin/sh', '-c', 'a || b']);
  assert.deepEqual([parseHealthCommand(['NONE']), parseHealthCommand(undefined)], [undefined, undefined]);
});
