import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../lib/clock.js';
import { renderMetrics, createMetricPrinters } from '../../lib/metrics.js';
import { BACKUP_METRICS } from '../../manager/metrics/backups.js';
import { AlertWorld } from '../../manager/testing/alerts.js';
import { shop } from '../../manager/testing/deploys.js';
import { localCall } from '../../manager/testing/timeline.js';
import { makeService } from '../../proto/objects.js';
import { makeStackBackup } from '../../proto/stack-backup-objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { COPY_LABEL, STACK_LABEL } from '../labels.js';

async function worldWith(spec: ServiceSpec): Promise<AlertWorld> {
  const world = await AlertWorld.start();
  await world.write({ action: 'create', kind: 'service', object: makeService({ id: 's', spec }) });
  return world;
}
const healthIn = (world: AlertWorld) => world.api().getHealth({}, localCall());
const mode = { replicated: { replicas: 0 } };

test('a failed backup and a failed test of a stack are two alerts, and reach the metrics', async () => {
  const world = await worldWith(shop('db', 'db:1', { mode, stack_backup: { target: 'vault' } }));
  const object = makeStackBackup({ id: 'shop', status: { failure: 'full', test_failure: 'unhealthy' } });
  await world.write({ action: 'create', kind: 'stack_backup', object });
  await world.clock.advance(120_000);
  assert.deepEqual((await healthIn(world)).troubles.map(({ title }) => title).sort(), [
    'the backup of stack shop has failed',
    'the test of a restore of stack shop has failed',
  ]);
  assert.equal(world.notices.length, 2);
  assert.match(
    await renderMetrics(createMetricPrinters(BACKUP_METRICS, world.store.view)),
    /^swarm_backup_failed{volume="_stack.shop",target="vault"} 1$/m,
  );
});

test('data without a backup is a risk, and no problem', async () => {
  const task_template = { container_spec: { mounts: [{ type: 'bind' as const, source: '/srv/db', target: '/d' }] } };
  const { troubles, risks } = await healthIn(await worldWith(shop('db', 'db:1', { mode, task_template })));
  assert.deepEqual(troubles, []);
  assert.match(risks.join(), /data without a backup: \/srv\/db .*in stack shop/);
});

test('a service of a rehearsal raises no alert, unlike one of another copy', async () => {
  for (const [stack, count] of [
    ['shop-rehearsal', 0],
    ['staging', 1],
  ] as const) {
    const world = await worldWith({ ...shop('db', 'db:1'), labels: { [STACK_LABEL]: stack, [COPY_LABEL]: 'shop' } });
    await world.clock.advance(60_000);
    const object = makeService({
      ...world.store.view.services.get('s'),
      update_status: { state: 'paused', started_at: formatRfc3339(world.clock.now()) },
    });
    await world.write({ action: 'update', kind: 'service', object });
    await world.clock.advance(120_000);
    assert.equal(world.notices.length, count, stack);
  }
});
