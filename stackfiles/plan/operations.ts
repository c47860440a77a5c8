/** A plan is data. The same operations are printed and carried out. */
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
import type { Difference } from '../../model/words/differences.js';
import type { Change } from '../../model/words/field-changes.js';

export interface Plan {
  stack: string;
  /** In the order in which they must be carried out. */
  operations: Operation[];
  /** Set for a rollback: the number of the revision that it returns to. */
  restores?: number;
  /** The names of the jobs and migrations that get their version without a run. */
  skipped?: string[];
  /** Of a rollback: what was removed with the stack, and is created again first. */
  recovered?: ObjectName[];
  /** As in DeployStackRequest. */
  lostFolders?: string[];
  /** What the nodes copy into volumes before the first service changes. */
  converted?: readonly ConvertedFolder[];
  /** The names of the stack's services that the files lack, and that keep running. */
  orphans?: string[];
  /** The names of the variables that are stored together with the revision. */
  setVariables?: string[];
  /** About the plan as a whole. */
  warnings?: string[];
}
export type Operation = NetworkOperation | ServiceOperation | ObjectOperation<'secret'> | ObjectOperation<'config'>;
export type Action = 'create' | 'update' | 'unchanged' | 'remove';

interface Described {
  /** For programs, under the names of `inspect`. */
  changes: Change[];
  /** The same for people. */
  differences: Difference[];
}

/** A change of a service. `current` is the service as it was read. An update applies to that version only. */
export type ServiceOperation = Described & {
  kind: 'service';
  name: string;
  /** What people should know about it. */
  why?: string;
  /** Only its failed run is repeated. */
  isRetry?: true;
  /** What its mounts of the project become, and which of their files change. */
  files?: string[];
} & (
    | { action: 'create'; current: null; spec: ServiceSpec }
    | { action: 'update' | 'unchanged'; current: Service; spec: ServiceSpec }
    | { action: 'remove'; current: Service; spec: null }
  );

/** A network is created once and never changed. */
export type NetworkOperation = Described & {
  kind: 'network';
  name: string;
  /** Fields in which the existing network differs from the file. The old values stay. */
  kept: Change[];
} & (
    | { action: 'create'; current: null; spec: NetworkSpec }
    | { action: 'unchanged'; current: Network; spec: NetworkSpec }
  );

export type ObjectKind = keyof Objects;
export interface Objects {
  secret: { stored: Secret; spec: SecretSpec };
  config: { stored: Config; spec: ConfigSpec };
}

/** A change of one version of a secret or config. */
export type ObjectOperation<K extends ObjectKind> = Described & {
  kind: K;
  /** The name of this version in the cluster. */
  name: string;
  /** The reason, for people. Empty if none is needed. */
  why: string;
} & (
    | { action: 'create'; current: null; spec: Objects[K]['spec'] }
    | { action: 'update' | 'unchanged'; current: Objects[K]['stored']; spec: Objects[K]['spec'] }
    | { action: 'remove'; current: Objects[K]['stored']; spec: null }
  );

/** An operation without its specification, which may contain the data of a secret. */
export interface Step extends Described, Pick<Operation, 'action' | 'kind' | 'name'> {
  /** Null for an object that does not exist yet. */
  id: string | null;
  /** The reason, for people. */
  why?: string;
  isRetry?: true;
  files?: string[];
}

export const stepOf = ({ action, kind, name, current, changes, differences, ...rest }: Operation): Step => ({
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
export const noChanges = (): Described => ({ changes: [], differences: [] });
