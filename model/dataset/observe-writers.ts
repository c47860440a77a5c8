/** Computes the writers that one service has in the datasets, for `DatasetObserver`. */
import { limits } from '../../lib/limits.js';
import { makeDatasetWriter } from '../../proto/blank.js';
import type { Service, Task } from '../../proto/types.js';
import { formatDirectory, isHostFolder, isSameDirectory, resolveDevice } from '../directories/directory.js';
import { isSameLocation, listSlotMounts, type DataLocation } from '../directories/write-records.js';
import { listHostBinds, mustFollowData, type HostBind } from '../host-paths/binds.js';
import { isReproducibleVolume } from '../project/mounts.js';
import { hasMounts } from '../service/local-volumes.js';
import { hasStarted, isDesiredToRun, isTerminal } from '../task/state.js';
import { withKeptVolumes } from '../volume/anonymous.js';
import {
  formatDatasetId,
  groupWriteRecords,
  locateHostPath,
  toLocation,
  toReportedWriter,
  type DirectoryWriter,
} from './reports.js';
import { getServiceMounts } from './service-mounts.js';
import type { DataView } from './use.js';
import { findCommonVolume, listDirectoryWriters } from './writers.js';

interface ObservedWriter extends DirectoryWriter {
  wasOpen: boolean;
  storedOrder: number;
  isReported: boolean;
}

export class WriterObserver {
  readonly #view: DataView;
  readonly #name: string;
  readonly #service: Service | undefined;
  readonly #writers = new Map<string, ObservedWriter>();

  constructor(view: DataView, name: string) {
    this.#view = view;
    this.#name = name;
    this.#service = view.services.byName(name);
  }

  /** `stored` are the service's writers so far. */
  observe(stored: readonly DirectoryWriter[]): DirectoryWriter[] {
    for (const writer of stored) {
      const known = this.#merge({ ...writer, is_open: false });
      known.wasOpen ||= writer.is_open;
      known.storedOrder = known.order;
    }
    for (const node of this.#view.nodes.byWriter(this.#name))
      for (const record of groupWriteRecords(node).get(this.#name) ?? [])
        this.#merge(toReportedWriter(record, node)).isReported = true;
    if (this.#service) this.#addTasks(this.#service);
    return [...this.#writers.values()].flatMap((writer) => this.#settle(writer) ?? []);
  }

  /** All removed nodes share one entry, since nodes may come and go without end. */
  #merge(writer: DirectoryWriter): ObservedWriter {
    const next = this.#view.nodes.get(writer.node_id) ? writer : { ...writer, node_id: '', home: 'none' as const };
    const key = `${next.node_id} ${formatDatasetId(next)}`;
    const known = this.#writers.getOrInsert(key, { ...next, wasOpen: false, storedOrder: 0, isReported: false });
    known.target = next.target || known.target;
    known.database = next.database || known.database;
    known.order = Math.max(known.order, next.order);
    known.is_open ||= next.is_open;
    if (known.home === 'none') known.home = next.home;
    return known;
  }

  #addWriter({ node_id }: Task, location: DataLocation, target = ''): ObservedWriter {
    return this.#merge({ ...makeDatasetWriter({ service: this.#name, node_id, target }), ...toLocation(location) });
  }

  #addTasks({ id, spec }: Service): void {
    /** By folder, for those that only one task has at a time. */
    const lastTasks = new Map<string, Task>();
    for (const task of this.#view.tasks.byService(id)) {
      if (task.run || !hasMounts(task) || !hasStarted(task) || !this.#view.nodes.get(task.node_id)) continue;
      const hasEnded = isTerminal(task.status.state);
      for (const mount of hasEnded ? [] : listSlotMounts(withKeptVolumes(task))) {
        const isOnlyRead =
          isReproducibleVolume(task, spec, mount.volume) && !task.status.written_volumes.includes(mount.volume);
        if (mount.isWritable && !isOnlyRead) this.#addWriter(task, mount, mount.target).is_open ||= !task.job_iteration;
      }
      for (const bind of listHostBinds(task).filter(({ writes }) => writes)) {
        if (mustFollowData(spec, bind, task)) {
          if (task.desired_state !== 'remove') lastTasks.set(bind.path, task);
        } else if (!hasEnded) this.#addReplicaHome(task, bind);
      }
    }
    const byDirectory = Map.groupBy(this.#writers.values(), (writer) => formatDirectory(resolveDevice(writer)));
    for (const [path, task] of lastTasks) {
      for (const writer of byDirectory.get(formatDirectory(locateHostPath(path))) ?? [])
        if (writer.home === 'current') writer.home = 'former';
      this.#ensureFolderWriter(task, path).home = 'current';
    }
  }

  #addReplicaHome(task: Task, { path }: HostBind): void {
    const writer = this.#ensureFolderWriter(task, path);
    if (writer.home !== 'current') writer.home = isDesiredToRun(task) ? 'current' : 'former';
  }

  /** A volume with `o: bind` may mount only a part of its folder. */
  #ensureFolderWriter(task: Task, path: string): ObservedWriter {
    const folder = locateHostPath(path);
    const mount = listSlotMounts(task).find((each) => each.isWritable && isSameDirectory(resolveDevice(each), folder));
    return this.#addWriter(task, mount ?? folder, mount?.target);
  }

  /** Returns undefined if the writer has ended: its files are gone, or nothing can lead a task back to them. */
  #settle(writer: ObservedWriter): DirectoryWriter | undefined {
    const view = this.#view;
    const directory = resolveDevice(writer);
    const listOrders = (): number[] =>
      listDirectoryWriters(view, directory).flatMap(({ service, order }) => (service === this.#name ? [] : order));
    const isInUse = writer.is_open || writer.isReported;
    const trueCopyNode = findCommonVolume(view, this.#name, writer)?.node_id || writer.node_id;
    // What a task does on a replaced copy gives its service no claim to the true one.
    if (trueCopyNode !== writer.node_id)
      Object.assign(writer, { is_open: false, order: writer.storedOrder || Math.min(writer.order, 1) });
    // The nodes' clocks differ, so a start comes after all that the store knows.
    else if (writer.is_open && !writer.wasOpen) writer.order = Math.max(writer.order, Math.max(1, ...listOrders()) + 1);
    const node = view.nodes.get(writer.node_id);
    const isFolder = isHostFolder(directory) || writer.home !== 'none';
    const hasFolder = node?.host_paths.some(({ path }) => isSameDirectory(locateHostPath(path), directory)) ?? false;
    if (!this.#service && !hasFolder) writer.home = 'none';
    if (isInUse) return writer;
    if (this.#service) {
      const isMounted = getServiceMounts(this.#service.spec).writable.some((mount) => isSameLocation(mount, writer));
      if (isMounted || (isFolder && node)) return writer;
    }
    const isLocalVolume = !isFolder && writer.device === '';
    const hasFiles = isLocalVolume
      ? [...view.volumes.byName(writer.volume)].length > 0
      : hasFolder || (!node && writer.database !== '');
    const isRecent = listOrders().filter((order) => order > writer.order).length < limits.volume_former_services_max;
    return hasFiles && (this.#service || isRecent) ? writer : undefined;
  }
}
