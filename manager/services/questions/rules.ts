/** The table of the rules that ask about a change of services (model/questions/README.md). */
import { readStackLabel } from '../../../model/labels.js';
import type { ChangeProposal } from '../../../model/questions/proposal.js';
import type { Question } from '../../../model/questions/question.js';
import { collectRiskQuestions } from '../../../model/warnings/risk-rules.js';
import { bindToRevision } from '../../rules/objects/consents.js';
import { findNewAmbiguousNames } from './ambiguous-names.js';
import { findLeftAnonymousData } from './anonymous-data.js';
import { findSplitAnonymousStores } from './anonymous-stores.js';
import { findAppUpgradeRisks } from './app-upgrades.js';
import { findIgnoredSnapshots } from './append-only.js';
import type { QuestionContext, QuestionRule } from './context.js';
import { findNewDatabasePasswords } from './database-password.js';
import { findOpenDatabases } from './open-database.js';
import { findRenamedStack } from './renamed-stack.js';
import { findSchemaOverlaps } from './schema-overlap.js';
import { findOmittedFiles, findOtherRepository, findReplacedEdit } from './sources.js';
import { findChangedVariables, findEmptyVariables, findRereadValues, findUnreadBuildVariables } from './variables.js';
import { findForeignVolumes, findSplitData, findUnrestoredBackups } from './volumes.js';

/** In the order in which users read the questions. */
const RULES: readonly QuestionRule[] = [
  // What a deploy is made from.
  findOtherRepository,
  findReplacedEdit,
  findOmittedFiles,
  findEmptyVariables,
  findChangedVariables,
  findUnreadBuildVariables,
  findRereadValues,
  // What it does to services.
  findNewDatabasePasswords,
  findIgnoredSnapshots,
  findOpenDatabases,
  findAppUpgradeRisks,
  (proposal, context) =>
    collectRiskQuestions(
      { ...proposal, isDeploy: proposal.deploy !== undefined, hidesHostPaths: context.holder !== undefined },
      context,
    ),
  findLeftAnonymousData,
  findRenamedStack,
  findUnrestoredBackups,
  findForeignVolumes,
  findSplitData,
  findSplitAnonymousStores,
  findSchemaOverlaps,
  findNewAmbiguousNames,
];

export async function collectQuestions(proposal: ChangeProposal, context: QuestionContext): Promise<Question[]> {
  const stack = proposal.deploy?.stack ?? readStackLabel(proposal.services[0]?.spec.labels ?? {});
  const questions = await Promise.all(RULES.map(async (rule) => rule(proposal, context)));
  return questions.flat().map((question) => bindToRevision(context.view, stack, question));
}
