/**
 * Finds the changes that preceded a failure in the cluster's event history (the timeline), for the web UI's button
 * "What changed before?". The keys of entries sort in chronological order, and `failure.id` is such a key.
 */
import { HOUR, formatRfc3339, type Millis } from '../../../lib/clock.js';
import {
  POSSIBLE_CAUSE_TYPES,
  listPrecedingChanges,
  buildFailureContext,
} from '../../../model/timeline/preceding-changes.js';
import type { PrecedingChangeEvent, TimelineViewCalls } from '../../protocol/timeline.js';
import type { WebUiCallContext } from '../context.js';
import { toTimelineEvent } from './to-event.js';
import { readTimelineHistory } from './read-timeline.js';

/**
 * Changes of other objects count only if they are this recent. The last change of the failed service itself counts at
 * any age.
 */
const LOOKBACK_MS: Millis = 6 * HOUR;
/** Times come from the clocks of several managers, so a change may seem later than the failure that followed it. */
const CLOCK_SKEW_MS: Millis = 60_000;
const ENTRIES_MAX = 500;

export async function findPrecedingChanges(
  failure: TimelineViewCalls['timeline.before']['request'],
  context: WebUiCallContext,
): Promise<PrecedingChangeEvent[]> {
  const { mirror, call } = context;
  await mirror.waitUntilLoaded(call.signal);
  const service = mirror.state.services.values().find(({ spec }) => spec.name === failure.service);
  const failureContext = buildFailureContext(failure, service?.spec);
  const { secrets, configs, dependencies } = failureContext;
  const relatedNames = [failure.service, failure.stack, failure.node, ...secrets, ...configs, ...dependencies].filter(
    Boolean,
  );
  const until = formatRfc3339(failure.time + CLOCK_SKEW_MS);
  const since = formatRfc3339(failure.time - LOOKBACK_MS);
  /** An empty `subjects` selects all objects, and a `since` of "" selects all times. */
  const readChanges = (subjects: string[], since: string) =>
    readTimelineHistory(context, { types: [...POSSIBLE_CAUSE_TYPES], subjects, since, until, limit: ENTRIES_MAX });
  // Query the related objects separately: in a busy cluster, the latest entries overall may include none of theirs.
  const [clusterHistory, relatedHistory, serviceHistory] = await Promise.all([
    readChanges([], since),
    readChanges(relatedNames, since),
    failure.service === '' ? undefined : readChanges([failure.service], ''),
  ]);
  const lastServiceChange = serviceHistory?.entries.findLast(
    ({ key, subject }) => key < failure.id && subject?.kind === 'service',
  );
  return listPrecedingChanges(failure.id, failureContext, [
    ...clusterHistory.entries,
    ...relatedHistory.entries,
    ...(lastServiceChange ? [lastServiceChange] : []),
  ]).map(({ relation, entry }) => ({ relation, change: toTimelineEvent({ entry, parts: [] }) }));
}
