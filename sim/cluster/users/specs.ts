/** Invents the services that users ask for, and their next versions. Some versions are broken. */
import type { ImageBehaviour } from '../../../agent/testing/fake-engine-containers.js';
import { millisToNanos, type Millis } from '../../../lib/clock.js';
import type { StoreView } from '../../../manager/store/types.js';
import { isJob } from '../../../model/service/mode.js';
import type { BackupPolicyInput } from '../../../proto/gen/swarm/v1/BackupPolicy.js';
import type { RouteInput } from '../../../proto/gen/swarm/v1/Route.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import type { Service, Task } from '../../../proto/types.js';
import { resolveSharing, type SharingService } from '../../../model/volume/binding.js';
import type { Dice } from '../../dice.js';

/** The only volume whose services choose `empty`. All others wait for their data. */
export const LOOSE = 'loose';
/** The only volume that all its services share, with any number of tasks. */
export const UPLOADS = 'uploads';
/** The only service whose tasks may have several copies of one volume, and that volume. Its user leaves `x-shared` unset, or turns it on and off. */
export const [DATABASE, DATA] = ['db', 'data'];
/** The volumes of a project's folders. One starts empty. The other has defaults, and binds no task until one writes. */
export const [DATA_FOLDER, SEEDED_FOLDER] = ['app_project.data', 'app_project.conf'];
/** The target of all backups. */
export const VAULT = 'vault';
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
export const SOUND = ['good:1', 'good:2', 'good:3', 'slow:1', 'stubborn:1'];
/** An image that no node has. */
export const MISSING = 'missing:1';
const SECOND = 1e9;
/** For how long a task may take to stop. */
export const GRACE: Millis = 2_000;
const OFTEN = '* * * * *';
/** Does not run again before the end of the simulation. */
export const SELDOM = '@yearly';
export const SITE = 'site';
/** Services share these, so that jobs and later services meet the data of others. */
export const PER_SLOT = 'part-{{.Task.Slot}}';
const VOLUMES = [
  { source: 'usual', on_loss: 'inherit' },
  { source: 'kept', on_loss: 'wait' },
  { source: PER_SLOT, on_loss: 'wait' },
  { source: LOOSE, on_loss: 'empty' },
  { source: UPLOADS, on_loss: 'wait', shared_by_tasks: true },
  { source: DATA_FOLDER, on_loss: 'wait' },
  { source: SEEDED_FOLDER, on_loss: 'inherit' },
] as const;
const PROJECT_MOUNTS = [
  { path: './data', volume: DATA_FOLDER, is_data: true },
  { path: './conf', volume: SEEDED_FOLDER },
];

export class Specs {
  readonly #dice: Dice;
  readonly #hasVolumes: boolean;
  #count = 0;

  constructor(dice: Dice, { hasVolumes }: { hasVolumes: boolean }) {
    this.#hasVolumes = hasVolumes;
    this.#dice = dice;
  }

  create(others: readonly Service[], view: StoreView): ServiceSpecInput {
    const plain = this.#withSecrets(this.#withNetworks(this.#plain(others, view), view), view);
    return this.#hasVolumes && this.#dice.chance(500) ? this.#withVolume(plain) : plain;
  }
  change({ spec }: Service, view: StoreView): ServiceSpecInput {
    const dice = this.#dice;
    const { task_template: template, mode } = spec;
    if (mode?.replicated && dice.chance(350)) {
      const hasOneUser = template.container_spec.mounts.some(({ source }) => !takesMany(source));
      const most = hasOneUser ? 1 : hasHostPort(spec) ? nodesIn(view) : 6;
      return { ...spec, mode: { replicated: { replicas: dice.between(0, most) } } };
    }
    if (dice.chance(200)) return this.#withSecrets(this.#withNetworks(spec, view), view);
    if (dice.chance(150)) return { ...spec, labels: { [`l${String(dice.int(3))}`]: String(dice.int(3)) } };
    if (dice.chance(150) || isJob(spec))
      return { ...spec, task_template: { ...template, force_update: template.force_update + 1 } };
    const image = dice.chance(300) ? dice.pick(['crashes:1', 'broken:1', MISSING]) : dice.pick(SOUND);
    return { ...spec, task_template: { ...template, container_spec: { ...template.container_spec, image } } };
  }

