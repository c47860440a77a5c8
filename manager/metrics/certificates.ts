/** The metrics about the certificates of sites. */
import { parseTime, type Millis } from '../../lib/clock.js';
import { gauge, type Reading } from '../../lib/metrics.js';
import { certificateReport } from '../../model/route/certificate-report.js';
import { servedRoutes } from '../../model/route/hosts.js';
import type { CertificateReport } from '../../proto/gen/swarm/v1/CertificateReport.js';
import type { StoreView } from '../store/types.js';

interface Moment {
  view: StoreView;
  now: Millis;
}

const ofHosts = (name: string, help: string, valueOf: (report: CertificateReport) => number | boolean) =>
  gauge(name, ['host', 'tls'], help, ({ view, now }: Moment) => {
    const routes = [...view.services.values()].flatMap(servedRoutes);
    return [...new Map(routes.map((route) => [route.host, route])).values()].map((route) => {
      const report = certificateReport(route, view, now);
      return [{ host: route.host, tls: route.tls }, report ? valueOf(report) : undefined];
    });
  });

export const CERTIFICATE_METRICS: Reading<Moment>[] = [
  ofHosts(
    'swarm_site_certificate_expiry_timestamp_seconds',
    'When the certificate of a routed host expires; 0 if it has none yet',
    ({ not_after: time }) => (time === '' ? 0 : Math.floor(parseTime(time) / 1000)),
  ),
  ofHosts(
    'swarm_site_certificate_overdue',
    'Whether the certificate of a routed host should have been renewed by now',
    ({ state }) => state === 'overdue' || state === 'expired',
  ),
];
