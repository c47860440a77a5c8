/**
 * The Prometheus metrics that each manager exports from its local copy of the cluster store. So they also work without
 * a quorum, when they are needed most. The names that begin with `swarm_manager_` are those of Docker Swarm, which
 * existing dashboards use.
 */
import { mapLazily } from '../../lib/listing.js';
import { defineGauge, withoutLabels, type ScrapedMetric, type MetricSeries } from '../../lib/metrics.js';
import { getServiceMode } from '../../model/service/mode.js';
import { TASK_STATE_ORDER } from '../../model/task/state.js';
import { _swarm_v1_NodeStatus_State as NODE_STATES } from '../../proto/gen/swarm/v1/NodeStatus.js';
import { countServiceTasks, type TaskCounts } from '../../model/service/task-counts.js';
import { isJobService } from '../../model/service/job-runs.js';
import type { StoreView } from '../store/types.js';
import { NODE_LABELS, getNodeLabels, SERVICE_LABELS, getServiceLabels } from './labels.js';

export const STATE_METRICS: ScrapedMetric<StoreView>[] = [
  ...(['configs', 'networks', 'secrets', 'services'] as const).map((kind) =>
    defineGauge(`swarm_manager_${kind}_total`, [], `The cluster's ${kind}`, (view: StoreView) =>
      withoutLabels(view[kind].size),
    ),
  ),
  defineGauge('swarm_manager_nodes', ['state'], 'Nodes in each state', ({ nodes }) =>
    countByState(Object.keys(NODE_STATES), nodes.values()),
  ),
  defineGauge(
    'swarm_manager_tasks_total',
    ['state'],
    'Tasks in each state, including ended ones that are still kept',
    ({ tasks }) => countByState(Object.keys(TASK_STATE_ORDER), tasks.values()),
  ),
  defineGauge('swarm_node_ready', NODE_LABELS, 'Whether a node is ready', ({ nodes }) =>
    [...nodes.values()].map((node) => [getNodeLabels(node), node.status.state === 'ready']),
  ),
  defineGauge('swarm_node_drained', NODE_LABELS, 'Whether its availability is `drain`', ({ nodes }) =>
    [...nodes.values()].map((node) => [getNodeLabels(node), node.spec.availability === 'drain']),
  ),
  defineGauge('swarm_node_reachable', NODE_LABELS, 'For managers: whether the leader reaches it', ({ nodes }) =>
    [...nodes.values()].flatMap((node) =>
      node.manager_status ? [[getNodeLabels(node), node.manager_status.reachability === 'reachable']] : [],
    ),
  ),
  defineGauge('swarm_node_cpu_capacity_cores', NODE_LABELS, 'Its processors', ({ nodes }) =>
    [...nodes.values()].map((node) => {
      const nanos = node.description?.resources.nano_cpus;
      return [getNodeLabels(node), nanos ? nanos / 1e9 : undefined];
    }),
  ),
  defineGauge(
    'swarm_service_info',
    [...SERVICE_LABELS, 'mode'],
    'Always 1. Tells the stack and the mode of a service',
    (view) =>
      [...view.services.values()].map((service) => [
        { ...getServiceLabels(service), mode: getServiceMode(service.spec) },
        1,
      ]),
  ),
  defineGauge(
    'swarm_service_tasks_desired',
    ['service'],
    'Tasks that a service should have; jobs are left out',
    (view) => listTaskCountSeries(view, 'desired_tasks'),
  ),
  defineGauge('swarm_service_tasks_running', ['service'], 'Its running tasks', (view) =>
    listTaskCountSeries(view, 'running_tasks'),
  ),
  defineGauge(
    'swarm_service_update_paused',
    SERVICE_LABELS,
    'Whether its update or rollback is paused',
    ({ services }) =>
      [...services.values()].map((service) => {
        const state = service.update_status?.state;
        return [getServiceLabels(service), state === 'paused' || state === 'rollback_paused'];
      }),
  ),
];

/** Returns a series for each state, also for empty ones: a series that disappears cannot be compared. */
function countByState(
  states: readonly string[],
  objects: Iterable<{ status: { state: string } }>,
): MetricSeries<'state'>[] {
  const counts = new Map(states.map((state) => [state, 0]));
  for (const { status } of objects) counts.set(status.state, (counts.get(status.state) ?? 0) + 1);
  return [...counts].sort().map(([state, value]) => [{ state }, value]);
}

const listTaskCountSeries = (view: StoreView, count: keyof TaskCounts): Iterable<MetricSeries<'service'>> =>
  mapLazily(
    [...view.services.values()].filter((service) => !isJobService(service)),
    (service) => [{ service: service.spec.name }, countServiceTasks(view, service)[count]],
  );
