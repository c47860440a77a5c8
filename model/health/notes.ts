/** The notes of `swarm status`. They may stand below "All is well", so each is a warning with a reason (see risks.ts). */
import { warnAboutSharedHost } from '../warnings/shared-host.js';
import { createWarning, type Warning } from '../warnings/warning.js';
import { describeDetours } from './encryption.js';
import { buildDegradationNotes } from './host-faults.js';
import { buildLostImageNotes } from './images.js';
import { buildRecentOutageNotes } from './outage.js';
import type { HealthContext } from './problem.js';
import { describeRestrictedProxies } from './proxies.js';
import { buildSystemImageNotes } from './system-images.js';

export function listNotes(context: HealthContext): Warning[] {
  const { view } = context;
  const nodes = [...view.nodes.values()];
  return [
    ...buildRecentOutageNotes(context).map((text) => createWarning('recent_outage', text)),
    ...buildQuorumNotes(context).map((text) => createWarning('two_managers', text)),
    ...buildLostImageNotes(context).map((text) => createWarning('revision_image_lost', text)),
    ...buildSystemImageNotes(view).map((text) => createWarning('system_image_outdated', text)),
    ...describeDetours(view.cluster(), nodes).map((text) => createWarning('tunnel_detour', text)),
    ...buildDegradationNotes(nodes).map((text) => createWarning('node_degraded', text)),
    ...describeRestrictedProxies(nodes).map((text) => createWarning('proxy_restricted', text)),
    ...[...view.services.values()].flatMap((service) => warnAboutSharedHost(service, view) ?? []),
    ...buildAlertingNotes(context).map((text) => createWarning('nobody_alerted', text)),
  ];
}

function buildQuorumNotes({ view }: HealthContext): string[] {
  if ([...view.nodes.values()].filter(({ manager_status }) => manager_status).length !== 2) return [];
  return [
    'With 2 managers, the loss of either ends the quorum. Promote a third with "swarm node promote NODE", or demote one',
  ];
}

function buildAlertingNotes({ view }: HealthContext): string[] {
  const isAlerted = [...view.alertChannels.values()].some(({ spec }) => spec.deploy_stacks.length === 0);
  return isAlerted ? [] : ['Nobody gets alerts. Add a channel with "swarm alert add URL"'];
}
