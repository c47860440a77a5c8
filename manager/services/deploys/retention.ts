/**
 * Decides which revisions of a stack are kept, and which are deleted. The removal of a stack is recorded as a revision
 * too, whose `target` is the revision that an undo restores. Pure.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { listConvertedFolders } from '../../../model/host-paths/conversion.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isRemoval, isRevisionInProgress, findLastGoodStackRevision } from '../../../model/revision/stack-history.js';
import type { StackRevision } from '../../../proto/types.js';
import { listUnrecordedRemovals } from '../../rules/objects/tombstones.js';
import type { StoreMoment, StoreView } from '../../store/types.js';
import { getWatchEnd } from './revision.js';
import { listStackServices } from './stack.js';

type History = readonly StackRevision[];

/**
 * The history of a stack that has no objects left is kept this long, so that the CLI can still read the result of its
 * deploy.
 */
const RESULT_RETENTION_MS = 60_000;

/**
 * Returns the revisions of a stack that is gone, although no revision records its removal. That happens to the
 * temporary stack in which a backup is test-restored.
 */
export const listOrphanedRevisions = (view: StoreView, history: History): History =>
  isRemovedWithoutRecord(view, history) ? history.slice(history.findLastIndex(isRemoval) + 1) : [];

function isRemovedWithoutRecord(view: StoreView, history: History): boolean {
  const last = history.at(-1);
  if (!last || last.state === 'applying' || listStackServices(view, last.stack).length > 0) return false;
  if (listUnrecordedRemovals(view, last.stack).length > 0) return false;
  const pendingSteps = last.steps.slice(last.steps_done);
  const neverCreated = new Set(
    pendingSteps.filter(({ service_id }) => service_id === '').map(({ service }) => service),
  );
  return last.services.some(({ name }) => !neverCreated.has(name));
}

/** Returns the revisions to delete. If `recheckAt` is set, there may be more at that time, even if no event occurs. */
export function findSurplusRevisions(
  { view, now }: StoreMoment,
  history: History,
): { surplus: History; recheckAt?: Millis } {
  const last = history.at(-1);
  if (!last) return { surplus: [] };
  const orphaned = listOrphanedRevisions(view, history);
  if (orphaned.length > 0) return { surplus: orphaned };
  // Keep the first and the last removal: a script that deploys and removes in a loop must neither push out the original
  // stack, nor fill the store.
  const removals = [history.find(isRemoval), history.findLast(isRemoval)].filter((removal) => removal !== undefined);
  // For a while after its deploy, the last revision is monitored for crashes and HTTP errors (until `getWatchEnd`). It
  // may yet fail then, so the good revision before it is kept.
  const lastGood = findLastGoodStackRevision(now < getWatchEnd(last) ? history.slice(0, -1) : history);
  // A deploy can move a service's data from host folders into volumes (a "conversion"). A rollback to the good revision
  // before it would use the outdated host folders, and must be refused. The converting revision is kept, since the
  // refusal depends on it.
  const blocksRollback = (revision: StackRevision): boolean =>
    lastGood !== undefined && revision.number > lastGood.number && listConvertedFolders(revision).length > 0;
  /** `last.restores` is the number of the revision to which a rollback returns. */
  const isNeeded = (revision: StackRevision): boolean =>
    removals.some((removal) => removal === revision || removal.removal?.target === revision.number) ||
    revision === lastGood ||
    blocksRollback(revision) ||
    (isRevisionInProgress(last) && revision.number === last.restores);
  const surplus = history.slice(0, -limits.revisions_kept).filter((revision) => !isNeeded(revision));
  if (isRevisionInProgress(last) || removals.length > 0 || hasObjects(view, last.stack)) return { surplus };
  const expiresAt = parseTime(last.ended_at) + RESULT_RETENTION_MS;
  return expiresAt > now ? { surplus, recheckAt: expiresAt } : { surplus: history };
}

/**
 * A first deploy that was rolled back leaves networks, secrets and configs behind. The stack's history is kept as long
 * as they exist.
 */
function hasObjects({ services, networks, secrets, configs }: StoreView, stack: string): boolean {
  return [services, networks, secrets, configs].some((table) =>
    [...table.values()].some(({ spec }) => spec.labels[STACK_LABEL] === stack),
  );
}