  #plain(others: readonly Service[], view: StoreView): ServiceSpecInput {
    const name = `s${++this.#count}`;
    const dice = this.#dice;
    const kind = dice.int(10);
    const isAtHost = dice.chance(200);
    const replicasMost = isAtHost ? nodesIn(view) : 5;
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
        container_spec: { image: isOfJob ? 'work:1' : dice.pick(SOUND), stop_grace_period: millisToNanos(GRACE) },
        restart_policy: { condition: isOfJob ? 'on_failure' : 'any', delay: dice.pick([0, 1, 5]) * SECOND },
      },
      ...(isAtHost && {
        endpoint_spec: { ports: [{ target_port: 80, published_port: 8000 + this.#count, publish_mode: 'host' }] },
      }),
      ...(others.length > 0 && dice.chance(200) && { depends_on: [{ service: dice.pick(others).spec.name }] }),
      ...(isOfJob && dice.chance(500) && { schedule: OFTEN }),
      ...(kind < 6 && !isAtHost && dice.chance(300) && { autoscale: { min: 1, max: 4, cpu_percent: 50 } }),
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
  /** A service that stays on its data. A user scales it, and works on its volume. */
  database(on_loss: 'wait' | 'restore'): ServiceSpecInput {
    const dice = this.#dice;
    const mounts = [{ type: 'volume' as const, source: DATA, target: '/data' }];
    return {
      name: DATABASE,
      mode: { replicated: { replicas: 1 } },
      task_template: {
        container_spec: { image: dice.pick(SOUND), stop_grace_period: millisToNanos(GRACE), mounts },
        restart_policy: { condition: 'any', delay: dice.pick([0, 1]) * SECOND },
      },
      volumes: [{ source: DATA, on_loss, separate_copies: dice.chance(600), backup: this.#backup() }],
    };
  }
  #backup(): BackupPolicyInput {
    return { target: VAULT, method: this.#dice.pick(['stop', 'live']) };
  }
  /** Gives the service a volume to which its tasks are bound. */
  #withVolume(spec: ServiceSpecInput): ServiceSpecInput {
    const dice = this.#dice;
    const volume = dice.pick(VOLUMES);
    const isOfJob = Boolean(spec.mode?.replicated_job ?? spec.mode?.global_job);
    const isShared = volume.source === UPLOADS;
    const replicas = takesMany(volume.source) ? dice.between(1, 3) : 1;
    const job = { max_concurrent: isShared ? replicas : 1, total_completions: 2 };
    const mounts = [{ type: 'volume' as const, source: volume.source, target: '/data' }];
    const project_mounts = PROJECT_MOUNTS.filter((mount) => mount.volume === volume.source);
    const container_spec = { ...spec.task_template?.container_spec, mounts, project_mounts };
    return {
      ...spec,
      mode: isOfJob ? { replicated_job: job } : { replicated: { replicas } },
      task_template: { ...spec.task_template, container_spec },
      volumes: volume.on_loss === 'inherit' ? [] : [{ ...volume, backup: this.#backup() }],
      ...(hasHostPort(spec) && { endpoint_spec: null }),
      ...(!isShared && { autoscale: null }),
    };
  }
  /** Chooses its networks again, whether it publishes a port through the mesh, and its route. */
  #withNetworks(spec: ServiceSpecInput, view: StoreView): ServiceSpecInput {
    const dice = this.#dice;
    // In an attachable network, the agent would look for files of the engine on the real disk.
    const overlays = [...view.networks.values()].filter(({ spec: { ingress, attachable } }) => !ingress && !attachable);
    const networks = this.#someOf(overlays).map(({ id }) => ({ target: id }));
    // Port 0 is the allocator's choice. Few others are used, so that services want the same one.
    const ports = dice.chance(400) ? [{ target_port: 80, published_port: dice.pick([0, 0, 81, 82]) }] : [];
    const mode = ports.length === 0 && dice.chance(200) ? 'dnsrr' : 'vip';
    const task_template = { ...spec.task_template, networks };
    const isOfJob = Boolean(spec.mode?.replicated_job ?? spec.mode?.global_job);
    const routes = !isOfJob && dice.chance(300) ? [this.#route()] : [];
    return { ...spec, task_template, routes, ...(!hasHostPort(spec) && { endpoint_spec: { mode, ports } }) };
  }
  /** Services want the same one here too. Without TLS, no key is made, which would take real time. */
  #route(): RouteInput {
    const dice = this.#dice;
    const path = dice.pick(['', '/a', '/b']);
    return {
      host: 'shop.example.com',
      path,
      strip_path: path === '/b',
      port: dice.pick([80, 80, 8080]),
      tls: 'none',
    };
  }
  #withSecrets(spec: ServiceSpecInput, view: StoreView): ServiceSpecInput {
    const secrets = this.#someOf([...view.secrets.values()]).map(({ id, spec: { name } }) => ({
      secret_id: id,
      secret_name: name,
      file: { name, uid: '0', gid: '0', mode: 0o444 },
    }));
    const container_spec = { ...spec.task_template?.container_spec, secrets };
    return { ...spec, task_template: { ...spec.task_template, container_spec } };
  }
  #someOf<T>(all: readonly T[]): T[] {
    return this.#dice.shuffled(all).slice(0, this.#dice.pick([0, 1, 1, 2]));
  }
}

const takesMany = (source: string): boolean => source === PER_SLOT || source === UPLOADS;

/** Whether the task waits for the node that has its data. With several replicas, the database has a copy on each. */
export const isPinned = ({ spec }: Task): boolean =>
  spec.container_spec.mounts.some(({ source }) => ![LOOSE, SEEDED_FOLDER, DATA].includes(source));

export const nodesIn = (view: StoreView): number => [...view.nodes.values()].length;
/** Such a service has room for one task on each node. */
export const hasHostPort = ({ endpoint_spec }: ServiceSpecInput): boolean =>
  endpoint_spec?.ports?.some(({ publish_mode }) => publish_mode === 'host') ?? false;

/** Whether it has several replicas that share their volume neither on request nor by default. */
export function hasOwnCopies(service: SharingService): boolean {
  const { mode, volumes } = resolveSharing(service);
  return (mode.replicated?.replicas ?? 1) > 1 && !volumes.some(({ shared_by_tasks }) => shared_by_tasks);
}

export const inShort = ({ mode, task_template }: ServiceSpecInput): string => {
  const { image, mounts = [] } = task_template?.container_spec ?? {};
  return [JSON.stringify(mode), image, ...mounts.map(({ source }) => source)].join(' ');
};
