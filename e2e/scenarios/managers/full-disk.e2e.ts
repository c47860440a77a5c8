// Tier: rest
/** The effect of a full disk on a manager. The rest of its host and of the cluster continues to work. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

const STATE = '/var/lib/swarm';
const LAYERS = `${STATE}/raft/layers`;

test('full disk: the manager stops with a reason, its tasks run on, and it returns when there is space', async (t) => {
  const cluster = await Cluster.up(t, 3, 2, 2);
  const chapter = chapters(t);
  const { lab } = cluster;
  const shell = (script: string): Promise<string> => lab.must('h3', ['sh', '-c', script]);
  await shell(`mkdir -p ${STATE} && mount -t tmpfs -o size=300m tmpfs ${STATE}`);
  await lab.startSwarmd('h3');
  await cluster.join('h3', await cluster.token('manager'));
  await cluster.agreed(['h1', 'h2', 'h3']);
  await cluster.swarm('service', 'create', '--name', 'web', '--mode', 'global', 'busybox', 'sleep', '100000');
  const before = await cluster.containers('h3', 'web');

  await chapter('it warns before the disk is full', () =>
    until('node ls warns', async () =>
      /Warning: h3: its disk has 0\.\d GB free for/.test((await cluster.tryOn('h1', 'node', 'ls')).stderr),
    ),
  );

  await chapter('it stops, its daemon does not', async () => {
    await shell(`mkdir -p ${LAYERS} && touch ${LAYERS}/cached`);
    await shell(`cat /dev/zero > ${STATE}/filler 2>/dev/null || true`);
    await until('its manager has found no room', async () => {
      await cluster.swarm('service', 'update', '--detach', '--label-add', `at=${Date.now()}`, 'web');
      return /Error: the disk is full: free up 100 MB for/.test(await cluster.on('h3', 'info'));
    });
    assert.ok(lab.isRunning('h3', 'swarmd'));
    await until('its cache of layers has gone', async () => (await lab.exec('h3', ['test', '-e', LAYERS])).code === 1);
    assert.match(
      (await cluster.tryOn('h3', 'node', 'ls')).stderr,
      /manager on this node is not running: the disk is full/,
    );
    await until('the others say why', async () =>
      /Warning: h3: its manager is not running: the disk is full/.test(
        (await cluster.tryOn('h1', 'node', 'ls')).stderr,
      ),
    );
    assert.deepEqual(await cluster.containers('h3', 'web'), before);
  });

  await chapter('its agent goes on with what it is told', async () => {
    const here = ['--constraint', 'node.hostname==h3', 'busybox', 'sleep', '100000'];
    await cluster.swarm('service', 'create', '--name', 'late', ...here);
    assert.equal((await cluster.containers('h3', 'late')).length, 1);
  });

  await chapter('there is room again, and it is a manager with all that was written meanwhile', async () => {
    await shell(`rm ${STATE}/filler`);
    await until('its manager serves', async () => (await cluster.tryOn('h3', 'node', 'ls')).code === 0);
    await cluster.agreed(['h1', 'h2', 'h3']);
    assert.match(await cluster.on('h3', 'service', 'ls'), / late /);
    assert.deepEqual(await cluster.containers('h3', 'web'), before);
  });
});
