/**
 * The user-facing definition of a backup method, which users choose in a volume's `x-backup` in a stack file: its keys,
 * validation and texts. The managers have the implementations. A `BackupPolicy` is the stored form of `x-backup`.
 */
import type { Warning } from '../../warnings/warning.js';
import type { BackupPolicy, ServiceSpec } from '../../../proto/types.js';

export type BackupMethodName = Exclude<BackupPolicy['method'], 'unset'>;

/** The keys of `x-backup` that only one method has. */
export type MethodSpecificKey =
  | 'dump'
  | 'load'
  | 'same_dump'
  | 'load_offline'
  | 'max_log_size'
  | 'test_query'
  | 'max_freeze';

export interface BackupMethod {
  /** A phrase that follows the method's name, in the sentence that explains all methods. */
  summary: string;
  /** The keys for the commands that users must provide, each with a description. */
  commands?: Partial<Record<MethodSpecificKey, string>>;
  /** The method's other keys. */
  options?: readonly MethodSpecificKey[];
  /** The keys that a restore needs. They may remain in the policy when a volume changes to another method. */
  restoreKeys?: readonly MethodSpecificKey[];
  /** The defaults for keys that a stack file omits. */
  defaults?: { schedule: string; keep: Partial<NonNullable<BackupPolicy['keep']>> };
  /** The method runs commands in a task of the service. */
  runsInTask?: true;
  /** The method first copies the files while the tasks run, and then stops the tasks to copy what has changed. */
  stopsTasks?: true;
  /** The method stores a private copy of the files, which the node completes while the tasks are frozen. */
  freezesTasks?: true;
  /** A restore must know when a container of the service is ready. */
  needsReady?: true;
  /** Returns why the method cannot work with the service in whose task it runs. */
  findProblem?(spec: ServiceSpec, policy: BackupPolicy): string | undefined;
  /** Returns warnings about the service in whose task the method runs. `source` is the source of the volume's mount. */
  listWarnings?(spec: ServiceSpec, source: string, policy: BackupPolicy): Warning[];
  /** Describes what the method changes in the service. Shown in the plan of the deploy that first uses the method. */
  describeEffects?(policy: BackupPolicy): string;
}
