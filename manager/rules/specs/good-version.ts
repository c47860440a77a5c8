/**
 * Finds the version that a rollback returns to: the last one that ran stably (outcome `well`). The revision history
 * records this even after the tasks are deleted. Where the history has no answer, as below feature level 3, the stored
 * tasks decide. Pure.
 */
import { SwarmError } from '../../../lib/errors.js';
import { lastGood, lastTaskChange, outcomeOfTasks } from '../../../model/revision/service-history.js';
import { isSameTask, restoredSpec } from '../../../model/revision/version.js';
import { isUpdatePaused } from '../../../model/service/update-state.js';
import { sameMessage } from '../../../proto/objects.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import type { Moment } from '../tasks/plan.js';
import { previousRecord, type TrackRecord } from '../tasks/record.js';
import { checkAgainstStored } from '../validate/against-stored.js';
import { lastOutcomeOf } from './outcome.js';

/** Returns the outcome of the current version so far. */
export function standingOf(moment: Moment, service: Service): TrackRecord {
  const history = moment.view.serviceRevisions.byService(service.id);
  if (history.at(-1)?.outcome === 'well' && !isUpdatePaused(service)) return 'well';
  const outcome = lastOutcomeOf(moment, service);
  return outcome === 'untried' ? outcomeOfTasks(history, service.spec.task_template) : outcome;
}

/** Returns the outcome of the version in `previous_spec`. */
export function previousStanding(moment: Moment, service: Service): TrackRecord {
  const { id, previous_spec: previous } = service;
  if (!previous) return 'untried';
  const outcome = outcomeOfTasks(moment.view.serviceRevisions.byService(id).slice(0, -1), previous.task_template);
  return outcome === 'untried' ? previousRecord(moment, service) : outcome;
}

/**
 * Returns the specification that a rollback of `next` restores. This is the current one, unless it has not run stably
 * and an earlier one has.
 */
export function goodVersion(moment: Moment, stored: Service, next: ServiceSpec): ServiceSpec {
  const { id, spec, update_status: status } = stored;
  if (status?.state === 'rollback_started') return spec;
  const standing = standingOf(moment, stored);
  if (standing === 'well') return spec;
  const earlier = lastInHistory(moment, stored) ?? lastByTasks(moment, stored, standing);
  if (!earlier) return spec;
  // The earlier version may be from a time without replicas.
  const good = spec.mode.replicated ? { ...earlier, mode: spec.mode } : earlier;
  const returnsByItself = next.update_config?.failure_action === 'rollback';
  return returnsByItself && !isPossible(moment, { id, spec: good }) ? spec : good;
}

function lastInHistory({ view }: Moment, { id, spec, previous_spec: previous }: Service): ServiceSpec | undefined {
  const good = lastGood(view.serviceRevisions.byService(id))?.spec;
  if (!good) return undefined;
  // Only `previous_spec` includes forced restarts, so it is the one that matches the tasks that still run.
  return previous && isSameTask(previous.task_template, good.task_template) ? previous : restoredSpec(good, spec);
}

function lastByTasks(moment: Moment, stored: Service, standing: TrackRecord): ServiceSpec | undefined {
  const { spec, previous_spec: previous } = stored;
  if (!previous) return undefined;
  if (standing === 'failed') return previous;
  if (sameMessage(spec.task_template, previous.task_template)) return undefined;
  // After a service was scaled to 0, neither version may have any tasks left.
  const isIdle = spec.mode.replicated?.replicas === 0;
  return isIdle || previousStanding(moment, stored) === 'well' ? previous : undefined;
}

/**
 * Whether the current version has never run, and its first tasks must be monitored as in an update. A failure then
 * brings back an earlier version, which may not understand newer data. So this requires that a user has configured
 * rollbacks, or that an automatic update introduced the version.
 */
export function awaitsTrial(moment: Moment, service: Service): boolean {
  const { id, spec, previous_spec: previous, update_status: status } = service;
  const history = moment.view.serviceRevisions.byService(id);
  // After an update, only the history can tell a version that never ran from one whose tasks were deleted.
  const mayBeUntried = status ? status.state === 'completed' && history.length > 0 : true;
  if (!previous || !mayBeUntried || history.at(-1)?.outcome === 'well') return false;
  const isAsked =
    spec.update_config?.failure_action === 'rollback' || lastTaskChange(history)?.cause === 'auto_updated';
  if (!isAsked || isSameTask(previous.task_template, spec.task_template)) return false;
  return standingOf(moment, service) === 'untried' && isPossible(moment, { id, spec: previous });
}

/**
 * Whether the service could return to this specification. Another service may have taken its ports, or one of its
 * secrets may have been removed. This is checked in advance, because no user would see an automatic rollback being
 * refused.
 */
function isPossible({ view }: Moment, service: Pick<Service, 'id' | 'spec'>): boolean {
  try {
    checkAgainstStored(view, service);
    return true;
  } catch (error) {
    if (error instanceof SwarmError) return false;
    throw error;
  }
}
