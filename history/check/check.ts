/** The checker. It reads only a history, and imports nothing of the product but general utilities. */
import type { History } from '../history.js';
import { checkAvailability } from './availability.js';
import { checkBackups, checkSuspectBackups } from './backups.js';
import { checkFailedWrites, checkPromisedBackups } from './default-backups.js';
import { checkDurability, checkReads } from './durability.js';
import { checkHarmlessCommands } from './effects.js';
import { checkPushes } from './pushes.js';
import { checkQuestions } from './questions.js';
import { checkFailovers, checkFirstDeploy, checkRecovery, checkRollbacks } from './recovery.js';
import { checkRehearsals } from './rehearsals.js';
import { checkSavedData, checkUndo } from './saved-data.js';
import { checkDisplacements, checkSharedVolumes, checkSingleServers } from './servers.js';
import { checkStatelessSite } from './stateless.js';
import { checkOffers, checkVersions } from './versions.js';
import type { Violation } from './violation.js';

const HISTORY_CHECKS = [
  checkSingleServers,
  checkDisplacements,
  checkSharedVolumes,
  checkHarmlessCommands,
  checkQuestions,
  checkBackups,
  checkSuspectBackups,
  checkPromisedBackups,
  checkFailedWrites,
  checkSavedData,
  checkRehearsals,
  checkOffers,
  checkPushes,
];
const SITE_CHECKS = [
  checkDurability,
  checkReads,
  checkAvailability,
  checkRollbacks,
  checkFailovers,
  checkRecovery,
  checkUndo,
  checkVersions,
  checkStatelessSite,
];

/** Returns the violations, earliest first. */
export function checkHistory(history: History): Violation[] {
  const refusals = checkFirstDeploy(history);
  if (refusals.length > 0) return refusals;
  return [
    ...HISTORY_CHECKS.flatMap((check) => check(history)),
    ...history.sites.flatMap((site) => SITE_CHECKS.flatMap((check) => check(history, site))),
  ].sort((a, b) => a.at - b.at);
}
