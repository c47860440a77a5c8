// Tier: promises
// Promise: The swarm survives the loss of a host
// Failure: a follower and the leader are killed
// Promise: Bring your Compose project and your Docker tools
// Failure: the leader is killed before a job is due
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

const HOSTS = ['h1', 'h2', 'h3', 'h4'];

test('managers: they join and leave while every container runs on', async (t) => {
  const cluster = await Cluster.up(t, 4, 4, 3);
  const chapter = chapters(t);
  await cluster.waitLongForNodes();
  await cluster.on('h3', 'service', 'create', '--name', 'web', '--mode', 'global', 'busybox', 'sleep', '100000');
  const containers = (hosts = HOSTS) => Promise.all(hosts.map((host) => cluster.containers(host, 'web')));
  const before = await containers();
  assert.deepEqual(
    before.map((each) => each.length),
    [1, 1, 1, 1],
  );
  const unchanged = async (): Promise<void> =>
    assert.deepEqual(await containers(), before, await cluster.on('h1', 'service', 'ps', '--no-trunc', 'web'));

  await chapter('three by token say the same, and serve every command', async () => {
    const three = ['h1', 'h2', 'h3'];
    await cluster.agreed(three);
    await until('one of them says that it leads', async () => {
      const infos = await Promise.all(three.map((host) => cluster.on(host, 'info')));
      for (const info of infos) assert.match(info, /Is Manager: true[^]*Managers: 3\n Is Leader: \w+\n Quorum: yes/);
      return infos.filter((info) => info.includes('Is Leader: true')).length === 1;
    });
    assert.match((await cluster.tryOn('h4', 'node', 'ls')).stderr, /not a swarm manager/);
  });

  await chapter('a worker is a manager when the command that promotes it ends', async () => {
    assert.match(await cluster.on('h2', 'node', 'promote', 'h4'), /^Node h4 promoted to a manager in the swarm\.$/m);
    assert.deepEqual(Object.keys(await cluster.managers('h4')).sort(), HOSTS);
    assert.match(await cluster.on('h4', 'node', 'inspect', '--pretty', 'self'), /Raft Status:\s+Reachable/);
  });

  await chapter('a manager becomes a worker, and so does the leader, asked on its own host', async () => {
    const leader = await cluster.agreed(HOSTS);
    const [other = '', first = '', second = ''] = HOSTS.filter((host) => host !== leader);
    await cluster.on(first, 'node', 'demote', other);
    await cluster.on(leader, 'node', 'demote', 'self');
    await cluster.agreed([first, second]);
    await cluster.until('both are workers', () =>
      [leader, other].every((host) => cluster.node(host).certificate.role === 'worker'),
    );
    const refused = await cluster.tryOn(first, 'leave');
    assert.equal(refused.code, 1, 'the one that is left would be no majority');
    assert.match(refused.stderr, /leaves 1 of 2 managers, of which 2 must agree/);
    await cluster.on(second, 'node', 'promote', leader, other);
    await cluster.agreed(HOSTS);
  });

  const reachable = (what: string, ...hosts: string[]): Promise<void> =>
    cluster.until(what, () =>
      hosts.every((host) => {
        const { manager_status, status } = cluster.node(host);
        return manager_status?.reachability === 'reachable' && status.state === 'ready';
      }),
    );

  await chapter('one that is killed is unreachable until it is back', async () => {
    const leader = await cluster.agreed(HOSTS);
    const [victim = '', witness = ''] = HOSTS.filter((host) => host !== leader);
    await cluster.lab.kill(victim, 'swarmd');
    await cluster.until(
      'the one that was killed is unreachable',
      () => cluster.node(victim).manager_status?.reachability === 'unreachable',
    );
    assert.equal((await cluster.managers(witness))[victim], 'Unreachable');
    await cluster.lab.startSwarmd(victim);
    await reachable('it is back', victim);
    await unchanged();
  });

  await chapter('the leader is killed: another leads, and commands go on', async () => {
    const leader = await cluster.agreed(HOSTS);
    const [other = ''] = HOSTS.filter((host) => host !== leader);
    await cluster.lab.kill(leader, 'swarmd');
    await cluster.on(other, 'service', 'update', '--detach', '--label-add', 'round=2', 'web');
    assert.notEqual(await cluster.leader(other), leader);
    await cluster.lab.startSwarmd(leader);
    await reachable('all are back', ...HOSTS);
    await unchanged();
  });

  await chapter('one leaves for good, and the group of the others shrinks along', async () => {
    const rest = ['h1', 'h2', 'h4'];
    await cluster.on('h2', 'update', '--dispatcher-heartbeat', '1s');
    assert.match(await cluster.on('h3', 'leave', '--force'), /^Node left the swarm\.$/m);
    await cluster.agreed(rest);
    assert.match(await cluster.on('h1', 'info'), / Managers: 3\n/);
    assert.deepEqual(await cluster.containers('h3'), []);
    await cluster.until('h3 is down', () => cluster.node('h3').status.state === 'down');
    await cluster.on('h2', 'node', 'rm', 'h3');
    assert.deepEqual(await containers(rest), [before[0], before[1], before[3]]);
  });

  await chapter('a job with a schedule runs on time, even if the leader is lost in the meantime', async () => {
    const schedule = ['--mode', 'replicated-job', '--schedule', '* * * * *'];
    const create = ['service', 'create', '--name', 'backup', ...schedule, 'busybox', 'date'];
    // If a minute begins before the command has ended, the command follows that run.
    const { stderr } = await cluster.trySwarm(...create);
    assert.match(stderr, /^(backup runs next at \d{4}-.*:00\.000Z|job complete)$/m);
    await cluster.lab.kill(await cluster.leader('h1'), 'swarmd');
    const lostAt = Date.now();
    await cluster.until('it has run since', () =>
      cluster.tasks('backup').some((task) => Date.parse(task.created_at) > lostAt && task.status.state === 'complete'),
    );
    const tasks = cluster.tasks('backup');
    const minutes = new Set(tasks.map((task) => task.created_at.slice(0, 'YYYY-MM-DDThh:mm'.length)));
    assert.equal(tasks.length, minutes.size, 'once each minute');
  });
});
