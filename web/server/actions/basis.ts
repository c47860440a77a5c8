/** A run makes its plan again, and continues only if that has the basis of the plan that the user has seen. */
import { createHash } from 'node:crypto';
import { swarmError } from '../../../lib/errors.js';
import type { Plan } from '../../protocol/actions.js';

/** `facts` must be what the user agrees to. Tasks are not among them, or a crashing service could never be changed. */
export const basisOf = (facts: unknown): string =>
  createHash('sha256').update(JSON.stringify(facts)).digest('base64url');

/** Throws PAGE_PLAN_CHANGED. */
export function checkBasis({ basis }: Pick<Plan, 'basis'>, seen: string): void {
  if (basis !== seen) throw swarmError('PAGE_PLAN_CHANGED', {});
}
