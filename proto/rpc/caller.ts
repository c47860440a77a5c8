import type { SwarmError } from '../../lib/errors.js';
import type { NodeRole } from '../types.js';

/** Who makes a call, decided before any handler runs. */
export type Caller =
  /** Anyone who may open the local control socket. `isReader`: a client of the read-only socket instead. */
  | { kind: 'local'; isReader?: true }
  /** A node of this cluster, by its certificate. */
  | { kind: 'node'; nodeId: string; clusterId: string; role: NodeRole }
  /**
   * A TLS client without a valid certificate. `refused`: why the one that it presented is not
   * valid. Undefined: there was none.
   */
  | { kind: 'anonymous'; refused: SwarmError | undefined };
