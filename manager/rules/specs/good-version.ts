/**
 * Finds the version of a service that a rollback returns to: the last one that ran stably. A version's outcome
 * (`TrackRecord`) is `well` if it ran stably, and otherwise `failed` or `untried`. The service's revision history
 * records the outcome even after the tasks are deleted. Where the history has no answer, the stored tasks decide. A
 * `StoreMoment` is a view of the cluster store together with the current time. Pure.
 */
import { findSwarmError } from '../../../lib/errors.js';
import {
  findLastGoodServiceRevision,
  findLastTaskChange,
  getTaskSpecOutcome,
} from '../../../model/revision/service-history.js';
import { isSameTaskTemplate, buildRollbackSpec } from '../../../model/revision/version.js';
import { isUpdatePaused } from '../../../model/service/update-state.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import { judgePreviousVersion, type TrackRecord } from '../tasks/track-record.js';
import { checkAgainstStored } from '../validate/against-stored.js';
import type { StoreMoment } from '../../store/types.js';
import { computeFinalOutcome } from './outcome.js';

/** Returns the outcome of the current version so far. */
export function getVersionOutcome(moment: StoreMoment, service: Service): TrackRecord {
  const history = moment.view.serviceRevisions.byService(service.id);
  if (history.at(-1)?.outcome === 'well' && !isUpdatePaused(service)) return 'well';
  const outcome = computeFinalOutcome(moment, service);
  return outcome === 'untried' ? getTaskSpecOutcome(history, service.spec.task_template) : outcome;
}

/** Returns the outcome of the version in `previous_spec`. */
export function getPreviousVersionOutcome(moment: StoreMoment, service: Service): TrackRecord {
  const { id, previous_spec: previous } = service;
  if (!previous) return 'untried';
  const outcome = getTaskSpecOutcome(moment.view.serviceRevisions.byService(id).slice(0, -1), previous.task_template);
  return outcome === 'untried' ? judgePreviousVersion(moment, service) : outcome;
}

/**
 * For an update to the specification `next`, returns the specification that a rollback would restore. This is the
 * current one, unless it has not run stably and an earlier one has.
 */
export function chooseRollbackTarget(moment: StoreMoment, stored: Service, next: ServiceSpec): ServiceSpec {
  const { id, spec, update_status: status } = stored;
  if (status?.state === 'rollback_started') return spec;
  const outcome = getVersionOutcome(moment, stored);
  if (outcome === 'well') return spec;
  const earlier = findGoodSpecInHistory(moment, stored) ?? findGoodSpecByTasks(moment, stored, outcome);
  if (!earlier) return spec;
  // Keeps the current number of replicas, since the earlier version may have been scaled to 0.
  const target = spec.mode.replicated ? { ...earlier, mode: spec.mode } : earlier;
  const rollsBackAutomatically = next.update_config?.failure_action === 'rollback';
  return rollsBackAutomatically && !canRollBackTo(moment, { id, spec: target }) ? spec : target;
}

function findGoodSpecInHistory(
  { view }: StoreMoment,
  { id, spec, previous_spec: previous }: Service,
): ServiceSpec | undefined {
  const good = findLastGoodServiceRevision(view.serviceRevisions.byService(id))?.spec;
  if (!good) return undefined;
  // Prefer `previous_spec` if it is the same version. Unlike the history, it includes forced restarts, so it matches
  // the tasks that still run.
  return previous && isSameTaskTemplate(previous.task_template, good.task_template)
    ? previous
    : buildRollbackSpec(good, spec);
}

function findGoodSpecByTasks(moment: StoreMoment, stored: Service, outcome: TrackRecord): ServiceSpec | undefined {
  const { spec, previous_spec: previous } = stored;
  if (!previous) return undefined;
  if (outcome === 'failed') return previous;
  if (isSameMessage(spec.task_template, previous.task_template)) return undefined;
  // After a service was scaled to 0, neither version may have any tasks left.
  const isIdle = spec.mode.replicated?.replicas === 0;
  return isIdle || getPreviousVersionOutcome(moment, stored) === 'well' ? previous : undefined;
}

/**
 * Whether the current version has never run, and its first tasks must be monitored as in an update. A failure then
 * brings back an earlier version, which may not understand newer data. So the tasks are monitored only if a user has
 * configured rollbacks, or an automatic update introduced the version.
 */
export function needsFirstRunMonitoring(moment: StoreMoment, service: Service): boolean {
  const { id, spec, previous_spec: previous, update_status: status } = service;
  const history = moment.view.serviceRevisions.byService(id);
  // After an update, only the history can tell a version that never ran from one whose tasks were deleted.
  const mayBeUntried = status ? status.state === 'completed' && history.length > 0 : true;
  if (!previous || !mayBeUntried || history.at(-1)?.outcome === 'well') return false;
  const isRollbackAllowed =
    spec.update_config?.failure_action === 'rollback' || findLastTaskChange(history)?.cause === 'auto_updated';
  if (!isRollbackAllowed || isSameTaskTemplate(previous.task_template, spec.task_template)) return false;
  return getVersionOutcome(moment, service) === 'untried' && canRollBackTo(moment, { id, spec: previous });
}

/**
 * Whether the service could return to this specification. Another service may have taken its ports, or one of its
 * secrets may have been removed. This is checked in advance, because no user would see an automatic rollback being
 * refused.
 */
function canRollBackTo({ view }: StoreMoment, service: Pick<Service, 'id' | 'spec'>): boolean {
  return !findSwarmError(() => checkAgainstStored(view, service));
}
