import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { must } from '../../../lib/assert.js';
import { SimClock, sleep } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { LAST_LINES_LABEL } from '../../../model/labels.js';
import type { TimelineEntry } from '../../../model/timeline/types.js';
import { makeCluster, makeService, makeTask } from '../../../proto/objects.js';
import { storeWith } from '../../testing/store.js';
import type { TaskLogReader } from '../logs/task-lines.js';
import { LastLinesLoop } from './last-lines.js';

const OFF = { [LAST_LINES_LABEL]: 'Off' };

/** The node of the service "silent" never answers. */
async function world(t: TestContext, clusterLabels = {}) {
  const clock = new SimClock();
  const cluster = makeCluster({ id: 'c', spec: { labels: clusterLabels } });
  const services = Object.entries({ web: {}, silent: {}, private: OFF }).map(([name, labels]) =>
    makeService({ id: name, spec: { name, labels } }),
  );
  const store = await storeWith(clock, [
    { action: 'create', kind: 'cluster', object: cluster },
    ...services.map((object) => ({ action: 'create', kind: 'service', object }) as const),
  ]);
  const asked: string[] = [];
  const lines: TaskLogReader = {
    async *read({ id, service_id }, _, signal) {
      asked.push(id);
      if (service_id === 'silent') await sleep(clock, 1e9, signal);
      const data = (i: number): Buffer => Buffer.from(String(i).padEnd(127, '.'));
      yield Array.from({ length: 50 }, (_, i) => ({ stream: 'stdout', timestamp: '', data: data(i) }));
    },
  };
  const notes: TimelineEntry[] = [];
  store.watch((commit) => void notes.push(...(commit.notes ?? [])));
  const onFatal = (error: unknown): void => assert.ifError(error);
  const loop = new LastLinesLoop({
    store,
    clock,
    logReader: lines,
    random: new SeededRandom(1),
    log: silentLog,
    onFatal,
  });
  loop.start();
  t.after(() => loop.stop());
  const fail = async (id: string, service: string): Promise<void> => {
    const object = makeTask({ id, service_id: service, service_name: service, slot: 1 });
    await store.update(() => [{ action: 'create', kind: 'task', object }]);
    const status = { state: 'failed', container_status: { container_id: id } } as const;
    const failed = makeTask({ ...must(store.view.tasks.get(id), id), status });
    await store.update(() => [{ action: 'update', kind: 'task', object: failed }]);
    await clock.advance(0);
  };
  return { clock, asked, notes, fail };
}

test('last lines: the last 4 KiB are kept, once for a service in ten minutes', async (t) => {
  const { clock, asked, notes, fail } = await world(t);
  await fail('first', 'web');
  await clock.advance(limits.last_lines_every_ms - 1);
  await fail('second', 'web');
  await clock.advance(1);
  await fail('third', 'web');
  assert.deepEqual(asked, ['first', 'third']);
  const { service, log_lines } = must(notes[0], 'a note');
  assert.deepEqual([service, log_lines.length, log_lines.at(-1)?.slice(0, 3)], ['web', 32, '49.']);
});

test('last lines: a silent node is given up', async (t) => {
  const { clock, notes, fail } = await world(t);
  await fail('a', 'silent');
  await fail('b', 'web');
  await clock.advance(limits.last_lines_within_ms);
  assert.deepEqual(
    notes.map(({ service }) => service),
    ['web'],
  );
});

test('last lines: a service or the swarm can turn them off', async (t) => {
  const [one, all] = [await world(t), await world(t, OFF)];
  await one.fail('a', 'private');
  await all.fail('a', 'web');
  assert.deepEqual([one.asked, all.asked], [[], []]);
});
