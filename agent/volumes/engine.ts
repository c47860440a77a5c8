/**
 * The Docker API requests that the agent needs to copy, move and restore volumes. If swarmd cannot access a volume's
 * folder, the volume is read and filled through a "placeholder": a container that mounts the volume and never starts.
 */
import { setMaxListeners } from 'node:events';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { finished } from 'node:stream/promises';
import { EngineClient, EngineFailure } from '../../engine/client.js';
import { hasCode, swarmError, type SwarmError } from '../../lib/errors.js';
import type { ListedContainer } from '../../engine/own-containers.js';
import { createPlaceholder, type PlaceholderConfig } from '../../engine/placeholders.js';
import { formatFilters } from '../../engine/http/query.js';
import type { EngineVolume } from '../../engine/archives/volume-folder.js';
import type { OpenedArchive } from '../../engine/archives/volume-root.js';

/** Path of the volume in its placeholder. */
export const PLACEHOLDER_MOUNT_PATH = 'volume';
const EMPTY_TAR = Buffer.alloc(1024);

/**
 * The part of the engine client that volume copies need. `guard` rejects requests while none may be sent to the engine,
 * as when it was stopped on purpose.
 */
export type VolumeClient = Pick<EngineClient, 'addr' | 'guard' | 'fetch' | 'find'> & {
  open: (...args: Parameters<EngineClient['open']>) => Promise<Readable & { statusCode?: number | undefined }>;
};

export interface VolumeUserContainer extends ListedContainer {
  Id: string;
}

/**
 * All methods can throw ENGINE_UNREACHABLE and ENGINE_REFUSED. Removing something that does not exist is not an error.
 */
export class VolumeEngine {
  readonly client: VolumeClient;
  /** Returns the paths of the engine's host that are shared writable with a stack. */
  readonly listSharedFolders: () => readonly string[];
  readonly #closing = new AbortController();
  /**
   * Options for a request without a timeout. Reading, filling or removing a volume may take any amount of time. Also,
   * once a copy has removed a volume's old data, it must not give up just because the engine is slow.
   */
  readonly #noTimeout = { signal: this.#closing.signal };

