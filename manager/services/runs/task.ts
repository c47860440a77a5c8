/**
 * Creates the task of a one-off run (`swarm run`) from its service. By default, a mount to which other tasks may write
 * becomes read-only. Pure.
 */
import { rfc3339 } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isSameTask } from '../../../model/revision/version.js';
import { companionTemplate } from '../../../model/service/companion.js';
import type { PrepareRunRequest } from '../../../proto/gen/swarm/v1/PrepareRunRequest.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import type { Mount, ServiceSpec, Task } from '../../../proto/types.js';
import type { Context } from '../../rules/tasks/plan.js';
import { joined, ownerTaskFor } from '../../rules/tasks/pods.js';
import type { Origin } from '../../rules/tasks/run-origin.js';
import { servingVersion } from '../../rules/tasks/slot-version.js';
import { newTask } from '../../rules/tasks/task.js';
import type { StoreView } from '../../store/types.js';
import { ANYWHERE, homeOf, isLasting, writersOf } from './data.js';

export interface NewRun {
  task: Task;
  /**
   * The targets of the mounts that were made read-only. This and the following fields are those of PrepareRunResponse.
   */
  read_only: string[];
  writers: string[];
  is_earlier_version: boolean;
}

/** Throws RUN_WITHOUT_DATA and RUN_WITHOUT_NETWORK. */
export function newRun(context: Context, origin: Origin, request: PrepareRunRequest): NewRun {
  const { view, now } = context;
  const service = servingVersion(
    origin.task ? [origin.task] : [...view.tasks.byService(origin.service.id)],
    origin.service,
    view,
  );
  const home = request.volumes === 'volumes_none' ? ANYWHERE : homeOf({ ...origin, service }, view);
  const spec = specOf(service.spec, request);
  const made = newTask(context, { ...service, spec, job_status: null }, home, { desired_state: 'ready' });

  const { mounts } = made.spec.container_spec;
  const written = mounts.filter((mount) => isLasting(mount) && !mount.read_only);
  const writers = new Map(written.map((mount) => [mount, writersOf(mount, made, service, view)]));
  const shared = written.filter((mount) => writers.get(mount)?.length);
  const guarded = request.volumes === 'volumes_auto' ? shared : [];
  const safely = (mount: Mount): Mount => (guarded.includes(mount) ? { ...mount, read_only: true } : mount);
  const exclusive = guarded.length === shared.length && written.length > shared.length;
  const task = {
    ...made,
    service_id: made.id,
    spec: { ...made.spec, container_spec: { ...made.spec.container_spec, mounts: mounts.map(safely) } },
    run: { service_id: service.id, renewed_at: rfc3339(now), exclusive, end_reason: '' },
  };
  return {
    task: inPod(task, service.spec, view),
    read_only: guarded.map(({ target }) => target),
    writers: [...new Set(guarded.flatMap((mount) => writers.get(mount) ?? []))].sort(),
    is_earlier_version: !isSameTask(service.spec.task_template, origin.service.spec.task_template),
  };
}

/**
 * If the service shares the network namespace of another service, its run does too, so that its traffic takes the same
 * path.
 */
function inPod(task: Task, spec: ServiceSpec, view: StoreView): Task {
  if (task.spec.network_owner === '') return task;
  const owner = ownerTaskFor(task, spec, view);
  if (!owner) throw swarmError('RUN_WITHOUT_NETWORK', { name: spec.name, owner: task.spec.network_owner });
  return joined(task, owner);
}

/** Returns the specification of a hypothetical service whose task is the run. It has no ports and no routes. */
export function specOf(
  { name, labels, task_template: template }: ServiceSpec,
  request: PrepareRunRequest,
): ServiceSpec {
  const { container_spec: own } = template;
  const companion = companionTemplate(template, request.args);
  const keyOf = (variable: string): string => variable.replace(/=.*/s, '');
  const given = new Set(request.env.map(keyOf));
  const container_spec = {
    ...companion.container_spec,
    // Other labels are dropped, since they may tell a proxy to send requests to the container.
    labels: Object.fromEntries(Object.entries(own.labels).filter(([key]) => key === STACK_LABEL)),
    command: request.entrypoint.length > 0 ? request.entrypoint : own.command,
    env: [...own.env.filter((variable) => !given.has(keyOf(variable))), ...request.env],
    user: request.user || own.user,
    dir: request.dir || own.dir,
    tty: request.tty,
    open_stdin: true,
    mounts: request.volumes === 'volumes_none' ? own.mounts.filter((mount) => !isLasting(mount)) : own.mounts,
  };
  // Logging is off: a console shows private data, and a dump is large. Both are only for the user who started the run.
  const task_template = { ...companion, container_spec, log_driver: { name: 'none' } };
  return makeServiceSpec({ name, labels, mode: { replicated: { replicas: 1 } }, task_template });
}
