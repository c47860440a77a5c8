/** Makes the confirmation of a plan the answer to its questions. */
import { formatConsentFlags, listConsents } from '../../../model/questions/consent.js';
import { mergeQuestions, type Question } from '../../../model/questions/question.js';
import type { ActionPlan } from '../../protocol/actions.js';
import { computeBasis } from './basis.js';

/**
 * Shows the questions as the first losses, and has the user type `name`. Their consents are part of the plan's basis, so
 * a question that appears after the plan is not accepted with it. Their texts are not, since they tell ages.
 */
export function withQuestions(plan: ActionPlan, found: readonly Question[], name: string): ActionPlan {
  if (found.length === 0) return plan;
  const questions = mergeQuestions(found);
  const accept = listConsents(questions);
  return {
    ...plan,
    command: plan.command && `${plan.command} ${formatConsentFlags(questions)}`,
    losses: [...questions.map(({ text }) => text), ...plan.losses],
    nameToConfirm: name,
    consent: { accept },
    basis: computeBasis([plan.basis, accept]),
  };
}

export const QUORUM_LOSS =
  'a member of the clustered store is stopped even while another one is down. The store may then lose its quorum, and stop serving';
