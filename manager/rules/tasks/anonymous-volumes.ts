/**
 * Decides which anonymous volumes a slot keeps. A node reports those that a task has written to. Each that may have
 * data then gets a `Volume` record that names the slot, and the slot's later tasks mount it by its name. So it is
 * placed, moved and backed up like any local volume, and no specification changes. Pure.
 */
import { isSchedulable } from '../../../model/node/schedulable.js';
import { isDesiredToRun, isTerminal } from '../../../model/task/state.js';
import { isAnonymousStore, mayBeData, suitsImage } from '../../../model/volume/anonymous-content.js';
import { allowsAnonymousVolume, keepsAnonymousVolume, wantsAnonymousData } from '../../../model/volume/anonymous.js';
import type { AnonymousMount } from '../../../proto/gen/swarm/v1/AnonymousMount.js';
import type { AnonymousOwner } from '../../../proto/gen/swarm/v1/AnonymousOwner.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import type { ServiceSpec, SetVolume, Task, TaskSpec, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

type SlotPlace = Partial<Pick<Task, 'slot' | 'node_id'>>;
type SlotRecord = Volume & { anonymous: AnonymousOwner };

/** Returns all records of the slot, also those for other images. */
const listSlotRecords = (view: StoreView, service: string, { slot = 0, node_id }: SlotPlace): SlotRecord[] =>
  [...view.volumes.byOwner(service)]
    .filter(
      (volume): volume is SlotRecord => volume.anonymous?.slot === slot && (slot !== 0 || volume.node_id === node_id),
    )
    .filter(({ anonymous }) => mayBeData(anonymous) && !anonymous.is_left);

/**
 * Returns the records of the slot's volumes for a task with this template, by their paths. A rollback thus returns to
 * the volume that its image had. Of several for one path, a store comes first, and then the newest.
 */
function findSlotRecords(
  view: StoreView,
  service: string,
  template: TaskSpec,
  place: SlotPlace,
): Map<string, SlotRecord> {
  const rank = ({ anonymous }: SlotRecord): number => Number(isAnonymousStore(anonymous));
  const records = listSlotRecords(view, service, place)
    .filter(({ anonymous }) => suitsImage(anonymous, template))
    .sort((a, b) => rank(a) - rank(b) || a.created_at.localeCompare(b.created_at));
  return new Map(records.map((record) => [record.anonymous.target, record]));
}

export const toAnonymousMount = (name: string, { target, content }: AnonymousOwner): AnonymousMount => ({
  name,
  target,
  ...(content && { content }),
});

/** Returns the volumes that a task with this specification gets in the slot. */
export const listSlotAnonymousVolumes = (view: StoreView, spec: ServiceSpec, place: SlotPlace): AnonymousMount[] =>
  [...findSlotRecords(view, spec.name, spec.task_template, place)].flatMap(([target, { name, anonymous }]) =>
    keepsAnonymousVolume(spec, target) ? toAnonymousMount(name, anonymous) : [],
  );

/** Returns the records of the slot's volumes that the task does not have. */
const listLackingRecords = (view: StoreView, spec: ServiceSpec, task: Task): SlotRecord[] =>
  [...findSlotRecords(view, spec.name, task.spec, task).values()].filter(
    ({ name, anonymous: { target } }) =>
      !hasVolume(task, name) && keepsAnonymousVolume({ ...spec, task_template: task.spec }, target),
  );

/**
 * Whether a successor would get the volume. One that is no store is not worth another attempt if the scheduler has
 * already sent the task to another node, or if the task has data of its own.
 */
function isWorthRestart(view: StoreView, task: Task, { anonymous, node_id }: SlotRecord): boolean {
  if (isAnonymousStore(anonymous)) return true;
  const node = view.nodes.get(node_id);
  const mayGoThere =
    node !== undefined && isSchedulable(node) && (task.node_id === node_id || task.data_node_id === '');
  return mayGoThere && !task.anonymous_volumes.some(({ target }) => target === anonymous.target);
}

