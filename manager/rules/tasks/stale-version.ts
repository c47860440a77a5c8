import { staleOriginals, volumeMountsOf } from '../../../model/host-paths/conversion.js';
import { STACK_LABEL } from '../../../model/labels.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/kinds.js';

/** Returns why `earlier` must never run again: it mounts a folder that was converted to a volume of `current`. Pure. */
export function whyVersionStale(
  view: StoreView,
  current: ServiceSpec,
  earlier: Pick<ServiceSpec, 'task_template'>,
): string | undefined {
  const converted = view.stackRevisions
    .byStack(current.labels[STACK_LABEL] ?? '')
    .flatMap(({ conversion }) => conversion?.folders ?? []);
  return staleOriginals(
    earlier,
    converted.filter((folder) => volumeMountsOf(current, folder).length > 0),
  )[0];
}
