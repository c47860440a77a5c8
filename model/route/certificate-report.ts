/**
 * Reports the state of a route's certificate, whether it comes from a user's secret or is issued for the cluster.
 * Lists, alerts and metrics all show this report.
 */
import type { X509Certificate } from 'node:crypto';
import { parseTime, rfc3339, type Millis } from '../../lib/clock.js';
import type { CertificateReport } from '../../proto/gen/swarm/v1/CertificateReport.js';
import type { Cluster, Issuer, Node, Route, Secret, SiteCertificate } from '../../proto/types.js';
import { nodeName } from '../node/name.js';
import { readSitePem } from './certificate-pem.js';
import { overdueAt, ownOverdueAt } from './certificate-times.js';
import { acmeDirectoryOf, isStaging } from './settings.js';

/** The parts of a manager's store that a report needs. */
export interface CertificateView {
  certificates: { byHost(host: string): SiteCertificate | undefined };
  issuers: { get(id: string): Issuer | undefined; values(): Iterable<Issuer> };
  secrets: { get(id: string): Secret | undefined };
  nodes: { get(id: string): Node | undefined };
  cluster(): Cluster | undefined;
}

/** Returns null for a route without TLS. */
export function certificateReport(route: Route, view: CertificateView, now: Millis): CertificateReport | null {
  if (route.tls === 'none') return null;
  return route.tls === 'secret' ? ofSecret(route, view, now) : ofLeader(route, view, now);
}

/** Returns the ACME directory URL of the issuer that should sign for a route, or "" for the cluster's internal CA. */
export const directoryFor = ({ tls }: Pick<Route, 'tls'>, cluster: Cluster | undefined): string =>
  tls === 'acme' ? acmeDirectoryOf(cluster) : '';

export const issuerAt = (directory: string, { issuers }: Pick<CertificateView, 'issuers'>): Issuer | undefined =>
  [...issuers.values()].find((issuer) => issuer.directory === directory);

export const issuerName = (directory: string): string =>
  directory === '' ? 'this cluster' : URL.canParse(directory) ? new URL(directory).host : directory;

const NONE: CertificateReport = { state: 'pending', issuer: '', not_after: '', problem: '', next_attempt: '' };

const KEPT = 'it is not renewed while --acme-directory names a staging area';

const stateAt = (now: Millis, overdue: Millis, end: Millis): CertificateReport['state'] =>
  now >= end ? 'expired' : now >= overdue ? 'overdue' : 'valid';

function ofSecret({ secret_id: id, secret_name: name }: Route, view: CertificateView, now: Millis): CertificateReport {
  const secret = view.secrets.get(id);
  if (!secret) return { ...NONE, problem: `the secret ${name} does not exist` };
  const site = readSitePem(secret.spec.data);
  if ('fault' in site) return { ...NONE, problem: `the secret ${name} cannot be used: ${site.why}` };
  const state = stateAt(now, ownOverdueAt(site), site.notAfter);
  const problem = state === 'valid' ? '' : `nothing renews the secret ${name}: deploy a new certificate`;
  return { ...NONE, state, issuer: signerName(site.leaf), not_after: rfc3339(site.notAfter), problem };
}

function signerName(certificate: X509Certificate): string {
  // Node.js returns undefined for an empty issuer name.
  const issuer = (certificate.issuer as string | undefined) ?? '';
  const [, name = ''] = /^O=(.*)$/m.exec(issuer) ?? /^CN=(.*)$/m.exec(issuer) ?? [];
  return name.replace(/\\(.)/g, '$1');
}

function ofLeader(route: Route, view: CertificateView, now: Millis): CertificateReport {
  const record = view.certificates.byHost(route.host);
  const issued = record?.issued;
  const directory = directoryFor(route, view.cluster());
  const issuer = issuerAt(directory, view);
  const isOfOther = issued?.issuer_id !== issuer?.id;
  const isDue = !issued || isOfOther || now >= parseTime(issued.renew_at);
  const setback = (isDue ? issuer?.setback : null) ?? record?.setback;
  const isKept = !!issued && isOfOther && isStaging(directory);
  const problems = [isKept && KEPT, record?.obstacle, ...lostAddresses(record, view), setback?.problem];
  const report = {
    ...NONE,
    issuer:
      issued?.issuer_id === ''
        ? 'a former secret'
        : issuerName((issued && view.issuers.get(issued.issuer_id))?.directory ?? directory),
    problem: problems.filter(Boolean).join('; '),
    next_attempt: setback?.retry_at ?? (isDue ? '' : issued.renew_at),
  };
  if (!issued) return report;
  const { not_after } = issued;
  const isStuck = isOfOther && (!!setback || record.obstacle !== '');
  return { ...report, state: stateAt(now, isStuck ? now : overdueAt(issued), parseTime(not_after)), not_after };
}

function lostAddresses(record: SiteCertificate | undefined, { nodes }: CertificateView): string[] {
  return (record?.node_addresses ?? []).flatMap(({ address, node_id: id }) => {
    const node = nodes.get(id);
    return node?.status.state === 'down' ? [`${address} belongs to node ${nodeName(node)}, which is down`] : [];
  });
}
