/** An engine whose containers have volumes on the host's disk. */
import type { ContainerConfig, Created } from '../../../agent/engine/engine.js';
import { FakeEngine } from '../../../agent/testing/fake-engine.js';
import type { Clock } from '../../../lib/clock.js';
import { POSTGRES_IMAGE } from '../postgres/files.js';
import { IMAGES } from '../users/specs.js';
import type { Disk } from './disk.js';

interface Options {
  clock: Clock;
  disk: Disk;
  onStart: (volumes: readonly string[]) => void;
}

export const volumesOf = ({ config }: { config: ContainerConfig }): string[] =>
  (config.HostConfig?.Mounts ?? []).flatMap(({ Type, Source }) => (Type === 'volume' ? Source : []));

export class DiskEngine extends FakeEngine {
  /** Names of the volumes that were created with options. */
  readonly driverVolumes = new Set<string>();
  /** What each container has got so far, also those that are removed. */
  readonly created: { config: ContainerConfig; driverVolumes: string[] }[] = [];
  readonly #options: Options;
  #isUp = true;

  constructor(options: Options) {
    super({ clock: options.clock, images: { ...IMAGES, [POSTGRES_IMAGE]: {} } });
    this.#options = options;
  }

  get isUp(): boolean {
    return this.#isUp;
  }
  /** Returns the containers that have the volume, in any state. */
  usersOf(name: string): FakeEngine['containers'] {
    return this.containers.filter((container) => volumesOf(container).includes(name));
  }
  runsOn(name: string): boolean {
    return this.usersOf(name).some(({ state }) => state === 'running');
  }

  override connect(): void {
    this.#isUp = true;
    super.connect();
  }
  override disconnect(): void {
    this.#isUp = false;
    super.disconnect();
  }
  override async createContainer(config: ContainerConfig): Promise<Created> {
    const created = await super.createContainer(config);
    for (const { Source, VolumeOptions } of config.HostConfig?.Mounts ?? [])
      if (VolumeOptions?.DriverConfig && !this.#options.disk.volumes.has(Source)) this.driverVolumes.add(Source);
    for (const name of volumesOf({ config })) this.#options.disk.mount(name);
    this.created.push({ config, driverVolumes: volumesOf({ config }).filter((name) => this.driverVolumes.has(name)) });
    return created;
  }
  override async startContainer(id: string): Promise<void> {
    const container = this.containers.find((each) => each.id === id);
    const hasRun = container?.state === 'running';
    await super.startContainer(id);
    if (container && !hasRun) this.#options.onStart(volumesOf(container));
  }
}
