/**
 * This node's end of tunnels. This file also creates everything that serves those requests: the server
 * (node-server.ts), and the components for volumes, images and backups.
 *
 * It never listens, or connects to anything but a manager of this cluster.
 */
import type { Duplex } from 'node:stream';
import { createDirectConnector, EngineProxy } from '../../engine/proxy/proxy.js';
import { BackupService } from '../backups/backups.js';
import type { TaskRuntime } from '../backups/deps.js';
import { spliceStreams, type LinkToHolder } from '../backups/held/link.js';
import { createBuildHandlers } from '../builds/calls.js';
import { FileProbe } from '../directories/directory-probe.js';
import { BuiltImageCleaner } from '../disk/built-images.js';
import { AnonymousVolumeScanner } from '../volumes/anonymous-survey.js';
import { HostFolderCopier } from '../volumes/host-folders.js';
import { VolumeRetainer } from '../volumes/retained-volumes.js';
import { createFilesystemCheck, createHostPathHandlers } from '../host-paths/calls.js';
import type { FaultTracker } from '../faults.js';
import { FreezeService } from '../freeze/service.js';
import { findHolderFolder } from '../holder/folder.js';
import { RemovalCleaner } from '../holder/removal.js';
import { HolderService } from '../holder/service.js';
import { createWorkerCopyHandlers } from '../holder/worker-copy.js';
import { createListenerHandlers } from '../ready/calls.js';
import { MemoryGate } from '../memory-gate.js';
import type { FetchFileset } from '../project/fileset-cache.js';
import { ProjectMountManager } from '../project/project-mounts.js';
import { SeededVolumeManager } from '../project/seeded-volumes.js';
import { createPromotionHandlers } from '../volumes/promotion.js';
import { createReceiverHandlers } from '../volumes/receiver.js';
import { VolumeSender } from '../volumes/sender.js';
import { createImageHandlers } from './prepare-image.js';
import { createCloneChowner, type ChownClone } from '../volumes/clone-owner.js';
import { VolumeDriverReconciler } from '../volumes/driver-options.js';
import { StagingVolumeManager } from '../volumes/staging.js';
import { createSurveyHandlers } from '../volumes/survey.js';
import { NodeCallServer, type NodeCallHandlers } from './calls.js';
import { createComposeHandlers } from './compose-projects.js';
import { createLayerHandlers } from './present-layers.js';
import { NodeServer } from './node-server.js';
import type { VolumeGuard } from '../volumes/volume-guard.js';
import { VolumeArchiveService } from '../volumes/volumes.js';
import type { Clock } from '../../lib/clock.js';
import { readDiskSpace } from '../../lib/disk.js';
import type { EngineGuard } from '../../engine/client.js';
import type { FindLogRedaction } from '../../engine/proxy/redacted-logs.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import type { TunnelRequest } from '../../proto/gen/swarm/v1/TunnelRequest.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';
import { openTunnel } from '../../proto/rpc/tunnel.js';
import { FolderBackupService } from '../host-folders/calls.js';

export interface NodeTunnelsOptions {
  identity: LiveIdentity;
  /** Address of the container engine. */
  engine: string;
  /** Rejects while no request may be sent to the engine, e.g. because it was stopped on purpose. */
  guard: EngineGuard | undefined;
  /** Whether the container belongs to one of this node's tasks. */
  isTaskContainer: (containerId: string) => boolean;
  findLogRedaction: FindLogRedaction;
  host: TaskRuntime;
  /**
   * Where this node keeps the files that were uploaded with a stack for its tasks' mounts, and how it downloads them.
   * `faults` reports problems with these files to the managers.
   */
  projectFiles: { folder: string; fetch: FetchFileset; faults: FaultTracker | undefined };
  stateDir: string;
  /** For the sockets of restic's containers. The engine must see it under the same path. */
  socketsFolder: string;
  /** Handlers for the managers' calls that other parts of the agent serve. */
  calls: Partial<NodeCallHandlers>;
  /** Called before a manager learns that its request has removed a volume. */
  onVolumeRemoved: () => Promise<void>;
  /** Called when the node has removed backups by itself. */
  onEviction: () => void;
  /**
   * Returns the address at which this host reaches a manager. For the manager on this host, that may differ from the
   * address that other nodes use.
   */
  reachedAt: (managerAddr: string) => string;
  clock: Clock;
  random: Random;
  log: Log;
}

