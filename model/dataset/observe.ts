/**
 * Computes the datasets from what happens: the tasks of services, and the write records of nodes. It is the only writer
 * of datasets, and gives the same result however often it runs.
 *
 * For example, `db` runs with the volume `a` in epoch 1, and a deploy gives it the volume `b` in epoch 2:
 *
 * | event                                     | use | what changes                                                  |
 * | ----------------------------------------- | --- | ------------------------------------------------------------- |
 * | the first task is assigned, and may start | a   | it is created: `is_bound`, `bound_epoch` 1, `opened_epoch` 1  |
 * | the task runs                             | a   | `ready_epoch` 1                                               |
 * | its node reports a changed file           | a   | `in_use`, and `start_epoch`, `change_epoch`, `served_epoch` 1 |
 * | the deploy is stored, with a consent      | a   | `given_up_epoch` 2, so no task waits for these writes         |
 * | the task has ended, and its node says so  | a   | not `is_bound` or `in_use`; `opened_epoch`, `ready_epoch` 0   |
 * | the next task is assigned, and may start  | b   | it is created: `is_bound`, `bound_epoch` 2, `opened_epoch` 2  |
 */
import { parseTime } from '../../lib/clock.js';
import { makeDatasetUse, makeDatasetWriter } from '../../proto/blank.js';
import { isSameMessage, makeDataset } from '../../proto/objects.js';
import type { Dataset, DatasetUse, Node, Service, Task, WriteRecord } from '../../proto/types.js';
import { isHostFolder, resolveDevice } from '../directories/directory.js';
import {
  buildWriteRecord,
  getChangeEpoch,
  getStartEpoch,
  isSameLocation,
  isWritten,
  listWritableMounts,
} from '../directories/write-records.js';
import { readStackLabel } from '../labels.js';
import { getNodeName } from '../node/name.js';
import { isReproducibleVolume } from '../project/mounts.js';
import { hasMounts } from '../service/local-volumes.js';
import { isAtLeast, isDesiredToRun, isTerminal } from '../task/state.js';
import { isServiceBoundTo } from '../volume/copies.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { hasLocalData } from '../warnings/volume-context.js';
import { getDataEpoch, getGivenUpEpoch } from './admit.js';
import { WriterObserver } from './observe-writers.js';
import { formatDatasetId, groupWriteRecords, toLocation, type DirectoryWriter } from './reports.js';
import { getServiceMounts } from './service-mounts.js';
import { listServiceKeys, listUses, type DataUse, type DataView } from './use.js';
import { listWriters } from './writers.js';

/** A use while it is computed. */
interface ObservedUse extends DataUse {
  isNew: boolean;
  isReported: boolean;
  /** The tasks that have it, and have not ended. */
  tasks: Task[];
}

/** After a rename, a use belongs to both names. */
const belongsTo = ({ service, owner }: DatasetUse, name: string): boolean => service === name || owner === name;

export const isUnused = ({ uses, writers }: Dataset): boolean => uses.length + writers.length === 0;

/** Collects the changes of datasets that one transaction needs. `view` has its other changes already. */
export class DatasetObserver {
  readonly #view: DataView;
  readonly #changed = new Map<string, Dataset>();
  #renames: WriteRecord[] | undefined;

  constructor(view: DataView) {
    this.#view = view;
  }

