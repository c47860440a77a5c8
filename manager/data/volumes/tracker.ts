/**
 * The volume tracker is a loop of the leader. For each local volume that a task mounts, it maintains a record (a
 * `Volume` in the cluster store) that says which node has the data.
 *
 * - Owns: which records exist, and their fields `in_use`, `has_data`, `policy`, `services`, `spread_services`,
 *   `bypassed` and `backup_status.write_gap`.
 *   The tasks of `services` must run on the node with the data. `spread_services` once had to, but now run
 *   several tasks. `bypassed` is true if all tasks of the `spread_services` are on other nodes.
 * - Watches: tasks and services with local volumes; volumes; nodes that go down, come back or are removed; the
 *   end of revisions and tombstones.
 * - Writes: volumes.
 * - Never: touches the record of a host folder (folder-tracker.ts), or changes which node's copy is the true copy for one of a record's `services`.
 */
import { formatRfc3339 } from '../../../lib/clock.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { makesDefaultBackups } from '../../../model/stack/backup.js';
import { isFolderRecordName } from '../../../model/volume/host-folder.js';
import { listNodeIndependentVolumeNames } from '../../../model/volume/names.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Service, Task } from '../../../proto/types.js';
import { KeyedLoop, CONCURRENT_KEYS } from '../../loops/keyed-loop.js';
import { reconcileVolumeRecords } from '../../rules/volumes/records.js';
import { fitTransaction } from '../../store/transaction.js';
import type { StoreEventHandlers } from '../../store/watches.js';

/** What decides whether the service's stack gets default backups. */
const describeStackBackups = (service: Service | undefined): string | boolean =>
  service?.spec.stack_backup?.schedule ?? service?.spec.backup_opt_out?.stack ?? false;

/** The loop's keys are volume names. */
export class VolumeTracker extends KeyedLoop {
  readonly name = 'volume-tracker';
  protected override readonly concurrency = CONCURRENT_KEYS;

  protected async reconcile(name: string): Promise<void> {
    // The index of tasks has the names of their folders too, also of one whose record has just been removed.
    const mountsVolume = (task: Task): boolean => listNodeIndependentVolumeNames(task).includes(name);
    if (isFolderRecordName(name) && ![...this.options.store.view.tasks.byVolume(name)].some(mountsVolume)) return;
    await this.options.store.update((view) =>
      fitTransaction(reconcileVolumeRecords(view, name, formatRfc3339(this.options.clock.now()))),
    );
  }
  protected enqueueAll(): void {
    const { tasks, volumes } = this.options.store.view;
    this.enqueueEach(tasks.values(), (task) => this.#enqueueTaskVolumes(task));
    for (const { name } of volumes.values()) this.enqueue(name);
  }
  protected readonly watches: StoreEventHandlers = {
    task: ({ object }) => this.#enqueueTaskVolumes(object),
    volume: (event) => {
      const { name, node_id, in_use } = event.object;
      this.enqueue(name);
      const isNowUnused = event.action === 'update' && event.old.in_use && !in_use;
      if (isNowUnused && !this.options.store.view.nodes.get(node_id)) this.#enqueueLostVolumes();
    },
    service: (event) => {
      const old = event.action === 'update' ? event.old : undefined;
      this.#enqueueService(event.object, old);
      if (describeStackBackups(event.object) !== describeStackBackups(old)) this.#enqueueStack(event.object);
    },
    cluster: (event) =>
      event.action === 'update' &&
      (makesDefaultBackups(event.old) !== makesDefaultBackups(event.object) ||
        event.old.feature_level !== event.object.feature_level) &&
      this.enqueueAll(),
    held_repository: (event) => {
      const { volume_id } = event.action === 'update' ? event.old : event.object;
      const volume = this.options.store.view.volumes.get(volume_id);
      if (volume && !volume.in_use) this.enqueue(volume.name);
    },
    stack_revision: ({ action, object }) => (action === 'remove' || object.removal) && this.#enqueueLostVolumes(),
    service_revision: ({ action }) => action === 'remove' && this.#enqueueLostVolumes(),
    removed_object: ({ action, object }) => action === 'remove' && object.service && this.#enqueueLostVolumes(),
    node: (event) => {
      if (event.action === 'update' && event.old.status.state === event.object.status.state) return;
      if (event.action === 'remove') this.#enqueueLostVolumes();
      const isOnNode = ({ node_id }: { node_id: string }): boolean => node_id === event.object.id;
      for (const volume of this.options.store.view.volumes.values())
        if (isOnNode(volume) || volume.copies.some(isOnNode)) this.enqueue(volume.name);
    },
  };
  /** One service's `x-backup` decides whether the others get default backups. */
  #enqueueStack({ spec }: Service): void {
    const { services, tasks } = this.options.store.view;
    for (const { id } of services.byStack(spec.labels[STACK_LABEL] ?? ''))
      for (const task of tasks.byService(id)) this.#enqueueTaskVolumes(task);
  }

  /** The record of data on a removed node may have lost its last specification, or its place within the limit. */
  #enqueueLostVolumes(): void {
    const { nodes, volumes } = this.options.store.view;
    for (const { name, node_id, in_use } of volumes.values()) if (!in_use && !nodes.get(node_id)) this.enqueue(name);
  }
  /** Enqueues the task's local volumes, except those whose name depends on the node or the task id. */
  #enqueueTaskVolumes(task: Task): void {
    for (const name of listNodeIndependentVolumeNames(task)) this.enqueue(name);
  }
  /** Also enqueues the records that name the service, since it may have no task, for example if it is scaled to 0. */
  #enqueueService({ id, spec, spec_version, separate_volumes }: Service, old: Service | undefined): void {
    const hasMounts = [spec, old?.spec].some((each) => each?.task_template.container_spec.mounts.length);
    const hasAnonymousVolumes = [...this.options.store.view.volumes.byOwner(spec.name)].length > 0;
    const isUnchanged =
      old?.spec_version.index === spec_version.index && isSameMessage(old.separate_volumes, separate_volumes);
    if (!(hasMounts || hasAnonymousVolumes) || isUnchanged) return;
    this.#enqueueLostVolumes();
    const { tasks, volumes } = this.options.store.view;
    for (const task of tasks.byService(id)) this.#enqueueTaskVolumes(task);
    for (const { name, services, spread_services } of volumes.values())
      if (services.includes(spec.name) || spread_services.includes(spec.name)) this.enqueue(name);
  }
}
