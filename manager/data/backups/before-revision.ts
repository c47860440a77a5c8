/**
 * Resolves the option `--before-revision` of a volume restore to the point in time to restore. A revision with the
 * cause `found` was not made by a deploy: it records services as they were found after other changes. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { STACK_LABEL } from '../../../model/labels.js';
import type { ServiceRevision, StackRevision, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/**
 * Returns the time at which the revision was stored. That is before the first step of its deploy, and so before any
 * schema migration in it. `number` is a revision of the stack whose services use the volume, or of the only such
 * service if it has no stack. Throws RESTORE_IMPOSSIBLE.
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
 * Returns the revision histories of the stacks and services that use the volume, keyed by a description such as "the
 * stack shop". `spread_services` are services that used it before, and now run several tasks at a time.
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
