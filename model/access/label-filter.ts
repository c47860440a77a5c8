/**
 * Splits the filters of a list request (such as `--filter label=key=value`) for users whose role does not let them see
 * the values of labels. A filter by a label's value would confirm a guess of that value, so such filters are applied
 * only after the values have been hidden.
 */
import { hasLabel } from '../labels.js';
import { isVisibleLabel } from './hiding.js';

type Filters = Record<string, { values: string[] }>;

interface SplitFilters {
  /** The filters that may safely be applied to the stored objects. */
  safe: Filters;
  /** Applies the remaining filters. `labels`: those of an object whose values are already hidden. */
  matchesLabels: (labels: Record<string, string>) => boolean;
}

export function splitFilters({ label, ...others }: Filters): SplitFilters {
  const labelFilters = label?.values ?? [];
  const isSafe = (filter: string): boolean => !filter.includes('=') || isVisibleLabel(filter.split('=', 1).join());
  const [safeFilters, valueFilters] = [labelFilters.filter(isSafe), labelFilters.filter((filter) => !isSafe(filter))];
  return {
    safe: safeFilters.length > 0 ? { ...others, label: { values: safeFilters } } : others,
    matchesLabels: (labels) => valueFilters.every((filter) => hasLabel(labels, filter)),
  };
}
