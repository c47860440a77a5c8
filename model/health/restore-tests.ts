/**
 * Whether the object that a health rule checks (its "subject") belongs to the temporary copy of a stack in which a
 * restore is tested. Such a copy raises no problems of its own: if it does not work, the restore test fails.
 */
import { COPY_LABEL, STACK_LABEL } from '../labels.js';
import { formatRehearsalStackName } from '../stack/backup.js';
import type { HealthView, HealthSubject } from './problem.js';

export function belongsToRestoreTest({ kind, id }: HealthSubject, view: HealthView): boolean {
  if (kind === 'service') return isRestoreTestCopy(view.services.get(id));
  if (kind === 'network') return isRestoreTestCopy(view.networks.get(id));
  if (kind === 'volume')
    return view.volumes.get(id)?.services.some((name) => isRestoreTestCopy(view.services.byName(name))) ?? false;
  return (
    kind === 'stack' &&
    [...view.services.values()].some((service) => service.spec.labels[STACK_LABEL] === id && isRestoreTestCopy(service))
  );
}

/**
 * COPY_LABEL names the stack that an object was copied from. The copy is a restore test if its own stack has the name
 * that tests ("rehearsals") of that original get.
 */
function isRestoreTestCopy(object: { spec: { labels: Record<string, string> } } | undefined): boolean {
  const { [COPY_LABEL]: original, [STACK_LABEL]: stack } = object?.spec.labels ?? {};
  return original !== undefined && stack === formatRehearsalStackName(original);
}
