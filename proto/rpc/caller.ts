import type { SwarmError } from '../../lib/errors.js';
import type { Role } from '../../lib/roles.js';
import type { NodeRole } from '../types.js';

export type { Role };

/** Somebody who has access by name and role. */
export interface Holder {
  /** Of the grant. "": a certificate of a version that stored none. */
  id: string;
  name: string;
  role: Role;
  /** Those that the role `deploy` may change. */
  stacks: readonly string[];
  /** What these stacks may use besides their own objects, such as "network:proxy". */
  shared: readonly string[];
}

/** Who makes a call, decided before any handler runs. */
export type Caller =
  /** Anyone who may open the local control socket. `isReader`: a client of the read-only socket instead. */
  | { kind: 'local'; isReader?: true }
  /** A client with a certificate for the API, or a browser that is signed in. */
  | { kind: 'user'; holder: Holder }
  /** A node of this cluster, by its certificate. */
  | { kind: 'node'; nodeId: string; clusterId: string; role: NodeRole }
  /**
   * A TLS client without a valid certificate. `refused`: why the one that it presented is not
   * valid. Undefined: there was none. `early`: it is one of this cluster, and only not valid yet.
   */
  | { kind: 'anonymous'; refused: SwarmError | undefined; early?: { nodeId: string; notAfter: number } | undefined };
