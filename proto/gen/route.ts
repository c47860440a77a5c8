import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { AcmeSettingsInput as _swarm_v1_AcmeSettingsInput, AcmeSettings as _swarm_v1_AcmeSettings } from './swarm/v1/AcmeSettings.js';
import type { CertificateOrderInput as _swarm_v1_CertificateOrderInput, CertificateOrder as _swarm_v1_CertificateOrder } from './swarm/v1/CertificateOrder.js';
import type { CertificateReportInput as _swarm_v1_CertificateReportInput, CertificateReport as _swarm_v1_CertificateReport } from './swarm/v1/CertificateReport.js';
import type { CountDisruptionsRequestInput as _swarm_v1_CountDisruptionsRequestInput, CountDisruptionsRequest as _swarm_v1_CountDisruptionsRequest } from './swarm/v1/CountDisruptionsRequest.js';
import type { CountDisruptionsResponseInput as _swarm_v1_CountDisruptionsResponseInput, CountDisruptionsResponse as _swarm_v1_CountDisruptionsResponse } from './swarm/v1/CountDisruptionsResponse.js';
import type { DisruptionInput as _swarm_v1_DisruptionInput, Disruption as _swarm_v1_Disruption } from './swarm/v1/Disruption.js';
import type { DnsProofInput as _swarm_v1_DnsProofInput, DnsProof as _swarm_v1_DnsProof } from './swarm/v1/DnsProof.js';
import type { ExpenseInput as _swarm_v1_ExpenseInput, Expense as _swarm_v1_Expense } from './swarm/v1/Expense.js';
import type { IssuedCertificateInput as _swarm_v1_IssuedCertificateInput, IssuedCertificate as _swarm_v1_IssuedCertificate } from './swarm/v1/IssuedCertificate.js';
import type { IssuerInput as _swarm_v1_IssuerInput, Issuer as _swarm_v1_Issuer } from './swarm/v1/Issuer.js';
import type { ListRoutesRequestInput as _swarm_v1_ListRoutesRequestInput, ListRoutesRequest as _swarm_v1_ListRoutesRequest } from './swarm/v1/ListRoutesRequest.js';
import type { ListRoutesResponseInput as _swarm_v1_ListRoutesResponseInput, ListRoutesResponse as _swarm_v1_ListRoutesResponse } from './swarm/v1/ListRoutesResponse.js';
import type { LostTargetInput as _swarm_v1_LostTargetInput, LostTarget as _swarm_v1_LostTarget } from './swarm/v1/LostTarget.js';
import type { MaintenanceInput as _swarm_v1_MaintenanceInput, Maintenance as _swarm_v1_Maintenance } from './swarm/v1/Maintenance.js';
import type { NodeAddressInput as _swarm_v1_NodeAddressInput, NodeAddress as _swarm_v1_NodeAddress } from './swarm/v1/NodeAddress.js';
import type { ProxyObstacleInput as _swarm_v1_ProxyObstacleInput, ProxyObstacle as _swarm_v1_ProxyObstacle } from './swarm/v1/ProxyObstacle.js';
import type { ProxyRecordInput as _swarm_v1_ProxyRecordInput, ProxyRecord as _swarm_v1_ProxyRecord } from './swarm/v1/ProxyRecord.js';
import type { ProxyReportInput as _swarm_v1_ProxyReportInput, ProxyReport as _swarm_v1_ProxyReport } from './swarm/v1/ProxyReport.js';
import type { ProxySettingsInput as _swarm_v1_ProxySettingsInput, ProxySettings as _swarm_v1_ProxySettings } from './swarm/v1/ProxySettings.js';
import type { ProxyStatusInput as _swarm_v1_ProxyStatusInput, ProxyStatus as _swarm_v1_ProxyStatus } from './swarm/v1/ProxyStatus.js';
import type { RateLimitInput as _swarm_v1_RateLimitInput, RateLimit as _swarm_v1_RateLimit } from './swarm/v1/RateLimit.js';
import type { ReservedRouteInput as _swarm_v1_ReservedRouteInput, ReservedRoute as _swarm_v1_ReservedRoute } from './swarm/v1/ReservedRoute.js';
import type { RouteInput as _swarm_v1_RouteInput, Route as _swarm_v1_Route } from './swarm/v1/Route.js';
import type { RouteReportInput as _swarm_v1_RouteReportInput, RouteReport as _swarm_v1_RouteReport } from './swarm/v1/RouteReport.js';
import type { RouteTargetInput as _swarm_v1_RouteTargetInput, RouteTarget as _swarm_v1_RouteTarget } from './swarm/v1/RouteTarget.js';
import type { RoutedServiceInput as _swarm_v1_RoutedServiceInput, RoutedService as _swarm_v1_RoutedService } from './swarm/v1/RoutedService.js';
import type { ServedCertificateInput as _swarm_v1_ServedCertificateInput, ServedCertificate as _swarm_v1_ServedCertificate } from './swarm/v1/ServedCertificate.js';
import type { SetMaintenanceRequestInput as _swarm_v1_SetMaintenanceRequestInput, SetMaintenanceRequest as _swarm_v1_SetMaintenanceRequest } from './swarm/v1/SetMaintenanceRequest.js';
import type { SetMaintenanceResponseInput as _swarm_v1_SetMaintenanceResponseInput, SetMaintenanceResponse as _swarm_v1_SetMaintenanceResponse } from './swarm/v1/SetMaintenanceResponse.js';
import type { SetbackInput as _swarm_v1_SetbackInput, Setback as _swarm_v1_Setback } from './swarm/v1/Setback.js';
import type { SiteCertificateInput as _swarm_v1_SiteCertificateInput, SiteCertificate as _swarm_v1_SiteCertificate } from './swarm/v1/SiteCertificate.js';
import type { SiteUserInput as _swarm_v1_SiteUserInput, SiteUser as _swarm_v1_SiteUser } from './swarm/v1/SiteUser.js';
import type { UserListInput as _swarm_v1_UserListInput, UserList as _swarm_v1_UserList } from './swarm/v1/UserList.js';
import type { UsersSecretInput as _swarm_v1_UsersSecretInput, UsersSecret as _swarm_v1_UsersSecret } from './swarm/v1/UsersSecret.js';
import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from './swarm/v1/Version.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  swarm: {
    v1: {
      AcmeSettings: MessageTypeDefinition<_swarm_v1_AcmeSettingsInput, _swarm_v1_AcmeSettings>
      CertificateOrder: MessageTypeDefinition<_swarm_v1_CertificateOrderInput, _swarm_v1_CertificateOrder>
      CertificateReport: MessageTypeDefinition<_swarm_v1_CertificateReportInput, _swarm_v1_CertificateReport>
      CountDisruptionsRequest: MessageTypeDefinition<_swarm_v1_CountDisruptionsRequestInput, _swarm_v1_CountDisruptionsRequest>
      CountDisruptionsResponse: MessageTypeDefinition<_swarm_v1_CountDisruptionsResponseInput, _swarm_v1_CountDisruptionsResponse>
      Disruption: MessageTypeDefinition<_swarm_v1_DisruptionInput, _swarm_v1_Disruption>
      DnsProof: MessageTypeDefinition<_swarm_v1_DnsProofInput, _swarm_v1_DnsProof>
      Expense: MessageTypeDefinition<_swarm_v1_ExpenseInput, _swarm_v1_Expense>
      IssuedCertificate: MessageTypeDefinition<_swarm_v1_IssuedCertificateInput, _swarm_v1_IssuedCertificate>
      Issuer: MessageTypeDefinition<_swarm_v1_IssuerInput, _swarm_v1_Issuer>
      ListRoutesRequest: MessageTypeDefinition<_swarm_v1_ListRoutesRequestInput, _swarm_v1_ListRoutesRequest>
      ListRoutesResponse: MessageTypeDefinition<_swarm_v1_ListRoutesResponseInput, _swarm_v1_ListRoutesResponse>
      LostTarget: MessageTypeDefinition<_swarm_v1_LostTargetInput, _swarm_v1_LostTarget>
      Maintenance: MessageTypeDefinition<_swarm_v1_MaintenanceInput, _swarm_v1_Maintenance>
      NodeAddress: MessageTypeDefinition<_swarm_v1_NodeAddressInput, _swarm_v1_NodeAddress>
      ProxyObstacle: MessageTypeDefinition<_swarm_v1_ProxyObstacleInput, _swarm_v1_ProxyObstacle>
      ProxyRecord: MessageTypeDefinition<_swarm_v1_ProxyRecordInput, _swarm_v1_ProxyRecord>
      ProxyReport: MessageTypeDefinition<_swarm_v1_ProxyReportInput, _swarm_v1_ProxyReport>
      ProxySettings: MessageTypeDefinition<_swarm_v1_ProxySettingsInput, _swarm_v1_ProxySettings>
      ProxyStatus: MessageTypeDefinition<_swarm_v1_ProxyStatusInput, _swarm_v1_ProxyStatus>
      RateLimit: MessageTypeDefinition<_swarm_v1_RateLimitInput, _swarm_v1_RateLimit>
      ReservedRoute: MessageTypeDefinition<_swarm_v1_ReservedRouteInput, _swarm_v1_ReservedRoute>
      Route: MessageTypeDefinition<_swarm_v1_RouteInput, _swarm_v1_Route>
      RouteReport: MessageTypeDefinition<_swarm_v1_RouteReportInput, _swarm_v1_RouteReport>
      RouteTarget: MessageTypeDefinition<_swarm_v1_RouteTargetInput, _swarm_v1_RouteTarget>
      RoutedService: MessageTypeDefinition<_swarm_v1_RoutedServiceInput, _swarm_v1_RoutedService>
      ServedCertificate: MessageTypeDefinition<_swarm_v1_ServedCertificateInput, _swarm_v1_ServedCertificate>
      SetMaintenanceRequest: MessageTypeDefinition<_swarm_v1_SetMaintenanceRequestInput, _swarm_v1_SetMaintenanceRequest>
      SetMaintenanceResponse: MessageTypeDefinition<_swarm_v1_SetMaintenanceResponseInput, _swarm_v1_SetMaintenanceResponse>
      Setback: MessageTypeDefinition<_swarm_v1_SetbackInput, _swarm_v1_Setback>
      SiteCertificate: MessageTypeDefinition<_swarm_v1_SiteCertificateInput, _swarm_v1_SiteCertificate>
      SiteUser: MessageTypeDefinition<_swarm_v1_SiteUserInput, _swarm_v1_SiteUser>
      UserList: MessageTypeDefinition<_swarm_v1_UserListInput, _swarm_v1_UserList>
      UsersSecret: MessageTypeDefinition<_swarm_v1_UsersSecretInput, _swarm_v1_UsersSecret>
      Version: MessageTypeDefinition<_swarm_v1_VersionInput, _swarm_v1_Version>
    }
  }
}

