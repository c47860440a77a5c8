/** Which problems users do not want to be told. */
import { parseTime } from '../../lib/clock.js';
import type { Service, Silence } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import type { Traced } from './causes.js';
import { alertSettingsOf } from './labels.js';
import type { Facts, Problem } from './problem.js';
import { labelsOf } from './story.js';

export const activeSilences = ({ view, now }: Pick<Facts, 'view' | 'now'>): Silence[] =>
  [...view.silences.values()].filter(({ until }) => parseTime(until) > now);

/** A silence also covers all that its subject hurts. */
export function isSilenced(problem: Traced, silences: readonly Silence[], facts: Facts): boolean {
  // A node that is lost together with another one is not hurt by it.
  const chain = problem.subject.kind === 'node' ? [problem] : [problem, ...problem.behind];
  return silences.some(
    ({ scope, name }) => scope === 'cluster' || chain.some(({ subject }) => labelsOf(subject, facts)[scope] === name),
  );
}

/** Returns the services whose labels count for a problem. */
export function ownersOf({ subject: { kind, id } }: Problem, { view }: Facts): Service[] {
  if (kind === 'stack') return [...view.services.values()].filter(({ spec }) => spec.labels[STACK_LABEL] === id);
  const service = kind === 'service' ? view.services.get(id) : undefined;
  return service ? [service] : [];
}

export function isTurnedOff(problem: Problem, facts: Facts): boolean {
  const owners = ownersOf(problem, facts);
  return owners.length > 0 && owners.every(({ spec }) => alertSettingsOf(spec).isOff);
}
