/** The update order of a service whose user has chosen none. Pure. */
import { makeUpdateConfig } from '../../proto/blank.js';
import type { Cluster, ServiceSpec } from '../../proto/types.js';
import { hasDefault } from '../defaults.js';
import { recognizeServer } from '../directories/servers.js';
import { UNSET_ORDER_LEVEL } from '../features/table.js';
import { withoutDigest } from '../image/reference.js';
import { mayBeReproducible } from '../project/mounts.js';
import { leadsToTasks } from '../route/ports.js';
import { withAllRoutes } from '../route/service-routes.js';
import { hasCheck } from '../service/monitor.js';
import { findState } from './order.js';

export const ROLLOUTS = ['update_config', 'rollback_config'] as const;
export type RolloutField = (typeof ROLLOUTS)[number];

export interface DefaultOrderFacts {
  cluster: Pick<Cluster, 'spec'>;
  /** Another service of its stack calls it. */
  isCalled?: boolean;
}

/** Whether the swarm's defaults let the service update start-first: it is stateless, and somebody waits for its answers. */
export function suitsStartFirst(spec: ServiceSpec, { cluster, isCalled = false }: DefaultOrderFacts): boolean {
  if (!canOverlap(spec, cluster)) return false;
  if (withAllRoutes(spec).routes.some(leadsToTasks)) return hasDefault(cluster, 'routed_start_first');
  const isPublished = (spec.endpoint_spec?.ports.length ?? 0) > 0;
  // Without a check, the new task would get connections before it listens.
  return (
    hasDefault(cluster, 'called_start_first') &&
    (isPublished || isCalled) &&
    hasCheck(spec.task_template) &&
    !isSingleton(spec)
  );
}

/** Whether two tasks of the service on one host would share nothing that only one can have. */
export function canOverlap(spec: ServiceSpec, cluster: Pick<Cluster, 'spec'>): boolean {
  const { mounts, devices, project_mounts } = spec.task_template.container_spec;
  // A deploy binds the volume of a file once a task has written to it. Folders often get data only later.
  const isUnwritten = (source: string): boolean =>
    hasDefault(cluster, 'called_start_first') &&
    !spec.volumes.some((policy) => policy.source === source) &&
    project_mounts.some((mount) => mount.volume === source && mount.file !== '' && mayBeReproducible(mount));
  const writesToHost = mounts.some(({ type, read_only }) => type === 'bind' && !read_only);
  return devices.length === 0 && !writesToHost && !findState(spec, { cluster, isUnwritten });
}

/** Brokers, caches and stores, which keep their state in memory or in a volume of their image. */
const STORE_IMAGE =
  /(^|\/)(memcached|rabbitmq|nats|(eclipse-)?mosquitto|emqx|(cp-)?kafka|(cp-)?zookeeper|etcd|consul|vault|minio|meilisearch|typesense|qdrant|neo4j|cassandra|prometheus)(:[^/]*)?$/;

/** Whether two tasks would split their clients or their work, although they share no files. */
function isSingleton({ mode, task_template: { container_spec: container } }: ServiceSpec): boolean {
  const { image, command, args, env, hostname, mounts } = container;
  return (
    !mode.replicated ||
    hostname !== '' ||
    mounts.some(({ source }) => source.endsWith('/docker.sock')) ||
    STORE_IMAGE.test(withoutDigest(image)) ||
    recognizeServer({ image, env, words: [...command, ...args] }) !== undefined
  );
}

/**
 * Returns the update settings that the defaults change. `chosen`: those whose order the user has written. Whoever keeps
 * two versions apart in updates wants that in rollbacks too.
 */
export function completeOrders(
  spec: ServiceSpec,
  chosen: readonly RolloutField[],
  facts: DefaultOrderFacts & { cluster: Pick<Cluster, 'feature_level'> },
): Partial<Pick<ServiceSpec, RolloutField>> {
  const { update_config: update } = spec;
  const isChosen = chosen.includes('update_config');
  if (suitsStartFirst(spec, facts) && (!isChosen || update?.order === 'start_first')) {
    const open = ROLLOUTS.filter((which) => !chosen.includes(which));
    return Object.fromEntries(
      open.map((which) => [
        which,
        makeUpdateConfig({ parallelism: 1, ...spec[which], order: 'start_first', order_unset: false }),
      ]),
    );
  }
  // Only the tasks of replicated services move.
  const canRecord = facts.cluster.feature_level >= UNSET_ORDER_LEVEL && spec.mode.replicated;
  return update && !isChosen && canRecord ? { update_config: { ...update, order_unset: true } } : {};
}
