/** Whole managers on states that need migrations. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '../lib/assert.js';
import { parseTime, SimClock, SystemClock } from '../lib/clock.js';
import { swarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import { silentLog } from '../lib/log.js';
import { SeededRandom } from '../lib/random.js';
import { FEATURE_LEVEL } from '../lib/version.js';
import { isUpToDate } from '../model/task/up-to-date.js';
import type { GetRequest } from '../proto/gen/swarm/v1/GetRequest.js';
import { makeNode } from '../proto/objects.js';
import type { Cluster } from '../proto/types.js';
import { MIGRATIONS } from './cluster/migrations/list.js';
import { runMigrations } from './cluster/migrations/run.js';
import { createManagerBackup, openBackup } from './cluster/recovery/backup.js';
import { createCoreLoops } from './core-loops.js';
import { commitBatches } from './loops/commit-batches.js';
import type { Store, StoreView } from './store/types.js';
import { listFixtures } from './testing/fixtures.js';
import { startCluster } from './testing/managers.js';
import { whole } from './testing/roles.js';
import { localStore, storeWith } from './testing/store.js';
import { localCall } from './testing/timeline.js';
import { NO_TRAFFIC } from './testing/unused-dependencies.js';

const callNode = (): Promise<never> => Promise.reject(swarmError('RAFT_STOPPED', {}));

const updateCluster = (store: Store, change: Partial<Cluster>): Promise<void> =>
  store.update((view) => [{ action: 'update', kind: 'cluster', object: { ...must(view.cluster(), 'it'), ...change } }]);

const describeWork = (view: StoreView) => ({
  services: [...view.services.values()].map(({ id, spec, spec_version, job_status }) => ({
    id,
    spec,
    spec_version,
    job_status,
  })),
  tasks: [...view.tasks.values()]
    .filter(({ desired_state }) => desired_state === 'running')
    .map((task) => {
      const service = view.services.get(task.service_id);
      return [task.id, service && isUpToDate(task, service, view.nodes)];
    }),
});

for (const { commit, written_at, backup } of listFixtures()) {
  test(`migrations: the state of ${commit} takes them all, and the loops then replace no task`, async (t) => {
    const clock = new SimClock(parseTime(written_at));
    const opened = await openBackup(Buffer.from(backup, 'base64'), { path: commit, clock });
    const store = localStore(clock);
    await store.restore(opened.store.view.index, [...opened.store.snapshot()]);
    const before = describeWork(store.view);
    const options = { store, clock, log: silentLog, migrations: MIGRATIONS };
    await runMigrations(options);
    await updateCluster(store, { feature_level: FEATURE_LEVEL });
    await runMigrations(options);
    assert.equal(store.view.cluster()?.migrations, MIGRATIONS.length);

    const loops = createCoreLoops({
      ...options,
      ...NO_TRAFFIC,
      callNode,
      random: new SeededRandom(1),
      onFatal: assert.ifError,
    });
    t.after(() => Promise.all(loops.map((loop) => loop.stop())));
    for (const loop of loops) loop.start();
    await clock.advance(5_000);
    assert.deepEqual(describeWork(store.view), before);
  });
}

test('migrations: the first request after a start on an earlier state sees only the new form', async (t) => {
  const host = must((await startCluster(t, ['a']))[0], 'a host');
  const store = host.manager.metricsSource.store as Store;
  // Several batches, so that a request that did not wait would come before the last.
  const ids = Array.from({ length: 3 * limits.transaction_changes_max }, (_, index) => `w${index}`);
  const status = { state: 'down', message: 'in another swarm: its host' } as const;
  await commitBatches(store, ids, (_, batch) =>
    batch.map((id) => ({ action: 'create', kind: 'node', object: makeNode({ id, status }) })),
  );
  await updateCluster(store, { migrations: 0, feature_level: FEATURE_LEVEL - 1 });
  await host.stop();

  await host.start();
  const node = await host.manager.api.getNode(
    whole<GetRequest>('getNode', { ref: must(ids.at(-1), 'a node') }),
    localCall(),
  );
  assert.equal(node.status.reason_code, 'in_another_swarm');
});

test('migrations: a backup that has had more of them than this version knows is refused', async (t) => {
  const host = must((await startCluster(t, ['a']))[0], 'a host');
  const clock = new SystemClock();
  const object = { ...must(host.manager.metricsSource.store.view.cluster(), 'it'), migrations: MIGRATIONS.length + 1 };
  const store = await storeWith(clock, [{ action: 'create', kind: 'cluster', object }]);
  const file = Buffer.concat([...(await createManagerBackup(store, 'a', clock))]);
  await assert.rejects(openBackup(file, { path: 'later', clock }), { code: 'STATE_MIGRATED_FURTHER' });
});
