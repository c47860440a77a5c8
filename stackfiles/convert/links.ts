/** In Compose, `links` gives a service another name, and implies `depends_on`. */
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import type { Project } from '../project.js';
import { compareText } from '../schema/read.js';
import type { ServiceConfig } from '../schema/service.js';
import { findPreDeployOwner } from './pre-deploy.js';

/** Returns the links to services of the project. Others are ignored, as in Docker's stacks. */
export function listLinks({ links }: ServiceConfig, { services }: Project): { key: string; alias?: string }[] {
  return (Array.isArray(links) ? links : []).flatMap((link) => {
    const [key = '', alias] = String(link).split(':');
    return Object.hasOwn(services, key) ? { key, ...(alias !== undefined && { alias }) } : [];
  });
}

/**
 * Returns the dependencies that only `links` gives, by the names of services. Leaves out a link that would close a
 * cycle, so that a file which Compose refuses, but Docker's stacks accept, still deploys.
 */
export function computeLinkedDependencies(project: Project, stack: string): Record<string, string[]> {
  const { services } = project;
  const dependencies = new Map(
    Object.entries(services).map(([key, { depends_on = {} }]) => [
      key,
      Object.keys(depends_on).map((other) => findPreDeployOwner(services, other) ?? other),
    ]),
  );
  const isReachable = (target: string, start: string): boolean => {
    const reached = new Set([start]);
    for (const key of reached) for (const next of dependencies.get(key) ?? []) reached.add(next);
    return reached.has(target);
  };
  const linked: Record<string, string[]> = {};
  for (const [key, service] of Object.entries(services)) {
    for (const { key: other } of listLinks(service, project)) {
      if (dependencies.get(key)?.includes(other) || isReachable(key, other)) continue;
      dependencies.get(key)?.push(other);
      (linked[`${stack}_${key}`] ??= []).push(`${stack}_${other}`);
    }
  }
  return linked;
}

export function withLinkedDependencies(spec: ServiceSpecInput, names: readonly string[] = []): ServiceSpecInput {
  if (names.length === 0) return spec;
  const implied = names.map((service) => ({ service, condition: 'started' as const, required: true }));
  const depends_on = [...(spec.depends_on ?? []), ...implied];
  return { ...spec, depends_on: depends_on.sort((a, b) => compareText(a.service ?? '', b.service ?? '')) };
}
