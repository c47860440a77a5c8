/** Helpers for the keys by which a service refers to another service: `volumes_from` and `network_mode`. */
import { suggestion } from '../lib/suggestion.js';
import type { Project } from './project.js';
import type { ServiceConfig } from './schema/service.js';

/**
 * Returns the service with the dependency that Compose implies for these keys. An explicit dependency takes precedence.
 */
export function withDependency(service: ServiceConfig, other: string): ServiceConfig {
  const implied = { condition: 'service_started', required: true, restart: false } as const;
  return { ...service, depends_on: { [other]: implied, ...service.depends_on } };
}

/** Explains why the project has no service `name`, which the service `referrer` refers to. */
export function whyMissing({ services, source }: Project, name: string, user: string): string {
  if (source.places.has(`services.${name}`)) return 'its profiles are not active: name one with --profile';
  const others = Object.keys(services).filter((other) => other !== user);
  return `there is no such service${suggestion(name, others)}`;
}
