/** Asks before an update runs two minor versions on one database, of a program that migrates it at the start. */
import { findProgramByImage } from '../../../lib/programs.js';
import { findMigratingProgram } from '../../../model/directories/programs.js';
import { createQuestion } from '../../../model/questions/question.js';
import type { ContainerSpec, ServiceSpec } from '../../../proto/types.js';
import type { QuestionRule } from './context.js';

export const findSchemaOverlaps: QuestionRule = ({ services }) =>
  services.flatMap(({ spec, before }) =>
    (before ? describeOverlap(spec, before) : []).map((text) => createQuestion('INCOMPATIBLE_DATA', [spec.name], text)),
  );

/**
 * Patch releases share their schema. Any new image may change it if the tag has no minor version, or is that of the
 * user's own image.
 */
const findSchemaVersion = ({ image }: ContainerSpec): string =>
  (findProgramByImage(image) && /:(\d+\.\d+)[^/:@]*(@|$)/.exec(image)?.[1]) ?? image;

function describeOverlap(spec: ServiceSpec, before: ServiceSpec): string[] {
  const [old, next] = [before.task_template.container_spec, spec.task_template.container_spec];
  const program = findMigratingProgram(old) && findMigratingProgram(next);
  if (!program || findSchemaVersion(old) === findSchemaVersion(next)) return [];
  const { order, parallelism = 1 } = spec.update_config ?? {};
  const replicas = spec.mode.replicated?.replicas ?? Infinity;
  const settings = [
    ...(order === 'start_first' ? ['the update order stop-first'] : []),
    ...(parallelism > 0 && parallelism < replicas ? ['the update parallelism 0'] : []),
  ];
  if (replicas === 0 || settings.length === 0) return [];
  return [
    `${spec.name}: its old version would still run while the new one migrates the database, which ${program.name} does not support. Use ${settings.join(' and ')}`,
  ];
}
