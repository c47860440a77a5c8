/** An engine whose containers have volumes on the host's disk. */
import { hash } from 'node:crypto';
import type { ContainerConfig, CreatedContainer } from '../../../agent/engine/engine.js';
import { FakeEngine } from '../../../agent/testing/fake-engine.js';
import type { Cancel, Clock } from '../../../lib/clock.js';
import { getVolumeCreator } from '../../../model/access/volume-owners.js';
import { swarmError } from '../../../lib/errors.js';
import type { AnonymousMount } from '../../../proto/gen/swarm/v1/AnonymousMount.js';
import { POSTGRES_IMAGE } from '../postgres/files.js';
import { IMAGES } from '../users/specs.js';
import type { Disk } from './disk.js';
import { EventLoop } from './event-loop.js';
import { TASK_FILES } from './storage.js';

type EngineMount = NonNullable<NonNullable<ContainerConfig['HostConfig']>['Mounts']>[number];

interface Options {
  clock: Clock;
  disk: Disk;
  onStart: (volumes: readonly string[]) => void;
}

export const volumesOf = ({ config }: { config: ContainerConfig }): string[] =>
  (config.HostConfig?.Mounts ?? []).flatMap(({ Type, Source }) => (Type === 'volume' ? Source : []));

export interface ContainerMount {
  type: string;
  source: string;
  target: string;
  isReadOnly: boolean;
  /** The folder of the volume that is mounted, or "". */
  subpath: string;
  /** The engine creates a missing source. */
  creates: boolean;
  /** The `driver_opts` of a volume. */
  options: Readonly<Record<string, string>>;
}

/** Returns the mounts in both of the engine's notations. */
export function listMounts({ HostConfig: host }: ContainerConfig): ContainerMount[] {
  const mounts = (host?.Mounts ?? []).map(
    ({ Type, Source, Target, ReadOnly = false, BindOptions = {}, VolumeOptions }) => {
      const creates = Type !== 'bind' || 'CreateMountpoint' in BindOptions;
      const options = VolumeOptions?.DriverConfig?.Options ?? {};
      const subpath = VolumeOptions?.Subpath ?? '';
      return { type: Type, source: Source, target: Target, isReadOnly: ReadOnly, subpath, creates, options };
    },
  );
  const binds = (host?.Binds ?? []).map((bind) => {
    const [source = '', target = '', mode = ''] = bind.split(':');
    return {
      type: 'bind',
      source,
      target,
      isReadOnly: mode.split(',').includes('ro'),
      subpath: '',
      creates: true,
      options: {},
    };
  });
  return [...mounts, ...binds];
}

export class DiskEngine extends FakeEngine {
  /** What each container has got so far, also those that are removed. */
  readonly created: { config: ContainerConfig; driverVolumes: string[] }[] = [];
  /** Only its clients wait for it. Containers run on while it is suspended. */
  readonly loop: EventLoop;
  readonly #options: Options;
  /** By the ids of their containers. */
  readonly #anonymousVolumes = new Map<string, AnonymousMount[]>();
  #isUp = true;

  constructor(options: Options) {
    super({ clock: options.clock, images: { ...IMAGES, [POSTGRES_IMAGE]: {} } });
    this.#options = options;
    this.loop = new EventLoop(options.clock);
  }

  get isUp(): boolean {
    return this.#isUp;
  }
  get isHanging(): boolean {
    return this.loop.isSuspended;
  }
  /** Returns the containers that have the volume, in any state. */
  usersOf(name: string): FakeEngine['containers'] {
    return this.containers.filter((container) => volumesOf(container).includes(name));
  }
  listAnonymousVolumes(containerId: string): readonly AnonymousMount[] {
    return this.#anonymousVolumes.get(containerId) ?? [];
  }
  runsOn(name: string): boolean {
    return this.usersOf(name).some(({ state }) => state === 'running');
  }

  /** As SIGSTOP: its connections stay open, and it answers nothing until this is cancelled. */
  hang(): Cancel {
    return this.loop.suspend();
  }
  override connect(): void {
    this.#isUp = true;
    super.connect();
  }
  override disconnect(): void {
    this.#isUp = false;
    super.disconnect();
  }
  override async createContainer(request: ContainerConfig): Promise<CreatedContainer> {
    this.#prepareBinds(request);
    const [config, anonymous] = this.#nameAnonymousVolumes(request);
    const created = await super.createContainer(config);
    if (anonymous.length > 0) this.#anonymousVolumes.set(created.id, anonymous);
    const { disk } = this.#options;
    for (const { Source, VolumeOptions } of config.HostConfig?.Mounts ?? []) {
      if (!VolumeOptions?.DriverConfig || disk.volumes.has(Source)) continue;
      disk.driverVolumes.add(Source);
      if (VolumeOptions.DriverConfig.Options?.['type'] === 'tmpfs')
        disk.tmpfsCreators.set(Source, getVolumeCreator(VolumeOptions.Labels));
    }
    for (const { Type, Source, VolumeOptions } of config.HostConfig?.Mounts ?? [])
      if (Type === 'volume' && !disk.volumes.has(Source)) disk.mount(Source).labels = VolumeOptions?.Labels;
    const driverVolumes = volumesOf({ config }).filter((name) => disk.driverVolumes.has(name));
    this.created.push({ config: request, driverVolumes });
    return created;
  }
  override async startContainer(id: string): Promise<void> {
    const container = this.containers.find((each) => each.id === id);
    const hasRun = container?.state === 'running';
    await super.startContainer(id);
    if (container && !hasRun) this.#options.onStart(volumesOf(container));
  }
  override async removeContainer(id: string, { keepVolumes = false } = {}): Promise<void> {
    await super.removeContainer(id);
    for (const { name } of keepVolumes ? [] : this.listAnonymousVolumes(id))
      if (this.usersOf(name).length === 0) this.#options.disk.remove(name);
    this.#anonymousVolumes.delete(id);
  }

  #nameAnonymousVolumes(config: ContainerConfig): [ContainerConfig, AnonymousMount[]] {
    const anonymous: AnonymousMount[] = [];
    const implied = (this.images.get(config.Image)?.volumes ?? [])
      .filter((path) => !listMounts(config).some(({ target }) => target === path))
      .map((Target): EngineMount => ({ Type: 'volume', Source: '', Target }));
    const Mounts = [...(config.HostConfig?.Mounts ?? []), ...implied].map((mount) => {
      if (mount.Type !== 'volume' || mount.Source) return mount;
      const name = hash('sha256', `${this.facts.hostname} ${++this.#options.disk.anonymousCount}`);
      anonymous.push({ name, target: mount.Target });
      return { ...mount, Source: name };
    });
    return [anonymous.length > 0 ? { ...config, HostConfig: { ...config.HostConfig, Mounts } } : config, anonymous];
  }

  #prepareBinds(config: ContainerConfig): void {
    const { folders } = this.#options.disk;
    if (!folders) return;
    for (const { type, source, creates } of listMounts(config)) {
      if (type !== 'bind' || folders.exists(source) || source.startsWith(TASK_FILES)) continue;
      const detail = `invalid mount config for type "bind": bind source path does not exist: ${source}`;
      if (!creates) throw swarmError('ENGINE_REFUSED', { action: 'creating container failed', detail });
      folders.create(source);
    }
  }
}
