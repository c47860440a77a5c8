/** Simulates users, who create, change, scale and remove services, and work on volumes. Some versions are broken. */
import assert from 'node:assert/strict';
import type { ImageBehaviour } from '../../agent/testing/fake-engine.js';
import { VolumeApi } from '../../manager/control/volumes.js';
import { updated, withOperation } from '../../manager/volumes/operation.js';
import { STACK_LABEL } from '../../model/labels.js';
import { isJob } from '../../model/service/mode.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import type { UpdateServiceRequestInput } from '../../proto/gen/swarm/v1/UpdateServiceRequest.js';
import { codec } from '../../proto/messages.js';
import type { UpdateServiceRequest } from '../../proto/gen/swarm/v1/UpdateServiceRequest.js';
import type { Service, Volume } from '../../proto/types.js';
import { LOOSE } from './disks.js';
import type { Running, SimManager } from './manager.js';
import { ask, type Surroundings } from './surroundings.js';

const updates = codec<UpdateServiceRequestInput, UpdateServiceRequest>('UpdateServiceRequest');

/** Behaviour of each image. Those named `good` run forever. */
export const IMAGES: Record<string, ImageBehaviour> = {
  'good:1': {},
  'good:2': {},
  'good:3': {},
  'slow:1': { hasHealthcheck: true, healthyAfter: 3_000 },
  'stubborn:1': { ignoresStop: true },
  'crashes:1': { exitsAfter: { ms: 700, code: 1 } },
  'broken:1': { startError: 'exec: "app": executable file not found' },
  'work:1': { exitsAfter: { ms: 2_000, code: 0 } },
};
const SOUND = ['good:1', 'good:2', 'good:3', 'slow:1', 'stubborn:1'];
/** An image that no node has. */
const MISSING = 'missing:1';
const SECOND = 1e9;
const OFTEN = '* * * * *';
/** Does not run again before the end of the simulation. */
const SELDOM = '@yearly';
/** Services share these, so that jobs and later services meet the data of others. */
const PER_SLOT = 'part-{{.Task.Slot}}';
const VOLUMES = [
  { source: 'usual', on_loss: 'inherit' },
  { source: 'kept', on_loss: 'wait' },
  { source: PER_SLOT, on_loss: 'wait' },
  { source: LOOSE, on_loss: 'empty' },
] as const;

export class Workload {
  readonly #managers: readonly SimManager[];
  readonly #around: Surroundings;
  readonly #nodes: number;
  #count = 0;

  /** `nodes` is the number of nodes. */
  constructor(managers: readonly SimManager[], nodes: number, around: Surroundings) {
    this.#managers = managers;
    this.#nodes = nodes;
    this.#around = around;
  }