/** Whether the task was created before its slot got a volume, as when its predecessor wrote only at its end. */
export const lacksAnonymousVolume = (task: Task, spec: ServiceSpec, view: StoreView): boolean =>
  !task.canary && listLackingRecords(view, spec, task).some((record) => isWorthRestart(view, task, record));

/** Returns the records of the volumes without which the task has taken over its slot. No later task returns to them. */
export function listLeftRecords(view: StoreView, spec: ServiceSpec, task: Task, slotTasks: readonly Task[]): Volume[] {
  if (task.canary || task.desired_state !== 'running' || task.status.state !== 'running') return [];
  // The last scan of a task that is still stopping may find a database.
  const isInUse = (name: string): boolean =>
    slotTasks.some((each) => mayStillWrite(view, each) && hasVolume(each, name));
  return listLackingRecords(view, spec, task)
    .filter((record) => !isWorthRestart(view, task, record) && !isInUse(record.name))
    .map((record) => ({ ...record, anonymous: { ...record.anonymous, is_left: true } }));
}

const mayStillWrite = (view: StoreView, task: Task): boolean =>
  !isTerminal(task.status.state) && (isDesiredToRun(task) || view.nodes.get(task.node_id)?.status.state !== 'down');

const hasVolume = ({ anonymous_volumes }: Task, name: string): boolean =>
  anonymous_volumes.some((volume) => volume.name === name);

export const hasReportedVolumes = ({ status }: Task): boolean => status.written_anonymous_volumes.length > 0;

/** Returns the reported volumes that become the slot's, by their tasks. `slotTasks` are oldest first. */
export function findNewAnonymousVolumes(
  view: StoreView,
  spec: ServiceSpec,
  slotTasks: readonly Task[],
): Map<Task, AnonymousMount[]> {
  const found = new Map<Task, AnonymousMount[]>();
  if (!slotTasks.some(hasReportedVolumes)) return found;
  const claimed = new Set<string>();
  for (const task of listDataHolders(view, slotTasks)) {
    const records = findSlotRecords(view, spec.name, task.spec, task);
    for (const volume of task.status.written_anonymous_volumes.filter(mayBeData)) {
      const { name, target } = volume;
      const isWanted = wantsAnonymousData(spec, target) && allowsAnonymousVolume(task.spec, target);
      if (!isWanted || hasVolume(task, name) || claimed.has(target)) continue;
      const record = view.volumes.get(name);
      const isFree = !record || (!record.anonymous && record.node_id === task.node_id);
      const kept = records.get(target);
      const isSecondStore = kept && isAnonymousStore(kept.anonymous) && isAnonymousStore(volume);
      if (!(record && kept === record) && (isSecondStore || !isFree)) continue;
      claimed.add(target);
      found.getOrInsertComputed(task, () => []).push(volume);
    }
  }
  return found;
}

/** Returns as much of its service's specification as the task has, for the time after the service's removal. */
export const toRemovedSpec = ({ service_name, service_labels, spec }: Task): ServiceSpec =>
  makeServiceSpec({ name: service_name, labels: service_labels, task_template: spec });

/**
 * Like `findNewAnonymousVolumes`, for a slot of a removed service. Its task may have first written just before the
 * removal, or while it stopped, and `swarm stack rollback` must find that data.
 */
export function findVolumesOfRemovedSlot(view: StoreView, slotTasks: readonly Task[]): Map<Task, AnonymousMount[]> {
  const last = slotTasks.at(-1);
  if (!last || last.run || last.job_iteration) return new Map();
  return findNewAnonymousVolumes(view, toRemovedSpec(last), slotTasks);
}

/** A volume with data of an ended task, and the record of the one that the slot has kept at that path instead. */
export interface DisplacedVolume {
  task: Task;
  volume: AnonymousMount;
  record: Volume;
}

