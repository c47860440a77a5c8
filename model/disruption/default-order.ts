/** Chooses the update order (start-first or stop-first) of a service whose user has not set one. */
import { makeUpdateConfig } from '../../proto/blank.js';
import type { ServiceSpec, UpdateConfig } from '../../proto/types.js';
import { findMigratingProgram, hasStatefulImage } from '../directories/programs.js';
import { recognizeContainerServer } from '../directories/servers.js';
import { hasState } from '../directories/state.js';
import { mayBeReproducible } from '../project/mounts.js';
import { leadsToTasks } from '../route/ports.js';
import { withAllRoutes } from '../route/service-routes.js';
import { hasHealthOrReadyCheck } from '../service/monitor.js';
import { findExclusiveResource, mayExcludeSuccessor } from './order.js';

export const ROLLOUT_FIELDS = ['update_config', 'rollback_config'] as const;
export type RolloutField = (typeof ROLLOUT_FIELDS)[number];

/**
 * Whether the service is stateless, and has clients that wait for its responses. `isCalled`: another service of the
 * same stack calls it.
 */
export function shouldDefaultToStartFirst(spec: ServiceSpec, isCalled = false): boolean {
  if (!canOverlap(spec) || isStatefulServer(spec)) return false;
  if (withAllRoutes(spec).routes.some(leadsToTasks)) return true;
  const isPublished = (spec.endpoint_spec?.ports.length ?? 0) > 0;
  // Without a health or readiness check, the new task would get connections before it listens.
  return (isPublished || isCalled) && hasHealthOrReadyCheck(spec.task_template) && !isSingleton(spec);
}

/** Whether two tasks of the service can run on one host at once, because they need no exclusive resource. */
export function canOverlap(spec: ServiceSpec): boolean {
  const { container_spec: container } = spec.task_template;
  const { mounts, devices, project_mounts } = container;
  // Whether a volume holds no state, so that two tasks may share it. That is so if it only has a single file that a
  // deploy has uploaded (`project_mounts`), and no task has written to that file. A write would show as an entry for
  // the volume in `spec.volumes`. Uploaded folders always count as state, because they often get their data later.
  const isUnwritten = (source: string): boolean =>
    !spec.volumes.some((policy) => policy.source === source) &&
    project_mounts.some((mount) => mount.volume === source && mount.file !== '' && mayBeReproducible(mount));
  const isStateful = mounts.some(
    (mount) => hasState('default_order', mount) && mayExcludeSuccessor(container, mount) && !isUnwritten(mount.source),
  );
  return devices.length === 0 && !isStateful && !findExclusiveResource(spec, { allowsOverlap: isUnwritten });
}

/**
 * Whether the service must run as a single instance although it has no exclusive files: two tasks at once would each
 * get only a part of the clients or the work.
 */
function isSingleton({ mode, task_template: { container_spec: container } }: ServiceSpec): boolean {
  const { hostname, mounts } = container;
  return (
    !mode.replicated ||
    recognizeContainerServer(container) !== undefined ||
    hostname !== '' ||
    mounts.some(({ source }) => source.endsWith('/docker.sock')) ||
    hasStatefulImage(container)
  );
}

/** The next task of such a server may convert what the old one still uses, so not even a route makes them overlap. */
function isStatefulServer({ task_template: { container_spec: container } }: ServiceSpec): boolean {
  const server = recognizeContainerServer(container);
  return (server !== undefined && !server.isGuess) || findMigratingProgram(container) !== undefined;
}

/**
 * Returns the update and rollback settings that the defaults change. `explicit`: the fields in which the user has set
 * the order. A user who keeps two versions from overlapping in updates wants the same in rollbacks.
 */
export function computeDefaultOrders(
  spec: ServiceSpec,
  explicit: readonly RolloutField[],
  isCalled = false,
): Partial<Pick<ServiceSpec, RolloutField>> {
  const { update_config: update } = spec;
  const isUpdateOrderExplicit = explicit.includes('update_config');
  if (shouldDefaultToStartFirst(spec, isCalled) && (!isUpdateOrderExplicit || update?.order === 'start_first')) {
    const unsetFields = ROLLOUT_FIELDS.filter((field) => !explicit.includes(field));
    return Object.fromEntries(
      unsetFields.map((field) => [
        field,
        makeUpdateConfig({ parallelism: 1, ...spec[field], order: 'start_first', order_unset: false }),
      ]),
    );
  }
  // `order_unset` records that the user chose no order. It only matters when tasks are moved to other nodes, as in a
  // drain, which happens only to replicated services.
  return update && !isUpdateOrderExplicit && spec.mode.replicated
    ? { update_config: { ...update, order_unset: true } }
    : {};
}

/** Whether update settings in which the user has written no `parallelism` record that, as `parallelism_unset`. */
export const recordsUnsetParallelism = (config: Partial<Pick<UpdateConfig, 'order'>> | null | undefined): boolean =>
  config?.order === 'start_first';
