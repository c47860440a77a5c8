/** Asks before an update runs two minor versions of Keycloak on one database. */
import { hasKeycloakSettings, isKeycloakImage } from '../../../model/disruption/keycloak.js';
import { createQuestion } from '../../../model/questions/question.js';
import type { ContainerSpec, ServiceSpec } from '../../../proto/types.js';
import type { QuestionRule } from './context.js';

export const findKeycloakOverlaps: QuestionRule = ({ services }) =>
  services.flatMap(({ spec, before }) =>
    (before ? describeOverlap(spec, before) : []).map((text) => createQuestion('INCOMPATIBLE_DATA', [spec.name], text)),
  );

/**
 * Patch releases share their schema. Any new image may change it if the tag has no minor version, or is that of the
 * user's own image. Returns undefined for other programs.
 */
function findSchemaVersion(container: ContainerSpec): string | undefined {
  const { image } = container;
  if (isKeycloakImage(image)) return /:(\d+\.\d+)[^/:@]*(@|$)/.exec(image)?.[1] ?? image;
  return hasKeycloakSettings(container) ? image : undefined;
}

function describeOverlap(spec: ServiceSpec, before: ServiceSpec): string[] {
  const [old, next] = [before, spec].map(({ task_template }) => findSchemaVersion(task_template.container_spec));
  if (old === undefined || next === undefined || old === next) return [];
  const { order, parallelism = 1 } = spec.update_config ?? {};
  const replicas = spec.mode.replicated?.replicas ?? Infinity;
  const settings = [
    ...(order === 'start_first' ? ['the update order stop-first'] : []),
    ...(parallelism > 0 && parallelism < replicas ? ['the update parallelism 0'] : []),
  ];
  if (replicas === 0 || settings.length === 0) return [];
  return [
    `${spec.name}: its old version would still run while the new one migrates the database, which Keycloak does not support. Use ${settings.join(' and ')}`,
  ];
}
