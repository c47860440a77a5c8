import { hasCode } from '../../lib/errors.js';
import type { ClusterAccess } from '../../model/cluster-access.js';
import { sameMessage } from '../../proto/objects.js';
import type { Service, ServiceSpec } from '../../proto/types.js';
import { encodeConsent, type DataConsent } from './consent.js';

/**
 * An update in progress writes its status to the service from time to time, which causes version conflicts. A few
 * attempts are enough to win that race.
 */
const TRIES_MAX = 5;

/**
 * Updates a service with optimistic concurrency. Retries on a conflict if only the status has changed since `original`
 * was read, or settings that the managers change themselves. Throws OUT_OF_DATE if another user has changed the
 * specification, and OUTCOME_UNKNOWN if no response came.
 */
export async function changeService(
  { cluster, call }: ClusterAccess<'getService' | 'updateService'>,
  read: Service,
  spec: ServiceSpec,
  consent: DataConsent = {},
): Promise<Service> {
  let present = read;
  for (let tries = 1; ; tries++) {
    try {
      const change = { ref: read.id, version: present.version.index, spec: followed(spec, read.spec, present.spec) };
      return await cluster.updateService(
        { ...change, ...encodeConsent(consent), rollback: false, registry_auth_from: 'spec', note_reapplied: false },
        call,
      );
    } catch (error) {
      if (!isOutOfDate(error) || tries >= TRIES_MAX) throw error;
      present = await cluster.getService({ ref: read.id }, call);
      if (!sameMessage(present.spec, followed(read.spec, read.spec, present.spec))) throw error;
    }
  }
}

/**
 * Returns `spec` with the changes that the managers made between `original` and `current`: each scheduled run
 * increments `force_update`, and autoscaling sets the number of replicas.
 */
function followed(spec: ServiceSpec, read: ServiceSpec, present: ServiceSpec): ServiceSpec {
  const runs = read.schedule === '' ? 0 : present.task_template.force_update - read.task_template.force_update;
  const isScaled = read.autoscale !== null && sameMessage(spec.mode, read.mode);
  return {
    ...spec,
    mode: isScaled ? present.mode : spec.mode,
    task_template: { ...spec.task_template, force_update: spec.task_template.force_update + runs },
  };
}

/** Whether the error is a version conflict, or an OUTCOME_UNKNOWN that a version conflict has caused. */
const isOutOfDate = (error: unknown): boolean =>
  hasCode(error, 'OUT_OF_DATE') || (error instanceof Error && hasCode(error.cause, 'OUT_OF_DATE'));
