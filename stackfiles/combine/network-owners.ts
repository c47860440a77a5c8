/** Writes out what `network_mode: service:NAME` implies. check/pods.ts reports what is wrong with it. */
import { withDependency } from '../dependencies.js';
import type { Project } from '../project.js';
import { networkOwnerOf } from '../schema/networks.js';
import { inOrder, type ServiceConfig } from '../schema/service.js';

export function withNetworkOwners(project: Project): Project {
  const { services } = project;
  const pairs = Object.entries(services).map(([key, service]) => [key, completed(key, services) ?? service] as const);
  return { ...project, services: Object.fromEntries(pairs) };
}

/**
 * A service that names a member shares the network of that member's owner, and waits for it in the same way. Undefined:
 * it shares no network, or names a service that is missing, or its chain has no end.
 */
function completed(key: string, services: Project['services']): ServiceConfig | undefined {
  const chain = [key];
  let service = services[key] ?? {};
  let last = service;
  for (let name = networkOwnerOf(last); name !== undefined; name = networkOwnerOf(last)) {
    if (chain.includes(name) || !Object.hasOwn(services, name)) return undefined;
    const { [name]: written } = last.depends_on ?? {};
    const depends_on = { ...(written && { [name]: written }), ...service.depends_on };
    service = withDependency({ ...service, depends_on, network_mode: `service:${name}` }, name);
    last = services[name] ?? {};
    chain.push(name);
  }
  return chain.length > 1 ? inOrder(onNodesOf(last, service)) : undefined;
}

/** A global member has no use for a task on a node where its owner has none. */
function onNodesOf(owner: ServiceConfig, member: ServiceConfig): ServiceConfig {
  const { deploy } = member;
  const inherited = owner.deploy?.placement?.constraints;
  if (!inherited || !deploy?.mode?.startsWith('global')) return member;
  const constraints = [...new Set([...(deploy.placement?.constraints ?? []), ...inherited])];
  return { ...member, deploy: { ...deploy, placement: { ...deploy.placement, constraints } } };
}
