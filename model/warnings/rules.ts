/**
 * The table of all warnings about a change of services. `swarm service create` and `update`, a deploy and the Docker
 * API all call `collectWarnings`, so they give the same warnings. To add a warning, write a function, and add a line to
 * `RULES`.
 */
import type { ServiceSpec } from '../../proto/types.js';
import { listAlertLabelWarnings } from '../health/labels.js';
import { listAmbiguousNameWarnings } from './ambiguous-names.js';
import { listAppUpgradeWarnings } from './app-upgrades.js';
import { listBindMountWarnings } from './bind-mounts.js';
import { listFirstVersionWarnings } from './canary.js';
import { listDataDirectoryWarnings } from './data-directories.js';
import { listDependencyWarnings } from './dependencies.js';
import { listDockerSocketWarnings } from './docker-socket.js';
import { listEncryptionWarnings } from './encryption.js';
import { listHostPortWarnings } from './host-ports.js';
import { fetchChangedImages } from './images.js';
import { listInheritedMaintenanceWarnings } from './maintenance.js';
import { listMonitorWarnings } from './monitor.js';
import { listOverlayWarnings } from './overlay.js';
import { listPlacementWarnings, listRebalanceHints } from './placement.js';
import type { InspectedChanges, ProposedChanges, WarningRuleAccess } from './proposal.js';
import { collectRisks } from './risk-rules.js';
import { selectWarnings } from './risk.js';
import {
  listHttpsCheckWarnings,
  listIngressShortageWarnings,
  listProxyPortWarnings,
  listRoutedNetworkWarnings,
  listRouteLabelWarnings,
  listSharedHostWarnings,
  listOverriddenRouteWarnings,
  listReservedRouteWarnings,
} from './routes.js';
import { listSealedVariableWarnings } from './sealed-variables.js';
import { listOnLossLabelWarnings } from './shared-storage.js';
import { listSharedVolumeWarnings } from './shared-volumes.js';
import { fetchChangesWithSharing } from './sharing-proposal.js';
import { listVolumePolicyWarnings } from './volume-settings.js';
import { listVolumeWarnings } from './volumes.js';
import { listEndedArchiveWarnings } from './wal-archives.js';
import { createWarning, type Warning } from './warning.js';

type WarningTexts = Warning[] | Promise<Warning[]>;
/** Most changes deserve no warning, so a rule should query the cluster only if the changes give it a reason. */
type WarningRule = (proposal: InspectedChanges, access: WarningRuleAccess) => WarningTexts;
type ServiceRule = (spec: ServiceSpec, proposal: ProposedChanges, access: WarningRuleAccess) => WarningTexts;

/**
 * The rules by their topics, in the order in which users read the warnings. A topic is only a short id of its rule, and
 * is returned with each warning. "Route" and "rule" in the functions' names mean an HTTP route of the reverse proxy and
 * its access rules. A sealed variable is a secret value that the cluster stores for a stack.
 */
const RULES = {
  risks: async (proposal, access) => selectWarnings(await collectRisks(proposal, access)),
  following: ({ forecast }) =>
    forecast?.followWarning ? [createWarning('following_paused', forecast.followWarning)] : [],
  settings: applyToEachService([
    listHostPortWarnings,
    listMonitorWarnings,
    listPlacementWarnings,
    listDependencyWarnings,
    listVolumePolicyWarnings,
    listOnLossLabelWarnings,
  ]),
  alerts: applyToEachService([listAlertLabelWarnings]),
  staying: applyToEachUpdate(listRebalanceHints),
  canary: listFirstVersionWarnings,
  encryption: listEncryptionWarnings,
  names: listAmbiguousNameWarnings,
  overlay: listOverlayWarnings,
  proxies: listProxyPortWarnings,
  routes: listRoutedNetworkWarnings,
  checks: applyToEachService([listHttpsCheckWarnings]),
  labels: applyToEachService([listRouteLabelWarnings]),
  hosts: listSharedHostWarnings,
  taken: listOverriddenRouteWarnings,
  reserved: listReservedRouteWarnings,
  maintenance: listInheritedMaintenanceWarnings,
  ingress: listIngressShortageWarnings,
  shared: listSharedVolumeWarnings,
  directories: listDataDirectoryWarnings,
  upgrades: listAppUpgradeWarnings,
  volumes: listVolumeWarnings,
  archives: listEndedArchiveWarnings,
  sealed: applyToEachService([listSealedVariableWarnings]),
  folders: listBindMountWarnings,
  socket: listDockerSocketWarnings,
} satisfies Record<string, WarningRule>;

/** These depend on which volumes replicas share. The others see the specifications as they will be stored. */
const SHARING_TOPICS: readonly ChangeWarning['topic'][] = ['settings', 'shared', 'volumes', 'folders'];

export interface ChangeWarning {
  topic: keyof typeof RULES;
  text: Warning;
}

/** Call this before an update is stored: some rules compare the update with the running tasks. */
export async function collectWarnings(proposal: ProposedChanges, access: WarningRuleAccess): Promise<ChangeWarning[]> {
  const inspected = { ...proposal, images: proposal.images ?? (await fetchChangedImages(proposal, access)) };
  const withSharing = await fetchChangesWithSharing(inspected, access);
  const warnings: ChangeWarning[] = [];
  for (const [topic, rule] of Object.entries(RULES) as [ChangeWarning['topic'], WarningRule][]) {
    const changes = SHARING_TOPICS.includes(topic) ? withSharing : inspected;
    for (const text of await rule(changes, access)) warnings.push({ topic, text });
  }
  return warnings;
}

function applyToEachService(rules: readonly ServiceRule[]): WarningRule {
  return async (proposal, access) => {
    const texts: Warning[] = [];
    for (const { spec } of proposal.services) {
      for (const rule of rules) texts.push(...(await rule(spec, proposal, access)));
    }
    return texts;
  };
}

function applyToEachUpdate(rule: (spec: ServiceSpec, before: ServiceSpec) => Warning[]): WarningRule {
  return ({ services }) => services.flatMap(({ spec, before }) => (before ? rule(spec, before) : []));
}
