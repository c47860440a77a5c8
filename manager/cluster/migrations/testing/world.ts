import { must } from '../../../../lib/assert.js';
import { swarmError } from '../../../../lib/errors.js';
import { silentLog } from '../../../../lib/log.js';
import { SimClock } from '../../../../lib/clock.js';
import { FEATURE_LEVEL } from '../../../../lib/version.js';
import { makeCluster, makeService, makeServiceRevision, makeTask } from '../../../../proto/objects.js';
import type { ServiceSpec, TaskSpec } from '../../../../proto/types.js';
import { MemoryStore } from '../../../store/memory-store.js';
import type { Store } from '../../../store/types.js';
import { planRewrites, type Migration } from '../migration.js';
import type { MigrationRunOptions } from '../run.js';

const withEnv = (spec: TaskSpec): TaskSpec => ({
  ...spec,
  container_spec: { ...spec.container_spec, env: ['FORM=new'] },
});
const withTemplate = (spec: ServiceSpec): ServiceSpec => ({ ...spec, task_template: withEnv(spec.task_template) });

export const EARLY: Migration = {
  name: 'early',
  plan: planRewrites({ task: (task) => ({ ...task, status: { ...task.status, message: 'new' } }) }),
};
export const LATE: Migration = {
  name: 'late',
  level: FEATURE_LEVEL,
  plan: planRewrites({
    service: (service) => ({ ...service, spec: withTemplate(service.spec) }),
    task: (task) => ({ ...task, spec: withEnv(task.spec) }),
    service_revision: (revision) => ({ ...revision, spec: withTemplate(revision.spec) }),
  }),
};

/** Stores a cluster with three jobs, each with a task and a revision. */
export async function storeJobs(store: Store, feature_level: number): Promise<void> {
  await store.update(() => [{ action: 'create', kind: 'cluster', object: makeCluster({ id: 'c', feature_level }) }]);
  for (const id of ['a', 'b', 'c']) {
    const object = makeService({ id, spec: { name: id, mode: { replicated_job: {} } } });
    await store.update(() => [{ action: 'create', kind: 'service', object }]);
    const { spec, spec_version } = must(store.view.services.get(id), id);
    const parts = { id, service_id: id, spec_version };
    await store.update(() => [
      { action: 'create', kind: 'task', object: makeTask({ ...parts, spec: spec.task_template }) },
      { action: 'create', kind: 'service_revision', object: makeServiceRevision({ ...parts, spec }) },
    ]);
  }
}

/** A store with those jobs, whose proposals can fail. */
export class MigrationWorld {
  readonly clock = new SimClock();
  readonly store = new MemoryStore({ clock: this.clock });
  /** The leader dies during the proposal with this number, counted from 1, before or after its commit. */
  death: { at: number; isCommitted: boolean } | undefined;
  proposals = 0;

  static async create(feature_level: number): Promise<MigrationWorld> {
    const world = new MigrationWorld();
    const { store } = world;
    store.attach({ propose: (data) => world.#propose(data) });
    await storeJobs(store, feature_level);
    await world.clock.advance(60_000);
    world.proposals = 0;
    return world;
  }
  get options(): MigrationRunOptions {
    return { migrations: [EARLY, LATE], store: this.store, clock: this.clock, log: silentLog, batchSize: 2 };
  }
  async #propose(data: Uint8Array): Promise<ReturnType<MemoryStore['apply']>> {
    await Promise.resolve();
    const apply = () => this.store.apply(this.store.view.index + 1, data);
    if (++this.proposals !== this.death?.at) return apply();
    if (this.death.isCommitted) apply();
    throw swarmError('RAFT_STOPPED', {});
  }
}
