import type { Task } from '../../proto/types.js';
import { createRedactingEngine } from '../engine/redacting-engine.js';
import type { ReadinessCheckerDeps, ContainerProbes } from '../ready/checker.js';
import type { TaskEffectDeps } from './effects.js';

/**
 * Wraps the engine and the readiness probes so that the text which they return contains none of the task's secret
 * variable values. They are the only ways in which the code that runs a task gets text from its container.
 */
export function addRedaction<Deps extends TaskEffectDeps & ReadinessCheckerDeps>(deps: Deps, task: Task): Deps {
  if (task.spec.container_spec.variables.length === 0) return deps;
  const redact = deps.preparer.createRedactor(task);
  const probes: ContainerProbes = { ...deps.probes, createProbe: (target) => deps.probes.createProbe(target, redact) };
  return { ...deps, engine: createRedactingEngine(deps.engine, redact), probes };
}
