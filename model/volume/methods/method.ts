/**
 * The user-facing definition of a backup method: its keys, validation and texts. manager/data/backups/methods.ts has
 * the implementations.
 */
import type { BackupPolicy, ServiceSpec } from '../../../proto/types.js';

export type MethodName = Exclude<BackupPolicy['method'], 'unset'>;

/** The keys of `x-backup` that only one method has. */
export type OwnKey = 'dump' | 'load' | 'same_dump' | 'load_offline' | 'max_log_size' | 'test_query';

export interface BackupMethod {
  /** A phrase that follows the method's name, in the sentence that explains all methods. */
  summary: string;
  /** The keys for the commands that users must provide, each with a description. */
  commands?: Partial<Record<OwnKey, string>>;
  /** The method's other keys. */
  options?: readonly OwnKey[];
  /** The keys that a restore needs. They may remain in the policy when a volume changes to another method. */
  lasting?: readonly OwnKey[];
  /** The defaults for keys that a stack file omits. */
  defaults?: { schedule: string; keep: Partial<NonNullable<BackupPolicy['keep']>> };
  /** The method runs commands in a task of the service. */
  runsInTask?: true;
  /** The method stops the tasks for a second pass over the files. */
  stopsTasks?: true;
  /** A restore must know when a container of the service is ready. */
  needsReady?: true;
  /** Returns why the method cannot work with the service in whose task it runs. */
  fault?(spec: ServiceSpec, policy: BackupPolicy): string | undefined;
  /** Returns warnings about the service in whose task the method runs. `source` is the source of the volume's mount. */
  warnings?(spec: ServiceSpec, source: string, policy: BackupPolicy): string[];
  /** Describes what the method changes in the service. Shown in the plan of the deploy that first uses the method. */
  effects?(policy: BackupPolicy): string;
}
