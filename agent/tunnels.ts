/**
 * What the agent needs from its end of tunnels. A tunnel is a connection that the node opens to a manager on request,
 * so that the manager can send it requests. The object that serves those requests also owns the node's volume
 * components, so tasks get them from here.
 */
import type { TunnelRequest } from '../proto/gen/swarm/v1/TunnelRequest.js';
import type { TaskHost } from './backups/deps.js';
import type { TaskProjectMounts } from './project/project-mounts.js';
import type { ChownClone } from './volumes/clone-owner.js';
import type { CallHandlers } from './server/calls.js';
import { NodeTunnels, type NodeTunnelsOptions } from './server/tunnels.js';
import type { AnonymousSurvey } from './volumes/anonymous-survey.js';
import type { TaskMounts } from './volumes/driver-options.js';
import type { KeptVolumes } from './volumes/kept-volumes.js';
import type { VolumeWork } from './volumes/work.js';

export interface Tunnels {
  /** Connects to the manager that has requested a tunnel, and serves its requests. */
  open(request: TunnelRequest): void;
  /**
   * Checks and writes the marks that identify the authoritative copy of a volume. Also knows which volumes are
   * incomplete, because a copy is running or was interrupted.
   */
  readonly volumeWork: Pick<VolumeWork, 'check' | 'mark' | 'removeLeft'>;
  /** This field and the following are missing if the engine has no volumes, as in some tests. */
  readonly driverOptions?: TaskMounts;
  readonly projectMounts?: TaskProjectMounts;
  readonly chownClone?: ChownClone;
  readonly keptVolumes?: Pick<KeptVolumes, 'around'>;
  readonly anonymousVolumes?: Pick<AnonymousSurvey, 'written'>;
  close(): void;
}

/**
 * `isTaskContainer` says whether a container belongs to one of this node's tasks. `calls` are the RPC handlers that the
 * agent itself provides.
 */
export type CreateTunnels = (
  isTasks: (containerId: string) => boolean,
  host: TaskHost,
  calls?: Partial<CallHandlers>,
  onVolumeRemoved?: () => Promise<void>,
) => Tunnels;

/** The real tunnels, over TLS and to a real engine. */
export function nodeTunnels(
  options: Omit<NodeTunnelsOptions, 'isTasks' | 'host' | 'calls' | 'onVolumeRemoved'>,
): CreateTunnels {
  return (isTasks, host, calls = {}, onVolumeRemoved) =>
    new NodeTunnels({ ...options, isTasks, host, calls, onVolumeRemoved });
}
