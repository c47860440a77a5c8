/** A dry run of changes to services: asks the managers what the changes would do to the tasks. */
import { SwarmError } from '../../lib/errors.js';
import { collectItems } from '../../lib/listing.js';
import type { AppUpgradePreview } from '../../proto/gen/swarm/v1/AppUpgradePreview.js';
import type { DataProblem } from '../../proto/gen/swarm/v1/DataProblem.js';
import type { ServiceDowntime } from '../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { PreviewRequest } from '../../proto/gen/swarm/v1/PreviewRequest.js';
import type { ServicePreview } from '../../proto/gen/swarm/v1/ServicePreview.js';
import type { Node, ServiceSpec, Task } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import type { Question } from '../questions/question.js';

export interface ChangeForecast {
  previews: readonly ServicePreview[];
  /** The running tasks that would be replaced. */
  restarted: readonly Task[];
  /** Nodes by id. Empty if no task would be replaced. */
  nodes: ReadonlyMap<string, Node>;
  /** How many more addresses the ingress network would need. */
  ingressShortage: number;
  /** Problems that the changes would cause for the data in volumes or host folders. */
  dataProblems: readonly DataProblem[];
  /** What the user must accept. */
  questions: readonly Question[];
  downtimes: readonly ServiceDowntime[];
  appUpgrade?: AppUpgradePreview | null;
  /** Set if the changes would pause the following of a git branch. */
  followWarning?: string | undefined;
}
export type ForecastAccess = ClusterAccess<'preview' | 'listTasks' | 'listNodes'>;

export const EMPTY_FORECAST: ChangeForecast = {
  previews: [],
  restarted: [],
  nodes: new Map(),
  ingressShortage: 0,
  dataProblems: [],
  questions: [],
  downtimes: [],
};

/**
 * Changes nothing in the cluster. `cluster` is the managers' API, and `call` has the options for each request. Throws
 * the error with which the managers would reject the changes.
 */
export async function fetchForecast(
  request: PreviewRequest,
  { cluster, call }: ForecastAccess,
): Promise<ChangeForecast> {
  if (request.specs.length + request.remove_services.length + request.networks.length === 0) return EMPTY_FORECAST;
  const response = await cluster.preview(request, call);
  const {
    services: previews,
    ingress_addresses_missing: ingressShortage,
    data_problems: dataProblems,
    questions,
    downtimes,
    follow_warning: followWarning,
    app_upgrade: appUpgrade,
  } = response;
  const ids = new Set(previews.flatMap(({ restarted_task_ids }) => restarted_task_ids));
  const findings = { previews, ingressShortage, dataProblems, questions, downtimes, followWarning, appUpgrade };
  if (ids.size === 0) return { ...EMPTY_FORECAST, ...findings };
  const names = previews.filter(({ restarted_task_ids }) => restarted_task_ids.length > 0).map(({ name }) => name);
  const [tasks, nodes] = await Promise.all([
    cluster.listTasks({ filters: { service: { values: names } } }, call).then(({ tasks }) => collectItems(tasks)),
    cluster.listNodes({ filters: {} }, call).then(({ nodes }) => collectItems(nodes)),
  ]);
  return {
    ...findings,
    restarted: tasks.filter(({ id }) => ids.has(id)),
    nodes: new Map(nodes.map((node) => [node.id, node])),
  };
}

/**
 * Like `fetchForecast`, but returns an empty forecast if the changes are rejected. Callers only need it for warnings,
 * and the rejection is reported when the change is stored.
 */
export async function fetchForecastOrEmpty(
  specs: ServiceSpec[],
  access: ForecastAccess,
  options: Pick<PreviewRequest, 'is_rollback' | 'skip_backup'> = {},
): Promise<ChangeForecast> {
  try {
    return await fetchForecast({ specs, remove_services: [], networks: [], ...options }, access);
  } catch (error) {
    if (error instanceof SwarmError && !error.retryable) return EMPTY_FORECAST;
    throw error;
  }
}