  /** The datasets that differ from the stored ones. One that `isUnused` is to be removed. */
  get datasets(): Dataset[] {
    return [...this.#changed.values()].filter((dataset) => {
      const stored = this.#view.datasets.get(dataset.id);
      return stored ? !isSameMessage(stored, dataset) : !isUnused(dataset);
    });
  }

  /** A migration passes as `imported` the writers that other objects have stored. */
  observeService(name: string, imported: readonly DirectoryWriter[] = []): void {
    const datasets = this.#listDatasets(name);
    const storedIds = datasets.map(({ id }) => id);
    const uses = Map.groupBy(this.#computeUses(name, datasets), formatDatasetId);
    const knownWriters = [...listWriters(datasets), ...imported].filter(({ service }) => service === name);
    const writers = Map.groupBy(new WriterObserver(this.#view, name).observe(knownWriters), formatDatasetId);
    for (const id of new Set([...storedIds, ...uses.keys()])) this.#replaceUses(id, name, uses.get(id) ?? []);
    for (const id of new Set([...storedIds, ...writers.keys()])) this.#replaceWriters(id, name, writers.get(id) ?? []);
  }

  /** Begins with the stored uses of the service, and adds what the nodes report, and what its tasks may do. */
  #computeUses(name: string, datasets: readonly Dataset[]): ObservedUse[] {
    const view = this.#view;
    const uses = listUses(datasets)
      .filter((use) => belongsTo(use, name))
      .map((use): ObservedUse => ({ ...use, isNew: false, isReported: false, tasks: [] }));
    const service = view.services.byName(name);
    for (const node of view.nodes.byWriter(name))
      for (const record of groupWriteRecords(node).get(name) ?? [])
        addReport(this.#ensureUse(uses, record, node), record);
    if (service) this.#addTasks(uses, service);
    for (const use of uses) if (use.service === name) updateTaskEpochs(use);
    if (service) this.#addUnrecordedVolumes(uses, service);
    for (const use of uses) {
      const owner = this.#resolveOwner(use, uses);
      if (owner) this.#bindToOwner(use, owner);
    }
    return uses.filter((use) => use.service !== name || this.#mayStillExist(use));
  }

  #listDatasets(name: string): Dataset[] {
    const stored = [...this.#view.datasets.byService(name)].filter(({ id }) => !this.#changed.has(id));
    return [...stored, ...[...this.#changed.values()].filter((dataset) => listServiceKeys(dataset).includes(name))];
  }

  #replaceUses(id: string, name: string, own: readonly ObservedUse[]): void {
    const old = this.#changed.get(id) ?? this.#view.datasets.get(id);
    const formatKey = ({ service, target, node_id }: DatasetUse): string => JSON.stringify([service, target, node_id]);
    const uses = [
      ...(old?.uses ?? []).filter((use) => !belongsTo(use, name)),
      ...own.map((use) => makeDatasetUse(use)),
    ].sort((a, b) => (formatKey(a) < formatKey(b) ? -1 : 1));
    const database = own.find((use) => use.database !== '')?.database ?? old?.database ?? '';
    const base = old ?? makeDataset({ id, location: own[0] ? toLocation(own[0]) : {} });
    if (!isSameMessage(uses, base.uses) || database !== base.database)
      this.#changed.set(id, { ...base, database, uses });
  }

  #replaceWriters(id: string, name: string, own: readonly DirectoryWriter[]): void {
    const base =
      this.#changed.get(id) ??
      this.#view.datasets.get(id) ??
      makeDataset({ id, location: own[0] ? toLocation(own[0]) : {} });
    const writers = [
      ...base.writers.filter(({ service }) => service !== name),
      ...own.map((each) => makeDatasetWriter(each)),
    ];
    writers.sort((a, b) => (`${a.service} ${a.node_id}` < `${b.service} ${b.node_id}` ? -1 : 1));
    if (!isSameMessage(writers, base.writers)) this.#changed.set(id, { ...base, writers });
  }

  /** Returns the record's use, which it adds if there is none. A host gets a new id when it joins again, and keeps its files. */
  #ensureUse(uses: ObservedUse[], record: WriteRecord, node: Node): ObservedUse {
    const [node_id, node_name, id] = [node.id, getNodeName(node), formatDatasetId(record)];
    const found = uses.find(
      (use) =>
        (use.node_id === node_id || (use.node_name === node_name && !this.#view.nodes.get(use.node_id))) &&
        use.service === record.service &&
        use.target === record.target &&
        formatDatasetId(use) === id,
    );
    if (found) return Object.assign(found, { node_id, node_name });
    const { service, stack, target, is_project_folder } = record;
    const owner = this.#followRenames(service);
    const use = {
      ...makeDatasetUse({ service, owner, stack, target, node_id, node_name, is_project_folder }),
      ...toLocation(record),
      database: '',
      isNew: true,
      isReported: false,
      tasks: [],
    };
    uses.push(use);
    return use;
  }

  /** Returns the present name of a service. The nodes remember renames, also those that restored managers or a new swarm have not seen. */
  #followRenames(name: string): string {
    const { services, nodes } = this.#view;
    if (services.byName(name)) return name;
    this.#renames ??= [...nodes.values()]
      .flatMap((node) => [...groupWriteRecords(node).values()].flat())
      .filter(({ former_name }) => former_name !== '')
      .sort((a, b) => getStartEpoch(a) - getStartEpoch(b));
    const names = new Set([name]);
    for (const known of names) {
      if (services.byName(known)) return known;
      for (const { service, former_name } of this.#renames)
        if (service === known || former_name === known) names.add(service).add(former_name);
    }
    return this.#renames.findLast(({ service }) => names.has(service))?.service ?? name;
  }

  #addTasks(uses: ObservedUse[], { id, spec }: Service): void {
    for (const task of this.#view.tasks.byService(id)) {
      const node = hasDirectories(task) ? this.#view.nodes.get(task.node_id) : undefined;
      if (!node) continue;
      for (const mount of listWritableMounts(task)) {
        const isOnlyRead =
          isReproducibleVolume(task, spec, mount.volume) && !task.status.written_volumes.includes(mount.volume);
        if (isOnlyRead) continue;
        const use = this.#ensureUse(uses, buildWriteRecord(task, mount), node);
        use.owner = spec.name;
        use.tasks.push(task);
      }
    }
  }

  /** A volume may have data of which no node has a record. That is no fact, so it holds no task. */
  #addUnrecordedVolumes(uses: ObservedUse[], { spec, previous_spec }: Service): void {
    for (const version of [spec, previous_spec ?? spec]) {
      const mounts = getServiceMounts(version);
      for (const mount of mounts.writable) {
        const isRecorded = uses.some((use) => use.volume === mount.volume && this.#mayStillExist(use));
        if (mount.path !== '/' || mounts.isReproducible(mount) || isRecorded) continue;
        for (const volume of this.#view.volumes.byName(mount.volume)) {
          const node = this.#view.nodes.get(volume.node_id);
          const isOfOtherStack = volume.creator !== '' && volume.creator !== readStackLabel(spec.labels);
          const isOfOtherService = volume.services.length > 0 && !isServiceBoundTo(volume, spec.name);
          if (!node || !hasLocalData(volume) || isOfOtherStack || isOfOtherService) continue;
          const use = this.#ensureUse(uses, buildWriteRecord(buildFirstSlotTask(version), mount), node);
          Object.assign(use, { start_epoch: 1, change_epoch: 1, last_write: volume.updated_at });
        }
      }
    }
  }

  /**
   * Returns the present service whose data the use is, and records in the use whether that is a guess. Without one, the
   * use stays as its removed service has left it.
   */
  #resolveOwner(use: ObservedUse, uses: readonly ObservedUse[]): Service | undefined {
    const { services } = this.#view;
    const isSuccessor = ({ former_services }: Service): boolean =>
      former_services.some(({ name, epoch }) => name === use.owner && use.bound_epoch <= epoch);
    if (use.is_owner_guessed && use.given_up_epoch === 0 && this.#hasOwnData(use.owner, use))
      Object.assign(use, { owner: use.service, is_owner_guessed: false, is_bound: true });
    let owner = services.byName(use.owner) ?? [...services.byStack(use.stack)].find(isSuccessor);
    if (!owner && use.isNew) {
      use.is_bound = use.owner === use.service && !uses.some((other) => hasReplaced(other, use));
      owner = use.is_bound ? this.#findEarlySuccessor(use) : undefined;
      use.is_owner_guessed = owner !== undefined;
    }
    return owner;
  }

  /** Records whether the owner still mounts the directory, or else until when its writes there are given up. */
  #bindToOwner(use: ObservedUse, owner: Service): void {
    const mounts = getServiceMounts(owner.spec);
    const mount = mounts.reaches(this.#view, use) ? mounts.findWritable(use) : undefined;
    use.owner = owner.spec.name;
    use.is_bound = mount !== undefined || use.tasks.some(isDesiredToRun);
    if (!mount) {
      use.given_up_epoch = getGivenUpEpoch(owner, use);
      return;
    }
    use.bound_epoch = Math.max(use.bound_epoch, getDataEpoch(owner));
    use.is_cache = mounts.isMarkedAsCache(mount);
  }

  /**
   * Returns the service that restored managers have created in the place of the use's, before its node reported. Their
   * plan could not ask about that data, so the new service's tasks wait for the same consent.
   */
  #findEarlySuccessor(use: DataUse): Service | undefined {
    const { services, stackRevisions } = this.#view;
    const cluster = this.#view.cluster();
    if (use.stack === '' || !cluster?.unsurveyed_nodes.includes(use.node_id)) return undefined;
    // A revision applies its steps one by one, so the use's own service may be about to return.
    const revision = stackRevisions.byStack(use.stack).at(-1);
    if (revision?.state === 'applying' && revision.services.some(({ name }) => name === use.service)) return undefined;
    const isNew = ({ created_at }: Service): boolean => parseTime(created_at) >= parseTime(cluster.recovered_at);
    const peers = [...services.byStack(use.stack)];
    const successor =
      peers.find(({ spec }) => getServiceMounts(spec).writable.some((mount) => isSameLocation(mount, use))) ??
      peers.find(
        (each) =>
          isNew(each) &&
          getServiceMounts(each.spec).findAt(use.target)?.isWritable &&
          !this.#hasOwnData(each.spec.name, use),
      );
    return successor && isNew(successor) ? successor : undefined;
  }

  /** Whether a node remembers the service itself with another directory at the use's target. */
  #hasOwnData(name: string, use: DataUse): boolean {
    return [...this.#view.nodes.byWriter(name)].some((node) =>
      groupWriteRecords(node)
        .get(name)
        ?.some((record) => record.target === use.target && !isSameLocation(record, use)),
    );
  }

  /** A use ends with its volume. That of a folder ends when both its node and the store have forgotten its service. */
  #mayStillExist(use: ObservedUse): boolean {
    const { nodes, services, volumes } = this.#view;
    if (use.isReported || use.tasks.length > 0) return true;
    if (use.start_epoch === 0 && use.ready_epoch === 0) return false;
    const hasOwner = services.byName(use.owner) !== undefined;
    if (use.volume !== '' && use.device === '')
      return [...volumes.byName(use.volume)].some(hasLocalData) || (hasOwner && use.start_epoch === 0);
    const isOnRemovedNode = !nodes.get(use.node_id);
    return hasOwner || (isOnRemovedNode && !isHostFolder(resolveDevice(use)));
  }
}

