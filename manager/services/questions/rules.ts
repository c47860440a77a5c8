/** The table of the rules that ask about a change of services (model/questions/README.md). */
import type { ChangeProposal } from '../../../model/questions/proposal.js';
import type { Question } from '../../../model/questions/question.js';
import { findIgnoredSnapshots } from './append-only.js';
import type { QuestionContext, QuestionRule } from './context.js';
import { findDumpPipes } from './dump-pipe.js';
import { findOpenDatabases } from './open-database.js';
import { findPortTakeovers } from './port-takeover.js';

/** In the order in which users read the questions. */
const RULES: readonly QuestionRule[] = [findIgnoredSnapshots, findDumpPipes, findPortTakeovers, findOpenDatabases];

export async function collectQuestions(proposal: ChangeProposal, context: QuestionContext): Promise<Question[]> {
  return (await Promise.all(RULES.map(async (rule) => rule(proposal, context)))).flat();
}
