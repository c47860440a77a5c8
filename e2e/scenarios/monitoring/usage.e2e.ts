// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import type { GetUsageResponse } from '../../../proto/gen/swarm/v1/GetUsageResponse.js';
import { until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';

const MIB = 2 ** 20;
const WORK = 'dd if=/dev/zero of=/dev/shm/held bs=1M count=30; while :; do :; done';

test('usage: the history of a service is on the other manager, which shows it without a majority', async (t) => {
  const cluster = await Cluster.up(t, 2, 2, 2);
  const limited = ['--limit-cpu', '0.1', '--limit-memory', '100M'];
  await cluster.swarm('service', 'create', '--name', 'busy', ...limited, 'busybox', 'sh', '-c', WORK);
  const stats = (...args: string[]) => cluster.lab.swarm('h2', ['stats', '--since', '10m', ...args]);
  const lineOf = async (measure: string) => {
    const usage = JSON.parse(await stats('--format', 'json', 'busy')) as GetUsageResponse;
    return usage.series[0]?.lines.find((line) => line.measure === measure);
  };
  await until('h2 has a minute of the service', async () => (await lineOf('cpu')) !== undefined, {
    everyMs: 5_000,
  });

  await cluster.swarm('service', 'rm', 'busy');
  await cluster.lab.kill('h1', 'swarmd');
  const [cpu, memory] = [await lineOf('cpu'), await lineOf('memory')];
  assert.ok(cpu && cpu.mean > 0 && cpu.limits.includes(0.09998), JSON.stringify(cpu));
  assert.ok(memory && memory.peak > 30 * MIB && memory.limits.includes(100 * MIB), JSON.stringify(memory));

  const [summary, charts] = [await stats(), await stats('h1')];
  t.diagnostic(`${summary}\n${charts}`);
  for (const name of ['h1', 'h2', 'busy']) assert.match(summary, new RegExp(`^${name} +·+[▁-█]`, 'm'));
  for (const title of ['CPU', 'Memory', 'Fullest disk']) assert.match(charts, new RegExp(`^${title}: .* limit `, 'm'));
});
