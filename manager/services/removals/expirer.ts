/**
 * A removed stack's revisions and objects are kept for a while, so that a rollback can undo the removal. This loop
 * deletes them when that time has expired. Its keys are stack names.
 *
 * - Owns: `hours_left` of removals.
 * - Watches: revisions of stacks, and removed objects.
 * - Writes: the countdown of hours; deletions of removed objects, and of the revisions up to a removal.
 * - Never: reads the wall clock. A new leader restarts the current hour, which only delays a deletion.
 */
import { HOUR, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { graceOf } from '../../../model/service/defaults.js';
import type { RemovedObject, StackRevision } from '../../../proto/types.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import { discarding, idsToKeep, unrecordedServices } from '../../rules/objects/removed.js';
import type { StoreView } from '../../store/kinds.js';
import { fitTransaction } from '../../store/transaction.js';
import type { StoreChange } from '../../store/types.js';
import type { Watches } from '../../store/watches.js';
import { write } from '../deploys/revision.js';

export class RemovalExpirer extends KeyedLoop {
  readonly name = 'removal-expirer';
  /** For each stack, when this leader first saw each version of an object, in monotonic time. */
  readonly #seen = new Map<string, ReadonlyMap<string, Millis>>();

  protected async reconcile(stack: string): Promise<void> {
    const { store, clock } = this.options;
    const [before, seen] = [this.#seen.get(stack), new Map<string, Millis>()];
    const hasLasted: HasLasted = ({ id, version }, ms) => {
      const [key, now] = [`${id} ${version.index}`, clock.monotonic()];
      const since = before?.get(key) ?? now;
      seen.set(key, since);
      if (now < since + ms) this.enqueueAfter(stack, since + ms - now);
      return now >= since + ms;
    };
    await store.update((view) =>
      fitTransaction([...expiredObjects(view, stack, hasLasted), ...countDown(view, stack, hasLasted)]),
    );
    if (seen.size > 0) this.#seen.set(stack, seen);
    else this.#seen.delete(stack);
  }
  protected enqueueAll(): void {
    const { stackRevisions, removedObjects } = this.options.store.view;
    for (const { stack, removal } of stackRevisions.values()) if (removal) this.enqueue(stack);
    for (const { stack } of removedObjects.values()) this.enqueue(stack);
  }
  protected readonly watches: Watches = {
    stack_revision: ({ object: { stack, removal } }) =>
      (removal !== null || this.#seen.has(stack)) && this.enqueue(stack),
    removed_object: ({ object }) => this.enqueue(object.stack),
  };
}

/** Whether the object has been unchanged for `ms`. */
type HasLasted = (object: RemovedObject | StackRevision, ms: Millis) => boolean;

function expiredObjects(view: StoreView, stack: string, hasLasted: HasLasted): StoreChange[] {
  const kept = idsToKeep(view, stack);
  const removed = unrecordedServices(view, stack).sort((a, b) => a.version.index - b.version.index);
  const last = removed.at(-1);
  const grace = graceOf(removed.map(({ service }) => service.spec.task_template));
  if (last && !hasLasted(last, limits.removal_pause_ms + limits.stop_wait_ms + grace))
    for (const { id } of removed) kept.add(id);
  return view.removedObjects
    .byStack(stack)
    .filter(({ id }) => !kept.has(id))
    .map(discarding);
}

function countDown(view: StoreView, stack: string, hasLasted: HasLasted): StoreChange[] {
  const history = view.stackRevisions.byStack(stack);
  const [due] = history.filter((revision) => revision.removal && hasLasted(revision, HOUR));
  if (!due?.removal) return [];
  const hours_left = due.removal.hours_left - 1;
  if (hours_left > 0) return [write('update', { ...due, removal: { ...due.removal, hours_left } })];
  const expired = due.removal.is_undone ? [due] : history.filter(({ number }) => number <= due.number);
  return expired.map((revision) => write('remove', revision));
}
