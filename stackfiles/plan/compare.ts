/** Compares two states of a stack, such as two revisions. Pure. */
import { meaningOf } from '../../model/task/meaning.js';
import type { Network, ServiceSpec, StackRevision } from '../../proto/types.js';
import { compareText } from '../schema/read.js';
import { serviceDifferences } from '../../model/words/differences.js';
import { changesBetween } from '../../model/words/field-changes.js';
import { withNetworkNames } from '../../model/network/targets.js';
import { noChanges, type Step } from './operations.js';

export type ServiceDiff = Pick<Step, 'action' | 'kind' | 'name' | 'changes' | 'differences'>;

/**
 * Returns the services that differ, sorted by name. Ignores `force_update`, which counts forced restarts and scheduled
 * runs.
 */
export function compareStacks(
  old: readonly ServiceSpec[],
  next: readonly ServiceSpec[],
  networks: readonly Network[],
): ServiceDiff[] {
  const comparable = (spec: ServiceSpec): ServiceSpec =>
    withNetworkNames({ ...spec, task_template: { ...meaningOf(spec.task_template), force_update: 0 } }, networks);
  const byName = (specs: readonly ServiceSpec[]) => new Map(specs.map((spec) => [spec.name, comparable(spec)]));
  const [before, after] = [byName(old), byName(next)];
  return [...new Set([...before.keys(), ...after.keys()])].sort(compareText).flatMap((name): ServiceDiff[] => {
    const [was = null, is] = [before.get(name), after.get(name)];
    if (!is) return [{ action: 'remove', kind: 'service', name, ...noChanges() }];
    const [changes, differences] = [changesBetween(was, is), serviceDifferences(was, is)];
    return differences.length > 0
      ? [{ action: was ? 'update' : 'create', kind: 'service', name, changes, differences }]
      : [];
  });
}

/** Compares a revision with its predecessor. Returns undefined if the predecessor is no longer stored. */
export function changesOfRevision(
  { number, services }: StackRevision,
  history: readonly StackRevision[],
  networks: readonly Network[] = [],
): ServiceDiff[] | undefined {
  const before = number === 1 ? [] : history.find((other) => other.number === number - 1)?.services;
  return before && compareStacks(before, services, networks);
}
