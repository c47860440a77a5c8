/** A filter by the value of a label would confirm a guess. So it is applied to the labels as the holder sees them. */
import { hasLabel } from '../labels.js';
import { isOpenLabel } from './hiding.js';

type Filters = Record<string, { values: string[] }>;

interface SplitFilters {
  /** Those that may be applied to the true objects. */
  open: Filters;
  /** Applies the rest, to the labels of an object whose values are hidden. */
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
