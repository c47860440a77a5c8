import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { formatRfc3339, SimClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import type { AutoscaleInput } from '../../../proto/gen/swarm/v1/Autoscale.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeService, makeServiceSpec, makeTask } from '../../../proto/objects.js';
import type { Service } from '../../../proto/types.js';
import { storeWith } from '../../testing/store.js';
import { ServiceApi } from '../requests/services.js';
import { Autoscaler } from './autoscaler.js';

const MINUTE = 60_000;

/** Creates a service whose tasks share `load`, in processors. When it is scaled, its tasks start at once. */
async function setUp(replicas: number, autoscale: AutoscaleInput, nano_cpus = 0) {
  const clock = new SimClock();
  const spec = {
    mode: { replicated: { replicas } },
    autoscale,
    task_template: { container_spec: { image: 'web' }, resources: { limits: { nano_cpus } } },
  };
  const object = makeService({ id: 's', spec: { name: 'web', ...spec }, previous_spec: { name: 'web', ...spec } });
  const store = await storeWith(clock, [{ action: 'create', kind: 'service', object }]);
  const service = (): Service => must(store.view.services.get('s'), 'the service');
  const count = (): number => service().spec.mode.replicated?.replicas ?? 0;
  const world = { load: 0, isSilent: false, looks: 0 };
  const follow = async (): Promise<void> => {
    await store.update((view) => {
      const tasks = [...view.tasks.values()];
      const status = { state: 'running' } as const;
      const common = {
        service_id: 's',
        status,
        desired_state: 'running',
        running_since: formatRfc3339(clock.now()),
        spec: { resources: { limits: { nano_cpus } } },
      } as const;
      const added = Array.from({ length: Math.max(0, count() - tasks.length) }, (_, i) =>
        makeTask({ ...common, id: `t${tasks.length + i}`, slot: tasks.length + i + 1 }),
      );
      return [
        ...added.map((task) => ({ action: 'create', kind: 'task', object: task }) as const),
        ...tasks.slice(count()).map((task) => ({ action: 'remove', kind: 'task', object: task }) as const),
      ];
    });
  };
  await follow();
  const findCpuUsage = (): number | undefined => {
    world.looks++;
    return world.isSilent ? undefined : world.load / store.view.tasks.size;
  };
  const onFatal = (error: unknown): void => {
    throw error;
  };
  const loop = () =>
    new Autoscaler({ store, clock, random: new SeededRandom(1), log: silentLog, onFatal, findCpuUsage });
  const scaler = loop();
  scaler.start();
  const run = async (minutes: number): Promise<void> => {
    for (let step = 0; step < 12 * minutes; step++) {
      await clock.advance(MINUTE / 12);
      await follow();
    }
  };
  const put = (change: Partial<Service>) =>
    store.update(() => [{ action: 'update', kind: 'service', object: { ...service(), ...change } }]);
  return { clock, store, service, count, world, run, put, scaler, loop };
}

test('autoscaler: a service grows with its load, and shrinks after the load has ended', async () => {
  const { service, count, world, run, scaler } = await setUp(2, { min: 2, max: 8, cpu_percent: 50 });
  world.load = 3;
  await run(2);
  assert.equal(count(), 6);
  const { autoscale_status: status, previous_spec } = service();
  assert.deepEqual([status?.to, previous_spec?.mode.replicated?.replicas], [6, 6], 'a rollback keeps the number');
  assert.ok(status?.cpu_percent);
  world.load = 1.5;
  await run(4);
  assert.equal(count(), 6, 'the load may come back');
  await run(3);
  assert.equal(count(), 3);
  world.load = 0;
  await run(6);
  assert.deepEqual(
    [count(), service().autoscale_status?.cpu_percent],
    [2, 1],
    '0 would mean that somebody moved the bounds',
  );
  await scaler.stop();
});

test('autoscaler: a change that is based on the version before scaling is accepted, and keeps the new number', async () => {
  const { store, clock, service, count, world, run, scaler } = await setUp(2, { min: 2, max: 8, cpu_percent: 50 });
  const services = new ServiceApi({ store, clock, random: new SeededRandom(2) });
  const change = ({ version, spec }: Service, more: ServiceSpecInput): Promise<Service> =>
    services.update({
      ref: 's',
      version: version.index,
      spec: makeServiceSpec({ ...spec, ...more }),
      rollback: false,
      registry_auth_from: 'spec',
      note_reapplied: true,
    });
  const scaledTo = (replicas: number): ServiceSpecInput => ({ mode: { replicated: { replicas } } });
  const first = services.get('s');
  world.load = 1.5;
  await run(2);
  const second = services.get('s');
  assert.deepEqual([count(), second.versions_before_scaling], [3, []], 'users have no use for the versions');
  world.load = 3;
  await run(2);
  assert.equal(count(), 6);
  await assert.rejects(change(second, scaledTo(4)), { code: 'OUT_OF_DATE' }, 'the user has seen 3 replicas, not 6');
  await change(second, { labels: { mine: '' } });
  assert.deepEqual([count(), service().spec.labels], [6, { mine: '' }]);
  for (const old of [first, second])
    await assert.rejects(change(old, { labels: {} }), { code: 'OUT_OF_DATE' }, 'the label would be lost');
  await change(services.get('s'), scaledTo(7));
  assert.equal(count(), 7);
  await scaler.stop();
});

test('autoscaler: with a CPU limit, the percentage refers to that', async () => {
  const { count, world, run, scaler } = await setUp(2, { min: 1, max: 9, cpu_percent: 80 }, 0.25e9);
  world.load = 1;
  await run(2);
  assert.equal(count(), 5);
  await scaler.stop();
});

test('autoscaler: the bounds apply at once, and a service that a user has stopped stays stopped', async () => {
  const { clock, service, count, world, put, scaler } = await setUp(1, { min: 3, max: 5, cpu_percent: 50 });
  await clock.advance(0);
  assert.deepEqual([count(), service().autoscale_status?.cpu_percent], [3, 0]);
  const scaleTo = async (replicas: number): Promise<void> => {
    await put({ spec: { ...service().spec, mode: { replicated: { replicas } } } });
    await clock.advance(0);
  };
  await scaleTo(9);
  assert.equal(count(), 5);
  await scaleTo(0);
  const { looks } = world;
  await clock.advance(10 * MINUTE);
  assert.deepEqual([count(), world.looks], [0, looks]);
  await scaler.stop();
});

test('autoscaler: a new leader removes no task before it has measured for five minutes', async () => {
  const { count, world, run, scaler, loop } = await setUp(4, { min: 1, max: 8, cpu_percent: 50 });
  world.load = 2;
  await run(6);
  await scaler.stop();
  world.load = 0.5;
  const next = loop();
  next.start();
  await run(4);
  assert.equal(count(), 4);
  await run(3);
  assert.equal(count(), 1);
  await next.stop();
});

test('autoscaler: users see that no node reports the tasks’ usage, until one does', async () => {
  const { service, count, world, run, scaler } = await setUp(2, { min: 1, max: 8, cpu_percent: 50 });
  const problem = () => service().autoscale_status?.problem ?? '';
  world.isSilent = true;
  world.load = 3;
  await run(1);
  assert.equal(problem(), '', 'a node may be restarted');
  await run(3);
  assert.match(problem(), /no node reports the CPU usage of the tasks/);
  assert.equal(count(), 2);
  world.isSilent = false;
  await run(2);
  assert.equal(problem(), '');
  assert.ok(count() > 2);
  await scaler.stop();
});

test('autoscaler: a stopped service keeps its number of replicas, and is not measured', async () => {
  const { count, world, run, put, scaler } = await setUp(6, { min: 2, max: 8, cpu_percent: 50 });
  await put({ stopped: true });
  const { looks } = world;
  await run(10);
  assert.deepEqual([count(), world.looks], [6, looks]);
  await put({ stopped: false });
  await run(10);
  assert.equal(count(), 2);
  await scaler.stop();
});
