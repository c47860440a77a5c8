/**
 * Whether the subject belongs to the temporary copy of a stack in which a restore is tested. Such a copy raises no
 * problems of its own: if it does not work, the restore test fails.
 */
import { COPY_LABEL, STACK_LABEL } from '../labels.js';
import { rehearsalOf } from '../stack/backup.js';
import type { HealthView, Subject } from './problem.js';

export function isOfRehearsal({ kind, id }: Subject, view: HealthView): boolean {
  if (kind === 'service') return isRehearsed(view.services.get(id));
  if (kind === 'network') return isRehearsed(view.networks.get(id));
  if (kind === 'volume')
    return view.volumes.get(id)?.services.some((name) => isRehearsed(view.services.byName(name))) ?? false;
  return (
    kind === 'stack' &&
    [...view.services.values()].some((one) => one.spec.labels[STACK_LABEL] === id && isRehearsed(one))
  );
}

function isRehearsed(object: { spec: { labels: Record<string, string> } } | undefined): boolean {
  const { [COPY_LABEL]: original, [STACK_LABEL]: stack } = object?.spec.labels ?? {};
  return original !== undefined && stack === rehearsalOf(original);
}
