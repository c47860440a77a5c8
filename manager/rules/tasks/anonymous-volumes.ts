/**
 * Decides which anonymous volumes a slot keeps. A node reports those that a task has written to. Each then gets a
 * `Volume` record that names the slot, and the slot's later tasks mount it by its name. So it is placed, moved and
 * backed up like any local volume, and no specification changes. Pure.
 */
import { isDesiredToRun, isTerminal } from '../../../model/task/state.js';
import { allowsAnonymousVolume, keepsAnonymousVolume, wantsAnonymousData } from '../../../model/volume/anonymous.js';
import type { AnonymousMount } from '../../../proto/gen/swarm/v1/AnonymousMount.js';
import type { ServiceSpec, SetVolume, Task, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

type SlotPlace = Partial<Pick<Task, 'slot' | 'node_id'>>;

/** Returns the records of the slot's volumes by their paths. */
function findSlotRecords(view: StoreView, service: string, { slot = 0, node_id }: SlotPlace): Map<string, Volume> {
  const records = new Map<string, Volume>();
  for (const volume of view.volumes.byOwner(service))
    if (volume.anonymous?.slot === slot && (slot !== 0 || volume.node_id === node_id))
      records.set(volume.anonymous.target, volume);
  return records;
}

/** Returns the volumes that a task with this specification gets in the slot. */
export const listSlotAnonymousVolumes = (view: StoreView, spec: ServiceSpec, place: SlotPlace): AnonymousMount[] =>
  [...findSlotRecords(view, spec.name, place)].flatMap(([target, { name }]) =>
    keepsAnonymousVolume(spec, target) ? { name, target } : [],
  );

/** Whether the task was created before its slot got a volume, as when its predecessor wrote only at its end. */
export function lacksAnonymousVolume(task: Task, spec: ServiceSpec, view: StoreView): boolean {
  if (task.canary) return false;
  const needed = listSlotAnonymousVolumes(view, { ...spec, task_template: task.spec }, task);
  return needed.some(({ name }) => !hasVolume(task, name));
}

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
    const records = findSlotRecords(view, spec.name, task);
    for (const volume of task.status.written_anonymous_volumes) {
      const { name, target } = volume;
      const isWanted = wantsAnonymousData(spec, target) && allowsAnonymousVolume(task.spec, target);
      if (!isWanted || hasVolume(task, name) || claimed.has(target)) continue;
      const record = view.volumes.get(name);
      const isFree = !record || (!record.anonymous && record.node_id === task.node_id);
      if (records.has(target) ? records.get(target) !== record : !isFree) continue;
      claimed.add(target);
      found.getOrInsertComputed(task, () => []).push(volume);
    }
  }
  return found;
}

/** A volume with data of an ended task, and the record of the one that the slot has kept at that path instead. */
export interface DisplacedVolume {
  task: Task;
  volume: AnonymousMount;
  record: Volume;
}

/**
 * Two tasks of a slot may both write for the first time while they run side by side, and only one volume can go on.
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
      task.status.written_anonymous_volumes.flatMap((volume) => {
        const record = findSlotRecords(view, spec.name, task).get(volume.target);
        const isOther = record && !view.volumes.get(volume.name) && keepsAnonymousVolume(spec, volume.target);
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
      ({ name, target }) => wantsAnonymousData(spec, target) && !hasVolume(task, name),
    );
  const hasSplitVolume = (task: Task): boolean =>
    task.anonymous_volumes.some(({ name, target }) =>
      findSlotRecords(view, spec.name, task)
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
  const isUp = ({ node_id }: Task): boolean => view.nodes.get(node_id)?.status.state !== 'down';
  const current = started.find((task) => !isTerminal(task.status.state) && (isDesiredToRun(task) || isUp(task)));
  const earlier = current ? started.slice(0, started.indexOf(current)) : started;
  const previous = earlier.reduce<Task | undefined>((a, b) => (a && a.updated_at > b.updated_at ? a : b), undefined);
  return [current, previous].flatMap((task) => (task && view.nodes.get(task.node_id) ? task : []));
}

/** Returns the records that must change so that the slots get these restored volumes in place of their present ones. */
export function listRestoredOwners(view: StoreView, restored: readonly SetVolume[]): Volume[] {
  return restored.flatMap(({ id, anonymous }) => {
    const record = view.volumes.get(id);
    if (!record || !anonymous) return [];
    const { service, slot, target } = anonymous;
    const present = findSlotRecords(view, service, { slot, node_id: record.node_id }).get(target);
    if (present && restored.some((other) => other.id === present.id)) return [];
    return [...(present ? [{ ...present, anonymous: null }] : []), { ...record, anonymous }];
  });
}
