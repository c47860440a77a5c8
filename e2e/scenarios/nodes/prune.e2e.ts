// Tier: rest
/** A nightly `docker system prune --all` on every host, without a registry. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

const STACK = `
services:
  web:
    build:
      args: [VERSION]
      network: none
      dockerfile_inline: |
        FROM busybox
        ARG VERSION
        RUN echo $$VERSION >/version
    command: sleep 1d
    stop_grace_period: 0s
    deploy: {restart_policy: {condition: none}, update_config: {monitor: 1ms}}`;
const RAFT = '/var/lib/swarm/raft';

test('prune: built and pushed images return, or the status says that they cannot', async (t) => {
  const cluster = await Cluster.up(t, 2);
  const chapter = chapters(t);
  const { lab } = cluster;
  await cluster.waitLongForNodes();
  const sh = (host: string, script: string) => lab.must(host, ['sh', '-c', script]);
  const prune = () => Promise.all(['h1', 'h2'].map((host) => sh(host, 'docker system prune --all --force')));
  const emptyCache = () => sh('h1', `rm ${RAFT}/layers/*`);
  const setNode = (host: string, ...flags: string[]) =>
    cluster.swarm('node', 'update', '--availability', ...flags, host);
  const status = async (): Promise<string> => (await cluster.trySwarm('status')).stdout.replace(/\s+/g, ' ');
  const deploy = async (version: number): Promise<void> => {
    await sh('h1', 'docker load --input /run/busybox.tar');
    const script = `cd "$(mktemp -d -p /run)" && VERSION=${version} swarm stack deploy --detach=false --build -c - shop`;
    await lab.must('h1', ['sh', '-c', script], { input: STACK });
  };
  const versionOn = async (host: string): Promise<string> => {
    const task = (await cluster.containers(host, 'shop_web')).find(({ running }) => running);
    return task ? (await sh(host, `docker exec ${task.id} cat /version`)).trim() : '';
  };
  const restartManager = async (): Promise<void> => {
    await lab.kill('h1', 'swarmd');
    await lab.startSwarmd('h1');
  };
  await sh('h1', 'docker save --output /run/busybox.tar busybox');
  await setNode('h1', 'pause');
  for (const version of [1, 2, 3]) await deploy(version);

  await chapter(
    'a job that gets one attempt runs right after a prune, with an image that was only tagged',
    async () => {
      await sh('h1', 'docker tag busybox report:1');
      const flags = ['--mode', 'replicated-job', '--pull', 'never', '--restart-condition', 'none'];
      await cluster.swarm(
        'service',
        'create',
        '--name',
        'report',
        ...flags,
        '--constraint',
        'node.hostname==h2',
        'report:1',
        'true',
      );
      await prune();
      assert.equal(await sh('h1', 'docker images --quiet'), '');
      await cluster.swarm('service', 'update', '--force', 'report');
      assert.match(await sh('h2', 'docker ps --all --filter name=report'), /Exited \(0\)/);
      await cluster.swarm('service', 'rm', 'report');
    },
  );

  await chapter('a rollback to the first revision works, also after a restart of the manager', async () => {
    await prune();
    await restartManager();
    await cluster.swarm('stack', 'rollback', 'shop', '1');
    assert.equal(await versionOn('h2'), '1');
  });

  await chapter('a stopped service gets its image and its network again', async () => {
    await cluster.swarm('service', 'stop', 'shop_web');
    await prune();
    await cluster.swarm('service', 'start', 'shop_web');
    assert.equal(await versionOn('h2'), '1');
  });

  await chapter('without the cache, a drain takes the image from the worker', async () => {
    await setNode('h1', 'active');
    await prune();
    await emptyCache();
    await setNode('h2', 'drain', '--wait');
    assert.deepEqual([await versionOn('h1'), await versionOn('h2')], ['1', '']);
  });

  await chapter('without any source, the status warns while the service is stopped, and its advice helps', async () => {
    await cluster.swarm('service', 'stop', 'shop_web');
    await prune();
    await emptyCache();
    await restartManager(); // spares the wait for its next survey
    const warning = /image of shop_web is missing.*--build.*images for a rollback to revision 2 of stack shop/i;
    await until('the status warns', async () => warning.test(await status()), { everyMs: 3_000 });
    await deploy(1);
    await until('the warning is gone', async () => !/is missing/.test(await status()), { everyMs: 3_000 });
    await cluster.swarm('service', 'start', 'shop_web');
    assert.equal(await versionOn('h1'), '1');
  });

  await chapter('a manager caches an image that never had to be copied', async () => {
    await sh('h1', 'docker tag busybox own:1');
    await cluster.swarm(
      'service',
      'create',
      '--name',
      'own',
      '--replicas',
      '0',
      '--pull',
      'never',
      'own:1',
      'sleep',
      '1d',
    );
    await until('it is cached', async () => (await sh('h1', `cat ${RAFT}/images/*`)).includes('own:1'), {
      everyMs: 1_000,
    });
    await prune();
    await cluster.swarm('service', 'scale', 'own=1');
    assert.ok((await cluster.containers('h1', 'own')).some(({ running }) => running));
  });
});
