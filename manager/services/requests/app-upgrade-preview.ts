/** Says for a plan what comes before an app upgrade. Pure. */
import { STACK_LABEL } from '../../../model/labels.js';
import { buildInheritedPolicy, findStackBackupPolicy } from '../../../model/stack/backup.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import type { AppUpgradePreview } from '../../../proto/gen/swarm/v1/AppUpgradePreview.js';
import type { PreviewRequest } from '../../../proto/gen/swarm/v1/PreviewRequest.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { buildBackupPreview } from '../../data/backups/backup-plan.js';
import {
  canBackUpFirst,
  isRollForward,
  listDataChanges,
  listProposedUpgrades,
  needsRehearsal,
} from '../../rules/specs/app-upgrades.js';
import { findUpgradePolicy } from '../../rules/specs/upgrade-coverage.js';
import type { StoreMoment } from '../../store/types.js';

type ValidatedRequest = Omit<PreviewRequest, 'specs'> & { specs: readonly ServiceSpec[] };

export function previewAppUpgrades({ view }: StoreMoment, request: ValidatedRequest): AppUpgradePreview | null {
  const { is_rollback, skip_backup, rehearse = false } = request;
  const specs = request.specs.filter((spec) => !is_rollback || isRollForward(view, spec));
  const upgraded = listProposedUpgrades(view, specs);
  const rehearses = !skip_backup && needsRehearsal(view, specs, rehearse);
  const changes = listDataChanges(view, specs);
  const [first] = rehearses ? specs : changes;
  if (!first) return null;
  const policy = findUpgradePolicy(view, first);
  const backsUp = rehearses || (!skip_backup && changes.some((spec) => canBackUpFirst(view, spec, specs)));
  if (!policy || !backsUp) return null;
  const stack = first.labels[STACK_LABEL] ?? '';
  const hasPolicy = findStackBackupPolicy(view.services.byStack(stack), view.cluster()) !== undefined;
  const isInStack = (name: string): boolean => view.services.byName(name)?.spec.labels[STACK_LABEL] === stack;
  const inherited = buildInheritedPolicy(policy, first.name);
  const volumes = [...view.volumes.values()]
    .filter(({ has_data, has_driver }) => has_data && !has_driver)
    .filter(({ stacks, services }) => stacks.includes(stack) || (!hasPolicy && services.some(isInStack)))
    // The records do not know an `x-backup` that comes with the upgrade.
    .map((volume) =>
      volume.policy.backup && !isBuiltIn(volume.policy.backup)
        ? volume
        : { ...volume, policy: { ...volume.policy, backup: inherited } },
    );
  const backup = buildBackupPreview(view, policy.target, volumes);
  return { services: upgraded.map(({ name }) => name), backup, rehearses };
}
