/** Says for a plan what comes before an app upgrade. Pure. */
import { describeUpgrades, EXEMPTION_ADVICE } from '../../../model/app-upgrade/text.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { ADD_STACK_BACKUP_ADVICE, findWrittenBackupPolicy } from '../../../model/stack/backup.js';
import { createWarning, type Warning } from '../../../model/warnings/warning.js';
import type { AppUpgradePreview } from '../../../proto/gen/swarm/v1/AppUpgradePreview.js';
import type { PreviewRequest } from '../../../proto/gen/swarm/v1/PreviewRequest.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { buildBackupPreview } from '../../data/backups/backup-plan.js';
import { canBackUpFirst, isRollForward, listProposedUpgrades, needsRehearsal } from '../../rules/specs/app-upgrades.js';
import type { StoreMoment, StoreView } from '../../store/types.js';

type ValidatedRequest = Omit<PreviewRequest, 'specs'> & { specs: readonly ServiceSpec[] };

export function previewAppUpgrades({ view }: StoreMoment, request: ValidatedRequest): AppUpgradePreview | null {
  const { is_rollback, skip_backup, rehearse = false } = request;
  const specs = request.specs.filter((spec) => !is_rollback || isRollForward(view, spec));
  const upgraded = listProposedUpgrades(view, specs);
  const rehearses = !skip_backup && needsRehearsal(view, specs, rehearse);
  const [first] = rehearses ? specs : upgraded;
  if (!first) return null;
  const stack = first.labels[STACK_LABEL] ?? '';
  const policy = findWrittenBackupPolicy(view.services.byStack(stack));
  const backsUp = rehearses || (!skip_backup && upgraded.some((spec) => canBackUpFirst(view, spec, specs)));
  const volumes = [...view.volumes.values()].filter(
    ({ stacks, has_data, has_driver }) => stacks.includes(stack) && has_data && !has_driver,
  );
  const backup = policy && backsUp ? buildBackupPreview(view, policy.target, volumes) : null;
  const services = upgraded.map(({ name }) => name);
  const warnings: Warning[] = [];
  if (!skip_backup && !policy) {
    const text = `${describeUpgrades(services)}. ${explainMissingBackup(view, first)}. ${EXEMPTION_ADVICE}`;
    warnings.push(createWarning('upgrade_of_unprotected_stack', text));
  }
  return warnings.length > 0 || backup ? { services, backup, warnings, rehearses } : null;
}

function explainMissingBackup(view: StoreView, spec: ServiceSpec): string {
  const stack = spec.labels[STACK_LABEL];
  if (stack === undefined) return 'No backup comes first, since it belongs to no stack';
  if ([...view.services.byStack(stack)].length === 0)
    return 'No backup comes first, since the stack was removed. For that, deploy it once with the old image';
  if (spec.stack_backup) return 'No backup comes first, since x-backup is new. Deploy it once with the old image';
  return `No backup comes first. For that, ${ADD_STACK_BACKUP_ADVICE}, and deploy it once with the old image`;
}
