/**
 * The interface through which the agent uses its end of tunnels, and the factory of the real implementation. The object
 * that serves those requests also owns the node's helpers for volumes, so tasks get those helpers from here.
 */
import type { TunnelRequest } from '../proto/gen/swarm/v1/TunnelRequest.js';
import type { TaskRuntime } from './backups/deps.js';
import type { DirectoryProbe } from './directories/directory-probe.js';
import type { FreezeService } from './freeze/service.js';
import type { RemovalCleaner } from './holder/removal.js';
import type { HolderService } from './holder/service.js';
import type { TaskProjectMounts } from './project/project-mounts.js';
import type { ChownClone } from './volumes/clone-owner.js';
import type { NodeCallHandlers } from './server/calls.js';
import { NodeTunnels, type NodeTunnelsOptions } from './server/tunnels.js';
import type { TaskMountResolver } from './volumes/driver-options.js';
import type { TaskVolumeRetainer } from './volumes/retained-volumes.js';
import type { VolumeGuard } from './volumes/volume-guard.js';

export interface AgentTunnels {
  /** Connects to the manager that has requested a tunnel, and serves its requests. */
  open(request: TunnelRequest): void;
  /**
   * Checks and writes volume marks. Also knows which volumes are incomplete, because copying is in progress or was
   * interrupted.
   */
  readonly volumeWork: Pick<VolumeGuard, 'check' | 'mark' | 'removeLeftovers'>;
  /**
   * Resolves the volume driver options of a task's mounts. This field and the following ones are undefined if the
   * engine has no volumes, as in some tests.
   */
  readonly driverOptions: TaskMountResolver | undefined;
  /** Provides the files and folders that a deploy has uploaded from the stack's folder for a task to mount. */
  readonly projectMounts: TaskProjectMounts | undefined;
  readonly directoryProbe: DirectoryProbe | undefined;
  /** Gives a PostgreSQL standby's volume, cloned from the primary, to the container's user. */
  readonly chownClone: ChownClone | undefined;
  /** Retains volumes whose data would otherwise be removed with a task's container. */
  readonly keptVolumes: TaskVolumeRetainer | undefined;
  /** Keeps the private copies of the backup method `freeze`. */
  readonly freezes: Pick<FreezeService, 'removeCopies'> | undefined;
  readonly holder: Pick<HolderService, 'evictedAt'> | undefined;
  readonly removalCleaner?: RemovalCleaner;
  close(): void;
}

type TunnelEvents = Pick<NodeTunnelsOptions, 'onVolumeRemoved' | 'onEviction'>;

/** `calls` are the RPC handlers that the agent itself provides. */
export type CreateTunnels = (
  containers: Pick<NodeTunnelsOptions, 'isTaskContainer' | 'findLogRedaction'>,
  host: TaskRuntime,
  calls: Partial<NodeCallHandlers>,
  events: TunnelEvents,
) => AgentTunnels;

/** The real tunnels, over TLS and to a real engine. */
export function createNodeTunnelsFactory(
  options: Omit<NodeTunnelsOptions, 'isTaskContainer' | 'findLogRedaction' | 'host' | 'calls' | keyof TunnelEvents>,
): CreateTunnels {
  return (containers, host, calls, events) => new NodeTunnels({ ...options, ...containers, ...events, host, calls });
}
