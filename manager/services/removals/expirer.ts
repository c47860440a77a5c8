/**
 * The leader's loop that finally deletes removed stacks. Its keys are stack names. Each removed service, network,
 * secret or config is kept as a `RemovedObject` (a tombstone). All this is kept for some hours, so that a rollback can
 * undo the removal.
 *
 * - Owns: `hours_left` of removals.
 * - Watches: revisions of stacks, and removed objects.
 * - Writes: the countdown of hours; deletions of removed objects, and of the revisions up to a removal.
 * - Never: reads the wall clock. A new leader restarts the current hour, which only delays a deletion.
 */
import { HOUR, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { getMaxStopGracePeriod } from '../../../model/service/defaults.js';
import type { RemovedObject, StackRevision } from '../../../proto/types.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import { buildTombstoneRemoval, listIdsNeededForUndo, listUnrecordedRemovals } from '../../rules/objects/tombstones.js';
import type { StoreView } from '../../store/kinds.js';
import { fitTransaction } from '../../store/transaction.js';
import type { StoreChange } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { writeRevision } from '../deploys/revision.js';

export class RemovedStackReaper extends KeyedLoop {
  readonly name = 'removal-expirer';
  /** For each stack, when this leader first saw each version of an object, in monotonic time. */
  readonly #firstSeenAt = new Map<string, ReadonlyMap<string, Millis>>();

  protected async reconcile(stack: string): Promise<void> {
    const { store, clock } = this.options;
    const [previouslySeen, seen] = [this.#firstSeenAt.get(stack), new Map<string, Millis>()];
    const isUnchangedFor: IsUnchangedFor = ({ id, version }, ms) => {
      const [key, now] = [`${id} ${version.index}`, clock.monotonic()];
      const since = previouslySeen?.get(key) ?? now;
      seen.set(key, since);
      if (now < since + ms) this.enqueueAfter(stack, since + ms - now);
      return now >= since + ms;
    };
    await store.update((view) =>
      fitTransaction([
        ...deleteExpiredObjects(view, stack, isUnchangedFor),
        ...countDownRemoval(view, stack, isUnchangedFor),
      ]),
    );
    if (seen.size > 0) this.#firstSeenAt.set(stack, seen);
    else this.#firstSeenAt.delete(stack);
  }
  protected enqueueAll(): void {
    const { stackRevisions, removedObjects } = this.options.store.view;
    for (const { stack, removal } of stackRevisions.values()) if (removal) this.enqueue(stack);
    for (const { stack } of removedObjects.values()) this.enqueue(stack);
  }
  protected readonly watches: StoreEventHandlers = {
    stack_revision: ({ object: { stack, removal } }) =>
      (removal !== null || this.#firstSeenAt.has(stack)) && this.enqueue(stack),
    removed_object: ({ object }) => this.enqueue(object.stack),
  };
}

/** Whether the object has been unchanged for `ms`. */
type IsUnchangedFor = (object: RemovedObject | StackRevision, ms: Millis) => boolean;

function deleteExpiredObjects(view: StoreView, stack: string, isUnchangedFor: IsUnchangedFor): StoreChange[] {
  const keptIds = listIdsNeededForUndo(view, stack);
  /**
   * Removed services that are not part of a recorded removal yet. They are kept briefly, since the rest of the stack
   * may follow.
   */
  const removed = listUnrecordedRemovals(view, stack).sort((a, b) => a.version.index - b.version.index);
  const last = removed.at(-1);
  const grace = getMaxStopGracePeriod(removed.map(({ service }) => service.spec.task_template));
  if (last && !isUnchangedFor(last, limits.removal_pause_ms + limits.stop_wait_ms + grace))
    for (const { id } of removed) keptIds.add(id);
  return view.removedObjects
    .byStack(stack)
    .filter(({ id }) => !keptIds.has(id))
    .map(buildTombstoneRemoval);
}

function countDownRemoval(view: StoreView, stack: string, isUnchangedFor: IsUnchangedFor): StoreChange[] {
  const history = view.stackRevisions.byStack(stack);
  const [due] = history.filter((revision) => revision.removal && isUnchangedFor(revision, HOUR));
  if (!due?.removal) return [];
  const hours_left = due.removal.hours_left - 1;
  if (hours_left > 0) return [writeRevision('update', { ...due, removal: { ...due.removal, hours_left } })];
  /** If a rollback has undone the removal, the earlier history is in use again, and stays. */
  const expired = due.removal.is_undone ? [due] : history.filter(({ number }) => number <= due.number);
  return expired.map((revision) => writeRevision('remove', revision));
}
