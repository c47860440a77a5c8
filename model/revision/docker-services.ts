/** Revisions remember which services have had `docker_semantics`, since a rollback or a restore creates them again. */
import type { Service, ServiceSpec, StackRevision } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';

/** Returns the `docker_services` of a revision that finds or restores these services. */
export const listDockerServices = (services: readonly Service[]): string[] =>
  services.flatMap(({ spec, docker_semantics }) => (docker_semantics ? spec.name : []));

/** Returns the names of those services that get `docker_semantics` back if a rollback or a restore creates them. */
export const listFormerDockerServices = (
  revisions: { byStack(stack: string): StackRevision[] },
  specs: readonly ServiceSpec[],
): string[] =>
  specs.flatMap(({ name, labels }) =>
    revisions.byStack(labels[STACK_LABEL] ?? '').some(({ docker_services }) => docker_services.includes(name))
      ? name
      : [],
  );
