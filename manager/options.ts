/** The options with which a manager is started, and the raft status that it reports. */
import type { Clock } from '../lib/clock.js';
import type { Log } from '../lib/log.js';
import type { BufferList } from '../lib/pieces.js';
import type { Random } from '../lib/random.js';
import type { ClusterTransport } from '../proto/rpc/transport.js';
import type { CallNode } from './access/tunnels/node-calls.js';
import type { ManagerDisk } from './cluster/members/disk.js';
import type { ManagerKeys } from './cluster/members/keys.js';
import type { FollowRunner } from './services/follows/runner.js';
import type { ImageRegistry } from './services/images/digests.js';
import type { StoreChange } from './store/types.js';

export interface ManagerOptions {
  disk: ManagerDisk;
  /** Also provides this node's identity. */
  transport: ClusterTransport;
  /** The keys that encrypt this manager's files. */
  keys: ManagerKeys;
  /** host:port at which others reach this manager. */
  advertiseAddr: string;
  clock: Clock;
  random: Random;
  log: Log;
  /** Called once when the manager cannot continue. The process should exit; its next start replays the stored log. */
  onFatal: (error: unknown) => void;
  /**
   * Called once when this manager is no longer a member of the raft group. The caller must close it and remove its raft
   * folder. With `succession`, it was the only manager, and a worker has taken its place.
   */
  onRemoved: (succession?: Succession) => void;
  /**
   * Called with the root certificates in this manager's store (PEM, the signing certificate first), at the start and
   * after each change. They may be stale while a log is replayed.
   */
  onRoots: (roots: string) => void;
  start: ManagerStart;
  registry: ImageRegistry;
  /** Runs git and the deploys of commits. Without it, this manager follows no branch. */
  followRunner?: FollowRunner | undefined;
  /**
   * Calls a node, for example for work on its volumes. By default, the call uses a connection that the node opens to
   * this manager (a tunnel).
   */
  callNode?: CallNode;
  /** Cancels a `Manager.open` that is waiting to be admitted to the raft group. */
  signal?: AbortSignal;
}

/**
 * How a manager gets its copy of the cluster's state. `via` returns the addresses (host:port) of the managers to
 * contact, in order of preference.
 */
export type ManagerStart =
  /** Founds a new cluster whose initial state is `seed`. Fails if there is a raft log already. */
  | { kind: 'found'; seed: readonly StoreChange[] }
  /** The manager has no log yet, and asks to join the raft group. */
  | { kind: 'join'; via: () => readonly string[] }
  /** The manager continues with its log, or joins again if it has none. */
  | { kind: 'resume'; via: () => readonly string[] };

/** This manager's status in the raft group, as far as it knows. */
export interface ManagerRaftStatus {
  /** Whether this manager is the leader. */
  leader: boolean;
  /** Whether this manager knows a leader that a majority follows. */
  quorum: boolean;
  /** Whether this manager is a voting member. Otherwise it is still copying the state, or is leaving. */
  voter: boolean;
  /** The number of voting managers. */
  managers: number;
}

export interface Succession {
  /** host:port of the new manager. */
  addr: string;
  /** A backup of the replaced manager, whose last changes the new one may lack. Sealed with the recovery key. */
  backup: BufferList;
}
