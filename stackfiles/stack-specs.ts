/**
 * The desired state of a stack, as its files describe it. `convertProject` produces it, and the planner compares it
 * with the cluster.
 */
import type { RolloutField } from '../model/disruption/default-order.js';
import type { DriverInput } from '../proto/gen/swarm/v1/Driver.js';
import type { NetworkSpecInput } from '../proto/gen/swarm/v1/NetworkSpec.js';
import type { ServiceSpecInput } from '../proto/gen/swarm/v1/ServiceSpec.js';
import type { VariableGap } from './variables/uses.js';

export interface StackSpecs {
  /**
   * Sorted by name. The specs are incomplete: the planner fills in what depends on the cluster. A mode without a number
   * of tasks keeps the current scale (1 for a new service). References to secrets and configs have the object's `name`
   * in `secret_name` and `config_name`, and an empty id. The `target` of a network is its name.
   */
  services: ServiceSpecInput[];
  /** Networks that services use, sorted by name. */
  networks: StackNetwork[];
  /** All secrets of the files, whether or not a service uses them. */
  secrets: StackObject[];
  configs: StackObject[];
  /**
   * Names of the volumes that get the backup method `postgres` because their service is recognized as PostgreSQL, and
   * not because the files ask for it.
   */
  inferredBackups?: string[];
  /** By service name: which of `update_config` and `rollback_config` have an explicit `order` in the files. */
  chosenOrders?: Record<string, RolloutField[]>;
  /** The names of the services whose `update_config` has an explicit `parallelism` in the files. */
  chosenParallelism?: string[];
  /**
   * The values of the non-secret variables that the cluster stores for the stack. Specifications have only placeholders
   * for them, but some rules need the values.
   */
  plainValues?: ReadonlyMap<string, string>;
  /** The names of the services that the files have only for profiles that are not active. */
  inactiveServices?: string[];
  /** As in `ProjectSource`. */
  ambiguousEnvFiles?: ReadonlyMap<string, ReadonlySet<string>>;
  /** The settings for which a variable or an env file was missing. */
  gaps?: VariableGap[];
  /** The names of the services that run once, such as migrations, for which the files set no restart policy. */
  defaultRestartJobs?: string[];
  /** By service name: those of its dependencies that only `links` gives. */
  linkedDependencies?: Record<string, string[]>;
  /** By service name: its dependencies with `restart: true`, which a deploy does not follow. */
  restartsWith?: Record<string, string[]>;
  /**
   * The services that are deployed with `start-first`. Only set for a deploy without the project's files, which may
   * have been the reason for that order.
   */
  deployedStartFirst?: string[];
}

/** A network in the stack's files. */
export interface StackNetwork {
  /** The key in the stack files. */
  key: string;
  /** The name in the cluster: `<stack>_<key>`, unless the file has a name. */
  name: string;
  /** The network does not belong to the stack and must exist already. `spec` only contains its name. */
  external: boolean;
  /** Includes the label that marks everything that belongs to the stack. */
  spec: NetworkSpecInput;
}

/** A secret or config in the stack's files. */
export interface StackObject {
  kind: 'secret' | 'config';
  /** The key in the stack files. */
  key: string;
  /**
   * The name in the cluster: `<stack>_<key>`, unless the file has a name. If the data changes later, the new version
   * gets this name with a suffix such as `.v2`.
   */
  name: string;
  /** The object does not belong to the stack and must exist already. Only `kind`, `key` and `name` have a meaning. */
  external: boolean;
  /** Empty if the stored files omit the content. */
  data: Buffer;
  /** The stored version that has the omitted content. */
  keptVersionId?: string;
  /** These include the label that marks everything that belongs to the stack. */
  labels: Record<string, string>;
  /** With "golang", `data` is a template. */
  templating: DriverInput | null;
}
