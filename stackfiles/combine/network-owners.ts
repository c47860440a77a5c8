/**
 * With `network_mode: service:NAME`, a service (the member) joins the network namespace of the service NAME (the
 * owner). This file adds the dependencies and constraints that this implies to the loaded stack files (the `Project`).
 * check/pods.ts validates the result.
 */
import { withDependency } from '../dependencies.js';
import type { Project } from '../project.js';
import { getNetworkOwnerKey } from '../schema/networks.js';
import { sortServiceKeys, type ServiceConfig } from '../schema/service.js';

export function withNetworkOwners(project: Project): Project {
  const { services } = project;
  const entries = Object.entries(services).map(
    ([key, service]) => [key, resolveMember(key, services) ?? service] as const,
  );
  return { ...project, services: Object.fromEntries(entries) };
}

/**
 * Follows a chain of members to its owner, and returns the service with that owner and with dependencies on the whole
 * chain. Returns undefined if the service is no member, or if the chain is circular or names a missing service.
 */
function resolveMember(key: string, services: Project['services']): ServiceConfig | undefined {
  const chain = [key];
  let service = services[key] ?? {};
  let current = service;
  for (let name = getNetworkOwnerKey(current); name !== undefined; name = getNetworkOwnerKey(current)) {
    if (chain.includes(name) || !Object.hasOwn(services, name)) return undefined;
    const { [name]: explicitDependency } = current.depends_on ?? {};
    const depends_on = { ...(explicitDependency && { [name]: explicitDependency }), ...service.depends_on };
    service = withDependency({ ...service, depends_on, network_mode: `service:${name}` }, name);
    current = services[name] ?? {};
    chain.push(name);
  }
  return chain.length > 1 ? sortServiceKeys(inheritConstraints(current, service)) : undefined;
}

/**
 * Gives a global member its owner's constraints, since a member's task is useless on a node where the owner has none.
 */
function inheritConstraints(owner: ServiceConfig, member: ServiceConfig): ServiceConfig {
  const { deploy } = member;
  const inherited = owner.deploy?.placement?.constraints;
  if (!inherited || !deploy?.mode?.startsWith('global')) return member;
  const constraints = [...new Set([...(deploy.placement?.constraints ?? []), ...inherited])];
  return { ...member, deploy: { ...deploy, placement: { ...deploy.placement, constraints } } };
}
