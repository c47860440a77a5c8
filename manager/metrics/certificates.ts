/** The metrics about the TLS certificates of the host names that the HTTP proxy serves. */
import { parseTime, type Millis } from '../../lib/clock.js';
import { defineGauge, type ScrapedMetric } from '../../lib/metrics.js';
import { buildCertificateReport } from '../../model/route/certificate-report.js';
import { getServedRoutes } from '../../model/route/hosts.js';
import type { CertificateReport } from '../../proto/gen/swarm/v1/CertificateReport.js';
import type { StoreView } from '../store/types.js';

interface CertificateMetricsInput {
  view: StoreView;
  now: Millis;
}

const createHostGauge = (name: string, help: string, getValue: (report: CertificateReport) => number | boolean) =>
  defineGauge(name, ['host', 'tls'], help, ({ view, now }: CertificateMetricsInput) => {
    const routes = [...view.services.values()].flatMap(getServedRoutes);
    return [...new Map(routes.map((route) => [route.host, route])).values()].map((route) => {
      const report = buildCertificateReport(route, view, now);
      return [{ host: route.host, tls: route.tls }, report ? getValue(report) : undefined];
    });
  });

export const CERTIFICATE_METRICS: ScrapedMetric<CertificateMetricsInput>[] = [
  createHostGauge(
    'swarm_site_certificate_expiry_timestamp_seconds',
    'When the certificate of a routed host expires; 0 if it has none yet',
    ({ not_after: time }) => (time === '' ? 0 : Math.floor(parseTime(time) / 1000)),
  ),
  createHostGauge(
    'swarm_site_certificate_overdue',
    'Whether the certificate of a routed host should have been renewed by now',
    ({ state }) => state === 'overdue' || state === 'expired',
  ),
];
