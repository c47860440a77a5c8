/**
 * Enforces the restrictions of the role `deploy`, whose users may deploy stacks but must not gain control of a host. A
 * task of a service that such a user has deployed is "confined": `task.confinement` names the user (`holder`), and the
 * volumes and parts of the host that an administrator has allowed. The managers have already checked the user's request. The agent checks
 * again, because the managers do not know this engine's volumes, and because a task may be created without a request,
 * as in a rollback.
 */
import { describeDriverVolume, listServiceViolations } from '../../model/access/confinement.js';
import { checkNoRightMissing } from '../../model/access/missing-rights.js';
import { GPU_SHARE } from '../../model/access/shares.js';
import { describeForeignVolume, isForeignVolume, type MountedVolume } from '../../model/access/volume-owners.js';
import { COPY_LABEL, STACK_LABEL } from '../../model/labels.js';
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
  const isAllowed = (volume: InspectedVolume): boolean =>
    confinement.volumes.includes(volume.name) || confinement.volumes.includes(volume.source);
  const violations = listServiceViolations(makeServiceSpec({ name, task_template }), confinement.shares);
  checkNoRightMissing(what, task.service_labels[STACK_LABEL] ?? confinement.stacks[0] ?? '', [
    ...violations.map((violation) => ({ subject: 'it', ...violation })),
    ...volumes
      .filter((volume) => volume.hasDriver && !isAllowed(volume))
      .map((volume) => describeDriverVolume('it', volume.name, task.node_id)),
    ...volumes
      .filter((volume) => isForeignVolume(volume, confinement, task.service_labels))
      .map((volume) => describeForeignVolume('it', volume)),
  ]);
}

/**
 * Returns the runtime for the task's container, or "" for the engine's default. A confined task, or that of a stack's
 * copy, gets runc instead of a default GPU runtime, unless GPUs are shared with its stack.
 */
export function selectRuntime(
  { confinement, service_labels, spec }: Task,
  { defaultRuntime }: Pick<EngineInfo, 'defaultRuntime'>,
): string {
  const { runtime } = spec.container_spec;
  const isRestricted =
    (confinement !== null && !confinement.shares.includes(GPU_SHARE)) || COPY_LABEL in service_labels;
  return isRestricted && runtime === '' && isGpuRuntime(defaultRuntime) ? 'runc' : runtime;
}
