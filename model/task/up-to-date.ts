/**
 * Decides whether a task matches the current specification of its service. The orchestrator replaces outdated tasks,
 * and the convergence check waits for up-to-date ones. Both use this file: if they disagreed, a deploy would wait
 * forever.
 */
import { makeRestartPolicy } from '../../proto/blank.js';
import { isSameMessage } from '../../proto/objects.js';
import type { Node, PortConfig, Service, Task, TaskSpec } from '../../proto/types.js';
import { isInMesh, isMeshPort, getPublishedPorts, usesMesh } from '../network/needs.js';
import { findFormerRoutePort } from '../route/ports.js';
import { isJobService, isInCurrentRun } from '../service/job-runs.js';
import { fitsPlacement } from '../service/placement.js';
import { normalizeTaskSpec } from './normalize-spec.js';

export interface NodeGetter {
  get(id: string): Node | undefined;
}

/**
 * Whether the task needs no replacement. If only the placement has changed, a task is up to date as long as its node
 * satisfies the new placement (as in swarmkit's IsTaskDirty). A job's task is up to date if it belongs to the job's
 * current run, since every change of a job starts a new run.
 */
export function isUpToDate(task: Task, service: Service, nodes: NodeGetter): boolean {
  if (isJobService(service)) return isInCurrentRun(task, service);
  const difference = computeDifference(task, service);
  if (difference !== 'placement') return difference === 'none';
  const node = nodes.get(task.node_id);
  return node !== undefined && fitsPlacement(node, service);
}

/** Whether the task's container matches the service's specification, ignoring the placement and the run of a job. */
export const hasCurrentContainerSpec = (task: Task, service: Service): boolean =>
  computeDifference(task, service) !== 'container';

type SpecDifference = 'none' | 'placement' | 'container';

/**
 * Caches the result of `compareSpecs` by `spec_version`, since all tasks of one version have the same spec and ports.
 * The check of a task's `route_ports` (the ports to which HTTP routes lead) is not cached, because that field keeps
 * being updated from the service while the task is desired to run.
 */
const differenceCache = new WeakMap<Service, Map<number, SpecDifference>>();

function computeDifference(task: Task, service: Service): SpecDifference {
  const version = task.spec_version.index;
  if (version === service.spec_version.index) return 'none';
  // Ingress ports and HTTP routes are not part of the container, so most changes to them need no new task. There are
  // two exceptions: the task must join or leave the ingress network (the routing mesh), or the only port to which its
  // routes lead has changed.
  if (isInMesh(task) !== usesMesh(service.spec) || findFormerRoutePort(task, service.spec) !== undefined)
    return 'container';
  // Its own policy would leave the slot empty, whereas the service's restarts it.
  const isRestartDue = task.status.state === 'complete' && service.spec.task_template.restart_policy === null;
  if (isRestartDue && task.spec.restart_policy !== null) return 'container';
  const byVersion = differenceCache.get(service) ?? new Map<number, SpecDifference>();
  differenceCache.set(service, byVersion);
  const difference = byVersion.get(version) ?? compareSpecs(task, service);
  byVersion.set(version, difference);
  return difference;
}

function compareSpecs(task: Task, { spec }: Service): SpecDifference {
  if (!isSameMessage(task.ports.filter(isHostPort), getPublishedPorts(spec).filter(isHostPort))) return 'container';
  // New registry credentials do not restart a task, since it already has its image.
  const desired = normalizeTaskSpec(spec.task_template);
  const actual = ignoreRestartAfterSuccess(desired, normalizeTaskSpec(task.spec));
  if (isSameMessage(actual, desired)) return 'none';
  return isSameMessage({ ...actual, placement: null }, { ...desired, placement: null }) ? 'placement' : 'container';
}

/**
 * Returns the task's spec with the service's restart policy, if one has no policy and the other only says "do not
 * restart after exit code 0". A stack file gets that by `restart: "no"`, and can lose it by a first `deploy` section.
 * Such a change needs no replacement: the task may never exit, and if it does, its successor gets the policy.
 */
export function ignoreRestartAfterSuccess({ restart_policy: policy }: TaskSpec, actual: TaskSpec): TaskSpec {
  const onFailure = makeRestartPolicy({ condition: 'on_failure' });
  const isPlain = [policy, actual.restart_policy].every((each) => each === null || isSameMessage(each, onFailure));
  return isPlain ? { ...actual, restart_policy: policy } : actual;
}

const isHostPort = (port: PortConfig): boolean => !isMeshPort(port);
