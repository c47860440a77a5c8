/**
 * The container in which restic runs, with access to one backup target. Credentials are written only to a tmpfs of the
 * container. No script processes a user's files in this container: that happens in a separate container without
 * credentials (sandbox.ts).
 */
import { join } from 'node:path';
import { Readable, type Duplex } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { isDeepStrictEqual } from 'node:util';
import type { MountSettings } from 'dockerode';
import { pack } from 'tar-stream';
import { must } from '../../lib/assert.js';
import { hasCode, swarmError } from '../../lib/errors.js';
import { generateBase36, generateId } from '../../lib/id.js';
import type { ResticRepository } from '../../model/volume/calls/backup.js';
import type { HeldLocation, RepositoryGrant } from '../../model/volume/calls/holder.js';
import type { BackupTargetSpec } from '../../proto/types.js';
import {
  buildHeldAccess,
  buildTargetAccess,
  createContainerLayout,
  type TargetAccess,
  type ResticContainerLayout,
} from './target-access.js';
import type { BackupDeps } from './deps.js';
import { HolderClient } from './held/link.js';
import { RepositorySocket } from './held/socket.js';
import { linkRepository } from './linked-repository.js';
import { computeResticMemory } from './memory.js';
import { isSupportedResticVersion } from './output.js';
import type { ResticSnapshot } from './snapshots.js';
import { ToolContainer, type ToolContainerSettings } from './tool-container.js';

/** The volume with restic's cache. The cache saves downloads, is encrypted, and can be removed at any time. */
export const CACHE_VOLUME = 'swarm-restic-cache';

export interface ResticContainerOptions extends Pick<ResticRepository, 'target' | 'held' | 'grant'> {
  signal: AbortSignal;
  mounts?: MountSettings[];
  /** The host name that restic writes into its locks. Default: the container's name. */
  hostname?: string;
  /** Runs before the container starts. */
  onCreated?: () => Promise<void>;
}

export class ResticContainer extends ToolContainer {
  target: BackupTargetSpec;
  /** The paths in the container of restic's cache and of the tmpfs with the credentials. */
  readonly layout: ResticContainerLayout;
  /** What restic needs to reach the backup target: its address, environment variables, mounts and credential files. */
  access: TargetAccess;
  /**
   * The latest snapshot listing of each repository, by the repository's address. The containers of a pool share this
   * map.
   */
  snapshotCache = new Map<string, ResticSnapshot[]>();

  /** Both are set for the built-in target, and are those of the call which currently uses this container. */
  held: HeldLocation | undefined;
  grant: RepositoryGrant | undefined;
  readonly #socket: RepositorySocket | undefined;
  /** Whether restic gets a repository through `layout.links`, by its folder. */
  readonly #isLinked = new Map<string, boolean>();

  private constructor(deps: BackupDeps, { target, held, grant, signal }: ResticContainerOptions) {
    super(deps, target.image, signal);
    this.target = target;
    this.held = held;
    this.grant = grant;
    this.layout = createContainerLayout(generateId(deps.random));
    this.#socket =
      held &&
      new RepositorySocket(join(deps.socketsFolder, generateBase36(deps.random, 10)), (connection) =>
        this.#linkToHolder(connection),
      );
    this.access = this.#buildAccess();
  }

  /** Hands the container to another call. That has the same target, or else both are for held repositories. */
  async reassign({ target, held, grant, signal }: ResticContainerOptions): Promise<void> {
    const { files } = this.access;
    [this.target, this.held, this.grant, this.signal] = [target, held, grant, signal];
    this.access = this.#buildAccess();
    if (!isDeepStrictEqual(this.access.files, files)) await this.#runAfterWritingCredentials('true');
  }

  /** Returns the address by which restic opens the repository in this folder of the target. */
  async locateRepository(folder: string, signal: AbortSignal): Promise<string> {
    const { address, containerAddress } = this.access;
    if (address.kind === 'held') return `${containerAddress}/`;
    if (address.kind === 'folder' && !this.#isLinked.has(folder)) {
      const result = await linkRepository(this, folder, signal);
      if (result !== 'missing') this.#isLinked.set(folder, result === 'linked');
    }
    return `${this.#isLinked.get(folder) ? this.layout.links : containerAddress}/${folder}`;
  }

  /** Undefined unless the repository is held by a node. */
  get holder(): HolderClient | undefined {
    return this.grant && new HolderClient(this.deps.linkToHolder, this.grant, this.signal);
  }

