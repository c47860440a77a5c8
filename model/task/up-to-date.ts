/**
 * Decides whether a task runs what its service asks for. The orchestrator replaces the tasks that do not, and a verdict
 * waits for those that do. If the two disagreed, a deploy would wait for ever.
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
 * Whether the task may stay. If only the placement has changed, it stays on a node that meets the new one (as in
 * swarmkit's IsTaskDirty). Every change of a job starts a new run.
 */
export function isUpToDate(task: Task, service: Service, nodes: Nodes): boolean {
  if (isJob(service)) return isOfCurrentRun(task, service);
  const difference = differenceOf(task, service);
  if (difference !== 'placement') return difference === 'none';
  const node = nodes.get(task.node_id);
  return node !== undefined && fitsPlacement(node, service);
}

/** Whether the task has the container that the service asks for, on whichever node and in whichever run. */
export const hasPresentContainer = (task: Task, service: Service): boolean =>
  differenceOf(task, service) !== 'container';

type Difference = 'none' | 'placement' | 'container';

/**
 * All tasks with the same `spec_version` have the same spec and ports, so these are compared once for each version.
 * That does not hold for `route_ports`, which follow the service while a task is wanted.
 */
const differences = new WeakMap<Service, Map<number, Difference>>();

function differenceOf(task: Task, service: Service): Difference {
  const version = task.spec_version.index;
  if (version === service.spec_version.index) return 'none';
  // The container does not publish mesh ports or routes. It only needs an attachment to the mesh's network.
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
 * A task without a restart policy stays if its service only asks that exit code 0 be the end, as `restart: "no"` does.
 * It may never exit. If it does, its successor has the policy.
 */
function withPolicyOf({ restart_policy: policy }: TaskSpec, made: TaskSpec): TaskSpec {
  if (made.restart_policy !== null || policy === null) return made;
  return sameMessage(policy, makeRestartPolicy({ condition: 'on_failure' }))
    ? { ...made, restart_policy: policy }
    : made;
}

const isHostPort = (port: PortConfig): boolean => !isMeshPort(port);
