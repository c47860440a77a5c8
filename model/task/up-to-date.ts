/**
 * Decides whether a task matches the current specification of its service. The orchestrator replaces outdated tasks,
 * and the convergence check waits for up-to-date ones. Both use this file: if they disagreed, a deploy would wait
 * forever.
 */
import { makeRestartPolicy } from '../../proto/blank.js';
import { sameMessage } from '../../proto/objects.js';
import type { Node, PortConfig, Service, Task, TaskSpec } from '../../proto/types.js';
import { isInMesh, isMeshPort, portsOf, usesMesh } from '../network/needs.js';
import { formerPort } from '../route/ports.js';
import { isJob, isOfCurrentRun } from '../service/job-runs.js';
import { fitsPlacement } from '../service/placement.js';
import { meaningOf } from './meaning.js';

export interface Nodes {
  get(id: string): Node | undefined;
}

/**
 * Whether the task needs no replacement. If only the placement has changed, a task is up to date as long as its node
 * satisfies the new placement (as in swarmkit's IsTaskDirty). Every change of a job starts a new run.
 */
export function isUpToDate(task: Task, service: Service, nodes: Nodes): boolean {
  if (isJob(service)) return isOfCurrentRun(task, service);
  const difference = differenceOf(task, service);
  if (difference !== 'placement') return difference === 'none';
  const node = nodes.get(task.node_id);
  return node !== undefined && fitsPlacement(node, service);
}

/** Whether the task's container matches the service's specification, ignoring the placement and the run of a job. */
export const hasPresentContainer = (task: Task, service: Service): boolean =>
  differenceOf(task, service) !== 'container';

type Difference = 'none' | 'placement' | 'container';

/**
 * All tasks with the same `spec_version` have the same spec and ports, so the result is cached for each version.
 * `route_ports` cannot be cached: they are updated from the service as long as a task is desired to run.
 */
const differences = new WeakMap<Service, Map<number, Difference>>();

function differenceOf(task: Task, service: Service): Difference {
  const version = task.spec_version.index;
  if (version === service.spec_version.index) return 'none';
  // The container does not publish mesh ports or routes. It only needs an attachment to the network of the routing
  // mesh.
  if (isInMesh(task) !== usesMesh(service.spec) || formerPort(task, service.spec) !== undefined) return 'container';
  const known = differences.get(service) ?? new Map<number, Difference>();
  differences.set(service, known);
  const difference = known.get(version) ?? compareSpecs(task, service);
  known.set(version, difference);
  return difference;
}

function compareSpecs(task: Task, { spec }: Service): Difference {
  if (!sameMessage(task.ports.filter(isHostPort), portsOf(spec).filter(isHostPort))) return 'container';
  // New registry credentials do not restart a task, since it already has its image.
  const wanted = meaningOf(spec.task_template);
  const made = withPolicyOf(wanted, meaningOf(task.spec));
  if (sameMessage(made, wanted)) return 'none';
  return sameMessage({ ...made, placement: null }, { ...wanted, placement: null }) ? 'placement' : 'container';
}

/**
 * Returns the task's spec with the service's restart policy, if the task has no policy and the service has only added
 * "do not restart after exit code 0", as `restart: "no"` does. That change needs no replacement: the task may never
 * exit, and if it does, its successor gets the policy.
 */
function withPolicyOf({ restart_policy: policy }: TaskSpec, made: TaskSpec): TaskSpec {
  if (made.restart_policy !== null || policy === null) return made;
  return sameMessage(policy, makeRestartPolicy({ condition: 'on_failure' }))
    ? { ...made, restart_policy: policy }
    : made;
}

const isHostPort = (port: PortConfig): boolean => !isMeshPort(port);