  override async remove(): Promise<void> {
    await super.remove();
    this.#socket?.close();
  }

  /** Throws RESTIC_IMAGE, RESTIC_UNUSABLE, TARGET_FOLDER_MISSING. */
  static async open(deps: BackupDeps, options: ResticContainerOptions): Promise<ResticContainer> {
    const container = new ResticContainer(deps, options);
    try {
      await container.#open(options);
      return container;
    } catch (error) {
      await container.remove();
      throw error;
    }
  }

  /** Runs `use` with a new container, and removes it. */
  static async use<Result>(
    deps: BackupDeps,
    options: ResticContainerOptions,
    use: (container: ResticContainer) => Promise<Result>,
  ): Promise<Result> {
    const container = await ResticContainer.open(deps, options);
    try {
      return await use(container);
    } finally {
      await container.remove();
    }
  }

  async #open(options: ResticContainerOptions): Promise<void> {
    const { containerRoot, memoryBytes } = await this.deps.engine.info();
    const memory = computeResticMemory(
      { totalBytes: memoryBytes, availableBytes: this.deps.memoryGate.readAvailableBytes() },
      { isHeld: this.held !== undefined },
    );
    this.memoryBytes = memory.limitBytes;
    await this.#socket?.listen(containerRoot);
    await this.create(this.#buildSettings(options, containerRoot.uid !== 0, memory.heapBytes)).catch(
      (cause: unknown) => {
        if (this.held || !hasCode(cause, 'BIND_SOURCE_MISSING')) throw cause;
        throw swarmError('TARGET_FOLDER_MISSING', { address: this.access.address.text }, { cause });
      },
    );
    await options.onCreated?.();
    await this.start();
    await this.#socket?.unlink();
    await this.#runAfterWritingCredentials(formatCacheRepair(this.layout));
    if (this.target.image === '') return; // the default names one release
    const version = await this.runShell('pidof sh >/dev/null && restic version');
    if (!isSupportedResticVersion(version)) throw this.createUnusableError(`it has ${version}`);
  }

  async #runAfterWritingCredentials(script: string): Promise<string> {
    const archive = await packTarArchive(this.access.files);
    return this.runShell(`tar -x -C ${this.layout.secrets} && ${script}`, () => Readable.from([archive]));
  }

  #buildAccess(): TargetAccess {
    if (!this.#socket) return buildTargetAccess(this.target, this.layout);
    const { holderName } = must(this.grant, 'the grant for a held repository');
    return buildHeldAccess(this.target, this.layout, { socket: this.#socket.path, holderName });
  }

  #linkToHolder(connection: Duplex): boolean {
    if (!this.grant || this.signal.aborted) return false;
    this.deps.linkToHolder(this.grant, connection);
    return true;
  }

  #buildSettings(
    { mounts = [], hostname = this.name }: ResticContainerOptions,
    remapsUsers: boolean,
    heapBytes: number,
  ): ToolContainerSettings {
    const { access, layout } = this;
    // In the host's network, restic can reach everything that the node can. An engine that remaps users does not allow
    // host networking.
    const network = remapsUsers ? 'bridge' : 'host';
    return {
      Hostname: hostname,
      Env: [
        `RESTIC_CACHE_DIR=${layout.cache}`,
        'RESTIC_PROGRESS_FPS=1',
        `GOMEMLIMIT=${heapBytes}`,
        'TZ=UTC',
        ...access.env,
      ],
      HostConfig: {
        NetworkMode: access.needsNetwork ? network : 'none',
        Mounts: [{ Type: 'volume', Source: CACHE_VOLUME, Target: layout.cache }, ...access.mounts, ...mounts],
        Tmpfs: { [layout.secrets]: 'mode=700' },
        CapDrop: ['NET_RAW'],
      },
    };
  }
}

/**
 * restic does not sync the file with a cache's version, so a power failure can leave it empty. Every later run would
 * then fail to open that cache. A missing file is written again.
 */
const formatCacheRepair = ({ cache }: ResticContainerLayout): string =>
  `for file in ${cache}/*/version; do [ -s "$file" ] || rm -f "$file" || true; done`;

function packTarArchive(files: Record<string, string>): Promise<Buffer> {
  const archive = pack();
  for (const [name, content] of Object.entries(files)) archive.entry({ name, mode: 0o600 }, content);
  archive.finalize();
  return buffer(archive);
}
