/**
 * The store's admission control for data. Every transaction passes it before it is proposed, whichever command or loop
 * has decided it. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { findLackedData } from '../../../model/dataset/admit.js';
import { changesMounts } from '../../../model/dataset/comparison.js';
import { hasDirectories } from '../../../model/dataset/observe.js';
import { groupWriteRecords, locateHostPath } from '../../../model/dataset/reports.js';
import { createQuestionError } from '../../../model/questions/question.js';
import { askAboutLackedData } from '../datasets/questions.js';
import { listServiceKeys } from '../../../model/dataset/use.js';
import { listDirectoryWriters, listWriters } from '../../../model/dataset/writers.js';
import { getNodeName } from '../../../model/node/name.js';
import { hasMounts } from '../../../model/service/local-volumes.js';
import { formatTaskName } from '../../../model/task/name.js';
import { hasStarted, isAtLeast, occupiesNode } from '../../../model/task/state.js';
import { listNodeIndependentVolumeNames } from '../../../model/volume/names.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import { createStoreDraft, type StoreDraft } from '../../store/draft.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { observeServices } from '../datasets/view.js';
import { listImageServices, observeImages } from '../tasks/image-history.js';
import { findStartObstacle } from './start-obstacle.js';

/**
 * Returns the writes that record what the changes mean for datasets. They are committed together, so a fact is stored
 * before its task starts or gets traffic. Throws OLDER_DATA if a service would lack served data, and
 * ASSIGNMENT_REFUSED if a task must not start on its node.
 */
export function admitTransaction(view: StoreView, changes: readonly StoreChange[]): StoreChange[] {
  checkAssignments(view, changes);
  const names = new Set(changes.flatMap((change) => listAffectedServices(view, change)));
  const withImages = new Set(changes.flatMap((change) => listImageServices(view, change)));
  if (names.size + withImages.size === 0) return [];
  const draft = createStoreDraft(view);
  for (const change of changes) applyToDraft(draft, change);
  for (const { action, kind, object } of changes)
    if (kind === 'service' && action === 'update') checkService(view, draft, object);
  return [...observeServices(draft, names), ...[...withImages].flatMap((name) => observeImages(draft, name, view))];
}

function applyToDraft(draft: StoreDraft, { action, kind, object }: StoreChange): void {
  if (kind !== 'service' && kind !== 'task' && kind !== 'node' && kind !== 'volume') return;
  if (action === 'remove') draft[`${kind}s`].remove(object.id);
  else if (kind === 'service') draft.services.put(object);
  else if (kind === 'task') draft.tasks.put(object);
  else if (kind === 'node') draft.nodes.put(object);
  else draft.volumes.put(object);
}

function listAffectedServices(view: StoreView, { action, kind, object }: StoreChange): string[] {
  if (kind === 'task') {
    if (!hasMounts(object)) return [];
    const [old, next] = [view.tasks.get(object.id), action === 'remove' ? undefined : object];
    return describeStage(old) === describeStage(next) ? [] : [object.service_name];
  }
  if (kind === 'service') {
    const old = view.services.get(object.id);
    const mayHaveData = [old, object].some((each) => each?.spec.task_template.container_spec.mounts.length);
    const isRelevant =
      action !== 'update' || (mayHaveData && old?.spec !== object.spec) || old?.data_epoch !== object.data_epoch;
    return isRelevant ? [object.spec.name, ...object.former_services.map(({ name }) => name)] : [];
  }
  if (kind === 'node')
    return listNodeServices(view, view.nodes.get(object.id), action === 'remove' ? undefined : object);
  if (kind !== 'volume') return [];
  const stored = view.volumes.get(object.id);
  if (action !== 'remove' && stored?.has_data === object.has_data && stored.node_id === object.node_id) return [];
  return [...object.services, ...[...view.datasets.byDirectory(`volume ${object.name}`)].flatMap(listServiceKeys)];
}

