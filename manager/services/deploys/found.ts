/**
 * A stack's services may have been changed outside of a deploy, so that no revision describes them. Before the next
 * deploy, such a state is stored as a revision with the cause `found`, so that a rollback can return to it. Pure.
 */
import { parseTime, rfc3339 } from '../../../lib/clock.js';
import { assess } from '../../../model/convergence/converge.js';
import { hasSucceeded } from '../../../model/convergence/judge.js';
import { hasVersion, isSameStack, isUnderWay, lastGood } from '../../../model/revision/stack-history.js';
import { isSameTask } from '../../../model/revision/version.js';
import { isJob } from '../../../model/service/mode.js';
import type { Service, ServiceSpec, StackRevision, Task } from '../../../proto/types.js';
import type { Moment } from '../../rules/tasks/plan.js';
import { confinementsOf } from './revision.js';
import { observedOf, withLogin } from './stack.js';

/**
 * A service is stable only if no task has failed for this long: a version that crashes some time after each start looks
 * healthy most of the time.
 */
export const QUIET_MS = 300_000;

/**
 * Returns the content of a `found` revision for the live services, or undefined if the history already covers their
 * state.
 */
export function foundState(
  moment: Moment,
  history: readonly StackRevision[],
  live: readonly Service[],
  isWell = (service: Service): boolean => runsWell(moment, service),
): Partial<StackRevision> | undefined {
  const services = live.map(({ spec }) => withLogin(spec, ''));
  const [last, good] = [history.at(-1), lastGood(history)];
  if ((!last && live.length === 0) || (good && isSameStack(good.services, services))) return undefined;
  const unproven = live
    .filter((service) => !hasVersion(good?.services ?? [], service.spec) && !isWell(service))
    .map(({ spec }) => spec.name);
  const [unwell] = unproven;
  if (last && isSameStack(last.services, services)) {
    // The last revision already has this state. It needs another only if its deploy was abandoned, and the services
    // have become stable after all.
    if (isUnderWay(last) || unwell || last.fault) return undefined;
  } else if (good && isMixOf(history.slice(history.indexOf(good)), services)) return undefined;
  return {
    cause: 'found',
    services,
    confinements: confinementsOf(live),
    state: unwell ? 'failed' : 'succeeded',
    message: unwell ? `service ${unwell} did not run well` : '',
    unproven,
    ended_at: rfc3339(moment.now),
  };
}

/** Whether the state is a mix of these revisions, as left behind by deploys that did not succeed. */
function isMixOf(revisions: readonly StackRevision[], specs: readonly ServiceSpec[]): boolean {
  const has = (all: readonly ServiceSpec[], name: string): boolean => all.some((spec) => spec.name === name);
  const missing = revisions[0]?.services.filter(({ name }) => !has(specs, name)) ?? [];
  return (
    specs.every((spec) => revisions.some(({ services }) => hasVersion(services, spec))) &&
    missing.every(({ name }) => revisions.some(({ services }) => !has(services, name)))
  );
}

export function runsWell({ view, now }: Moment, { id, spec, stopped }: Service): boolean {
  if (spec.schedule !== '') return true;
  if (stopped) return view.serviceRevisions.byService(id).at(-1)?.outcome === 'well';
  const hasJustFailed = (task: Task): boolean =>
    task.status.state === 'failed' &&
    parseTime(task.updated_at) + QUIET_MS > now &&
    isSameTask(task.spec, spec.task_template);
  if (!isJob(spec) && [...view.tasks.byService(id)].some(hasJustFailed)) return false;
  return hasSucceeded(assess(observedOf(view, [id]), id, true));
}