/** Whether the task has a node, and may write to a directory there. A one-off command works beside its service. */
export const hasDirectories = (task: Task): boolean =>
  hasMounts(task) && !task.run && isAtLeast(task.status.state, 'assigned') && !isTerminal(task.status.state);

function addReport(use: ObservedUse, record: WriteRecord): void {
  const hasWritten = isWritten(record);
  const start_epoch = Math.max(getStartEpoch(record), 1);
  Object.assign(use, {
    isReported: true,
    start_epoch: Math.max(use.start_epoch, start_epoch),
    bound_epoch: Math.max(use.bound_epoch, start_epoch),
    change_epoch: Math.max(use.change_epoch, getChangeEpoch(record), Number(hasWritten)),
    served_epoch: Math.max(use.served_epoch, record.epoch, Number(record.start_epoch === 0)),
    last_write: record.last_write,
    in_use: record.in_use,
    database: record.database || use.database,
  } satisfies Partial<ObservedUse>);
}

/**
 * A task counts as a writer from before its start. Only the node's report after its end can take that back, since a
 * program may write at any time, or save when it is stopped. The tasks of a job are too many, and get no traffic.
 */
function updateTaskEpochs(use: ObservedUse): void {
  const findLastEpoch = (tasks: readonly Task[]): number => Math.max(0, ...tasks.map(getDataEpoch));
  const started = use.tasks.filter(({ desired_state }) => isAtLeast(desired_state, 'running'));
  const ready = use.tasks.filter(({ status, job_iteration }) => status.state === 'running' && job_iteration === null);
  use.in_use &&= use.isReported;
  const isFinal = use.isReported && !use.in_use && use.start_epoch >= use.ready_epoch;
  use.opened_epoch = findLastEpoch(started);
  use.ready_epoch = Math.max(findLastEpoch(ready), isFinal ? 0 : use.ready_epoch);
}

/** Whether `later` has taken the place of `use`, judged by the records alone. */
const hasReplaced = (later: DataUse, use: DataUse): boolean =>
  later.start_epoch > use.start_epoch ||
  (formatDatasetId(later) === formatDatasetId(use) &&
    later.node_id === use.node_id &&
    later.start_epoch === use.start_epoch &&
    later.last_write > use.last_write);
