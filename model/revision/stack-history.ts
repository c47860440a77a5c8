/** Questions about the revisions of one stack. Each list has the oldest first. */
import type { ServiceSpec, StackRevision } from '../../proto/types.js';
import { isSameVersion } from './version.js';

type History = readonly StackRevision[];

export const isUnderWay = ({ state }: StackRevision): boolean => state === 'applying' || state === 'converging';

export const lastSucceeded = (history: History): StackRevision | undefined =>
  history.findLast(({ state }) => state === 'succeeded');

/** Returns the id of the last request that stored a revision, or "". */
export const lastRequestId = (history: History): string =>
  history.findLast(({ request_id }) => request_id !== '')?.request_id ?? '';

/**
 * Returns the revision that a rollback of the last one goes to. After a success, that is the last other version that
 * succeeded. Otherwise it is the last one that succeeded, or else the state before.
 */
export function rollbackTarget(history: History): StackRevision | undefined {
  const [present, earlier] = [history.at(-1), history.slice(0, -1)];
  if (present?.state !== 'succeeded') return lastSucceeded(earlier) ?? earlier.at(-1);
  // Nobody wants to return to the time before the stack by accident.
  return lastSucceeded(
    earlier.filter(({ services }) => services.length > 0 && !isSameStack(services, present.services)),
  );
}

/** Whether both have the same services in the same versions. */
export function isSameStack(a: readonly ServiceSpec[], b: readonly ServiceSpec[]): boolean {
  return a.length === b.length && a.every((spec) => hasVersion(b, spec));
}

export function hasVersion(services: readonly ServiceSpec[], spec: ServiceSpec): boolean {
  const own = services.find(({ name }) => name === spec.name);
  return own !== undefined && isSameVersion(own, spec);
}
