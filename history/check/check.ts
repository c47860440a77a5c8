/** The checker. It reads only a history, and imports nothing of the product but general utilities. */
import type { History } from '../history.js';
import { checkAvailability } from './availability.js';
import { checkDurability } from './durability.js';
import { checkFirstDeploy, checkRecovery, checkRollbacks } from './recovery.js';
import { checkDisplacements, checkSharedVolumes, checkSingleServers } from './servers.js';
import type { Violation } from './violation.js';

const HISTORY_CHECKS = [checkSingleServers, checkDisplacements, checkSharedVolumes];
const SITE_CHECKS = [checkDurability, checkAvailability, checkRollbacks, checkRecovery];

/** Returns the violations, earliest first. */
export function checkHistory(history: History): Violation[] {
  const refusals = checkFirstDeploy(history);
  if (refusals.length > 0) return refusals;
  return [
    ...HISTORY_CHECKS.flatMap((check) => check(history)),
    ...history.sites.flatMap((site) => SITE_CHECKS.flatMap((check) => check(history, site))),
  ].sort((a, b) => a.at - b.at);
}
