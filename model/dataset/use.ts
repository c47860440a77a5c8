/** Reads the stored datasets: which directories a service has had, and what it may have written there. */
import { parseTime, type Millis } from '../../lib/clock.js';
import type {
  Cluster,
  Dataset,
  DatasetUse,
  Node,
  Service,
  ServiceSpec,
  StackRevision,
  Task,
  Volume,
} from '../../proto/types.js';
import { formatDirectory, isHostFolder, resolveDevice } from '../directories/directory.js';
import { isSameLocation, type DataLocation } from '../directories/write-records.js';
import type { HostPathState } from '../host-paths/calls.js';
import { getHostPathState } from '../host-paths/entries.js';

export interface DatasetLookup {
  readonly size: number;
  get(id: string): Dataset | undefined;
  /** Those that have a writer with this name, or a use with it as its service or its owner. */
  byService(name: string): Iterable<Dataset>;
  byStack(stack: string): Iterable<Dataset>;
  /** `key` is one of `listDirectoryKeys`. */
  byDirectory(key: string): Iterable<Dataset>;
}

/** The parts of the store that the rules about data read. */
export interface DataView {
  datasets: DatasetLookup;
  services: { byName(name: string): Service | undefined; byStack(stack: string): Iterable<Service> };
  nodes: { get(id: string): Node | undefined; values(): Iterable<Node>; byWriter(service: string): Iterable<Node> };
  tasks: { byService(serviceId: string): Iterable<Task> };
  volumes: { byName(name: string): Iterable<Volume> };
  stackRevisions: { byStack(stack: string): StackRevision[] };
  cluster(): Cluster | undefined;
}

/** A use together with the facts of its dataset. */
export type DataUse = DatasetUse & DataLocation & Pick<Dataset, 'database'>;

/** A directory is found by its name, and by where its files really are. */
export const listDirectoryKeys = (location: DataLocation): string[] => [
  ...new Set([location, resolveDevice(location)].map(formatDirectory)),
];

export const listServiceKeys = ({ uses, writers }: Dataset): string[] => [
  ...new Set([...uses.flatMap(({ service, owner }) => [service, owner]), ...writers.map(({ service }) => service)]),
];
export const listStackKeys = ({ uses }: Dataset): string[] => [...new Set(uses.map(({ stack }) => stack))];

const usesCache = new WeakMap<Dataset, DataUse[]>();

export const listUses = (datasets: Iterable<Dataset>): DataUse[] =>
  [...datasets].flatMap((dataset) =>
    usesCache.getOrInsertComputed(dataset, ({ uses, location, database }) =>
      uses.map((use) => ({ ...use, ...location, database })),
    ),
  );

export const listOwnUses = ({ datasets }: DataView, name: string): DataUse[] =>
  listUses(datasets.byService(name)).filter(({ owner }) => owner === name);

/** Returns the uses of a directory by all services. */
export const listDirectoryUses = (view: DataView, location: DataLocation): DataUse[] =>
  listStorageUses(view, location).filter((use) => isSameLocation(use, location));

/** Like `listDirectoryUses`, with the uses of its other data folders. */
export const listStorageUses = ({ datasets }: DataView, location: DataLocation): DataUse[] =>
  listUses(new Set(listDirectoryKeys(location).flatMap((key) => [...datasets.byDirectory(key)])));

/** Whether a task has the directory now, or may have it without its node having said so. */
export const isOpen = ({ in_use, opened_epoch, ready_epoch }: DatasetUse): boolean =>
  in_use || opened_epoch > 0 || ready_epoch > 0;

export const hasChanged = ({ change_epoch }: DatasetUse): boolean => change_epoch > 0;

/** Nodes' clocks differ, so this only compares the uses that epochs do not order. */
export const getLastWrite = (use: DatasetUse): Millis =>
  isOpen(use) ? Number.MAX_SAFE_INTEGER : parseTime(use.last_write);

/** Returns what the nodes have at the path of a host folder. */
export function listPathStates(nodes: Iterable<Node>, location: DataLocation): HostPathState[] {
  const real = resolveDevice(location);
  return isHostFolder(real) ? [...nodes].map((node) => getHostPathState(node, real.path)) : [];
}

export function findPathState(view: DataView, use: DataUse, location: DataLocation = use): HostPathState | undefined {
  const node = view.nodes.get(use.node_id);
  return node && listPathStates([node], location)[0];
}

/** Whether `location` is another path to the use's host folder, through a symbolic link on its node. */
export function isLinkedFolder(view: DataView, location: DataLocation, use: DataUse): boolean {
  if (location.data_folder !== use.data_folder) return false;
  const [path, usedPath] = [location, use].map((each) => {
    const state = findPathState(view, use, each);
    return state && (state.real_path || resolveDevice(each).path);
  });
  return path !== undefined && path === usedPath;
}

/** Returns the specification that a service has, or last had in its stack. */
export const findLastSpec = (view: DataView, { owner, stack }: DataUse): ServiceSpec | undefined =>
  view.services.byName(owner)?.spec ??
  view.stackRevisions
    .byStack(stack)
    .flatMap(({ services }) => services)
    .findLast(({ name }) => name === owner);
