/**
 * What the agent needs from its end of tunnels. A tunnel is a connection that the node opens to a manager on request,
 * so that the manager can send it requests. The object that serves those requests also owns the node's volume
 * components, so tasks get them from here.
 */
import type { TunnelRequest } from '../proto/gen/swarm/v1/TunnelRequest.js';
import type { TaskRuntime } from './backups/deps.js';
import type { TaskProjectMounts } from './project/project-mounts.js';
import type { ChownClone } from './volumes/clone-owner.js';
import type { NodeCallHandlers } from './server/calls.js';
import { NodeTunnels, type NodeTunnelsOptions } from './server/tunnels.js';
import type { AnonymousVolumeScanner } from './volumes/anonymous-survey.js';
import type { TaskMountResolver } from './volumes/driver-options.js';
import type { VolumeRetainer } from './volumes/retained-volumes.js';
import type { VolumeGuard } from './volumes/volume-guard.js';

export interface AgentTunnels {
  /** Connects to the manager that has requested a tunnel, and serves its requests. */
  open(request: TunnelRequest): void;
  /**
   * Checks and writes the marks that identify the authoritative copy of a volume. Also knows which volumes are
   * incomplete, because a copy is running or was interrupted.
   */
  readonly volumeWork: Pick<VolumeGuard, 'check' | 'mark' | 'removeLeftovers'>;
  /** This field and the following are missing if the engine has no volumes, as in some tests. */
  readonly driverOptions?: TaskMountResolver;
  readonly projectMounts?: TaskProjectMounts;
  readonly chownClone?: ChownClone;
  readonly keptVolumes?: Pick<VolumeRetainer, 'withRetention'>;
  readonly anonymousVolumes?: Pick<AnonymousVolumeScanner, 'listWritten'>;
  close(): void;
}

/**
 * `isTaskContainer` says whether a container belongs to one of this node's tasks. `calls` are the RPC handlers that the
 * agent itself provides.
 */
export type CreateTunnels = (
  isTaskContainer: (containerId: string) => boolean,
  host: TaskRuntime,
  calls?: Partial<NodeCallHandlers>,
  onVolumeRemoved?: () => Promise<void>,
) => AgentTunnels;

/** The real tunnels, over TLS and to a real engine. */
export function createNodeTunnelsFactory(
  options: Omit<NodeTunnelsOptions, 'isTaskContainer' | 'host' | 'calls' | 'onVolumeRemoved'>,
): CreateTunnels {
  return (isTaskContainer, host, calls = {}, onVolumeRemoved) =>
    new NodeTunnels({ ...options, isTaskContainer, host, calls, onVolumeRemoved });
}
