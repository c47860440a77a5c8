/** Finds the data that the image of a service may convert in the store. Pure. */
import {
  holdsConvertibleData,
  listConvertibleData,
  listDatabases,
  type ConvertibleData,
} from '../../../model/app-upgrade/definition.js';
import { formatDirectory, isHostFolder, type DataDirectory } from '../../../model/directories/directory.js';
import { classifyStorage } from '../../../model/directories/storage.js';
import { STACK_LABEL } from '../../../model/labels.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/** Returns the services that may be the database of `spec`. `proposed` replace the stored ones of their names. */
export function listNeighbors(
  view: StoreView,
  spec: ServiceSpec,
  proposed: readonly ServiceSpec[] = [],
): ServiceSpec[] {
  const stack = spec.labels[STACK_LABEL];
  const peers =
    stack === undefined
      ? [...view.services.values()].filter((other) => !(STACK_LABEL in other.spec.labels))
      : view.services.byStack(stack);
  const specs = [...Array.from(peers, (service) => service.spec), ...listDependencies(view, spec), ...proposed];
  return [...new Map(specs.map((each) => [each.name, each])).values()];
}

const listDependencies = (view: StoreView, { depends_on }: ServiceSpec): ServiceSpec[] =>
  depends_on.flatMap(({ service }) => view.services.byName(service)?.spec ?? []);

/** Returns the neighbors that use the database, with this specification or with the stored one. */
export function listDatabaseClients(view: StoreView, database: ServiceSpec): ServiceSpec[] {
  const versions = [database, view.services.byName(database.name)?.spec ?? []].flat();
  return listNeighbors(view, database).filter((client) =>
    listDatabases(client, [...versions, ...listDependencies(view, client)]).some(({ name }) => name === database.name),
  );
}

export const listAppDirectories = (view: StoreView, spec: ServiceSpec): DataDirectory[] =>
  listConvertibleData(view, spec, listNeighbors(view, spec)).map(({ mount }) => mount.directory);

/** A host folder may have files of which the swarm has never heard. */
export function mayHaveFiles(view: StoreView, data: ConvertibleData): boolean {
  const { directory, expanded } = data.mount;
  if (isHostFolder(directory)) return true;
  if (classifyStorage(expanded).kind === 'shared')
    return [...view.datasets.byDirectory(formatDirectory(directory))].length > 0;
  return [...view.volumes.values()].some((volume) => volume.has_data && holdsConvertibleData(volume, data));
}
