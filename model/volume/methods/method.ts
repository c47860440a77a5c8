/** What a method of backups is to users. manager/data/backups/methods.ts has what each one does. */
import type { BackupPolicy, ServiceSpec } from '../../../proto/types.js';

export type MethodName = Exclude<BackupPolicy['method'], 'unset'>;

/** The keys of `x-backup` that only one method has. */
export type OwnKey = 'dump' | 'load' | 'same_dump' | 'load_offline' | 'max_log_size' | 'test_query';

export interface BackupMethod {
  /** Follows its name, in the sentence that explains all methods. */
  summary: string;
  /** The commands that users must give it, each with what it does. */
  commands?: Partial<Record<OwnKey, string>>;
  /** Its other keys. */
  options?: readonly OwnKey[];
  /** Those of its keys that a restore needs. They may stay when a volume changes to another method. */
  lasting?: readonly OwnKey[];
  /** What a stack file gets for the keys that it leaves out. */
  defaults?: { schedule: string; keep: Partial<NonNullable<BackupPolicy['keep']>> };
  /** It runs commands in a task of the service. */
  runsInTask?: true;
  /** It stops the tasks for a second pass. */
  stopsTasks?: true;
  /** A restore must know when a container of the service is ready. */
  needsReady?: true;
  /** Returns why it cannot work with the service in whose task it runs. */
  fault?(spec: ServiceSpec, policy: BackupPolicy): string | undefined;
  /** About the same service. `source`: that of the volume's mount. */
  warnings?(spec: ServiceSpec, source: string, policy: BackupPolicy): string[];
  /** Says what it changes in that service, for the plan that begins to use it. */
  effects?(policy: BackupPolicy): string;
}
