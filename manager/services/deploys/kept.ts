/** Decides which revisions of a stack are kept, and which are deleted. Pure. */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { convertedBy } from '../../../model/host-paths/conversion.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isRemoval, isUnderWay, lastGood } from '../../../model/revision/stack-history.js';
import type { StackRevision } from '../../../proto/types.js';
import { unrecordedServices } from '../../rules/objects/removed.js';
import type { Moment } from '../../rules/tasks/plan.js';
import type { StoreView } from '../../store/types.js';
import { watchedUntil } from './revision.js';
import { servicesOf } from './stack.js';

type History = readonly StackRevision[];

/**
 * The history of a stack that has left nothing behind is kept this long, so that the command can read the result of its
 * deploy.
 */
const TOLD_MS = 60_000;

/**
 * Returns the revisions of a stack that was removed without a removal record, which happens below feature level 17 and
 * for the copy of a restore test.
 */
export const forgottenOf = (view: StoreView, history: History): History =>
  isRemoved(view, history) ? history.slice(history.findLastIndex(isRemoval) + 1) : [];

function isRemoved(view: StoreView, history: History): boolean {
  const last = history.at(-1);
  if (!last || last.state === 'applying' || servicesOf(view, last.stack).length > 0) return false;
  if (unrecordedServices(view, last.stack).length > 0) return false;
  const open = last.steps.slice(last.steps_done);
  const neverMade = new Set(open.filter(({ service_id }) => service_id === '').map(({ service }) => service));
  return last.services.some(({ name }) => !neverMade.has(name));
}

/** Returns the revisions to delete. If `again` is set, there may be more at that time, even if no event occurs. */
export function surplusOf({ view, now }: Moment, history: History): { surplus: History; again?: Millis } {
  const last = history.at(-1);
  if (!last) return { surplus: [] };
  const forgotten = forgottenOf(view, history);
  if (forgotten.length > 0) return { surplus: forgotten };
  // Keep the first and the last removal: a script that deploys and removes in a loop must neither push out the original
  // stack, nor fill the store.
  const removals = [history.find(isRemoval), history.findLast(isRemoval)].filter((one) => one !== undefined);
  // A revision that is still watched for faults may yet fail, so the good revision before it is kept.
  const good = lastGood(now < watchedUntil(last) ? history.slice(0, -1) : history);
  // A later conversion of folders forbids a rollback to the good revision, so the revision with that conversion is kept
  // too.
  const guardsGood = (revision: StackRevision): boolean =>
    good !== undefined && revision.number > good.number && convertedBy(revision).length > 0;
  const isNeeded = (revision: StackRevision): boolean =>
    removals.some((one) => one === revision || one.removal?.target === revision.number) ||
    revision === good ||
    guardsGood(revision) ||
    (isUnderWay(last) && revision.number === last.restores);
  const surplus = history.slice(0, -limits.revisions_kept).filter((revision) => !isNeeded(revision));
  if (isUnderWay(last) || removals.length > 0 || hasObjects(view, last.stack)) return { surplus };
  const until = parseTime(last.ended_at) + TOLD_MS;
  return until > now ? { surplus, again: until } : { surplus: history };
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