export class NodeTunnels {
  /** Applies the driver options of the volumes that tasks mount. */
  readonly driverOptions: VolumeDriverReconciler;
  /** Retains anonymous volumes that contain data for a while after their container is removed. */
  readonly keptVolumes: VolumeRetainer;
  readonly #anonymousVolumes: AnonymousVolumeScanner;
  /** Provides the tasks' mounts of files that were uploaded with their stack. */
  readonly projectMounts: ProjectMountManager;
  /** Makes the user of a PostgreSQL standby's container the owner of its volume, which was cloned from the primary. */
  readonly chownClone: ChownClone;
  readonly directoryProbe: FileProbe;
  readonly freezes: FreezeService;
  readonly holder: HolderService;
  readonly removalCleaner: RemovalCleaner;
  readonly #options: NodeTunnelsOptions;
  readonly #engine: EngineProxy;
  readonly #volumes: VolumeArchiveService;
  /** Manages temporary volumes, which receive data before it replaces that of a real volume. */
  readonly #staging: StagingVolumeManager;
  readonly #sender: VolumeSender;
  readonly #backups: BackupService;
  readonly #server: NodeServer;

  constructor(options: NodeTunnelsOptions) {
    this.#options = options;
    this.#engine = new EngineProxy(options.engine, options.clock, createDirectConnector(options.engine, options.guard));
    const { isTaskContainer, findLogRedaction, clock, log } = options;
    const listSharedFolders = (): readonly string[] => options.host.sharedFolders?.folders ?? [];
    this.#volumes = new VolumeArchiveService(this.#engine.client, { ...options, listSharedFolders });
    const { volumeGuard } = this.#volumes;
    this.driverOptions = new VolumeDriverReconciler(volumeGuard.engine, options.random);
    this.keptVolumes = new VolumeRetainer({ engine: volumeGuard.engine, disk: readDiskSpace, clock, log });
    this.#anonymousVolumes = new AnonymousVolumeScanner({
      engine: this.#engine.client,
      retainer: this.keptVolumes,
      clock,
    });
    this.chownClone = createCloneChowner(volumeGuard.engine);
    this.directoryProbe = new FileProbe({
      findVolume: (name) => volumeGuard.engine.findVolume(name),
      seesEngineFiles: createFilesystemCheck(this.#engine.client),
      clock,
    });
    /** Manages the volumes that are filled with a stack's uploaded files. */
    const uploadedFileVolumes = new SeededVolumeManager(volumeGuard, options);
    this.projectMounts = new ProjectMountManager({
      ...options,
      ...options.projectFiles,
      engine: volumeGuard.engine,
      volumes: uploadedFileVolumes,
    });
    this.#staging = new StagingVolumeManager(volumeGuard, options);
    this.#sender = new VolumeSender(volumeGuard, options.clock);
    const findFolder = async () => findHolderFolder((await options.host.engine.info()).rootDir, options.stateDir);
    const holder = new HolderService({
      ...{ findFolder, onEviction: options.onEviction, clock, log },
      listPrivateCopies: () => this.freezes.listCopies(),
    });
    this.holder = holder;
    this.freezes = new FreezeService({
      ...options,
      ...options.host,
      volumeGuard,
      holder,
    });
    this.removalCleaner = new RemovalCleaner({ clean: () => this.freezes.removeCopies(), clock, log });
    const linkToHolder: LinkToHolder = ({ id, managerAddr }, stream) =>
      managerAddr === undefined ? holder.serve(id, stream) : spliceStreams(stream, this.#connect(id, managerAddr));
    const dependencies = {
      client: this.#engine.client,
      volumeGuard,
      staging: this.#staging,
      freezes: this.freezes,
      projectMounts: this.projectMounts,
      linkToHolder,
    };
    const memoryGate = new MemoryGate(options.clock);
    this.#backups = new BackupService({ ...options, ...options.host, ...dependencies, memoryGate });
    const builtImages = new BuiltImageCleaner(this.#engine.client, options);
    /** The calls with which managers list and remove this node's volumes. */
    const volumeInventoryCalls = createSurveyHandlers(volumeGuard, options.clock, (volume) =>
      uploadedFileVolumes.isWritten(volume),
    );
    const handlers: Partial<NodeCallHandlers> = {
      ...builtImages.calls,
      ...createBuildHandlers(this.#engine.client, { ...options, memoryGate }),
      ...volumeInventoryCalls,
      'volume-remove': async (request, context) => {
        const result = await volumeInventoryCalls['volume-remove'](request, context);
        await options.onVolumeRemoved();
        return result;
      },
      ...uploadedFileVolumes.calls,
      ...this.#anonymousVolumes.calls,
      ...createComposeHandlers(this.#engine.client),
      ...this.#staging.calls,
      ...this.#sender.calls,
      ...createReceiverHandlers(this.#staging, volumeGuard.engine, options.clock),
      ...new HostFolderCopier(this.#staging, volumeGuard.engine, clock).calls,
      ...createImageHandlers(this.#engine.client, options.host.puller),
      ...createLayerHandlers(this.#engine.client, builtImages),
      ...new FolderBackupService(this.#staging, volumeGuard.engine, clock).calls,
      ...createHostPathHandlers(this.#engine.client, clock, listSharedFolders),
      ...createListenerHandlers(options.host.engine, isTaskContainer),
      ...this.#backups.calls,
      ...this.freezes.calls,
      ...holder.calls,
      ...createWorkerCopyHandlers(findFolder, log),
      ...createPromotionHandlers(volumeGuard, clock, this.#backups.calls),
      ...options.calls,
    };
    const calls = new NodeCallServer(handlers, options);
    this.#server = new NodeServer({
      engine: this.#engine,
      volumes: this.#volumes,
      calls,
      holder,
      isTaskContainer,
      findLogRedaction,
      builtImages,
      clock,
      log,
    });
  }

  open({ id, manager_addr: manager }: TunnelRequest): void {
    this.#server.serve(this.#connect(id, manager));
  }

  #connect(id: string, manager: string): Duplex {
    const { identity, reachedAt, log } = this.#options;
    const addr = reachedAt(manager);
    const stream = openTunnel({ addr, identity, id });
    return stream.on('error', ({ message }) => log.info({ manager: addr, reason: message }, 'a tunnel broke'));
  }

  /** The volume checks that tasks need. */
  get volumeWork(): Pick<VolumeGuard, 'check' | 'mark' | 'removeLeftovers'> {
    const { volumeGuard } = this.#volumes;
    return {
      check: (...args) => volumeGuard.check(...args),
      mark: (...args) => volumeGuard.mark(...args),
      removeLeftovers: async () => {
        void this.keptVolumes.sweep(); // tasks need not wait for the sweep
        void this.holder.watchDisks();
        await this.freezes.thawLeftovers();
        await volumeGuard.removeLeftovers();
        await this.#staging.removeLeftovers();
        await this.#backups.removeLeftovers();
      },
    };
  }

  close(): void {
    this.#server.close();
    this.projectMounts.close();
    this.keptVolumes.close();
    this.holder.close();
    this.#sender.close();
    this.#staging.close();
    this.#volumes.close();
    this.#engine.close();
  }
}
