/**
 * The table of all warnings about a change of services. `swarm service create` and `update`, a deploy and the Docker
 * API all call `collectWarnings`, so they give the same warnings. To add a warning, write a function, and add a line to
 * `RULES`.
 */
import type { ServiceSpec } from '../../proto/types.js';
import { alertLabelWarnings } from '../health/labels.js';
import { warnOfAmbiguousNames } from './ambiguous-names.js';
import { anonymousVolumeWarnings } from './anonymous-volumes.js';
import { bindMountWarnings } from './bind-mounts.js';
import { firstVersionWarnings } from './canary.js';
import { composeWarnings } from './compose.js';
import { dataDirectoryWarnings } from './data-directories.js';
import { databasePasswordWarnings } from './database-password.js';
import { dependencyWarnings } from './dependencies.js';
import { dockerSocketWarnings } from './docker-socket.js';
import { encryptionWarnings } from './encryption.js';
import { hostPortWarning } from './host-ports.js';
import { inheritedMaintenanceWarnings } from './maintenance.js';
import { monitorWarning } from './monitor.js';
import { placementWarnings, stayingWarnings } from './placement.js';
import { publishWarnings } from './port-listeners.js';
import { postgresVersionWarnings } from './postgres-version.js';
import type { Proposal, RuleAccess } from './proposal.js';
import { bypassWarnings, droppedRuleWarnings, oldProxyWarnings } from './route-rules.js';
import {
  ingressRoomWarnings,
  proxyPortWarnings,
  routedNetworkWarnings,
  routeLabelWarnings,
  sharedHostWarnings,
  takenRouteWarnings,
  warnOfReservedRoutes,
} from './routes.js';
import { warnOfHiddenData } from './sealed-variables.js';
import { sharedVolumeWarnings } from './shared-volumes.js';
import { unsharedVolumeWarnings } from './unshared-volumes.js';
import { droppedOptionWarnings, policyWarnings } from './volume-settings.js';
import { volumeWarnings } from './volumes.js';
import { warnOfEndedArchives } from './wal-archives.js';

type Texts = string[] | Promise<string[]>;
/** Most changes deserve no warning, so a rule should query the cluster only if the changes give it a reason. */
type Rule = (proposal: Proposal, access: RuleAccess) => Texts;
type ServiceRule = (spec: ServiceSpec, proposal: Proposal, access: RuleAccess) => Texts;

/** The rules by their topics, in the order in which users read the warnings. */
const RULES = {
  compose: composeWarnings,
  settings: eachService([hostPortWarning, monitorWarning, placementWarnings, dependencyWarnings, policyWarnings]),
  alerts: eachService([alertLabelWarnings]),
  staying: eachUpdate(stayingWarnings),
  canary: firstVersionWarnings,
  encryption: encryptionWarnings,
  names: warnOfAmbiguousNames,
  ports: publishWarnings,
  proxies: proxyPortWarnings,
  routes: routedNetworkWarnings,
  bypasses: eachService([bypassWarnings]),
  rules: droppedRuleWarnings,
  versions: oldProxyWarnings,
  labels: eachService([routeLabelWarnings]),
  hosts: sharedHostWarnings,
  taken: takenRouteWarnings,
  reserved: warnOfReservedRoutes,
  maintenance: inheritedMaintenanceWarnings,
  ingress: ingressRoomWarnings,
  unshared: unsharedVolumeWarnings,
  shared: sharedVolumeWarnings,
  directories: dataDirectoryWarnings,
  drivers: eachUpdate(droppedOptionWarnings),
  volumes: volumeWarnings,
  anonymous: anonymousVolumeWarnings,
  postgres: eachUpdate(postgresVersionWarnings),
  archives: warnOfEndedArchives,
  sealed: eachService([warnOfHiddenData]),
  password: eachUpdate(databasePasswordWarnings),
  folders: bindMountWarnings,
  socket: dockerSocketWarnings,
} satisfies Record<string, Rule>;

export interface Warning {
  topic: keyof typeof RULES;
  text: string;
}

/** Call this before an update is stored: some rules compare the update with the running tasks. */
export async function warningsAbout(proposal: Proposal, access: RuleAccess): Promise<Warning[]> {
  const warnings: Warning[] = [];
  for (const [topic, rule] of Object.entries(RULES) as [Warning['topic'], Rule][]) {
    for (const text of await rule(proposal, access)) warnings.push({ topic, text });
  }
  return warnings;
}

function eachService(rules: readonly ServiceRule[]): Rule {
  return async (proposal, access) => {
    const texts: string[] = [];
    for (const { spec } of proposal.services) {
      for (const rule of rules) texts.push(...(await rule(spec, proposal, access)));
    }
    return texts;
  };
}

function eachUpdate(rule: (spec: ServiceSpec, before: ServiceSpec) => string[]): Rule {
  return ({ services }) => services.flatMap(({ spec, before }) => (before ? rule(spec, before) : []));
}
