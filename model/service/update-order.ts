/** The update order of a service whose user has chosen none. Pure. */
import type { ServiceSpec } from '../../proto/types.js';
import { leadsToTasks } from '../route/ports.js';
import { withAllRoutes } from '../route/service-routes.js';

export const ROLLOUTS = ['update_config', 'rollback_config'] as const;
export type Rollout = (typeof ROLLOUTS)[number];

export const suitsStartFirst = (spec: ServiceSpec): boolean =>
  withAllRoutes(spec).routes.some(leadsToTasks) && canOverlap(spec);

/** Whether two tasks of the service would share nothing that only one can have. */
export function canOverlap({ endpoint_spec: endpoint, task_template: task }: ServiceSpec): boolean {
  const { mounts, devices } = task.container_spec;
  return (
    task.network_owner === '' &&
    devices.length === 0 &&
    mounts.every(({ type, read_only }) => type === 'tmpfs' || read_only) &&
    !endpoint?.ports.some(({ publish_mode }) => publish_mode === 'host')
  );
}

/**
 * Returns the settings that get start-first by default. `chosen`: those whose order the user has written. Whoever keeps
 * two versions apart in updates wants that in rollbacks too.
 */
export function startingFirst(spec: ServiceSpec, chosen: readonly Rollout[]): Rollout[] {
  if (!suitsStartFirst(spec) || (chosen.includes('update_config') && spec.update_config?.order !== 'start_first'))
    return [];
  return ROLLOUTS.filter((which) => !chosen.includes(which));
}
