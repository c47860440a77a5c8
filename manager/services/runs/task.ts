/**
 * Creates the task for `swarm run`, which runs a one-off command (a run) with the settings of a service. Pure.
 *
 * `request.volumes` decides about the service's persistent mounts. With 'volumes_auto', the default, a mount to which
 * other tasks may write becomes read-only. With 'volumes_none', the task gets no such mounts.
 */
import { formatRfc3339 } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isSameTaskTemplate } from '../../../model/revision/version.js';
import { buildCompanionTemplate } from '../../../model/service/companion.js';
import type { PrepareRunRequest } from '../../../proto/gen/swarm/v1/PrepareRunRequest.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import type { Mount, ServiceSpec, Task } from '../../../proto/types.js';
import type { ReconcileContext } from '../../rules/tasks/plan.js';
import { withOwnerTask, findOwnerTask } from '../../rules/tasks/pods.js';
import type { RunOrigin } from '../../rules/tasks/run-origin.js';
import { resolveServingVersion } from '../../rules/tasks/slot-version.js';
import { createTask } from '../../rules/tasks/task.js';
import type { StoreView } from '../../store/types.js';
import { ANY_NODE, findRunPlacement, isPersistentMount, listOtherWriters } from './data.js';

export interface NewRun {
  task: Task;
  /** The targets of the mounts that were made read-only. */
  read_only: string[];
  /** The services and runs that may write to those mounts. */
  writers: string[];
  /** Whether the run has an earlier version of the service, because the latest version has no serving task. */
  is_earlier_version: boolean;
}

/**
 * `origin` is the service whose settings the run uses, and optionally the task whose volumes it works on. Throws
 * RUN_WITHOUT_DATA and RUN_WITHOUT_NETWORK.
 */
export function createOneOffTask(context: ReconcileContext, origin: RunOrigin, request: PrepareRunRequest): NewRun {
  const { view, now } = context;
  const service = resolveServingVersion(
    origin.task ? [origin.task] : [...view.tasks.byService(origin.service.id)],
    origin.service,
    view,
  );
  const placement = request.volumes === 'volumes_none' ? ANY_NODE : findRunPlacement({ ...origin, service }, view);
  const spec = buildOneOffServiceSpec(service.spec, request);
  const baseTask = createTask(context, { ...service, spec, job_status: null }, placement, { desired_state: 'ready' });

  const { mounts } = baseTask.spec.container_spec;
  const writableMounts = mounts.filter((mount) => isPersistentMount(mount) && !mount.read_only);
  const writers = new Map(writableMounts.map((mount) => [mount, listOtherWriters(mount, baseTask, service, view)]));
  const sharedMounts = writableMounts.filter((mount) => writers.get(mount)?.length);
  const readOnlyMounts = request.volumes === 'volumes_auto' ? sharedMounts : [];
  const protectMount = (mount: Mount): Mount =>
    readOnlyMounts.includes(mount) ? { ...mount, read_only: true } : mount;
  /** Whether the run is the only writer of its writable mounts, so that other writers wait for its end. */
  const exclusive = readOnlyMounts.length === sharedMounts.length && writableMounts.length > sharedMounts.length;
  /**
   * The task belongs to no service: its `service_id` is its own id. `renewed_at` is the lease that the user's command
   * keeps renewing.
   */
  const task = {
    ...baseTask,
    service_id: baseTask.id,
    anonymous_volumes: [], // as with `docker compose run`
    spec: { ...baseTask.spec, container_spec: { ...baseTask.spec.container_spec, mounts: mounts.map(protectMount) } },
    run: { service_id: service.id, renewed_at: formatRfc3339(now), exclusive, end_reason: '' },
  };
  return {
    task: joinNetworkNamespace(task, service.spec, view),
    read_only: readOnlyMounts.map(({ target }) => target),
    writers: [...new Set(readOnlyMounts.flatMap((mount) => writers.get(mount) ?? []))].sort(),
    is_earlier_version: !isSameTaskTemplate(service.spec.task_template, origin.service.spec.task_template),
  };
}

/**
 * If the service shares the network namespace of another service, its run does too, so that its traffic takes the same
 * network route.
 */
function joinNetworkNamespace(task: Task, spec: ServiceSpec, view: StoreView): Task {
  if (task.spec.network_owner === '') return task;
  const owner = findOwnerTask(task, spec, view);
  if (!owner) throw swarmError('RUN_WITHOUT_NETWORK', { name: spec.name, owner: task.spec.network_owner });
  return withOwnerTask(task, owner);
}

/** Returns the specification of a hypothetical service whose task is the run. It has no ports and no routes. */
export function buildOneOffServiceSpec(
  { name, labels, task_template: template }: ServiceSpec,
  request: PrepareRunRequest,
): ServiceSpec {
  const { container_spec: original } = template;
  const oneOffTemplate = buildCompanionTemplate(template, request.args);
  const getEnvName = (variable: string): string => variable.replace(/=.*/s, '');
  const overridden = new Set(request.env.map(getEnvName));
  const container_spec = {
    ...oneOffTemplate.container_spec,
    // Other labels are dropped, since they may tell a proxy to send requests to the container.
    labels: Object.fromEntries(Object.entries(original.labels).filter(([key]) => key === STACK_LABEL)),
    command: request.entrypoint.length > 0 ? request.entrypoint : original.command,
    env: [...original.env.filter((variable) => !overridden.has(getEnvName(variable))), ...request.env],
    user: request.user || original.user,
    dir: request.dir || original.dir,
    tty: request.tty,
    open_stdin: true,
    mounts:
      request.volumes === 'volumes_none'
        ? original.mounts.filter((mount) => !isPersistentMount(mount))
        : original.mounts,
  };
  // Logging is off: a console shows private data, and a dump is large. Both are only for the user who started the run.
  const task_template = { ...oneOffTemplate, container_spec, log_driver: { name: 'none' } };
  return makeServiceSpec({ name, labels, mode: { replicated: { replicas: 1 } }, task_template });
}
