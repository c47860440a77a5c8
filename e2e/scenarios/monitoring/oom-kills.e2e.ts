// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

test('OOM kills: that of a child is reported, and explains no later exit', async (t) => {
  const cluster = await Cluster.up(t, 1);
  const chapter = chapters(t);
  const flags = [
    '--detach',
    '--no-resolve-image',
    '--pull',
    'never',
    '--limit-memory',
    '32m',
    '--restart-condition',
    'none',
  ];
  const create = (name: string, script: string) =>
    cluster.swarm('service', 'create', ...flags, '--name', name, 'busybox', 'sh', '-c', script);
  const errorOf = async (name: string): Promise<string> => {
    await cluster.until(`${name} has failed`, () => cluster.tasks(name)[0]?.status.state === 'failed');
    return cluster.swarm('service', 'ps', '--no-trunc', name);
  };

  await chapter('the task survives, and the status and the timeline tell of the kill', async () => {
    await create('pool', 'sleep 2; tail /dev/zero; until [ -e /end ]; do sleep 1; done; exit 3');
    const isTold = async () => /kernel killed a process of pool\.1 on h1/.test(await cluster.swarm('timeline'));
    await until('the timeline has it', isTold, { everyMs: 2_000 });
    assert.match((await cluster.trySwarm('status')).stdout, /1 OOM kill in pool\.1/);
  });

  await chapter('its later exit is not blamed on memory', async () => {
    await cluster.swarm('exec', 'pool', 'touch', '/end');
    assert.match(await errorOf('pool'), /non-zero exit \(3\)(?!:)/);
  });

  await chapter('the kill of the main process is', async () => {
    await create('hog', 'sleep 2; exec tail /dev/zero');
    assert.match(await errorOf('hog'), /non-zero exit \(137\): out of memory/);
  });
});
