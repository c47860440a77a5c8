/**
 * The types for the loop that archives a PostgreSQL database's WAL: the state of one reconciliation, and the steps that
 * change it.
 *
 * A "receiver" service streams the WAL to another node, which uploads ("ships") it to the backup storage (the "target")
 * in batches called "parts". A "chain" is one unbroken history of WAL, and a "fingerprint" is a checksum by which that
 * history is recognized.
 */
import type { Millis } from '../../../../lib/clock.js';
import type { Random } from '../../../../lib/random.js';
import type { ArchivePart } from '../../../../model/volume/calls/archive.js';
import type { StoredBackup } from '../../../../model/volume/calls/backup.js';
import type { NodeCallResult } from '../../../../model/volume/calls/calls.js';
import type { ArchiveStatus, Task, Volume } from '../../../../proto/types.js';
import type { StoreChange, StoreView } from '../../../store/types.js';
import type { DatabaseReport, ReplicationSettings } from '../driver.js';

/** What a leader remembers between reconciliations. Losing it only repeats work. */
export interface ArchiveMemory {
  /** Identifies the WAL that was last shipped, so that the same WAL is not shipped again. */
  shipped?: string;
  /**
   * Set after the database's task has terminated: whether the archive status has the fingerprint of all WAL that the
   * receiver got from that task. The call `seal` computes that fingerprint.
   */
  isSealed?: boolean;
  /** Since when the database or its receiver has not been ready, in monotonic time. */
  waitsSince?: Millis | undefined;
  /**
   * When the archive was last searched for obsolete parts (in monotonic time), and the restic snapshot id of the latest
   * backup at that time.
   */
  lastCleanup?: { at: Millis; snapshot: string };
}

/** What this reconciliation has found out so far. */
export interface ArchiveProgress {
  startedAt: Millis;
  /** The task whose WAL is archived. Undefined if no task is serving, or the volume no longer needs an archive. */
  task: Task | undefined;
  /** The state of the database's WAL, as the call `examine` has returned it. */
  report?: DatabaseReport;
  /** Whether it has been decided which chain the database's WAL, as described in `report`, belongs to. */
  isJoined?: boolean;
  /** Parts that no base backup needs. */
  obsoleteParts?: string[];
  /** The error of a failed call that the rest of the reconciliation does not depend on. */
  failure?: string;
  /** The calls that have been made, successfully or not. No call is made twice. */
  called: readonly ArchiveCall[];
}

export interface ArchiveState {
  view: StoreView;
  volume: Volume;
  /** The volume's archive status, or an empty one. */
  status: ArchiveStatus;
  progress: ArchiveProgress;
  memory: ArchiveMemory;
  now: Millis;
  monotonic: Millis;
  random: Random;
}

/** The calls to nodes that a step can make, each with its arguments and its result. */
interface ArchiveCallSchema {
  /** Fingerprints the WAL that the receiver got from a terminated task. */
  seal: { call: object; result: NodeCallResult<'archive-fingerprint'> };
  /** Queries the state of the database's WAL. `awaits` says why the database is not ready yet. */
  examine: { call: { task: Task; settings: ReplicationSettings }; result: DatabaseReport | { awaits: string } };
  /** Ships the last WAL of a chain to the target that this chain has used, before another chain begins. */
  close: { call: object; result: unknown };
  /** Ships the receiver's WAL to the target. `content` is the new value of `ArchiveMemory.shipped`. */
  ship: { call: { content: string; segmentsMax?: number }; result: NodeCallResult<'archive-ship'> };
  /** Stores the WAL that an earlier receiver has left on a node, and removes that receiver's volume. */
  clear: { call: { nodeId: string }; result: unknown };
  /** Lists the parts and the backups in the target. */
  list: { call: object; result: { parts: ArchivePart[]; backups: StoredBackup[] } };
  /** Deletes parts, by their restic snapshot ids. */
  forget: { call: { snapshots: string[] }; result: unknown };
  /** Drops the replication slot and the PostgreSQL role that the receiver has used. */
  release: { call: { task: Task }; result: unknown };
}

export type ArchiveCall = {
  [Kind in keyof ArchiveCallSchema]: { kind: Kind } & ArchiveCallSchema[Kind]['call'];
}[keyof ArchiveCallSchema];
export type ArchiveCallResult = {
  [Kind in keyof ArchiveCallSchema]: {
    kind: Kind;
    result: ArchiveCallSchema[Kind]['result'];
  } & ArchiveCallSchema[Kind]['call'];
}[keyof ArchiveCallSchema];

/** One step of a reconciliation. Its writes form one transaction, which is committed before `call` is made. */
export interface ArchiveStep {
  /** Changes to the archive status. Null removes the status. */
  status?: Partial<ArchiveStatus> | null;
  changes?: StoreChange[];
  progress?: Partial<ArchiveProgress>;
  memory?: ArchiveMemory;
  call?: ArchiveCall;
  /** Ends the reconciliation. The next one is due after this time, or only after a change in the cluster store. */
  next?: Millis | 'on change';
}
