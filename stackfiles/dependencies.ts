/**
 * Helpers for the keys of a Compose file by which a service refers to another service: `volumes_from` and
 * `network_mode`.
 */
import { suggestWord } from '../lib/suggestion.js';
import type { Project } from './project.js';
import type { ServiceConfig } from './schema/service.js';

/**
 * Returns the service with the dependency that Compose implies for these keys. An explicit dependency takes precedence.
 */
export function withDependency(service: ServiceConfig, other: string): ServiceConfig {
  const implied = { condition: 'service_started', required: true, restart: false } as const;
  return { ...service, depends_on: { [other]: implied, ...service.depends_on } };
}

/**
 * Explains why the parsed Compose project has no service `name`, which the service `referrer` refers to. If the service
 * has a position in the source files, it was left out because of its profiles.
 */
export function explainMissingService({ services, source }: Project, name: string, referrer: string): string {
  if (source.positions.has(`services.${name}`)) return 'its profiles are not active: name one with --profile';
  const others = Object.keys(services).filter((other) => other !== referrer);
  return `there is no such service${suggestWord(name, others)}`;
}
