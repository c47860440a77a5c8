/**
 * With `docker compose`, `container_name` and the aliases of `links` are DNS names, and stack files rely on that. So a
 * service gets these names as additional aliases, but only in the networks that its stack creates. In other networks,
 * another stack may use the same name.
 */
import { isValidAlias } from '../../model/service/names-and-paths.js';
import type { Project } from '../project.js';
import type { ServiceConfig } from '../schema/service.js';
import { listLinks } from './links.js';

/**
 * Returns the additional DNS names of each service, by service key. A name that another service has as its key or alias
 * is left to that service. A name that two services claim is given to neither.
 */
export function computeExtraAliases(project: Project): ReadonlyMap<string, readonly string[]> {
  const { services } = project;
  const taken = new Set(Object.entries(services).flatMap(([key, service]) => [key, ...listAliases(service)]));
  const owners = new Map<string, Set<string>>();
  const claim = (name: unknown, key: string): void => {
    if (typeof name === 'string' && isValidAlias(name) && !taken.has(name))
      owners.getOrInsertComputed(name, () => new Set()).add(key);
  };
  for (const [key, { container_name: name }] of Object.entries(services)) claim(name, key);
  for (const service of Object.values(services))
    for (const { key, alias } of listLinks(service, project)) claim(alias, key);
  const names = new Map<string, string[]>();
  for (const [name, [key = '', secondOwner]] of owners)
    if (secondOwner === undefined) names.getOrInsert(key, []).push(name);
  return names;
}

const listAliases = ({ networks = {} }: ServiceConfig): string[] =>
  Object.values(networks).flatMap((network) => network?.aliases ?? []);
