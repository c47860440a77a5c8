/**
 * A check that runs before services are changed: warns if several stacks on a shared network use the same short DNS
 * name. The `proposal` has each changed service's new `spec` and its spec `before`. `proposal.forecast` is set only if
 * the check is part of the plan (dry run) of a stack deploy.
 */
import { ignoreSwarmError } from '../../lib/errors.js';
import { collectItems } from '../../lib/listing.js';
import type { ConfigReference } from '../../proto/gen/swarm/v1/ConfigReference.js';
import type { ServiceSpec } from '../../proto/types.js';
import { readStackLabel } from '../labels.js';
import { describeNameConflicts } from '../network/ambiguous-names.js';
import { listClusterNetworks, usesMesh } from '../network/needs.js';
import { fetchSpecsAfterChanges, type ProposedChanges, type WarningRuleAccess } from './proposal.js';
import { createWarning, type Warning } from './warning.js';

/**
 * Returns a key of the settings that determine which DNS names a service has and sees. `usesMesh` says whether the
 * service is attached to the ingress network.
 */
export function computeNamingKey(spec: ServiceSpec): string {
  const { labels, task_template: template } = spec;
  return JSON.stringify([
    readStackLabel(labels),
    listClusterNetworks(template),
    usesMesh(spec),
    template.container_spec.hostname,
  ]);
}

/**
 * Warns about DNS names that the changed services make ambiguous, or that are ambiguous for them. Outside a deploy
 * plan, checks only services whose names or networks change.
 */
export async function listAmbiguousNameWarnings(
  proposal: ProposedChanges,
  access: WarningRuleAccess,
): Promise<Warning[]> {
  const affected = proposal.services
    .filter(({ spec }) => listClusterNetworks(spec.task_template).length > 0)
    .filter(({ spec, before }) => proposal.forecast || !before || computeNamingKey(spec) !== computeNamingKey(before));
  if (affected.length === 0) return [];
  const specs = await fetchSpecsAfterChanges(proposal, access);
  if (new Set(specs.map(({ labels }) => readStackLabel(labels))).size < 2) return [];
  const networks = await collectItems((await access.cluster.listNetworks({ filters: {} }, access.call)).networks);
  const names = new Map(networks.map(({ id, spec }) => [id, spec.name]));
  const affectedNames = new Set(affected.map(({ spec }) => spec.name));
  const configs = new Map(proposal.configs?.map(({ name, data }) => [name, data.toString()]));
  /** The stored configs that may mention an ambiguous name. Usually there are none, and one pass is enough. */
  const unread = new Set<string>();
  const readConfig = ({ config_name }: ConfigReference): string => {
    if (!configs.has(config_name)) unread.add(config_name);
    return configs.get(config_name) ?? '';
  };
  const lookups = { getNetworkName: (target: string) => names.get(target) ?? target, readConfig };
  const describe = (): Warning[] =>
    describeNameConflicts(specs, lookups, affectedNames).map((text) => createWarning('name_of_several_services', text));
  const warnings = describe();
  if (unread.size === 0) return warnings;
  for (const name of unread) configs.set(name, await fetchConfigText(name, access));
  return describe();
}

/** Returns "" if the config is gone, or the user may not read it. */
async function fetchConfigText(ref: string, { cluster, call }: WarningRuleAccess): Promise<string> {
  return (await cluster.getConfig({ ref }, call).catch(ignoreSwarmError))?.spec.data.toString() ?? '';
}
