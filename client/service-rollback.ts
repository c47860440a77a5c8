/**
 * Rolls one service back to an earlier specification: the previous one, or that of a numbered revision in the service's
 * history.
 */
import { swarmError } from '../lib/errors.js';
import type { ClusterAccess } from '../model/cluster-access.js';
import { listKeptPolicyWarnings } from '../model/revision/kept-policies.js';
import { isSameVersion, buildRollbackSpec } from '../model/revision/version.js';
import { differsOnlyInPolicies } from '../model/volume/policy.js';
import type { Service, ServiceRevision, ServiceSpec } from '../proto/types.js';
import { encodeConsent, type ConsentOptions } from '../model/questions/consent.js';
import { encodeSkipBackup, type SkipBackupOption } from './skip-backup.js';
import type { Warning } from '../model/warnings/warning.js';

export interface ServiceRollback {
  service: Service;
  /** The number of the target revision. Undefined: the rollback undoes the last change. */
  number: number | undefined;
  /** The specification that the service would get. */
  target: ServiceSpec;
  /** Whether there is nothing to do: the service has the version of that revision, or the rollback is a repetition. */
  isNeedless: boolean;
  /** Warnings about the volume and backup policies, which a rollback does not restore. */
  warnings: Warning[];
}

/**
 * Whether the service's last change was a rollback. Docker's clients get Docker's swap then, which brings the given-up
 * version back. A job has no update status, so its revisions tell.
 */
function isRolledBack(service: Service, history: readonly ServiceRevision[]): boolean {
  const { spec, previous_spec: previous, update_status: status } = service;
  const isScaledSince = previous !== null && isSameVersion(previous, spec);
  return status?.state.startsWith('rollback_') || (history.at(-1)?.cause === 'rolled_back' && !isScaledSince);
}

/**
 * Works out which specification the rollback would restore. Changes nothing. Throws NO_PREVIOUS_SPEC and
 * SERVICE_REVISION_UNKNOWN.
 */
export function planServiceRollback(
  service: Service,
  history: readonly ServiceRevision[],
  revisionNumber: number | undefined,
): ServiceRollback {
  const { spec, previous_spec: previous } = service;
  if (revisionNumber === undefined) {
    if (isRolledBack(service, history))
      return { service, number: undefined, target: spec, isNeedless: true, warnings: [] };
    if (!previous) throw swarmError('NO_PREVIOUS_SPEC', { name: spec.name });
    // A rollback never restores the policies for a service's volumes and backups. If the last change affected only
    // these policies, the user probably expects it to be undone, so warn. Only the revisions reveal such a change,
    // since the managers also write the new policies into `previous_spec`.
    const [before, last] = history.slice(-2).map((revision) => revision.spec);
    const warnings =
      before && last && differsOnlyInPolicies(before, last) ? listKeptPolicyWarnings([before], [previous]) : [];
    return { service, number: revisionNumber, target: previous, isNeedless: false, warnings };
  }
  const revision = history.find((candidate) => candidate.number === revisionNumber);
  if (!revision) throw swarmError('SERVICE_REVISION_UNKNOWN', { name: spec.name, number: revisionNumber });
  const target = buildRollbackSpec(revision.spec, spec);
  const warnings = listKeptPolicyWarnings([revision.spec], [spec]);
  return { service, number: revisionNumber, target, isNeedless: isSameVersion(target, spec), warnings };
}

export function rollBackService(
  { cluster, call }: ClusterAccess<'updateService'>,
  { service, number, target }: ServiceRollback,
  consent: ConsentOptions & SkipBackupOption = {},
): Promise<Service> {
  // The managers ignore `spec` in a rollback. It is only set so that the client knows which result to look for if the
  // response is lost. `note_reapplied` would record an update that changes nothing, which only Docker API clients need.
  const request = {
    ref: service.id,
    version: service.version.index,
    spec: target,
    rollback: true,
    ...encodeConsent(consent),
    ...encodeSkipBackup(consent),
  };
  return cluster.updateService(
    { ...request, ...(number && { to_revision: number }), registry_auth_from: 'spec', note_reapplied: false },
    call,
  );
}
