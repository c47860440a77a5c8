/**
 * Finds the stores that the image of a service opens itself. That it has opened one is a fact, and holds a rollback.
 * That it converts logs, assets or a database which it only calls is a guess, and holds none. Pure.
 */
import type { ServiceSpec } from '../../proto/types.js';
import { hasDatabaseFiles } from '../dataset/writers.js';
import { areOverlapping } from '../directories/directory.js';
import { isStorePath } from '../directories/stores.js';
import {
  holdsConvertibleData,
  listConvertibleData,
  readConvertsData,
  type ConvertibleData,
  type KeptVolumeView,
} from './definition.js';

/** For clients, which know only what the specification tells. */
export const NO_RECORDS: KeptVolumeView = {
  nodes: { values: () => [] },
  volumes: { byOwner: () => [], byName: () => [] },
};

function isStore(view: KeptVolumeView, data: ConvertibleData): boolean {
  const { owner, mount } = data;
  if (isStorePath(owner.task_template.container_spec, mount.target)) return true;
  if (mount.source === '')
    return [...view.volumes.byOwner(owner.name)].some((each) => holdsConvertibleData(each, data));
  return hasDatabaseFiles(view, mount);
}

/** With `x-converts-data: true`, all data of the service counts, and that of its databases among `neighbors`. */
export function listStores(
  view: KeptVolumeView,
  spec: ServiceSpec,
  neighbors: readonly ServiceSpec[],
): ConvertibleData[] {
  const declared = readConvertsData(spec);
  if (declared !== undefined) return declared ? listConvertibleData(view, spec, neighbors) : [];
  return listConvertibleData(view, spec, []).filter((data) => isStore(view, data));
}

/** A service may also be declared to convert data of which the swarm knows nothing. */
export const hasStore = (view: KeptVolumeView, spec: ServiceSpec): boolean =>
  readConvertsData(spec) ?? listStores(view, spec, []).length > 0;

/** Whether the image of `other` may open a store of `spec`. */
export function sharesStore(
  view: KeptVolumeView,
  spec: ServiceSpec,
  other: ServiceSpec,
  neighbors: readonly ServiceSpec[],
): boolean {
  const opened = listConvertibleData(view, other, neighbors);
  return listStores(view, spec, neighbors).some((store) =>
    opened.some(({ mount }) => areOverlapping(store.mount.directory, mount.directory)),
  );
}
