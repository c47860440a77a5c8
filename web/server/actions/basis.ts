/**
 * Detects outdated plans. A plan is the dry run that the web UI shows before an action or a deploy. A plan's basis is a
 * hash of the state that it was made from. Before an action runs, its plan is made again, and must have the same basis
 * as the plan that the user has seen.
 */
import { createHash } from 'node:crypto';
import { swarmError } from '../../../lib/errors.js';
import type { ActionPlan } from '../../protocol/actions.js';

/**
 * `inputs` must cover everything that the user agrees to. They must not include tasks: the tasks of a crashing service
 * change all the time, so its plan would always be outdated.
 */
export const computeBasis = (inputs: unknown): string =>
  createHash('sha256').update(JSON.stringify(inputs)).digest('base64url');

/** Throws PAGE_PLAN_CHANGED if the new plan's basis differs from that of the plan which the user has confirmed. */
export function checkBasis({ basis }: Pick<ActionPlan, 'basis'>, confirmedBasis: string): void {
  if (basis !== confirmedBasis) throw swarmError('PAGE_PLAN_CHANGED', {});
}
