/**
 * Builds the keys that identify the problems which the health rules (the checks behind alerts) find. A key names the
 * problem's subject, such as a service, and the rule's topic, such as `update`. The key of a problem with a deploy or
 * an update includes the number of that change. So the failures of two deploys, or of two updates, count as two
 * separate problems. A rollback gets the key of the change that it undoes.
 */
import { toSubjectKey, type HealthContext, type HealthProblem, type HealthSubject } from './problem.js';

/** Returns a key such as "stack/shop/7", for the last change of a stack or service. */
export function getLastChangeKey(subject: Pick<HealthSubject, 'kind' | 'id'>, { view }: HealthContext): string {
  return `${toSubjectKey(subject)}/${findLastChangeNumber(subject, view)}`;
}

export const isChangeKey = (key: string): boolean => /^(stack|service)\/.*\/\d+$/.test(key);

/** Whether the problem reports the outcome of a deploy or an update. */
export const isRolloutOutcome = ({ rule }: Pick<HealthProblem, 'rule'>): boolean =>
  rule.topic === 'deploy' || rule.topic === 'update';

export function buildProblemKey(
  subject: HealthSubject,
  { rule, occurrence }: Pick<HealthProblem, 'rule' | 'occurrence'>,
  { view }: HealthContext,
): string {
  const key = toSubjectKey(subject, occurrence === undefined ? rule.topic : `${rule.topic}:${occurrence}`);
  return isRolloutOutcome({ rule }) ? `${key}/${findLastChangeNumber(subject, view)}` : key;
}

/**
 * Returns the number of the last revision that is a real change, or 0 if there is none. Rollbacks do not count. Nor
 * does a revision with the cause "found", which records the state that existed before the history began.
 */
function findLastChangeNumber({ kind, id }: Pick<HealthSubject, 'kind' | 'id'>, view: HealthContext['view']): number {
  const history: readonly { cause: string; number: number }[] =
    kind === 'stack' ? view.stackRevisions.byStack(id) : view.serviceRevisions.byService(id);
  return history.findLast(({ cause }) => cause !== 'rolled_back' && cause !== 'found')?.number ?? 0;
}
