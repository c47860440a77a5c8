/**
 * The metrics that each manager exports from its local store. So they also work without a quorum, when they are needed
 * most. The names that begin with `swarm_manager_` are those of Docker Swarm, which existing dashboards use.
 */
import { mapLazily } from '../../lib/listing.js';
import { gauge, only, type Reading, type Series } from '../../lib/metrics.js';
import { modeOf } from '../../model/service/mode.js';
import { TASK_STATE_ORDER } from '../../model/task/state.js';
import { _swarm_v1_NodeStatus_State as NODE_STATES } from '../../proto/gen/swarm/v1/NodeStatus.js';
import { taskCounts, type TaskCounts } from '../../model/service/task-counts.js';
import { isJob } from '../../model/service/job-runs.js';
import type { StoreView } from '../store/types.js';
import { NODE, nodeLabels, SERVICE, serviceLabels } from './labels.js';

export const STATE_METRICS: Reading<StoreView>[] = [
  ...(['configs', 'networks', 'secrets', 'services'] as const).map((kind) =>
    gauge(`swarm_manager_${kind}_total`, [], `The number of ${kind} in the cluster`, (view: StoreView) =>
      only(view[kind].size),
    ),
  ),
  gauge('swarm_manager_nodes', ['state'], 'The number of nodes in each state', ({ nodes }) =>
    byState(Object.keys(NODE_STATES), nodes.values()),
  ),
  gauge(
    'swarm_manager_tasks_total',
    ['state'],
    'The number of tasks in each state, with those that have ended and are still kept',
    ({ tasks }) => byState(Object.keys(TASK_STATE_ORDER), tasks.values()),
  ),
  gauge('swarm_node_ready', NODE, 'Whether a node is ready', ({ nodes }) =>
    [...nodes.values()].map((node) => [nodeLabels(node), node.status.state === 'ready']),
  ),
  gauge('swarm_node_drained', NODE, 'Whether its availability is `drain`', ({ nodes }) =>
    [...nodes.values()].map((node) => [nodeLabels(node), node.spec.availability === 'drain']),
  ),
  gauge('swarm_node_reachable', NODE, 'For managers: whether the leader reaches it', ({ nodes }) =>
    [...nodes.values()].flatMap((node) =>
      node.manager_status ? [[nodeLabels(node), node.manager_status.reachability === 'reachable']] : [],
    ),
  ),
  gauge('swarm_node_cpu_capacity_cores', NODE, 'The number of its processors', ({ nodes }) =>
    [...nodes.values()].map((node) => {
      const nanos = node.description?.resources.nano_cpus;
      return [nodeLabels(node), nanos ? nanos / 1e9 : undefined];
    }),
  ),
  gauge('swarm_service_info', [...SERVICE, 'mode'], 'Always 1. Tells the stack and the mode of a service', (view) =>
    [...view.services.values()].map((service) => [{ ...serviceLabels(service), mode: modeOf(service.spec) }, 1]),
  ),
  gauge(
    'swarm_service_tasks_desired',
    ['service'],
    'The number of tasks that a service should have; jobs are left out',
    (view) => byService(view, 'desired_tasks'),
  ),
  gauge('swarm_service_tasks_running', ['service'], 'The number of its tasks that run', (view) =>
    byService(view, 'running_tasks'),
  ),
  gauge('swarm_service_update_paused', SERVICE, 'Whether its update or rollback is paused', ({ services }) =>
    [...services.values()].map((service) => {
      const state = service.update_status?.state;
      return [serviceLabels(service), state === 'paused' || state === 'rollback_paused'];
    }),
  ),
];

/** Returns a series for each state, also for empty ones: a series that disappears cannot be compared. */
function byState(states: readonly string[], all: Iterable<{ status: { state: string } }>): Series<'state'>[] {
  const counts = new Map(states.map((state) => [state, 0]));
  for (const { status } of all) counts.set(status.state, (counts.get(status.state) ?? 0) + 1);
  return [...counts].sort().map(([state, value]) => [{ state }, value]);
}

const byService = (view: StoreView, count: keyof TaskCounts): Iterable<Series<'service'>> =>
  mapLazily(
    [...view.services.values()].filter((service) => !isJob(service)),
    (service) => [{ service: service.spec.name }, taskCounts(view, service)[count]],
  );
