// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { LOCAL_IMAGE } from '../../lab/image.js';
import { Cluster } from '../cluster.js';

/** Version 0 does not start. */
const PROGRAM = ['sh', '-c', 'trap "exit 0" TERM; test "$V" != 0 || exit 1; sleep 100000 & wait'];

test('history: any version stays within reach, and only one that ran counts as good', async (t) => {
  const cluster = await Cluster.up(t, 1);
  const service = (...words: string[]) => cluster.swarm('service', ...words);
  const history = async (name: string, format: string) =>
    (await service('history', '--format', format, name)).trim().split('\n');
  const running = () => cluster.running('web').flatMap(({ spec }) => spec.container_spec.env);

  await t.test('scaling does not use up the way back', async () => {
    await service('create', '--name', 'web', '-e', 'V=1', '--update-monitor', '2s', LOCAL_IMAGE, ...PROGRAM);
    await cluster.lab.must('h1', ['env', 'SWARM_AUTHOR=ci', 'swarm', 'service', 'update', '--env-add', 'V=2', 'web']);
    await service('scale', 'web=0');
    await service('scale', 'web=1');
    const { stdout, stderr } = await cluster.trySwarm('service', 'rollback', 'web');
    assert.equal(stdout, 'web\n');
    assert.match(stderr, /only undoes a scaling.*\n.*"swarm service rollback --to 1 web"/);
    await service('scale', 'web=2');
    await service('rollback', '--to', '1', 'web');
    assert.deepEqual(running(), ['V=1', 'V=1']);
    const lines = await history('web', '{{.Cause}} by {{.Author}}');
    assert.deepEqual(lines, ['create by root@h1', 'update by ci', 'rollback to 1 by root@h1']);
  });

  await t.test('a broken version from a time without replicas is rolled back when it first runs', async () => {
    await service('scale', 'web=0');
    await service('update', '--env-add', 'V=0', '--update-failure-action', 'rollback', 'web');
    const { code, stderr } = await cluster.trySwarm('service', 'scale', 'web=1');
    assert.deepEqual([code, /rolled back/.test(stderr), running()], [1, true, ['V=1']], stderr);
    assert.equal((await history('web', '{{.Outcome}}'))[3], 'failed');
  });

  await t.test('a scheduled job returns to the version that has run, however briefly', async () => {
    await service(
      'create',
      '--name',
      'job',
      '--mode',
      'replicated-job',
      '--schedule',
      '@never',
      '-e',
      'V=1',
      LOCAL_IMAGE,
      'true',
    );
    await service('update', '--force', 'job');
    for (const version of ['V=2', 'V=3']) await service('update', '--env-add', version, 'job');
    assert.deepEqual(await history('job', '{{.Outcome}}'), ['good', 'untried', 'untried']);
    assert.match((await cluster.trySwarm('service', 'rollback', 'job')).stderr, /environment\.V: 3 -> 1/);
  });
});
