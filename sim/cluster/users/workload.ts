/** Simulates users, who create, change, scale and remove services. */
import type { Manager } from '../../../manager/manager.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isJob } from '../../../model/service/mode.js';
import type {
  UpdateServiceRequest,
  UpdateServiceRequestInput,
} from '../../../proto/gen/swarm/v1/UpdateServiceRequest.js';
import { getCodec } from '../../../proto/messages.js';
import type { Service } from '../../../proto/types.js';
import type { Surroundings } from '../surroundings.js';
import { ask } from './ask.js';
import { DATABASE, hasHostPort, inShort, nodesIn, SELDOM, SITE, SOUND, type Specs } from './specs.js';

export const updates = getCodec<UpdateServiceRequestInput, UpdateServiceRequest>('UpdateServiceRequest');

export class Workload {
  readonly #around: Surroundings;
  readonly #specs: Specs;

  constructor(specs: Specs, around: Surroundings) {
    this.#around = around;
    this.#specs = specs;
  }

  /** Sends one request of a user to a manager, without waiting for the answer. */
  act(manager: Manager): void {
    const { dice } = this.#around;
    const { api, metricsSource } = manager;
    const { view } = metricsSource.store;
    const services = singleServices(manager);
    if (services.length === 0 || (services.length < 5 && dice.chance(300))) {
      const spec = this.#specs.create(services, view);
      return ask(this.#around, `create ${spec.name} ${inShort(spec)}`, (call) => api.createService({ spec }, call));
    }
    const service = dice.pick(services);
    const { name } = service.spec;
    if (dice.chance(80))
      return ask(this.#around, `remove ${name}`, (call) => api.removeService({ ref: service.id }, call));
    if (dice.chance(100)) return this.#update(manager, service, { rollback: true }, `roll back ${name}`);
    const spec = this.#specs.change(service, view);
    this.#update(manager, service, { spec }, `update ${name} ${inShort(spec)}`);
  }
  /**
   * Repairs the services: continues paused updates, replaces versions that cannot work, and removes dependencies on
   * services that may never run. Scales down those that needed a node that was removed.
   */
  repair(manager: Manager): void {
    const { view } = manager.metricsSource.store;
    // A job with a schedule may not run before the end of the simulation.
    const coming = singleServices(manager).filter(({ spec }) => spec.schedule === '');
    const names = new Set(coming.map(({ spec }) => spec.name));
    for (const service of singleServices(manager)) {
      const { spec } = service;
      const depends_on = spec.depends_on.filter((one) => names.has(one.service));
      const { image } = spec.task_template.container_spec;
      const isSound = SOUND.includes(image) || (isJob(spec) && image === 'work:1');
      const isPaused = ['paused', 'rollback_paused'].includes(service.update_status?.state ?? '');
      const schedule = spec.schedule === '' ? '' : SELDOM;
      const isCalm = schedule === spec.schedule;
      const fits = !hasHostPort(spec) || (spec.mode.replicated?.replicas ?? 0) <= nodesIn(view);
      if (isSound && isCalm && fits && !isPaused && depends_on.length === spec.depends_on.length) continue;
      const container_spec = { ...spec.task_template.container_spec, image: isJob(spec) ? 'work:1' : 'good:1' };
      const task_template = { ...spec.task_template, container_spec };
      const mode = fits ? spec.mode : { replicated: { replicas: nodesIn(view) } };
      const repaired = { ...spec, mode, schedule, task_template, depends_on };
      this.#update(manager, service, { spec: repaired }, `repair ${spec.name}`);
    }
  }

  #update({ api }: Manager, { id, version }: Service, change: UpdateServiceRequestInput, what: string): void {
    // No image of the workload converts data.
    const accepted = { values: ['EARLIER_IMAGE', 'UPGRADE_WITHOUT_BACKUP'] };
    const request = updates.canonical({ ref: id, version: version.index, accepted, ...change });
    ask(this.#around, what, (call) => api.updateService(request, call));
  }
}

/** Those of the stack belong to release-team.ts, the database to database.ts, and the site to site-owner.ts. */
const singleServices = ({ metricsSource }: Manager): Service[] =>
  [...metricsSource.store.view.services.values()].filter(
    ({ spec }) => !(STACK_LABEL in spec.labels) && ![DATABASE, SITE].includes(spec.name),
  );
