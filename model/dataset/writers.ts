/** Reads the stored datasets: which services have started on a directory, on which nodes, and in which order. */
import type { Dataset, Node, Service, Volume, WriteRecord } from '../../proto/types.js';
import {
  formatDirectory,
  isOnSharedStorage,
  isSameDirectory,
  locateMount,
  parseHostPath,
  resolveDevice,
  type DataDirectory,
  type DirectoryMount,
} from '../directories/directory.js';
import { isDatabasePath } from '../directories/servers.js';
import { findHostFolder } from '../directories/storage.js';
import { groupWriteRecords, toReportedWriter, type DirectoryWriter } from './reports.js';
import type { DatasetLookup } from './use.js';

/** An agent has only its own node, and no datasets. The node's reports then stand in. */
export interface WriterView {
  nodes: { values(): Iterable<Node> };
  datasets?: Pick<DatasetLookup, 'byService' | 'byDirectory'> & { readonly size: number };
  services?: { byName(name: string): Service | undefined };
  volumes?: { byName(name: string): Iterable<Volume> };
}

const writersCache = new WeakMap<Dataset, DirectoryWriter[]>();

export const listWriters = (datasets: Iterable<Dataset>): DirectoryWriter[] =>
  [...datasets].flatMap((dataset) =>
    writersCache.getOrInsertComputed(dataset, ({ writers, location }) =>
      writers.map((writer) => ({ ...writer, ...location })),
    ),
  );

const reportedCache = new WeakMap<Node, DirectoryWriter[]>();

const listReportedWriters = ({ nodes }: WriterView): DirectoryWriter[] =>
  [...nodes.values()].flatMap((node) =>
    reportedCache.getOrInsertComputed(node, () =>
      [...groupWriteRecords(node).values()].flat().map((record) => toReportedWriter(record, node)),
    ),
  );

export function listDirectoryWriters(view: WriterView, directory: DataDirectory): DirectoryWriter[] {
  const { datasets } = view;
  const all = datasets?.size
    ? listWriters(datasets.byDirectory(formatDirectory(directory)))
    : listReportedWriters(view);
  return all.filter((writer) => isSameDirectory(resolveDevice(writer), directory));
}

export function listServiceWriters(view: WriterView, name: string): DirectoryWriter[] {
  const all = view.datasets?.size ? listWriters(view.datasets.byService(name)) : listReportedWriters(view);
  return all.filter((writer) => writer.service === name);
}

/** Includes those of the folders to which the mount's symbolic links lead on the nodes. */
export function listMountWriters(view: WriterView, mount: DirectoryMount, nodes: Iterable<Node>): DirectoryWriter[] {
  if (findHostFolder(mount.expanded) === undefined) return listDirectoryWriters(view, mount.directory);
  const withLinks = [...nodes].filter(({ host_paths }) => host_paths.some(({ real_path }) => real_path !== ''));
  const directories = [mount.directory, ...withLinks.map((node) => locateMount(mount.expanded, node))];
  const distinct = new Map(directories.map((directory) => [formatDirectory(directory), directory]));
  return [...distinct.values()].flatMap((directory) => listDirectoryWriters(view, directory));
}

/** Returns the services whose tasks have started with the folder on the node. */
export const listFolderWriters = (view: WriterView, { id }: Node, path: string): DirectoryWriter[] =>
  listDirectoryWriters(view, parseHostPath(path)).filter(({ node_id, home }) => node_id === id && home !== 'none');

/** Returns the names of the services that have their data in the folder on the node, also those that were removed. */
export const listFolderOwners = (view: WriterView, node: Node, path: string): string[] => [
  ...new Set(listFolderWriters(view, node, path).flatMap(({ service, home }) => (home === 'current' ? service : []))),
];

export const isFolderWritten = (view: WriterView, node: Node, path: string): boolean =>
  listFolderWriters(view, node, path).length > 0;

/** Returns the record that binds both the service and the writer, so that they have the same files wherever those move. */
export const findCommonVolume = (view: WriterView, service: string, writer: DirectoryWriter): Volume | undefined =>
  [...(view.volumes?.byName(writer.volume) ?? [])].find(
    ({ services, has_driver }) => !has_driver && services.includes(service) && services.includes(writer.service),
  );

/** Returns the database whose files a task of the service finds in the mount, on one of the nodes. */
export function findDatabase(
  view: WriterView,
  service: string,
  mount: DirectoryMount,
  nodes: readonly Node[],
): string | undefined {
  const isReached = (writer: DirectoryWriter): boolean =>
    nodes.some(({ id }) => id === writer.node_id) ||
    findCommonVolume(view, service, writer) !== undefined ||
    isOnSharedStorage(mount, nodes);
  // A server creates its database again in an empty directory, and in any other that it gets at its usual path.
  const isOwn = (writer: DirectoryWriter): boolean =>
    isSameDirectory(resolveDevice(writer), mount.directory) ||
    (writer.target === mount.target && isDatabasePath(mount.target));
  return (
    listServiceWriters(view, service).find((writer) => writer.database !== '' && isOwn(writer)) ??
    listMountWriters(view, mount, nodes).find((writer) => writer.database !== '' && isReached(writer))
  )?.database;
}

/**
 * Whether a node has found the files of any database in the mount. The records of all services count, since the
 * directory may have had another owner, as before a rename.
 */
export function hasDatabaseFiles(view: WriterView, mount: DirectoryMount): boolean {
  const isFile = (record: WriteRecord): boolean =>
    record.has_database_file === true && isSameDirectory(resolveDevice(record), mount.directory);
  const writers = listMountWriters(view, mount, view.nodes.values());
  if (writers.some(({ database }) => database !== '')) return true;
  const nodeIds = new Set(writers.map(({ node_id }) => node_id));
  return (
    nodeIds.size > 0 &&
    [...view.nodes.values()].some(({ id, description }) => nodeIds.has(id) && description?.write_records.some(isFile))
  );
}
