// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

const SLEEP = ['busybox', 'sleep', '1d'];
const ONLY_ON_H2 = ['--env', 'HOST={{.Node.Hostname}}', 'busybox', 'sh', '-c', 'sleep 1; [ $HOST = h2 ] && sleep 1d'];
const SERVICES = {
  free: SLEEP,
  pinned: ['--constraint', 'node.hostname==h2', ...SLEEP],
  db: ['--mount', 'source=db,target=/data', ...SLEEP],
  starter: ['--update-order', 'start-first', ...ONLY_ON_H2],
  stopper: ['--update-order', 'stop-first', ...ONLY_ON_H2],
};

test('drain: tasks that can run nowhere else stay until a deadline', async (t) => {
  const cluster = await Cluster.up(t, 2);
  const chapter = chapters(t);
  const set = ['node', 'update', '--availability'];
  const running = async (host: string, service?: string): Promise<string[]> =>
    (await cluster.containers(host, service)).flatMap(({ id, running }) => (running ? id : []));
  await cluster.waitLongForNodes();
  await cluster.swarm(...set, 'pause', 'h1');
  const create = [
    'service',
    'create',
    '--no-resolve-image',
    '--pull',
    'never',
    '--stop-grace-period',
    '0s',
    '--restart-delay',
    '1s',
  ];
  await Promise.all(Object.entries(SERVICES).map(([name, args]) => cluster.swarm(...create, '--name', name, ...args)));
  await cluster.swarm(...set, 'active', 'h1');

  await chapter('--wait ends with 1 and each reason, and all services run', async () => {
    const untouched = () => Promise.all(['pinned', 'db', 'starter'].map((name) => running('h2', name)));
    const before = await untouched();
    const { code, stderr } = await cluster.trySwarm(...set, 'drain', '--wait', 'h2');
    assert.equal(code, 1, stderr);
    assert.match(stderr, /pinned\.1 stays there, and no other node can take it: no suitable node/);
    assert.match(stderr, /db\.1 stays there, and no other node can take it: volume db is on node h2/);
    assert.match(stderr, /starter\.1 stays there, and its replacement fails: exit code 1/);
    assert.match(stderr, /stopper\.1 stays there, and its replacement could not run: exit code 1/);
    assert.deepEqual(await untouched(), before);
    await cluster.until('stopper is back', () => cluster.running('stopper').length === 1);
    assert.deepEqual([(await running('h2', 'stopper')).length, (await running('h1', 'free')).length], [1, 1]);
    assert.match((await cluster.trySwarm('status')).stdout, /h2 cannot be drained/);
  });

  await chapter('the volume can still follow', async () => {
    await cluster.swarm(...set, 'drain', '--move-volumes', 'h2');
    await cluster.until('db has moved', () => cluster.running('db')[0]?.node_id === cluster.node('h1').id);
  });

  await chapter('a deadline empties the node', async () => {
    await cluster.swarm(...set, 'drain', '--wait', '--deadline', '0s', 'h2');
    assert.deepEqual(await running('h2'), []);
  });
});
