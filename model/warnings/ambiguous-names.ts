import { collect } from '../../lib/listing.js';
import type { ServiceSpec } from '../../proto/types.js';
import { readStackLabel } from '../labels.js';
import { describeNameConflicts } from '../network/ambiguous-names.js';
import { storedNetworks, usesMesh } from '../network/needs.js';
import { specsAfter, type Proposal, type RuleAccess } from './proposal.js';

/** Returns a key of the settings that determine which DNS names a service has and sees. */
function describeMembership(spec: ServiceSpec): string {
  const { labels, task_template: template } = spec;
  return JSON.stringify([
    readStackLabel(labels),
    storedNetworks(template),
    usesMesh(spec),
    template.container_spec.hostname,
  ]);
}

/**
 * Warns about DNS names that the changed services make ambiguous, or that are ambiguous for them. Outside a deploy
 * plan, checks only services whose names or networks change.
 */
export async function warnOfAmbiguousNames(proposal: Proposal, access: RuleAccess): Promise<string[]> {
  const judged = proposal.services
    .filter(({ spec }) => storedNetworks(spec.task_template).length > 0)
    .filter(
      ({ spec, before }) => proposal.forecast || !before || describeMembership(spec) !== describeMembership(before),
    );
  if (judged.length === 0) return [];
  const specs = await specsAfter(proposal, access);
  if (new Set(specs.map(({ labels }) => readStackLabel(labels))).size < 2) return [];
  const networks = await collect((await access.cluster.listNetworks({ filters: {} }, access.call)).networks);
  const names = new Map(networks.map(({ id, spec }) => [id, spec.name]));
  const own = new Set(judged.map(({ spec }) => spec.name));
  return describeNameConflicts(specs, (target) => names.get(target) ?? target, own);
}
