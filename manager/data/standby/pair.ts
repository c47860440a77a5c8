/**
 * The types of the state machine for a PostgreSQL primary and its synchronous standby (the "pair"): the record that
 * raft stores, what the leader observes, and which calls it makes to nodes. A "clone" is the standby's copy of the
 * data. A "rule" is the primary's setting that makes commits wait for a clone (`SyncRule`). README.md has the
 * invariants, and step.ts the transitions.
 */

/** A position in the WAL. */
export type Lsn = bigint;

export interface StandbyPair {
  /**
   * Rises with each new primary. The primary's node also stores it beside the data, so it survives if the managers are
   * restored from an older backup.
   */
  epoch: number;
  /** The id of the node with the true copy. */
  primary: string;
  /** The standby's node keeps a clone of the primary while this is set, and clones it again if the clone gets lost. */
  standby: { id: string; node: string } | undefined;
  phase: StandbyPhase;
}

/**
 * In `promoting`, the standby is being made the primary. In `leaving`, the rule is being removed, so that commits no
 * longer wait for the standby.
 */
export type StandbyPhase =
  /** The primary confirms commits without waiting for a standby. */
  | { is: 'async' }
  /** The standby is becoming synchronous. All commits after the position `barrier` have waited for it. */
  | { is: 'joining'; rule: SyncRule; barrier?: Lsn }
  /** The standby has every confirmed commit. That also holds in the next two phases. */
  | { is: 'in_sync'; rule: SyncRule }
  /** The primary is told to stop for a switchover, which can still be abandoned. */
  | { is: 'stopping'; rule: SyncRule }
  | { is: 'promoting'; rule: SyncRule }
  | { is: 'leaving'; rule: SyncRule }
  /** The managers were restored from a backup, so the whole record may be out of date. */
  | { is: 'in_doubt' }
  /**
   * After `in_doubt`: the primary's data was found with the epoch `found`, and is being raised to the epoch in the
   * record.
   */
  | { is: 'reclaiming'; found: number };

/**
 * The setting for synchronous replication on the primary's disk: the primary confirms no commit that `clone` has not
 * flushed.
 */
export interface SyncRule {
  /**
   * Each clone has its own random name, so that a later clone cannot acknowledge commits in place of a promoted one.
   */
  clone: string;
  /** Never used twice, so that a delayed `release` cannot remove a later rule. */
  token: string;
}

export interface PrimaryReport {
  rule: SyncRule | undefined;
  /** The clone of the recorded standby, if it streams the WAL. `isCaughtUp`: commits would not wait long for it. */
  replica: { clone: string; flushed: Lsn; isCaughtUp: boolean } | undefined;
}

/**
 * What the leader observes. Any of it may be out of date, and `lost` and `down` may be wrong. Such an error can delay a
 * step, but never loses a database commit.
 */
export interface StandbyPairInput {
  desired: 'standby' | 'switchover' | 'no standby';
  /** `lost`: the primary's node is down. `silent`: the primary should be running, but has not answered. */
  primary: PrimaryReport | 'silent' | 'stopped' | 'lost';
  /**
   * `unfit`: the standby should be replaced, as after a long absence. `blocked`: it runs, but no primary could start on
   * its node.
   */
  standby: 'up' | 'blocked' | 'down' | 'unfit';
  /**
   * The clone for a forced failover: a user has accepted losing the commits that it lacks. It may belong to a former
   * standby.
   */
  forced?: { id: string; node: string; clone: string } | undefined;
  /** A node on which a new standby could run. */
  freeNode: string | undefined;
  /**
   * The copies of the data that current and former primaries have. Only needed in the phase `in_doubt`. Undefined if a
   * node has not answered.
   */
  copies: readonly { node: string; epoch: number }[] | undefined;
  /** A fresh random id, for a new standby or a rule's token. */
  unusedId: string;
}

/**
 * A call to a node. Each is atomic on its node, and may arrive twice, or long after the leader that sent it is gone.
 */
export type StandbyCall =
  /** Sets the rule unless another is set, waits until it is in effect, and then returns the end of the WAL. */
  | { kind: 'require'; node: string; rule: SyncRule }
  /** Removes this rule, and no other. */
  | { kind: 'release'; node: string; rule: SyncRule }
  /**
   * Disconnects the clone from the primary, replays its WAL, and makes it the node's copy of the database's volume,
   * unless that copy has already reached `epoch`.
   */
  | { kind: 'promote'; node: string; clone: string; epoch: number }
  /** Raises the epoch of the node's copy, if its current epoch equals `found`. */
  | { kind: 'reclaim'; node: string; found: number; epoch: number };

/** `refused` means that the call's precondition does not hold. Any other failure gives no result at all. */
export type StandbyCallResult = 'done' | 'refused' | { barrier: Lsn };

/** Why there is nothing to do now. `protected` is the good case: the standby is in sync. */
export type StandbyWaitReason =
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

/**
 * The next step: store a new record, make a call, or wait. A record is only stored if the record from which it was
 * decided has not changed.
 */
export type StandbyStep = { record: StandbyPair } | { call: StandbyCall } | { wait: StandbyWaitReason };
