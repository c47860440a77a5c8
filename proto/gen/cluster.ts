import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { AcmeSettingsInput as _swarm_v1_AcmeSettingsInput, AcmeSettings as _swarm_v1_AcmeSettings } from './swarm/v1/AcmeSettings.js';
import type { ApiCaInput as _swarm_v1_ApiCaInput, ApiCa as _swarm_v1_ApiCa } from './swarm/v1/ApiCa.js';
import type { ArchiveStatusInput as _swarm_v1_ArchiveStatusInput, ArchiveStatus as _swarm_v1_ArchiveStatus } from './swarm/v1/ArchiveStatus.js';
import type { BackupChoiceInput as _swarm_v1_BackupChoiceInput, BackupChoice as _swarm_v1_BackupChoice } from './swarm/v1/BackupChoice.js';
import type { BackupCredentialsInput as _swarm_v1_BackupCredentialsInput, BackupCredentials as _swarm_v1_BackupCredentials } from './swarm/v1/BackupCredentials.js';
import type { BackupPolicyInput as _swarm_v1_BackupPolicyInput, BackupPolicy as _swarm_v1_BackupPolicy } from './swarm/v1/BackupPolicy.js';
import type { BackupRetentionInput as _swarm_v1_BackupRetentionInput, BackupRetention as _swarm_v1_BackupRetention } from './swarm/v1/BackupRetention.js';
import type { BackupStatusInput as _swarm_v1_BackupStatusInput, BackupStatus as _swarm_v1_BackupStatus } from './swarm/v1/BackupStatus.js';
import type { BackupTargetInput as _swarm_v1_BackupTargetInput, BackupTarget as _swarm_v1_BackupTarget } from './swarm/v1/BackupTarget.js';
import type { BackupTargetSpecInput as _swarm_v1_BackupTargetSpecInput, BackupTargetSpec as _swarm_v1_BackupTargetSpec } from './swarm/v1/BackupTargetSpec.js';
import type { CertificateOrderInput as _swarm_v1_CertificateOrderInput, CertificateOrder as _swarm_v1_CertificateOrder } from './swarm/v1/CertificateOrder.js';
import type { CertificateReportInput as _swarm_v1_CertificateReportInput, CertificateReport as _swarm_v1_CertificateReport } from './swarm/v1/CertificateReport.js';
import type { ClusterInput as _swarm_v1_ClusterInput, Cluster as _swarm_v1_Cluster } from './swarm/v1/Cluster.js';
import type { ClusterSpecInput as _swarm_v1_ClusterSpecInput, ClusterSpec as _swarm_v1_ClusterSpec } from './swarm/v1/ClusterSpec.js';
import type { CountDisruptionsRequestInput as _swarm_v1_CountDisruptionsRequestInput, CountDisruptionsRequest as _swarm_v1_CountDisruptionsRequest } from './swarm/v1/CountDisruptionsRequest.js';
import type { CountDisruptionsResponseInput as _swarm_v1_CountDisruptionsResponseInput, CountDisruptionsResponse as _swarm_v1_CountDisruptionsResponse } from './swarm/v1/CountDisruptionsResponse.js';
import type { DisruptionInput as _swarm_v1_DisruptionInput, Disruption as _swarm_v1_Disruption } from './swarm/v1/Disruption.js';
import type { DnsProofInput as _swarm_v1_DnsProofInput, DnsProof as _swarm_v1_DnsProof } from './swarm/v1/DnsProof.js';
import type { DowntimeInput as _swarm_v1_DowntimeInput, Downtime as _swarm_v1_Downtime } from './swarm/v1/Downtime.js';
import type { EncryptionInput as _swarm_v1_EncryptionInput, Encryption as _swarm_v1_Encryption } from './swarm/v1/Encryption.js';
import type { EncryptionConfigInput as _swarm_v1_EncryptionConfigInput, EncryptionConfig as _swarm_v1_EncryptionConfig } from './swarm/v1/EncryptionConfig.js';
import type { EncryptionStatusInput as _swarm_v1_EncryptionStatusInput, EncryptionStatus as _swarm_v1_EncryptionStatus } from './swarm/v1/EncryptionStatus.js';
import type { ExpenseInput as _swarm_v1_ExpenseInput, Expense as _swarm_v1_Expense } from './swarm/v1/Expense.js';
import type { ExternalCaInput as _swarm_v1_ExternalCaInput, ExternalCa as _swarm_v1_ExternalCa } from './swarm/v1/ExternalCa.js';
import type { IssuedCertificateInput as _swarm_v1_IssuedCertificateInput, IssuedCertificate as _swarm_v1_IssuedCertificate } from './swarm/v1/IssuedCertificate.js';
import type { IssuerInput as _swarm_v1_IssuerInput, Issuer as _swarm_v1_Issuer } from './swarm/v1/Issuer.js';
import type { ListRoutesRequestInput as _swarm_v1_ListRoutesRequestInput, ListRoutesRequest as _swarm_v1_ListRoutesRequest } from './swarm/v1/ListRoutesRequest.js';
import type { ListRoutesResponseInput as _swarm_v1_ListRoutesResponseInput, ListRoutesResponse as _swarm_v1_ListRoutesResponse } from './swarm/v1/ListRoutesResponse.js';
import type { ListVolumesRequestInput as _swarm_v1_ListVolumesRequestInput, ListVolumesRequest as _swarm_v1_ListVolumesRequest } from './swarm/v1/ListVolumesRequest.js';
import type { ListVolumesResponseInput as _swarm_v1_ListVolumesResponseInput, ListVolumesResponse as _swarm_v1_ListVolumesResponse } from './swarm/v1/ListVolumesResponse.js';
import type { LogPurgeInput as _swarm_v1_LogPurgeInput, LogPurge as _swarm_v1_LogPurge } from './swarm/v1/LogPurge.js';
import type { LogRetentionInput as _swarm_v1_LogRetentionInput, LogRetention as _swarm_v1_LogRetention } from './swarm/v1/LogRetention.js';
import type { LostTargetInput as _swarm_v1_LostTargetInput, LostTarget as _swarm_v1_LostTarget } from './swarm/v1/LostTarget.js';
import type { MaintenanceInput as _swarm_v1_MaintenanceInput, Maintenance as _swarm_v1_Maintenance } from './swarm/v1/Maintenance.js';
import type { MeasureVolumesResponseInput as _swarm_v1_MeasureVolumesResponseInput, MeasureVolumesResponse as _swarm_v1_MeasureVolumesResponse } from './swarm/v1/MeasureVolumesResponse.js';
import type { MovePreviewInput as _swarm_v1_MovePreviewInput, MovePreview as _swarm_v1_MovePreview } from './swarm/v1/MovePreview.js';
import type { MoveVolumeRequestInput as _swarm_v1_MoveVolumeRequestInput, MoveVolumeRequest as _swarm_v1_MoveVolumeRequest } from './swarm/v1/MoveVolumeRequest.js';
import type { NodeAddressInput as _swarm_v1_NodeAddressInput, NodeAddress as _swarm_v1_NodeAddress } from './swarm/v1/NodeAddress.js';
import type { NodeImageInput as _swarm_v1_NodeImageInput, NodeImage as _swarm_v1_NodeImage } from './swarm/v1/NodeImage.js';
import type { NoteVolumeCopyResponseInput as _swarm_v1_NoteVolumeCopyResponseInput, NoteVolumeCopyResponse as _swarm_v1_NoteVolumeCopyResponse } from './swarm/v1/NoteVolumeCopyResponse.js';
import type { PlatformInput as _swarm_v1_PlatformInput, Platform as _swarm_v1_Platform } from './swarm/v1/Platform.js';
import type { ProxyObstacleInput as _swarm_v1_ProxyObstacleInput, ProxyObstacle as _swarm_v1_ProxyObstacle } from './swarm/v1/ProxyObstacle.js';
import type { ProxyRecordInput as _swarm_v1_ProxyRecordInput, ProxyRecord as _swarm_v1_ProxyRecord } from './swarm/v1/ProxyRecord.js';
import type { ProxyReportInput as _swarm_v1_ProxyReportInput, ProxyReport as _swarm_v1_ProxyReport } from './swarm/v1/ProxyReport.js';
import type { ProxySettingsInput as _swarm_v1_ProxySettingsInput, ProxySettings as _swarm_v1_ProxySettings } from './swarm/v1/ProxySettings.js';
import type { ProxyStatusInput as _swarm_v1_ProxyStatusInput, ProxyStatus as _swarm_v1_ProxyStatus } from './swarm/v1/ProxyStatus.js';
import type { PulledImageInput as _swarm_v1_PulledImageInput, PulledImage as _swarm_v1_PulledImage } from './swarm/v1/PulledImage.js';
import type { RaftConfigInput as _swarm_v1_RaftConfigInput, RaftConfig as _swarm_v1_RaftConfig } from './swarm/v1/RaftConfig.js';
import type { RateLimitInput as _swarm_v1_RateLimitInput, RateLimit as _swarm_v1_RateLimit } from './swarm/v1/RateLimit.js';
import type { RemoveVolumeCopyRequestInput as _swarm_v1_RemoveVolumeCopyRequestInput, RemoveVolumeCopyRequest as _swarm_v1_RemoveVolumeCopyRequest } from './swarm/v1/RemoveVolumeCopyRequest.js';
import type { RemoveVolumeCopyResponseInput as _swarm_v1_RemoveVolumeCopyResponseInput, RemoveVolumeCopyResponse as _swarm_v1_RemoveVolumeCopyResponse } from './swarm/v1/RemoveVolumeCopyResponse.js';
import type { ReservedRouteInput as _swarm_v1_ReservedRouteInput, ReservedRoute as _swarm_v1_ReservedRoute } from './swarm/v1/ReservedRoute.js';
import type { RootCaInput as _swarm_v1_RootCaInput, RootCa as _swarm_v1_RootCa } from './swarm/v1/RootCa.js';
import type { RootRotationInput as _swarm_v1_RootRotationInput, RootRotation as _swarm_v1_RootRotation } from './swarm/v1/RootRotation.js';
import type { RouteInput as _swarm_v1_RouteInput, Route as _swarm_v1_Route } from './swarm/v1/Route.js';
import type { RouteReportInput as _swarm_v1_RouteReportInput, RouteReport as _swarm_v1_RouteReport } from './swarm/v1/RouteReport.js';
import type { RouteTargetInput as _swarm_v1_RouteTargetInput, RouteTarget as _swarm_v1_RouteTarget } from './swarm/v1/RouteTarget.js';
import type { RoutedServiceInput as _swarm_v1_RoutedServiceInput, RoutedService as _swarm_v1_RoutedService } from './swarm/v1/RoutedService.js';
import type { ServedCertificateInput as _swarm_v1_ServedCertificateInput, ServedCertificate as _swarm_v1_ServedCertificate } from './swarm/v1/ServedCertificate.js';
import type { ServiceDowntimeInput as _swarm_v1_ServiceDowntimeInput, ServiceDowntime as _swarm_v1_ServiceDowntime } from './swarm/v1/ServiceDowntime.js';
import type { SetMaintenanceRequestInput as _swarm_v1_SetMaintenanceRequestInput, SetMaintenanceRequest as _swarm_v1_SetMaintenanceRequest } from './swarm/v1/SetMaintenanceRequest.js';
import type { SetMaintenanceResponseInput as _swarm_v1_SetMaintenanceResponseInput, SetMaintenanceResponse as _swarm_v1_SetMaintenanceResponse } from './swarm/v1/SetMaintenanceResponse.js';
import type { SetbackInput as _swarm_v1_SetbackInput, Setback as _swarm_v1_Setback } from './swarm/v1/Setback.js';
import type { SiteCertificateInput as _swarm_v1_SiteCertificateInput, SiteCertificate as _swarm_v1_SiteCertificate } from './swarm/v1/SiteCertificate.js';
import type { SiteUserInput as _swarm_v1_SiteUserInput, SiteUser as _swarm_v1_SiteUser } from './swarm/v1/SiteUser.js';
import type { StackBackupPolicyInput as _swarm_v1_StackBackupPolicyInput, StackBackupPolicy as _swarm_v1_StackBackupPolicy } from './swarm/v1/StackBackupPolicy.js';
import type { StandbyCloneInput as _swarm_v1_StandbyCloneInput, StandbyClone as _swarm_v1_StandbyClone } from './swarm/v1/StandbyClone.js';
import type { StandbyStatusInput as _swarm_v1_StandbyStatusInput, StandbyStatus as _swarm_v1_StandbyStatus } from './swarm/v1/StandbyStatus.js';
import type { SuspectBackupInput as _swarm_v1_SuspectBackupInput, SuspectBackup as _swarm_v1_SuspectBackup } from './swarm/v1/SuspectBackup.js';
import type { SystemImageInput as _swarm_v1_SystemImageInput, SystemImage as _swarm_v1_SystemImage } from './swarm/v1/SystemImage.js';
import type { TunnelDetourInput as _swarm_v1_TunnelDetourInput, TunnelDetour as _swarm_v1_TunnelDetour } from './swarm/v1/TunnelDetour.js';
import type { UseVolumeRequestInput as _swarm_v1_UseVolumeRequestInput, UseVolumeRequest as _swarm_v1_UseVolumeRequest } from './swarm/v1/UseVolumeRequest.js';
import type { UserListInput as _swarm_v1_UserListInput, UserList as _swarm_v1_UserList } from './swarm/v1/UserList.js';
import type { UsersSecretInput as _swarm_v1_UsersSecretInput, UsersSecret as _swarm_v1_UsersSecret } from './swarm/v1/UsersSecret.js';
import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from './swarm/v1/Version.js';
import type { VolumeInput as _swarm_v1_VolumeInput, Volume as _swarm_v1_Volume } from './swarm/v1/Volume.js';
import type { VolumeCopyInput as _swarm_v1_VolumeCopyInput, VolumeCopy as _swarm_v1_VolumeCopy } from './swarm/v1/VolumeCopy.js';
import type { VolumeHoldInput as _swarm_v1_VolumeHoldInput, VolumeHold as _swarm_v1_VolumeHold } from './swarm/v1/VolumeHold.js';
import type { VolumeOnNodeInput as _swarm_v1_VolumeOnNodeInput, VolumeOnNode as _swarm_v1_VolumeOnNode } from './swarm/v1/VolumeOnNode.js';
import type { VolumeOperationInput as _swarm_v1_VolumeOperationInput, VolumeOperation as _swarm_v1_VolumeOperation } from './swarm/v1/VolumeOperation.js';
import type { VolumePolicyInput as _swarm_v1_VolumePolicyInput, VolumePolicy as _swarm_v1_VolumePolicy } from './swarm/v1/VolumePolicy.js';
import type { VolumeProgressInput as _swarm_v1_VolumeProgressInput, VolumeProgress as _swarm_v1_VolumeProgress } from './swarm/v1/VolumeProgress.js';
import type { VolumeReplacementInput as _swarm_v1_VolumeReplacementInput, VolumeReplacement as _swarm_v1_VolumeReplacement } from './swarm/v1/VolumeReplacement.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  swarm: {
    v1: {
      AcmeSettings: MessageTypeDefinition<_swarm_v1_AcmeSettingsInput, _swarm_v1_AcmeSettings>
      ApiCa: MessageTypeDefinition<_swarm_v1_ApiCaInput, _swarm_v1_ApiCa>
      ArchiveStatus: MessageTypeDefinition<_swarm_v1_ArchiveStatusInput, _swarm_v1_ArchiveStatus>
      BackupChoice: MessageTypeDefinition<_swarm_v1_BackupChoiceInput, _swarm_v1_BackupChoice>
      BackupCredentials: MessageTypeDefinition<_swarm_v1_BackupCredentialsInput, _swarm_v1_BackupCredentials>
      BackupPolicy: MessageTypeDefinition<_swarm_v1_BackupPolicyInput, _swarm_v1_BackupPolicy>
      BackupRetention: MessageTypeDefinition<_swarm_v1_BackupRetentionInput, _swarm_v1_BackupRetention>
      BackupStatus: MessageTypeDefinition<_swarm_v1_BackupStatusInput, _swarm_v1_BackupStatus>
      BackupTarget: MessageTypeDefinition<_swarm_v1_BackupTargetInput, _swarm_v1_BackupTarget>
      BackupTargetSpec: MessageTypeDefinition<_swarm_v1_BackupTargetSpecInput, _swarm_v1_BackupTargetSpec>
      CertificateOrder: MessageTypeDefinition<_swarm_v1_CertificateOrderInput, _swarm_v1_CertificateOrder>
      CertificateReport: MessageTypeDefinition<_swarm_v1_CertificateReportInput, _swarm_v1_CertificateReport>
      Cluster: MessageTypeDefinition<_swarm_v1_ClusterInput, _swarm_v1_Cluster>
      ClusterSpec: MessageTypeDefinition<_swarm_v1_ClusterSpecInput, _swarm_v1_ClusterSpec>
      CountDisruptionsRequest: MessageTypeDefinition<_swarm_v1_CountDisruptionsRequestInput, _swarm_v1_CountDisruptionsRequest>
      CountDisruptionsResponse: MessageTypeDefinition<_swarm_v1_CountDisruptionsResponseInput, _swarm_v1_CountDisruptionsResponse>
      Disruption: MessageTypeDefinition<_swarm_v1_DisruptionInput, _swarm_v1_Disruption>
      DnsProof: MessageTypeDefinition<_swarm_v1_DnsProofInput, _swarm_v1_DnsProof>
      Downtime: MessageTypeDefinition<_swarm_v1_DowntimeInput, _swarm_v1_Downtime>
      Encryption: MessageTypeDefinition<_swarm_v1_EncryptionInput, _swarm_v1_Encryption>
      EncryptionConfig: MessageTypeDefinition<_swarm_v1_EncryptionConfigInput, _swarm_v1_EncryptionConfig>
      EncryptionStatus: MessageTypeDefinition<_swarm_v1_EncryptionStatusInput, _swarm_v1_EncryptionStatus>
      Expense: MessageTypeDefinition<_swarm_v1_ExpenseInput, _swarm_v1_Expense>
      ExternalCa: MessageTypeDefinition<_swarm_v1_ExternalCaInput, _swarm_v1_ExternalCa>
      IssuedCertificate: MessageTypeDefinition<_swarm_v1_IssuedCertificateInput, _swarm_v1_IssuedCertificate>
      Issuer: MessageTypeDefinition<_swarm_v1_IssuerInput, _swarm_v1_Issuer>
      ListRoutesRequest: MessageTypeDefinition<_swarm_v1_ListRoutesRequestInput, _swarm_v1_ListRoutesRequest>
      ListRoutesResponse: MessageTypeDefinition<_swarm_v1_ListRoutesResponseInput, _swarm_v1_ListRoutesResponse>
      ListVolumesRequest: MessageTypeDefinition<_swarm_v1_ListVolumesRequestInput, _swarm_v1_ListVolumesRequest>
      ListVolumesResponse: MessageTypeDefinition<_swarm_v1_ListVolumesResponseInput, _swarm_v1_ListVolumesResponse>
      LogPurge: MessageTypeDefinition<_swarm_v1_LogPurgeInput, _swarm_v1_LogPurge>
      LogRetention: MessageTypeDefinition<_swarm_v1_LogRetentionInput, _swarm_v1_LogRetention>
      LostTarget: MessageTypeDefinition<_swarm_v1_LostTargetInput, _swarm_v1_LostTarget>
      Maintenance: MessageTypeDefinition<_swarm_v1_MaintenanceInput, _swarm_v1_Maintenance>
      MeasureVolumesResponse: MessageTypeDefinition<_swarm_v1_MeasureVolumesResponseInput, _swarm_v1_MeasureVolumesResponse>
      MovePreview: MessageTypeDefinition<_swarm_v1_MovePreviewInput, _swarm_v1_MovePreview>
      MoveVolumeRequest: MessageTypeDefinition<_swarm_v1_MoveVolumeRequestInput, _swarm_v1_MoveVolumeRequest>
      NodeAddress: MessageTypeDefinition<_swarm_v1_NodeAddressInput, _swarm_v1_NodeAddress>
      NodeImage: MessageTypeDefinition<_swarm_v1_NodeImageInput, _swarm_v1_NodeImage>
      NoteVolumeCopyResponse: MessageTypeDefinition<_swarm_v1_NoteVolumeCopyResponseInput, _swarm_v1_NoteVolumeCopyResponse>
      Platform: MessageTypeDefinition<_swarm_v1_PlatformInput, _swarm_v1_Platform>
      ProxyObstacle: MessageTypeDefinition<_swarm_v1_ProxyObstacleInput, _swarm_v1_ProxyObstacle>
      ProxyRecord: MessageTypeDefinition<_swarm_v1_ProxyRecordInput, _swarm_v1_ProxyRecord>
      ProxyReport: MessageTypeDefinition<_swarm_v1_ProxyReportInput, _swarm_v1_ProxyReport>
      ProxySettings: MessageTypeDefinition<_swarm_v1_ProxySettingsInput, _swarm_v1_ProxySettings>
      ProxyStatus: MessageTypeDefinition<_swarm_v1_ProxyStatusInput, _swarm_v1_ProxyStatus>
      PulledImage: MessageTypeDefinition<_swarm_v1_PulledImageInput, _swarm_v1_PulledImage>
      RaftConfig: MessageTypeDefinition<_swarm_v1_RaftConfigInput, _swarm_v1_RaftConfig>
      RateLimit: MessageTypeDefinition<_swarm_v1_RateLimitInput, _swarm_v1_RateLimit>
      RemoveVolumeCopyRequest: MessageTypeDefinition<_swarm_v1_RemoveVolumeCopyRequestInput, _swarm_v1_RemoveVolumeCopyRequest>
      RemoveVolumeCopyResponse: MessageTypeDefinition<_swarm_v1_RemoveVolumeCopyResponseInput, _swarm_v1_RemoveVolumeCopyResponse>
      ReservedRoute: MessageTypeDefinition<_swarm_v1_ReservedRouteInput, _swarm_v1_ReservedRoute>
      RootCa: MessageTypeDefinition<_swarm_v1_RootCaInput, _swarm_v1_RootCa>
      RootRotation: MessageTypeDefinition<_swarm_v1_RootRotationInput, _swarm_v1_RootRotation>
      Route: MessageTypeDefinition<_swarm_v1_RouteInput, _swarm_v1_Route>
      RouteReport: MessageTypeDefinition<_swarm_v1_RouteReportInput, _swarm_v1_RouteReport>
      RouteTarget: MessageTypeDefinition<_swarm_v1_RouteTargetInput, _swarm_v1_RouteTarget>
      RoutedService: MessageTypeDefinition<_swarm_v1_RoutedServiceInput, _swarm_v1_RoutedService>
      ServedCertificate: MessageTypeDefinition<_swarm_v1_ServedCertificateInput, _swarm_v1_ServedCertificate>
      ServiceDowntime: MessageTypeDefinition<_swarm_v1_ServiceDowntimeInput, _swarm_v1_ServiceDowntime>
      SetMaintenanceRequest: MessageTypeDefinition<_swarm_v1_SetMaintenanceRequestInput, _swarm_v1_SetMaintenanceRequest>
      SetMaintenanceResponse: MessageTypeDefinition<_swarm_v1_SetMaintenanceResponseInput, _swarm_v1_SetMaintenanceResponse>
      Setback: MessageTypeDefinition<_swarm_v1_SetbackInput, _swarm_v1_Setback>
      SiteCertificate: MessageTypeDefinition<_swarm_v1_SiteCertificateInput, _swarm_v1_SiteCertificate>
      SiteUser: MessageTypeDefinition<_swarm_v1_SiteUserInput, _swarm_v1_SiteUser>
      StackBackupPolicy: MessageTypeDefinition<_swarm_v1_StackBackupPolicyInput, _swarm_v1_StackBackupPolicy>
      StandbyClone: MessageTypeDefinition<_swarm_v1_StandbyCloneInput, _swarm_v1_StandbyClone>
      StandbyStatus: MessageTypeDefinition<_swarm_v1_StandbyStatusInput, _swarm_v1_StandbyStatus>
      SuspectBackup: MessageTypeDefinition<_swarm_v1_SuspectBackupInput, _swarm_v1_SuspectBackup>
      SystemImage: MessageTypeDefinition<_swarm_v1_SystemImageInput, _swarm_v1_SystemImage>
      TunnelDetour: MessageTypeDefinition<_swarm_v1_TunnelDetourInput, _swarm_v1_TunnelDetour>
      UseVolumeRequest: MessageTypeDefinition<_swarm_v1_UseVolumeRequestInput, _swarm_v1_UseVolumeRequest>
      UserList: MessageTypeDefinition<_swarm_v1_UserListInput, _swarm_v1_UserList>
      UsersSecret: MessageTypeDefinition<_swarm_v1_UsersSecretInput, _swarm_v1_UsersSecret>
      Version: MessageTypeDefinition<_swarm_v1_VersionInput, _swarm_v1_Version>
      Volume: MessageTypeDefinition<_swarm_v1_VolumeInput, _swarm_v1_Volume>
      VolumeCopy: MessageTypeDefinition<_swarm_v1_VolumeCopyInput, _swarm_v1_VolumeCopy>
      VolumeHold: MessageTypeDefinition<_swarm_v1_VolumeHoldInput, _swarm_v1_VolumeHold>
      VolumeOnNode: MessageTypeDefinition<_swarm_v1_VolumeOnNodeInput, _swarm_v1_VolumeOnNode>
      VolumeOperation: MessageTypeDefinition<_swarm_v1_VolumeOperationInput, _swarm_v1_VolumeOperation>
      VolumePolicy: MessageTypeDefinition<_swarm_v1_VolumePolicyInput, _swarm_v1_VolumePolicy>
      VolumeProgress: MessageTypeDefinition<_swarm_v1_VolumeProgressInput, _swarm_v1_VolumeProgress>
      VolumeReplacement: MessageTypeDefinition<_swarm_v1_VolumeReplacementInput, _swarm_v1_VolumeReplacement>
    }
  }
}

