/**
 * Stores the result of one step of the leader's loop that obtains TLS certificates for the routes' host names, and logs
 * what has changed. `record` holds one host name's certificate and its ACME order. An issuer is an ACME account or the
 * cluster's own CA, and a `setback` is the stored record of failed attempts.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Log } from '../../../lib/log.js';
import { findIssuer } from '../../../model/route/certificate-report.js';
import type { Issuer, SiteCertificate } from '../../../proto/types.js';
import type { LoopOptions } from '../../loops/keyed-loop.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { computeShortDigest } from '../outbound/digest.js';

/** An object without an id is new. */
export interface CertificateWrites {
  record?: SiteCertificate;
  issuer?: Issuer;
  removed?: SiteCertificate;
}

/**
 * Writes nothing if an object has changed since the step began. The loop then decides again. Of consecutive failures of
 * an issuer, only the first is logged.
 */
export async function storeCertificateWrites({ store, log }: LoopOptions, writes: CertificateWrites): Promise<void> {
  const old = writes.record && store.view.certificates.get(writes.record.id);
  await store.update((view) => toStoreChanges(view, writes));
  if (writes.record) logChanges(log, writes.record, old);
  const { directory, setback } = writes.issuer ?? {};
  if (setback?.count === 1) log.warn({ directory, reason: setback.problem }, 'cannot use the ACME authority');
}

function toStoreChanges(view: StoreView, { record, issuer, removed }: CertificateWrites): StoreChange[] {
  const changes: StoreChange[] = [];
  if (removed && view.certificates.get(removed.id) === removed)
    changes.push({ action: 'remove', kind: 'certificate', object: removed });
  if (record) {
    const stored = view.certificates.byHost(record.host);
    if (!isBasedOn(record, stored)) return [];
    if (!stored)
      changes.push({ action: 'create', kind: 'certificate', object: { ...record, id: deriveId(record.host) } });
    else if (!isDeepStrictEqual(record, stored))
      changes.push({ action: 'update', kind: 'certificate', object: record });
  }
  if (issuer) {
    const stored = findIssuer(issuer.directory, view);
    if (!isBasedOn(issuer, stored)) return [];
    changes.push({
      action: stored ? 'update' : 'create',
      kind: 'issuer',
      object: { ...issuer, id: issuer.id || deriveId(issuer.directory) },
    });
  }
  return changes;
}

/**
 * Derives a new object's id from its name. A write with an unknown outcome may still be committed after the loop has
 * repeated it. Since both writes have the same id, the cluster store rejects the second one.
 */
const deriveId = (name: string): string => computeShortDigest([name]);

const isBasedOn = <T extends Issuer | SiteCertificate>(changed: T, stored: T | undefined): boolean =>
  stored ? stored.version.index === changed.version.index : changed.id === '';

function logChanges(log: Log, { host, issued, setback }: SiteCertificate, old: SiteCertificate | undefined): void {
  if (issued?.issuer_id && issued.chain !== old?.issued?.chain)
    log.info({ host, not_after: issued.not_after }, 'got the certificate of a site');
  if (setback && setback.at !== old?.setback?.at)
    log.warn({ host, reason: setback.problem, retry_at: setback.retry_at }, 'got no certificate for a site');
}
