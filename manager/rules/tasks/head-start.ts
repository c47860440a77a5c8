/**
 * Tasks that serve before their engine's first health check, because their node's quick checks have passed. That time
 * is a task's head start. Some versions break only after a while, so it does not count as time that a task has run. Pure.
 */
import { nanosToMillis, parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { QUICK_CHECKS_LEVEL } from '../../../model/features/table.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isUnderWay } from '../../../model/revision/stack-history.js';
import { isJob } from '../../../model/service/job-runs.js';
import { hasOwnMonitor } from '../../../model/service/monitor.js';
import { isRollingBack } from '../../../model/service/update-state.js';
import { bindingsOf, onLossOf } from '../../../model/volume/binding.js';
import type { Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { clusterLevel } from '../objects/levels.js';
import { hasEnded, isDirty } from './task.js';

/** Whether the next task of the slot gets quick checks. */
export function getsQuickChecks(
  view: StoreView,
  service: Service,
  tasks: readonly Task[],
  { crashes }: Pick<Task, 'crashes'>,
): boolean {
  const { update_config, rollback_config, task_template, labels } = service.spec;
  if (clusterLevel(view) < QUICK_CHECKS_LEVEL || isJob(service) || crashes > 0 || tasks.at(-1)?.canary) return false;
  if (hasOwnMonitor(isRollingBack(service) ? rollback_config : update_config)) return false;
  // Such a deploy waits for the whole watch anyway. Earlier traffic would only bring more visitors to a bad release.
  const deploy = view.stackRevisions.byStack(labels[STACK_LABEL] ?? '').at(-1);
  if (deploy?.rollback_on_failure && isUnderWay(deploy)) return false;
  // Traefik sends no requests to a container whose health is `starting`.
  if (Object.keys(task_template.container_spec.labels).some((key) => key.startsWith('traefik.'))) return false;
  // Images of databases fill an empty volume through a temporary server, which passes the usual checks.
  const ran = tasks.findLast((task) => task.running_since !== '');
  if (!ran) return task_template.container_spec.mounts.length === 0;
  return isReversible({ spec: task_template }) || resumesOnData(ran, service, view);
}

/** Whether its slot can go back. An earlier version may not understand what a later one has written. */
export const isReversible = ({ spec }: Pick<Task, 'spec'>): boolean =>
  spec.container_spec.mounts.every(({ type, read_only }) => read_only || type === 'tmpfs');

/** Whether the same version starts again on the data that it had, as after a failover. */
function resumesOnData(ran: Task, service: Service, view: StoreView): boolean {
  const kept = bindingsOf(ran, service.spec, view).map(
    ({ volume }) => volume?.has_data && onLossOf(volume, view.cluster()) !== 'empty',
  );
  return !isDirty(ran, service, view) && kept.length > 0 && kept.every(Boolean);
}

/** 0 until the engine has confirmed the task's health. */
export const headStartOf = ({ status }: Task): Millis => nanosToMillis(status.head_start);

/** Returns for how long the task's head start holds an update back. It shrinks when the engine confirms the task. */
export const holdOf = (task: Task): Millis =>
  Math.min(task.status.unconfirmed && !hasEnded(task) ? Infinity : headStartOf(task), limits.head_start_hold_ms_max);

/** Returns how long a task that has ended ran with a confirmed health. -Infinity: not at all. */
export function lifeOf(task: Task): Millis {
  if (task.running_since === '' || task.status.unconfirmed) return -Infinity;
  return parseTime(task.updated_at) - parseTime(task.running_since) - headStartOf(task);
}
