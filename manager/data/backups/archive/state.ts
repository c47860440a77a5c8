/**
 * The state of one reconciliation of a WAL archive, and the steps that change it. next-step.ts and answers.ts decide on
 * these.
 */
import type { Millis } from '../../../../lib/clock.js';
import type { Random } from '../../../../lib/random.js';
import type { ArchivePart } from '../../../../model/volume/calls/archive.js';
import type { StoredBackup } from '../../../../model/volume/calls/backup.js';
import type { ResultOf } from '../../../../model/volume/calls/calls.js';
import type { ArchiveStatus, Task, Volume } from '../../../../proto/types.js';
import type { StoreChange, StoreView } from '../../../store/types.js';
import type { Report, ReplicationSettings } from '../driver.js';

/** What a leader remembers between reconciliations. Without it, work is only repeated. */
export interface ArchiveMemory {
  /** What the last shipment has stored. */
  shipped?: string;
  /** The status has the fingerprint of all that the receiver has got from the task that has ended. */
  isSealed?: boolean;
  /** Since when the database or its receiver has not been ready. Monotonic, as is the next one. */
  waitsSince?: Millis | undefined;
  tidied?: { at: Millis; snapshot: string };
}

/** What this reconciliation has found out so far. */
export interface ArchiveProgress {
  began: Millis;
  /** The task whose WAL is archived. Undefined: none serves, or the volume no longer wants that. */
  task: Task | undefined;
  report?: Report;
  /** The chain has been chosen for that report. */
  isJoined?: boolean;
  /** Parts that no base backup needs. */
  needless?: string[];
  /** Of a call that the rest of the reconciliation does not depend on. */
  failure?: string;
  /** The calls that have ended, well or not. None is made twice. */
  called: readonly Call[];
}

export interface State {
  view: StoreView;
  volume: Volume;
  /** That of the volume, or a blank one. */
  status: ArchiveStatus;
  progress: ArchiveProgress;
  memory: ArchiveMemory;
  now: Millis;
  monotonic: Millis;
  random: Random;
}

interface Calls {
  /** Fingerprints what the receiver has got from a task that has ended. */
  seal: { call: object; result: ResultOf<'archive-fingerprint'> };
  examine: { call: { task: Task; settings: ReplicationSettings }; result: Report | { awaits: string } };
  /** Stores the end of a chain in its own target, before another chain begins. */
  close: { call: object; result: unknown };
  /** `content`: for `ArchiveMemory.shipped`. */
  ship: { call: { content: string; segmentsMax?: number }; result: ResultOf<'archive-ship'> };
  /** Stores what an earlier receiver has left on a node, and removes its volume. */
  clear: { call: { nodeId: string }; result: unknown };
  list: { call: object; result: { parts: ArchivePart[]; backups: StoredBackup[] } };
  forget: { call: { snapshots: string[] }; result: unknown };
  /** Drops the replication slot and the role. */
  release: { call: { task: Task }; result: unknown };
}

export type Call = { [Kind in keyof Calls]: { kind: Kind } & Calls[Kind]['call'] }[keyof Calls];
export type Answer = {
  [Kind in keyof Calls]: { kind: Kind; result: Calls[Kind]['result'] } & Calls[Kind]['call'];
}[keyof Calls];

/** The writes are one transaction, and come first. */
export interface Step {
  /** Null removes it. */
  status?: Partial<ArchiveStatus> | null;
  changes?: StoreChange[];
  progress?: Partial<ArchiveProgress>;
  memory?: ArchiveMemory;
  call?: Call;
  /** Ends the reconciliation. The next one is due after this time, or only after a change in the store. */
  next?: Millis | 'on change';
}
