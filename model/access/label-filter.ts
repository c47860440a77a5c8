/**
 * Splits list filters for users from whom label values are hidden. A filter by a label's value would confirm a guess of
 * that value, so such filters are applied only after the values have been hidden.
 */
import { hasLabel } from '../labels.js';
import { isOpenLabel } from './hiding.js';

type Filters = Record<string, { values: string[] }>;

interface SplitFilters {
  /** The filters that may safely be applied to the stored objects. */
  open: Filters;
  /** Applies the remaining filters. `labels`: those of an object whose values are already hidden. */
  fits: (labels: Record<string, string>) => boolean;
}

export function splitFilters({ label, ...others }: Filters): SplitFilters {
  const all = label?.values ?? [];
  const isOpen = (wanted: string): boolean => !wanted.includes('=') || isOpenLabel(wanted.split('=', 1).join());
  const [values, rest] = [all.filter(isOpen), all.filter((wanted) => !isOpen(wanted))];
  return {
    open: values.length > 0 ? { ...others, label: { values } } : others,
    fits: (labels) => rest.every((wanted) => hasLabel(labels, wanted)),
  };
}
