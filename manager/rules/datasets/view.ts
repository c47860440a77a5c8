/** Computes the writes that keep the store's datasets up to date. Pure. */
import { DatasetObserver, isUnused } from '../../../model/dataset/observe.js';
import { groupWriteRecords, type DirectoryWriter } from '../../../model/dataset/reports.js';
import { listServiceKeys } from '../../../model/dataset/use.js';
import type { StoreChange, StoreView } from '../../store/types.js';

/** Returns the names of all services that may have data, also those that were removed. */
export const listDataServices = (view: StoreView): Set<string> =>
  new Set([
    ...[...view.services.values()]
      .filter(({ spec }) => spec.task_template.container_spec.mounts.length > 0)
      .map(({ spec }) => spec.name),
    ...[...view.nodes.values()].flatMap((node) => [...groupWriteRecords(node).keys()]),
    ...[...view.datasets.values()].flatMap(listServiceKeys),
  ]);

/** Returns the writes that bring the datasets of these services up to date. */
export function observeServices(
  view: StoreView,
  names: Iterable<string>,
  imported?: readonly DirectoryWriter[],
): (StoreChange & { kind: 'dataset' })[] {
  const observer = new DatasetObserver(view);
  for (const name of names) observer.observeService(name, imported);
  return observer.datasets.map((object) => {
    const action = isUnused(object) ? 'remove' : view.datasets.get(object.id) ? 'update' : 'create';
    return { action, kind: 'dataset', object };
  });
}
