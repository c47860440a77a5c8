/**
 * Resolves the option `--before-revision` of a volume restore to the point in time to restore. A revision is a stored,
 * numbered version of a stack or service. One with the cause `found` only records a state that no deploy has made.
 * Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { STACK_LABEL } from '../../../model/labels.js';
import type { ServiceRevision, StackRevision, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/**
 * Returns when the revision was stored, which is before its first deploy step, and so before its migration. `number`
 * refers to the stack of the volume's services, or to its only service if that has no stack. Throws RESTORE_IMPOSSIBLE.
 */
export function resolveTimeBeforeRevision(view: StoreView, volume: Volume, number: number): string {
  const createError = (why: string): Error =>
    swarmError('RESTORE_IMPOSSIBLE', { name: volume.name, why: `${why}. Name a time with --at` });
  const histories = collectHistories(view, volume);
  const [only, ...others] = histories;
  if (!only) throw createError('no service uses it, so it has no revisions');
  if (others.length > 0) throw createError(`it is used by ${[...histories.keys()].join(' and ')}`);
  const [owner, revisions] = only;
  const revision = revisions.find((each) => each.number === number);
  const keptNumbers = revisions.map((each) => each.number).join(', ') || 'none';
  if (!revision) throw createError(`${owner} has no revision ${number}. Available revisions: ${keptNumbers}`);
  if (revision.cause === 'found')
    throw createError(`no deploy has made revision ${number} of ${owner}, so its time is unknown`);
  return revision.created_at;
}

/**
 * Returns the revision histories of the volume's users, keyed by a description such as "the stack shop".
 * `spread_services` are former users that now run several tasks at a time.
 */
function collectHistories(view: StoreView, volume: Volume): Map<string, (StackRevision | ServiceRevision)[]> {
  const histories = new Map<string, (StackRevision | ServiceRevision)[]>();
  const services = [...volume.services, ...volume.spread_services].flatMap((name) => view.services.byName(name) ?? []);
  for (const { id, spec } of services) {
    const stack = spec.labels[STACK_LABEL];
    if (stack === undefined) histories.set(`the service ${spec.name}`, view.serviceRevisions.byService(id));
    else histories.set(`the stack ${stack}`, view.stackRevisions.byStack(stack));
  }
  return histories;
}
