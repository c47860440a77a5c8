// Tier: rest
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import test from 'node:test';
import { programOf } from '../../lab/debian.js';
import { available, useNewerEngine } from '../available.js';
import { Cluster } from '../cluster.js';

const REPORT = ['busybox', 'sh', '-c', 'echo $(ulimit -Sn) $(ulimit -Hn) >/limit; exec sleep 100000'];

test('open files: tasks get one limit, unless their service or their engine sets another', async (t) => {
  if (!(await useNewerEngine(t))) return; // the engine of Debian 12 raises each soft limit by itself
  // The runc of Debian 12 raises each soft limit by itself, and that of Debian 13 needs a newer C library.
  const runc = await available(t, programOf('runc', 'bullseye'));
  if (!runc) return;
  const configured = { 'default-ulimits': { nofile: { Name: 'nofile', Soft: 3000, Hard: 4000 } } };
  const cluster = await Cluster.up(t, 3, 0, 1, { h3: configured });
  const { lab } = cluster;
  // As in LXC, these engines cannot raise their hard limit. The soft one of h1 is that of Engine 29.
  const unprivileged = ['setpriv', '--bounding-set=-sys_resource', 'sh', '-c', 'PATH="$0:$PATH" exec "$@"'];
  await Promise.all(
    Object.entries({ h1: '1024:8192', h2: '8192:8192', h3: '1024:8192' }).map(async ([host, limit]) => {
      await lab.kill(host, 'engine', 'SIGTERM');
      await lab.startEngine(host, ['prlimit', `--nofile=${limit}`, ...unprivileged, dirname(runc)]);
    }),
  );
  await cluster.form(3, 1);
  const measure = async (name: string, ...flags: string[]): Promise<string[]> => {
    await cluster.swarm(
      'service',
      'create',
      '--name',
      name,
      '--mode',
      'global',
      '--no-resolve-image',
      ...flags,
      ...REPORT,
    );
    return Promise.all(
      lab.hosts.map(async ({ name: host }) => {
        const [container] = await cluster.containers(host, name);
        return (await lab.must(host, ['docker', 'exec', container?.id ?? '', 'cat', '/limit'])).trim();
      }),
    );
  };
  assert.deepEqual(await measure('plain', '--ulimit', 'core=0'), ['8192 8192', '8192 8192', '3000 4000']);
  assert.doesNotMatch(await cluster.swarm('service', 'inspect', 'plain'), /nofile/);
  assert.deepEqual(await measure('own', '--ulimit', 'nofile=500:600'), ['500 600', '500 600', '500 600']);
});
