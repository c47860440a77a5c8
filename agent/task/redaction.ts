import type { Task } from '../../proto/types.js';
import { createRedactingEngine } from '../engine/redacting-engine.js';
import type { CheckerDeps, Probes } from '../ready/checker.js';
import type { EffectDeps } from './effects.js';

/** A runner hears of its container only through the engine and the probes. These return no sealed value of the task. */
export function addRedaction<Deps extends EffectDeps & CheckerDeps>(deps: Deps, task: Task): Deps {
  if (task.spec.container_spec.variables.length === 0) return deps;
  const redact = deps.preparer.createRedactor(task);
  const probes: Probes = { ...deps.probes, check: (target) => deps.probes.check(target, redact) };
  return { ...deps, engine: createRedactingEngine(deps.engine, redact), probes };
}
