/** Relays what the managers' dry run says about app upgrades. */
import { getServiceImage, isSameImage } from '../app-upgrade/definition.js';
import { describeUpgradeBackup } from '../app-upgrade/text.js';
import { fetchForecastOrEmpty } from '../service/forecast.js';
import type { ProposedChanges, WarningRuleAccess } from './proposal.js';
import { createWarning, type Warning } from './warning.js';

/** A caller with its own forecast shows a plan, and the backup as a note in it. For others, it is a warning. */
export async function listAppUpgradeWarnings(
  { services, forecast, isRollback = false, skipsBackup = false }: ProposedChanges,
  access: WarningRuleAccess,
): Promise<Warning[]> {
  if (forecast) return [];
  const specs = services.flatMap(({ spec, before }) =>
    before && !isSameImage(getServiceImage(before), getServiceImage(spec)) ? [spec] : [],
  );
  const options = { is_rollback: isRollback, skip_backup: skipsBackup };
  const { appUpgrade = null } = await fetchForecastOrEmpty(specs, access, options);
  return describeUpgradeBackup(appUpgrade).map((text) => createWarning('backup_before_upgrade', text));
}
