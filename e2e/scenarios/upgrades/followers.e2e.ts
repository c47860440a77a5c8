// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { releaseOf } from '../../lab/release.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import { Cluster } from '../cluster.js';

const FIRST_RELEASE = '446f7d0f';
const MANAGERS = ['h1', 'h2', 'h3'];
const [NEW, OLD] = ['h4', 'h5'];
const WORKERS = [NEW, OLD];
const IDLE = ['--stop-grace-period', '1s', 'busybox', 'sh', '-c', 'echo up; exec sleep 100000'];

test('followers: they serve agents of this version and of 0.1.0, whose sessions outlive the leader', async (t) => {
  const release = await available(t, releaseOf(FIRST_RELEASE));
  if (release === undefined) return;
  const cluster = await Cluster.up(t, 5, 3, 3, {}, ['--encryption', 'on']); // 0.1.0 cannot encrypt
  const { lab } = cluster;
  lab.install(OLD, release);
  const leader = await cluster.agreed(MANAGERS);
  const [follower = '', other = ''] = MANAGERS.filter((host) => host !== leader);
  const token = await cluster.token();
  for (const host of WORKERS) {
    await lab.startSwarmd(host);
    await lab.swarm(host, ['join', '--token', token, `${cluster.address(follower)}:2377`]);
  }
  // The other follower has neither the lead at first, nor these sessions.
  const swarm = (...args: string[]): Promise<string> => cluster.on(other, ...args);
  await swarm('network', 'create', 'net');
  const where = ['--mode', 'global', '--constraint', 'node.role==worker', '--network', 'net', '--publish', '8080:80'];
  await swarm('service', 'create', '--name', 'web', ...where, ...IDLE);
  await swarm('network', 'verify');
  const before = cluster.running('web').map(({ id }) => id);

  await lab.kill(leader, 'swarmd');
  await cluster.until('the host of the leader is down', () => cluster.node(leader).status.state === 'down');
  assert.deepEqual(
    cluster.running('web').map(({ id }) => id),
    before,
  );
  await swarm('service', 'update', '--force', 'web');
  for (const { id } of cluster.running('web')) assert.equal(await swarm('exec', id, 'echo', 'here'), 'here\n');
  assert.equal((await swarm('service', 'logs', '--raw', 'web')).match(/up/g)?.length, 2 * WORKERS.length);

  await lab.startSwarmd(leader);
  await until(
    'all networks are as they should be',
    async () => (await cluster.tryOn(other, 'network', 'verify')).code === 0,
  );
  for (const host of WORKERS) {
    const log = lab.log(host, 'swarmd', 1_000);
    assert.match(
      must(/.*"session begun".*/.exec(log), 'a session')[0],
      new RegExp(`"${cluster.address(follower)}:2377"`),
    );
    assert.doesNotMatch(log, /"session ended"/, host);
  }
});
