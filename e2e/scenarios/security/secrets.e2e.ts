// Tier: promises
// Software: current
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

const LOOP = ['busybox', 'sh', '-c', 'trap "exit 0" TERM; sleep 100000 & wait'];
const TASKS = '/run/swarm/tasks';

/** Runs a shell command in the only running container of a service on a host. */
async function inside(cluster: Cluster, host: string, service: string, command: string): Promise<string> {
  const running = (await cluster.containers(host, service)).filter((container) => container.running);
  const { id } = must(running[0], `a container of ${service} on ${host}`);
  return (await cluster.lab.must(host, ['docker', 'exec', id, 'sh', '-c', command])).trim();
}
const shell = async (cluster: Cluster, host: string, command: string): Promise<string> =>
  (await cluster.lab.must(host, ['sh', '-c', command])).trim();
/** Returns the files below these folders of a host that contain the text. */
const found = (cluster: Cluster, host: string, text: string, ...folders: string[]): Promise<string> =>
  shell(cluster, host, `grep -rlF ${text} ${folders.join(' ')} || true`);

test('secrets: exist only on nodes with their tasks, only in memory, and only as long as these tasks', async (t) => {
  const cluster = await Cluster.up(t, 3, 2);
  await cluster.lab.swarm('h1', ['secret', 'create', 'key', '-'], { input: 'hunter2-in-memory' });
  await cluster.lab.swarm('h1', ['secret', 'create', 'other', '-'], { input: 'other-data' });
  const conf = 'host={{.Node.Hostname}} slot={{.Task.Slot}} mode={{env "MODE"}} key={{secret "key"}}';
  await cluster.lab.swarm('h1', ['config', 'create', '--template-driver', 'golang', 'conf', '-'], { input: conf });
  const flags = [
    ['--secret', 'source=key,target=key,uid=1000,gid=1001,mode=0440', '--secret', 'source=other,target=/etc/other'],
    ['--config', 'source=conf,target=app.conf,mode=0400', '--env', 'MODE=fast'],
    ['--constraint', 'node.hostname==h2', '--stop-grace-period', '1s'],
  ];
  await cluster.swarm('service', 'create', '--name', 'web', ...flags.flat(), ...LOOP);
  const facts = {
    'cat /run/secrets/key; cat /etc/other': 'hunter2-in-memoryother-data',
    'stat -c "%u %g %a" /run/secrets/key': '1000 1001 440',
    'stat -f -c %T /run/secrets/key': 'tmpfs',
    'cat /app.conf': 'host=h2 slot=1 mode=fast key=hunter2-in-memory',
    'stat -c "%u %g %a" /app.conf': '0 0 400',
    'echo x 2>/dev/null >/run/secrets/key || echo read-only': 'read-only',
  };
  for (const [command, expected] of Object.entries(facts)) {
    assert.equal(await inside(cluster, 'h2', 'web', command), expected, command);
  }
  assert.equal(await shell(cluster, 'h1', `ls ${TASKS} 2>/dev/null || true`), '', 'nothing on a node without a task');
  const disks = ['/var/lib/swarm', '/var/lib/docker', '/run/lab'];
  for (const host of ['h1', 'h2']) assert.equal(await found(cluster, host, 'hunter2-in-memory', ...disks), '', host);
  const [container] = await cluster.containers('h2', 'web');
  const seen = await cluster
    .engine('h2')
    .getContainer(container?.id ?? '')
    .inspect();
  assert.doesNotMatch(JSON.stringify(seen), /hunter2/);

  // This needs current software to fail: with Engine 20.10, a container's mount loses noexec anyway.
  await t.test('a config and a secret with the mode 0755 can be executed, although /run is noexec', async () => {
    const start = '#!/bin/sh\n/run/secrets/greet >/tmp/said && exec sleep 1d\n';
    await cluster.lab.swarm('h1', ['config', 'create', 'start', '-'], { input: start });
    await cluster.lab.swarm('h1', ['secret', 'create', 'greet', '-'], { input: '#!/bin/sh\necho hello\n' });
    const scripts = [
      ['--config', 'source=start,target=/start.sh,mode=0755', '--secret', 'source=greet,mode=0755'],
      ['--entrypoint', '/start.sh', '--constraint', 'node.hostname==h2', '--stop-signal', 'SIGKILL'],
    ];
    await cluster.swarm('service', 'create', '--detach', '--name', 'scripts', ...scripts.flat(), 'busybox');
    const findFailure = () => cluster.tasks('scripts').find(({ status }) => status.state === 'failed');
    await until('the scripts have run or failed', async () => {
      assert.equal(findFailure()?.status.err, undefined);
      return (await cluster.trySwarm('exec', 'scripts', 'cat', '/tmp/said')).stdout === 'hello\n';
    });
    await cluster.swarm('service', 'rm', 'scripts');
  });

  // A restarted daemon keeps the files of running tasks.
  await cluster.waitLongForNodes();
  await cluster.lab.kill('h2', 'swarmd');
  await cluster.lab.startSwarmd('h2');
  await cluster.until('the node is back', () => cluster.node('h2').status.state === 'ready');
  assert.equal(await inside(cluster, 'h2', 'web', 'cat /run/secrets/key'), 'hunter2-in-memory');
  assert.equal(cluster.running('web').length, 1);
  await cluster.swarm('update', '--dispatcher-heartbeat', '1s');

  // A host that was switched off has lost them, and gets them again.
  const [lost] = cluster.running('web');
  await cluster.lab.powerOff('h2');
  await cluster.lab.boot('h2');
  await cluster.lab.startSwarmd('h2');
  await cluster.until('another task runs', () => cluster.running('web').some((task) => task.id !== lost?.id));
  assert.equal(await inside(cluster, 'h2', 'web', 'cat /run/secrets/key'), 'hunter2-in-memory');

  await cluster.swarm('service', 'rm', 'web');
  await until('the files are gone', async () => (await shell(cluster, 'h2', `ls ${TASKS}`)) === '');

  const chapter = chapters(t);

  await chapter('a task runs only on nodes that allow its options, or waits and shows the reason', async () => {
    const options = ['--pid', 'host', '--stop-grace-period', '1s'];
    await cluster.swarm('service', 'create', '-d', '--name', 'top', ...options, ...LOOP);
    await cluster.until('the task says why it waits', () => {
      const [task] = cluster.tasks('top');
      return task?.status.state === 'pending' && /host-namespaces/.test(`${task.status.err} ${task.status.message}`);
    });
    await cluster.lab.startSwarmd('h3', ['--allow', 'devices,host-namespaces', '--state-dir', '/var/lib/elsewhere']);
    await cluster.join('h3', await cluster.token());
    await cluster.until('it runs on the node that allows it', () => cluster.running('top').length === 1);
    // Sees the processes of the host, not only those of the container.
    assert.equal(await inside(cluster, 'h3', 'top', 'cat /proc/[0-9]*/comm | grep -c dockerd'), '1');
  });

  await chapter('if the state directory is on a disk, the daemon mounts a tmpfs until the host leaves', async () => {
    const where = ['--constraint', 'node.hostname==h3', '--stop-grace-period', '1s'];
    await cluster.swarm('service', 'create', '--name', 'app', '--secret', 'key', ...where, ...LOOP);
    assert.equal(
      await inside(cluster, 'h3', 'app', 'cat /run/secrets/key; stat -f -c %T /run/secrets/key'),
      'hunter2-in-memorytmpfs',
    );
    const mounted = 'grep -c " /var/lib/elsewhere/run tmpfs " /proc/mounts || true';
    assert.equal(await shell(cluster, 'h3', mounted), '1');
    await cluster.on('h3', 'leave');
    assert.equal(await shell(cluster, 'h3', mounted), '0');
    assert.equal(await shell(cluster, 'h3', 'ls /var/lib/elsewhere'), '');
  });
});
