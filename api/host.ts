/** The interface through which the Docker API's handlers act on the daemon's own host, as opposed to the cluster. */
import type { FindLogRedaction } from '../engine/proxy/redacted-logs.js';
import type { InitRequest } from '../proto/gen/swarm/v1/InitRequest.js';
import type { InitResponseInput } from '../proto/gen/swarm/v1/InitResponse.js';
import type { JoinRequest } from '../proto/gen/swarm/v1/JoinRequest.js';
import type { JoinResponseInput } from '../proto/gen/swarm/v1/JoinResponse.js';
import type { LeaveRequest } from '../proto/gen/swarm/v1/LeaveRequest.js';
import type { LeaveResponseInput } from '../proto/gen/swarm/v1/LeaveResponse.js';
import type { LocalStatusInput } from '../proto/gen/swarm/v1/LocalStatus.js';
import type { UnlockRequest } from '../proto/gen/swarm/v1/UnlockRequest.js';

export interface HostPortBinding {
  protocol: string;
  port: number;
  /** Address of the host, or "" for all of them. */
  address: string;
}

/**
 * What the daemon does for its own host, such as joining and leaving a swarm. Every method rejects with a SwarmError.
 */
export interface HostApi {
  status(): LocalStatusInput;
  init(request: InitRequest): Promise<InitResponseInput>;
  join(request: JoinRequest): Promise<JoinResponseInput>;
  leave(request: LeaveRequest): Promise<LeaveResponseInput>;
  unlock(request: UnlockRequest): Promise<void>;
  /** Whether connections to this port of the host go to a service. */
  isPublished(binding: HostPortBinding): boolean;
  /** For the containers of this host that have stored variables. */
  findLogRedaction: FindLogRedaction;
}
