/**
 * This node's end of tunnels. A tunnel is a connection that the node opens to a manager on request, so that the manager
 * can send requests without the node needing an open port. This file also creates everything that serves those
 * requests: the server (node-server.ts), and the components for volumes, images and backups.
 *
 * Never: listens, or connects to anything but a manager of this cluster.
 */
import { directWay, EngineProxy } from '../../engine/proxy/proxy.js';
import { Backups } from '../backups/backups.js';
import type { TaskHost } from '../backups/deps.js';
import { BuiltImages } from '../disk/built-images.js';
import { AnonymousSurvey } from '../volumes/anonymous-survey.js';
import { HostFolders } from '../volumes/host-folders.js';
import { KeptVolumes } from '../volumes/kept-volumes.js';
import { hostPathCalls } from '../host-paths/calls.js';
import type { Faults } from '../faults.js';
import type { FetchFileset } from '../project/fileset-cache.js';
import { ProjectMounts } from '../project/project-mounts.js';
import { SeededVolumes } from '../project/seeded-volumes.js';
import { promotionCalls } from '../volumes/promotion.js';
import { receiverCalls } from '../volumes/receiver.js';
import { Sender } from '../volumes/sender.js';
import { imageCalls } from './prepare-image.js';
import { cloneChowner, type ChownClone } from '../volumes/clone-owner.js';
import { DriverOptions } from '../volumes/driver-options.js';
import { Staging } from '../volumes/staging.js';
import { surveyCalls } from '../volumes/survey.js';
import { CallServer, type CallHandlers } from './calls.js';
import { composeCalls } from './compose-projects.js';
import { layerCalls } from './present-layers.js';
import { NodeServer } from './node-server.js';
import type { VolumeWork } from '../volumes/work.js';
import { Volumes } from '../volumes/volumes.js';
import type { Clock } from '../../lib/clock.js';
import { diskSpace } from '../../lib/disk.js';
import type { EngineGuard } from '../../engine/client.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import type { TunnelRequest } from '../../proto/gen/swarm/v1/TunnelRequest.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';
import { openTunnel } from '../../proto/rpc/tunnel.js';

export interface NodeTunnelsOptions {
  identity: LiveIdentity;
  /** Address of the container engine. */
  engine: string;
  guard?: EngineGuard | undefined;
  /** Whether the container belongs to one of this node's tasks. */
  isTasks: (containerId: string) => boolean;
  host: TaskHost;
  /** Where this node keeps the project files of its tasks, and how it gets them. */
  projectFiles: { folder: string; fetch: FetchFileset; faults?: Faults | undefined };
  /** Calls that other parts of the agent serve. */
  calls?: Partial<CallHandlers>;
  /** Called before a manager learns that its request has removed a volume. */
  onVolumeRemoved?: (() => Promise<void>) | undefined;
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
  readonly driverOptions: DriverOptions;
  readonly keptVolumes: KeptVolumes;
  readonly anonymousVolumes: AnonymousSurvey;
  readonly projectMounts: ProjectMounts;
  readonly chownClone: ChownClone;
  readonly #options: NodeTunnelsOptions;
  readonly #engine: EngineProxy;
  readonly #volumes: Volumes;
  readonly #staging: Staging;
  readonly #sender: Sender;
  readonly #backups: Backups;
  readonly #server: NodeServer;

  constructor(options: NodeTunnelsOptions) {
    this.#options = options;
    this.#engine = new EngineProxy(options.engine, options.clock, directWay(options.engine, options.guard));
    const { isTasks, clock, log } = options;
    this.#volumes = new Volumes(this.#engine.client, options);
    const { work } = this.#volumes;
    this.driverOptions = new DriverOptions(work.engine, options.random);
    this.keptVolumes = new KeptVolumes({ engine: work.engine, disk: diskSpace, clock, log });
    this.anonymousVolumes = new AnonymousSurvey({ engine: this.#engine.client, kept: this.keptVolumes, clock, log });
    this.chownClone = cloneChowner(work.engine);
    const seeded = new SeededVolumes(work, options);
    this.projectMounts = new ProjectMounts({
      ...options,
      ...options.projectFiles,
      engine: work.engine,
      volumes: seeded,
    });
    this.#staging = new Staging(work, options);
    this.#sender = new Sender(work, options.clock);
    const parts = { client: this.#engine.client, work, staging: this.#staging, projectMounts: this.projectMounts };
    this.#backups = new Backups({ ...options, ...options.host, ...parts });
    const builtImages = new BuiltImages(this.#engine.client, options);
    const survey = surveyCalls(work, options.clock, (volume) => seeded.isWritten(volume));
    const handlers: Partial<CallHandlers> = {
      ...builtImages.calls,
      ...survey,
      'volume-remove': async (request, context) => {
        const result = await survey['volume-remove'](request, context);
        await options.onVolumeRemoved?.();
        return result;
      },
      ...seeded.calls,
      ...this.anonymousVolumes.calls,
      ...composeCalls(this.#engine.client),
      ...this.#staging.calls,
      ...this.#sender.calls,
      ...receiverCalls(this.#staging, work.engine, options.clock),
      ...new HostFolders(this.#staging, work.engine, clock).calls,
      ...imageCalls(this.#engine.client, options.host.puller ?? options.host.engine),
      ...layerCalls(this.#engine.client, builtImages),
      ...hostPathCalls(this.#engine.client, clock),
      ...this.#backups.calls,
      ...promotionCalls(work, clock, this.#backups.calls),
      ...options.calls,
    };
    const calls = new CallServer(handlers, options);
    this.#server = new NodeServer({
      engine: this.#engine,
      volumes: this.#volumes,
      calls,
      isTasks,
      builtImages,
      clock,
      log,
    });
  }

  open({ id, manager_addr: manager }: TunnelRequest): void {
    const { identity, reachedAt, log } = this.#options;
    const addr = reachedAt(manager);
    const stream = openTunnel({ addr, identity, id });
    stream.on('error', ({ message }) => log.info({ manager: addr, reason: message }, 'a tunnel broke'));
    this.#server.serve(stream);
  }

  get volumeWork(): Pick<VolumeWork, 'check' | 'mark' | 'removeLeft'> {
    const { work } = this.#volumes;
    return {
      check: (...call) => work.check(...call),
      mark: (...call) => work.mark(...call),
      removeLeft: async () => {
        void this.keptVolumes.sweep(); // tasks need not wait for the sweep
        await work.removeLeft();
        await this.#staging.removeLeft();
        await this.#backups.removeLeft();
      },
    };
  }

  close(): void {
    this.#server.close();
    this.projectMounts.close();
    this.keptVolumes.close();
    this.#sender.close();
    this.#staging.close();
    this.#volumes.close();
    this.#engine.close();
  }
}
