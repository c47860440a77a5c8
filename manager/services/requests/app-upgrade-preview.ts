/** Says for a plan what comes before an app upgrade, and which risk a change takes with converted data. Pure. */
import { formatShortList } from '../../../lib/short-list.js';
import { computeUpgradeCoverage } from '../../../model/app-upgrade/coverage.js';
import { guardsAppUpgrades, isStatelessClient } from '../../../model/app-upgrade/definition.js';
import { findUpgradeSet } from '../../../model/app-upgrade/sets.js';
import { describeUpgrades, EXEMPTION_ADVICE, formatUpgradeRestore } from '../../../model/app-upgrade/text.js';
import { formatDirectory } from '../../../model/directories/directory.js';
import { APP_UPGRADES_LEVEL } from '../../../model/features/levels.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { ADD_STACK_BACKUP_ADVICE, findStackBackupPolicy } from '../../../model/stack/backup.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { AppUpgradePreview } from '../../../proto/gen/swarm/v1/AppUpgradePreview.js';
import type { PreviewRequest } from '../../../proto/gen/swarm/v1/PreviewRequest.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { buildBackupPreview } from '../../data/backups/backup-plan.js';
import { getNodeDisplayName, getNodeLevel } from '../../rules/objects/levels.js';
import {
  canBackUpFirst,
  isRollForward,
  listNeighbors,
  listProposedUpgrades,
  needsRehearsal,
  undoesAppUpgrade,
} from '../../rules/specs/app-upgrades.js';
import type { StoreMoment, StoreView } from '../../store/types.js';

type ValidatedRequest = Omit<PreviewRequest, 'specs'> & { specs: readonly ServiceSpec[] };

const listNames = (specs: readonly ServiceSpec[]): string[] => specs.map(({ name }) => name);

export function previewAppUpgrades(moment: StoreMoment, request: ValidatedRequest): AppUpgradePreview | null {
  const { view } = moment;
  const isReturn = (spec: ServiceSpec): boolean =>
    request.is_rollback ? !isRollForward(view, spec) : undoesAppUpgrade(view, spec);
  const returning = listProposedUpgrades(view, request.specs).filter(isReturn);
  const specs = request.is_rollback ? request.specs.filter((spec) => !isReturn(spec)) : request.specs;
  const preview = previewPrecautions(view, { ...request, specs });
  const warnings = [...(returning.length > 0 ? [describeReturnRisk(moment, returning)] : []), ...preview.warnings];
  return warnings.length > 0 || preview.backup ? { ...preview, warnings } : null;
}

function previewPrecautions(view: StoreView, request: ValidatedRequest): AppUpgradePreview {
  const upgraded = listProposedUpgrades(view, request.specs);
  const risks = guardsAppUpgrades(view.cluster())
    ? [...listCanaryRisks(upgraded), ...listOldNodeWarnings(view, upgraded)]
    : [];
  const rehearses = !request.skip_backup && needsRehearsal(view, request.specs, request.rehearse === true);
  const [first] = rehearses ? request.specs : upgraded;
  if (!first) return { services: [], backup: null, warnings: risks, rehearses: false };
  const stack = first.labels[STACK_LABEL] ?? '';
  const policy = findStackBackupPolicy(view.services.byStack(stack));
  const backsUp =
    rehearses || (!request.skip_backup && upgraded.some((spec) => canBackUpFirst(view, spec, request.specs)));
  const volumes = [...view.volumes.values()].filter(
    ({ stacks, has_data, has_driver }) => stacks.includes(stack) && has_data && !has_driver,
  );
  const backup = policy && backsUp ? buildBackupPreview(view, policy.target, volumes) : null;
  const backupWarnings = backup
    ? listUncoveredData(view, { ...request, rehearse: rehearses }, upgraded)
    : [`${describeUpgrades(listNames(upgraded))}. ${explainMissingBackup(view, request, first)}. ${EXEMPTION_ADVICE}`];
  return { services: listNames(upgraded), backup, warnings: [...backupWarnings, ...risks], rehearses };
}

function explainMissingBackup(view: StoreView, { skip_backup }: ValidatedRequest, spec: ServiceSpec): string {
  const stack = spec.labels[STACK_LABEL];
  if (!guardsAppUpgrades(view.cluster()))
    return 'No backup comes first, and the old image may start again after a failure. An upgrade of all managers changes both';
  if (skip_backup) return 'No backup comes first, because of --no-backup';
  if (stack === undefined) return 'No backup comes first, since it belongs to no stack';
  if ([...view.services.byStack(stack)].length === 0)
    return 'No backup comes first, since the stack was removed. For that, deploy it once with the old image';
  if (findStackBackupPolicy(view.services.byStack(stack)))
    return "No backup comes first, since the stack's sets lack that data";
  if (spec.stack_backup) return 'No backup comes first, since x-backup is new. Deploy it once with the old image';
  return `No backup comes first. For that, ${ADD_STACK_BACKUP_ADVICE}, and deploy it once with the old image`;
}

function listUncoveredData(
  view: StoreView,
  { specs, rehearse }: ValidatedRequest,
  upgraded: readonly ServiceSpec[],
): string[] {
  return upgraded.flatMap((spec) => {
    const { covered, uncovered } = computeUpgradeCoverage(spec, listNeighbors(view, spec, specs));
    if (covered.length > 0 && uncovered.length === 0) return [];
    const places = [...new Set(uncovered.map(({ mount }) => `the ${formatDirectory(mount.named)}`))];
    const lacking = formatShortList(places) || 'its data';
    const untried = rehearse ? ', and the rehearsal cannot try its conversion' : '';
    return `${spec.name}: the backup before its upgrade lacks ${lacking}, so a restore would leave that converted${untried}`;
  });
}

const listCanaryRisks = (upgraded: readonly ServiceSpec[]): string[] =>
  upgraded
    .filter((spec) => spec.canary && !isStatelessClient(spec))
    .map(({ name }) => `${name}: x-canary keeps running the old image on data that the new one may have converted`);

/** An older node ignores a task's `first_start_time`. */
function listOldNodeWarnings(view: StoreView, upgraded: readonly ServiceSpec[]): string[] {
  return upgraded.flatMap(({ name }) => {
    const tasks = [...view.tasks.byService(view.services.byName(name)?.id ?? '')].filter(isDesiredToRun);
    const nodes = new Set(tasks.flatMap(({ node_id }) => view.nodes.get(node_id) ?? []));
    const old = [...nodes].filter((node) => getNodeLevel(node) < APP_UPGRADES_LEVEL).map(getNodeDisplayName);
    if (old.length === 0) return [];
    return `${name}: swarm-ts is too old for a slow first start on ${formatShortList(old.sort())}, so a failing check stops the task there while it converts its data. First use "swarm upgrade"`;
  });
}

function describeReturnRisk({ view, now }: StoreMoment, specs: readonly ServiceSpec[]): string {
  const risk = `this gives ${formatShortList(listNames(specs))} an earlier image, but leaves the data, which the present image may have converted`;
  const stack = specs[0]?.labels[STACK_LABEL] ?? '';
  const [set] = specs
    .flatMap(({ name }) => view.services.byName(name) ?? [])
    .flatMap((service) => findUpgradeSet(service, view.stackBackups.get(stack), now) ?? []);
  return set ? `${risk}. To bring back both, use ${formatUpgradeRestore(stack, set)}` : risk;
}
