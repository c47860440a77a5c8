/** What the agent needs from its end of the managers' tunnels: the node's server and its work on volumes. */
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
  /** Connects to the manager that has asked for it, and serves its requests. */
  open(request: TunnelRequest): void;
  /** Knows the marks of volumes, and which have only a part of their data, because a copy runs or was interrupted. */
  readonly volumeWork: Pick<VolumeWork, 'check' | 'mark' | 'removeLeft'>;
  /** These are missing if the engine has no volumes, as in some tests. */
  readonly driverOptions?: TaskMounts;
  readonly projectMounts?: TaskProjectMounts;
  readonly chownClone?: ChownClone;
  readonly keptVolumes?: Pick<KeptVolumes, 'around'>;
  readonly anonymousVolumes?: Pick<AnonymousSurvey, 'written'>;
  close(): void;
}

/** `isTasks`: whether the container is one of this node's tasks. `calls`: those that the agent itself serves. */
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