/**
 * Two tasks of a slot may both write for the first time while they run side by side, and only one store can go on.
 * Returns the other one, unless the record has it already.
 */
export function findDisplacedVolumes(
  view: StoreView,
  spec: ServiceSpec,
  slotTasks: readonly Task[],
): DisplacedVolume[] {
  const others = slotTasks
    .filter((task) => !task.canary && task.running_since !== '' && view.nodes.get(task.node_id))
    .flatMap((task) =>
      task.status.written_anonymous_volumes.filter(isAnonymousStore).flatMap((volume) => {
        const record = findSlotRecords(view, spec.name, task.spec, task).get(volume.target);
        const isOther =
          record &&
          isAnonymousStore(record.anonymous) &&
          !view.volumes.get(volume.name) &&
          keepsAnonymousVolume(spec, volume.target);
        return isOther ? { task, volume, record } : [];
      }),
    );
  // Earlier ones are from a time when the slot kept none.
  const latest = new Map(others.map((each) => [each.volume.target, each]));
  return [...latest.values()].filter(
    ({ task, volume }) => isTerminal(task.status.state) && !hasVolume(task, volume.name),
  );
}

/**
 * Returns the tasks that must not be deleted: those whose reports are still to be stored, and those with a split volume,
 * which their containers keep from being deleted or pruned until a user has chosen.
 */
export function listVolumeHolders(view: StoreView, spec: ServiceSpec, slotTasks: readonly Task[]): Task[] {
  if (!slotTasks.some(hasReportedVolumes)) return [];
  const hasNewReport = (task: Task): boolean =>
    task.status.written_anonymous_volumes.some(
      (volume) => mayBeData(volume) && wantsAnonymousData(spec, volume.target) && !hasVolume(task, volume.name),
    );
  const hasSplitVolume = (task: Task): boolean =>
    task.anonymous_volumes.some(({ name, target }) =>
      findSlotRecords(view, spec.name, task.spec, task)
        .get(target)
        ?.copies.some((copy) => copy.name === name && copy.state === 'split'),
    );
  return [
    ...listDataHolders(view, slotTasks).filter(hasNewReport),
    ...findDisplacedVolumes(view, spec, slotTasks).map(({ task }) => task),
    ...slotTasks.filter(hasSplitVolume),
  ];
}

/**
 * Returns the task that does the slot's work, and then the one that did it last before. A task that runs beside an
 * older one counts only once it has taken over, since its version may still be rolled back.
 */
function listDataHolders(view: StoreView, slotTasks: readonly Task[]): Task[] {
  const mayHaveWritten = (task: Task): boolean =>
    task.running_since !== '' || task.status.state === 'starting' || hasReportedVolumes(task);
  const started = slotTasks.filter((task) => !task.canary && !task.prepared_ahead && mayHaveWritten(task));
  const current = started.find((task) => mayStillWrite(view, task));
  const earlier = current ? started.slice(0, started.indexOf(current)) : started;
  const previous = earlier.reduce<Task | undefined>((a, b) => (a && a.updated_at > b.updated_at ? a : b), undefined);
  return [current, previous].flatMap((task) => (task && view.nodes.get(task.node_id) ? task : []));
}

/** Returns the records that must change so that the slots get these restored volumes in place of their present ones. */
export function listRestoredOwners(view: StoreView, restored: readonly SetVolume[]): Volume[] {
  return restored.flatMap(({ id, anonymous }) => {
    const record = view.volumes.get(id);
    if (!record || !anonymous) return [];
    const present = listSlotRecords(view, anonymous.service, { slot: anonymous.slot, node_id: record.node_id }).filter(
      (other) => other.anonymous.target === anonymous.target && !restored.some((each) => each.id === other.id),
    );
    // The restored services may name their images otherwise, or keep newer ones. Their tasks must get the data anyway.
    const { image: _, ...owner } = anonymous;
    return [...present.map((other) => ({ ...other, anonymous: null })), { ...record, anonymous: owner }];
  });
}
