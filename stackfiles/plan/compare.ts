/** Compares the services of two versions of a stack, such as two revisions. Pure. */
import { normalizeTaskSpec } from '../../model/task/normalize-spec.js';
import type { Network, ServiceSpec, StackRevision } from '../../proto/types.js';
import { compareText } from '../schema/read.js';
import { diffServiceSpecs } from '../../model/words/differences.js';
import { diffFields } from '../../model/words/field-changes.js';
import { withNetworkNames } from '../../model/network/targets.js';
import { createEmptyChanges, type PlanStep } from './operations.js';

export type ServiceDiff = Pick<PlanStep, 'action' | 'kind' | 'name' | 'changes' | 'differences'>;

/**
 * Returns the services that differ, sorted by name. Ignores `force_update`, which counts forced restarts and scheduled
 * runs.
 */
export function compareStacks(
  old: readonly ServiceSpec[],
  next: readonly ServiceSpec[],
  networks: readonly Network[],
): ServiceDiff[] {
  const normalize = (spec: ServiceSpec): ServiceSpec =>
    withNetworkNames(
      { ...spec, task_template: { ...normalizeTaskSpec(spec.task_template), force_update: 0 } },
      networks,
    );
  const indexByName = (specs: readonly ServiceSpec[]) => new Map(specs.map((spec) => [spec.name, normalize(spec)]));
  const [before, after] = [indexByName(old), indexByName(next)];
  return [...new Set([...before.keys(), ...after.keys()])].sort(compareText).flatMap((name): ServiceDiff[] => {
    const [oldSpec = null, newSpec] = [before.get(name), after.get(name)];
    if (!newSpec) return [{ action: 'remove', kind: 'service', name, ...createEmptyChanges() }];
    const [changes, differences] = [diffFields(oldSpec, newSpec), diffServiceSpecs(oldSpec, newSpec)];
    return differences.length > 0
      ? [{ action: oldSpec ? 'update' : 'create', kind: 'service', name, changes, differences }]
      : [];
  });
}

/** Compares a revision with its predecessor. Returns undefined if the predecessor is no longer stored. */
export function diffWithPreviousRevision(
  { number, services }: StackRevision,
  history: readonly StackRevision[],
): ServiceDiff[] | undefined {
  const before = number === 1 ? [] : history.find((other) => other.number === number - 1)?.services;
  return before && compareStacks(before, services, []);
}
