/** Asks before an earlier image meets a converted store, and before an upgrade converts one that no backup set has. Pure. */
import { formatShortList } from '../../../lib/short-list.js';
import { listConvertibleData, mayConvertData } from '../../../model/app-upgrade/definition.js';
import { isPatchRelease } from '../../../model/app-upgrade/patch-release.js';
import { findUpgradeSet } from '../../../model/app-upgrade/sets.js';
import { hasStore } from '../../../model/app-upgrade/stores.js';
import { adviseOnUpgradeSet, EXEMPTION_ADVICE } from '../../../model/app-upgrade/text.js';
import { formatDirectory } from '../../../model/directories/directory.js';
import { STACK_LABEL } from '../../../model/labels.js';
import type { ChangeProposal } from '../../../model/questions/proposal.js';
import { createQuestion, type Question } from '../../../model/questions/question.js';
import type { ServiceSpec } from '../../../proto/types.js';
import {
  findInheritedImage,
  findVersionOnData,
  isRollForward,
  listProposedUpgrades,
} from '../../rules/specs/app-upgrades.js';
import { findLaterVersion } from '../../rules/specs/later-version.js';
import { computeUpgradeCoverage } from '../../rules/specs/upgrade-coverage.js';
import { listNeighbors } from '../../rules/tasks/app-data.js';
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
    if (!hasStore(view, spec)) return [];
    const isUpgrade = upgraded.includes(spec);
    const startsAutoUpdates = spec.auto_update !== '' && !(before?.auto_update && before.canary);
    return [
      ...(isUpgrade || startsAutoUpdates ? askAboutCanaries(view, spec, specs) : []),
      ...(isUpgrade && !proposal.skipsBackup && !isPatch(view, spec, specs)
        ? askAboutUnbackedData(view, spec, specs)
        : []),
    ];
  });
}

function isPatch(view: StoreView, spec: ServiceSpec, specs: readonly ServiceSpec[]): boolean {
  const stored = view.services.byName(spec.name);
  const formerImage = stored ? findVersionOnData(view, stored).image : findInheritedImage(view, spec, specs);
  return formerImage !== undefined && isPatchRelease(spec, formerImage);
}

function askAboutEarlierImage({ view, now }: StoreMoment, spec: ServiceSpec, proposal: ChangeProposal): Question[] {
  const specs = proposal.services.map((each) => each.spec);
  const later = findLaterVersion(view, spec, specs, proposal.isRollback && proposal.deploy !== undefined);
  if (!later) return [];
  const stack = spec.labels[STACK_LABEL] ?? '';
  const set = findUpgradeSet(view, { app_upgrade: later.upgrade }, view.stackBackups.get(stack), now);
  const advice = set ? `${adviseOnUpgradeSet(stack, set)}. ${EXEMPTION_ADVICE}` : EXEMPTION_ADVICE;
  return [createQuestion('EARLIER_IMAGE', [spec.name], `${spec.name}: ${later.risk}. ${advice}`, ['converted'])];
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
  if (!spec.canary || findSpecAtLastUpgrade(view, spec)?.canary) return [];
  if (!mayConvertData(view, spec, listNeighbors(view, spec, specs))) return [];
  const risk = 'in an upgrade, x-canary keeps the earlier image running on data that the new one may convert';
  return [createQuestion('EARLIER_IMAGE', [spec.name], `${spec.name}: ${risk}. ${EXEMPTION_ADVICE}`)];
}

/** A service without known data is upgraded only because it is declared to convert some, as outside the swarm. */
function listUnbackedPlaces(view: StoreView, spec: ServiceSpec, neighbors: readonly ServiceSpec[]): string[] {
  if (listConvertibleData(view, spec, neighbors).length === 0) return ['its data'];
  const { uncovered } = computeUpgradeCoverage(view, spec, neighbors);
  return [...new Set(uncovered.map(({ mount }) => `the ${formatDirectory(mount.named)}`))];
}

/** Nobody was asked about a patch release, nor about a volume that came with the last upgrade, and was empty then. */
function listAcceptedPlaces(view: StoreView, spec: ServiceSpec): string[] {
  const service = view.services.byName(spec.name);
  const last = findSpecAtLastUpgrade(view, spec);
  if (!service?.app_upgrade || !last || isPatchRelease(last, service.app_upgrade.former_image)) return [];
  const revisions = view.serviceRevisions.byService(service.id);
  const former = revisions.find(({ number }) => number === service.app_upgrade?.former_revision)?.spec ?? last;
  const listPlaces = (each: ServiceSpec): string[] => listUnbackedPlaces(view, each, listNeighbors(view, each));
  const formerPlaces = listPlaces(former);
  return listPlaces(last).filter((each) => formerPlaces.includes(each));
}

/** Data that no set can have needs consent once. An obstacle such as a full disk needs it each time, since it should pass. */
function askAboutUnbackedData(view: StoreView, spec: ServiceSpec, specs: readonly ServiceSpec[]): Question[] {
  const neighbors = listNeighbors(view, spec, specs);
  const { policy, obstacle } = computeUpgradeCoverage(view, spec, neighbors);
  const accepted = listAcceptedPlaces(view, spec);
  const places = listUnbackedPlaces(view, spec, neighbors).filter((each) => !accepted.includes(each));
  if (places.length === 0 && obstacle === undefined) return [];
  const lack = policy
    ? obstacle === undefined
      ? `the stack's backup sets lack ${formatShortList(places)}`
      : `no backup set can come first, since ${obstacle}`
    : `no backup set comes first, since ${explainMissingPolicy(view, spec)}`;
  const text = `${spec.name}: its new image may convert data, but ${lack}. Make your own backup first`;
  return [
    createQuestion('UPGRADE_WITHOUT_BACKUP', [spec.name], `${text}. ${EXEMPTION_ADVICE}`, [
      places,
      obstacle !== undefined,
    ]),
  ];
}

function explainMissingPolicy(view: StoreView, { labels }: ServiceSpec): string {
  const stack = labels[STACK_LABEL];
  if (stack === undefined) return 'it belongs to no stack';
  return [...view.services.byStack(stack)].length === 0
    ? 'its stack was removed. For a set, deploy the old image once more'
    : 'the backups of its stack are off';
}
