import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

/** A crash would lose the commits in the log beside such a file. */
export async function assertLoneSqliteFileRefused(t: TestContext, cluster: Cluster): Promise<void> {
  const write = folder(t);
  write('app.db', 'rows');
  const app = { image: 'busybox', command: 'sleep 1d', volumes: ['./app.db:/srv/app.db'] };
  const mount = 'type=bind,source=/etc/hostname,target=/srv/app.db';
  for (const command of [
    ['stack', 'deploy', '-c', write('compose.json', JSON.stringify({ services: { app } })), 'lone'],
    ['service', 'create', '--detach', '--name', 'lone_app', '--no-resolve-image', '--mount', mount, 'busybox'],
  ]) {
    const { code, stderr } = await cluster.trySwarm(...command);
    assert.match(stderr.replaceAll(/\s+/g, ' '), /lone_app mounts \/srv\/app\.db as a single file/);
    assert.notEqual(code, 0);
  }
  assert.doesNotMatch(await cluster.swarm('service', 'ls'), /lone_app/);
}
