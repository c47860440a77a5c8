import type { Task } from '../../proto/types.js';
import { createRedactingEngine } from '../engine/redacting-engine.js';
import type { ReadinessCheckerDeps, ContainerProbes } from '../ready/checker.js';
import type { TaskEffectDeps } from './effects.js';

/**
 * Keeps passwords out of a task's status and error messages. A task's `variables` are secret values that the cluster
 * stores for its stack. This function wraps the engine client and the readiness probes, so that no text that they
 * return contains these values. The code that runs a task gets text from its container in no other way.
 */
export function addRedaction<Deps extends TaskEffectDeps & ReadinessCheckerDeps>(deps: Deps, task: Task): Deps {
  if (task.spec.container_spec.variables.length === 0) return deps;
  const redact = deps.preparer.createRedactor(task);
  const probes: ContainerProbes = { ...deps.probes, createProbe: (target) => deps.probes.createProbe(target, redact) };
  return { ...deps, engine: createRedactingEngine(deps.engine, redact), probes };
}
