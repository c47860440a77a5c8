// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { Registry } from '../../lab/registry.js';
import { until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';

const FOLDER = '/run/lab/docker';
const IMAGES = '/var/lib/docker';

test('disk space: if it runs short, images of unneeded versions are removed', async (t) => {
  const cluster = await Cluster.up(t, 2, 1, 1);
  const { lab } = cluster;
  const shell = (script: string): Promise<string> => lab.must('h2', ['sh', '-c', script]);
  await lab.kill('h2', 'engine', 'SIGTERM');
  await shell(`mount -t tmpfs -o size=300m tmpfs ${IMAGES}`);
  await lab.startEngine('h2');
  await lab.startSwarmd('h2');
  await cluster.join('h2', await cluster.token('worker'));

  const registry = await Registry.start(lab, 'h1', { login: false });
  const digests: string[] = [];
  const deploy = async (version: string, name: string, ...command: string[]): Promise<void> => {
    const image = await registry.push('web', version, FOLDER);
    const program = command.includes('create') ? [image, 'sleep', '100000'] : ['--image', image, name];
    await cluster.swarm('service', ...command, '--stop-grace-period', '0s', ...program);
    digests.push(cluster.service(name).spec.task_template.container_spec.image.replace(/.*@/, ''));
  };
  const there = ['--constraint', 'node.hostname==h2'];
  await deploy('1', 'removed', 'create', '--name', 'removed', ...there);
  await cluster.swarm('service', 'rm', 'removed');
  await until('its container has gone', async () => (await cluster.containers('h2', 'removed')).length === 0);
  await deploy('2', 'web', 'create', '--name', 'web', ...there);
  await deploy('3', 'web', 'update');
  const [running] = (await cluster.containers('h2', 'web')).filter((container) => container.running);
  const kept = async (): Promise<boolean[]> => {
    const images = await shell('docker images --digests');
    return digests.map((digest) => images.includes(digest));
  };
  assert.deepEqual(await kept(), [true, true, true]);

  await shell(`head -c 270M /dev/zero > ${IMAGES}/filler || true`);
  await lab.kill('h2', 'swarmd');
  await lab.startSwarmd('h2');
  await until('the first image has gone', async () => !(await kept())[0]);
  assert.deepEqual(await kept(), [false, true, true]);
  assert.ok((await cluster.containers('h2', 'web')).some(({ id }) => id === running?.id));
});
