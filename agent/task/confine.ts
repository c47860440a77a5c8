/**
 * Enforces the restrictions of the role `deploy`, whose users may deploy stacks but must not gain control of a host. A
 * task of a service that such a user has deployed is "confined": `task.confinement` names the user (`holder`), and the
 * volumes that an administrator has allowed. The managers have already checked the user's request. The agent checks
 * again, because the managers do not know this engine's volumes, and because a task may be created without a request,
 * as in a rollback.
 */
import { swarmError } from '../../lib/errors.js';
import { listServiceViolations, explainVolumeDriverRefusal } from '../../model/access/confinement.js';
import { explainForeignVolume, isForeignVolume, type MountedVolume } from '../../model/access/volume-owners.js';
import { COPY_LABEL } from '../../model/labels.js';
import { isGpuRuntime } from '../../model/service/unprivileged.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { Task } from '../../proto/types.js';
import type { EngineInfo } from '../engine/engine.js';

/** A volume of a task, as it exists in the engine. */
export interface InspectedVolume extends MountedVolume {
  /** Whether the volume has a driver or driver options, in the engine, even if the task's mount specifies neither. */
  hasDriver: boolean;
}

/**
 * Throws UNCONFINED if a confined task has a forbidden setting, mounts a volume with a driver that was not allowed, or
 * mounts a "foreign" volume, which belongs to another user's stack.
 */
export function checkConfined(task: Task, volumes: readonly InspectedVolume[]): void {
  const { confinement, service_name: name, spec: task_template } = task;
  if (!confinement) return;
  const what = `this task, which ${confinement.holder} has caused`;
  const [forbidden] = listServiceViolations(makeServiceSpec({ name, task_template }));
  if (forbidden !== undefined)
    throw swarmError('UNCONFINED', { what, why: `it ${forbidden}`, remedy: 'An administrator can deploy it' });
  const isAllowed = (volume: InspectedVolume): boolean =>
    confinement.volumes.includes(volume.name) || confinement.volumes.includes(volume.source);
  const volumeWithDriver = volumes.find((volume) => volume.hasDriver && !isAllowed(volume));
  if (volumeWithDriver)
    throw swarmError('UNCONFINED', { what, ...explainVolumeDriverRefusal('it', volumeWithDriver.name, task.node_id) });
  const foreign = volumes.find((volume) => isForeignVolume(volume, confinement, task.service_labels));
  if (foreign) throw swarmError('UNCONFINED', { what, ...explainForeignVolume('it', foreign) });
}

/**
 * Returns the runtime for the task's container, or "" for the engine's default. A confined task, or that of a stack's
 * copy, gets runc instead of a default GPU runtime.
 */
export function selectRuntime(
  { confinement, service_labels, spec }: Task,
  { defaultRuntime }: Pick<EngineInfo, 'defaultRuntime'>,
): string {
  const { runtime } = spec.container_spec;
  const isRestricted = confinement !== null || COPY_LABEL in service_labels;
  return isRestricted && runtime === '' && isGpuRuntime(defaultRuntime) ? 'runc' : runtime;
}
