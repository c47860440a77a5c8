/** Asks before an earlier image meets converted data, and before an upgrade converts data that no backup set has. Pure. */
import { formatShortList } from '../../../lib/short-list.js';
import { listUnbackedPlaces } from '../../../model/app-upgrade/coverage.js';
import { getServiceImage, isStatelessClient, mayConvertData } from '../../../model/app-upgrade/definition.js';
import { findUpgradeSet } from '../../../model/app-upgrade/sets.js';
import { adviseOnUpgradeSet, EXEMPTION_ADVICE } from '../../../model/app-upgrade/text.js';
import { withoutDigest } from '../../../model/image/reference.js';
import { STACK_LABEL } from '../../../model/labels.js';
import type { ChangeProposal } from '../../../model/questions/proposal.js';
import { createQuestion, type Question } from '../../../model/questions/question.js';
import { canSkipOnRollback } from '../../../model/service/migration.js';
import { findWrittenBackupPolicy } from '../../../model/stack/backup.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { isRollForward, listNeighbors, listProposedUpgrades } from '../../rules/specs/app-upgrades.js';
import { findLaterVersion } from '../../rules/specs/later-version.js';
import type { StoreMoment, StoreView } from '../../store/types.js';

export function findAppUpgradeRisks(proposal: ChangeProposal, moment: StoreMoment): Question[] {
  const { view } = moment;
  const specs = proposal.services.map(({ spec }) => spec);
  const upgraded = listProposedUpgrades(view, specs).filter(
    (spec) => !proposal.isRollback || isRollForward(view, spec),
  );
  return proposal.services.flatMap(({ spec, before }) => {
    const earlier = askAboutEarlierImage(moment, spec, proposal);
    if (earlier.length > 0) return earlier;
    const isUpgrade = upgraded.includes(spec);
    const startsAutoUpdates = spec.auto_update !== '' && !(before?.auto_update && before.canary);
    return [
      ...(isUpgrade || startsAutoUpdates ? askAboutCanaries(view, spec, specs) : []),
      ...(isUpgrade && !proposal.skipsBackup ? askAboutUnbackedData(view, spec, specs) : []),
    ];
  });
}

function askAboutEarlierImage({ view, now }: StoreMoment, spec: ServiceSpec, proposal: ChangeProposal): Question[] {
  const specs = proposal.services.map((each) => each.spec);
  const later = findLaterVersion(view, spec, specs);
  if (!later) return [];
  // A stack's rollback runs no migration again, and one that only has a database is written for several versions.
  const isMigration = canSkipOnRollback(listNeighbors(view, spec, specs), spec);
  if (isMigration && (isStatelessClient(spec) || (proposal.isRollback && proposal.deploy))) return [];
  const [earlierName, laterName] = [withoutDigest(getServiceImage(spec)), withoutDigest(later.image)];
  const risk =
    earlierName === laterName
      ? `an earlier image of ${earlierName} would start on data that a later one may have converted`
      : `the earlier image ${earlierName} would start on data that ${laterName} may have converted`;
  const stack = spec.labels[STACK_LABEL] ?? '';
  const set = findUpgradeSet({ app_upgrade: later.upgrade }, view.stackBackups.get(stack), now);
  const advice = set ? adviseOnUpgradeSet(stack, set) : EXEMPTION_ADVICE;
  return [createQuestion('EARLIER_IMAGE', [spec.name], `${spec.name}: ${risk}. ${advice}`)];
}

/** Returns the service as it was at its last upgrade. A user has accepted the risks that it had then. */
function findSpecAtLastUpgrade(view: StoreView, { name }: ServiceSpec): ServiceSpec | undefined {
  const service = view.services.byName(name);
  const upgrade = service?.app_upgrade;
  if (!upgrade) return undefined;
  const revisions = view.serviceRevisions.byService(service.id);
  return (revisions.find(({ number }) => number > upgrade.former_revision) ?? service).spec;
}

function askAboutCanaries(view: StoreView, spec: ServiceSpec, specs: readonly ServiceSpec[]): Question[] {
  if (!spec.canary || isStatelessClient(spec) || findSpecAtLastUpgrade(view, spec)?.canary) return [];
  if (!mayConvertData(spec, listNeighbors(view, spec, specs))) return [];
  const risk = 'in an upgrade, x-canary keeps the earlier image running on data that the new one may convert';
  return [createQuestion('EARLIER_IMAGE', [spec.name], `${spec.name}: ${risk}. ${EXEMPTION_ADVICE}`)];
}

function askAboutUnbackedData(view: StoreView, spec: ServiceSpec, specs: readonly ServiceSpec[]): Question[] {
  if (!findWrittenBackupPolicy(view.services.byStack(spec.labels[STACK_LABEL] ?? ''))) return [];
  const last = findSpecAtLastUpgrade(view, spec);
  const accepted = last ? listUnbackedPlaces(last, listNeighbors(view, last)) : [];
  const places = listUnbackedPlaces(spec, listNeighbors(view, spec, specs)).filter((each) => !accepted.includes(each));
  if (places.length === 0) return [];
  const risk = `its new image may convert data, but the stack's backup sets lack ${formatShortList(places)}`;
  return [createQuestion('UPGRADE_WITHOUT_BACKUP', [spec.name], `${spec.name}: ${risk}. Make your own backup first`)];
}