  constructor(client: VolumeClient, listSharedFolders: () => readonly string[] = () => []) {
    this.client = client;
    this.listSharedFolders = listSharedFolders;
    setMaxListeners(0, this.#closing.signal); // one listener for each running request
  }
  /** Aborts the running requests. From now on, the engine counts as unreachable. */
  close(): void {
    this.#closing.abort(swarmError('ENGINE_UNREACHABLE', { addr: this.client.addr, detail: 'this node stops' }));
  }

  /** Returns undefined if there is no such volume. */
  async findVolume(name: string): Promise<EngineVolume | undefined> {
    return (await this.#request('GET', buildVolumePath(name))) as EngineVolume | undefined;
  }
  /** Lists only the volumes of the local driver, since the engine would wait for its plugins otherwise. */
  async listLocalVolumes(filter: { label?: string } = {}): Promise<EngineVolume[]> {
    const response = await this.#request('GET', `/volumes?filters=${encodeFilters({ driver: 'local', ...filter })}`);
    return (response as { Volumes: EngineVolume[] | null }).Volumes ?? [];
  }
  /** Creates the volume, or returns the existing volume with this name. */
  async create(options: {
    Name: string;
    Labels?: Record<string, string>;
    Driver?: string;
    DriverOpts?: Record<string, string>;
  }): Promise<EngineVolume> {
    return (await this.#request('POST', '/volumes/create', options)) as EngineVolume;
  }
  async remove(name: string): Promise<void> {
    await this.#request('DELETE', buildVolumePath(name));
  }
  /** Removes the volume unless a container uses it. */
  async removeUnused(name: string): Promise<void> {
    await this.client.fetch('DELETE', buildVolumePath(name));
  }

  /** Returns the running containers that match the filter. With `all`, includes stopped containers. */
  async listContainers(filter: Record<string, string>, all = false): Promise<VolumeUserContainer[]> {
    return (await this.#request(
      'GET',
      `/containers/json?all=${all}&filters=${encodeFilters(filter)}`,
    )) as VolumeUserContainer[];
  }

  /**
   * Runs `use` with a new, empty image for placeholders, since the node may have no other image. Being empty, the image
   * has no files that the engine would copy into a volume.
   */
  async withImage<Result>(use: (image: string) => Promise<Result>): Promise<Result> {
    const { status: image } = (await this.#request('POST', '/images/create?fromSrc=-', EMPTY_TAR)) as {
      status: string;
    };
    try {
      return await use(image);
    } finally {
      await Promise.allSettled([this.removeImage(image)]); // a leftover image takes no space
    }
  }
  /** Removes the image unless a container still uses it. */
  async removeImage(image: string): Promise<void> {
    await this.client.fetch('DELETE', `/images/${image}`);
  }

  /** Returns the id of a new container that never starts. The engine creates the volume if it does not exist. */
  async createPlaceholder(
    volume: string | undefined,
    placeholder: Omit<PlaceholderConfig, 'HostConfig'>,
  ): Promise<string> {
    const Mounts =
      volume === undefined ? [] : [{ Type: 'volume', Source: volume, Target: `/${PLACEHOLDER_MOUNT_PATH}` }];
    const container = await createPlaceholder(this.client, { ...placeholder, HostConfig: { Mounts } }, this.#noTimeout);
    if (container !== undefined) return container;
    throw swarmError('ENGINE_REFUSED', { action: 'holding the volume', detail: 'somebody removed the image' });
  }
  async rename(container: string, name: string): Promise<void> {
    await this.#request('POST', `/containers/${container}/rename?name=${name}`);
  }
  /** Removes a container, but not its volume. */
  async removePlaceholder(container: string): Promise<void> {
    await this.#request('DELETE', `/containers/${container}`);
  }
  /** Removes a container even if it runs. */
  async forceRemoveContainer(container: string): Promise<void> {
    await this.#request('DELETE', `/containers/${container}?force=true`);
  }

  /** Returns an archive of the container's volume. */
  async pack(container: string): Promise<Readable> {
    const response = await this.client.open(
      'GET',
      `/containers/${container}/archive?path=/${PLACEHOLDER_MOUNT_PATH}/.`,
      this.#noTimeout,
    );
    if (response.statusCode === 200) return response;
    const detail = (await buffer(response)).toString();
    throw swarmError('ENGINE_REFUSED', { action: 'reading the volume', detail });
  }
  /**
   * Fills the container's volume from `plain`, the uncompressed tar file. `root` is a second tar file with only the
   * entry of the volume's top folder, which sets that folder's owner and mode.
   */
  async unpack(container: string, { plain, root }: OpenedArchive): Promise<void> {
    await this.#unpack(container, `/${PLACEHOLDER_MOUNT_PATH}`, plain);
    if (root) await this.#unpack(container, '/', Readable.from([root]));
  }
  async #unpack(container: string, path: string, upload: Readable): Promise<void> {
    // An upload cannot be retried, so it must not reuse a keep-alive connection, which the engine may just have closed.
    const client = new EngineClient(this.client.addr, { guard: this.client.guard, keepAlive: false });
    const headers = { 'Content-Type': 'application/x-tar' };
    try {
      const options = { query: { path }, upload, headers, ...this.#noTimeout };
      const response = await client.stream('PUT', `/containers/${container}/archive`, options);
      await finished(response.resume());
    } catch (error) {
      if (hasCode(error, 'ENGINE_UNREACHABLE')) throw error; // the engine is stopping
      const detail = error instanceof EngineFailure ? error.message : 'the archive is damaged or incomplete';
      throw swarmError('ENGINE_REFUSED', { action: 'unpacking the archive', detail }, { cause: error });
    }
  }

  /** Returns undefined if the object at the path does not exist. */
  async #request(method: 'GET' | 'POST' | 'DELETE', path: string, body?: object): Promise<unknown> {
    const { status, bytes } = await this.client.fetch(method, path, { ...this.#noTimeout, body });
    if (status === 404 && method !== 'POST') return undefined;
    const response = bytes.length > 0 ? (JSON.parse(bytes.toString()) as { message?: string }) : {};
    if (status < 300) return response;
    throw swarmError('ENGINE_REFUSED', { action: `${method} ${path}`, detail: response.message ?? String(status) });
  }
}

/**
 * Runs `use`, and then `cleanup`. If both fail, as when the engine is unreachable, the error of `use` is thrown, since
 * it says more. What a failed `cleanup` leaves behind is removed later, by `VolumeGuard.removeLeftovers`.
 */
export async function withCleanup<Result>(
  use: () => Promise<Result>,
  cleanup: () => Promise<unknown>,
): Promise<Result> {
  let result: Result;
  try {
    result = await use();
  } catch (error) {
    await Promise.allSettled([cleanup()]);
    throw error;
  }
  await cleanup();
  return result;
}

/** Returns the error for a volume that the containers `users` still mount. */
export const createInUseError = (name: string, users: readonly VolumeUserContainer[], suggestion = ''): SwarmError =>
  swarmError('IN_USE', { kind: 'volume', name, users: `containers: ${formatContainerNames(users)}` }, { suggestion });

export const formatContainerNames = (containers: readonly VolumeUserContainer[]): string =>
  containers.map(({ Names: [first = ''] }) => first.replace(/^\//, '')).join(', ');

function encodeFilters(filter: Record<string, string>): string {
  const values = Object.entries(filter).map(([key, value]) => [key, { values: [value] }]);
  return encodeURIComponent(formatFilters(Object.fromEntries(values) as Record<string, { values: string[] }>));
}

const buildVolumePath = (volume: string): string => `/volumes/${encodeURIComponent(volume)}`;
