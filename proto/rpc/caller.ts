import type { SwarmError } from '../../lib/errors.js';
import type { Role } from '../../lib/roles.js';
import type { NodeRole } from '../types.js';

export type { Role };

/**
 * An authenticated user. The managers store a record (a "grant") with the name and role for each client certificate or
 * sign-in to the web UI, and the user is its holder.
 */
export interface GrantHolder {
  /** The grant's id. */
  id: string;
  name: string;
  role: Role;
  /** For a user with the role `deploy`: the stacks that the user may change. */
  stacks: readonly string[];
  /** Objects from outside those stacks that they may use too, such as "network:proxy". */
  shared: readonly string[];
  /** Set for the client that the leader has started to deploy a commit of a followed branch. It has no grant. */
  followAttempt?: { stack: string; attemptId: string };
}

/** Who makes a call. This is determined before any handler runs. */
export type Caller =
  /** Anyone who may open the local control socket. `isReader`: a client of the read-only socket instead. */
  | { kind: 'local'; isReader?: true }
  /** A client with a certificate for the API, or a browser that is signed in. */
  | { kind: 'user'; holder: GrantHolder }
  /** A node of this cluster, by its certificate. */
  | { kind: 'node'; nodeId: string; clusterId: string; role: NodeRole }
  /**
   * A TLS client without a valid certificate. `refused`: why its certificate is invalid, or undefined if it presented
   * none. `early`: set if the certificate is from this cluster, and its only defect is that it is not valid yet.
   */
  | { kind: 'anonymous'; refused: SwarmError | undefined; early?: { nodeId: string; notAfter: number } | undefined };
