/** For tests of histories: one service `web` that users change through the API, with the orchestrator and the recorder. */
import type { TestContext } from 'node:test';
import { silentLog } from '../../lib/log.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import type { UpdateServiceRequest } from '../../proto/gen/swarm/v1/UpdateServiceRequest.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { Service, ServiceRevision, ServiceSpec } from '../../proto/types.js';
import { findTasksToReap, toSlotRef } from '../services/orchestrator/reap.js';
import { ServiceApi } from '../services/requests/services.js';
import { RevisionRecorder } from '../services/revisions/recorder.js';
import { World } from './orchestrator.js';

export const image = (name: string, registry_auth = '') => ({
  task_template: { container_spec: { image: name, pull_options: registry_auth === '' ? null : { registry_auth } } },
});
export const replicas = (count: number) => ({ mode: { replicated: { replicas: count } } });
export const imageOf = (spec: ServiceSpec | null): string | undefined => spec?.task_template.container_spec.image;

/** Tasks fail at their start if the name of their image begins with "bad". */
export class HistoryWorld extends World {
  readonly loopOptions = {
    store: this.store,
    clock: this.clock,
    random: this.random,
    log: silentLog,
    onFatal: (error: unknown): never => {
      throw error;
    },
  };
  readonly api = new ServiceApi(this.loopOptions);
  readonly recorder = new RevisionRecorder(this.loopOptions);

  /** Creates the service, and lets it run. */
  static async with(t: TestContext, spec: ServiceSpecInput): Promise<HistoryWorld> {
    const w = new HistoryWorld();
    w.fails = (task) => task.spec.container_spec.image.startsWith('bad');
    await w.createCluster();
    await w.addNode('n1');
    w.recorder.start();
    t.after(() => w.recorder.stop());
    await w.api.create({ spec: { name: 'web', ...image('v1'), ...spec } }, 'ann');
    await w.run();
    return w;
  }

  /** As it is stored, with its login. */
  get web(): Service {
    return this.service(this.api.get('web').id);
  }
  get history(): ServiceRevision[] {
    return this.store.view.serviceRevisions.byService(this.web.id);
  }
  /** Such as "v1 well". */
  get outcomes(): string[] {
    return this.history.map(({ spec, outcome }) => `${imageOf(spec)} ${outcome}`);
  }
  get running(): string[] {
    const tasks = this.wanted(this.web.id).filter(({ status }) => status.state === 'running');
    return tasks.map(({ spec }) => spec.container_spec.image);
  }

  change(spec: ServiceSpecInput): Promise<Service> {
    return this.#update({ spec: makeServiceSpec({ ...this.web.spec, ...spec }) });
  }
  undo(to_revision?: number): Promise<Service> {
    return this.#update({ rollback: true, ...(to_revision && { to_revision }) });
  }
  #update(request: Partial<UpdateServiceRequest>): Promise<Service> {
    const usual = { spec: null, rollback: false, registry_auth_from: 'spec', note_reapplied: false } as const;
    return this.api.update({ ref: 'web', version: this.web.version.index, ...usual, ...request }, 'bob');
  }
  /** Makes each change, and lets the service run after it. */
  async live(...changes: ServiceSpecInput[]): Promise<void> {
    for (const change of changes) {
      await this.change(change);
      await this.run();
    }
  }

  /** Lets time pass, also while tasks fail again and again. The reaper deletes what it would. */
  async run(seconds = 20): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      while ((await this.decide()).changed || (await this.work()));
      const { view } = this.store;
      const dead = new Set([...view.tasks.values()].flatMap((task) => findTasksToReap(view, toSlotRef(task))));
      for (const object of dead) await this.write({ action: 'remove', kind: 'task', object });
      await this.clock.advance(1_000);
    }
  }
  async forgetEndedTasks(): Promise<void> {
    const wanted = this.wanted(this.web.id);
    for (const object of this.tasks(this.web.id))
      if (!wanted.includes(object)) await this.write({ action: 'remove', kind: 'task', object });
  }
}
