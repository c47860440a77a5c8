/** Decides which revisions of a stack are kept. Pure. */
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

/** Time enough for the command to read how its deploy has ended. */
const TOLD_MS = 60_000;

/** Returns the revisions that an unrecorded removal ends: one below feature level 17, or that of a test's copy. */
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

/** Returns the revisions to remove. With `again`, there may be more at that time without any event. */
export function surplusOf({ view, now }: Moment, history: History): { surplus: History; again?: Millis } {
  const last = history.at(-1);
  if (!last) return { surplus: [] };
  const forgotten = forgottenOf(view, history);
  if (forgotten.length > 0) return { surplus: forgotten };
  // A script that deploys and removes in a loop must neither push out the original, nor fill the store.
  const removals = [history.find(isRemoval), history.findLast(isRemoval)].filter((one) => one !== undefined);
  // A revision that is still watched may lose its place as the last good one.
  const good = lastGood(now < watchedUntil(last) ? history.slice(0, -1) : history);
  // A conversion since then forbids the return to it.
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

/** A first deploy that was rolled back leaves networks, secrets and configs. Its history stays as long as they do. */
function hasObjects({ services, networks, secrets, configs }: StoreView, stack: string): boolean {
  return [services, networks, secrets, configs].some((table) =>
    [...table.values()].some(({ spec }) => spec.labels[STACK_LABEL] === stack),
  );
}
