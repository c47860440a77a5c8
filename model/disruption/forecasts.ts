/** Asks the managers which services an action will take down. */
import type { Nanos } from '../../lib/clock.js';
import { SwarmError } from '../../lib/errors.js';
import type { ServiceDowntime } from '../../proto/gen/swarm/v1/ServiceDowntime.js';
import { isSameMessage } from '../../proto/objects.js';
import type { Node, ServiceSpec } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import { isJob } from '../service/mode.js';
import { findStoppingBackup } from './backups.js';

/** Returns no downtimes if the preview is refused: whether the action is allowed is decided when it is submitted. */
export async function awaitDowntimes(preview: Promise<{ downtimes: ServiceDowntime[] }>): Promise<ServiceDowntime[]> {
  try {
    return (await preview).downtimes;
  } catch (error) {
    if (error instanceof SwarmError && !error.retryable) return [];
    throw error;
  }
}

/** `drainTime`: the time until the drain's deadline, if it has one. */
export const forecastDrain = (
  { cluster, call }: ClusterAccess<'previewDrain'>,
  { id }: Pick<Node, 'id'>,
  drainTime?: Nanos,
): Promise<ServiceDowntime[]> =>
  awaitDowntimes(cluster.previewDrain({ ref: id, ...(drainTime !== undefined && { drain_time: drainTime }) }, call));

export interface ProposedServiceChange {
  spec: ServiceSpec;
  /** Null for a new service. */
  before: ServiceSpec | null;
  isRollback?: boolean;
  skipsBackup?: boolean | undefined;
}

export async function forecastServiceChange(
  { cluster, call }: ClusterAccess<'preview'>,
  change: ProposedServiceChange,
): Promise<ServiceDowntime[]> {
  if (!mayCauseDowntime(change)) return [];
  const request = { specs: [change.spec], remove_services: [], networks: [], is_rollback: change.isRollback ?? false };
  return awaitDowntimes(cluster.preview({ ...request, ...(change.skipsBackup && { skip_backup: true }) }, call));
}

/** With more replicas than this, and a smaller batch size, some replicas always keep serving. */
const MANY_REPLICAS = 100;

/**
 * Returns false if the change cannot cause downtime, so that the request for a preview can be skipped. A preview
 * schedules every task of the service, which is slow for large services. A batch size of 0 updates all tasks at once.
 * `findStoppingBackup` finds a volume whose backups stop the service's tasks, which counts as downtime too.
 */
function mayCauseDowntime({ spec, before, isRollback }: ProposedServiceChange): boolean {
  if (isJob(spec)) return false;
  if (findStoppingBackup(spec)) return true;
  if (!before || isSameMessage({ ...before, mode: spec.mode }, spec)) return false;
  const batch = (isRollback ? spec.rollback_config : spec.update_config)?.parallelism ?? 1;
  const replicas = Math.min(...[spec, before].map(({ mode }) => mode.replicated?.replicas ?? 0));
  return replicas <= MANY_REPLICAS || batch === 0 || batch >= MANY_REPLICAS;
}
