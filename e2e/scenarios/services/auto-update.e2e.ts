// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { Registry } from '../../lab/registry.js';
import { Cluster } from '../cluster.js';

const FOLDER = '/run/lab/docker';
/** Version 3 does not start. */
const PROGRAM = ['sh', '-c', 'trap "exit 0" TERM; test "$VERSION" != 3 || exit 1; sleep 100000 & wait'];

test("auto-update: a service follows its image's tag, but not to a version that fails", async (t) => {
  const cluster = await Cluster.up(t, 2);
  const registry = await Registry.start(cluster.lab, 'h1', { login: false });
  const image = await registry.push('web', '1', FOLDER);
  const settings = ['--auto-update', '* * * * *', '--update-failure-action', 'rollback', '--update-monitor', '1s'];
  await cluster.swarm('service', 'create', '--name', 'web', '--replicas', '2', ...settings, image, ...PROGRAM);
  const status = () => cluster.service('web').auto_update_status;
  const present = (): string => cluster.service('web').spec.task_template.container_spec.image;
  const first = present();

  await registry.push('web', '2', FOLDER);
  const state = () => cluster.service('web').update_status?.state;
  await cluster.until('it runs version 2', () => present() !== first && state() === 'completed');
  const second = present();
  assert.equal(status()?.image, second);

  await registry.push('web', '3', FOLDER);
  await cluster.until('version 3 was rolled back', () => state() === 'rollback_completed');
  assert.equal(present(), second);
  await cluster.until('it has looked again', () => status()?.problem !== '');
  assert.match(await cluster.swarm('service', 'inspect', '--pretty', 'web'), /Problem:.*is not tried again/);
  assert.deepEqual([present(), state()], [second, 'rollback_completed']);
});

test('auto-update: lists of services show that the registry refuses, until the user has logged in', async (t) => {
  const cluster = await Cluster.up(t, 1);
  const { lab } = cluster;
  const registry = await Registry.start(lab, 'h1', { login: true });
  await registry.login('h1', FOLDER);
  const image = await registry.push('web', '1', FOLDER);
  await cluster.swarm('service', 'create', '--name', 'web', '--replicas', '0', '--auto-update', '* * * * *', image);
  await cluster.until('it has looked', () => Boolean(cluster.service('web').auto_update_status?.problem));
  const { stderr } = await cluster.trySwarm('service', 'ls');
  assert.match(stderr, /^web: no automatic update .*"docker login \S+", and then "swarm service update --with-reg/);

  await lab.must('h1', ['env', `DOCKER_CONFIG=${FOLDER}`, 'swarm', 'service', 'update', '--with-registry-auth', 'web']);
  assert.equal((await cluster.trySwarm('service', 'ls')).stderr, '');
  await cluster.until('it is updated', () => cluster.service('web').auto_update_status?.image !== '');
});
