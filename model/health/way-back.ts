import type { WayBack } from '../../proto/gen/swarm/v1/WayBack.js';
import { rollbackScope } from '../convergence/paused.js';
import { earlierVersion, lastTaskChange } from '../revision/service-history.js';
import { rollbackTarget } from '../revision/stack-history.js';
import { isSameTask } from '../revision/version.js';
import type { Facts, Problem } from './problem.js';

/** Returns the rollback that undoes the change before a problem. Null: there is none, or that change was one itself. */
export function wayBackFrom({ subject }: Problem, { view }: Facts): WayBack | null {
  const ofStack = (stack: string): WayBack | null => {
    const history = view.stackRevisions.byStack(stack);
    const isUndoable = history.at(-1)?.cause === 'deployed' && rollbackTarget(history)?.services.length;
    return isUndoable ? { stack, service: '', revision: 0 } : null;
  };
  if (subject.kind === 'stack') return ofStack(subject.id);
  const service = subject.kind === 'service' ? view.services.get(subject.id) : undefined;
  const history = view.serviceRevisions.byService(subject.id);
  const scope = service && rollbackScope(service);
  const change = lastTaskChange(history);
  if (!scope || !change || change.cause === 'rolled_back') return null;
  // Later revisions changed only other settings, so a return to one of them would keep the tasks.
  const earlier = earlierVersion(history.slice(0, history.indexOf(change) + 1));
  if (!earlier || isSameTask(earlier.spec.task_template, change.spec.task_template)) return null;
  return scope.stack ? ofStack(scope.stack) : { ...scope, revision: earlier.number };
}
