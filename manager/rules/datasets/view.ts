/** Gives the rules their datasets, also while a manager of the last release keeps the store from having any. Pure. */
import { DatasetObserver, isUnused } from '../../../model/dataset/observe.js';
import { groupWriteRecords, listEarlierFolderWriters } from '../../../model/dataset/reports.js';
import { listServiceKeys } from '../../../model/dataset/use.js';
import { DATASETS_LEVEL } from '../../../model/features/levels.js';
import { DatasetTable } from '../../store/tables.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { getClusterLevel } from '../objects/levels.js';

export const storesDatasets = (view: StoreView): boolean => getClusterLevel(view) >= DATASETS_LEVEL;

/** Returns the names of all services that may have data, also those that were removed. */
export const listDataServices = (view: StoreView): Set<string> =>
  new Set([
    ...[...view.services.values()]
      .filter(({ spec }) => spec.task_template.container_spec.mounts.length > 0)
      .map(({ spec }) => spec.name),
    ...[...view.nodes.values()].flatMap((node) => [...groupWriteRecords(node).keys()]),
    ...[...view.nodes.values()].flatMap(listEarlierFolderWriters).map(({ service }) => service),
    ...[...view.datasets.values()].flatMap(listServiceKeys),
  ]);

/** Returns the writes that bring the datasets of these services up to date. */
export function observeServices(view: StoreView, names: Iterable<string>): (StoreChange & { kind: 'dataset' })[] {
  const observer = new DatasetObserver(view);
  for (const name of names) observer.observeService(name);
  return observer.datasets.map((object) => {
    const action = isUnused(object) ? 'remove' : view.datasets.get(object.id) ? 'update' : 'create';
    return { action, kind: 'dataset', object };
  });
}

/** A draft has its own table of services, so what it computes never reaches a real decision. */
const importCache = new WeakMap<StoreView['services'], { index: number; datasets: DatasetTable }>();

export function withDatasets(view: StoreView): StoreView {
  if (storesDatasets(view) || view.datasets.size > 0) return view;
  let imported = importCache.get(view.services);
  if (imported?.index !== view.index) {
    imported = { index: view.index, datasets: new DatasetTable() };
    for (const { object } of observeServices(view, listDataServices(view))) imported.datasets.put(object);
    importCache.set(view.services, imported);
  }
  return { ...view, datasets: imported.datasets, cluster: () => view.cluster() };
}