function listNodeServices(view: StoreView, old: Node | undefined, next: Node | undefined): string[] {
  const [before, after] = [old, next].map((node) => node && groupWriteRecords(node));
  const reported = (
    old?.description === next?.description ? [] : [...(before?.keys() ?? []), ...(after?.keys() ?? [])]
  ).filter((name) => !isSameMessage(before?.get(name) ?? [], after?.get(name) ?? []));
  if (!old || old.host_paths === next?.host_paths) return reported;
  const kept = new Set(next?.host_paths.map(({ path }) => path));
  const writers = next
    ? old.host_paths.flatMap(({ path }) => (kept.has(path) ? [] : listDirectoryWriters(view, locateHostPath(path))))
    : listWriters(view.datasets.values());
  return [...reported, ...writers.flatMap(({ service, node_id }) => (node_id === old.id ? service : []))];
}

/** Returns all that the datasets record of a task. */
const describeStage = (task: Task | undefined): string =>
  task && hasDirectories(task)
    ? [task.desired_state, hasStarted(task), task.status.state === 'running', ...task.status.written_volumes].join()
    : '';

function checkService(view: StoreView, draft: StoreView, next: Service): void {
  const stored = view.services.get(next.id);
  if (!stored || !changesMounts(stored.spec, next.spec)) return;
  // Only `rebind` gives data up, and it begins an epoch.
  const gives_up_no_data = next.gives_up_no_data || next.data_epoch <= stored.data_epoch;
  const lacked = findLackedData(draft, { ...next, gives_up_no_data });
  if (lacked.length > 0 && findLackedData(view, stored).length === 0)
    throw createQuestionError(askAboutLackedData(view, next.spec, lacked));
}

/**
 * Judges each assignment by the store with the transaction's other changes, and its earlier assignments. The records of
 * a task's volumes change only after that, since an assignment takes them along to whichever node it has chosen.
 */
function checkAssignments(view: StoreView, changes: readonly StoreChange[]): void {
  const assignments = new Set(
    changes.filter(
      (change) => change.kind === 'task' && change.action !== 'remove' && isAssignment(view, change.object),
    ),
  );
  if (assignments.size === 0) return;
  const draft = createStoreDraft(view);
  const isDeferred = (change: StoreChange): boolean => change.kind === 'volume' || assignments.has(change);
  for (const change of changes) if (!isDeferred(change)) applyToDraft(draft, change);
  const volumes = Map.groupBy(changes, ({ kind, object }) => (kind === 'volume' ? object.name : undefined));
  for (const { kind, object: task } of assignments) {
    const node = kind === 'task' && draft.nodes.get(task.node_id);
    if (!node) continue;
    const listTasksWithMounts = (): Task[] =>
      draft.tasks.byNode(node.id).filter((other) => other.id !== task.id && hasMounts(other) && occupiesNode(other));
    const unassigned = { ...task, node_id: view.tasks.get(task.id)?.node_id ?? '' };
    const obstacle = findStartObstacle(draft, unassigned, { node, listTasksWithMounts });
    if (obstacle)
      throw swarmError('ASSIGNMENT_REFUSED', {
        task: formatTaskName(task),
        node: getNodeName(node),
        why: obstacle.err,
      });
    draft.tasks.put(task);
    for (const name of listNodeIndependentVolumeNames(task))
      for (const change of volumes.get(name) ?? []) applyToDraft(draft, change);
  }
}

/** Only tasks with data count. No report of a node gives a task another node, or the state `assigned`. */
function isAssignment(view: StoreView, task: Task): boolean {
  const hasData =
    hasMounts(task) ||
    Boolean(view.services.get(task.service_id)?.app_upgrade) ||
    !view.datasets.byService(task.service_name)[Symbol.iterator]().next().done;
  if (!hasData) return false;
  const old = view.tasks.get(task.id);
  if (task.status.state === 'assigned' && !(old && isAtLeast(old.status.state, 'assigned'))) return true;
  return old !== undefined && old.node_id !== task.node_id && occupiesNode(task);
}
