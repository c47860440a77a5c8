/**
 * The health rules for the TLS certificates of a service's HTTP routes. They report a certificate that has expired,
 * whose renewal is overdue, or that has not been issued yet (`pending`).
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { formatSpan } from '../../lib/format.js';
import { formatShortList } from '../../lib/short-list.js';
import type { CertificateReport } from '../../proto/gen/swarm/v1/CertificateReport.js';
import { buildCertificateReport } from '../route/certificate-report.js';
import { getServedRoutes } from '../route/hosts.js';
import type { HealthContext, HealthFinding } from './problem.js';
import type { ServiceHealth } from './slots.js';

/**
 * The time for the proxies to start, and for the certificate authority to issue the first certificate. A missing
 * certificate is not reported before that.
 */
const FIRST_CERTIFICATE_GRACE_MS: Millis = 2 * 60_000;

type BadState = Exclude<CertificateReport['state'], 'valid'>;

const MESSAGES: Record<BadState, (hosts: string, remainingMs: Millis) => [title: string, more: string]> = {
  expired: (hosts) => [`the certificate of ${hosts} has expired`, 'Browsers refuse the site'],
  overdue: (hosts, remainingMs) => [
    `the certificate of ${hosts} is overdue`,
    `It expires in ${formatSpan(remainingMs)}`,
  ],
  pending: (hosts) => [`there is no certificate for ${hosts}`, 'Visitors cannot use HTTPS'],
};

/**
 * Creates the rule that reports the certificates in one of these states. The cause goes only into `detail`, which is
 * not sent in alerts, because it may quote the response of any server.
 */
export const createCertificateRule =
  (state: BadState) =>
  ({ service }: ServiceHealth, { view, now }: HealthContext): HealthFinding | undefined => {
    const reports = getServedRoutes(service).flatMap((route) => {
      const report = buildCertificateReport(route, view, now);
      if (report?.state !== state) return [];
      const requestedAt = parseTime(view.certificates.byHost(route.host)?.created_at ?? service.updated_at);
      if (state === 'pending' && now < requestedAt + FIRST_CERTIFICATE_GRACE_MS) return [];
      const end = parseTime(report.not_after);
      return [{ ...report, host: route.host, end, since: { pending: requestedAt, overdue: now, expired: end }[state] }];
    });
    const [first] = reports.sort((a, b) => a.not_after.localeCompare(b.not_after));
    if (!first) return undefined;
    const [title, effect] = MESSAGES[state](
      formatShortList([...new Set(reports.map(({ host }) => host))], 3),
      first.end - now,
    );
    const advice = 'Use "swarm route ls" to see why';
    return { title, text: `${title}. ${effect}`, detail: first.problem, since: first.since, advice };
  };
