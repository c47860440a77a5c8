/**
 * The store's admission control for data. Every transaction passes it before it is proposed, whichever command or loop
 * has decided it. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { findLackedData } from '../../../model/dataset/admit.js';
import { changesMounts } from '../../../model/dataset/comparison.js';
import { groupWriteRecords, hasDirectories } from '../../../model/dataset/observe.js';
import { describeLackedData } from '../../../model/dataset/text.js';
import { listUses } from '../../../model/dataset/use.js';
import { isAtLeast } from '../../../model/task/state.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Service, Task } from '../../../proto/types.js';
import { createStoreDraft, type StoreDraft } from '../../store/draft.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { findOlderDataError } from './admit.js';
import { observeServices, storesDatasets } from './view.js';

/**
 * Returns the writes that record what the changes mean for datasets. They are committed together, so a fact is stored
 * before its task starts or gets traffic. Throws OLDER_DATA if a service or a task would lack served data.
 */
export function admitTransaction(view: StoreView, changes: readonly StoreChange[]): StoreChange[] {
  if (!storesDatasets(view)) return [];
  const names = new Set(changes.flatMap((change) => listAffectedServices(view, change)));
  if (names.size === 0) return [];
  const draft = createStoreDraft(view);
  for (const change of changes) applyToDraft(draft, change);
  for (const { action, kind, object } of changes) {
    if (kind === 'service' && action === 'update') checkService(view, draft, object);
    if (kind === 'task' && action !== 'remove') checkAssignment(view, object);
  }
  return observeServices(draft, names);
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
    const [old, next] = [view.tasks.get(object.id), action === 'remove' ? undefined : object];
    return describeStage(old) === describeStage(next) ? [] : [object.service_name];
  }
  if (kind === 'service') {
    const old = view.services.get(object.id);
    const hasMounts = [old, object].some((each) => each?.spec.task_template.container_spec.mounts.length);
    const isRelevant =
      action !== 'update' || (hasMounts && old?.spec !== object.spec) || old?.data_epoch !== object.data_epoch;
    return isRelevant ? [object.spec.name, ...object.former_services.map(({ name }) => name)] : [];
  }
  if (kind === 'node') {
    const old = view.nodes.get(object.id);
    if (action !== 'remove' && old?.description === object.description) return [];
    const [before, after] = [old, action === 'remove' ? undefined : object].map(
      (node) => node && groupWriteRecords(node),
    );
    return [...(before?.keys() ?? []), ...(after?.keys() ?? [])].filter(
      (name) => !isSameMessage(before?.get(name) ?? [], after?.get(name) ?? []),
    );
  }
  if (kind !== 'volume' || (action !== 'remove' && view.volumes.get(object.id)?.has_data === object.has_data))
    return [];
  return [
    ...object.services,
    ...listUses(view.datasets.byDirectory(`volume ${object.name}`)).map((use) => use.service),
  ];
}

/** Returns all that the datasets record of a task. */
const describeStage = (task: Task | undefined): string =>
  task && hasDirectories(task)
    ? [task.desired_state, task.status.state === 'running', ...task.status.written_volumes].join()
    : '';

function checkService(view: StoreView, draft: StoreView, next: Service): void {
  const stored = view.services.get(next.id);
  if (!stored || !changesMounts(stored.spec, next.spec)) return;
  // Only `rebind` gives data up, and it begins an epoch.
  const gives_up_no_data = next.gives_up_no_data || next.data_epoch <= stored.data_epoch;
  const [lacked] = findLackedData(draft, { ...next, gives_up_no_data, data_switch: null });
  if (lacked && findLackedData(view, stored).length === 0)
    throw swarmError('OLDER_DATA', { changes: describeLackedData({ view }, lacked, next.spec) });
}

function checkAssignment(view: StoreView, task: Task): void {
  const old = view.tasks.get(task.id);
  const isAssigned = task.status.state === 'assigned' && !(old && isAtLeast(old.status.state, 'assigned'));
  const error = isAssigned ? findOlderDataError(task, view) : undefined;
  if (error) throw swarmError('OLDER_DATA', { changes: error.err });
}
