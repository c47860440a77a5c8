/**
 * Applies label filters to list responses for roles below `admin`. The filters run on the redacted labels, so that they
 * cannot reveal hidden values (model/access/label-filter.ts).
 */
import { filterLazyList } from '../../../lib/listing.js';
import type { MethodsWithMinRole } from '../../../model/access/table.js';
import type { ClusterApi } from '../../../model/cluster-api.js';

export type LabelPredicate = (labels: Record<string, string>) => boolean;

type NonAdminCall = MethodsWithMinRole<'view' | 'deploy'>;
type ListCall = {
  [Name in NonAdminCall]: 'filters' extends keyof Parameters<ClusterApi[Name]>[0] ? Name : never;
}[NonAdminCall];
type ListResponse<Name extends ListCall> = Awaited<ReturnType<ClusterApi[Name]>>;

/** The compiler requires a row for each call with filters. The labels of nodes are not hidden. */
export const LIST_FILTERS: {
  readonly [Name in Exclude<ListCall, 'listNodes'>]: (
    list: ListResponse<Name>,
    matches: LabelPredicate,
  ) => ListResponse<Name>;
} = {
  listServices: ({ services }, matches) => ({
    services: filterLazyList(services, (item) => matches(item.service.spec.labels)),
  }),
  listTasks: ({ tasks }, matches) => ({ tasks: filterLazyList(tasks, (item) => matches(item.service_labels)) }),
  listSecrets: ({ secrets }, matches) => ({ secrets: filterLazyList(secrets, (item) => matches(item.spec.labels)) }),
  listConfigs: ({ configs }, matches) => ({ configs: filterLazyList(configs, (item) => matches(item.spec.labels)) }),
  listNetworks: ({ networks }, matches) => ({
    networks: filterLazyList(networks, (item) => matches(item.spec.labels)),
  }),
};
