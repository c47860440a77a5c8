/**
 * Keys that tie a problem to a deploy or an update, so that the failures of two deploys, or of two updates, count as
 * two problems with two causes. A rollback gets the key of the change that it undoes.
 */
import { keyOf, type Facts, type Problem, type Subject } from './problem.js';

/** Returns a key such as "stack/shop/7", for the last change of a stack or service. */
export function changeKeyOf(subject: Pick<Subject, 'kind' | 'id'>, { view }: Facts): string {
  return `${keyOf(subject)}/${lastChangeOf(subject, view)}`;
}

export const isChangeKey = (key: string): boolean => /^(stack|service)\/.*\/\d+$/.test(key);

/** Whether the problem reports the outcome of a deploy or an update. */
export const isOutcome = ({ rule }: Pick<Problem, 'rule'>): boolean =>
  rule.topic === 'deploy' || rule.topic === 'update';

export function problemKeyOf(subject: Subject, rule: Problem['rule'], { view }: Facts): string {
  const key = keyOf(subject, rule.topic);
  return isOutcome({ rule }) ? `${key}/${lastChangeOf(subject, view)}` : key;
}

/**
 * Returns the number of the last revision that is a change. The cause `found` marks a state that existed before its
 * history began.
 */
function lastChangeOf({ kind, id }: Pick<Subject, 'kind' | 'id'>, view: Facts['view']): number {
  const history: readonly { cause: string; number: number }[] =
    kind === 'stack' ? view.stackRevisions.byStack(id) : view.serviceRevisions.byService(id);
  return history.findLast(({ cause }) => cause !== 'rolled_back' && cause !== 'found')?.number ?? 0;
}
