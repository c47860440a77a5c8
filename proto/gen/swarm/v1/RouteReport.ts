// Original file: proto/route.proto

import type { RouteInput as _swarm_v1_RouteInput, Route as _swarm_v1_Route } from '../../swarm/v1/Route.js';
import type { CertificateReportInput as _swarm_v1_CertificateReportInput, CertificateReport as _swarm_v1_CertificateReport } from '../../swarm/v1/CertificateReport.js';

export interface RouteReportInput {
  'route'?: (_swarm_v1_RouteInput | null);
  'service_id'?: (string);
  'service_name'?: (string);
  'stack'?: (string);
  'tasks_serving'?: (number);
  'tasks_wanted'?: (number);
  'certificate'?: (_swarm_v1_CertificateReportInput | null);
  'closed'?: (string);
  'dns_advice'?: (string);
}

export interface RouteReport {
  'route': (_swarm_v1_Route | null);
  'service_id': (string);
  'service_name': (string);
  'stack': (string);
  'tasks_serving': (number);
  'tasks_wanted': (number);
  'certificate': (_swarm_v1_CertificateReport | null);
  'closed': (string);
  'dns_advice': (string);
}
