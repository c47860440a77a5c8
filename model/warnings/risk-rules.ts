/**
 * The rules that find both questions and warnings. The managers run them for the questions, and clients for the
 * warnings. So one condition decides between the two, and no finding is lost or said twice.
 */
import type { ImageSummaries } from '../image/config.js';
import type { Question } from '../questions/question.js';
import { listAnonymousVolumeRisks } from './anonymous-volumes.js';
import { listComposeRisks } from './compose.js';
import { listHostnameRisks } from './hostnames.js';
import { fetchChangedImages } from './images.js';
import { listPostgresRisks } from './postgres.js';
import type { InspectedChanges, ProposedChanges, WarningRuleAccess } from './proposal.js';
import { selectQuestions, type Risk } from './risk.js';
import { listDroppedRuleRisks, listRuleBypassRisks } from './route-rules.js';

type RiskRule = (proposal: InspectedChanges, access: WarningRuleAccess) => Risk[] | Promise<Risk[]>;

const RULES: readonly RiskRule[] = [
  listRuleBypassRisks,
  listDroppedRuleRisks,
  listAnonymousVolumeRisks,
  listHostnameRisks,
  listPostgresRisks,
];

/** The rule about Compose and the search for images each wait for silent nodes, so they run together. */
export async function collectRisks(
  proposal: Omit<ProposedChanges, 'images'> & { images: ImageSummaries | Promise<ImageSummaries> },
  access: WarningRuleAccess,
): Promise<Risk[]> {
  const { images, ...changes } = proposal;
  const applyRule = async (rule: RiskRule): Promise<Risk[]> => rule({ ...changes, images: await images }, access);
  return (await Promise.all([listComposeRisks(changes, access), ...RULES.map(applyRule)])).flat();
}

export async function collectRiskQuestions(proposal: ProposedChanges, access: WarningRuleAccess): Promise<Question[]> {
  return selectQuestions(await collectRisks({ ...proposal, images: fetchChangedImages(proposal, access) }, access));
}
