/**
 * A stack's services may have been changed outside of a deploy, so that no revision describes them. Before the next
 * deploy, such a state is stored as a revision with the cause `found`, so that a rollback can return to it. Pure.
 */
import { parseTime, formatRfc3339 } from '../../../lib/clock.js';
import { evaluateConvergence } from '../../../model/convergence/converge.js';
import { hasSucceeded } from '../../../model/convergence/checker.js';
import { listDockerServices } from '../../../model/revision/docker-services.js';
import {
  hasVersion,
  isSameStack,
  isRevisionInProgress,
  findLastGoodStackRevision,
} from '../../../model/revision/stack-history.js';
import { isSameTaskTemplate } from '../../../model/revision/version.js';
import { isJob } from '../../../model/service/mode.js';
import { FAILURE_FREE_MS } from '../../../model/service/monitor.js';
import type { Service, ServiceSpec, StackRevision, Task } from '../../../proto/types.js';
import { getVersionOutcome } from '../../rules/specs/good-version.js';
import { isOlderThanData } from '../../rules/tasks/image-verdict.js';
import type { StoreMoment } from '../../store/types.js';
import { collectConfinements } from './revision.js';
import { buildObservedState, withLogin } from './stack.js';

/**
 * Returns the content of a `found` revision for the live services, or undefined if the history already covers their
 * state. Registry logins are removed from the specifications. `confinements` are the restrictions on services that
 * users with a limited role have deployed.
 */
export function captureFoundState(
  moment: StoreMoment,
  history: readonly StackRevision[],
  liveServices: readonly Service[],
  isStable = (service: Service): boolean => isServiceStable(moment, service),
): Partial<StackRevision> | undefined {
  const services = liveServices.map(({ spec }) => withLogin(spec, ''));
  const [last, lastGood] = [history.at(-1), findLastGoodStackRevision(history)];
  if ((!last && liveServices.length === 0) || (lastGood && isSameStack(lastGood.services, services))) return undefined;
  // No rollback can return to the last good revision then, so it needs this state as its target.
  const hasBeenUpgraded = (service: Service): boolean => {
    const earlier = lastGood?.services.find(({ name }) => name === service.spec.name);
    return (
      earlier !== undefined &&
      isOlderThanData(moment.view, service, earlier.task_template) &&
      getVersionOutcome(moment, service) !== 'failed'
    );
  };
  /**
   * The services that are not known to work: their version is not in the last good revision, and they are not stable
   * now.
   */
  const unproven = liveServices
    .filter((service) => !hasVersion(lastGood?.services ?? [], service.spec) && !isStable(service))
    .filter((service) => hasVersion(last?.services ?? [], service.spec) || !hasBeenUpgraded(service))
    .map(({ spec }) => spec.name);
  const [firstUnproven] = unproven;
  if (last && isSameStack(last.services, services)) {
    // The last revision already has this state. Another one is needed only if that revision's deploy was abandoned, and
    // the services have become stable after all. No new revision is stored either if the last one has a `fault`, which
    // means that something went wrong after all its tasks had started.
    if (isRevisionInProgress(last) || firstUnproven || last.fault) return undefined;
  } else if (lastGood && isMixOfRevisions(history.slice(history.indexOf(lastGood)), services)) return undefined;
  return {
    cause: 'found',
    services,
    confinements: collectConfinements(liveServices),
    docker_services: listDockerServices(liveServices),
    state: firstUnproven ? 'failed' : 'succeeded',
    message: firstUnproven ? `service ${firstUnproven} did not run well` : '',
    unproven,
    ended_at: formatRfc3339(moment.now),
  };
}

/** Whether the state is a mix of these revisions, as left behind by deploys that did not succeed. */
function isMixOfRevisions(revisions: readonly StackRevision[], specs: readonly ServiceSpec[]): boolean {
  const hasName = (candidates: readonly ServiceSpec[], name: string): boolean =>
    candidates.some((spec) => spec.name === name);
  const missing = revisions[0]?.services.filter(({ name }) => !hasName(specs, name)) ?? [];
  return (
    specs.every((spec) => revisions.some(({ services }) => hasVersion(services, spec))) &&
    missing.every(({ name }) => revisions.some(({ services }) => !hasName(services, name)))
  );
}

/**
 * Whether the service has converged, and none of its current tasks has failed recently. A job with a schedule always
 * counts as stable. A stopped service is stable if its version has run well before.
 */
export function isServiceStable({ view, now }: StoreMoment, { id, spec, stopped }: Service): boolean {
  if (spec.schedule !== '') return true;
  if (stopped) return view.serviceRevisions.byService(id).at(-1)?.outcome === 'well';
  const hasJustFailed = (task: Task): boolean =>
    task.status.state === 'failed' &&
    parseTime(task.updated_at) + FAILURE_FREE_MS > now &&
    isSameTaskTemplate(task.spec, spec.task_template);
  if (!isJob(spec) && [...view.tasks.byService(id)].some(hasJustFailed)) return false;
  return hasSucceeded(evaluateConvergence(buildObservedState(view, [id]), id, true));
}
