/**
 * From the start of the scheduler until a watcher has got every assignment, with a node for each 100 tasks. As in
 * swarmkit's benchScheduler, every third node has a plugin, and the time includes the store, but not raft.
 */
import assert from 'node:assert/strict';
import { must } from '../../lib/assert.js';
import { silentLog } from '../../lib/log.js';
import { SeededRandom } from '../../lib/random.js';
import { Scheduler } from '../../manager/services/scheduler/scheduler.js';
import type { MemoryStore } from '../../manager/store/memory-store.js';
import { makeNode, makeService, makeTask } from '../../proto/objects.js';
import { times, type Case, type Trial } from './case.js';
import { clock, create, storeOf } from './cluster.js';

const PLUGIN = { type: 'Volume', name: 'network' };
const MOUNT = { type: 'volume', target: '/data', volume_options: { driver_config: { name: PLUGIN.name } } } as const;
const PENDING = makeTask({ desired_state: 'running', status: { state: 'pending' } });

function scheduling(tasks: number, { services = 1, needsPlugin = false } = {}): Trial {
  const task_template = { container_spec: { mounts: needsPlugin ? [MOUNT] : [] } };
  const service = times(services, (i) =>
    makeService({ id: `service${i}`, spec: { name: `service${i}`, task_template } }),
  );
  const node = times(tasks / 100, (i) => {
    const description = { hostname: `name${i}`, engine: { plugins: i % 3 === 0 ? [PLUGIN] : [] } };
    return makeNode({ id: `node${i}`, status: { state: 'ready' }, description });
  });
  const suitable = node.filter(({ description }) => !needsPlugin || description?.engine?.plugins.length);
  let store: MemoryStore;
  const pending = (i: number): object => {
    const { id, spec, spec_version } = must(store.view.services.get(`service${i % services}`), 'the service');
    return { ...PENDING, id: `task${i}`, slot: i + 1, service_id: id, spec: spec.task_template, spec_version };
  };
  return {
    prepare: async () => {
      store = await storeOf({ node, service });
      await create(store, 'task', times(tasks, pending));
    },
    run: () => assignAll(store, tasks),
    check: () => {
      const loads = suitable.map(({ id }) => [...store.view.tasks.byNode(id)].length);
      assert.equal(
        loads.reduce((sum, load) => sum + load),
        tasks,
      );
      assert.ok(Math.max(...loads) - Math.min(...loads) <= 1, 'the tasks are not spread evenly');
    },
  };
}

async function assignAll(store: MemoryStore, tasks: number): Promise<void> {
  const scheduler = new Scheduler({
    store,
    clock,
    random: new SeededRandom(1),
    log: silentLog,
    onFatal: assert.ifError,
  });
  let missing = tasks;
  await new Promise<void>((resolve) => {
    store.watch(({ events }) => {
      for (const { kind, object } of events) if (kind === 'task' && object.status.state === 'assigned') missing--;
      if (missing === 0) resolve();
    });
    scheduler.start();
  });
  await scheduler.stop();
}

export const schedulerCases: Case[] = [
  { name: 'scheduler: n replicas', size: 1000, job: 'linear', setUp: (size) => scheduling(size) },
  {
    name: 'scheduler: n services that need a plugin',
    size: 500,
    job: 'linear',
    setUp: (size) => scheduling(size, { services: size, needsPlugin: true }),
  },
];