  /** Sends one request of a user to a manager, without waiting for the answer. */
  act(): void {
    const { dice } = this.#around;
    const up = this.#managers.flatMap(({ running }) => running ?? []);
    if (up.length === 0) return;
    const manager = dice.pick(up);
    const services = singleServices(manager);
    const volumes = [...manager.store.view.volumes.values()].filter(({ has_data }) => has_data);
    if (volumes.length > 0 && dice.chance(400)) return this.#workOn(manager, dice.pick(volumes));
    if (services.length === 0 || (services.length < 5 && dice.chance(300))) {
      const name = `s${++this.#count}`;
      const plain = this.#newSpec(name, services);
      const spec = dice.chance(400) ? this.#withVolume(plain) : plain;
      return ask(this.#around, `create ${name} ${inShort(spec)}`, () => manager.services.create({ spec }));
    }
    const service = dice.pick(services);
    const { name } = service.spec;
    if (dice.chance(80)) {
      return ask(this.#around, `remove ${name}`, () => manager.services.remove({ ref: service.id }));
    }
    if (dice.chance(100)) return this.#update(manager, service, { rollback: true }, `roll back ${name}`);
    const spec = this.#changed(service);
    this.#update(manager, service, { spec }, `update ${name} ${inShort(spec)}`);
  }
  /**
   * Repairs the services: continues paused updates, replaces versions that cannot work, and removes dependencies on
   * services that may never run.
   */
  repair(): void {
    const manager = this.#managers.find(({ leads }) => leads)?.running;
    if (!manager) return;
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
      if (isSound && isCalm && !isPaused && depends_on.length === spec.depends_on.length) continue;
      const container_spec = { ...spec.task_template.container_spec, image: isJob(spec) ? 'work:1' : 'good:1' };
      const task_template = { ...spec.task_template, container_spec };
      this.#update(manager, service, { spec: { ...spec, schedule, task_template, depends_on } }, `repair ${spec.name}`);
    }
  }

  #workOn({ store }: Running, { id, node_id: home, copies }: Volume): void {
    const { dice, clock } = this.#around;
    const others = [...store.view.nodes.values()].map((node) => node.id).filter((node) => node !== home);
    const hasFreeNode = others.some((node) => copies.every(({ node_id }) => node_id !== node));
    if (hasFreeNode && dice.chance(200)) {
      const api = new VolumeApi({ store, clock, callNode: () => assert.fail('a start without data asks no node') });
      return ask(this.#around, `give up ${id}`, () => api.use({ ref: id, node: '' }, new AbortController().signal));
    }
    const kind = others.length === 0 ? 'backup' : dice.pick(['move', 'move', 'backup', 'restore'] as const);
    const wish = { id: `o${++this.#count}`, kind, node_id: kind === 'backup' ? '' : dice.pick(others) };
    ask(this.#around, `${kind} ${id} ${wish.node_id}`, () =>
      store.update(({ volumes }) => {
        const volume = volumes.get(id);
        const isPossible = volume?.has_data && volume.node_id !== wish.node_id;
        return isPossible ? [updated(withOperation(volume, wish, clock.now()))] : [];
      }),
    );
  }

  #update(manager: Running, { id, version }: Service, change: UpdateServiceRequestInput, what: string): void {
    const request = updates.canonical({ ref: id, version: version.index, ...change });
    ask(this.#around, what, () => manager.services.update(request));
  }

  #newSpec(name: string, others: readonly Service[]): ServiceSpecInput {
    const { dice } = this.#around;
    const kind = dice.int(10);
    const hasHostPort = dice.chance(250);
    const replicasMost = hasHostPort ? this.#nodes : 5;
    const mode: ServiceSpecInput['mode'] =
      kind < 6
        ? { replicated: { replicas: dice.between(0, replicasMost) } }
        : kind < 8
          ? { global: {} }
          : kind < 9
            ? { replicated_job: { max_concurrent: dice.between(1, 3), total_completions: dice.between(1, 5) } }
            : { global_job: {} };
    const isOfJob = kind >= 8;
    return {
      name,
      mode,
      task_template: {
        container_spec: { image: isOfJob ? 'work:1' : dice.pick(SOUND), stop_grace_period: 2 * SECOND },
        restart_policy: { condition: isOfJob ? 'on_failure' : 'any', delay: dice.pick([0, 1, 5]) * SECOND },
      },
      ...(hasHostPort && {
        endpoint_spec: { ports: [{ target_port: 80, published_port: 8000 + this.#count, publish_mode: 'host' }] },
      }),
      ...(others.length > 0 && dice.chance(200) && { depends_on: [{ service: dice.pick(others).spec.name }] }),
      ...(isOfJob && dice.chance(500) && { schedule: OFTEN }),
      ...(kind < 6 && !hasHostPort && dice.chance(300) && { autoscale: { min: 1, max: 4, cpu_percent: 50 } }),
      ...(!isOfJob && {
        update_config: {
          parallelism: dice.between(0, 3),
          order: dice.pick(['start_first', 'stop_first']),
          failure_action: dice.pick(['pause', 'continue', 'rollback']),
          monitor: dice.pick([1, 5]) * SECOND,
          delay: dice.pick([0, 0, 2]) * SECOND,
        },
      }),
    };
  }
  /** Gives the service a volume that only one of its tasks uses at a time. */
  #withVolume(spec: ServiceSpecInput): ServiceSpecInput {
    const { dice } = this.#around;
    const volume = dice.pick(VOLUMES);
    const isOfJob = Boolean(spec.mode?.replicated_job ?? spec.mode?.global_job);
    const replicas = volume.source === PER_SLOT ? dice.between(1, 3) : 1;
    const mounts = [{ type: 'volume' as const, source: volume.source, target: '/data' }];
    return {
      ...spec,
      mode: isOfJob ? { replicated_job: { max_concurrent: 1, total_completions: 2 } } : { replicated: { replicas } },
      task_template: { ...spec.task_template, container_spec: { ...spec.task_template?.container_spec, mounts } },
      volumes: volume.on_loss === 'inherit' ? [] : [volume],
      endpoint_spec: null,
      autoscale: null,
    };
  }
  #changed({ spec }: Service): ServiceSpecInput {
    const { dice } = this.#around;
    const { task_template: template, mode } = spec;
    if (mode?.replicated && dice.chance(350)) {
      const hasOneUser = template.container_spec.mounts.some(({ source }) => source !== PER_SLOT);
      const most = hasOneUser ? 1 : (spec.endpoint_spec?.ports.length ?? 0) > 0 ? this.#nodes : 6;
      return { ...spec, mode: { replicated: { replicas: dice.between(0, most) } } };
    }
    if (dice.chance(150)) return { ...spec, labels: { [`l${String(dice.int(3))}`]: String(dice.int(3)) } };
    if (dice.chance(150) || isJob(spec))
      return { ...spec, task_template: { ...template, force_update: template.force_update + 1 } };
    const image = dice.chance(300) ? dice.pick(['crashes:1', 'broken:1', MISSING]) : dice.pick(SOUND);
    return { ...spec, task_template: { ...template, container_spec: { ...template.container_spec, image } } };
  }
}

/** Those of the stack belong to release-team.ts. */
const singleServices = ({ store }: Running): Service[] =>
  [...store.view.services.values()].filter(({ spec }) => !(STACK_LABEL in spec.labels));

const inShort = ({ mode, task_template }: ServiceSpecInput): string => {
  const { image, mounts = [] } = task_template?.container_spec ?? {};
  return [JSON.stringify(mode), image, ...mounts.map(({ source }) => source)].join(' ');
};
