// Original file: proto/route.proto

import type { RouteReportInput as _swarm_v1_RouteReportInput, RouteReport as _swarm_v1_RouteReport } from '../../swarm/v1/RouteReport.js';
import type { ProxyReportInput as _swarm_v1_ProxyReportInput, ProxyReport as _swarm_v1_ProxyReport } from '../../swarm/v1/ProxyReport.js';
import type { MaintenanceInput as _swarm_v1_MaintenanceInput, Maintenance as _swarm_v1_Maintenance } from '../../swarm/v1/Maintenance.js';
import type { ReservedRouteInput as _swarm_v1_ReservedRouteInput, ReservedRoute as _swarm_v1_ReservedRoute } from '../../swarm/v1/ReservedRoute.js';

export interface ListRoutesResponseInput {
  'routes'?: (_swarm_v1_RouteReportInput)[];
  'proxies'?: (_swarm_v1_ProxyReportInput)[];
  'internal_root'?: (string);
  'maintenance'?: (_swarm_v1_MaintenanceInput)[];
  'reserved'?: (_swarm_v1_ReservedRouteInput)[];
}

export interface ListRoutesResponse {
  'routes': (_swarm_v1_RouteReport)[];
  'proxies': (_swarm_v1_ProxyReport)[];
  'internal_root': (string);
  'maintenance': (_swarm_v1_Maintenance)[];
  'reserved': (_swarm_v1_ReservedRoute)[];
}
