/**
 * Reports the state of the TLS certificate of an HTTP route, for lists, alerts and metrics. The certificate either
 * comes from a user's secret, or the leader obtains it from an issuer: an ACME account or the cluster's internal CA. A
 * valid certificate is `overdue` if it should have been renewed by now.
 */
import type { X509Certificate } from 'node:crypto';
import { parseTime, formatRfc3339, type Millis } from '../../lib/clock.js';
import type { CertificateReport } from '../../proto/gen/swarm/v1/CertificateReport.js';
import type { Cluster, Issuer, Node, Route, Secret, SiteCertificate } from '../../proto/types.js';
import { getNodeName } from '../node/name.js';
import { readSitePem } from './certificate-pem.js';
import { computeOverdueTime, computeUserCertificateOverdueTime } from './certificate-times.js';
import { getAcmeDirectory, isStagingDirectory } from './settings.js';

/** The parts of a manager's store that a report needs. */
export interface CertificateView {
  certificates: { byHost(host: string): SiteCertificate | undefined };
  issuers: { get(id: string): Issuer | undefined; values(): Iterable<Issuer> };
  secrets: { get(id: string): Secret | undefined };
  nodes: { get(id: string): Node | undefined };
  cluster(): Cluster | undefined;
}

/** Returns null for a route without TLS. */
export function buildCertificateReport(route: Route, view: CertificateView, now: Millis): CertificateReport | null {
  if (route.tls === 'none') return null;
  return route.tls === 'secret'
    ? reportSecretCertificate(route, view, now)
    : reportManagedCertificate(route, view, now);
}

/** Returns the ACME directory URL of the issuer that should sign for a route, or "" for the cluster's internal CA. */
export const getIssuerDirectory = ({ tls }: Pick<Route, 'tls'>, cluster: Cluster | undefined): string =>
  tls === 'acme' ? getAcmeDirectory(cluster) : '';

export const findIssuer = (directory: string, { issuers }: Pick<CertificateView, 'issuers'>): Issuer | undefined =>
  [...issuers.values()].find((issuer) => issuer.directory === directory);

export const formatIssuerName = (directory: string): string =>
  directory === '' ? 'this cluster' : URL.canParse(directory) ? new URL(directory).host : directory;

const EMPTY_REPORT: CertificateReport = { state: 'pending', issuer: '', not_after: '', problem: '', next_attempt: '' };

const STAGING_PROBLEM = 'it is not renewed while --acme-directory names a staging area';

const computeCertificateState = (now: Millis, overdueFrom: Millis, expiresAt: Millis): CertificateReport['state'] =>
  now >= expiresAt ? 'expired' : now >= overdueFrom ? 'overdue' : 'valid';

function reportSecretCertificate(
  { secret_id: id, secret_name: name }: Route,
  view: CertificateView,
  now: Millis,
): CertificateReport {
  const secret = view.secrets.get(id);
  if (!secret) return { ...EMPTY_REPORT, problem: `the secret ${name} does not exist` };
  const sitePem = readSitePem(secret.spec.data);
  if ('fault' in sitePem) return { ...EMPTY_REPORT, problem: `the secret ${name} cannot be used: ${sitePem.reason}` };
  const state = computeCertificateState(now, computeUserCertificateOverdueTime(sitePem), sitePem.notAfter);
  const problem = state === 'valid' ? '' : `nothing renews the secret ${name}: deploy a new certificate`;
  return {
    ...EMPTY_REPORT,
    state,
    issuer: getSignerName(sitePem.leaf),
    not_after: formatRfc3339(sitePem.notAfter),
    problem,
  };
}

function getSignerName(certificate: X509Certificate): string {
  // Node.js returns undefined for an empty issuer name.
  const issuer = (certificate.issuer as string | undefined) ?? '';
  const [, name = ''] = /^O=(.*)$/m.exec(issuer) ?? /^CN=(.*)$/m.exec(issuer) ?? [];
  return name.replace(/\\(.)/g, '$1');
}

/**
 * Reports a certificate that the leader obtains and renews. A stored `setback` records failed attempts, for one host or
 * for a whole issuer. `obstacle` is what the leader's check before an order has found wrong with DNS or the proxies. An
 * `issuer_id` of "" marks a certificate that came from a user's secret earlier. A certificate is never replaced by one
 * from an ACME staging directory, which browsers do not trust.
 */
function reportManagedCertificate(route: Route, view: CertificateView, now: Millis): CertificateReport {
  const storedCertificate = view.certificates.byHost(route.host);
  const issued = storedCertificate?.issued;
  const directory = getIssuerDirectory(route, view.cluster());
  const issuer = findIssuer(directory, view);
  const hasOtherIssuer = issued?.issuer_id !== issuer?.id;
  const isDue = !issued || hasOtherIssuer || now >= parseTime(issued.renew_at);
  const lastFailure = (isDue ? issuer?.setback : null) ?? storedCertificate?.setback;
  const isKeptDespiteStaging = !!issued && hasOtherIssuer && isStagingDirectory(directory);
  const problems = [
    isKeptDespiteStaging && STAGING_PROBLEM,
    storedCertificate?.obstacle,
    ...describeLostAddresses(storedCertificate, view),
    lastFailure?.problem,
  ];
  const report = {
    ...EMPTY_REPORT,
    issuer:
      issued?.issuer_id === ''
        ? 'a former secret'
        : formatIssuerName((issued && view.issuers.get(issued.issuer_id))?.directory ?? directory),
    problem: problems.filter(Boolean).join('; '),
    next_attempt: lastFailure?.retry_at ?? (isDue ? '' : issued.renew_at),
  };
  if (!issued) return report;
  const { not_after } = issued;
  const isStuck = hasOtherIssuer && (!!lastFailure || storedCertificate.obstacle !== '');
  return {
    ...report,
    state: computeCertificateState(now, isStuck ? now : computeOverdueTime(issued), parseTime(not_after)),
    not_after,
  };
}

/** Names the host's DNS addresses that belong to nodes that are down. */
function describeLostAddresses(storedCertificate: SiteCertificate | undefined, { nodes }: CertificateView): string[] {
  return (storedCertificate?.node_addresses ?? []).flatMap(({ address, node_id: id }) => {
    const node = nodes.get(id);
    return node?.status.state === 'down' ? [`${address} belongs to node ${getNodeName(node)}, which is down`] : [];
  });
}
