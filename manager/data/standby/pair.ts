/** What raft records of a primary and its standby, what the leader observes, and what it asks of nodes. */

/** A position in the WAL. */
export type Lsn = bigint;

export interface Pair {
  /** Rises with each new primary. Its node keeps it beside the data, where a restore of the managers cannot undo it. */
  epoch: number;
  /** The node with the true copy. */
  primary: string;
  /** Its node clones the primary for as long as this is recorded, again if the clone gets lost. */
  standby: { id: string; node: string } | undefined;
  phase: Phase;
}

export type Phase =
  /** The primary confirms commits alone. */
  | { is: 'async' }
  /** `barrier`: all commits after this position have waited for the standby. */
  | { is: 'joining'; rule: SyncRule; barrier?: Lsn }
  /** The standby has every confirmed commit. That also holds in the next two phases. */
  | { is: 'in_sync'; rule: SyncRule }
  /** The primary is told to stop for a switchover, which can still be given up. */
  | { is: 'stopping'; rule: SyncRule }
  | { is: 'promoting'; rule: SyncRule }
  | { is: 'leaving'; rule: SyncRule }
  /** The managers were restored, so all of the record may be out of date. */
  | { is: 'in_doubt' }
  /** The primary was found with the epoch `found`, and gets that of the record. */
  | { is: 'reclaiming'; found: number };

/** A setting on the primary's disk: it confirms no commit that this clone has not flushed. */
export interface SyncRule {
  /** Each clone draws its own name, so that a later one cannot acknowledge commits in the place of a promoted one. */
  clone: string;
  /** Never used twice, so that a delayed `release` cannot remove a later rule. */
  token: string;
}

export interface PrimaryReport {
  rule: SyncRule | undefined;
  /** The clone of the recorded standby, if it streams the WAL. `isCaughtUp`: commits would not wait long for it. */
  replica: { clone: string; flushed: Lsn; isCaughtUp: boolean } | undefined;
}

/** Any of these may be out of date, and `lost` and `down` may be wrong. That can cost time, but never a commit. */
export interface Facts {
  desired: 'standby' | 'switchover' | 'no standby';
  /** `lost`: its node is down. `silent`: it should run, but has not answered. */
  primary: PrimaryReport | 'silent' | 'stopped' | 'lost';
  /** `unfit`: it should be replaced, as after a long absence. `blocked`: it runs, but no primary could start there. */
  standby: 'up' | 'blocked' | 'down' | 'unfit';
  /** A user has accepted the loss of what this clone lacks. It may be that of a former standby. */
  forced?: { id: string; node: string; clone: string } | undefined;
  /** Where a new standby could run. */
  freeNode: string | undefined;
  /** The copies of present and former primaries. Only needed in doubt. Undefined: a node has not answered. */
  copies: readonly { node: string; epoch: number }[] | undefined;
  unusedId: string;
}

/** Each is atomic on its node, and may arrive twice, or long after its leader is gone. */
export type Call =
  /** Sets the rule unless there is another, waits until it is in force, and then returns the end of the WAL. */
  | { kind: 'require'; node: string; rule: SyncRule }
  /** Removes this rule, and no other. */
  | { kind: 'release'; node: string; rule: SyncRule }
  /** Detaches the clone, replays its WAL, and makes it the node's copy, unless that has such an epoch already. */
  | { kind: 'promote'; node: string; clone: string; epoch: number }
  /** Raises the epoch of the node's copy, if it is `found`. */
  | { kind: 'reclaim'; node: string; found: number; epoch: number };

/** `refused`: the call's condition does not hold. After any other failure, there is no answer. */
export type Answer = 'done' | 'refused' | { barrier: Lsn };

export type Wait =
  | 'protected'
  | 'not wanted'
  | 'no free node'
  | 'standby catches up'
  | 'primary does not answer'
  | 'primary stops'
  | 'primary lost, standby not in sync'
  | 'both lost'
  | 'nodes must answer'
  | 'latest copy missing';

/** A record counts only if the stored one is still that from which it was decided. */
export type Step = { record: Pair } | { call: Call } | { wait: Wait };
