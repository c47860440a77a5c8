import type { WayBack } from '../../proto/gen/swarm/v1/WayBack.js';
import type { Service, ServiceRevision } from '../../proto/types.js';
import { rollbackScope } from '../convergence/paused.js';
import { earlierVersion, lastTaskChange } from '../revision/service-history.js';
import { rollbackTarget } from '../revision/stack-history.js';
import { isSameTask } from '../revision/version.js';
import type { Facts, Problem } from './problem.js';

/** Returns the rollback that undoes the change before a problem. Null: there is none, or that change was one itself. */
export function wayBackFrom({ subject }: Pick<Problem, 'subject'>, { view }: Facts): WayBack | null {
  const ofStack = (stack: string): WayBack | null => {
    const history = view.stackRevisions.byStack(stack);
    const isUndoable = history.at(-1)?.cause === 'deployed' && rollbackTarget(history)?.services.length;
    return isUndoable ? { stack, service: '', revision: 0 } : null;
  };
  if (subject.kind === 'stack') return ofStack(subject.id);
  const service = subject.kind === 'service' ? view.services.get(subject.id) : undefined;
  const scope = service && rollbackScope(service);
  const earlier = beforeLastTaskChange(view.serviceRevisions.byService(subject.id));
  if (!scope || !earlier) return null;
  return scope.stack ? ofStack(scope.stack) : { ...scope, revision: earlier.number };
}

/** Returns the revision that a rollback must name, if undoing the service's last change would keep its tasks. */
export function fartherBack({ id }: Service, { view }: Facts): number | undefined {
  const history = view.serviceRevisions.byService(id);
  return lastTaskChange(history) === history.at(-1) ? undefined : beforeLastTaskChange(history)?.number;
}

function beforeLastTaskChange(history: readonly ServiceRevision[]): ServiceRevision | undefined {
  const change = lastTaskChange(history);
  if (!change || change.cause === 'rolled_back') return undefined;
  // Later revisions changed only other settings, so a return to one of them would keep the tasks.
  const earlier = earlierVersion(history.slice(0, history.indexOf(change) + 1));
  return earlier && !isSameTask(earlier.spec.task_template, change.spec.task_template) ? earlier : undefined;
}
