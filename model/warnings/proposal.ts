/**
 * The input of the warning rules: functions that check a user's changes to services before they are stored, and return
 * warnings. They get the changes, and the part of the cluster API that they may call.
 */
import { collectItems } from '../../lib/listing.js';
import type { ConfigSpec, NetworkSpec, ServiceSpec } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import type { ImageSummaries } from '../image/config.js';
import type { ChangeForecast } from '../service/forecast.js';

/** Changes that a user is about to make: to one service, or to a whole stack. */
export interface ProposedChanges {
  /** `before` is the stored specification, or null for a new service. The two may be equal. */
  services: readonly { spec: ServiceSpec; before: ServiceSpec | null }[];
  /** Names of the services that are removed. */
  removed?: readonly string[];
  /** Names of the new volumes that get their data before any task starts. */
  populatedVolumes?: readonly string[];
  /** New networks. */
  networks?: readonly NetworkSpec[];
  /** The configs that a stack's files define. They may not be stored yet. */
  configs?: readonly ConfigSpec[];
  /**
   * The managers' dry run of these changes, if the caller already has it, as when it plans a stack's deploy. Some rules
   * only run if this is set.
   */
  forecast?: ChangeForecast;
  /** The result of `fetchChangedImages`, if the caller already has it. */
  images?: ImageSummaries;
  /** Whether the changes are those of a stack's deploy or rollback. */
  isDeploy?: boolean;
  /** Whether the user may not learn the paths of hosts. */
  hidesHostPaths?: boolean | undefined;
  isRollback?: boolean;
  /** Matters only without a `forecast`. */
  skipsBackup?: boolean | undefined;
  /** Returns the credentials for the service's registry, if the specifications lack them, as those of a plan do. */
  findRegistryAuth?: (spec: ServiceSpec) => Promise<string>;
}

/** The changes, with what is known of the images that they concern. */
export interface InspectedChanges extends ProposedChanges {
  images: ImageSummaries;
}

/** The methods of `ClusterApi` that rules may call. None of them changes anything. */
export type WarningRuleMethod =
  | 'listServices'
  | 'listTasks'
  | 'listNodes'
  | 'listVolumes'
  | 'getCluster'
  | 'getConfig'
  | 'preview'
  | 'findListeners'
  | 'findComposeProjects'
  | 'findImageVolumes'
  | 'listAnonymousVolumes'
  | 'listNetworks'
  | 'listRoutes';
/** The API client (`cluster`), and the context (`call`) to pass to each of its methods. */
export type WarningRuleAccess = ClusterAccess<WarningRuleMethod>;

/** Returns the specifications of all services, as they will be after the changes. */
export async function fetchSpecsAfterChanges(
  { services, removed = [] }: ProposedChanges,
  { cluster, call }: WarningRuleAccess,
): Promise<ServiceSpec[]> {
  const stored = await collectItems((await cluster.listServices({ filters: {} }, call)).services);
  const specs = [...stored.map(({ service }) => service.spec), ...services.map(({ spec }) => spec)];
  return [...new Map(specs.map((spec) => [spec.name, spec])).values()].filter(({ name }) => !removed.includes(name));
}
