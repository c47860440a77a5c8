import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '../../../lib/assert.js';
import { SimClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { RaftNode } from '../../../raft/node.js';
import { MemoryStorage } from '../../../raft/storage-memory.js';
import { MemoryNetwork } from '../../../raft/transport-memory.js';
import { MemoryStore } from '../../store/memory-store.js';
import { createRetryingProposer } from '../../store/proposer.js';
import type { StoreView } from '../../store/types.js';
import { Migrator } from './migrator.js';
import { EARLY, LATE, storeJobs } from './testing/world.js';

const IDS = ['a', 'b', 'c'];
/** Two for each of the four tables that the migrations visit, and one for the number. */
const BATCHES = 9;

const describeState = ({ services, tasks, serviceRevisions }: StoreView) => ({
  forms: [
    ...[...services.values(), ...serviceRevisions.values()].map(({ spec }) => spec.task_template),
    ...[...tasks.values()].map(({ spec }) => spec),
  ].flatMap(({ container_spec }) => container_spec.env),
  specVersions: [...services.values()].map(({ spec_version }) => spec_version.index),
});

for (let batch = 1; batch <= BATCHES; batch++) {
  test(`migrations: the leader of three managers is lost at batch ${batch}, and the next one finishes`, async (t) => {
    const [clock, network] = [new SimClock(), new MemoryNetwork()];
    const common = { clock, log: silentLog, onFatal: assert.ifError };
    const managers = await Promise.all(
      IDS.map(async (id, seed) => {
        const store = new MemoryStore({ clock });
        const parts = { storage: new MemoryStorage(), stateMachine: store, transport: network.transport(id) };
        const group = await RaftNode.open({ ...common, ...parts, id, random: new SeededRandom(seed), bootstrap: IDS });
        store.attach(createRetryingProposer(group, clock));
        const migrator = new Migrator({ ...common, store, group, migrations: [EARLY, LATE], batchSize: 2 });
        t.after(() => (migrator.stop(), group.close()));
        return { id, store, group, migrator };
      }),
    );
    await clock.advance(3_000);
    const leader = must(
      managers.find(({ group }) => group.status().role === 'leader'),
      'a leader',
    );
    await Promise.all([storeJobs(leader.store, FEATURE_LEVEL), clock.advance(1_000)]);
    const { specVersions } = describeState(leader.store.view);

    let commits = 0;
    leader.store.watch(() => ++commits === batch && network.partition(leader.id));
    const starts: object[] = [];
    for (const { id, store, migrator } of managers)
      migrator.start((isLeading) => isLeading && id !== leader.id && starts.push(describeState(store.view)));
    await clock.advance(15_000);

    const migrated = { forms: Array.from({ length: 9 }, () => 'FORM=new'), specVersions };
    assert.deepEqual(starts, [migrated], 'what the loops of the next leader find');
    network.heal(leader.id);
    await clock.advance(15_000);
    for (const { store } of managers)
      assert.deepEqual([describeState(store.view), store.view.cluster()?.migrations], [migrated, 2]);
  });
}
