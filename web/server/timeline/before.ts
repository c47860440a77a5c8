/** Finds the changes that preceded a failure, for the timeline's button "What changed before?". */
import { HOUR, rfc3339, type Millis } from '../../../lib/clock.js';
import { CAUSES, changesBefore, surroundingsOf } from '../../../model/timeline/before.js';
import type { Suspect, TimelineCalls } from '../../protocol/timeline.js';
import type { Context } from '../context.js';
import { happeningOf } from './happening.js';
import { readPast } from './reading.js';

/**
 * Changes of other objects count only if they are this recent. The last change of the failed service itself counts at
 * any age.
 */
const RECENT: Millis = 6 * HOUR;
/** Times come from the clocks of several managers, so a change may seem later than the failure that followed it. */
const CLOCKS_DIFFER: Millis = 60_000;
const ENTRIES_MAX = 500;

export async function suspectsOf(
  failure: TimelineCalls['timeline.before']['request'],
  context: Context,
): Promise<Suspect[]> {
  const { mirror, call } = context;
  await mirror.loaded(call.signal);
  const service = [...mirror.state.services.values()].find(({ spec }) => spec.name === failure.service);
  const around = surroundingsOf(failure, service?.spec);
  const { secrets, configs, dependencies } = around;
  const near = [failure.service, failure.stack, failure.node, ...secrets, ...configs, ...dependencies].filter(Boolean);
  const until = rfc3339(failure.time + CLOCKS_DIFFER);
  const since = rfc3339(failure.time - RECENT);
  const ask = (subjects: string[], since: string) =>
    readPast(context, { types: [...CAUSES], subjects, since, until, limit: ENTRIES_MAX });
  // Query the related objects separately: in a busy cluster, the latest entries overall may include none of theirs.
  const [all, nearby, own] = await Promise.all([
    ask([], since),
    ask(near, since),
    failure.service === '' ? undefined : ask([failure.service], ''),
  ]);
  const last = own?.entries.findLast(({ key, subject }) => key < failure.id && subject?.kind === 'service');
  return changesBefore(failure.id, around, [...all.entries, ...nearby.entries, ...(last ? [last] : [])]).map(
    ({ relation, entry }) => ({ relation, change: happeningOf({ entry, parts: [] }) }),
  );
}
