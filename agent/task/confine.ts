/**
 * Holds a task that the role `deploy` has caused to that role's rules. Managers have checked the request, but they do
 * not know what this engine has, and a task may come by a way that nobody has asked for, such as a rollback.
 */
import { swarmError } from '../../lib/errors.js';
import { forbiddenIn, withDriver } from '../../model/access/confinement.js';
import { explainForeignVolume, isForeignVolume, type MountedVolume } from '../../model/access/volume-owners.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { Task } from '../../proto/types.js';
import type { EngineInfo } from '../engine/engine.js';

/** A volume of a task, as the engine has it. */
export interface InspectedVolume extends MountedVolume {
  /** Also true for options, and although its mount may name none. */
  hasDriver: boolean;
}

/** Throws UNCONFINED. */
export function checkConfined(task: Task, volumes: readonly InspectedVolume[]): void {
  const { confinement, service_name: name, spec: task_template } = task;
  if (!confinement) return;
  const what = `this task, which ${confinement.holder} has caused`;
  const [forbidden] = forbiddenIn(makeServiceSpec({ name, task_template }));
  if (forbidden !== undefined)
    throw swarmError('UNCONFINED', { what, why: `it ${forbidden}`, remedy: 'An administrator can deploy it' });
  const isAllowed = (volume: InspectedVolume): boolean =>
    confinement.volumes.includes(volume.name) || confinement.volumes.includes(volume.source);
  const refused = volumes.find((volume) => volume.hasDriver && !isAllowed(volume));
  if (refused) throw swarmError('UNCONFINED', { what, ...withDriver('it', refused.name, task.node_id) });
  const foreign = volumes.find((volume) => isForeignVolume(volume, confinement, task.service_labels));
  if (foreign) throw swarmError('UNCONFINED', { what, ...explainForeignVolume('it', foreign) });
}

/** These runtimes give a container the GPUs that a variable names, and an image can set that variable. */
const GPU_RUNTIME = /nvidia|amd/i;

/** Returns the runtime for the task's container. "": the engine's default. */
export const runtimeOf = ({ confinement, spec }: Task, { defaultRuntime }: EngineInfo): string =>
  confinement && GPU_RUNTIME.test(defaultRuntime) ? 'runc' : spec.container_spec.runtime;
