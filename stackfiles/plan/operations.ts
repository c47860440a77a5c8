/**
 * What a deploy or a rollback would do. A plan is data: the same operations are printed and executed. The cluster
 * stores each deploy as a numbered revision. Project files are bind-mounted files beside the stack file, which a deploy
 * uploads.
 */
import type { ConvertedFolder } from '../../proto/gen/swarm/v1/ConvertedFolder.js';
import type { ObjectName } from '../../proto/gen/swarm/v1/ObjectName.js';
import type {
  Config,
  ConfigSpec,
  Network,
  NetworkSpec,
  Secret,
  SecretSpec,
  Service,
  ServiceSpec,
} from '../../proto/types.js';
import type { SettingDifference } from '../../model/words/differences.js';
import type { FieldChange } from '../../model/words/field-changes.js';
import type { Warning } from '../../model/warnings/warning.js';

export interface DeployPlan {
  stack: string;
  /** In execution order. */
  operations: PlanOperation[];
  /** Set for a rollback: the number of the revision that it returns to. */
  restores?: number;
  /**
   * The names of the jobs and migrations (jobs that other services wait for) that get their new specification without
   * running again.
   */
  skipped?: string[];
  /** For a rollback: the names of the services that were stopped when the stack was removed, and return stopped. */
  stopped?: string[];
  /** For a rollback: the objects that were removed with the stack, and are created again first. */
  recovered?: ObjectName[];
  /**
   * The volumes for which no manager could provide the project files of the last deploy, so that the plan could not
   * compare them.
   */
  lostFolders?: string[];
  /** The host folders that nodes copy into volumes before the first service changes (`--convert-folders`). */
  converted?: readonly ConvertedFolder[];
  /** The names of the stack's services that are no longer in the files, and keep running. */
  orphans?: string[];
  /** Those of `orphans` that the files still have, for profiles that are not active. */
  inactive?: string[];
  /** The names of the stack's variables whose values the deploy stores in the cluster, together with the revision. */
  setVariables?: string[];
  /** Warnings about the plan as a whole. */
  warnings?: Warning[];
}
export type PlanOperation = NetworkOperation | ServiceOperation | ObjectOperation<'secret'> | ObjectOperation<'config'>;
export type PlanAction = 'create' | 'update' | 'unchanged' | 'remove';

export const hasChanges = ({ operations, setVariables }: DeployPlan): boolean =>
  setVariables !== undefined || operations.some(({ action }) => action !== 'unchanged');

export const listPlannedSpecs = ({ operations }: DeployPlan): ServiceSpec[] =>
  operations.flatMap((operation) => (operation.kind === 'service' && operation.spec) || []);

interface ChangeDescription {
  /** The changed fields for scripts, named as in `inspect`. */
  changes: FieldChange[];
  /** The same changes for people, named by their keys in the stack file. */
  differences: SettingDifference[];
}

/** A change of a service. `current` is the service as it was read. An update fails if the service has changed since. */
export type ServiceOperation = ChangeDescription & {
  kind: 'service';
  name: string;
  /** An explanation for the user. */
  why?: string;
  /** The operation only repeats a failed run of the service, and changes no setting. */
  isRetry?: true;
  /** Lines that describe what the service's mounts of project files become, and which files change. */
  files?: string[];
} & (
    | { action: 'create'; current: null; spec: ServiceSpec }
    | { action: 'update' | 'unchanged'; current: Service; spec: ServiceSpec }
    | { action: 'remove'; current: Service; spec: null }
  );

/** A network is created once and never changed. */
export type NetworkOperation = ChangeDescription & {
  kind: 'network';
  name: string;
  /** Fields in which the existing network differs from the file. The old values stay. */
  kept: FieldChange[];
} & (
    | { action: 'create'; current: null; spec: NetworkSpec }
    | { action: 'unchanged'; current: Network; spec: NetworkSpec }
  );

export type ObjectKind = keyof SecretOrConfigTypes;
/** The types of the stored object and of its specification, for secrets and for configs. */
export interface SecretOrConfigTypes {
  secret: { stored: Secret; spec: SecretSpec };
  config: { stored: Config; spec: ConfigSpec };
}

/** A change of one version of a secret or config. */
export type ObjectOperation<K extends ObjectKind> = ChangeDescription & {
  kind: K;
  /** The name of this version in the cluster. */
  name: string;
  /** An explanation for the user. Empty if none is needed. */
  why: string;
} & (
    | { action: 'create'; current: null; spec: SecretOrConfigTypes[K]['spec'] }
    | {
        action: 'update' | 'unchanged';
        current: SecretOrConfigTypes[K]['stored'];
        spec: SecretOrConfigTypes[K]['spec'];
      }
    | { action: 'remove'; current: SecretOrConfigTypes[K]['stored']; spec: null }
  );

/** An operation without its specification, which may contain the data of a secret. */
export interface PlanStep extends ChangeDescription, Pick<PlanOperation, 'action' | 'kind' | 'name'> {
  /** Null for an object that does not exist yet. */
  id: string | null;
  /** An explanation for the user. */
  why?: string;
  isRetry?: true;
  files?: string[];
}

export const toPlanStep = ({
  action,
  kind,
  name,
  current,
  changes,
  differences,
  ...rest
}: PlanOperation): PlanStep => ({
  action,
  kind,
  name,
  id: current?.id ?? null,
  changes,
  differences,
  ...('why' in rest && rest.why && { why: rest.why }),
  ...('isRetry' in rest && rest.isRetry && { isRetry: true }),
  ...('files' in rest && rest.files && { files: rest.files }),
});

/** For an operation that changes no field. */
export const createEmptyChanges = (): ChangeDescription => ({ changes: [], differences: [] });
