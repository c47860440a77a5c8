import { hasCode } from '../lib/errors.js';
import type { ClusterAccess } from '../model/cluster-access.js';
import { isSameMessage } from '../proto/objects.js';
import type { Service, ServiceSpec } from '../proto/types.js';
import { encodeConsent, type ConsentOptions } from '../model/questions/consent.js';
import { encodeSkipBackup, type SkipBackupOption } from './skip-backup.js';

/**
 * A rolling update in progress writes its status to the service from time to time, which causes version conflicts. A
 * few attempts are enough to win that race.
 */
const ATTEMPTS_MAX = 5;

/**
 * Updates a service with optimistic concurrency. Retries on a conflict if nothing has changed since `original` was read
 * but the status, or settings that the managers change themselves. Throws OUT_OF_DATE if another user has changed the
 * specification, and OUTCOME_UNKNOWN if no response came.
 */
export async function updateServiceWithRetry(
  { cluster, call }: ClusterAccess<'getService' | 'updateService'>,
  original: Service,
  spec: ServiceSpec,
  consent: ConsentOptions & SkipBackupOption = {},
): Promise<Service> {
  let current = original;
  for (let attempt = 1; ; attempt++) {
    try {
      const change = {
        ref: original.id,
        version: current.version.index,
        spec: withManagerChanges(spec, original.spec, current.spec),
      };
      return await cluster.updateService(
        {
          ...change,
          ...encodeConsent(consent),
          ...encodeSkipBackup(consent),
          rollback: false,
          registry_auth_from: 'spec',
          note_reapplied: false,
        },
        call,
      );
    } catch (error) {
      if (!isOutOfDate(error) || attempt >= ATTEMPTS_MAX) throw error;
      current = await cluster.getService({ ref: original.id }, call);
      if (!isSameMessage(current.spec, withManagerChanges(original.spec, original.spec, current.spec))) throw error;
    }
  }
}

/**
 * Returns `spec` with the changes that the managers made between `original` and `current`: each run of a job with a
 * cron `schedule` increments `force_update`, and autoscaling sets the number of replicas.
 */
function withManagerChanges(spec: ServiceSpec, original: ServiceSpec, current: ServiceSpec): ServiceSpec {
  const scheduledRunsSince =
    original.schedule === '' ? 0 : current.task_template.force_update - original.task_template.force_update;
  const isAutoscaled = original.autoscale !== null && isSameMessage(spec.mode, original.mode);
  return {
    ...spec,
    mode: isAutoscaled ? current.mode : spec.mode,
    task_template: { ...spec.task_template, force_update: spec.task_template.force_update + scheduledRunsSince },
  };
}

/** Whether the error is a version conflict, or an OUTCOME_UNKNOWN that a version conflict has caused. */
const isOutOfDate = (error: unknown): boolean =>
  hasCode(error, 'OUT_OF_DATE') || (error instanceof Error && hasCode(error.cause, 'OUT_OF_DATE'));
