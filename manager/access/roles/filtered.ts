/**
 * Applies label filters to list responses for roles below `admin`. The filters run on the redacted labels, so that they
 * cannot reveal hidden values (model/access/label-filter.ts).
 */
import { filterListing } from '../../../lib/listing.js';
import type { CallsOf } from '../../../model/access/table.js';
import type { ClusterApi } from '../../../model/cluster-api.js';

export type Fits = (labels: Record<string, string>) => boolean;

type Open = CallsOf<'view' | 'deploy'>;
type ListCall = { [Name in Open]: 'filters' extends keyof Parameters<ClusterApi[Name]>[0] ? Name : never }[Open];
type List<Name extends ListCall> = Awaited<ReturnType<ClusterApi[Name]>>;

/** The compiler requires a row for each call with filters. The labels of nodes are not hidden. */
export const FILTERED: {
  readonly [Name in Exclude<ListCall, 'listNodes'>]: (list: List<Name>, fits: Fits) => List<Name>;
} = {
  listServices: ({ services }, fits) => ({ services: filterListing(services, (one) => fits(one.service.spec.labels)) }),
  listTasks: ({ tasks }, fits) => ({ tasks: filterListing(tasks, (one) => fits(one.service_labels)) }),
  listSecrets: ({ secrets }, fits) => ({ secrets: filterListing(secrets, (one) => fits(one.spec.labels)) }),
  listConfigs: ({ configs }, fits) => ({ configs: filterListing(configs, (one) => fits(one.spec.labels)) }),
  listNetworks: ({ networks }, fits) => ({ networks: filterListing(networks, (one) => fits(one.spec.labels)) }),
};
