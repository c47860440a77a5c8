// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import type { Task } from '../../../proto/types.js';
import { until } from '../../lab/run.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { addressIn, createProbe, fetching, hostOf, lookUp, mustInTask } from '../probe.js';

/** A server that tells its task's id. It is ready while the file /www/ready exists, which VERSION=bad never makes. */
const SERVER = [
  'mkdir /www; echo $TASK >/www/index.html; [ "$VERSION" = bad ] || touch /www/ready',
  'trap "exit 0" TERM; httpd -f -p 8000 -h /www & wait',
].join('; ');

const shop = (version: string): string => `services:
  web:
    image: busybox
    command: [sh, -c, '${SERVER.replaceAll('$', () => '$$')}']
    environment: { TASK: '{{.Task.ID}}', VERSION: ${version} }
    ports: ['8000:8000']
    x-ready: { path: /ready, interval: 200ms, timeout: 1m${version === 'bad' ? ', start_period: 2s' : ''} }
    deploy:
      replicas: 2
      placement: { constraints: [node.hostname==h2] }
      update_config: { order: start-first, failure_action: rollback }`;

test('ready: only tasks that are ready get connections, and an update needs them', async (t) => {
  const cluster = await Cluster.up(t, 2);
  const { lab } = cluster;
  await loadProbeImage(lab);
  await cluster.waitLongForNodes();
  const write = folder(t);
  const chapter = chapters(t);
  const deploy = (version: string) =>
    cluster.trySwarm('stack', 'deploy', '--resolve-image', 'never', '-c', write('shop.yml', shop(version)), 'shop');
  const first = await deploy('v1');
  assert.equal(first.code, 0, first.stderr);
  await createProbe(cluster, 'client', ['--network', 'shop_default', '--constraint', 'node.hostname==h1']);
  const client = must(cluster.running('client')[0], 'the client');
  const [one, other] = cluster.running('shop_web') as [Task, Task];

  const stored = ({ id, service_name }: Task): Task =>
    must(
      cluster.tasks(service_name).find((task) => task.id === id),
      'a task',
    );
  const setReady = async (task: Task, isReady: boolean): Promise<void> => {
    await mustInTask(cluster, task, [isReady ? 'touch' : 'rm', '/www/ready']);
    await cluster.until(`ready: ${isReady}`, () => stored(task).status.not_ready !== isReady);
  };
  /** Waits until the nodes have followed, and returns who answers then at the published port and the virtual address. */
  const answering = async (...expected: Task[]): Promise<string[]> => {
    const addresses = (await Promise.all(expected.map((task) => addressIn(cluster, task, 'shop_default')))).sort();
    await until(
      'tasks.web follows',
      async () => String(await lookUp(cluster, client, 'tasks.web')) === String(addresses),
    );
    const seen = new Set<string>();
    for (let i = 0; i < 30; i++) seen.add((await lab.fetch('h1', `http://${lab.address('h1')}:8000/`)).trim());
    for (let i = 0; i < 6; i++) seen.add((await mustInTask(cluster, client, fetching('http://web:8000/'))).trim());
    return [...seen].sort();
  };
  const both = [one.id, other.id].sort();

  await chapter('a task that is not ready gets no connection, and says why', async () => {
    assert.deepEqual(await answering(one, other), both);
    await setReady(one, false);
    assert.deepEqual(await answering(other), [other.id]);
    const { stdout, stderr } = await cluster.trySwarm('service', 'ps', 'shop_web');
    assert.match(stdout, /Not ready/, stderr);
    assert.match(stderr, /shop_web\.\d is not ready: GET on port 8000 answered 404/);
    assert.match(await cluster.swarm('service', 'ls'), /shop_web .* 1\/2 /);
  });
  await chapter('a restart of swarmd keeps the result', async () => {
    const { not_ready_since: since } = stored(one);
    await lab.kill('h2', 'swarmd');
    await lab.startSwarmd('h2');
    await setReady(other, false); // the new daemon has made some checks by then
    assert.equal(stored(one).not_ready_since, since);
    assert.match((await cluster.trySwarm('service', 'ps', 'shop_web')).stderr, /no task of shop_web is ready/);
  });
  await chapter('the same tasks come back', async () => {
    await setReady(one, true);
    await setReady(other, true);
    assert.deepEqual(await answering(one, other), both);
    assert.equal(cluster.tasks('shop_web').length, 2);
  });
  await chapter('a version that is never ready is rolled back with its last answer, and stops no task', async () => {
    const { code, stdout, stderr } = await deploy('bad');
    assert.equal(code, 1);
    assert.match(stdout + stderr, /not ready within 2s: GET on port 8000 answered 404/);
    assert.deepEqual(await answering(one, other), both);
  });

  const create = (name: string, ...flags: string[]): Promise<string> =>
    cluster.swarm(
      'service',
      'create',
      '--name',
      name,
      '--ready-interval',
      '200ms',
      ...flags,
      'busybox',
      'sh',
      '-c',
      SERVER,
    );
  await chapter('a path is reached in internal, bridge and host networks', async () => {
    await cluster.swarm('network', 'create', '--driver', 'overlay', '--internal', 'sealed');
    const path = ['--ready-path', '/ready', '--ready-port', '8000', '--ready-start-period', '1m'];
    await cluster.swarm('service', 'rm', 'shop_web'); // its published port would take the requests to the host
    await create('plain', ...path);
    for (const network of ['sealed', 'bridge', 'host']) await create(`in-${network}`, '--network', network, ...path);
    assert.match(await cluster.swarm('service', 'inspect', '--pretty', 'plain'), /Ready Check:\n Path:\s+\/ready/);
  });
  await chapter('a command that hangs is killed, and does not pile up', async () => {
    const command = 'test -f /www/ready || { echo >>/tries; sleep 7777; }';
    // With a monitor, no quick check runs beside the regular one.
    await create('worker', '--ready-cmd', command, '--ready-timeout=2s', '--ready-retries=2', '--update-monitor=1s');
    const task = must(cluster.running('worker')[0], 'the worker');
    await setReady(task, false);
    assert.equal(stored(task).status.err, 'not ready: its command has not ended within 2s');
    const tries = async (): Promise<number> => (await mustInTask(cluster, task, ['cat', '/tries'])).length;
    await until('it was tried three times', async () => (await tries()) >= 3, { everyMs: 500 });
    const { stdout } = await lab.exec(hostOf(cluster, task), ['pgrep', '-cfx', 'sleep 7777']);
    assert.ok(Number(stdout) <= 1, `${stdout.trim()} commands run`);
    await setReady(task, true);
  });
});
