/**
 * The rules that find both questions and warnings. The managers run them for the questions, and clients for the
 * warnings. So one condition decides between the two, and no finding is lost or said twice.
 */
import type { Question } from '../questions/question.js';
import { listAnonymousVolumeRisks } from './anonymous-volumes.js';
import { listComposeRisks } from './compose.js';
import { listHostnameRisks } from './hostnames.js';
import { fetchChangedImages } from './images.js';
import { listPostgresRisks } from './postgres.js';
import type { InspectedChanges, ProposedChanges, WarningRuleAccess } from './proposal.js';
import { selectQuestions, type Risk } from './risk.js';
import { listDroppedRuleRisks, listRuleBypassRisks } from './route-rules.js';
import { listUnsharedVolumeRisks } from './unshared-volumes.js';

type RiskRule = (proposal: InspectedChanges, access: WarningRuleAccess) => Risk[] | Promise<Risk[]>;

const RULES: readonly RiskRule[] = [
  listComposeRisks,
  listRuleBypassRisks,
  listDroppedRuleRisks,
  listUnsharedVolumeRisks,
  listAnonymousVolumeRisks,
  listHostnameRisks,
  listPostgresRisks,
];

export const collectRisks = async (proposal: InspectedChanges, access: WarningRuleAccess): Promise<Risk[]> =>
  (await Promise.all(RULES.map(async (rule) => rule(proposal, access)))).flat();

export async function collectRiskQuestions(proposal: ProposedChanges, access: WarningRuleAccess): Promise<Question[]> {
  const images = await fetchChangedImages(proposal, access);
  return selectQuestions(await collectRisks({ ...proposal, images }, access));
}
