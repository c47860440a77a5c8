/** The health rules for the TLS certificates of a service's routes. */
import { parseTime, type Millis } from '../../lib/clock.js';
import { formatSpan } from '../../lib/format.js';
import { someOf } from '../../lib/some-of.js';
import type { CertificateReport } from '../../proto/gen/swarm/v1/CertificateReport.js';
import { certificateReport } from '../route/certificate-report.js';
import { servedRoutes } from '../route/hosts.js';
import type { Facts, Finding } from './problem.js';
import type { ServiceState } from './slots.js';

/** The time for the proxies to start, and for the first certificate order to complete. */
const FIRST_ORDER: Millis = 2 * 60_000;

type Bad = Exclude<CertificateReport['state'], 'valid'>;

const WORDS: Record<Bad, (hosts: string, left: Millis) => [title: string, more: string]> = {
  expired: (hosts) => [`the certificate of ${hosts} has expired`, 'Browsers refuse the site'],
  overdue: (hosts, left) => [`the certificate of ${hosts} is overdue`, `It expires in ${formatSpan(left)}`],
  pending: (hosts) => [`there is no certificate for ${hosts}`, 'Visitors cannot use HTTPS'],
};

/**
 * Creates the rule for one state. The cause goes only into `detail`, which is not sent in alerts, because it may quote
 * the response of any server.
 */
export const siteCertificateRule =
  (state: Bad) =>
  ({ service }: ServiceState, { view, now }: Facts): Finding | undefined => {
    const found = servedRoutes(service).flatMap((route) => {
      const report = certificateReport(route, view, now);
      if (report?.state !== state) return [];
      const asked = parseTime(view.certificates.byHost(route.host)?.created_at ?? service.updated_at);
      if (state === 'pending' && now < asked + FIRST_ORDER) return [];
      const end = parseTime(report.not_after);
      return [{ ...report, host: route.host, end, since: { pending: asked, overdue: now, expired: end }[state] }];
    });
    const [first] = found.sort((a, b) => a.not_after.localeCompare(b.not_after));
    if (!first) return undefined;
    const [title, more] = WORDS[state](someOf([...new Set(found.map(({ host }) => host))], 3), first.end - now);
    const advice = 'Use "swarm route ls" to see why';
    return { title, text: `${title}. ${more}`, detail: first.problem, since: first.since, advice };
  };
