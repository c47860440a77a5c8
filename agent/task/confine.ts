/**
 * Holds a task that the role `deploy` has caused to that role's rules. Managers have checked the request, but they do
 * not know what this engine has, and a task may come by a way that nobody has asked for, such as a rollback.
 */
import { swarmError } from '../../lib/errors.js';
import { forbiddenIn, withDriver } from '../../model/access/confinement.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { Task } from '../../proto/types.js';
import type { EngineInfo } from '../engine/engine.js';

/** A volume that has a driver or options in the engine. */
export interface DriverVolume {
  name: string;
  /** As the specification writes it, perhaps with a template. */
  source: string;
}

/** Throws UNCONFINED. */
export function checkConfined(task: Task, driverVolumes: readonly DriverVolume[]): void {
  const { confinement, service_name: name, spec: task_template } = task;
  if (!confinement) return;
  const what = `this task, which ${confinement.holder} has caused`;
  const [forbidden] = forbiddenIn(makeServiceSpec({ name, task_template }));
  if (forbidden !== undefined)
    throw swarmError('UNCONFINED', { what, why: `it ${forbidden}`, remedy: 'An administrator can deploy it' });
  const isAllowed = (volume: DriverVolume): boolean =>
    confinement.volumes.includes(volume.name) || confinement.volumes.includes(volume.source);
  const refused = driverVolumes.find((volume) => !isAllowed(volume));
  if (refused) throw swarmError('UNCONFINED', { what, ...withDriver('it', refused.name, task.node_id) });
}

/** These runtimes give a container the GPUs that a variable names, and an image can set that variable. */
const GPU_RUNTIME = /nvidia|amd/i;

/** Returns the runtime for the task's container. "": the engine's default. */
export const runtimeOf = ({ confinement, spec }: Task, { defaultRuntime }: EngineInfo): string =>
  confinement && GPU_RUNTIME.test(defaultRuntime) ? 'runc' : spec.container_spec.runtime;
