/** Mistakes for the world `disruptions` to find. */
import type { ClusterMutation } from './cluster-mutation.js';

const UNANNOUNCED = ['no unannounced outage'];

const mistakes: readonly ClusterMutation[] = [
  {
    title: 'forecasts no downtime for a reboot',
    file: 'model/disruption/disruption.ts',
    find: 'affectedTasks === 0',
    replace: "affectedTasks === 0 || action === 'node_stop'",
    rules: UNANNOUNCED,
    seed: 9,
  },
  {
    title: 'stops the only task of a drained node first, against the forecast',
    file: 'manager/services/orchestrator/relocate.ts',
    find: 'takeoverTime <= plan.now',
    replace: 'true',
    rules: UNANNOUNCED,
    seed: 12,
  },
  {
    title: 'stops a member while another is down',
    file: 'manager/rules/disruption/budget.ts',
    find: 'findUnavailableMember(view, serving, now, stopping)',
    replace: 'undefined',
    rules: ['one member at a time'],
    seed: 11,
  },
];

export const disruptionMutations = mistakes.map((mistake): ClusterMutation => ({ ...mistake, world: 'disruptions' }));
