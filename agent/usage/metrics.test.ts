import assert from 'node:assert/strict';
import test from 'node:test';
import { renderMetrics } from '../../lib/metrics.js';
import { STACK_LABEL } from '../../model/labels.js';
import { makeTask } from '../../proto/objects.js';
import { createUsagePrinters } from './metrics.js';

test('metrics of an agent: the older task has the series of a slot, and a canary has its own', async () => {
  const common = { service_name: 'shop_web', service_labels: { [STACK_LABEL]: 'shop' }, slot: 1 };
  const measured = (cpu: number, created_at: string, canary = false) => ({
    task: makeTask({ ...common, created_at, canary }),
    totals: { cpu },
    use: {},
  });
  const host = { use: { memory: 7 }, engine_disk: { used: 1, total: 4, fillers: [] }, state_disk: null };
  const tasks = [measured(2, '2030-01-02'), measured(50, '2030-01-01'), measured(3, '2030-01-03', true)];
  const text = await renderMetrics(createUsagePrinters({ host, tasks }));
  assert.deepEqual(text.match(/^swarm_.*/gm), [
    'swarm_host_memory_bytes 7',
    'swarm_host_disk_used_bytes{disk="engine"} 1',
    'swarm_host_disk_capacity_bytes{disk="engine"} 4',
    'swarm_task_cpu_seconds_total{service="shop_web",stack="shop",slot="1",canary="false"} 50',
    'swarm_task_cpu_seconds_total{service="shop_web",stack="shop",slot="1",canary="true"} 3',
  ]);
});
