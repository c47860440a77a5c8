/**
 * Defines which parts of a specification make up a version of a service. The number of replicas, the registry login and
 * the count of forced restarts do not: a rollback keeps their current values.
 */
import { isSameMessage } from '../../proto/objects.js';
import type { ServiceSpec, TaskSpec } from '../../proto/types.js';
import { isSameRegistry, selectRegistryLogin } from '../image/registry-login.js';
import { normalizeTaskSpec } from '../task/normalize-spec.js';
import { withCurrentPolicies } from './kept-policies.js';

/** Returns the specification without the fields that are not part of its version. */
export function toVersionSpec(spec: ServiceSpec): ServiceSpec {
  const mode = spec.mode.replicated ? { ...spec.mode, replicated: { replicas: 0 } } : spec.mode;
  return { ...spec, mode, task_template: normalizeTemplate(spec.task_template) };
}

const normalizeTemplate = (template: TaskSpec): TaskSpec => ({ ...normalizeTaskSpec(template), force_update: 0 });

export const isSameVersion = (a: ServiceSpec, b: ServiceSpec): boolean =>
  isSameMessage(toVersionSpec(a), toVersionSpec(b));

/**
 * Whether two task templates are equivalent. Versions that differ only in labels or update settings have equivalent
 * templates.
 */
export function isSameTaskTemplate(a: TaskSpec, b: TaskSpec): boolean {
  if (a === b || equivalents.get(a) === b) return true;
  const isSame = isSameMessage(normalizeTemplate(a), normalizeTemplate(b));
  if (isSame && Object.isFrozen(a) && Object.isFrozen(b)) equivalents.set(a, b);
  return isSame;
}

/** Stored templates never change, and the watch after a deploy compares the same ones every few seconds. */
const equivalents = new WeakMap<TaskSpec, TaskSpec>();

/**
 * Returns the specification for rolling a service back from `live` to the version of `earlier`. The current volume
 * policies (such as backup settings) are kept too, so that a rollback does not stop the backups.
 */
export function buildRollbackSpec(earlier: ServiceSpec, live: ServiceSpec): ServiceSpec {
  const { force_update } = live.task_template;
  return withCurrentPolicies(live, {
    ...earlier,
    mode: earlier.mode.replicated ? live.mode : earlier.mode,
    task_template: { ...withCurrentRegistryLogin(live.task_template, earlier.task_template), force_update },
  });
}

/**
 * Returns `earlier` with the current registry login, which may have changed since. If its image is from another
 * registry, it keeps its own login.
 */
export function withCurrentRegistryLogin({ container_spec: live }: TaskSpec, earlier: TaskSpec): TaskSpec {
  const { container_spec: container } = earlier;
  const loginApplies = isSameRegistry(container.image, live.image) || selectRegistryLogin(container.image, live) !== '';
  if (!loginApplies || !live.pull_options) return earlier;
  return { ...earlier, container_spec: { ...container, pull_options: live.pull_options } };
}
