import type { Clock } from '../lib/clock.js';
import type { Log } from '../lib/log.js';
import type { Random } from '../lib/random.js';
import type { ClusterTransport } from '../proto/rpc/transport.js';
import type { CallNode } from './access/tunnels/node-calls.js';
import type { ManagerDisk } from './cluster/members/disk.js';
import type { ManagerKeys } from './cluster/members/keys.js';
import type { Registry } from './services/images/digests.js';
import type { StoreChange } from './store/types.js';

export interface ManagerOptions {
  disk: ManagerDisk;
  /** Also says which node this is. */
  transport: ClusterTransport;
  /** Seals this manager's files. */
  keys: ManagerKeys;
  /** host:port at which others reach this manager. */
  advertiseAddr: string;
  clock: Clock;
  random: Random;
  log: Log;
  /**
   * Called once when the manager cannot continue. The process should end, and its next start replays what is stored.
   */
  onFatal: (error: unknown) => void;
  /**
   * Called once when this manager is no longer a member of the raft group. The caller must close it and remove its raft
   * folder.
   */
  onRemoved: () => void;
  /**
   * Called with the root certificates in this manager's store (PEM, the signing one first), at the start and at each
   * change. They may be out of date while a log is replayed.
   */
  onRoots: (roots: string) => void;
  start: ManagerStart;
  registry: Registry;
  /** Asks nodes for work on their volumes. Default: through tunnels. */
  callNode?: CallNode;
  /** Cancels an `open` that waits to be admitted. */
  signal?: AbortSignal;
}

/** How a manager gets its copy of the cluster's state. `via`: addresses (host:port) of managers to ask, best first. */
export type ManagerStart =
  /** Creates a cluster whose state begins with `seed`. Refused if there is a log already. */
  | { kind: 'found'; seed: readonly StoreChange[] }
  /** Has no log yet, and asks to join the raft group. */
  | { kind: 'join'; via: () => readonly string[] }
  /** Continues with its log, or joins again if it has none. */
  | { kind: 'resume'; via: () => readonly string[] };

/** This manager's standing among the managers, as far as it knows. */
export interface Standing {
  /** It leads. */
  leader: boolean;
  /** It knows a leader that a majority follows. */
  quorum: boolean;
  /** It is a full member of the group. Otherwise it still copies the state, or is leaving. */
  voter: boolean;
  /** Number of managers that vote. */
  managers: number;
}
