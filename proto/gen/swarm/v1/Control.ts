// Original file: proto/control.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { AddAlertChannelRequestInput as _swarm_v1_AddAlertChannelRequestInput, AddAlertChannelRequest as _swarm_v1_AddAlertChannelRequest } from '../../swarm/v1/AddAlertChannelRequest.js';
import type { AddAlertChannelResponseInput as _swarm_v1_AddAlertChannelResponseInput, AddAlertChannelResponse as _swarm_v1_AddAlertChannelResponse } from '../../swarm/v1/AddAlertChannelResponse.js';
import type { AddCertificateRequestInput as _swarm_v1_AddCertificateRequestInput, AddCertificateRequest as _swarm_v1_AddCertificateRequest } from '../../swarm/v1/AddCertificateRequest.js';
import type { AddCertificateResponseInput as _swarm_v1_AddCertificateResponseInput, AddCertificateResponse as _swarm_v1_AddCertificateResponse } from '../../swarm/v1/AddCertificateResponse.js';
import type { AddDnsZoneRequestInput as _swarm_v1_AddDnsZoneRequestInput, AddDnsZoneRequest as _swarm_v1_AddDnsZoneRequest } from '../../swarm/v1/AddDnsZoneRequest.js';
import type { AddGrantRequestInput as _swarm_v1_AddGrantRequestInput, AddGrantRequest as _swarm_v1_AddGrantRequest } from '../../swarm/v1/AddGrantRequest.js';
import type { AddGrantResponseInput as _swarm_v1_AddGrantResponseInput, AddGrantResponse as _swarm_v1_AddGrantResponse } from '../../swarm/v1/AddGrantResponse.js';
import type { BackupPreviewInput as _swarm_v1_BackupPreviewInput, BackupPreview as _swarm_v1_BackupPreview } from '../../swarm/v1/BackupPreview.js';
import type { BackupStackRequestInput as _swarm_v1_BackupStackRequestInput, BackupStackRequest as _swarm_v1_BackupStackRequest } from '../../swarm/v1/BackupStackRequest.js';
import type { BackupTargetInput as _swarm_v1_BackupTargetInput, BackupTarget as _swarm_v1_BackupTarget } from '../../swarm/v1/BackupTarget.js';
import type { BackupTargetResponseInput as _swarm_v1_BackupTargetResponseInput, BackupTargetResponse as _swarm_v1_BackupTargetResponse } from '../../swarm/v1/BackupTargetResponse.js';
import type { BackupVolumeRequestInput as _swarm_v1_BackupVolumeRequestInput, BackupVolumeRequest as _swarm_v1_BackupVolumeRequest } from '../../swarm/v1/BackupVolumeRequest.js';
import type { CheckBackupTargetRequestInput as _swarm_v1_CheckBackupTargetRequestInput, CheckBackupTargetRequest as _swarm_v1_CheckBackupTargetRequest } from '../../swarm/v1/CheckBackupTargetRequest.js';
import type { ClusterInput as _swarm_v1_ClusterInput, Cluster as _swarm_v1_Cluster } from '../../swarm/v1/Cluster.js';
import type { CommitFilesetsRequestInput as _swarm_v1_CommitFilesetsRequestInput, CommitFilesetsRequest as _swarm_v1_CommitFilesetsRequest } from '../../swarm/v1/CommitFilesetsRequest.js';
import type { CommitFilesetsResponseInput as _swarm_v1_CommitFilesetsResponseInput, CommitFilesetsResponse as _swarm_v1_CommitFilesetsResponse } from '../../swarm/v1/CommitFilesetsResponse.js';
import type { ConfigInput as _swarm_v1_ConfigInput, Config as _swarm_v1_Config } from '../../swarm/v1/Config.js';
import type { ControlStackFollowRequestInput as _swarm_v1_ControlStackFollowRequestInput, ControlStackFollowRequest as _swarm_v1_ControlStackFollowRequest } from '../../swarm/v1/ControlStackFollowRequest.js';
import type { CountDisruptionsRequestInput as _swarm_v1_CountDisruptionsRequestInput, CountDisruptionsRequest as _swarm_v1_CountDisruptionsRequest } from '../../swarm/v1/CountDisruptionsRequest.js';
import type { CountDisruptionsResponseInput as _swarm_v1_CountDisruptionsResponseInput, CountDisruptionsResponse as _swarm_v1_CountDisruptionsResponse } from '../../swarm/v1/CountDisruptionsResponse.js';
import type { CreateBackupTargetRequestInput as _swarm_v1_CreateBackupTargetRequestInput, CreateBackupTargetRequest as _swarm_v1_CreateBackupTargetRequest } from '../../swarm/v1/CreateBackupTargetRequest.js';
import type { CreateConfigRequestInput as _swarm_v1_CreateConfigRequestInput, CreateConfigRequest as _swarm_v1_CreateConfigRequest } from '../../swarm/v1/CreateConfigRequest.js';
import type { CreateNetworkRequestInput as _swarm_v1_CreateNetworkRequestInput, CreateNetworkRequest as _swarm_v1_CreateNetworkRequest } from '../../swarm/v1/CreateNetworkRequest.js';
import type { CreateSecretRequestInput as _swarm_v1_CreateSecretRequestInput, CreateSecretRequest as _swarm_v1_CreateSecretRequest } from '../../swarm/v1/CreateSecretRequest.js';
import type { CreateServiceRequestInput as _swarm_v1_CreateServiceRequestInput, CreateServiceRequest as _swarm_v1_CreateServiceRequest } from '../../swarm/v1/CreateServiceRequest.js';
import type { DeleteStackBackupsRequestInput as _swarm_v1_DeleteStackBackupsRequestInput, DeleteStackBackupsRequest as _swarm_v1_DeleteStackBackupsRequest } from '../../swarm/v1/DeleteStackBackupsRequest.js';
import type { DeleteStackBackupsResponseInput as _swarm_v1_DeleteStackBackupsResponseInput, DeleteStackBackupsResponse as _swarm_v1_DeleteStackBackupsResponse } from '../../swarm/v1/DeleteStackBackupsResponse.js';
import type { DeployStackRequestInput as _swarm_v1_DeployStackRequestInput, DeployStackRequest as _swarm_v1_DeployStackRequest } from '../../swarm/v1/DeployStackRequest.js';
import type { DeployStackResponseInput as _swarm_v1_DeployStackResponseInput, DeployStackResponse as _swarm_v1_DeployStackResponse } from '../../swarm/v1/DeployStackResponse.js';
import type { DnsZoneInput as _swarm_v1_DnsZoneInput, DnsZone as _swarm_v1_DnsZone } from '../../swarm/v1/DnsZone.js';
import type { DrainPreviewInput as _swarm_v1_DrainPreviewInput, DrainPreview as _swarm_v1_DrainPreview } from '../../swarm/v1/DrainPreview.js';
import type { EndRunRequestInput as _swarm_v1_EndRunRequestInput, EndRunRequest as _swarm_v1_EndRunRequest } from '../../swarm/v1/EndRunRequest.js';
import type { EndRunResponseInput as _swarm_v1_EndRunResponseInput, EndRunResponse as _swarm_v1_EndRunResponse } from '../../swarm/v1/EndRunResponse.js';
import type { EndSilenceRequestInput as _swarm_v1_EndSilenceRequestInput, EndSilenceRequest as _swarm_v1_EndSilenceRequest } from '../../swarm/v1/EndSilenceRequest.js';
import type { ExplainTaskResponseInput as _swarm_v1_ExplainTaskResponseInput, ExplainTaskResponse as _swarm_v1_ExplainTaskResponse } from '../../swarm/v1/ExplainTaskResponse.js';
import type { ExtractBackupRequestInput as _swarm_v1_ExtractBackupRequestInput, ExtractBackupRequest as _swarm_v1_ExtractBackupRequest } from '../../swarm/v1/ExtractBackupRequest.js';
import type { ExtractBackupResponseInput as _swarm_v1_ExtractBackupResponseInput, ExtractBackupResponse as _swarm_v1_ExtractBackupResponse } from '../../swarm/v1/ExtractBackupResponse.js';
import type { FindComposeProjectsRequestInput as _swarm_v1_FindComposeProjectsRequestInput, FindComposeProjectsRequest as _swarm_v1_FindComposeProjectsRequest } from '../../swarm/v1/FindComposeProjectsRequest.js';
import type { FindComposeProjectsResponseInput as _swarm_v1_FindComposeProjectsResponseInput, FindComposeProjectsResponse as _swarm_v1_FindComposeProjectsResponse } from '../../swarm/v1/FindComposeProjectsResponse.js';
import type { FindHostPathsRequestInput as _swarm_v1_FindHostPathsRequestInput, FindHostPathsRequest as _swarm_v1_FindHostPathsRequest } from '../../swarm/v1/FindHostPathsRequest.js';
import type { FindHostPathsResponseInput as _swarm_v1_FindHostPathsResponseInput, FindHostPathsResponse as _swarm_v1_FindHostPathsResponse } from '../../swarm/v1/FindHostPathsResponse.js';
import type { FindImageVolumesRequestInput as _swarm_v1_FindImageVolumesRequestInput, FindImageVolumesRequest as _swarm_v1_FindImageVolumesRequest } from '../../swarm/v1/FindImageVolumesRequest.js';
import type { FindImageVolumesResponseInput as _swarm_v1_FindImageVolumesResponseInput, FindImageVolumesResponse as _swarm_v1_FindImageVolumesResponse } from '../../swarm/v1/FindImageVolumesResponse.js';
import type { FindListenersRequestInput as _swarm_v1_FindListenersRequestInput, FindListenersRequest as _swarm_v1_FindListenersRequest } from '../../swarm/v1/FindListenersRequest.js';
import type { FindListenersResponseInput as _swarm_v1_FindListenersResponseInput, FindListenersResponse as _swarm_v1_FindListenersResponse } from '../../swarm/v1/FindListenersResponse.js';
import type { FindProjectVolumesRequestInput as _swarm_v1_FindProjectVolumesRequestInput, FindProjectVolumesRequest as _swarm_v1_FindProjectVolumesRequest } from '../../swarm/v1/FindProjectVolumesRequest.js';
import type { FindProjectVolumesResponseInput as _swarm_v1_FindProjectVolumesResponseInput, FindProjectVolumesResponse as _swarm_v1_FindProjectVolumesResponse } from '../../swarm/v1/FindProjectVolumesResponse.js';
import type { FollowRunRequestInput as _swarm_v1_FollowRunRequestInput, FollowRunRequest as _swarm_v1_FollowRunRequest } from '../../swarm/v1/FollowRunRequest.js';
import type { FollowStackRequestInput as _swarm_v1_FollowStackRequestInput, FollowStackRequest as _swarm_v1_FollowStackRequest } from '../../swarm/v1/FollowStackRequest.js';
import type { GetBuildSecretsRequestInput as _swarm_v1_GetBuildSecretsRequestInput, GetBuildSecretsRequest as _swarm_v1_GetBuildSecretsRequest } from '../../swarm/v1/GetBuildSecretsRequest.js';
import type { GetBuildSecretsResponseInput as _swarm_v1_GetBuildSecretsResponseInput, GetBuildSecretsResponse as _swarm_v1_GetBuildSecretsResponse } from '../../swarm/v1/GetBuildSecretsResponse.js';
import type { GetClusterRequestInput as _swarm_v1_GetClusterRequestInput, GetClusterRequest as _swarm_v1_GetClusterRequest } from '../../swarm/v1/GetClusterRequest.js';
import type { GetHealthRequestInput as _swarm_v1_GetHealthRequestInput, GetHealthRequest as _swarm_v1_GetHealthRequest } from '../../swarm/v1/GetHealthRequest.js';
import type { GetNetworkResponseInput as _swarm_v1_GetNetworkResponseInput, GetNetworkResponse as _swarm_v1_GetNetworkResponse } from '../../swarm/v1/GetNetworkResponse.js';
import type { GetRequestInput as _swarm_v1_GetRequestInput, GetRequest as _swarm_v1_GetRequest } from '../../swarm/v1/GetRequest.js';
import type { GetRevisionNeedsRequestInput as _swarm_v1_GetRevisionNeedsRequestInput, GetRevisionNeedsRequest as _swarm_v1_GetRevisionNeedsRequest } from '../../swarm/v1/GetRevisionNeedsRequest.js';
import type { GetStackDefinitionRequestInput as _swarm_v1_GetStackDefinitionRequestInput, GetStackDefinitionRequest as _swarm_v1_GetStackDefinitionRequest } from '../../swarm/v1/GetStackDefinitionRequest.js';
import type { GetStackDefinitionResponseInput as _swarm_v1_GetStackDefinitionResponseInput, GetStackDefinitionResponse as _swarm_v1_GetStackDefinitionResponse } from '../../swarm/v1/GetStackDefinitionResponse.js';
import type { GetUnlockKeyRequestInput as _swarm_v1_GetUnlockKeyRequestInput, GetUnlockKeyRequest as _swarm_v1_GetUnlockKeyRequest } from '../../swarm/v1/GetUnlockKeyRequest.js';
import type { GetUnlockKeyResponseInput as _swarm_v1_GetUnlockKeyResponseInput, GetUnlockKeyResponse as _swarm_v1_GetUnlockKeyResponse } from '../../swarm/v1/GetUnlockKeyResponse.js';
import type { GetUsageRequestInput as _swarm_v1_GetUsageRequestInput, GetUsageRequest as _swarm_v1_GetUsageRequest } from '../../swarm/v1/GetUsageRequest.js';
import type { GetUsageResponseInput as _swarm_v1_GetUsageResponseInput, GetUsageResponse as _swarm_v1_GetUsageResponse } from '../../swarm/v1/GetUsageResponse.js';
import type { GrantsInput as _swarm_v1_GrantsInput, Grants as _swarm_v1_Grants } from '../../swarm/v1/Grants.js';
import type { HealthInput as _swarm_v1_HealthInput, Health as _swarm_v1_Health } from '../../swarm/v1/Health.js';
import type { HostFolderInput as _swarm_v1_HostFolderInput, HostFolder as _swarm_v1_HostFolder } from '../../swarm/v1/HostFolder.js';
import type { IssueApiCertificateRequestInput as _swarm_v1_IssueApiCertificateRequestInput, IssueApiCertificateRequest as _swarm_v1_IssueApiCertificateRequest } from '../../swarm/v1/IssueApiCertificateRequest.js';
import type { IssueApiCertificateResponseInput as _swarm_v1_IssueApiCertificateResponseInput, IssueApiCertificateResponse as _swarm_v1_IssueApiCertificateResponse } from '../../swarm/v1/IssueApiCertificateResponse.js';
import type { IssueRecoveryKeyRequestInput as _swarm_v1_IssueRecoveryKeyRequestInput, IssueRecoveryKeyRequest as _swarm_v1_IssueRecoveryKeyRequest } from '../../swarm/v1/IssueRecoveryKeyRequest.js';
import type { IssueRecoveryKeyResponseInput as _swarm_v1_IssueRecoveryKeyResponseInput, IssueRecoveryKeyResponse as _swarm_v1_IssueRecoveryKeyResponse } from '../../swarm/v1/IssueRecoveryKeyResponse.js';
import type { ListAlertChannelsRequestInput as _swarm_v1_ListAlertChannelsRequestInput, ListAlertChannelsRequest as _swarm_v1_ListAlertChannelsRequest } from '../../swarm/v1/ListAlertChannelsRequest.js';
import type { ListAlertChannelsResponseInput as _swarm_v1_ListAlertChannelsResponseInput, ListAlertChannelsResponse as _swarm_v1_ListAlertChannelsResponse } from '../../swarm/v1/ListAlertChannelsResponse.js';
import type { ListAnonymousVolumesRequestInput as _swarm_v1_ListAnonymousVolumesRequestInput, ListAnonymousVolumesRequest as _swarm_v1_ListAnonymousVolumesRequest } from '../../swarm/v1/ListAnonymousVolumesRequest.js';
import type { ListAnonymousVolumesResponseInput as _swarm_v1_ListAnonymousVolumesResponseInput, ListAnonymousVolumesResponse as _swarm_v1_ListAnonymousVolumesResponse } from '../../swarm/v1/ListAnonymousVolumesResponse.js';
import type { ListBackupSetsRequestInput as _swarm_v1_ListBackupSetsRequestInput, ListBackupSetsRequest as _swarm_v1_ListBackupSetsRequest } from '../../swarm/v1/ListBackupSetsRequest.js';
import type { ListBackupSetsResponseInput as _swarm_v1_ListBackupSetsResponseInput, ListBackupSetsResponse as _swarm_v1_ListBackupSetsResponse } from '../../swarm/v1/ListBackupSetsResponse.js';
import type { ListBackupTargetsRequestInput as _swarm_v1_ListBackupTargetsRequestInput, ListBackupTargetsRequest as _swarm_v1_ListBackupTargetsRequest } from '../../swarm/v1/ListBackupTargetsRequest.js';
import type { ListBackupTargetsResponseInput as _swarm_v1_ListBackupTargetsResponseInput, ListBackupTargetsResponse as _swarm_v1_ListBackupTargetsResponse } from '../../swarm/v1/ListBackupTargetsResponse.js';
import type { ListBackupsRequestInput as _swarm_v1_ListBackupsRequestInput, ListBackupsRequest as _swarm_v1_ListBackupsRequest } from '../../swarm/v1/ListBackupsRequest.js';
import type { ListBackupsResponseInput as _swarm_v1_ListBackupsResponseInput, ListBackupsResponse as _swarm_v1_ListBackupsResponse } from '../../swarm/v1/ListBackupsResponse.js';
import type { ListConfigsResponseInput as _swarm_v1_ListConfigsResponseInput, ListConfigsResponse as _swarm_v1_ListConfigsResponse } from '../../swarm/v1/ListConfigsResponse.js';
import type { ListDnsZonesRequestInput as _swarm_v1_ListDnsZonesRequestInput, ListDnsZonesRequest as _swarm_v1_ListDnsZonesRequest } from '../../swarm/v1/ListDnsZonesRequest.js';
import type { ListDnsZonesResponseInput as _swarm_v1_ListDnsZonesResponseInput, ListDnsZonesResponse as _swarm_v1_ListDnsZonesResponse } from '../../swarm/v1/ListDnsZonesResponse.js';
import type { ListGrantsRequestInput as _swarm_v1_ListGrantsRequestInput, ListGrantsRequest as _swarm_v1_ListGrantsRequest } from '../../swarm/v1/ListGrantsRequest.js';
import type { ListNetworksResponseInput as _swarm_v1_ListNetworksResponseInput, ListNetworksResponse as _swarm_v1_ListNetworksResponse } from '../../swarm/v1/ListNetworksResponse.js';
import type { ListNodesResponseInput as _swarm_v1_ListNodesResponseInput, ListNodesResponse as _swarm_v1_ListNodesResponse } from '../../swarm/v1/ListNodesResponse.js';
import type { ListRemovedStacksRequestInput as _swarm_v1_ListRemovedStacksRequestInput, ListRemovedStacksRequest as _swarm_v1_ListRemovedStacksRequest } from '../../swarm/v1/ListRemovedStacksRequest.js';
import type { ListRemovedStacksResponseInput as _swarm_v1_ListRemovedStacksResponseInput, ListRemovedStacksResponse as _swarm_v1_ListRemovedStacksResponse } from '../../swarm/v1/ListRemovedStacksResponse.js';
import type { ListRequestInput as _swarm_v1_ListRequestInput, ListRequest as _swarm_v1_ListRequest } from '../../swarm/v1/ListRequest.js';
import type { ListRoutesRequestInput as _swarm_v1_ListRoutesRequestInput, ListRoutesRequest as _swarm_v1_ListRoutesRequest } from '../../swarm/v1/ListRoutesRequest.js';
import type { ListRoutesResponseInput as _swarm_v1_ListRoutesResponseInput, ListRoutesResponse as _swarm_v1_ListRoutesResponse } from '../../swarm/v1/ListRoutesResponse.js';
import type { ListSecretsResponseInput as _swarm_v1_ListSecretsResponseInput, ListSecretsResponse as _swarm_v1_ListSecretsResponse } from '../../swarm/v1/ListSecretsResponse.js';
import type { ListServiceRevisionsResponseInput as _swarm_v1_ListServiceRevisionsResponseInput, ListServiceRevisionsResponse as _swarm_v1_ListServiceRevisionsResponse } from '../../swarm/v1/ListServiceRevisionsResponse.js';
import type { ListServicesResponseInput as _swarm_v1_ListServicesResponseInput, ListServicesResponse as _swarm_v1_ListServicesResponse } from '../../swarm/v1/ListServicesResponse.js';
import type { ListSilencesRequestInput as _swarm_v1_ListSilencesRequestInput, ListSilencesRequest as _swarm_v1_ListSilencesRequest } from '../../swarm/v1/ListSilencesRequest.js';
import type { ListSilencesResponseInput as _swarm_v1_ListSilencesResponseInput, ListSilencesResponse as _swarm_v1_ListSilencesResponse } from '../../swarm/v1/ListSilencesResponse.js';
import type { ListStackBackupsRequestInput as _swarm_v1_ListStackBackupsRequestInput, ListStackBackupsRequest as _swarm_v1_ListStackBackupsRequest } from '../../swarm/v1/ListStackBackupsRequest.js';
import type { ListStackBackupsResponseInput as _swarm_v1_ListStackBackupsResponseInput, ListStackBackupsResponse as _swarm_v1_ListStackBackupsResponse } from '../../swarm/v1/ListStackBackupsResponse.js';
import type { ListStackFollowsRequestInput as _swarm_v1_ListStackFollowsRequestInput, ListStackFollowsRequest as _swarm_v1_ListStackFollowsRequest } from '../../swarm/v1/ListStackFollowsRequest.js';
import type { ListStackFollowsResponseInput as _swarm_v1_ListStackFollowsResponseInput, ListStackFollowsResponse as _swarm_v1_ListStackFollowsResponse } from '../../swarm/v1/ListStackFollowsResponse.js';
import type { ListStackRevisionsRequestInput as _swarm_v1_ListStackRevisionsRequestInput, ListStackRevisionsRequest as _swarm_v1_ListStackRevisionsRequest } from '../../swarm/v1/ListStackRevisionsRequest.js';
import type { ListStackRevisionsResponseInput as _swarm_v1_ListStackRevisionsResponseInput, ListStackRevisionsResponse as _swarm_v1_ListStackRevisionsResponse } from '../../swarm/v1/ListStackRevisionsResponse.js';
import type { ListStackVariablesRequestInput as _swarm_v1_ListStackVariablesRequestInput, ListStackVariablesRequest as _swarm_v1_ListStackVariablesRequest } from '../../swarm/v1/ListStackVariablesRequest.js';
import type { ListTasksResponseInput as _swarm_v1_ListTasksResponseInput, ListTasksResponse as _swarm_v1_ListTasksResponse } from '../../swarm/v1/ListTasksResponse.js';
import type { ListVolumesRequestInput as _swarm_v1_ListVolumesRequestInput, ListVolumesRequest as _swarm_v1_ListVolumesRequest } from '../../swarm/v1/ListVolumesRequest.js';
import type { ListVolumesResponseInput as _swarm_v1_ListVolumesResponseInput, ListVolumesResponse as _swarm_v1_ListVolumesResponse } from '../../swarm/v1/ListVolumesResponse.js';
import type { MatchSecretRequestInput as _swarm_v1_MatchSecretRequestInput, MatchSecretRequest as _swarm_v1_MatchSecretRequest } from '../../swarm/v1/MatchSecretRequest.js';
import type { MatchSecretResponseInput as _swarm_v1_MatchSecretResponseInput, MatchSecretResponse as _swarm_v1_MatchSecretResponse } from '../../swarm/v1/MatchSecretResponse.js';
import type { MeasureHostFolderRequestInput as _swarm_v1_MeasureHostFolderRequestInput, MeasureHostFolderRequest as _swarm_v1_MeasureHostFolderRequest } from '../../swarm/v1/MeasureHostFolderRequest.js';
import type { MeasureVolumesResponseInput as _swarm_v1_MeasureVolumesResponseInput, MeasureVolumesResponse as _swarm_v1_MeasureVolumesResponse } from '../../swarm/v1/MeasureVolumesResponse.js';
import type { MovePreviewInput as _swarm_v1_MovePreviewInput, MovePreview as _swarm_v1_MovePreview } from '../../swarm/v1/MovePreview.js';
import type { MoveVolumeRequestInput as _swarm_v1_MoveVolumeRequestInput, MoveVolumeRequest as _swarm_v1_MoveVolumeRequest } from '../../swarm/v1/MoveVolumeRequest.js';
import type { NetworkInput as _swarm_v1_NetworkInput, Network as _swarm_v1_Network } from '../../swarm/v1/Network.js';
import type { NodeInput as _swarm_v1_NodeInput, Node as _swarm_v1_Node } from '../../swarm/v1/Node.js';
import type { NoteVolumeCopyResponseInput as _swarm_v1_NoteVolumeCopyResponseInput, NoteVolumeCopyResponse as _swarm_v1_NoteVolumeCopyResponse } from '../../swarm/v1/NoteVolumeCopyResponse.js';
import type { PlanRebootRequestInput as _swarm_v1_PlanRebootRequestInput, PlanRebootRequest as _swarm_v1_PlanRebootRequest } from '../../swarm/v1/PlanRebootRequest.js';
import type { PlanRebootResponseInput as _swarm_v1_PlanRebootResponseInput, PlanRebootResponse as _swarm_v1_PlanRebootResponse } from '../../swarm/v1/PlanRebootResponse.js';
import type { PrepareRunRequestInput as _swarm_v1_PrepareRunRequestInput, PrepareRunRequest as _swarm_v1_PrepareRunRequest } from '../../swarm/v1/PrepareRunRequest.js';
import type { PrepareRunResponseInput as _swarm_v1_PrepareRunResponseInput, PrepareRunResponse as _swarm_v1_PrepareRunResponse } from '../../swarm/v1/PrepareRunResponse.js';
import type { PreviewDrainRequestInput as _swarm_v1_PreviewDrainRequestInput, PreviewDrainRequest as _swarm_v1_PreviewDrainRequest } from '../../swarm/v1/PreviewDrainRequest.js';
import type { PreviewFilesetRequestInput as _swarm_v1_PreviewFilesetRequestInput, PreviewFilesetRequest as _swarm_v1_PreviewFilesetRequest } from '../../swarm/v1/PreviewFilesetRequest.js';
import type { PreviewFilesetResponseInput as _swarm_v1_PreviewFilesetResponseInput, PreviewFilesetResponse as _swarm_v1_PreviewFilesetResponse } from '../../swarm/v1/PreviewFilesetResponse.js';
import type { PreviewReplacementRequestInput as _swarm_v1_PreviewReplacementRequestInput, PreviewReplacementRequest as _swarm_v1_PreviewReplacementRequest } from '../../swarm/v1/PreviewReplacementRequest.js';
import type { PreviewRequestInput as _swarm_v1_PreviewRequestInput, PreviewRequest as _swarm_v1_PreviewRequest } from '../../swarm/v1/PreviewRequest.js';
import type { PreviewResponseInput as _swarm_v1_PreviewResponseInput, PreviewResponse as _swarm_v1_PreviewResponse } from '../../swarm/v1/PreviewResponse.js';
import type { PromoteRequestInput as _swarm_v1_PromoteRequestInput, PromoteRequest as _swarm_v1_PromoteRequest } from '../../swarm/v1/PromoteRequest.js';
import type { PromoteResponseInput as _swarm_v1_PromoteResponseInput, PromoteResponse as _swarm_v1_PromoteResponse } from '../../swarm/v1/PromoteResponse.js';
import type { PromoteStandbyRequestInput as _swarm_v1_PromoteStandbyRequestInput, PromoteStandbyRequest as _swarm_v1_PromoteStandbyRequest } from '../../swarm/v1/PromoteStandbyRequest.js';
import type { PurgeLogsRequestInput as _swarm_v1_PurgeLogsRequestInput, PurgeLogsRequest as _swarm_v1_PurgeLogsRequest } from '../../swarm/v1/PurgeLogsRequest.js';
import type { PurgeLogsResponseInput as _swarm_v1_PurgeLogsResponseInput, PurgeLogsResponse as _swarm_v1_PurgeLogsResponse } from '../../swarm/v1/PurgeLogsResponse.js';
import type { PurgeStackRequestInput as _swarm_v1_PurgeStackRequestInput, PurgeStackRequest as _swarm_v1_PurgeStackRequest } from '../../swarm/v1/PurgeStackRequest.js';
import type { PurgeStackResponseInput as _swarm_v1_PurgeStackResponseInput, PurgeStackResponse as _swarm_v1_PurgeStackResponse } from '../../swarm/v1/PurgeStackResponse.js';
import type { ReadFollowLogRequestInput as _swarm_v1_ReadFollowLogRequestInput, ReadFollowLogRequest as _swarm_v1_ReadFollowLogRequest } from '../../swarm/v1/ReadFollowLogRequest.js';
import type { ReadFollowLogResponseInput as _swarm_v1_ReadFollowLogResponseInput, ReadFollowLogResponse as _swarm_v1_ReadFollowLogResponse } from '../../swarm/v1/ReadFollowLogResponse.js';
import type { RebalanceRequestInput as _swarm_v1_RebalanceRequestInput, RebalanceRequest as _swarm_v1_RebalanceRequest } from '../../swarm/v1/RebalanceRequest.js';
import type { RebalanceResponseInput as _swarm_v1_RebalanceResponseInput, RebalanceResponse as _swarm_v1_RebalanceResponse } from '../../swarm/v1/RebalanceResponse.js';
import type { RecoverObjectsRequestInput as _swarm_v1_RecoverObjectsRequestInput, RecoverObjectsRequest as _swarm_v1_RecoverObjectsRequest } from '../../swarm/v1/RecoverObjectsRequest.js';
import type { RecoverObjectsResponseInput as _swarm_v1_RecoverObjectsResponseInput, RecoverObjectsResponse as _swarm_v1_RecoverObjectsResponse } from '../../swarm/v1/RecoverObjectsResponse.js';
import type { RemoveAlertChannelResponseInput as _swarm_v1_RemoveAlertChannelResponseInput, RemoveAlertChannelResponse as _swarm_v1_RemoveAlertChannelResponse } from '../../swarm/v1/RemoveAlertChannelResponse.js';
import type { RemoveBackupTargetResponseInput as _swarm_v1_RemoveBackupTargetResponseInput, RemoveBackupTargetResponse as _swarm_v1_RemoveBackupTargetResponse } from '../../swarm/v1/RemoveBackupTargetResponse.js';
import type { RemoveConfigRequestInput as _swarm_v1_RemoveConfigRequestInput, RemoveConfigRequest as _swarm_v1_RemoveConfigRequest } from '../../swarm/v1/RemoveConfigRequest.js';
import type { RemoveConfigResponseInput as _swarm_v1_RemoveConfigResponseInput, RemoveConfigResponse as _swarm_v1_RemoveConfigResponse } from '../../swarm/v1/RemoveConfigResponse.js';
import type { RemoveDnsZoneResponseInput as _swarm_v1_RemoveDnsZoneResponseInput, RemoveDnsZoneResponse as _swarm_v1_RemoveDnsZoneResponse } from '../../swarm/v1/RemoveDnsZoneResponse.js';
import type { RemoveNetworkRequestInput as _swarm_v1_RemoveNetworkRequestInput, RemoveNetworkRequest as _swarm_v1_RemoveNetworkRequest } from '../../swarm/v1/RemoveNetworkRequest.js';
import type { RemoveNetworkResponseInput as _swarm_v1_RemoveNetworkResponseInput, RemoveNetworkResponse as _swarm_v1_RemoveNetworkResponse } from '../../swarm/v1/RemoveNetworkResponse.js';
import type { RemoveNodeRequestInput as _swarm_v1_RemoveNodeRequestInput, RemoveNodeRequest as _swarm_v1_RemoveNodeRequest } from '../../swarm/v1/RemoveNodeRequest.js';
import type { RemoveNodeResponseInput as _swarm_v1_RemoveNodeResponseInput, RemoveNodeResponse as _swarm_v1_RemoveNodeResponse } from '../../swarm/v1/RemoveNodeResponse.js';
import type { RemoveSecretRequestInput as _swarm_v1_RemoveSecretRequestInput, RemoveSecretRequest as _swarm_v1_RemoveSecretRequest } from '../../swarm/v1/RemoveSecretRequest.js';
import type { RemoveSecretResponseInput as _swarm_v1_RemoveSecretResponseInput, RemoveSecretResponse as _swarm_v1_RemoveSecretResponse } from '../../swarm/v1/RemoveSecretResponse.js';
import type { RemoveServiceRequestInput as _swarm_v1_RemoveServiceRequestInput, RemoveServiceRequest as _swarm_v1_RemoveServiceRequest } from '../../swarm/v1/RemoveServiceRequest.js';
import type { RemoveServiceResponseInput as _swarm_v1_RemoveServiceResponseInput, RemoveServiceResponse as _swarm_v1_RemoveServiceResponse } from '../../swarm/v1/RemoveServiceResponse.js';
import type { RemoveVolumeCopyRequestInput as _swarm_v1_RemoveVolumeCopyRequestInput, RemoveVolumeCopyRequest as _swarm_v1_RemoveVolumeCopyRequest } from '../../swarm/v1/RemoveVolumeCopyRequest.js';
import type { RemoveVolumeCopyResponseInput as _swarm_v1_RemoveVolumeCopyResponseInput, RemoveVolumeCopyResponse as _swarm_v1_RemoveVolumeCopyResponse } from '../../swarm/v1/RemoveVolumeCopyResponse.js';
import type { RenewSystemImagesRequestInput as _swarm_v1_RenewSystemImagesRequestInput, RenewSystemImagesRequest as _swarm_v1_RenewSystemImagesRequest } from '../../swarm/v1/RenewSystemImagesRequest.js';
import type { RenewSystemImagesResponseInput as _swarm_v1_RenewSystemImagesResponseInput, RenewSystemImagesResponse as _swarm_v1_RenewSystemImagesResponse } from '../../swarm/v1/RenewSystemImagesResponse.js';
import type { ReplacementPreviewInput as _swarm_v1_ReplacementPreviewInput, ReplacementPreview as _swarm_v1_ReplacementPreview } from '../../swarm/v1/ReplacementPreview.js';
import type { ResolveImageRequestInput as _swarm_v1_ResolveImageRequestInput, ResolveImageRequest as _swarm_v1_ResolveImageRequest } from '../../swarm/v1/ResolveImageRequest.js';
import type { ResolveImageResponseInput as _swarm_v1_ResolveImageResponseInput, ResolveImageResponse as _swarm_v1_ResolveImageResponse } from '../../swarm/v1/ResolveImageResponse.js';
import type { RestoreNodesRequestInput as _swarm_v1_RestoreNodesRequestInput, RestoreNodesRequest as _swarm_v1_RestoreNodesRequest } from '../../swarm/v1/RestoreNodesRequest.js';
import type { RestoreNodesResponseInput as _swarm_v1_RestoreNodesResponseInput, RestoreNodesResponse as _swarm_v1_RestoreNodesResponse } from '../../swarm/v1/RestoreNodesResponse.js';
import type { RestorePreviewInput as _swarm_v1_RestorePreviewInput, RestorePreview as _swarm_v1_RestorePreview } from '../../swarm/v1/RestorePreview.js';
import type { RestoreStackRequestInput as _swarm_v1_RestoreStackRequestInput, RestoreStackRequest as _swarm_v1_RestoreStackRequest } from '../../swarm/v1/RestoreStackRequest.js';
import type { RestoreStackResponseInput as _swarm_v1_RestoreStackResponseInput, RestoreStackResponse as _swarm_v1_RestoreStackResponse } from '../../swarm/v1/RestoreStackResponse.js';
import type { RestoreVolumeRequestInput as _swarm_v1_RestoreVolumeRequestInput, RestoreVolumeRequest as _swarm_v1_RestoreVolumeRequest } from '../../swarm/v1/RestoreVolumeRequest.js';
import type { RevisionNeedsInput as _swarm_v1_RevisionNeedsInput, RevisionNeeds as _swarm_v1_RevisionNeeds } from '../../swarm/v1/RevisionNeeds.js';
import type { RevokeGrantsRequestInput as _swarm_v1_RevokeGrantsRequestInput, RevokeGrantsRequest as _swarm_v1_RevokeGrantsRequest } from '../../swarm/v1/RevokeGrantsRequest.js';
import type { SearchLogsRequestInput as _swarm_v1_SearchLogsRequestInput, SearchLogsRequest as _swarm_v1_SearchLogsRequest } from '../../swarm/v1/SearchLogsRequest.js';
import type { SearchLogsResponseInput as _swarm_v1_SearchLogsResponseInput, SearchLogsResponse as _swarm_v1_SearchLogsResponse } from '../../swarm/v1/SearchLogsResponse.js';
import type { SecretInput as _swarm_v1_SecretInput, Secret as _swarm_v1_Secret } from '../../swarm/v1/Secret.js';
import type { ServiceInput as _swarm_v1_ServiceInput, Service as _swarm_v1_Service } from '../../swarm/v1/Service.js';
import type { ServiceLogsRequestInput as _swarm_v1_ServiceLogsRequestInput, ServiceLogsRequest as _swarm_v1_ServiceLogsRequest } from '../../swarm/v1/ServiceLogsRequest.js';
import type { ServiceLogsResponseInput as _swarm_v1_ServiceLogsResponseInput, ServiceLogsResponse as _swarm_v1_ServiceLogsResponse } from '../../swarm/v1/ServiceLogsResponse.js';
import type { SetMaintenanceRequestInput as _swarm_v1_SetMaintenanceRequestInput, SetMaintenanceRequest as _swarm_v1_SetMaintenanceRequest } from '../../swarm/v1/SetMaintenanceRequest.js';
import type { SetMaintenanceResponseInput as _swarm_v1_SetMaintenanceResponseInput, SetMaintenanceResponse as _swarm_v1_SetMaintenanceResponse } from '../../swarm/v1/SetMaintenanceResponse.js';
import type { SetSilenceRequestInput as _swarm_v1_SetSilenceRequestInput, SetSilenceRequest as _swarm_v1_SetSilenceRequest } from '../../swarm/v1/SetSilenceRequest.js';
import type { SetStackVariablesRequestInput as _swarm_v1_SetStackVariablesRequestInput, SetStackVariablesRequest as _swarm_v1_SetStackVariablesRequest } from '../../swarm/v1/SetStackVariablesRequest.js';
import type { SetStoppedRequestInput as _swarm_v1_SetStoppedRequestInput, SetStoppedRequest as _swarm_v1_SetStoppedRequest } from '../../swarm/v1/SetStoppedRequest.js';
import type { SetStoppedResponseInput as _swarm_v1_SetStoppedResponseInput, SetStoppedResponse as _swarm_v1_SetStoppedResponse } from '../../swarm/v1/SetStoppedResponse.js';
import type { ShareWithStackRequestInput as _swarm_v1_ShareWithStackRequestInput, ShareWithStackRequest as _swarm_v1_ShareWithStackRequest } from '../../swarm/v1/ShareWithStackRequest.js';
import type { ShareWithStackResponseInput as _swarm_v1_ShareWithStackResponseInput, ShareWithStackResponse as _swarm_v1_ShareWithStackResponse } from '../../swarm/v1/ShareWithStackResponse.js';
import type { SilenceInput as _swarm_v1_SilenceInput, Silence as _swarm_v1_Silence } from '../../swarm/v1/Silence.js';
import type { StackBackupInput as _swarm_v1_StackBackupInput, StackBackup as _swarm_v1_StackBackup } from '../../swarm/v1/StackBackup.js';
import type { StackFollowInput as _swarm_v1_StackFollowInput, StackFollow as _swarm_v1_StackFollow } from '../../swarm/v1/StackFollow.js';
import type { TakeDnsNameRequestInput as _swarm_v1_TakeDnsNameRequestInput, TakeDnsNameRequest as _swarm_v1_TakeDnsNameRequest } from '../../swarm/v1/TakeDnsNameRequest.js';
import type { TakeDnsNameResponseInput as _swarm_v1_TakeDnsNameResponseInput, TakeDnsNameResponse as _swarm_v1_TakeDnsNameResponse } from '../../swarm/v1/TakeDnsNameResponse.js';
import type { TaskInput as _swarm_v1_TaskInput, Task as _swarm_v1_Task } from '../../swarm/v1/Task.js';
import type { TestAlertChannelResponseInput as _swarm_v1_TestAlertChannelResponseInput, TestAlertChannelResponse as _swarm_v1_TestAlertChannelResponse } from '../../swarm/v1/TestAlertChannelResponse.js';
import type { TestPathsRequestInput as _swarm_v1_TestPathsRequestInput, TestPathsRequest as _swarm_v1_TestPathsRequest } from '../../swarm/v1/TestPathsRequest.js';
import type { TestPathsResponseInput as _swarm_v1_TestPathsResponseInput, TestPathsResponse as _swarm_v1_TestPathsResponse } from '../../swarm/v1/TestPathsResponse.js';
import type { TimelineRequestInput as _swarm_v1_TimelineRequestInput, TimelineRequest as _swarm_v1_TimelineRequest } from '../../swarm/v1/TimelineRequest.js';
import type { TimelineResponseInput as _swarm_v1_TimelineResponseInput, TimelineResponse as _swarm_v1_TimelineResponse } from '../../swarm/v1/TimelineResponse.js';
import type { UnfollowStackRequestInput as _swarm_v1_UnfollowStackRequestInput, UnfollowStackRequest as _swarm_v1_UnfollowStackRequest } from '../../swarm/v1/UnfollowStackRequest.js';
import type { UnfollowStackResponseInput as _swarm_v1_UnfollowStackResponseInput, UnfollowStackResponse as _swarm_v1_UnfollowStackResponse } from '../../swarm/v1/UnfollowStackResponse.js';
import type { UpdateBackupTargetRequestInput as _swarm_v1_UpdateBackupTargetRequestInput, UpdateBackupTargetRequest as _swarm_v1_UpdateBackupTargetRequest } from '../../swarm/v1/UpdateBackupTargetRequest.js';
import type { UpdateClusterRequestInput as _swarm_v1_UpdateClusterRequestInput, UpdateClusterRequest as _swarm_v1_UpdateClusterRequest } from '../../swarm/v1/UpdateClusterRequest.js';
import type { UpdateConfigRequestInput as _swarm_v1_UpdateConfigRequestInput, UpdateConfigRequest as _swarm_v1_UpdateConfigRequest } from '../../swarm/v1/UpdateConfigRequest.js';
import type { UpdateDnsZoneRequestInput as _swarm_v1_UpdateDnsZoneRequestInput, UpdateDnsZoneRequest as _swarm_v1_UpdateDnsZoneRequest } from '../../swarm/v1/UpdateDnsZoneRequest.js';
import type { UpdateNodeRequestInput as _swarm_v1_UpdateNodeRequestInput, UpdateNodeRequest as _swarm_v1_UpdateNodeRequest } from '../../swarm/v1/UpdateNodeRequest.js';
import type { UpdateSecretRequestInput as _swarm_v1_UpdateSecretRequestInput, UpdateSecretRequest as _swarm_v1_UpdateSecretRequest } from '../../swarm/v1/UpdateSecretRequest.js';
import type { UpdateServiceRequestInput as _swarm_v1_UpdateServiceRequestInput, UpdateServiceRequest as _swarm_v1_UpdateServiceRequest } from '../../swarm/v1/UpdateServiceRequest.js';
import type { UploadFilesetRequestInput as _swarm_v1_UploadFilesetRequestInput, UploadFilesetRequest as _swarm_v1_UploadFilesetRequest } from '../../swarm/v1/UploadFilesetRequest.js';
import type { UploadFilesetResponseInput as _swarm_v1_UploadFilesetResponseInput, UploadFilesetResponse as _swarm_v1_UploadFilesetResponse } from '../../swarm/v1/UploadFilesetResponse.js';
import type { UseVolumeRequestInput as _swarm_v1_UseVolumeRequestInput, UseVolumeRequest as _swarm_v1_UseVolumeRequest } from '../../swarm/v1/UseVolumeRequest.js';
import type { VariableListInput as _swarm_v1_VariableListInput, VariableList as _swarm_v1_VariableList } from '../../swarm/v1/VariableList.js';
import type { VerifyNetworksRequestInput as _swarm_v1_VerifyNetworksRequestInput, VerifyNetworksRequest as _swarm_v1_VerifyNetworksRequest } from '../../swarm/v1/VerifyNetworksRequest.js';
import type { VerifyNetworksResponseInput as _swarm_v1_VerifyNetworksResponseInput, VerifyNetworksResponse as _swarm_v1_VerifyNetworksResponse } from '../../swarm/v1/VerifyNetworksResponse.js';
import type { VolumeInput as _swarm_v1_VolumeInput, Volume as _swarm_v1_Volume } from '../../swarm/v1/Volume.js';
import type { VolumeOnNodeInput as _swarm_v1_VolumeOnNodeInput, VolumeOnNode as _swarm_v1_VolumeOnNode } from '../../swarm/v1/VolumeOnNode.js';
import type { WatchEventInput as _swarm_v1_WatchEventInput, WatchEvent as _swarm_v1_WatchEvent } from '../../swarm/v1/WatchEvent.js';
import type { WatchRequestInput as _swarm_v1_WatchRequestInput, WatchRequest as _swarm_v1_WatchRequest } from '../../swarm/v1/WatchRequest.js';

export interface ControlClient extends grpc.Client {
  AddAlertChannel(argument: _swarm_v1_AddAlertChannelRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_AddAlertChannelResponse>): grpc.ClientUnaryCall;
  AddAlertChannel(argument: _swarm_v1_AddAlertChannelRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_AddAlertChannelResponse>): grpc.ClientUnaryCall;
  AddAlertChannel(argument: _swarm_v1_AddAlertChannelRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_AddAlertChannelResponse>): grpc.ClientUnaryCall;
  AddAlertChannel(argument: _swarm_v1_AddAlertChannelRequestInput, callback: grpc.requestCallback<_swarm_v1_AddAlertChannelResponse>): grpc.ClientUnaryCall;
  addAlertChannel(argument: _swarm_v1_AddAlertChannelRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_AddAlertChannelResponse>): grpc.ClientUnaryCall;
  addAlertChannel(argument: _swarm_v1_AddAlertChannelRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_AddAlertChannelResponse>): grpc.ClientUnaryCall;
  addAlertChannel(argument: _swarm_v1_AddAlertChannelRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_AddAlertChannelResponse>): grpc.ClientUnaryCall;
  addAlertChannel(argument: _swarm_v1_AddAlertChannelRequestInput, callback: grpc.requestCallback<_swarm_v1_AddAlertChannelResponse>): grpc.ClientUnaryCall;
  
  AddCertificate(argument: _swarm_v1_AddCertificateRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_AddCertificateResponse>): grpc.ClientUnaryCall;
  AddCertificate(argument: _swarm_v1_AddCertificateRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_AddCertificateResponse>): grpc.ClientUnaryCall;
  AddCertificate(argument: _swarm_v1_AddCertificateRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_AddCertificateResponse>): grpc.ClientUnaryCall;
  AddCertificate(argument: _swarm_v1_AddCertificateRequestInput, callback: grpc.requestCallback<_swarm_v1_AddCertificateResponse>): grpc.ClientUnaryCall;
  addCertificate(argument: _swarm_v1_AddCertificateRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_AddCertificateResponse>): grpc.ClientUnaryCall;
  addCertificate(argument: _swarm_v1_AddCertificateRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_AddCertificateResponse>): grpc.ClientUnaryCall;
  addCertificate(argument: _swarm_v1_AddCertificateRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_AddCertificateResponse>): grpc.ClientUnaryCall;
  addCertificate(argument: _swarm_v1_AddCertificateRequestInput, callback: grpc.requestCallback<_swarm_v1_AddCertificateResponse>): grpc.ClientUnaryCall;
  
  AddDnsZone(argument: _swarm_v1_AddDnsZoneRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  AddDnsZone(argument: _swarm_v1_AddDnsZoneRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  AddDnsZone(argument: _swarm_v1_AddDnsZoneRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  AddDnsZone(argument: _swarm_v1_AddDnsZoneRequestInput, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  addDnsZone(argument: _swarm_v1_AddDnsZoneRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  addDnsZone(argument: _swarm_v1_AddDnsZoneRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  addDnsZone(argument: _swarm_v1_AddDnsZoneRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  addDnsZone(argument: _swarm_v1_AddDnsZoneRequestInput, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  
  AddGrant(argument: _swarm_v1_AddGrantRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_AddGrantResponse>): grpc.ClientUnaryCall;
  AddGrant(argument: _swarm_v1_AddGrantRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_AddGrantResponse>): grpc.ClientUnaryCall;
  AddGrant(argument: _swarm_v1_AddGrantRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_AddGrantResponse>): grpc.ClientUnaryCall;
  AddGrant(argument: _swarm_v1_AddGrantRequestInput, callback: grpc.requestCallback<_swarm_v1_AddGrantResponse>): grpc.ClientUnaryCall;
  addGrant(argument: _swarm_v1_AddGrantRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_AddGrantResponse>): grpc.ClientUnaryCall;
  addGrant(argument: _swarm_v1_AddGrantRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_AddGrantResponse>): grpc.ClientUnaryCall;
  addGrant(argument: _swarm_v1_AddGrantRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_AddGrantResponse>): grpc.ClientUnaryCall;
  addGrant(argument: _swarm_v1_AddGrantRequestInput, callback: grpc.requestCallback<_swarm_v1_AddGrantResponse>): grpc.ClientUnaryCall;
  
  BackupStack(argument: _swarm_v1_BackupStackRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_StackBackup>): grpc.ClientUnaryCall;
  BackupStack(argument: _swarm_v1_BackupStackRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_StackBackup>): grpc.ClientUnaryCall;
  BackupStack(argument: _swarm_v1_BackupStackRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_StackBackup>): grpc.ClientUnaryCall;
  BackupStack(argument: _swarm_v1_BackupStackRequestInput, callback: grpc.requestCallback<_swarm_v1_StackBackup>): grpc.ClientUnaryCall;
  backupStack(argument: _swarm_v1_BackupStackRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_StackBackup>): grpc.ClientUnaryCall;
  backupStack(argument: _swarm_v1_BackupStackRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_StackBackup>): grpc.ClientUnaryCall;
  backupStack(argument: _swarm_v1_BackupStackRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_StackBackup>): grpc.ClientUnaryCall;
  backupStack(argument: _swarm_v1_BackupStackRequestInput, callback: grpc.requestCallback<_swarm_v1_StackBackup>): grpc.ClientUnaryCall;
  
  BackupVolume(argument: _swarm_v1_BackupVolumeRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  BackupVolume(argument: _swarm_v1_BackupVolumeRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  BackupVolume(argument: _swarm_v1_BackupVolumeRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  BackupVolume(argument: _swarm_v1_BackupVolumeRequestInput, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  backupVolume(argument: _swarm_v1_BackupVolumeRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  backupVolume(argument: _swarm_v1_BackupVolumeRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  backupVolume(argument: _swarm_v1_BackupVolumeRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  backupVolume(argument: _swarm_v1_BackupVolumeRequestInput, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  
  CancelStackOperation(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_StackBackup>): grpc.ClientUnaryCall;
  CancelStackOperation(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_StackBackup>): grpc.ClientUnaryCall;
  CancelStackOperation(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_StackBackup>): grpc.ClientUnaryCall;
  CancelStackOperation(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_StackBackup>): grpc.ClientUnaryCall;
  cancelStackOperation(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_StackBackup>): grpc.ClientUnaryCall;
  cancelStackOperation(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_StackBackup>): grpc.ClientUnaryCall;
  cancelStackOperation(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_StackBackup>): grpc.ClientUnaryCall;
  cancelStackOperation(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_StackBackup>): grpc.ClientUnaryCall;
  
  CancelVolumeOperation(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  CancelVolumeOperation(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  CancelVolumeOperation(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  CancelVolumeOperation(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  cancelVolumeOperation(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  cancelVolumeOperation(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  cancelVolumeOperation(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  cancelVolumeOperation(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  
  CheckBackupTarget(argument: _swarm_v1_CheckBackupTargetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  CheckBackupTarget(argument: _swarm_v1_CheckBackupTargetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  CheckBackupTarget(argument: _swarm_v1_CheckBackupTargetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  CheckBackupTarget(argument: _swarm_v1_CheckBackupTargetRequestInput, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  checkBackupTarget(argument: _swarm_v1_CheckBackupTargetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  checkBackupTarget(argument: _swarm_v1_CheckBackupTargetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  checkBackupTarget(argument: _swarm_v1_CheckBackupTargetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  checkBackupTarget(argument: _swarm_v1_CheckBackupTargetRequestInput, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  
  CommitFilesets(argument: _swarm_v1_CommitFilesetsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_CommitFilesetsResponse>): grpc.ClientUnaryCall;
  CommitFilesets(argument: _swarm_v1_CommitFilesetsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_CommitFilesetsResponse>): grpc.ClientUnaryCall;
  CommitFilesets(argument: _swarm_v1_CommitFilesetsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_CommitFilesetsResponse>): grpc.ClientUnaryCall;
  CommitFilesets(argument: _swarm_v1_CommitFilesetsRequestInput, callback: grpc.requestCallback<_swarm_v1_CommitFilesetsResponse>): grpc.ClientUnaryCall;
  commitFilesets(argument: _swarm_v1_CommitFilesetsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_CommitFilesetsResponse>): grpc.ClientUnaryCall;
  commitFilesets(argument: _swarm_v1_CommitFilesetsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_CommitFilesetsResponse>): grpc.ClientUnaryCall;
  commitFilesets(argument: _swarm_v1_CommitFilesetsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_CommitFilesetsResponse>): grpc.ClientUnaryCall;
  commitFilesets(argument: _swarm_v1_CommitFilesetsRequestInput, callback: grpc.requestCallback<_swarm_v1_CommitFilesetsResponse>): grpc.ClientUnaryCall;
  
  ControlStackFollow(argument: _swarm_v1_ControlStackFollowRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_StackFollow>): grpc.ClientUnaryCall;
  ControlStackFollow(argument: _swarm_v1_ControlStackFollowRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_StackFollow>): grpc.ClientUnaryCall;
  ControlStackFollow(argument: _swarm_v1_ControlStackFollowRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_StackFollow>): grpc.ClientUnaryCall;
  ControlStackFollow(argument: _swarm_v1_ControlStackFollowRequestInput, callback: grpc.requestCallback<_swarm_v1_StackFollow>): grpc.ClientUnaryCall;
  controlStackFollow(argument: _swarm_v1_ControlStackFollowRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_StackFollow>): grpc.ClientUnaryCall;
  controlStackFollow(argument: _swarm_v1_ControlStackFollowRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_StackFollow>): grpc.ClientUnaryCall;
  controlStackFollow(argument: _swarm_v1_ControlStackFollowRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_StackFollow>): grpc.ClientUnaryCall;
  controlStackFollow(argument: _swarm_v1_ControlStackFollowRequestInput, callback: grpc.requestCallback<_swarm_v1_StackFollow>): grpc.ClientUnaryCall;
  
  CountDisruptions(argument: _swarm_v1_CountDisruptionsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_CountDisruptionsResponse>): grpc.ClientUnaryCall;
  CountDisruptions(argument: _swarm_v1_CountDisruptionsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_CountDisruptionsResponse>): grpc.ClientUnaryCall;
  CountDisruptions(argument: _swarm_v1_CountDisruptionsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_CountDisruptionsResponse>): grpc.ClientUnaryCall;
  CountDisruptions(argument: _swarm_v1_CountDisruptionsRequestInput, callback: grpc.requestCallback<_swarm_v1_CountDisruptionsResponse>): grpc.ClientUnaryCall;
  countDisruptions(argument: _swarm_v1_CountDisruptionsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_CountDisruptionsResponse>): grpc.ClientUnaryCall;
  countDisruptions(argument: _swarm_v1_CountDisruptionsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_CountDisruptionsResponse>): grpc.ClientUnaryCall;
  countDisruptions(argument: _swarm_v1_CountDisruptionsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_CountDisruptionsResponse>): grpc.ClientUnaryCall;
  countDisruptions(argument: _swarm_v1_CountDisruptionsRequestInput, callback: grpc.requestCallback<_swarm_v1_CountDisruptionsResponse>): grpc.ClientUnaryCall;
  
  CreateBackupTarget(argument: _swarm_v1_CreateBackupTargetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  CreateBackupTarget(argument: _swarm_v1_CreateBackupTargetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  CreateBackupTarget(argument: _swarm_v1_CreateBackupTargetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  CreateBackupTarget(argument: _swarm_v1_CreateBackupTargetRequestInput, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  createBackupTarget(argument: _swarm_v1_CreateBackupTargetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  createBackupTarget(argument: _swarm_v1_CreateBackupTargetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  createBackupTarget(argument: _swarm_v1_CreateBackupTargetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  createBackupTarget(argument: _swarm_v1_CreateBackupTargetRequestInput, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  
  CreateConfig(argument: _swarm_v1_CreateConfigRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  CreateConfig(argument: _swarm_v1_CreateConfigRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  CreateConfig(argument: _swarm_v1_CreateConfigRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  CreateConfig(argument: _swarm_v1_CreateConfigRequestInput, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  createConfig(argument: _swarm_v1_CreateConfigRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  createConfig(argument: _swarm_v1_CreateConfigRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  createConfig(argument: _swarm_v1_CreateConfigRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  createConfig(argument: _swarm_v1_CreateConfigRequestInput, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  
  CreateNetwork(argument: _swarm_v1_CreateNetworkRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Network>): grpc.ClientUnaryCall;
  CreateNetwork(argument: _swarm_v1_CreateNetworkRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Network>): grpc.ClientUnaryCall;
  CreateNetwork(argument: _swarm_v1_CreateNetworkRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Network>): grpc.ClientUnaryCall;
  CreateNetwork(argument: _swarm_v1_CreateNetworkRequestInput, callback: grpc.requestCallback<_swarm_v1_Network>): grpc.ClientUnaryCall;
  createNetwork(argument: _swarm_v1_CreateNetworkRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Network>): grpc.ClientUnaryCall;
  createNetwork(argument: _swarm_v1_CreateNetworkRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Network>): grpc.ClientUnaryCall;
  createNetwork(argument: _swarm_v1_CreateNetworkRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Network>): grpc.ClientUnaryCall;
  createNetwork(argument: _swarm_v1_CreateNetworkRequestInput, callback: grpc.requestCallback<_swarm_v1_Network>): grpc.ClientUnaryCall;
  
  CreateSecret(argument: _swarm_v1_CreateSecretRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  CreateSecret(argument: _swarm_v1_CreateSecretRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  CreateSecret(argument: _swarm_v1_CreateSecretRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  CreateSecret(argument: _swarm_v1_CreateSecretRequestInput, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  createSecret(argument: _swarm_v1_CreateSecretRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  createSecret(argument: _swarm_v1_CreateSecretRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  createSecret(argument: _swarm_v1_CreateSecretRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  createSecret(argument: _swarm_v1_CreateSecretRequestInput, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  
  CreateService(argument: _swarm_v1_CreateServiceRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  CreateService(argument: _swarm_v1_CreateServiceRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  CreateService(argument: _swarm_v1_CreateServiceRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  CreateService(argument: _swarm_v1_CreateServiceRequestInput, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  createService(argument: _swarm_v1_CreateServiceRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  createService(argument: _swarm_v1_CreateServiceRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  createService(argument: _swarm_v1_CreateServiceRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  createService(argument: _swarm_v1_CreateServiceRequestInput, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  
  DeleteStackBackups(argument: _swarm_v1_DeleteStackBackupsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DeleteStackBackupsResponse>): grpc.ClientUnaryCall;
  DeleteStackBackups(argument: _swarm_v1_DeleteStackBackupsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_DeleteStackBackupsResponse>): grpc.ClientUnaryCall;
  DeleteStackBackups(argument: _swarm_v1_DeleteStackBackupsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DeleteStackBackupsResponse>): grpc.ClientUnaryCall;
  DeleteStackBackups(argument: _swarm_v1_DeleteStackBackupsRequestInput, callback: grpc.requestCallback<_swarm_v1_DeleteStackBackupsResponse>): grpc.ClientUnaryCall;
  deleteStackBackups(argument: _swarm_v1_DeleteStackBackupsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DeleteStackBackupsResponse>): grpc.ClientUnaryCall;
  deleteStackBackups(argument: _swarm_v1_DeleteStackBackupsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_DeleteStackBackupsResponse>): grpc.ClientUnaryCall;
  deleteStackBackups(argument: _swarm_v1_DeleteStackBackupsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DeleteStackBackupsResponse>): grpc.ClientUnaryCall;
  deleteStackBackups(argument: _swarm_v1_DeleteStackBackupsRequestInput, callback: grpc.requestCallback<_swarm_v1_DeleteStackBackupsResponse>): grpc.ClientUnaryCall;
  
  DeployStack(argument: _swarm_v1_DeployStackRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DeployStackResponse>): grpc.ClientUnaryCall;
  DeployStack(argument: _swarm_v1_DeployStackRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_DeployStackResponse>): grpc.ClientUnaryCall;
  DeployStack(argument: _swarm_v1_DeployStackRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DeployStackResponse>): grpc.ClientUnaryCall;
  DeployStack(argument: _swarm_v1_DeployStackRequestInput, callback: grpc.requestCallback<_swarm_v1_DeployStackResponse>): grpc.ClientUnaryCall;
  deployStack(argument: _swarm_v1_DeployStackRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DeployStackResponse>): grpc.ClientUnaryCall;
  deployStack(argument: _swarm_v1_DeployStackRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_DeployStackResponse>): grpc.ClientUnaryCall;
  deployStack(argument: _swarm_v1_DeployStackRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DeployStackResponse>): grpc.ClientUnaryCall;
  deployStack(argument: _swarm_v1_DeployStackRequestInput, callback: grpc.requestCallback<_swarm_v1_DeployStackResponse>): grpc.ClientUnaryCall;
  
  EndRun(argument: _swarm_v1_EndRunRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_EndRunResponse>): grpc.ClientUnaryCall;
  EndRun(argument: _swarm_v1_EndRunRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_EndRunResponse>): grpc.ClientUnaryCall;
  EndRun(argument: _swarm_v1_EndRunRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_EndRunResponse>): grpc.ClientUnaryCall;
  EndRun(argument: _swarm_v1_EndRunRequestInput, callback: grpc.requestCallback<_swarm_v1_EndRunResponse>): grpc.ClientUnaryCall;
  endRun(argument: _swarm_v1_EndRunRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_EndRunResponse>): grpc.ClientUnaryCall;
  endRun(argument: _swarm_v1_EndRunRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_EndRunResponse>): grpc.ClientUnaryCall;
  endRun(argument: _swarm_v1_EndRunRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_EndRunResponse>): grpc.ClientUnaryCall;
  endRun(argument: _swarm_v1_EndRunRequestInput, callback: grpc.requestCallback<_swarm_v1_EndRunResponse>): grpc.ClientUnaryCall;
  
  EndSilence(argument: _swarm_v1_EndSilenceRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Silence>): grpc.ClientUnaryCall;
  EndSilence(argument: _swarm_v1_EndSilenceRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Silence>): grpc.ClientUnaryCall;
  EndSilence(argument: _swarm_v1_EndSilenceRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Silence>): grpc.ClientUnaryCall;
  EndSilence(argument: _swarm_v1_EndSilenceRequestInput, callback: grpc.requestCallback<_swarm_v1_Silence>): grpc.ClientUnaryCall;
  endSilence(argument: _swarm_v1_EndSilenceRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Silence>): grpc.ClientUnaryCall;
  endSilence(argument: _swarm_v1_EndSilenceRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Silence>): grpc.ClientUnaryCall;
  endSilence(argument: _swarm_v1_EndSilenceRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Silence>): grpc.ClientUnaryCall;
  endSilence(argument: _swarm_v1_EndSilenceRequestInput, callback: grpc.requestCallback<_swarm_v1_Silence>): grpc.ClientUnaryCall;
  
  ExplainTask(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ExplainTaskResponse>): grpc.ClientUnaryCall;
  ExplainTask(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ExplainTaskResponse>): grpc.ClientUnaryCall;
  ExplainTask(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ExplainTaskResponse>): grpc.ClientUnaryCall;
  ExplainTask(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_ExplainTaskResponse>): grpc.ClientUnaryCall;
  explainTask(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ExplainTaskResponse>): grpc.ClientUnaryCall;
  explainTask(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ExplainTaskResponse>): grpc.ClientUnaryCall;
  explainTask(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ExplainTaskResponse>): grpc.ClientUnaryCall;
  explainTask(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_ExplainTaskResponse>): grpc.ClientUnaryCall;
  
  ExtractBackup(argument: _swarm_v1_ExtractBackupRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ExtractBackupResponse>;
  ExtractBackup(argument: _swarm_v1_ExtractBackupRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ExtractBackupResponse>;
  extractBackup(argument: _swarm_v1_ExtractBackupRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ExtractBackupResponse>;
  extractBackup(argument: _swarm_v1_ExtractBackupRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ExtractBackupResponse>;
  
  FindComposeProjects(argument: _swarm_v1_FindComposeProjectsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FindComposeProjectsResponse>): grpc.ClientUnaryCall;
  FindComposeProjects(argument: _swarm_v1_FindComposeProjectsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_FindComposeProjectsResponse>): grpc.ClientUnaryCall;
  FindComposeProjects(argument: _swarm_v1_FindComposeProjectsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FindComposeProjectsResponse>): grpc.ClientUnaryCall;
  FindComposeProjects(argument: _swarm_v1_FindComposeProjectsRequestInput, callback: grpc.requestCallback<_swarm_v1_FindComposeProjectsResponse>): grpc.ClientUnaryCall;
  findComposeProjects(argument: _swarm_v1_FindComposeProjectsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FindComposeProjectsResponse>): grpc.ClientUnaryCall;
  findComposeProjects(argument: _swarm_v1_FindComposeProjectsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_FindComposeProjectsResponse>): grpc.ClientUnaryCall;
  findComposeProjects(argument: _swarm_v1_FindComposeProjectsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FindComposeProjectsResponse>): grpc.ClientUnaryCall;
  findComposeProjects(argument: _swarm_v1_FindComposeProjectsRequestInput, callback: grpc.requestCallback<_swarm_v1_FindComposeProjectsResponse>): grpc.ClientUnaryCall;
  
  FindHostPaths(argument: _swarm_v1_FindHostPathsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FindHostPathsResponse>): grpc.ClientUnaryCall;
  FindHostPaths(argument: _swarm_v1_FindHostPathsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_FindHostPathsResponse>): grpc.ClientUnaryCall;
  FindHostPaths(argument: _swarm_v1_FindHostPathsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FindHostPathsResponse>): grpc.ClientUnaryCall;
  FindHostPaths(argument: _swarm_v1_FindHostPathsRequestInput, callback: grpc.requestCallback<_swarm_v1_FindHostPathsResponse>): grpc.ClientUnaryCall;
  findHostPaths(argument: _swarm_v1_FindHostPathsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FindHostPathsResponse>): grpc.ClientUnaryCall;
  findHostPaths(argument: _swarm_v1_FindHostPathsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_FindHostPathsResponse>): grpc.ClientUnaryCall;
  findHostPaths(argument: _swarm_v1_FindHostPathsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FindHostPathsResponse>): grpc.ClientUnaryCall;
  findHostPaths(argument: _swarm_v1_FindHostPathsRequestInput, callback: grpc.requestCallback<_swarm_v1_FindHostPathsResponse>): grpc.ClientUnaryCall;
  
  FindImageVolumes(argument: _swarm_v1_FindImageVolumesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FindImageVolumesResponse>): grpc.ClientUnaryCall;
  FindImageVolumes(argument: _swarm_v1_FindImageVolumesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_FindImageVolumesResponse>): grpc.ClientUnaryCall;
  FindImageVolumes(argument: _swarm_v1_FindImageVolumesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FindImageVolumesResponse>): grpc.ClientUnaryCall;
  FindImageVolumes(argument: _swarm_v1_FindImageVolumesRequestInput, callback: grpc.requestCallback<_swarm_v1_FindImageVolumesResponse>): grpc.ClientUnaryCall;
  findImageVolumes(argument: _swarm_v1_FindImageVolumesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FindImageVolumesResponse>): grpc.ClientUnaryCall;
  findImageVolumes(argument: _swarm_v1_FindImageVolumesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_FindImageVolumesResponse>): grpc.ClientUnaryCall;
  findImageVolumes(argument: _swarm_v1_FindImageVolumesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FindImageVolumesResponse>): grpc.ClientUnaryCall;
  findImageVolumes(argument: _swarm_v1_FindImageVolumesRequestInput, callback: grpc.requestCallback<_swarm_v1_FindImageVolumesResponse>): grpc.ClientUnaryCall;
  
  FindListeners(argument: _swarm_v1_FindListenersRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FindListenersResponse>): grpc.ClientUnaryCall;
  FindListeners(argument: _swarm_v1_FindListenersRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_FindListenersResponse>): grpc.ClientUnaryCall;
  FindListeners(argument: _swarm_v1_FindListenersRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FindListenersResponse>): grpc.ClientUnaryCall;
  FindListeners(argument: _swarm_v1_FindListenersRequestInput, callback: grpc.requestCallback<_swarm_v1_FindListenersResponse>): grpc.ClientUnaryCall;
  findListeners(argument: _swarm_v1_FindListenersRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FindListenersResponse>): grpc.ClientUnaryCall;
  findListeners(argument: _swarm_v1_FindListenersRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_FindListenersResponse>): grpc.ClientUnaryCall;
  findListeners(argument: _swarm_v1_FindListenersRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FindListenersResponse>): grpc.ClientUnaryCall;
  findListeners(argument: _swarm_v1_FindListenersRequestInput, callback: grpc.requestCallback<_swarm_v1_FindListenersResponse>): grpc.ClientUnaryCall;
  
  FindProjectVolumes(argument: _swarm_v1_FindProjectVolumesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FindProjectVolumesResponse>): grpc.ClientUnaryCall;
  FindProjectVolumes(argument: _swarm_v1_FindProjectVolumesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_FindProjectVolumesResponse>): grpc.ClientUnaryCall;
  FindProjectVolumes(argument: _swarm_v1_FindProjectVolumesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FindProjectVolumesResponse>): grpc.ClientUnaryCall;
  FindProjectVolumes(argument: _swarm_v1_FindProjectVolumesRequestInput, callback: grpc.requestCallback<_swarm_v1_FindProjectVolumesResponse>): grpc.ClientUnaryCall;
  findProjectVolumes(argument: _swarm_v1_FindProjectVolumesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FindProjectVolumesResponse>): grpc.ClientUnaryCall;
  findProjectVolumes(argument: _swarm_v1_FindProjectVolumesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_FindProjectVolumesResponse>): grpc.ClientUnaryCall;
  findProjectVolumes(argument: _swarm_v1_FindProjectVolumesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FindProjectVolumesResponse>): grpc.ClientUnaryCall;
  findProjectVolumes(argument: _swarm_v1_FindProjectVolumesRequestInput, callback: grpc.requestCallback<_swarm_v1_FindProjectVolumesResponse>): grpc.ClientUnaryCall;
  
  FollowRun(argument: _swarm_v1_FollowRunRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Task>): grpc.ClientUnaryCall;
  FollowRun(argument: _swarm_v1_FollowRunRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Task>): grpc.ClientUnaryCall;
  FollowRun(argument: _swarm_v1_FollowRunRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Task>): grpc.ClientUnaryCall;
  FollowRun(argument: _swarm_v1_FollowRunRequestInput, callback: grpc.requestCallback<_swarm_v1_Task>): grpc.ClientUnaryCall;
  followRun(argument: _swarm_v1_FollowRunRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Task>): grpc.ClientUnaryCall;
  followRun(argument: _swarm_v1_FollowRunRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Task>): grpc.ClientUnaryCall;
  followRun(argument: _swarm_v1_FollowRunRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Task>): grpc.ClientUnaryCall;
  followRun(argument: _swarm_v1_FollowRunRequestInput, callback: grpc.requestCallback<_swarm_v1_Task>): grpc.ClientUnaryCall;
  
  FollowStack(argument: _swarm_v1_FollowStackRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_StackFollow>): grpc.ClientUnaryCall;
  FollowStack(argument: _swarm_v1_FollowStackRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_StackFollow>): grpc.ClientUnaryCall;
  FollowStack(argument: _swarm_v1_FollowStackRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_StackFollow>): grpc.ClientUnaryCall;
  FollowStack(argument: _swarm_v1_FollowStackRequestInput, callback: grpc.requestCallback<_swarm_v1_StackFollow>): grpc.ClientUnaryCall;
  followStack(argument: _swarm_v1_FollowStackRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_StackFollow>): grpc.ClientUnaryCall;
  followStack(argument: _swarm_v1_FollowStackRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_StackFollow>): grpc.ClientUnaryCall;
  followStack(argument: _swarm_v1_FollowStackRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_StackFollow>): grpc.ClientUnaryCall;
  followStack(argument: _swarm_v1_FollowStackRequestInput, callback: grpc.requestCallback<_swarm_v1_StackFollow>): grpc.ClientUnaryCall;
  
  GetBackupTarget(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupTarget>): grpc.ClientUnaryCall;
  GetBackupTarget(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_BackupTarget>): grpc.ClientUnaryCall;
  GetBackupTarget(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupTarget>): grpc.ClientUnaryCall;
  GetBackupTarget(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_BackupTarget>): grpc.ClientUnaryCall;
  getBackupTarget(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupTarget>): grpc.ClientUnaryCall;
  getBackupTarget(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_BackupTarget>): grpc.ClientUnaryCall;
  getBackupTarget(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupTarget>): grpc.ClientUnaryCall;
  getBackupTarget(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_BackupTarget>): grpc.ClientUnaryCall;
  
  GetBuildSecrets(argument: _swarm_v1_GetBuildSecretsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetBuildSecretsResponse>): grpc.ClientUnaryCall;
  GetBuildSecrets(argument: _swarm_v1_GetBuildSecretsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_GetBuildSecretsResponse>): grpc.ClientUnaryCall;
  GetBuildSecrets(argument: _swarm_v1_GetBuildSecretsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetBuildSecretsResponse>): grpc.ClientUnaryCall;
  GetBuildSecrets(argument: _swarm_v1_GetBuildSecretsRequestInput, callback: grpc.requestCallback<_swarm_v1_GetBuildSecretsResponse>): grpc.ClientUnaryCall;
  getBuildSecrets(argument: _swarm_v1_GetBuildSecretsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetBuildSecretsResponse>): grpc.ClientUnaryCall;
  getBuildSecrets(argument: _swarm_v1_GetBuildSecretsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_GetBuildSecretsResponse>): grpc.ClientUnaryCall;
  getBuildSecrets(argument: _swarm_v1_GetBuildSecretsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetBuildSecretsResponse>): grpc.ClientUnaryCall;
  getBuildSecrets(argument: _swarm_v1_GetBuildSecretsRequestInput, callback: grpc.requestCallback<_swarm_v1_GetBuildSecretsResponse>): grpc.ClientUnaryCall;
  
  GetCluster(argument: _swarm_v1_GetClusterRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Cluster>): grpc.ClientUnaryCall;
  GetCluster(argument: _swarm_v1_GetClusterRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Cluster>): grpc.ClientUnaryCall;
  GetCluster(argument: _swarm_v1_GetClusterRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Cluster>): grpc.ClientUnaryCall;
  GetCluster(argument: _swarm_v1_GetClusterRequestInput, callback: grpc.requestCallback<_swarm_v1_Cluster>): grpc.ClientUnaryCall;
  getCluster(argument: _swarm_v1_GetClusterRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Cluster>): grpc.ClientUnaryCall;
  getCluster(argument: _swarm_v1_GetClusterRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Cluster>): grpc.ClientUnaryCall;
  getCluster(argument: _swarm_v1_GetClusterRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Cluster>): grpc.ClientUnaryCall;
  getCluster(argument: _swarm_v1_GetClusterRequestInput, callback: grpc.requestCallback<_swarm_v1_Cluster>): grpc.ClientUnaryCall;
  
  GetConfig(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  GetConfig(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  GetConfig(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  GetConfig(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  getConfig(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  getConfig(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  getConfig(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  getConfig(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  
  GetDnsZone(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  GetDnsZone(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  GetDnsZone(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  GetDnsZone(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  getDnsZone(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  getDnsZone(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  getDnsZone(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  getDnsZone(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  
  GetHealth(argument: _swarm_v1_GetHealthRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Health>): grpc.ClientUnaryCall;
  GetHealth(argument: _swarm_v1_GetHealthRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Health>): grpc.ClientUnaryCall;
  GetHealth(argument: _swarm_v1_GetHealthRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Health>): grpc.ClientUnaryCall;
  GetHealth(argument: _swarm_v1_GetHealthRequestInput, callback: grpc.requestCallback<_swarm_v1_Health>): grpc.ClientUnaryCall;
  getHealth(argument: _swarm_v1_GetHealthRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Health>): grpc.ClientUnaryCall;
  getHealth(argument: _swarm_v1_GetHealthRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Health>): grpc.ClientUnaryCall;
  getHealth(argument: _swarm_v1_GetHealthRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Health>): grpc.ClientUnaryCall;
  getHealth(argument: _swarm_v1_GetHealthRequestInput, callback: grpc.requestCallback<_swarm_v1_Health>): grpc.ClientUnaryCall;
  
  GetNetwork(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetNetworkResponse>): grpc.ClientUnaryCall;
  GetNetwork(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_GetNetworkResponse>): grpc.ClientUnaryCall;
  GetNetwork(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetNetworkResponse>): grpc.ClientUnaryCall;
  GetNetwork(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_GetNetworkResponse>): grpc.ClientUnaryCall;
  getNetwork(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetNetworkResponse>): grpc.ClientUnaryCall;
  getNetwork(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_GetNetworkResponse>): grpc.ClientUnaryCall;
  getNetwork(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetNetworkResponse>): grpc.ClientUnaryCall;
  getNetwork(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_GetNetworkResponse>): grpc.ClientUnaryCall;
  
  GetNode(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Node>): grpc.ClientUnaryCall;
  GetNode(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Node>): grpc.ClientUnaryCall;
  GetNode(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Node>): grpc.ClientUnaryCall;
  GetNode(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_Node>): grpc.ClientUnaryCall;
  getNode(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Node>): grpc.ClientUnaryCall;
  getNode(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Node>): grpc.ClientUnaryCall;
  getNode(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Node>): grpc.ClientUnaryCall;
  getNode(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_Node>): grpc.ClientUnaryCall;
  
  GetRevisionNeeds(argument: _swarm_v1_GetRevisionNeedsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RevisionNeeds>): grpc.ClientUnaryCall;
  GetRevisionNeeds(argument: _swarm_v1_GetRevisionNeedsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RevisionNeeds>): grpc.ClientUnaryCall;
  GetRevisionNeeds(argument: _swarm_v1_GetRevisionNeedsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RevisionNeeds>): grpc.ClientUnaryCall;
  GetRevisionNeeds(argument: _swarm_v1_GetRevisionNeedsRequestInput, callback: grpc.requestCallback<_swarm_v1_RevisionNeeds>): grpc.ClientUnaryCall;
  getRevisionNeeds(argument: _swarm_v1_GetRevisionNeedsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RevisionNeeds>): grpc.ClientUnaryCall;
  getRevisionNeeds(argument: _swarm_v1_GetRevisionNeedsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RevisionNeeds>): grpc.ClientUnaryCall;
  getRevisionNeeds(argument: _swarm_v1_GetRevisionNeedsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RevisionNeeds>): grpc.ClientUnaryCall;
  getRevisionNeeds(argument: _swarm_v1_GetRevisionNeedsRequestInput, callback: grpc.requestCallback<_swarm_v1_RevisionNeeds>): grpc.ClientUnaryCall;
  
  GetSecret(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  GetSecret(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  GetSecret(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  GetSecret(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  getSecret(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  getSecret(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  getSecret(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  getSecret(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  
  GetService(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  GetService(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  GetService(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  GetService(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  getService(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  getService(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  getService(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  getService(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  
  GetStackDefinition(argument: _swarm_v1_GetStackDefinitionRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetStackDefinitionResponse>): grpc.ClientUnaryCall;
  GetStackDefinition(argument: _swarm_v1_GetStackDefinitionRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_GetStackDefinitionResponse>): grpc.ClientUnaryCall;
  GetStackDefinition(argument: _swarm_v1_GetStackDefinitionRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetStackDefinitionResponse>): grpc.ClientUnaryCall;
  GetStackDefinition(argument: _swarm_v1_GetStackDefinitionRequestInput, callback: grpc.requestCallback<_swarm_v1_GetStackDefinitionResponse>): grpc.ClientUnaryCall;
  getStackDefinition(argument: _swarm_v1_GetStackDefinitionRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetStackDefinitionResponse>): grpc.ClientUnaryCall;
  getStackDefinition(argument: _swarm_v1_GetStackDefinitionRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_GetStackDefinitionResponse>): grpc.ClientUnaryCall;
  getStackDefinition(argument: _swarm_v1_GetStackDefinitionRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetStackDefinitionResponse>): grpc.ClientUnaryCall;
  getStackDefinition(argument: _swarm_v1_GetStackDefinitionRequestInput, callback: grpc.requestCallback<_swarm_v1_GetStackDefinitionResponse>): grpc.ClientUnaryCall;
  
  GetTask(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Task>): grpc.ClientUnaryCall;
  GetTask(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Task>): grpc.ClientUnaryCall;
  GetTask(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Task>): grpc.ClientUnaryCall;
  GetTask(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_Task>): grpc.ClientUnaryCall;
  getTask(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Task>): grpc.ClientUnaryCall;
  getTask(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Task>): grpc.ClientUnaryCall;
  getTask(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Task>): grpc.ClientUnaryCall;
  getTask(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_Task>): grpc.ClientUnaryCall;
  
  GetUnlockKey(argument: _swarm_v1_GetUnlockKeyRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetUnlockKeyResponse>): grpc.ClientUnaryCall;
  GetUnlockKey(argument: _swarm_v1_GetUnlockKeyRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_GetUnlockKeyResponse>): grpc.ClientUnaryCall;
  GetUnlockKey(argument: _swarm_v1_GetUnlockKeyRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetUnlockKeyResponse>): grpc.ClientUnaryCall;
  GetUnlockKey(argument: _swarm_v1_GetUnlockKeyRequestInput, callback: grpc.requestCallback<_swarm_v1_GetUnlockKeyResponse>): grpc.ClientUnaryCall;
  getUnlockKey(argument: _swarm_v1_GetUnlockKeyRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetUnlockKeyResponse>): grpc.ClientUnaryCall;
  getUnlockKey(argument: _swarm_v1_GetUnlockKeyRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_GetUnlockKeyResponse>): grpc.ClientUnaryCall;
  getUnlockKey(argument: _swarm_v1_GetUnlockKeyRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetUnlockKeyResponse>): grpc.ClientUnaryCall;
  getUnlockKey(argument: _swarm_v1_GetUnlockKeyRequestInput, callback: grpc.requestCallback<_swarm_v1_GetUnlockKeyResponse>): grpc.ClientUnaryCall;
  
  GetUsage(argument: _swarm_v1_GetUsageRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetUsageResponse>): grpc.ClientUnaryCall;
  GetUsage(argument: _swarm_v1_GetUsageRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_GetUsageResponse>): grpc.ClientUnaryCall;
  GetUsage(argument: _swarm_v1_GetUsageRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetUsageResponse>): grpc.ClientUnaryCall;
  GetUsage(argument: _swarm_v1_GetUsageRequestInput, callback: grpc.requestCallback<_swarm_v1_GetUsageResponse>): grpc.ClientUnaryCall;
  getUsage(argument: _swarm_v1_GetUsageRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetUsageResponse>): grpc.ClientUnaryCall;
  getUsage(argument: _swarm_v1_GetUsageRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_GetUsageResponse>): grpc.ClientUnaryCall;
  getUsage(argument: _swarm_v1_GetUsageRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetUsageResponse>): grpc.ClientUnaryCall;
  getUsage(argument: _swarm_v1_GetUsageRequestInput, callback: grpc.requestCallback<_swarm_v1_GetUsageResponse>): grpc.ClientUnaryCall;
  
  GetVolume(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  GetVolume(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  GetVolume(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  GetVolume(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  getVolume(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  getVolume(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  getVolume(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  getVolume(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  
  IssueApiCertificate(argument: _swarm_v1_IssueApiCertificateRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_IssueApiCertificateResponse>): grpc.ClientUnaryCall;
  IssueApiCertificate(argument: _swarm_v1_IssueApiCertificateRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_IssueApiCertificateResponse>): grpc.ClientUnaryCall;
  IssueApiCertificate(argument: _swarm_v1_IssueApiCertificateRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_IssueApiCertificateResponse>): grpc.ClientUnaryCall;
  IssueApiCertificate(argument: _swarm_v1_IssueApiCertificateRequestInput, callback: grpc.requestCallback<_swarm_v1_IssueApiCertificateResponse>): grpc.ClientUnaryCall;
  issueApiCertificate(argument: _swarm_v1_IssueApiCertificateRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_IssueApiCertificateResponse>): grpc.ClientUnaryCall;
  issueApiCertificate(argument: _swarm_v1_IssueApiCertificateRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_IssueApiCertificateResponse>): grpc.ClientUnaryCall;
  issueApiCertificate(argument: _swarm_v1_IssueApiCertificateRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_IssueApiCertificateResponse>): grpc.ClientUnaryCall;
  issueApiCertificate(argument: _swarm_v1_IssueApiCertificateRequestInput, callback: grpc.requestCallback<_swarm_v1_IssueApiCertificateResponse>): grpc.ClientUnaryCall;
  
  IssueRecoveryKey(argument: _swarm_v1_IssueRecoveryKeyRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_IssueRecoveryKeyResponse>): grpc.ClientUnaryCall;
  IssueRecoveryKey(argument: _swarm_v1_IssueRecoveryKeyRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_IssueRecoveryKeyResponse>): grpc.ClientUnaryCall;
  IssueRecoveryKey(argument: _swarm_v1_IssueRecoveryKeyRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_IssueRecoveryKeyResponse>): grpc.ClientUnaryCall;
  IssueRecoveryKey(argument: _swarm_v1_IssueRecoveryKeyRequestInput, callback: grpc.requestCallback<_swarm_v1_IssueRecoveryKeyResponse>): grpc.ClientUnaryCall;
  issueRecoveryKey(argument: _swarm_v1_IssueRecoveryKeyRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_IssueRecoveryKeyResponse>): grpc.ClientUnaryCall;
  issueRecoveryKey(argument: _swarm_v1_IssueRecoveryKeyRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_IssueRecoveryKeyResponse>): grpc.ClientUnaryCall;
  issueRecoveryKey(argument: _swarm_v1_IssueRecoveryKeyRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_IssueRecoveryKeyResponse>): grpc.ClientUnaryCall;
  issueRecoveryKey(argument: _swarm_v1_IssueRecoveryKeyRequestInput, callback: grpc.requestCallback<_swarm_v1_IssueRecoveryKeyResponse>): grpc.ClientUnaryCall;
  
  ListAlertChannels(argument: _swarm_v1_ListAlertChannelsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListAlertChannelsResponse>): grpc.ClientUnaryCall;
  ListAlertChannels(argument: _swarm_v1_ListAlertChannelsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListAlertChannelsResponse>): grpc.ClientUnaryCall;
  ListAlertChannels(argument: _swarm_v1_ListAlertChannelsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListAlertChannelsResponse>): grpc.ClientUnaryCall;
  ListAlertChannels(argument: _swarm_v1_ListAlertChannelsRequestInput, callback: grpc.requestCallback<_swarm_v1_ListAlertChannelsResponse>): grpc.ClientUnaryCall;
  listAlertChannels(argument: _swarm_v1_ListAlertChannelsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListAlertChannelsResponse>): grpc.ClientUnaryCall;
  listAlertChannels(argument: _swarm_v1_ListAlertChannelsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListAlertChannelsResponse>): grpc.ClientUnaryCall;
  listAlertChannels(argument: _swarm_v1_ListAlertChannelsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListAlertChannelsResponse>): grpc.ClientUnaryCall;
  listAlertChannels(argument: _swarm_v1_ListAlertChannelsRequestInput, callback: grpc.requestCallback<_swarm_v1_ListAlertChannelsResponse>): grpc.ClientUnaryCall;
  
  ListAnonymousVolumes(argument: _swarm_v1_ListAnonymousVolumesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListAnonymousVolumesResponse>): grpc.ClientUnaryCall;
  ListAnonymousVolumes(argument: _swarm_v1_ListAnonymousVolumesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListAnonymousVolumesResponse>): grpc.ClientUnaryCall;
  ListAnonymousVolumes(argument: _swarm_v1_ListAnonymousVolumesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListAnonymousVolumesResponse>): grpc.ClientUnaryCall;
  ListAnonymousVolumes(argument: _swarm_v1_ListAnonymousVolumesRequestInput, callback: grpc.requestCallback<_swarm_v1_ListAnonymousVolumesResponse>): grpc.ClientUnaryCall;
  listAnonymousVolumes(argument: _swarm_v1_ListAnonymousVolumesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListAnonymousVolumesResponse>): grpc.ClientUnaryCall;
  listAnonymousVolumes(argument: _swarm_v1_ListAnonymousVolumesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListAnonymousVolumesResponse>): grpc.ClientUnaryCall;
  listAnonymousVolumes(argument: _swarm_v1_ListAnonymousVolumesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListAnonymousVolumesResponse>): grpc.ClientUnaryCall;
  listAnonymousVolumes(argument: _swarm_v1_ListAnonymousVolumesRequestInput, callback: grpc.requestCallback<_swarm_v1_ListAnonymousVolumesResponse>): grpc.ClientUnaryCall;
  
  ListBackupSets(argument: _swarm_v1_ListBackupSetsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListBackupSetsResponse>): grpc.ClientUnaryCall;
  ListBackupSets(argument: _swarm_v1_ListBackupSetsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListBackupSetsResponse>): grpc.ClientUnaryCall;
  ListBackupSets(argument: _swarm_v1_ListBackupSetsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListBackupSetsResponse>): grpc.ClientUnaryCall;
  ListBackupSets(argument: _swarm_v1_ListBackupSetsRequestInput, callback: grpc.requestCallback<_swarm_v1_ListBackupSetsResponse>): grpc.ClientUnaryCall;
  listBackupSets(argument: _swarm_v1_ListBackupSetsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListBackupSetsResponse>): grpc.ClientUnaryCall;
  listBackupSets(argument: _swarm_v1_ListBackupSetsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListBackupSetsResponse>): grpc.ClientUnaryCall;
  listBackupSets(argument: _swarm_v1_ListBackupSetsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListBackupSetsResponse>): grpc.ClientUnaryCall;
  listBackupSets(argument: _swarm_v1_ListBackupSetsRequestInput, callback: grpc.requestCallback<_swarm_v1_ListBackupSetsResponse>): grpc.ClientUnaryCall;
  
  ListBackupTargets(argument: _swarm_v1_ListBackupTargetsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListBackupTargetsResponse>): grpc.ClientUnaryCall;
  ListBackupTargets(argument: _swarm_v1_ListBackupTargetsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListBackupTargetsResponse>): grpc.ClientUnaryCall;
  ListBackupTargets(argument: _swarm_v1_ListBackupTargetsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListBackupTargetsResponse>): grpc.ClientUnaryCall;
  ListBackupTargets(argument: _swarm_v1_ListBackupTargetsRequestInput, callback: grpc.requestCallback<_swarm_v1_ListBackupTargetsResponse>): grpc.ClientUnaryCall;
  listBackupTargets(argument: _swarm_v1_ListBackupTargetsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListBackupTargetsResponse>): grpc.ClientUnaryCall;
  listBackupTargets(argument: _swarm_v1_ListBackupTargetsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListBackupTargetsResponse>): grpc.ClientUnaryCall;
  listBackupTargets(argument: _swarm_v1_ListBackupTargetsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListBackupTargetsResponse>): grpc.ClientUnaryCall;
  listBackupTargets(argument: _swarm_v1_ListBackupTargetsRequestInput, callback: grpc.requestCallback<_swarm_v1_ListBackupTargetsResponse>): grpc.ClientUnaryCall;
  
  ListBackups(argument: _swarm_v1_ListBackupsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListBackupsResponse>): grpc.ClientUnaryCall;
  ListBackups(argument: _swarm_v1_ListBackupsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListBackupsResponse>): grpc.ClientUnaryCall;
  ListBackups(argument: _swarm_v1_ListBackupsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListBackupsResponse>): grpc.ClientUnaryCall;
  ListBackups(argument: _swarm_v1_ListBackupsRequestInput, callback: grpc.requestCallback<_swarm_v1_ListBackupsResponse>): grpc.ClientUnaryCall;
  listBackups(argument: _swarm_v1_ListBackupsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListBackupsResponse>): grpc.ClientUnaryCall;
  listBackups(argument: _swarm_v1_ListBackupsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListBackupsResponse>): grpc.ClientUnaryCall;
  listBackups(argument: _swarm_v1_ListBackupsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListBackupsResponse>): grpc.ClientUnaryCall;
  listBackups(argument: _swarm_v1_ListBackupsRequestInput, callback: grpc.requestCallback<_swarm_v1_ListBackupsResponse>): grpc.ClientUnaryCall;
  
  ListConfigs(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListConfigsResponse>): grpc.ClientUnaryCall;
  ListConfigs(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListConfigsResponse>): grpc.ClientUnaryCall;
  ListConfigs(argument: _swarm_v1_ListRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListConfigsResponse>): grpc.ClientUnaryCall;
  ListConfigs(argument: _swarm_v1_ListRequestInput, callback: grpc.requestCallback<_swarm_v1_ListConfigsResponse>): grpc.ClientUnaryCall;
  listConfigs(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListConfigsResponse>): grpc.ClientUnaryCall;
  listConfigs(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListConfigsResponse>): grpc.ClientUnaryCall;
  listConfigs(argument: _swarm_v1_ListRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListConfigsResponse>): grpc.ClientUnaryCall;
  listConfigs(argument: _swarm_v1_ListRequestInput, callback: grpc.requestCallback<_swarm_v1_ListConfigsResponse>): grpc.ClientUnaryCall;
  
  ListDnsZones(argument: _swarm_v1_ListDnsZonesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListDnsZonesResponse>): grpc.ClientUnaryCall;
  ListDnsZones(argument: _swarm_v1_ListDnsZonesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListDnsZonesResponse>): grpc.ClientUnaryCall;
  ListDnsZones(argument: _swarm_v1_ListDnsZonesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListDnsZonesResponse>): grpc.ClientUnaryCall;
  ListDnsZones(argument: _swarm_v1_ListDnsZonesRequestInput, callback: grpc.requestCallback<_swarm_v1_ListDnsZonesResponse>): grpc.ClientUnaryCall;
  listDnsZones(argument: _swarm_v1_ListDnsZonesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListDnsZonesResponse>): grpc.ClientUnaryCall;
  listDnsZones(argument: _swarm_v1_ListDnsZonesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListDnsZonesResponse>): grpc.ClientUnaryCall;
  listDnsZones(argument: _swarm_v1_ListDnsZonesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListDnsZonesResponse>): grpc.ClientUnaryCall;
  listDnsZones(argument: _swarm_v1_ListDnsZonesRequestInput, callback: grpc.requestCallback<_swarm_v1_ListDnsZonesResponse>): grpc.ClientUnaryCall;
  
  ListGrants(argument: _swarm_v1_ListGrantsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Grants>): grpc.ClientUnaryCall;
  ListGrants(argument: _swarm_v1_ListGrantsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Grants>): grpc.ClientUnaryCall;
  ListGrants(argument: _swarm_v1_ListGrantsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Grants>): grpc.ClientUnaryCall;
  ListGrants(argument: _swarm_v1_ListGrantsRequestInput, callback: grpc.requestCallback<_swarm_v1_Grants>): grpc.ClientUnaryCall;
  listGrants(argument: _swarm_v1_ListGrantsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Grants>): grpc.ClientUnaryCall;
  listGrants(argument: _swarm_v1_ListGrantsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Grants>): grpc.ClientUnaryCall;
  listGrants(argument: _swarm_v1_ListGrantsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Grants>): grpc.ClientUnaryCall;
  listGrants(argument: _swarm_v1_ListGrantsRequestInput, callback: grpc.requestCallback<_swarm_v1_Grants>): grpc.ClientUnaryCall;
  
  ListNetworks(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListNetworksResponse>): grpc.ClientUnaryCall;
  ListNetworks(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListNetworksResponse>): grpc.ClientUnaryCall;
  ListNetworks(argument: _swarm_v1_ListRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListNetworksResponse>): grpc.ClientUnaryCall;
  ListNetworks(argument: _swarm_v1_ListRequestInput, callback: grpc.requestCallback<_swarm_v1_ListNetworksResponse>): grpc.ClientUnaryCall;
  listNetworks(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListNetworksResponse>): grpc.ClientUnaryCall;
  listNetworks(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListNetworksResponse>): grpc.ClientUnaryCall;
  listNetworks(argument: _swarm_v1_ListRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListNetworksResponse>): grpc.ClientUnaryCall;
  listNetworks(argument: _swarm_v1_ListRequestInput, callback: grpc.requestCallback<_swarm_v1_ListNetworksResponse>): grpc.ClientUnaryCall;
  
  ListNodes(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListNodesResponse>): grpc.ClientUnaryCall;
  ListNodes(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListNodesResponse>): grpc.ClientUnaryCall;
  ListNodes(argument: _swarm_v1_ListRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListNodesResponse>): grpc.ClientUnaryCall;
  ListNodes(argument: _swarm_v1_ListRequestInput, callback: grpc.requestCallback<_swarm_v1_ListNodesResponse>): grpc.ClientUnaryCall;
  listNodes(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListNodesResponse>): grpc.ClientUnaryCall;
  listNodes(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListNodesResponse>): grpc.ClientUnaryCall;
  listNodes(argument: _swarm_v1_ListRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListNodesResponse>): grpc.ClientUnaryCall;
  listNodes(argument: _swarm_v1_ListRequestInput, callback: grpc.requestCallback<_swarm_v1_ListNodesResponse>): grpc.ClientUnaryCall;
  
  ListRemovedStacks(argument: _swarm_v1_ListRemovedStacksRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListRemovedStacksResponse>): grpc.ClientUnaryCall;
  ListRemovedStacks(argument: _swarm_v1_ListRemovedStacksRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListRemovedStacksResponse>): grpc.ClientUnaryCall;
  ListRemovedStacks(argument: _swarm_v1_ListRemovedStacksRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListRemovedStacksResponse>): grpc.ClientUnaryCall;
  ListRemovedStacks(argument: _swarm_v1_ListRemovedStacksRequestInput, callback: grpc.requestCallback<_swarm_v1_ListRemovedStacksResponse>): grpc.ClientUnaryCall;
  listRemovedStacks(argument: _swarm_v1_ListRemovedStacksRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListRemovedStacksResponse>): grpc.ClientUnaryCall;
  listRemovedStacks(argument: _swarm_v1_ListRemovedStacksRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListRemovedStacksResponse>): grpc.ClientUnaryCall;
  listRemovedStacks(argument: _swarm_v1_ListRemovedStacksRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListRemovedStacksResponse>): grpc.ClientUnaryCall;
  listRemovedStacks(argument: _swarm_v1_ListRemovedStacksRequestInput, callback: grpc.requestCallback<_swarm_v1_ListRemovedStacksResponse>): grpc.ClientUnaryCall;
  
  ListRoutes(argument: _swarm_v1_ListRoutesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListRoutesResponse>): grpc.ClientUnaryCall;
  ListRoutes(argument: _swarm_v1_ListRoutesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListRoutesResponse>): grpc.ClientUnaryCall;
  ListRoutes(argument: _swarm_v1_ListRoutesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListRoutesResponse>): grpc.ClientUnaryCall;
  ListRoutes(argument: _swarm_v1_ListRoutesRequestInput, callback: grpc.requestCallback<_swarm_v1_ListRoutesResponse>): grpc.ClientUnaryCall;
  listRoutes(argument: _swarm_v1_ListRoutesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListRoutesResponse>): grpc.ClientUnaryCall;
  listRoutes(argument: _swarm_v1_ListRoutesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListRoutesResponse>): grpc.ClientUnaryCall;
  listRoutes(argument: _swarm_v1_ListRoutesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListRoutesResponse>): grpc.ClientUnaryCall;
  listRoutes(argument: _swarm_v1_ListRoutesRequestInput, callback: grpc.requestCallback<_swarm_v1_ListRoutesResponse>): grpc.ClientUnaryCall;
  
  ListSecrets(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListSecretsResponse>): grpc.ClientUnaryCall;
  ListSecrets(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListSecretsResponse>): grpc.ClientUnaryCall;
  ListSecrets(argument: _swarm_v1_ListRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListSecretsResponse>): grpc.ClientUnaryCall;
  ListSecrets(argument: _swarm_v1_ListRequestInput, callback: grpc.requestCallback<_swarm_v1_ListSecretsResponse>): grpc.ClientUnaryCall;
  listSecrets(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListSecretsResponse>): grpc.ClientUnaryCall;
  listSecrets(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListSecretsResponse>): grpc.ClientUnaryCall;
  listSecrets(argument: _swarm_v1_ListRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListSecretsResponse>): grpc.ClientUnaryCall;
  listSecrets(argument: _swarm_v1_ListRequestInput, callback: grpc.requestCallback<_swarm_v1_ListSecretsResponse>): grpc.ClientUnaryCall;
  
  ListServiceRevisions(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListServiceRevisionsResponse>): grpc.ClientUnaryCall;
  ListServiceRevisions(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListServiceRevisionsResponse>): grpc.ClientUnaryCall;
  ListServiceRevisions(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListServiceRevisionsResponse>): grpc.ClientUnaryCall;
  ListServiceRevisions(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_ListServiceRevisionsResponse>): grpc.ClientUnaryCall;
  listServiceRevisions(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListServiceRevisionsResponse>): grpc.ClientUnaryCall;
  listServiceRevisions(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListServiceRevisionsResponse>): grpc.ClientUnaryCall;
  listServiceRevisions(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListServiceRevisionsResponse>): grpc.ClientUnaryCall;
  listServiceRevisions(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_ListServiceRevisionsResponse>): grpc.ClientUnaryCall;
  
  ListServices(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListServicesResponse>): grpc.ClientUnaryCall;
  ListServices(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListServicesResponse>): grpc.ClientUnaryCall;
  ListServices(argument: _swarm_v1_ListRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListServicesResponse>): grpc.ClientUnaryCall;
  ListServices(argument: _swarm_v1_ListRequestInput, callback: grpc.requestCallback<_swarm_v1_ListServicesResponse>): grpc.ClientUnaryCall;
  listServices(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListServicesResponse>): grpc.ClientUnaryCall;
  listServices(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListServicesResponse>): grpc.ClientUnaryCall;
  listServices(argument: _swarm_v1_ListRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListServicesResponse>): grpc.ClientUnaryCall;
  listServices(argument: _swarm_v1_ListRequestInput, callback: grpc.requestCallback<_swarm_v1_ListServicesResponse>): grpc.ClientUnaryCall;
  
  ListSilences(argument: _swarm_v1_ListSilencesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListSilencesResponse>): grpc.ClientUnaryCall;
  ListSilences(argument: _swarm_v1_ListSilencesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListSilencesResponse>): grpc.ClientUnaryCall;
  ListSilences(argument: _swarm_v1_ListSilencesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListSilencesResponse>): grpc.ClientUnaryCall;
  ListSilences(argument: _swarm_v1_ListSilencesRequestInput, callback: grpc.requestCallback<_swarm_v1_ListSilencesResponse>): grpc.ClientUnaryCall;
  listSilences(argument: _swarm_v1_ListSilencesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListSilencesResponse>): grpc.ClientUnaryCall;
  listSilences(argument: _swarm_v1_ListSilencesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListSilencesResponse>): grpc.ClientUnaryCall;
  listSilences(argument: _swarm_v1_ListSilencesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListSilencesResponse>): grpc.ClientUnaryCall;
  listSilences(argument: _swarm_v1_ListSilencesRequestInput, callback: grpc.requestCallback<_swarm_v1_ListSilencesResponse>): grpc.ClientUnaryCall;
  
  ListStackBackups(argument: _swarm_v1_ListStackBackupsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListStackBackupsResponse>): grpc.ClientUnaryCall;
  ListStackBackups(argument: _swarm_v1_ListStackBackupsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListStackBackupsResponse>): grpc.ClientUnaryCall;
  ListStackBackups(argument: _swarm_v1_ListStackBackupsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListStackBackupsResponse>): grpc.ClientUnaryCall;
  ListStackBackups(argument: _swarm_v1_ListStackBackupsRequestInput, callback: grpc.requestCallback<_swarm_v1_ListStackBackupsResponse>): grpc.ClientUnaryCall;
  listStackBackups(argument: _swarm_v1_ListStackBackupsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListStackBackupsResponse>): grpc.ClientUnaryCall;
  listStackBackups(argument: _swarm_v1_ListStackBackupsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListStackBackupsResponse>): grpc.ClientUnaryCall;
  listStackBackups(argument: _swarm_v1_ListStackBackupsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListStackBackupsResponse>): grpc.ClientUnaryCall;
  listStackBackups(argument: _swarm_v1_ListStackBackupsRequestInput, callback: grpc.requestCallback<_swarm_v1_ListStackBackupsResponse>): grpc.ClientUnaryCall;
  
  ListStackFollows(argument: _swarm_v1_ListStackFollowsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListStackFollowsResponse>): grpc.ClientUnaryCall;
  ListStackFollows(argument: _swarm_v1_ListStackFollowsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListStackFollowsResponse>): grpc.ClientUnaryCall;
  ListStackFollows(argument: _swarm_v1_ListStackFollowsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListStackFollowsResponse>): grpc.ClientUnaryCall;
  ListStackFollows(argument: _swarm_v1_ListStackFollowsRequestInput, callback: grpc.requestCallback<_swarm_v1_ListStackFollowsResponse>): grpc.ClientUnaryCall;
  listStackFollows(argument: _swarm_v1_ListStackFollowsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListStackFollowsResponse>): grpc.ClientUnaryCall;
  listStackFollows(argument: _swarm_v1_ListStackFollowsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListStackFollowsResponse>): grpc.ClientUnaryCall;
  listStackFollows(argument: _swarm_v1_ListStackFollowsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListStackFollowsResponse>): grpc.ClientUnaryCall;
  listStackFollows(argument: _swarm_v1_ListStackFollowsRequestInput, callback: grpc.requestCallback<_swarm_v1_ListStackFollowsResponse>): grpc.ClientUnaryCall;
  
  ListStackRevisions(argument: _swarm_v1_ListStackRevisionsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListStackRevisionsResponse>): grpc.ClientUnaryCall;
  ListStackRevisions(argument: _swarm_v1_ListStackRevisionsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListStackRevisionsResponse>): grpc.ClientUnaryCall;
  ListStackRevisions(argument: _swarm_v1_ListStackRevisionsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListStackRevisionsResponse>): grpc.ClientUnaryCall;
  ListStackRevisions(argument: _swarm_v1_ListStackRevisionsRequestInput, callback: grpc.requestCallback<_swarm_v1_ListStackRevisionsResponse>): grpc.ClientUnaryCall;
  listStackRevisions(argument: _swarm_v1_ListStackRevisionsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListStackRevisionsResponse>): grpc.ClientUnaryCall;
  listStackRevisions(argument: _swarm_v1_ListStackRevisionsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListStackRevisionsResponse>): grpc.ClientUnaryCall;
  listStackRevisions(argument: _swarm_v1_ListStackRevisionsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListStackRevisionsResponse>): grpc.ClientUnaryCall;
  listStackRevisions(argument: _swarm_v1_ListStackRevisionsRequestInput, callback: grpc.requestCallback<_swarm_v1_ListStackRevisionsResponse>): grpc.ClientUnaryCall;
  
  ListStackVariables(argument: _swarm_v1_ListStackVariablesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_VariableList>): grpc.ClientUnaryCall;
  ListStackVariables(argument: _swarm_v1_ListStackVariablesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_VariableList>): grpc.ClientUnaryCall;
  ListStackVariables(argument: _swarm_v1_ListStackVariablesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_VariableList>): grpc.ClientUnaryCall;
  ListStackVariables(argument: _swarm_v1_ListStackVariablesRequestInput, callback: grpc.requestCallback<_swarm_v1_VariableList>): grpc.ClientUnaryCall;
  listStackVariables(argument: _swarm_v1_ListStackVariablesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_VariableList>): grpc.ClientUnaryCall;
  listStackVariables(argument: _swarm_v1_ListStackVariablesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_VariableList>): grpc.ClientUnaryCall;
  listStackVariables(argument: _swarm_v1_ListStackVariablesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_VariableList>): grpc.ClientUnaryCall;
  listStackVariables(argument: _swarm_v1_ListStackVariablesRequestInput, callback: grpc.requestCallback<_swarm_v1_VariableList>): grpc.ClientUnaryCall;
  
  ListTasks(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListTasksResponse>): grpc.ClientUnaryCall;
  ListTasks(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListTasksResponse>): grpc.ClientUnaryCall;
  ListTasks(argument: _swarm_v1_ListRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListTasksResponse>): grpc.ClientUnaryCall;
  ListTasks(argument: _swarm_v1_ListRequestInput, callback: grpc.requestCallback<_swarm_v1_ListTasksResponse>): grpc.ClientUnaryCall;
  listTasks(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListTasksResponse>): grpc.ClientUnaryCall;
  listTasks(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListTasksResponse>): grpc.ClientUnaryCall;
  listTasks(argument: _swarm_v1_ListRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListTasksResponse>): grpc.ClientUnaryCall;
  listTasks(argument: _swarm_v1_ListRequestInput, callback: grpc.requestCallback<_swarm_v1_ListTasksResponse>): grpc.ClientUnaryCall;
  
  ListVolumes(argument: _swarm_v1_ListVolumesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListVolumesResponse>): grpc.ClientUnaryCall;
  ListVolumes(argument: _swarm_v1_ListVolumesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListVolumesResponse>): grpc.ClientUnaryCall;
  ListVolumes(argument: _swarm_v1_ListVolumesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListVolumesResponse>): grpc.ClientUnaryCall;
  ListVolumes(argument: _swarm_v1_ListVolumesRequestInput, callback: grpc.requestCallback<_swarm_v1_ListVolumesResponse>): grpc.ClientUnaryCall;
  listVolumes(argument: _swarm_v1_ListVolumesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListVolumesResponse>): grpc.ClientUnaryCall;
  listVolumes(argument: _swarm_v1_ListVolumesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ListVolumesResponse>): grpc.ClientUnaryCall;
  listVolumes(argument: _swarm_v1_ListVolumesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ListVolumesResponse>): grpc.ClientUnaryCall;
  listVolumes(argument: _swarm_v1_ListVolumesRequestInput, callback: grpc.requestCallback<_swarm_v1_ListVolumesResponse>): grpc.ClientUnaryCall;
  
  MatchSecret(argument: _swarm_v1_MatchSecretRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_MatchSecretResponse>): grpc.ClientUnaryCall;
  MatchSecret(argument: _swarm_v1_MatchSecretRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_MatchSecretResponse>): grpc.ClientUnaryCall;
  MatchSecret(argument: _swarm_v1_MatchSecretRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_MatchSecretResponse>): grpc.ClientUnaryCall;
  MatchSecret(argument: _swarm_v1_MatchSecretRequestInput, callback: grpc.requestCallback<_swarm_v1_MatchSecretResponse>): grpc.ClientUnaryCall;
  matchSecret(argument: _swarm_v1_MatchSecretRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_MatchSecretResponse>): grpc.ClientUnaryCall;
  matchSecret(argument: _swarm_v1_MatchSecretRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_MatchSecretResponse>): grpc.ClientUnaryCall;
  matchSecret(argument: _swarm_v1_MatchSecretRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_MatchSecretResponse>): grpc.ClientUnaryCall;
  matchSecret(argument: _swarm_v1_MatchSecretRequestInput, callback: grpc.requestCallback<_swarm_v1_MatchSecretResponse>): grpc.ClientUnaryCall;
  
  MeasureHostFolder(argument: _swarm_v1_MeasureHostFolderRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_HostFolder>): grpc.ClientUnaryCall;
  MeasureHostFolder(argument: _swarm_v1_MeasureHostFolderRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_HostFolder>): grpc.ClientUnaryCall;
  MeasureHostFolder(argument: _swarm_v1_MeasureHostFolderRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_HostFolder>): grpc.ClientUnaryCall;
  MeasureHostFolder(argument: _swarm_v1_MeasureHostFolderRequestInput, callback: grpc.requestCallback<_swarm_v1_HostFolder>): grpc.ClientUnaryCall;
  measureHostFolder(argument: _swarm_v1_MeasureHostFolderRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_HostFolder>): grpc.ClientUnaryCall;
  measureHostFolder(argument: _swarm_v1_MeasureHostFolderRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_HostFolder>): grpc.ClientUnaryCall;
  measureHostFolder(argument: _swarm_v1_MeasureHostFolderRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_HostFolder>): grpc.ClientUnaryCall;
  measureHostFolder(argument: _swarm_v1_MeasureHostFolderRequestInput, callback: grpc.requestCallback<_swarm_v1_HostFolder>): grpc.ClientUnaryCall;
  
  MeasureVolumes(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_MeasureVolumesResponse>): grpc.ClientUnaryCall;
  MeasureVolumes(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_MeasureVolumesResponse>): grpc.ClientUnaryCall;
  MeasureVolumes(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_MeasureVolumesResponse>): grpc.ClientUnaryCall;
  MeasureVolumes(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_MeasureVolumesResponse>): grpc.ClientUnaryCall;
  measureVolumes(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_MeasureVolumesResponse>): grpc.ClientUnaryCall;
  measureVolumes(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_MeasureVolumesResponse>): grpc.ClientUnaryCall;
  measureVolumes(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_MeasureVolumesResponse>): grpc.ClientUnaryCall;
  measureVolumes(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_MeasureVolumesResponse>): grpc.ClientUnaryCall;
  
  MoveVolume(argument: _swarm_v1_MoveVolumeRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  MoveVolume(argument: _swarm_v1_MoveVolumeRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  MoveVolume(argument: _swarm_v1_MoveVolumeRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  MoveVolume(argument: _swarm_v1_MoveVolumeRequestInput, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  moveVolume(argument: _swarm_v1_MoveVolumeRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  moveVolume(argument: _swarm_v1_MoveVolumeRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  moveVolume(argument: _swarm_v1_MoveVolumeRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  moveVolume(argument: _swarm_v1_MoveVolumeRequestInput, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  
  NoteVolumeCopy(argument: _swarm_v1_VolumeOnNodeInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_NoteVolumeCopyResponse>): grpc.ClientUnaryCall;
  NoteVolumeCopy(argument: _swarm_v1_VolumeOnNodeInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_NoteVolumeCopyResponse>): grpc.ClientUnaryCall;
  NoteVolumeCopy(argument: _swarm_v1_VolumeOnNodeInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_NoteVolumeCopyResponse>): grpc.ClientUnaryCall;
  NoteVolumeCopy(argument: _swarm_v1_VolumeOnNodeInput, callback: grpc.requestCallback<_swarm_v1_NoteVolumeCopyResponse>): grpc.ClientUnaryCall;
  noteVolumeCopy(argument: _swarm_v1_VolumeOnNodeInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_NoteVolumeCopyResponse>): grpc.ClientUnaryCall;
  noteVolumeCopy(argument: _swarm_v1_VolumeOnNodeInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_NoteVolumeCopyResponse>): grpc.ClientUnaryCall;
  noteVolumeCopy(argument: _swarm_v1_VolumeOnNodeInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_NoteVolumeCopyResponse>): grpc.ClientUnaryCall;
  noteVolumeCopy(argument: _swarm_v1_VolumeOnNodeInput, callback: grpc.requestCallback<_swarm_v1_NoteVolumeCopyResponse>): grpc.ClientUnaryCall;
  
  PlanReboot(argument: _swarm_v1_PlanRebootRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PlanRebootResponse>): grpc.ClientUnaryCall;
  PlanReboot(argument: _swarm_v1_PlanRebootRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_PlanRebootResponse>): grpc.ClientUnaryCall;
  PlanReboot(argument: _swarm_v1_PlanRebootRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PlanRebootResponse>): grpc.ClientUnaryCall;
  PlanReboot(argument: _swarm_v1_PlanRebootRequestInput, callback: grpc.requestCallback<_swarm_v1_PlanRebootResponse>): grpc.ClientUnaryCall;
  planReboot(argument: _swarm_v1_PlanRebootRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PlanRebootResponse>): grpc.ClientUnaryCall;
  planReboot(argument: _swarm_v1_PlanRebootRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_PlanRebootResponse>): grpc.ClientUnaryCall;
  planReboot(argument: _swarm_v1_PlanRebootRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PlanRebootResponse>): grpc.ClientUnaryCall;
  planReboot(argument: _swarm_v1_PlanRebootRequestInput, callback: grpc.requestCallback<_swarm_v1_PlanRebootResponse>): grpc.ClientUnaryCall;
  
  PrepareRun(argument: _swarm_v1_PrepareRunRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PrepareRunResponse>): grpc.ClientUnaryCall;
  PrepareRun(argument: _swarm_v1_PrepareRunRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_PrepareRunResponse>): grpc.ClientUnaryCall;
  PrepareRun(argument: _swarm_v1_PrepareRunRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PrepareRunResponse>): grpc.ClientUnaryCall;
  PrepareRun(argument: _swarm_v1_PrepareRunRequestInput, callback: grpc.requestCallback<_swarm_v1_PrepareRunResponse>): grpc.ClientUnaryCall;
  prepareRun(argument: _swarm_v1_PrepareRunRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PrepareRunResponse>): grpc.ClientUnaryCall;
  prepareRun(argument: _swarm_v1_PrepareRunRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_PrepareRunResponse>): grpc.ClientUnaryCall;
  prepareRun(argument: _swarm_v1_PrepareRunRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PrepareRunResponse>): grpc.ClientUnaryCall;
  prepareRun(argument: _swarm_v1_PrepareRunRequestInput, callback: grpc.requestCallback<_swarm_v1_PrepareRunResponse>): grpc.ClientUnaryCall;
  
  Preview(argument: _swarm_v1_PreviewRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PreviewResponse>): grpc.ClientUnaryCall;
  Preview(argument: _swarm_v1_PreviewRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_PreviewResponse>): grpc.ClientUnaryCall;
  Preview(argument: _swarm_v1_PreviewRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PreviewResponse>): grpc.ClientUnaryCall;
  Preview(argument: _swarm_v1_PreviewRequestInput, callback: grpc.requestCallback<_swarm_v1_PreviewResponse>): grpc.ClientUnaryCall;
  preview(argument: _swarm_v1_PreviewRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PreviewResponse>): grpc.ClientUnaryCall;
  preview(argument: _swarm_v1_PreviewRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_PreviewResponse>): grpc.ClientUnaryCall;
  preview(argument: _swarm_v1_PreviewRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PreviewResponse>): grpc.ClientUnaryCall;
  preview(argument: _swarm_v1_PreviewRequestInput, callback: grpc.requestCallback<_swarm_v1_PreviewResponse>): grpc.ClientUnaryCall;
  
  PreviewDrain(argument: _swarm_v1_PreviewDrainRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DrainPreview>): grpc.ClientUnaryCall;
  PreviewDrain(argument: _swarm_v1_PreviewDrainRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_DrainPreview>): grpc.ClientUnaryCall;
  PreviewDrain(argument: _swarm_v1_PreviewDrainRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DrainPreview>): grpc.ClientUnaryCall;
  PreviewDrain(argument: _swarm_v1_PreviewDrainRequestInput, callback: grpc.requestCallback<_swarm_v1_DrainPreview>): grpc.ClientUnaryCall;
  previewDrain(argument: _swarm_v1_PreviewDrainRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DrainPreview>): grpc.ClientUnaryCall;
  previewDrain(argument: _swarm_v1_PreviewDrainRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_DrainPreview>): grpc.ClientUnaryCall;
  previewDrain(argument: _swarm_v1_PreviewDrainRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DrainPreview>): grpc.ClientUnaryCall;
  previewDrain(argument: _swarm_v1_PreviewDrainRequestInput, callback: grpc.requestCallback<_swarm_v1_DrainPreview>): grpc.ClientUnaryCall;
  
  PreviewFileset(argument: _swarm_v1_PreviewFilesetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PreviewFilesetResponse>): grpc.ClientUnaryCall;
  PreviewFileset(argument: _swarm_v1_PreviewFilesetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_PreviewFilesetResponse>): grpc.ClientUnaryCall;
  PreviewFileset(argument: _swarm_v1_PreviewFilesetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PreviewFilesetResponse>): grpc.ClientUnaryCall;
  PreviewFileset(argument: _swarm_v1_PreviewFilesetRequestInput, callback: grpc.requestCallback<_swarm_v1_PreviewFilesetResponse>): grpc.ClientUnaryCall;
  previewFileset(argument: _swarm_v1_PreviewFilesetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PreviewFilesetResponse>): grpc.ClientUnaryCall;
  previewFileset(argument: _swarm_v1_PreviewFilesetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_PreviewFilesetResponse>): grpc.ClientUnaryCall;
  previewFileset(argument: _swarm_v1_PreviewFilesetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PreviewFilesetResponse>): grpc.ClientUnaryCall;
  previewFileset(argument: _swarm_v1_PreviewFilesetRequestInput, callback: grpc.requestCallback<_swarm_v1_PreviewFilesetResponse>): grpc.ClientUnaryCall;
  
  PreviewMove(argument: _swarm_v1_MoveVolumeRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_MovePreview>): grpc.ClientUnaryCall;
  PreviewMove(argument: _swarm_v1_MoveVolumeRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_MovePreview>): grpc.ClientUnaryCall;
  PreviewMove(argument: _swarm_v1_MoveVolumeRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_MovePreview>): grpc.ClientUnaryCall;
  PreviewMove(argument: _swarm_v1_MoveVolumeRequestInput, callback: grpc.requestCallback<_swarm_v1_MovePreview>): grpc.ClientUnaryCall;
  previewMove(argument: _swarm_v1_MoveVolumeRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_MovePreview>): grpc.ClientUnaryCall;
  previewMove(argument: _swarm_v1_MoveVolumeRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_MovePreview>): grpc.ClientUnaryCall;
  previewMove(argument: _swarm_v1_MoveVolumeRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_MovePreview>): grpc.ClientUnaryCall;
  previewMove(argument: _swarm_v1_MoveVolumeRequestInput, callback: grpc.requestCallback<_swarm_v1_MovePreview>): grpc.ClientUnaryCall;
  
  PreviewStackBackup(argument: _swarm_v1_BackupStackRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupPreview>): grpc.ClientUnaryCall;
  PreviewStackBackup(argument: _swarm_v1_BackupStackRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_BackupPreview>): grpc.ClientUnaryCall;
  PreviewStackBackup(argument: _swarm_v1_BackupStackRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupPreview>): grpc.ClientUnaryCall;
  PreviewStackBackup(argument: _swarm_v1_BackupStackRequestInput, callback: grpc.requestCallback<_swarm_v1_BackupPreview>): grpc.ClientUnaryCall;
  previewStackBackup(argument: _swarm_v1_BackupStackRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupPreview>): grpc.ClientUnaryCall;
  previewStackBackup(argument: _swarm_v1_BackupStackRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_BackupPreview>): grpc.ClientUnaryCall;
  previewStackBackup(argument: _swarm_v1_BackupStackRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupPreview>): grpc.ClientUnaryCall;
  previewStackBackup(argument: _swarm_v1_BackupStackRequestInput, callback: grpc.requestCallback<_swarm_v1_BackupPreview>): grpc.ClientUnaryCall;
  
  PreviewVolumeBackup(argument: _swarm_v1_BackupVolumeRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupPreview>): grpc.ClientUnaryCall;
  PreviewVolumeBackup(argument: _swarm_v1_BackupVolumeRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_BackupPreview>): grpc.ClientUnaryCall;
  PreviewVolumeBackup(argument: _swarm_v1_BackupVolumeRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupPreview>): grpc.ClientUnaryCall;
  PreviewVolumeBackup(argument: _swarm_v1_BackupVolumeRequestInput, callback: grpc.requestCallback<_swarm_v1_BackupPreview>): grpc.ClientUnaryCall;
  previewVolumeBackup(argument: _swarm_v1_BackupVolumeRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupPreview>): grpc.ClientUnaryCall;
  previewVolumeBackup(argument: _swarm_v1_BackupVolumeRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_BackupPreview>): grpc.ClientUnaryCall;
  previewVolumeBackup(argument: _swarm_v1_BackupVolumeRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupPreview>): grpc.ClientUnaryCall;
  previewVolumeBackup(argument: _swarm_v1_BackupVolumeRequestInput, callback: grpc.requestCallback<_swarm_v1_BackupPreview>): grpc.ClientUnaryCall;
  
  PreviewVolumeReplacement(argument: _swarm_v1_PreviewReplacementRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ReplacementPreview>): grpc.ClientUnaryCall;
  PreviewVolumeReplacement(argument: _swarm_v1_PreviewReplacementRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ReplacementPreview>): grpc.ClientUnaryCall;
  PreviewVolumeReplacement(argument: _swarm_v1_PreviewReplacementRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ReplacementPreview>): grpc.ClientUnaryCall;
  PreviewVolumeReplacement(argument: _swarm_v1_PreviewReplacementRequestInput, callback: grpc.requestCallback<_swarm_v1_ReplacementPreview>): grpc.ClientUnaryCall;
  previewVolumeReplacement(argument: _swarm_v1_PreviewReplacementRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ReplacementPreview>): grpc.ClientUnaryCall;
  previewVolumeReplacement(argument: _swarm_v1_PreviewReplacementRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ReplacementPreview>): grpc.ClientUnaryCall;
  previewVolumeReplacement(argument: _swarm_v1_PreviewReplacementRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ReplacementPreview>): grpc.ClientUnaryCall;
  previewVolumeReplacement(argument: _swarm_v1_PreviewReplacementRequestInput, callback: grpc.requestCallback<_swarm_v1_ReplacementPreview>): grpc.ClientUnaryCall;
  
  PreviewVolumeRestore(argument: _swarm_v1_RestoreVolumeRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RestorePreview>): grpc.ClientUnaryCall;
  PreviewVolumeRestore(argument: _swarm_v1_RestoreVolumeRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RestorePreview>): grpc.ClientUnaryCall;
  PreviewVolumeRestore(argument: _swarm_v1_RestoreVolumeRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RestorePreview>): grpc.ClientUnaryCall;
  PreviewVolumeRestore(argument: _swarm_v1_RestoreVolumeRequestInput, callback: grpc.requestCallback<_swarm_v1_RestorePreview>): grpc.ClientUnaryCall;
  previewVolumeRestore(argument: _swarm_v1_RestoreVolumeRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RestorePreview>): grpc.ClientUnaryCall;
  previewVolumeRestore(argument: _swarm_v1_RestoreVolumeRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RestorePreview>): grpc.ClientUnaryCall;
  previewVolumeRestore(argument: _swarm_v1_RestoreVolumeRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RestorePreview>): grpc.ClientUnaryCall;
  previewVolumeRestore(argument: _swarm_v1_RestoreVolumeRequestInput, callback: grpc.requestCallback<_swarm_v1_RestorePreview>): grpc.ClientUnaryCall;
  
  Promote(argument: _swarm_v1_PromoteRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PromoteResponse>): grpc.ClientUnaryCall;
  Promote(argument: _swarm_v1_PromoteRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_PromoteResponse>): grpc.ClientUnaryCall;
  Promote(argument: _swarm_v1_PromoteRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PromoteResponse>): grpc.ClientUnaryCall;
  Promote(argument: _swarm_v1_PromoteRequestInput, callback: grpc.requestCallback<_swarm_v1_PromoteResponse>): grpc.ClientUnaryCall;
  promote(argument: _swarm_v1_PromoteRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PromoteResponse>): grpc.ClientUnaryCall;
  promote(argument: _swarm_v1_PromoteRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_PromoteResponse>): grpc.ClientUnaryCall;
  promote(argument: _swarm_v1_PromoteRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PromoteResponse>): grpc.ClientUnaryCall;
  promote(argument: _swarm_v1_PromoteRequestInput, callback: grpc.requestCallback<_swarm_v1_PromoteResponse>): grpc.ClientUnaryCall;
  
  PromoteStandby(argument: _swarm_v1_PromoteStandbyRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  PromoteStandby(argument: _swarm_v1_PromoteStandbyRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  PromoteStandby(argument: _swarm_v1_PromoteStandbyRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  PromoteStandby(argument: _swarm_v1_PromoteStandbyRequestInput, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  promoteStandby(argument: _swarm_v1_PromoteStandbyRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  promoteStandby(argument: _swarm_v1_PromoteStandbyRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  promoteStandby(argument: _swarm_v1_PromoteStandbyRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  promoteStandby(argument: _swarm_v1_PromoteStandbyRequestInput, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  
  PurgeLogs(argument: _swarm_v1_PurgeLogsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PurgeLogsResponse>): grpc.ClientUnaryCall;
  PurgeLogs(argument: _swarm_v1_PurgeLogsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_PurgeLogsResponse>): grpc.ClientUnaryCall;
  PurgeLogs(argument: _swarm_v1_PurgeLogsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PurgeLogsResponse>): grpc.ClientUnaryCall;
  PurgeLogs(argument: _swarm_v1_PurgeLogsRequestInput, callback: grpc.requestCallback<_swarm_v1_PurgeLogsResponse>): grpc.ClientUnaryCall;
  purgeLogs(argument: _swarm_v1_PurgeLogsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PurgeLogsResponse>): grpc.ClientUnaryCall;
  purgeLogs(argument: _swarm_v1_PurgeLogsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_PurgeLogsResponse>): grpc.ClientUnaryCall;
  purgeLogs(argument: _swarm_v1_PurgeLogsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PurgeLogsResponse>): grpc.ClientUnaryCall;
  purgeLogs(argument: _swarm_v1_PurgeLogsRequestInput, callback: grpc.requestCallback<_swarm_v1_PurgeLogsResponse>): grpc.ClientUnaryCall;
  
  PurgeStack(argument: _swarm_v1_PurgeStackRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PurgeStackResponse>): grpc.ClientUnaryCall;
  PurgeStack(argument: _swarm_v1_PurgeStackRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_PurgeStackResponse>): grpc.ClientUnaryCall;
  PurgeStack(argument: _swarm_v1_PurgeStackRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PurgeStackResponse>): grpc.ClientUnaryCall;
  PurgeStack(argument: _swarm_v1_PurgeStackRequestInput, callback: grpc.requestCallback<_swarm_v1_PurgeStackResponse>): grpc.ClientUnaryCall;
  purgeStack(argument: _swarm_v1_PurgeStackRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PurgeStackResponse>): grpc.ClientUnaryCall;
  purgeStack(argument: _swarm_v1_PurgeStackRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_PurgeStackResponse>): grpc.ClientUnaryCall;
  purgeStack(argument: _swarm_v1_PurgeStackRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_PurgeStackResponse>): grpc.ClientUnaryCall;
  purgeStack(argument: _swarm_v1_PurgeStackRequestInput, callback: grpc.requestCallback<_swarm_v1_PurgeStackResponse>): grpc.ClientUnaryCall;
  
  ReadFollowLog(argument: _swarm_v1_ReadFollowLogRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ReadFollowLogResponse>): grpc.ClientUnaryCall;
  ReadFollowLog(argument: _swarm_v1_ReadFollowLogRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ReadFollowLogResponse>): grpc.ClientUnaryCall;
  ReadFollowLog(argument: _swarm_v1_ReadFollowLogRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ReadFollowLogResponse>): grpc.ClientUnaryCall;
  ReadFollowLog(argument: _swarm_v1_ReadFollowLogRequestInput, callback: grpc.requestCallback<_swarm_v1_ReadFollowLogResponse>): grpc.ClientUnaryCall;
  readFollowLog(argument: _swarm_v1_ReadFollowLogRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ReadFollowLogResponse>): grpc.ClientUnaryCall;
  readFollowLog(argument: _swarm_v1_ReadFollowLogRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ReadFollowLogResponse>): grpc.ClientUnaryCall;
  readFollowLog(argument: _swarm_v1_ReadFollowLogRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ReadFollowLogResponse>): grpc.ClientUnaryCall;
  readFollowLog(argument: _swarm_v1_ReadFollowLogRequestInput, callback: grpc.requestCallback<_swarm_v1_ReadFollowLogResponse>): grpc.ClientUnaryCall;
  
  Rebalance(argument: _swarm_v1_RebalanceRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RebalanceResponse>): grpc.ClientUnaryCall;
  Rebalance(argument: _swarm_v1_RebalanceRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RebalanceResponse>): grpc.ClientUnaryCall;
  Rebalance(argument: _swarm_v1_RebalanceRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RebalanceResponse>): grpc.ClientUnaryCall;
  Rebalance(argument: _swarm_v1_RebalanceRequestInput, callback: grpc.requestCallback<_swarm_v1_RebalanceResponse>): grpc.ClientUnaryCall;
  rebalance(argument: _swarm_v1_RebalanceRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RebalanceResponse>): grpc.ClientUnaryCall;
  rebalance(argument: _swarm_v1_RebalanceRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RebalanceResponse>): grpc.ClientUnaryCall;
  rebalance(argument: _swarm_v1_RebalanceRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RebalanceResponse>): grpc.ClientUnaryCall;
  rebalance(argument: _swarm_v1_RebalanceRequestInput, callback: grpc.requestCallback<_swarm_v1_RebalanceResponse>): grpc.ClientUnaryCall;
  
  RecoverObjects(argument: _swarm_v1_RecoverObjectsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RecoverObjectsResponse>): grpc.ClientUnaryCall;
  RecoverObjects(argument: _swarm_v1_RecoverObjectsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RecoverObjectsResponse>): grpc.ClientUnaryCall;
  RecoverObjects(argument: _swarm_v1_RecoverObjectsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RecoverObjectsResponse>): grpc.ClientUnaryCall;
  RecoverObjects(argument: _swarm_v1_RecoverObjectsRequestInput, callback: grpc.requestCallback<_swarm_v1_RecoverObjectsResponse>): grpc.ClientUnaryCall;
  recoverObjects(argument: _swarm_v1_RecoverObjectsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RecoverObjectsResponse>): grpc.ClientUnaryCall;
  recoverObjects(argument: _swarm_v1_RecoverObjectsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RecoverObjectsResponse>): grpc.ClientUnaryCall;
  recoverObjects(argument: _swarm_v1_RecoverObjectsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RecoverObjectsResponse>): grpc.ClientUnaryCall;
  recoverObjects(argument: _swarm_v1_RecoverObjectsRequestInput, callback: grpc.requestCallback<_swarm_v1_RecoverObjectsResponse>): grpc.ClientUnaryCall;
  
  RemoveAlertChannel(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveAlertChannelResponse>): grpc.ClientUnaryCall;
  RemoveAlertChannel(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RemoveAlertChannelResponse>): grpc.ClientUnaryCall;
  RemoveAlertChannel(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveAlertChannelResponse>): grpc.ClientUnaryCall;
  RemoveAlertChannel(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_RemoveAlertChannelResponse>): grpc.ClientUnaryCall;
  removeAlertChannel(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveAlertChannelResponse>): grpc.ClientUnaryCall;
  removeAlertChannel(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RemoveAlertChannelResponse>): grpc.ClientUnaryCall;
  removeAlertChannel(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveAlertChannelResponse>): grpc.ClientUnaryCall;
  removeAlertChannel(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_RemoveAlertChannelResponse>): grpc.ClientUnaryCall;
  
  RemoveBackupTarget(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveBackupTargetResponse>): grpc.ClientUnaryCall;
  RemoveBackupTarget(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RemoveBackupTargetResponse>): grpc.ClientUnaryCall;
  RemoveBackupTarget(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveBackupTargetResponse>): grpc.ClientUnaryCall;
  RemoveBackupTarget(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_RemoveBackupTargetResponse>): grpc.ClientUnaryCall;
  removeBackupTarget(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveBackupTargetResponse>): grpc.ClientUnaryCall;
  removeBackupTarget(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RemoveBackupTargetResponse>): grpc.ClientUnaryCall;
  removeBackupTarget(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveBackupTargetResponse>): grpc.ClientUnaryCall;
  removeBackupTarget(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_RemoveBackupTargetResponse>): grpc.ClientUnaryCall;
  
  RemoveConfig(argument: _swarm_v1_RemoveConfigRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveConfigResponse>): grpc.ClientUnaryCall;
  RemoveConfig(argument: _swarm_v1_RemoveConfigRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RemoveConfigResponse>): grpc.ClientUnaryCall;
  RemoveConfig(argument: _swarm_v1_RemoveConfigRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveConfigResponse>): grpc.ClientUnaryCall;
  RemoveConfig(argument: _swarm_v1_RemoveConfigRequestInput, callback: grpc.requestCallback<_swarm_v1_RemoveConfigResponse>): grpc.ClientUnaryCall;
  removeConfig(argument: _swarm_v1_RemoveConfigRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveConfigResponse>): grpc.ClientUnaryCall;
  removeConfig(argument: _swarm_v1_RemoveConfigRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RemoveConfigResponse>): grpc.ClientUnaryCall;
  removeConfig(argument: _swarm_v1_RemoveConfigRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveConfigResponse>): grpc.ClientUnaryCall;
  removeConfig(argument: _swarm_v1_RemoveConfigRequestInput, callback: grpc.requestCallback<_swarm_v1_RemoveConfigResponse>): grpc.ClientUnaryCall;
  
  RemoveDnsZone(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveDnsZoneResponse>): grpc.ClientUnaryCall;
  RemoveDnsZone(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RemoveDnsZoneResponse>): grpc.ClientUnaryCall;
  RemoveDnsZone(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveDnsZoneResponse>): grpc.ClientUnaryCall;
  RemoveDnsZone(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_RemoveDnsZoneResponse>): grpc.ClientUnaryCall;
  removeDnsZone(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveDnsZoneResponse>): grpc.ClientUnaryCall;
  removeDnsZone(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RemoveDnsZoneResponse>): grpc.ClientUnaryCall;
  removeDnsZone(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveDnsZoneResponse>): grpc.ClientUnaryCall;
  removeDnsZone(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_RemoveDnsZoneResponse>): grpc.ClientUnaryCall;
  
  RemoveNetwork(argument: _swarm_v1_RemoveNetworkRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveNetworkResponse>): grpc.ClientUnaryCall;
  RemoveNetwork(argument: _swarm_v1_RemoveNetworkRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RemoveNetworkResponse>): grpc.ClientUnaryCall;
  RemoveNetwork(argument: _swarm_v1_RemoveNetworkRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveNetworkResponse>): grpc.ClientUnaryCall;
  RemoveNetwork(argument: _swarm_v1_RemoveNetworkRequestInput, callback: grpc.requestCallback<_swarm_v1_RemoveNetworkResponse>): grpc.ClientUnaryCall;
  removeNetwork(argument: _swarm_v1_RemoveNetworkRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveNetworkResponse>): grpc.ClientUnaryCall;
  removeNetwork(argument: _swarm_v1_RemoveNetworkRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RemoveNetworkResponse>): grpc.ClientUnaryCall;
  removeNetwork(argument: _swarm_v1_RemoveNetworkRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveNetworkResponse>): grpc.ClientUnaryCall;
  removeNetwork(argument: _swarm_v1_RemoveNetworkRequestInput, callback: grpc.requestCallback<_swarm_v1_RemoveNetworkResponse>): grpc.ClientUnaryCall;
  
  RemoveNode(argument: _swarm_v1_RemoveNodeRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveNodeResponse>): grpc.ClientUnaryCall;
  RemoveNode(argument: _swarm_v1_RemoveNodeRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RemoveNodeResponse>): grpc.ClientUnaryCall;
  RemoveNode(argument: _swarm_v1_RemoveNodeRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveNodeResponse>): grpc.ClientUnaryCall;
  RemoveNode(argument: _swarm_v1_RemoveNodeRequestInput, callback: grpc.requestCallback<_swarm_v1_RemoveNodeResponse>): grpc.ClientUnaryCall;
  removeNode(argument: _swarm_v1_RemoveNodeRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveNodeResponse>): grpc.ClientUnaryCall;
  removeNode(argument: _swarm_v1_RemoveNodeRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RemoveNodeResponse>): grpc.ClientUnaryCall;
  removeNode(argument: _swarm_v1_RemoveNodeRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveNodeResponse>): grpc.ClientUnaryCall;
  removeNode(argument: _swarm_v1_RemoveNodeRequestInput, callback: grpc.requestCallback<_swarm_v1_RemoveNodeResponse>): grpc.ClientUnaryCall;
  
  RemoveSecret(argument: _swarm_v1_RemoveSecretRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveSecretResponse>): grpc.ClientUnaryCall;
  RemoveSecret(argument: _swarm_v1_RemoveSecretRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RemoveSecretResponse>): grpc.ClientUnaryCall;
  RemoveSecret(argument: _swarm_v1_RemoveSecretRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveSecretResponse>): grpc.ClientUnaryCall;
  RemoveSecret(argument: _swarm_v1_RemoveSecretRequestInput, callback: grpc.requestCallback<_swarm_v1_RemoveSecretResponse>): grpc.ClientUnaryCall;
  removeSecret(argument: _swarm_v1_RemoveSecretRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveSecretResponse>): grpc.ClientUnaryCall;
  removeSecret(argument: _swarm_v1_RemoveSecretRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RemoveSecretResponse>): grpc.ClientUnaryCall;
  removeSecret(argument: _swarm_v1_RemoveSecretRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveSecretResponse>): grpc.ClientUnaryCall;
  removeSecret(argument: _swarm_v1_RemoveSecretRequestInput, callback: grpc.requestCallback<_swarm_v1_RemoveSecretResponse>): grpc.ClientUnaryCall;
  
  RemoveService(argument: _swarm_v1_RemoveServiceRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveServiceResponse>): grpc.ClientUnaryCall;
  RemoveService(argument: _swarm_v1_RemoveServiceRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RemoveServiceResponse>): grpc.ClientUnaryCall;
  RemoveService(argument: _swarm_v1_RemoveServiceRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveServiceResponse>): grpc.ClientUnaryCall;
  RemoveService(argument: _swarm_v1_RemoveServiceRequestInput, callback: grpc.requestCallback<_swarm_v1_RemoveServiceResponse>): grpc.ClientUnaryCall;
  removeService(argument: _swarm_v1_RemoveServiceRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveServiceResponse>): grpc.ClientUnaryCall;
  removeService(argument: _swarm_v1_RemoveServiceRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RemoveServiceResponse>): grpc.ClientUnaryCall;
  removeService(argument: _swarm_v1_RemoveServiceRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveServiceResponse>): grpc.ClientUnaryCall;
  removeService(argument: _swarm_v1_RemoveServiceRequestInput, callback: grpc.requestCallback<_swarm_v1_RemoveServiceResponse>): grpc.ClientUnaryCall;
  
  RemoveVolumeCopy(argument: _swarm_v1_RemoveVolumeCopyRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveVolumeCopyResponse>): grpc.ClientUnaryCall;
  RemoveVolumeCopy(argument: _swarm_v1_RemoveVolumeCopyRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RemoveVolumeCopyResponse>): grpc.ClientUnaryCall;
  RemoveVolumeCopy(argument: _swarm_v1_RemoveVolumeCopyRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveVolumeCopyResponse>): grpc.ClientUnaryCall;
  RemoveVolumeCopy(argument: _swarm_v1_RemoveVolumeCopyRequestInput, callback: grpc.requestCallback<_swarm_v1_RemoveVolumeCopyResponse>): grpc.ClientUnaryCall;
  removeVolumeCopy(argument: _swarm_v1_RemoveVolumeCopyRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveVolumeCopyResponse>): grpc.ClientUnaryCall;
  removeVolumeCopy(argument: _swarm_v1_RemoveVolumeCopyRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RemoveVolumeCopyResponse>): grpc.ClientUnaryCall;
  removeVolumeCopy(argument: _swarm_v1_RemoveVolumeCopyRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RemoveVolumeCopyResponse>): grpc.ClientUnaryCall;
  removeVolumeCopy(argument: _swarm_v1_RemoveVolumeCopyRequestInput, callback: grpc.requestCallback<_swarm_v1_RemoveVolumeCopyResponse>): grpc.ClientUnaryCall;
  
  RenewSystemImages(argument: _swarm_v1_RenewSystemImagesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RenewSystemImagesResponse>): grpc.ClientUnaryCall;
  RenewSystemImages(argument: _swarm_v1_RenewSystemImagesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RenewSystemImagesResponse>): grpc.ClientUnaryCall;
  RenewSystemImages(argument: _swarm_v1_RenewSystemImagesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RenewSystemImagesResponse>): grpc.ClientUnaryCall;
  RenewSystemImages(argument: _swarm_v1_RenewSystemImagesRequestInput, callback: grpc.requestCallback<_swarm_v1_RenewSystemImagesResponse>): grpc.ClientUnaryCall;
  renewSystemImages(argument: _swarm_v1_RenewSystemImagesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RenewSystemImagesResponse>): grpc.ClientUnaryCall;
  renewSystemImages(argument: _swarm_v1_RenewSystemImagesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RenewSystemImagesResponse>): grpc.ClientUnaryCall;
  renewSystemImages(argument: _swarm_v1_RenewSystemImagesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RenewSystemImagesResponse>): grpc.ClientUnaryCall;
  renewSystemImages(argument: _swarm_v1_RenewSystemImagesRequestInput, callback: grpc.requestCallback<_swarm_v1_RenewSystemImagesResponse>): grpc.ClientUnaryCall;
  
  ResolveImage(argument: _swarm_v1_ResolveImageRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ResolveImageResponse>): grpc.ClientUnaryCall;
  ResolveImage(argument: _swarm_v1_ResolveImageRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ResolveImageResponse>): grpc.ClientUnaryCall;
  ResolveImage(argument: _swarm_v1_ResolveImageRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ResolveImageResponse>): grpc.ClientUnaryCall;
  ResolveImage(argument: _swarm_v1_ResolveImageRequestInput, callback: grpc.requestCallback<_swarm_v1_ResolveImageResponse>): grpc.ClientUnaryCall;
  resolveImage(argument: _swarm_v1_ResolveImageRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ResolveImageResponse>): grpc.ClientUnaryCall;
  resolveImage(argument: _swarm_v1_ResolveImageRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ResolveImageResponse>): grpc.ClientUnaryCall;
  resolveImage(argument: _swarm_v1_ResolveImageRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ResolveImageResponse>): grpc.ClientUnaryCall;
  resolveImage(argument: _swarm_v1_ResolveImageRequestInput, callback: grpc.requestCallback<_swarm_v1_ResolveImageResponse>): grpc.ClientUnaryCall;
  
  RestoreNodes(argument: _swarm_v1_RestoreNodesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RestoreNodesResponse>): grpc.ClientUnaryCall;
  RestoreNodes(argument: _swarm_v1_RestoreNodesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RestoreNodesResponse>): grpc.ClientUnaryCall;
  RestoreNodes(argument: _swarm_v1_RestoreNodesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RestoreNodesResponse>): grpc.ClientUnaryCall;
  RestoreNodes(argument: _swarm_v1_RestoreNodesRequestInput, callback: grpc.requestCallback<_swarm_v1_RestoreNodesResponse>): grpc.ClientUnaryCall;
  restoreNodes(argument: _swarm_v1_RestoreNodesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RestoreNodesResponse>): grpc.ClientUnaryCall;
  restoreNodes(argument: _swarm_v1_RestoreNodesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RestoreNodesResponse>): grpc.ClientUnaryCall;
  restoreNodes(argument: _swarm_v1_RestoreNodesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RestoreNodesResponse>): grpc.ClientUnaryCall;
  restoreNodes(argument: _swarm_v1_RestoreNodesRequestInput, callback: grpc.requestCallback<_swarm_v1_RestoreNodesResponse>): grpc.ClientUnaryCall;
  
  RestoreStack(argument: _swarm_v1_RestoreStackRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RestoreStackResponse>): grpc.ClientUnaryCall;
  RestoreStack(argument: _swarm_v1_RestoreStackRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RestoreStackResponse>): grpc.ClientUnaryCall;
  RestoreStack(argument: _swarm_v1_RestoreStackRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RestoreStackResponse>): grpc.ClientUnaryCall;
  RestoreStack(argument: _swarm_v1_RestoreStackRequestInput, callback: grpc.requestCallback<_swarm_v1_RestoreStackResponse>): grpc.ClientUnaryCall;
  restoreStack(argument: _swarm_v1_RestoreStackRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RestoreStackResponse>): grpc.ClientUnaryCall;
  restoreStack(argument: _swarm_v1_RestoreStackRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_RestoreStackResponse>): grpc.ClientUnaryCall;
  restoreStack(argument: _swarm_v1_RestoreStackRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_RestoreStackResponse>): grpc.ClientUnaryCall;
  restoreStack(argument: _swarm_v1_RestoreStackRequestInput, callback: grpc.requestCallback<_swarm_v1_RestoreStackResponse>): grpc.ClientUnaryCall;
  
  RestoreVolume(argument: _swarm_v1_RestoreVolumeRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  RestoreVolume(argument: _swarm_v1_RestoreVolumeRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  RestoreVolume(argument: _swarm_v1_RestoreVolumeRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  RestoreVolume(argument: _swarm_v1_RestoreVolumeRequestInput, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  restoreVolume(argument: _swarm_v1_RestoreVolumeRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  restoreVolume(argument: _swarm_v1_RestoreVolumeRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  restoreVolume(argument: _swarm_v1_RestoreVolumeRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  restoreVolume(argument: _swarm_v1_RestoreVolumeRequestInput, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  
  RevokeGrants(argument: _swarm_v1_RevokeGrantsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Grants>): grpc.ClientUnaryCall;
  RevokeGrants(argument: _swarm_v1_RevokeGrantsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Grants>): grpc.ClientUnaryCall;
  RevokeGrants(argument: _swarm_v1_RevokeGrantsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Grants>): grpc.ClientUnaryCall;
  RevokeGrants(argument: _swarm_v1_RevokeGrantsRequestInput, callback: grpc.requestCallback<_swarm_v1_Grants>): grpc.ClientUnaryCall;
  revokeGrants(argument: _swarm_v1_RevokeGrantsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Grants>): grpc.ClientUnaryCall;
  revokeGrants(argument: _swarm_v1_RevokeGrantsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Grants>): grpc.ClientUnaryCall;
  revokeGrants(argument: _swarm_v1_RevokeGrantsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Grants>): grpc.ClientUnaryCall;
  revokeGrants(argument: _swarm_v1_RevokeGrantsRequestInput, callback: grpc.requestCallback<_swarm_v1_Grants>): grpc.ClientUnaryCall;
  
  SearchLogs(argument: _swarm_v1_SearchLogsRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_SearchLogsResponse>;
  SearchLogs(argument: _swarm_v1_SearchLogsRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_SearchLogsResponse>;
  searchLogs(argument: _swarm_v1_SearchLogsRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_SearchLogsResponse>;
  searchLogs(argument: _swarm_v1_SearchLogsRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_SearchLogsResponse>;
  
  ServiceLogs(argument: _swarm_v1_ServiceLogsRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ServiceLogsResponse>;
  ServiceLogs(argument: _swarm_v1_ServiceLogsRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ServiceLogsResponse>;
  serviceLogs(argument: _swarm_v1_ServiceLogsRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ServiceLogsResponse>;
  serviceLogs(argument: _swarm_v1_ServiceLogsRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ServiceLogsResponse>;
  
  SetMaintenance(argument: _swarm_v1_SetMaintenanceRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_SetMaintenanceResponse>): grpc.ClientUnaryCall;
  SetMaintenance(argument: _swarm_v1_SetMaintenanceRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_SetMaintenanceResponse>): grpc.ClientUnaryCall;
  SetMaintenance(argument: _swarm_v1_SetMaintenanceRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_SetMaintenanceResponse>): grpc.ClientUnaryCall;
  SetMaintenance(argument: _swarm_v1_SetMaintenanceRequestInput, callback: grpc.requestCallback<_swarm_v1_SetMaintenanceResponse>): grpc.ClientUnaryCall;
  setMaintenance(argument: _swarm_v1_SetMaintenanceRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_SetMaintenanceResponse>): grpc.ClientUnaryCall;
  setMaintenance(argument: _swarm_v1_SetMaintenanceRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_SetMaintenanceResponse>): grpc.ClientUnaryCall;
  setMaintenance(argument: _swarm_v1_SetMaintenanceRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_SetMaintenanceResponse>): grpc.ClientUnaryCall;
  setMaintenance(argument: _swarm_v1_SetMaintenanceRequestInput, callback: grpc.requestCallback<_swarm_v1_SetMaintenanceResponse>): grpc.ClientUnaryCall;
  
  SetSilence(argument: _swarm_v1_SetSilenceRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Silence>): grpc.ClientUnaryCall;
  SetSilence(argument: _swarm_v1_SetSilenceRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Silence>): grpc.ClientUnaryCall;
  SetSilence(argument: _swarm_v1_SetSilenceRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Silence>): grpc.ClientUnaryCall;
  SetSilence(argument: _swarm_v1_SetSilenceRequestInput, callback: grpc.requestCallback<_swarm_v1_Silence>): grpc.ClientUnaryCall;
  setSilence(argument: _swarm_v1_SetSilenceRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Silence>): grpc.ClientUnaryCall;
  setSilence(argument: _swarm_v1_SetSilenceRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Silence>): grpc.ClientUnaryCall;
  setSilence(argument: _swarm_v1_SetSilenceRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Silence>): grpc.ClientUnaryCall;
  setSilence(argument: _swarm_v1_SetSilenceRequestInput, callback: grpc.requestCallback<_swarm_v1_Silence>): grpc.ClientUnaryCall;
  
  SetStackVariables(argument: _swarm_v1_SetStackVariablesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_VariableList>): grpc.ClientUnaryCall;
  SetStackVariables(argument: _swarm_v1_SetStackVariablesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_VariableList>): grpc.ClientUnaryCall;
  SetStackVariables(argument: _swarm_v1_SetStackVariablesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_VariableList>): grpc.ClientUnaryCall;
  SetStackVariables(argument: _swarm_v1_SetStackVariablesRequestInput, callback: grpc.requestCallback<_swarm_v1_VariableList>): grpc.ClientUnaryCall;
  setStackVariables(argument: _swarm_v1_SetStackVariablesRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_VariableList>): grpc.ClientUnaryCall;
  setStackVariables(argument: _swarm_v1_SetStackVariablesRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_VariableList>): grpc.ClientUnaryCall;
  setStackVariables(argument: _swarm_v1_SetStackVariablesRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_VariableList>): grpc.ClientUnaryCall;
  setStackVariables(argument: _swarm_v1_SetStackVariablesRequestInput, callback: grpc.requestCallback<_swarm_v1_VariableList>): grpc.ClientUnaryCall;
  
  SetStopped(argument: _swarm_v1_SetStoppedRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_SetStoppedResponse>): grpc.ClientUnaryCall;
  SetStopped(argument: _swarm_v1_SetStoppedRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_SetStoppedResponse>): grpc.ClientUnaryCall;
  SetStopped(argument: _swarm_v1_SetStoppedRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_SetStoppedResponse>): grpc.ClientUnaryCall;
  SetStopped(argument: _swarm_v1_SetStoppedRequestInput, callback: grpc.requestCallback<_swarm_v1_SetStoppedResponse>): grpc.ClientUnaryCall;
  setStopped(argument: _swarm_v1_SetStoppedRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_SetStoppedResponse>): grpc.ClientUnaryCall;
  setStopped(argument: _swarm_v1_SetStoppedRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_SetStoppedResponse>): grpc.ClientUnaryCall;
  setStopped(argument: _swarm_v1_SetStoppedRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_SetStoppedResponse>): grpc.ClientUnaryCall;
  setStopped(argument: _swarm_v1_SetStoppedRequestInput, callback: grpc.requestCallback<_swarm_v1_SetStoppedResponse>): grpc.ClientUnaryCall;
  
  ShareWithStack(argument: _swarm_v1_ShareWithStackRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ShareWithStackResponse>): grpc.ClientUnaryCall;
  ShareWithStack(argument: _swarm_v1_ShareWithStackRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ShareWithStackResponse>): grpc.ClientUnaryCall;
  ShareWithStack(argument: _swarm_v1_ShareWithStackRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ShareWithStackResponse>): grpc.ClientUnaryCall;
  ShareWithStack(argument: _swarm_v1_ShareWithStackRequestInput, callback: grpc.requestCallback<_swarm_v1_ShareWithStackResponse>): grpc.ClientUnaryCall;
  shareWithStack(argument: _swarm_v1_ShareWithStackRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ShareWithStackResponse>): grpc.ClientUnaryCall;
  shareWithStack(argument: _swarm_v1_ShareWithStackRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ShareWithStackResponse>): grpc.ClientUnaryCall;
  shareWithStack(argument: _swarm_v1_ShareWithStackRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ShareWithStackResponse>): grpc.ClientUnaryCall;
  shareWithStack(argument: _swarm_v1_ShareWithStackRequestInput, callback: grpc.requestCallback<_swarm_v1_ShareWithStackResponse>): grpc.ClientUnaryCall;
  
  StreamConfigs(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListConfigsResponse>;
  StreamConfigs(argument: _swarm_v1_ListRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListConfigsResponse>;
  streamConfigs(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListConfigsResponse>;
  streamConfigs(argument: _swarm_v1_ListRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListConfigsResponse>;
  
  StreamNetworks(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListNetworksResponse>;
  StreamNetworks(argument: _swarm_v1_ListRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListNetworksResponse>;
  streamNetworks(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListNetworksResponse>;
  streamNetworks(argument: _swarm_v1_ListRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListNetworksResponse>;
  
  StreamNodes(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListNodesResponse>;
  StreamNodes(argument: _swarm_v1_ListRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListNodesResponse>;
  streamNodes(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListNodesResponse>;
  streamNodes(argument: _swarm_v1_ListRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListNodesResponse>;
  
  StreamSecrets(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListSecretsResponse>;
  StreamSecrets(argument: _swarm_v1_ListRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListSecretsResponse>;
  streamSecrets(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListSecretsResponse>;
  streamSecrets(argument: _swarm_v1_ListRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListSecretsResponse>;
  
  StreamServices(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListServicesResponse>;
  StreamServices(argument: _swarm_v1_ListRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListServicesResponse>;
  streamServices(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListServicesResponse>;
  streamServices(argument: _swarm_v1_ListRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListServicesResponse>;
  
  StreamTasks(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListTasksResponse>;
  StreamTasks(argument: _swarm_v1_ListRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListTasksResponse>;
  streamTasks(argument: _swarm_v1_ListRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListTasksResponse>;
  streamTasks(argument: _swarm_v1_ListRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_ListTasksResponse>;
  
  TakeDnsName(argument: _swarm_v1_TakeDnsNameRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_TakeDnsNameResponse>): grpc.ClientUnaryCall;
  TakeDnsName(argument: _swarm_v1_TakeDnsNameRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_TakeDnsNameResponse>): grpc.ClientUnaryCall;
  TakeDnsName(argument: _swarm_v1_TakeDnsNameRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_TakeDnsNameResponse>): grpc.ClientUnaryCall;
  TakeDnsName(argument: _swarm_v1_TakeDnsNameRequestInput, callback: grpc.requestCallback<_swarm_v1_TakeDnsNameResponse>): grpc.ClientUnaryCall;
  takeDnsName(argument: _swarm_v1_TakeDnsNameRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_TakeDnsNameResponse>): grpc.ClientUnaryCall;
  takeDnsName(argument: _swarm_v1_TakeDnsNameRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_TakeDnsNameResponse>): grpc.ClientUnaryCall;
  takeDnsName(argument: _swarm_v1_TakeDnsNameRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_TakeDnsNameResponse>): grpc.ClientUnaryCall;
  takeDnsName(argument: _swarm_v1_TakeDnsNameRequestInput, callback: grpc.requestCallback<_swarm_v1_TakeDnsNameResponse>): grpc.ClientUnaryCall;
  
  TestAlertChannel(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_TestAlertChannelResponse>): grpc.ClientUnaryCall;
  TestAlertChannel(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_TestAlertChannelResponse>): grpc.ClientUnaryCall;
  TestAlertChannel(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_TestAlertChannelResponse>): grpc.ClientUnaryCall;
  TestAlertChannel(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_TestAlertChannelResponse>): grpc.ClientUnaryCall;
  testAlertChannel(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_TestAlertChannelResponse>): grpc.ClientUnaryCall;
  testAlertChannel(argument: _swarm_v1_GetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_TestAlertChannelResponse>): grpc.ClientUnaryCall;
  testAlertChannel(argument: _swarm_v1_GetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_TestAlertChannelResponse>): grpc.ClientUnaryCall;
  testAlertChannel(argument: _swarm_v1_GetRequestInput, callback: grpc.requestCallback<_swarm_v1_TestAlertChannelResponse>): grpc.ClientUnaryCall;
  
  TestPaths(argument: _swarm_v1_TestPathsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_TestPathsResponse>): grpc.ClientUnaryCall;
  TestPaths(argument: _swarm_v1_TestPathsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_TestPathsResponse>): grpc.ClientUnaryCall;
  TestPaths(argument: _swarm_v1_TestPathsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_TestPathsResponse>): grpc.ClientUnaryCall;
  TestPaths(argument: _swarm_v1_TestPathsRequestInput, callback: grpc.requestCallback<_swarm_v1_TestPathsResponse>): grpc.ClientUnaryCall;
  testPaths(argument: _swarm_v1_TestPathsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_TestPathsResponse>): grpc.ClientUnaryCall;
  testPaths(argument: _swarm_v1_TestPathsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_TestPathsResponse>): grpc.ClientUnaryCall;
  testPaths(argument: _swarm_v1_TestPathsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_TestPathsResponse>): grpc.ClientUnaryCall;
  testPaths(argument: _swarm_v1_TestPathsRequestInput, callback: grpc.requestCallback<_swarm_v1_TestPathsResponse>): grpc.ClientUnaryCall;
  
  Timeline(argument: _swarm_v1_TimelineRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_TimelineResponse>;
  Timeline(argument: _swarm_v1_TimelineRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_TimelineResponse>;
  timeline(argument: _swarm_v1_TimelineRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_TimelineResponse>;
  timeline(argument: _swarm_v1_TimelineRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_TimelineResponse>;
  
  UnfollowStack(argument: _swarm_v1_UnfollowStackRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_UnfollowStackResponse>): grpc.ClientUnaryCall;
  UnfollowStack(argument: _swarm_v1_UnfollowStackRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_UnfollowStackResponse>): grpc.ClientUnaryCall;
  UnfollowStack(argument: _swarm_v1_UnfollowStackRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_UnfollowStackResponse>): grpc.ClientUnaryCall;
  UnfollowStack(argument: _swarm_v1_UnfollowStackRequestInput, callback: grpc.requestCallback<_swarm_v1_UnfollowStackResponse>): grpc.ClientUnaryCall;
  unfollowStack(argument: _swarm_v1_UnfollowStackRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_UnfollowStackResponse>): grpc.ClientUnaryCall;
  unfollowStack(argument: _swarm_v1_UnfollowStackRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_UnfollowStackResponse>): grpc.ClientUnaryCall;
  unfollowStack(argument: _swarm_v1_UnfollowStackRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_UnfollowStackResponse>): grpc.ClientUnaryCall;
  unfollowStack(argument: _swarm_v1_UnfollowStackRequestInput, callback: grpc.requestCallback<_swarm_v1_UnfollowStackResponse>): grpc.ClientUnaryCall;
  
  UpdateBackupTarget(argument: _swarm_v1_UpdateBackupTargetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  UpdateBackupTarget(argument: _swarm_v1_UpdateBackupTargetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  UpdateBackupTarget(argument: _swarm_v1_UpdateBackupTargetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  UpdateBackupTarget(argument: _swarm_v1_UpdateBackupTargetRequestInput, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  updateBackupTarget(argument: _swarm_v1_UpdateBackupTargetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  updateBackupTarget(argument: _swarm_v1_UpdateBackupTargetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  updateBackupTarget(argument: _swarm_v1_UpdateBackupTargetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  updateBackupTarget(argument: _swarm_v1_UpdateBackupTargetRequestInput, callback: grpc.requestCallback<_swarm_v1_BackupTargetResponse>): grpc.ClientUnaryCall;
  
  UpdateCluster(argument: _swarm_v1_UpdateClusterRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Cluster>): grpc.ClientUnaryCall;
  UpdateCluster(argument: _swarm_v1_UpdateClusterRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Cluster>): grpc.ClientUnaryCall;
  UpdateCluster(argument: _swarm_v1_UpdateClusterRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Cluster>): grpc.ClientUnaryCall;
  UpdateCluster(argument: _swarm_v1_UpdateClusterRequestInput, callback: grpc.requestCallback<_swarm_v1_Cluster>): grpc.ClientUnaryCall;
  updateCluster(argument: _swarm_v1_UpdateClusterRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Cluster>): grpc.ClientUnaryCall;
  updateCluster(argument: _swarm_v1_UpdateClusterRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Cluster>): grpc.ClientUnaryCall;
  updateCluster(argument: _swarm_v1_UpdateClusterRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Cluster>): grpc.ClientUnaryCall;
  updateCluster(argument: _swarm_v1_UpdateClusterRequestInput, callback: grpc.requestCallback<_swarm_v1_Cluster>): grpc.ClientUnaryCall;
  
  UpdateConfig(argument: _swarm_v1_UpdateConfigRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  UpdateConfig(argument: _swarm_v1_UpdateConfigRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  UpdateConfig(argument: _swarm_v1_UpdateConfigRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  UpdateConfig(argument: _swarm_v1_UpdateConfigRequestInput, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  updateConfig(argument: _swarm_v1_UpdateConfigRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  updateConfig(argument: _swarm_v1_UpdateConfigRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  updateConfig(argument: _swarm_v1_UpdateConfigRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  updateConfig(argument: _swarm_v1_UpdateConfigRequestInput, callback: grpc.requestCallback<_swarm_v1_Config>): grpc.ClientUnaryCall;
  
  UpdateDnsZone(argument: _swarm_v1_UpdateDnsZoneRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  UpdateDnsZone(argument: _swarm_v1_UpdateDnsZoneRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  UpdateDnsZone(argument: _swarm_v1_UpdateDnsZoneRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  UpdateDnsZone(argument: _swarm_v1_UpdateDnsZoneRequestInput, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  updateDnsZone(argument: _swarm_v1_UpdateDnsZoneRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  updateDnsZone(argument: _swarm_v1_UpdateDnsZoneRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  updateDnsZone(argument: _swarm_v1_UpdateDnsZoneRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  updateDnsZone(argument: _swarm_v1_UpdateDnsZoneRequestInput, callback: grpc.requestCallback<_swarm_v1_DnsZone>): grpc.ClientUnaryCall;
  
  UpdateNode(argument: _swarm_v1_UpdateNodeRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Node>): grpc.ClientUnaryCall;
  UpdateNode(argument: _swarm_v1_UpdateNodeRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Node>): grpc.ClientUnaryCall;
  UpdateNode(argument: _swarm_v1_UpdateNodeRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Node>): grpc.ClientUnaryCall;
  UpdateNode(argument: _swarm_v1_UpdateNodeRequestInput, callback: grpc.requestCallback<_swarm_v1_Node>): grpc.ClientUnaryCall;
  updateNode(argument: _swarm_v1_UpdateNodeRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Node>): grpc.ClientUnaryCall;
  updateNode(argument: _swarm_v1_UpdateNodeRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Node>): grpc.ClientUnaryCall;
  updateNode(argument: _swarm_v1_UpdateNodeRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Node>): grpc.ClientUnaryCall;
  updateNode(argument: _swarm_v1_UpdateNodeRequestInput, callback: grpc.requestCallback<_swarm_v1_Node>): grpc.ClientUnaryCall;
  
  UpdateSecret(argument: _swarm_v1_UpdateSecretRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  UpdateSecret(argument: _swarm_v1_UpdateSecretRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  UpdateSecret(argument: _swarm_v1_UpdateSecretRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  UpdateSecret(argument: _swarm_v1_UpdateSecretRequestInput, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  updateSecret(argument: _swarm_v1_UpdateSecretRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  updateSecret(argument: _swarm_v1_UpdateSecretRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  updateSecret(argument: _swarm_v1_UpdateSecretRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  updateSecret(argument: _swarm_v1_UpdateSecretRequestInput, callback: grpc.requestCallback<_swarm_v1_Secret>): grpc.ClientUnaryCall;
  
  UpdateService(argument: _swarm_v1_UpdateServiceRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  UpdateService(argument: _swarm_v1_UpdateServiceRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  UpdateService(argument: _swarm_v1_UpdateServiceRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  UpdateService(argument: _swarm_v1_UpdateServiceRequestInput, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  updateService(argument: _swarm_v1_UpdateServiceRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  updateService(argument: _swarm_v1_UpdateServiceRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  updateService(argument: _swarm_v1_UpdateServiceRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  updateService(argument: _swarm_v1_UpdateServiceRequestInput, callback: grpc.requestCallback<_swarm_v1_Service>): grpc.ClientUnaryCall;
  
  UploadFileset(argument: _swarm_v1_UploadFilesetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_UploadFilesetResponse>): grpc.ClientUnaryCall;
  UploadFileset(argument: _swarm_v1_UploadFilesetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_UploadFilesetResponse>): grpc.ClientUnaryCall;
  UploadFileset(argument: _swarm_v1_UploadFilesetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_UploadFilesetResponse>): grpc.ClientUnaryCall;
  UploadFileset(argument: _swarm_v1_UploadFilesetRequestInput, callback: grpc.requestCallback<_swarm_v1_UploadFilesetResponse>): grpc.ClientUnaryCall;
  uploadFileset(argument: _swarm_v1_UploadFilesetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_UploadFilesetResponse>): grpc.ClientUnaryCall;
  uploadFileset(argument: _swarm_v1_UploadFilesetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_UploadFilesetResponse>): grpc.ClientUnaryCall;
  uploadFileset(argument: _swarm_v1_UploadFilesetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_UploadFilesetResponse>): grpc.ClientUnaryCall;
  uploadFileset(argument: _swarm_v1_UploadFilesetRequestInput, callback: grpc.requestCallback<_swarm_v1_UploadFilesetResponse>): grpc.ClientUnaryCall;
  
  UseVolume(argument: _swarm_v1_UseVolumeRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  UseVolume(argument: _swarm_v1_UseVolumeRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  UseVolume(argument: _swarm_v1_UseVolumeRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  UseVolume(argument: _swarm_v1_UseVolumeRequestInput, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  useVolume(argument: _swarm_v1_UseVolumeRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  useVolume(argument: _swarm_v1_UseVolumeRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  useVolume(argument: _swarm_v1_UseVolumeRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  useVolume(argument: _swarm_v1_UseVolumeRequestInput, callback: grpc.requestCallback<_swarm_v1_Volume>): grpc.ClientUnaryCall;
  
  VerifyNetworks(argument: _swarm_v1_VerifyNetworksRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_VerifyNetworksResponse>): grpc.ClientUnaryCall;
  VerifyNetworks(argument: _swarm_v1_VerifyNetworksRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_VerifyNetworksResponse>): grpc.ClientUnaryCall;
  VerifyNetworks(argument: _swarm_v1_VerifyNetworksRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_VerifyNetworksResponse>): grpc.ClientUnaryCall;
  VerifyNetworks(argument: _swarm_v1_VerifyNetworksRequestInput, callback: grpc.requestCallback<_swarm_v1_VerifyNetworksResponse>): grpc.ClientUnaryCall;
  verifyNetworks(argument: _swarm_v1_VerifyNetworksRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_VerifyNetworksResponse>): grpc.ClientUnaryCall;
  verifyNetworks(argument: _swarm_v1_VerifyNetworksRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_VerifyNetworksResponse>): grpc.ClientUnaryCall;
  verifyNetworks(argument: _swarm_v1_VerifyNetworksRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_VerifyNetworksResponse>): grpc.ClientUnaryCall;
  verifyNetworks(argument: _swarm_v1_VerifyNetworksRequestInput, callback: grpc.requestCallback<_swarm_v1_VerifyNetworksResponse>): grpc.ClientUnaryCall;
  
  Watch(argument: _swarm_v1_WatchRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_WatchEvent>;
  Watch(argument: _swarm_v1_WatchRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_WatchEvent>;
  watch(argument: _swarm_v1_WatchRequestInput, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_WatchEvent>;
  watch(argument: _swarm_v1_WatchRequestInput, options?: grpc.CallOptions): grpc.ClientReadableStream<_swarm_v1_WatchEvent>;
  
}

export interface ControlHandlers extends grpc.UntypedServiceImplementation {
  AddAlertChannel: grpc.handleUnaryCall<_swarm_v1_AddAlertChannelRequest, _swarm_v1_AddAlertChannelResponseInput>;
  
  AddCertificate: grpc.handleUnaryCall<_swarm_v1_AddCertificateRequest, _swarm_v1_AddCertificateResponseInput>;
  
  AddDnsZone: grpc.handleUnaryCall<_swarm_v1_AddDnsZoneRequest, _swarm_v1_DnsZoneInput>;
  
  AddGrant: grpc.handleUnaryCall<_swarm_v1_AddGrantRequest, _swarm_v1_AddGrantResponseInput>;
  
  BackupStack: grpc.handleUnaryCall<_swarm_v1_BackupStackRequest, _swarm_v1_StackBackupInput>;
  
  BackupVolume: grpc.handleUnaryCall<_swarm_v1_BackupVolumeRequest, _swarm_v1_VolumeInput>;
  
  CancelStackOperation: grpc.handleUnaryCall<_swarm_v1_GetRequest, _swarm_v1_StackBackupInput>;
  
  CancelVolumeOperation: grpc.handleUnaryCall<_swarm_v1_GetRequest, _swarm_v1_VolumeInput>;
  
  CheckBackupTarget: grpc.handleUnaryCall<_swarm_v1_CheckBackupTargetRequest, _swarm_v1_BackupTargetResponseInput>;
  
  CommitFilesets: grpc.handleUnaryCall<_swarm_v1_CommitFilesetsRequest, _swarm_v1_CommitFilesetsResponseInput>;
  
  ControlStackFollow: grpc.handleUnaryCall<_swarm_v1_ControlStackFollowRequest, _swarm_v1_StackFollowInput>;
  
  CountDisruptions: grpc.handleUnaryCall<_swarm_v1_CountDisruptionsRequest, _swarm_v1_CountDisruptionsResponseInput>;
  
  CreateBackupTarget: grpc.handleUnaryCall<_swarm_v1_CreateBackupTargetRequest, _swarm_v1_BackupTargetResponseInput>;
  
  CreateConfig: grpc.handleUnaryCall<_swarm_v1_CreateConfigRequest, _swarm_v1_ConfigInput>;
  
  CreateNetwork: grpc.handleUnaryCall<_swarm_v1_CreateNetworkRequest, _swarm_v1_NetworkInput>;
  
  CreateSecret: grpc.handleUnaryCall<_swarm_v1_CreateSecretRequest, _swarm_v1_SecretInput>;
  
  CreateService: grpc.handleUnaryCall<_swarm_v1_CreateServiceRequest, _swarm_v1_ServiceInput>;
  
  DeleteStackBackups: grpc.handleUnaryCall<_swarm_v1_DeleteStackBackupsRequest, _swarm_v1_DeleteStackBackupsResponseInput>;
  
  DeployStack: grpc.handleUnaryCall<_swarm_v1_DeployStackRequest, _swarm_v1_DeployStackResponseInput>;
  
  EndRun: grpc.handleUnaryCall<_swarm_v1_EndRunRequest, _swarm_v1_EndRunResponseInput>;
  
  EndSilence: grpc.handleUnaryCall<_swarm_v1_EndSilenceRequest, _swarm_v1_SilenceInput>;
  
  ExplainTask: grpc.handleUnaryCall<_swarm_v1_GetRequest, _swarm_v1_ExplainTaskResponseInput>;
  
  ExtractBackup: grpc.handleServerStreamingCall<_swarm_v1_ExtractBackupRequest, _swarm_v1_ExtractBackupResponseInput>;
  
  FindComposeProjects: grpc.handleUnaryCall<_swarm_v1_FindComposeProjectsRequest, _swarm_v1_FindComposeProjectsResponseInput>;
  
  FindHostPaths: grpc.handleUnaryCall<_swarm_v1_FindHostPathsRequest, _swarm_v1_FindHostPathsResponseInput>;
  
  FindImageVolumes: grpc.handleUnaryCall<_swarm_v1_FindImageVolumesRequest, _swarm_v1_FindImageVolumesResponseInput>;
  
  FindListeners: grpc.handleUnaryCall<_swarm_v1_FindListenersRequest, _swarm_v1_FindListenersResponseInput>;
  
  FindProjectVolumes: grpc.handleUnaryCall<_swarm_v1_FindProjectVolumesRequest, _swarm_v1_FindProjectVolumesResponseInput>;
  
  FollowRun: grpc.handleUnaryCall<_swarm_v1_FollowRunRequest, _swarm_v1_TaskInput>;
  
  FollowStack: grpc.handleUnaryCall<_swarm_v1_FollowStackRequest, _swarm_v1_StackFollowInput>;
  
  GetBackupTarget: grpc.handleUnaryCall<_swarm_v1_GetRequest, _swarm_v1_BackupTargetInput>;
  
  GetBuildSecrets: grpc.handleUnaryCall<_swarm_v1_GetBuildSecretsRequest, _swarm_v1_GetBuildSecretsResponseInput>;
  
  GetCluster: grpc.handleUnaryCall<_swarm_v1_GetClusterRequest, _swarm_v1_ClusterInput>;
  
  GetConfig: grpc.handleUnaryCall<_swarm_v1_GetRequest, _swarm_v1_ConfigInput>;
  
  GetDnsZone: grpc.handleUnaryCall<_swarm_v1_GetRequest, _swarm_v1_DnsZoneInput>;
  
  GetHealth: grpc.handleUnaryCall<_swarm_v1_GetHealthRequest, _swarm_v1_HealthInput>;
  
  GetNetwork: grpc.handleUnaryCall<_swarm_v1_GetRequest, _swarm_v1_GetNetworkResponseInput>;
  
  GetNode: grpc.handleUnaryCall<_swarm_v1_GetRequest, _swarm_v1_NodeInput>;
  
  GetRevisionNeeds: grpc.handleUnaryCall<_swarm_v1_GetRevisionNeedsRequest, _swarm_v1_RevisionNeedsInput>;
  
  GetSecret: grpc.handleUnaryCall<_swarm_v1_GetRequest, _swarm_v1_SecretInput>;
  
  GetService: grpc.handleUnaryCall<_swarm_v1_GetRequest, _swarm_v1_ServiceInput>;
  
  GetStackDefinition: grpc.handleUnaryCall<_swarm_v1_GetStackDefinitionRequest, _swarm_v1_GetStackDefinitionResponseInput>;
  
  GetTask: grpc.handleUnaryCall<_swarm_v1_GetRequest, _swarm_v1_TaskInput>;
  
  GetUnlockKey: grpc.handleUnaryCall<_swarm_v1_GetUnlockKeyRequest, _swarm_v1_GetUnlockKeyResponseInput>;
  
  GetUsage: grpc.handleUnaryCall<_swarm_v1_GetUsageRequest, _swarm_v1_GetUsageResponseInput>;
  
  GetVolume: grpc.handleUnaryCall<_swarm_v1_GetRequest, _swarm_v1_VolumeInput>;
  
  IssueApiCertificate: grpc.handleUnaryCall<_swarm_v1_IssueApiCertificateRequest, _swarm_v1_IssueApiCertificateResponseInput>;
  
  IssueRecoveryKey: grpc.handleUnaryCall<_swarm_v1_IssueRecoveryKeyRequest, _swarm_v1_IssueRecoveryKeyResponseInput>;
  
  ListAlertChannels: grpc.handleUnaryCall<_swarm_v1_ListAlertChannelsRequest, _swarm_v1_ListAlertChannelsResponseInput>;
  
  ListAnonymousVolumes: grpc.handleUnaryCall<_swarm_v1_ListAnonymousVolumesRequest, _swarm_v1_ListAnonymousVolumesResponseInput>;
  
  ListBackupSets: grpc.handleUnaryCall<_swarm_v1_ListBackupSetsRequest, _swarm_v1_ListBackupSetsResponseInput>;
  
  ListBackupTargets: grpc.handleUnaryCall<_swarm_v1_ListBackupTargetsRequest, _swarm_v1_ListBackupTargetsResponseInput>;
  
  ListBackups: grpc.handleUnaryCall<_swarm_v1_ListBackupsRequest, _swarm_v1_ListBackupsResponseInput>;
  
  ListConfigs: grpc.handleUnaryCall<_swarm_v1_ListRequest, _swarm_v1_ListConfigsResponseInput>;
  
  ListDnsZones: grpc.handleUnaryCall<_swarm_v1_ListDnsZonesRequest, _swarm_v1_ListDnsZonesResponseInput>;
  
  ListGrants: grpc.handleUnaryCall<_swarm_v1_ListGrantsRequest, _swarm_v1_GrantsInput>;
  
  ListNetworks: grpc.handleUnaryCall<_swarm_v1_ListRequest, _swarm_v1_ListNetworksResponseInput>;
  
  ListNodes: grpc.handleUnaryCall<_swarm_v1_ListRequest, _swarm_v1_ListNodesResponseInput>;
  
  ListRemovedStacks: grpc.handleUnaryCall<_swarm_v1_ListRemovedStacksRequest, _swarm_v1_ListRemovedStacksResponseInput>;
  
  ListRoutes: grpc.handleUnaryCall<_swarm_v1_ListRoutesRequest, _swarm_v1_ListRoutesResponseInput>;
  
  ListSecrets: grpc.handleUnaryCall<_swarm_v1_ListRequest, _swarm_v1_ListSecretsResponseInput>;
  
  ListServiceRevisions: grpc.handleUnaryCall<_swarm_v1_GetRequest, _swarm_v1_ListServiceRevisionsResponseInput>;
  
  ListServices: grpc.handleUnaryCall<_swarm_v1_ListRequest, _swarm_v1_ListServicesResponseInput>;
  
  ListSilences: grpc.handleUnaryCall<_swarm_v1_ListSilencesRequest, _swarm_v1_ListSilencesResponseInput>;
  
  ListStackBackups: grpc.handleUnaryCall<_swarm_v1_ListStackBackupsRequest, _swarm_v1_ListStackBackupsResponseInput>;
  
  ListStackFollows: grpc.handleUnaryCall<_swarm_v1_ListStackFollowsRequest, _swarm_v1_ListStackFollowsResponseInput>;
  
  ListStackRevisions: grpc.handleUnaryCall<_swarm_v1_ListStackRevisionsRequest, _swarm_v1_ListStackRevisionsResponseInput>;
  
  ListStackVariables: grpc.handleUnaryCall<_swarm_v1_ListStackVariablesRequest, _swarm_v1_VariableListInput>;
  
  ListTasks: grpc.handleUnaryCall<_swarm_v1_ListRequest, _swarm_v1_ListTasksResponseInput>;
  
  ListVolumes: grpc.handleUnaryCall<_swarm_v1_ListVolumesRequest, _swarm_v1_ListVolumesResponseInput>;
  
  MatchSecret: grpc.handleUnaryCall<_swarm_v1_MatchSecretRequest, _swarm_v1_MatchSecretResponseInput>;
  
  MeasureHostFolder: grpc.handleUnaryCall<_swarm_v1_MeasureHostFolderRequest, _swarm_v1_HostFolderInput>;
  
  MeasureVolumes: grpc.handleUnaryCall<_swarm_v1_GetRequest, _swarm_v1_MeasureVolumesResponseInput>;
  
  MoveVolume: grpc.handleUnaryCall<_swarm_v1_MoveVolumeRequest, _swarm_v1_VolumeInput>;
  
  NoteVolumeCopy: grpc.handleUnaryCall<_swarm_v1_VolumeOnNode, _swarm_v1_NoteVolumeCopyResponseInput>;
  
  PlanReboot: grpc.handleUnaryCall<_swarm_v1_PlanRebootRequest, _swarm_v1_PlanRebootResponseInput>;
  
  PrepareRun: grpc.handleUnaryCall<_swarm_v1_PrepareRunRequest, _swarm_v1_PrepareRunResponseInput>;
  
  Preview: grpc.handleUnaryCall<_swarm_v1_PreviewRequest, _swarm_v1_PreviewResponseInput>;
  
  PreviewDrain: grpc.handleUnaryCall<_swarm_v1_PreviewDrainRequest, _swarm_v1_DrainPreviewInput>;
  
  PreviewFileset: grpc.handleUnaryCall<_swarm_v1_PreviewFilesetRequest, _swarm_v1_PreviewFilesetResponseInput>;
  
  PreviewMove: grpc.handleUnaryCall<_swarm_v1_MoveVolumeRequest, _swarm_v1_MovePreviewInput>;
  
  PreviewStackBackup: grpc.handleUnaryCall<_swarm_v1_BackupStackRequest, _swarm_v1_BackupPreviewInput>;
  
  PreviewVolumeBackup: grpc.handleUnaryCall<_swarm_v1_BackupVolumeRequest, _swarm_v1_BackupPreviewInput>;
  
  PreviewVolumeReplacement: grpc.handleUnaryCall<_swarm_v1_PreviewReplacementRequest, _swarm_v1_ReplacementPreviewInput>;
  
  PreviewVolumeRestore: grpc.handleUnaryCall<_swarm_v1_RestoreVolumeRequest, _swarm_v1_RestorePreviewInput>;
  
  Promote: grpc.handleUnaryCall<_swarm_v1_PromoteRequest, _swarm_v1_PromoteResponseInput>;
  
  PromoteStandby: grpc.handleUnaryCall<_swarm_v1_PromoteStandbyRequest, _swarm_v1_VolumeInput>;
  
  PurgeLogs: grpc.handleUnaryCall<_swarm_v1_PurgeLogsRequest, _swarm_v1_PurgeLogsResponseInput>;
  
  PurgeStack: grpc.handleUnaryCall<_swarm_v1_PurgeStackRequest, _swarm_v1_PurgeStackResponseInput>;
  
  ReadFollowLog: grpc.handleUnaryCall<_swarm_v1_ReadFollowLogRequest, _swarm_v1_ReadFollowLogResponseInput>;
  
  Rebalance: grpc.handleUnaryCall<_swarm_v1_RebalanceRequest, _swarm_v1_RebalanceResponseInput>;
  
  RecoverObjects: grpc.handleUnaryCall<_swarm_v1_RecoverObjectsRequest, _swarm_v1_RecoverObjectsResponseInput>;
  
  RemoveAlertChannel: grpc.handleUnaryCall<_swarm_v1_GetRequest, _swarm_v1_RemoveAlertChannelResponseInput>;
  
  RemoveBackupTarget: grpc.handleUnaryCall<_swarm_v1_GetRequest, _swarm_v1_RemoveBackupTargetResponseInput>;
  
  RemoveConfig: grpc.handleUnaryCall<_swarm_v1_RemoveConfigRequest, _swarm_v1_RemoveConfigResponseInput>;
  
  RemoveDnsZone: grpc.handleUnaryCall<_swarm_v1_GetRequest, _swarm_v1_RemoveDnsZoneResponseInput>;
  
  RemoveNetwork: grpc.handleUnaryCall<_swarm_v1_RemoveNetworkRequest, _swarm_v1_RemoveNetworkResponseInput>;
  
  RemoveNode: grpc.handleUnaryCall<_swarm_v1_RemoveNodeRequest, _swarm_v1_RemoveNodeResponseInput>;
  
  RemoveSecret: grpc.handleUnaryCall<_swarm_v1_RemoveSecretRequest, _swarm_v1_RemoveSecretResponseInput>;
  
  RemoveService: grpc.handleUnaryCall<_swarm_v1_RemoveServiceRequest, _swarm_v1_RemoveServiceResponseInput>;
  
  RemoveVolumeCopy: grpc.handleUnaryCall<_swarm_v1_RemoveVolumeCopyRequest, _swarm_v1_RemoveVolumeCopyResponseInput>;
  
  RenewSystemImages: grpc.handleUnaryCall<_swarm_v1_RenewSystemImagesRequest, _swarm_v1_RenewSystemImagesResponseInput>;
  
  ResolveImage: grpc.handleUnaryCall<_swarm_v1_ResolveImageRequest, _swarm_v1_ResolveImageResponseInput>;
  
  RestoreNodes: grpc.handleUnaryCall<_swarm_v1_RestoreNodesRequest, _swarm_v1_RestoreNodesResponseInput>;
  
  RestoreStack: grpc.handleUnaryCall<_swarm_v1_RestoreStackRequest, _swarm_v1_RestoreStackResponseInput>;
  
  RestoreVolume: grpc.handleUnaryCall<_swarm_v1_RestoreVolumeRequest, _swarm_v1_VolumeInput>;
  
  RevokeGrants: grpc.handleUnaryCall<_swarm_v1_RevokeGrantsRequest, _swarm_v1_GrantsInput>;
  
  SearchLogs: grpc.handleServerStreamingCall<_swarm_v1_SearchLogsRequest, _swarm_v1_SearchLogsResponseInput>;
  
  ServiceLogs: grpc.handleServerStreamingCall<_swarm_v1_ServiceLogsRequest, _swarm_v1_ServiceLogsResponseInput>;
  
  SetMaintenance: grpc.handleUnaryCall<_swarm_v1_SetMaintenanceRequest, _swarm_v1_SetMaintenanceResponseInput>;
  
  SetSilence: grpc.handleUnaryCall<_swarm_v1_SetSilenceRequest, _swarm_v1_SilenceInput>;
  
  SetStackVariables: grpc.handleUnaryCall<_swarm_v1_SetStackVariablesRequest, _swarm_v1_VariableListInput>;
  
  SetStopped: grpc.handleUnaryCall<_swarm_v1_SetStoppedRequest, _swarm_v1_SetStoppedResponseInput>;
  
  ShareWithStack: grpc.handleUnaryCall<_swarm_v1_ShareWithStackRequest, _swarm_v1_ShareWithStackResponseInput>;
  
  StreamConfigs: grpc.handleServerStreamingCall<_swarm_v1_ListRequest, _swarm_v1_ListConfigsResponseInput>;
  
  StreamNetworks: grpc.handleServerStreamingCall<_swarm_v1_ListRequest, _swarm_v1_ListNetworksResponseInput>;
  
  StreamNodes: grpc.handleServerStreamingCall<_swarm_v1_ListRequest, _swarm_v1_ListNodesResponseInput>;
  
  StreamSecrets: grpc.handleServerStreamingCall<_swarm_v1_ListRequest, _swarm_v1_ListSecretsResponseInput>;
  
  StreamServices: grpc.handleServerStreamingCall<_swarm_v1_ListRequest, _swarm_v1_ListServicesResponseInput>;
  
  StreamTasks: grpc.handleServerStreamingCall<_swarm_v1_ListRequest, _swarm_v1_ListTasksResponseInput>;
  
  TakeDnsName: grpc.handleUnaryCall<_swarm_v1_TakeDnsNameRequest, _swarm_v1_TakeDnsNameResponseInput>;
  
  TestAlertChannel: grpc.handleUnaryCall<_swarm_v1_GetRequest, _swarm_v1_TestAlertChannelResponseInput>;
  
  TestPaths: grpc.handleUnaryCall<_swarm_v1_TestPathsRequest, _swarm_v1_TestPathsResponseInput>;
  
  Timeline: grpc.handleServerStreamingCall<_swarm_v1_TimelineRequest, _swarm_v1_TimelineResponseInput>;
  
  UnfollowStack: grpc.handleUnaryCall<_swarm_v1_UnfollowStackRequest, _swarm_v1_UnfollowStackResponseInput>;
  
  UpdateBackupTarget: grpc.handleUnaryCall<_swarm_v1_UpdateBackupTargetRequest, _swarm_v1_BackupTargetResponseInput>;
  
  UpdateCluster: grpc.handleUnaryCall<_swarm_v1_UpdateClusterRequest, _swarm_v1_ClusterInput>;
  
  UpdateConfig: grpc.handleUnaryCall<_swarm_v1_UpdateConfigRequest, _swarm_v1_ConfigInput>;
  
  UpdateDnsZone: grpc.handleUnaryCall<_swarm_v1_UpdateDnsZoneRequest, _swarm_v1_DnsZoneInput>;
  
  UpdateNode: grpc.handleUnaryCall<_swarm_v1_UpdateNodeRequest, _swarm_v1_NodeInput>;
  
  UpdateSecret: grpc.handleUnaryCall<_swarm_v1_UpdateSecretRequest, _swarm_v1_SecretInput>;
  
  UpdateService: grpc.handleUnaryCall<_swarm_v1_UpdateServiceRequest, _swarm_v1_ServiceInput>;
  
  UploadFileset: grpc.handleUnaryCall<_swarm_v1_UploadFilesetRequest, _swarm_v1_UploadFilesetResponseInput>;
  
  UseVolume: grpc.handleUnaryCall<_swarm_v1_UseVolumeRequest, _swarm_v1_VolumeInput>;
  
  VerifyNetworks: grpc.handleUnaryCall<_swarm_v1_VerifyNetworksRequest, _swarm_v1_VerifyNetworksResponseInput>;
  
  Watch: grpc.handleServerStreamingCall<_swarm_v1_WatchRequest, _swarm_v1_WatchEventInput>;
  
}

export interface ControlDefinition extends grpc.ServiceDefinition {
  AddAlertChannel: MethodDefinition<_swarm_v1_AddAlertChannelRequestInput, _swarm_v1_AddAlertChannelResponseInput, _swarm_v1_AddAlertChannelRequest, _swarm_v1_AddAlertChannelResponse>
  AddCertificate: MethodDefinition<_swarm_v1_AddCertificateRequestInput, _swarm_v1_AddCertificateResponseInput, _swarm_v1_AddCertificateRequest, _swarm_v1_AddCertificateResponse>
  AddDnsZone: MethodDefinition<_swarm_v1_AddDnsZoneRequestInput, _swarm_v1_DnsZoneInput, _swarm_v1_AddDnsZoneRequest, _swarm_v1_DnsZone>
  AddGrant: MethodDefinition<_swarm_v1_AddGrantRequestInput, _swarm_v1_AddGrantResponseInput, _swarm_v1_AddGrantRequest, _swarm_v1_AddGrantResponse>
  BackupStack: MethodDefinition<_swarm_v1_BackupStackRequestInput, _swarm_v1_StackBackupInput, _swarm_v1_BackupStackRequest, _swarm_v1_StackBackup>
  BackupVolume: MethodDefinition<_swarm_v1_BackupVolumeRequestInput, _swarm_v1_VolumeInput, _swarm_v1_BackupVolumeRequest, _swarm_v1_Volume>
  CancelStackOperation: MethodDefinition<_swarm_v1_GetRequestInput, _swarm_v1_StackBackupInput, _swarm_v1_GetRequest, _swarm_v1_StackBackup>
  CancelVolumeOperation: MethodDefinition<_swarm_v1_GetRequestInput, _swarm_v1_VolumeInput, _swarm_v1_GetRequest, _swarm_v1_Volume>
  CheckBackupTarget: MethodDefinition<_swarm_v1_CheckBackupTargetRequestInput, _swarm_v1_BackupTargetResponseInput, _swarm_v1_CheckBackupTargetRequest, _swarm_v1_BackupTargetResponse>
  CommitFilesets: MethodDefinition<_swarm_v1_CommitFilesetsRequestInput, _swarm_v1_CommitFilesetsResponseInput, _swarm_v1_CommitFilesetsRequest, _swarm_v1_CommitFilesetsResponse>
  ControlStackFollow: MethodDefinition<_swarm_v1_ControlStackFollowRequestInput, _swarm_v1_StackFollowInput, _swarm_v1_ControlStackFollowRequest, _swarm_v1_StackFollow>
  CountDisruptions: MethodDefinition<_swarm_v1_CountDisruptionsRequestInput, _swarm_v1_CountDisruptionsResponseInput, _swarm_v1_CountDisruptionsRequest, _swarm_v1_CountDisruptionsResponse>
  CreateBackupTarget: MethodDefinition<_swarm_v1_CreateBackupTargetRequestInput, _swarm_v1_BackupTargetResponseInput, _swarm_v1_CreateBackupTargetRequest, _swarm_v1_BackupTargetResponse>
  CreateConfig: MethodDefinition<_swarm_v1_CreateConfigRequestInput, _swarm_v1_ConfigInput, _swarm_v1_CreateConfigRequest, _swarm_v1_Config>
  CreateNetwork: MethodDefinition<_swarm_v1_CreateNetworkRequestInput, _swarm_v1_NetworkInput, _swarm_v1_CreateNetworkRequest, _swarm_v1_Network>
  CreateSecret: MethodDefinition<_swarm_v1_CreateSecretRequestInput, _swarm_v1_SecretInput, _swarm_v1_CreateSecretRequest, _swarm_v1_Secret>
  CreateService: MethodDefinition<_swarm_v1_CreateServiceRequestInput, _swarm_v1_ServiceInput, _swarm_v1_CreateServiceRequest, _swarm_v1_Service>
  DeleteStackBackups: MethodDefinition<_swarm_v1_DeleteStackBackupsRequestInput, _swarm_v1_DeleteStackBackupsResponseInput, _swarm_v1_DeleteStackBackupsRequest, _swarm_v1_DeleteStackBackupsResponse>
  DeployStack: MethodDefinition<_swarm_v1_DeployStackRequestInput, _swarm_v1_DeployStackResponseInput, _swarm_v1_DeployStackRequest, _swarm_v1_DeployStackResponse>
  EndRun: MethodDefinition<_swarm_v1_EndRunRequestInput, _swarm_v1_EndRunResponseInput, _swarm_v1_EndRunRequest, _swarm_v1_EndRunResponse>
  EndSilence: MethodDefinition<_swarm_v1_EndSilenceRequestInput, _swarm_v1_SilenceInput, _swarm_v1_EndSilenceRequest, _swarm_v1_Silence>
  ExplainTask: MethodDefinition<_swarm_v1_GetRequestInput, _swarm_v1_ExplainTaskResponseInput, _swarm_v1_GetRequest, _swarm_v1_ExplainTaskResponse>
  ExtractBackup: MethodDefinition<_swarm_v1_ExtractBackupRequestInput, _swarm_v1_ExtractBackupResponseInput, _swarm_v1_ExtractBackupRequest, _swarm_v1_ExtractBackupResponse>
  FindComposeProjects: MethodDefinition<_swarm_v1_FindComposeProjectsRequestInput, _swarm_v1_FindComposeProjectsResponseInput, _swarm_v1_FindComposeProjectsRequest, _swarm_v1_FindComposeProjectsResponse>
  FindHostPaths: MethodDefinition<_swarm_v1_FindHostPathsRequestInput, _swarm_v1_FindHostPathsResponseInput, _swarm_v1_FindHostPathsRequest, _swarm_v1_FindHostPathsResponse>
  FindImageVolumes: MethodDefinition<_swarm_v1_FindImageVolumesRequestInput, _swarm_v1_FindImageVolumesResponseInput, _swarm_v1_FindImageVolumesRequest, _swarm_v1_FindImageVolumesResponse>
  FindListeners: MethodDefinition<_swarm_v1_FindListenersRequestInput, _swarm_v1_FindListenersResponseInput, _swarm_v1_FindListenersRequest, _swarm_v1_FindListenersResponse>
  FindProjectVolumes: MethodDefinition<_swarm_v1_FindProjectVolumesRequestInput, _swarm_v1_FindProjectVolumesResponseInput, _swarm_v1_FindProjectVolumesRequest, _swarm_v1_FindProjectVolumesResponse>
  FollowRun: MethodDefinition<_swarm_v1_FollowRunRequestInput, _swarm_v1_TaskInput, _swarm_v1_FollowRunRequest, _swarm_v1_Task>
  FollowStack: MethodDefinition<_swarm_v1_FollowStackRequestInput, _swarm_v1_StackFollowInput, _swarm_v1_FollowStackRequest, _swarm_v1_StackFollow>
  GetBackupTarget: MethodDefinition<_swarm_v1_GetRequestInput, _swarm_v1_BackupTargetInput, _swarm_v1_GetRequest, _swarm_v1_BackupTarget>
  GetBuildSecrets: MethodDefinition<_swarm_v1_GetBuildSecretsRequestInput, _swarm_v1_GetBuildSecretsResponseInput, _swarm_v1_GetBuildSecretsRequest, _swarm_v1_GetBuildSecretsResponse>
  GetCluster: MethodDefinition<_swarm_v1_GetClusterRequestInput, _swarm_v1_ClusterInput, _swarm_v1_GetClusterRequest, _swarm_v1_Cluster>
  GetConfig: MethodDefinition<_swarm_v1_GetRequestInput, _swarm_v1_ConfigInput, _swarm_v1_GetRequest, _swarm_v1_Config>
  GetDnsZone: MethodDefinition<_swarm_v1_GetRequestInput, _swarm_v1_DnsZoneInput, _swarm_v1_GetRequest, _swarm_v1_DnsZone>
  GetHealth: MethodDefinition<_swarm_v1_GetHealthRequestInput, _swarm_v1_HealthInput, _swarm_v1_GetHealthRequest, _swarm_v1_Health>
  GetNetwork: MethodDefinition<_swarm_v1_GetRequestInput, _swarm_v1_GetNetworkResponseInput, _swarm_v1_GetRequest, _swarm_v1_GetNetworkResponse>
  GetNode: MethodDefinition<_swarm_v1_GetRequestInput, _swarm_v1_NodeInput, _swarm_v1_GetRequest, _swarm_v1_Node>
  GetRevisionNeeds: MethodDefinition<_swarm_v1_GetRevisionNeedsRequestInput, _swarm_v1_RevisionNeedsInput, _swarm_v1_GetRevisionNeedsRequest, _swarm_v1_RevisionNeeds>
  GetSecret: MethodDefinition<_swarm_v1_GetRequestInput, _swarm_v1_SecretInput, _swarm_v1_GetRequest, _swarm_v1_Secret>
  GetService: MethodDefinition<_swarm_v1_GetRequestInput, _swarm_v1_ServiceInput, _swarm_v1_GetRequest, _swarm_v1_Service>
  GetStackDefinition: MethodDefinition<_swarm_v1_GetStackDefinitionRequestInput, _swarm_v1_GetStackDefinitionResponseInput, _swarm_v1_GetStackDefinitionRequest, _swarm_v1_GetStackDefinitionResponse>
  GetTask: MethodDefinition<_swarm_v1_GetRequestInput, _swarm_v1_TaskInput, _swarm_v1_GetRequest, _swarm_v1_Task>
  GetUnlockKey: MethodDefinition<_swarm_v1_GetUnlockKeyRequestInput, _swarm_v1_GetUnlockKeyResponseInput, _swarm_v1_GetUnlockKeyRequest, _swarm_v1_GetUnlockKeyResponse>
  GetUsage: MethodDefinition<_swarm_v1_GetUsageRequestInput, _swarm_v1_GetUsageResponseInput, _swarm_v1_GetUsageRequest, _swarm_v1_GetUsageResponse>
  GetVolume: MethodDefinition<_swarm_v1_GetRequestInput, _swarm_v1_VolumeInput, _swarm_v1_GetRequest, _swarm_v1_Volume>
  IssueApiCertificate: MethodDefinition<_swarm_v1_IssueApiCertificateRequestInput, _swarm_v1_IssueApiCertificateResponseInput, _swarm_v1_IssueApiCertificateRequest, _swarm_v1_IssueApiCertificateResponse>
  IssueRecoveryKey: MethodDefinition<_swarm_v1_IssueRecoveryKeyRequestInput, _swarm_v1_IssueRecoveryKeyResponseInput, _swarm_v1_IssueRecoveryKeyRequest, _swarm_v1_IssueRecoveryKeyResponse>
  ListAlertChannels: MethodDefinition<_swarm_v1_ListAlertChannelsRequestInput, _swarm_v1_ListAlertChannelsResponseInput, _swarm_v1_ListAlertChannelsRequest, _swarm_v1_ListAlertChannelsResponse>
  ListAnonymousVolumes: MethodDefinition<_swarm_v1_ListAnonymousVolumesRequestInput, _swarm_v1_ListAnonymousVolumesResponseInput, _swarm_v1_ListAnonymousVolumesRequest, _swarm_v1_ListAnonymousVolumesResponse>
  ListBackupSets: MethodDefinition<_swarm_v1_ListBackupSetsRequestInput, _swarm_v1_ListBackupSetsResponseInput, _swarm_v1_ListBackupSetsRequest, _swarm_v1_ListBackupSetsResponse>
  ListBackupTargets: MethodDefinition<_swarm_v1_ListBackupTargetsRequestInput, _swarm_v1_ListBackupTargetsResponseInput, _swarm_v1_ListBackupTargetsRequest, _swarm_v1_ListBackupTargetsResponse>
  ListBackups: MethodDefinition<_swarm_v1_ListBackupsRequestInput, _swarm_v1_ListBackupsResponseInput, _swarm_v1_ListBackupsRequest, _swarm_v1_ListBackupsResponse>
  ListConfigs: MethodDefinition<_swarm_v1_ListRequestInput, _swarm_v1_ListConfigsResponseInput, _swarm_v1_ListRequest, _swarm_v1_ListConfigsResponse>
  ListDnsZones: MethodDefinition<_swarm_v1_ListDnsZonesRequestInput, _swarm_v1_ListDnsZonesResponseInput, _swarm_v1_ListDnsZonesRequest, _swarm_v1_ListDnsZonesResponse>
  ListGrants: MethodDefinition<_swarm_v1_ListGrantsRequestInput, _swarm_v1_GrantsInput, _swarm_v1_ListGrantsRequest, _swarm_v1_Grants>
  ListNetworks: MethodDefinition<_swarm_v1_ListRequestInput, _swarm_v1_ListNetworksResponseInput, _swarm_v1_ListRequest, _swarm_v1_ListNetworksResponse>
  ListNodes: MethodDefinition<_swarm_v1_ListRequestInput, _swarm_v1_ListNodesResponseInput, _swarm_v1_ListRequest, _swarm_v1_ListNodesResponse>
  ListRemovedStacks: MethodDefinition<_swarm_v1_ListRemovedStacksRequestInput, _swarm_v1_ListRemovedStacksResponseInput, _swarm_v1_ListRemovedStacksRequest, _swarm_v1_ListRemovedStacksResponse>
  ListRoutes: MethodDefinition<_swarm_v1_ListRoutesRequestInput, _swarm_v1_ListRoutesResponseInput, _swarm_v1_ListRoutesRequest, _swarm_v1_ListRoutesResponse>
  ListSecrets: MethodDefinition<_swarm_v1_ListRequestInput, _swarm_v1_ListSecretsResponseInput, _swarm_v1_ListRequest, _swarm_v1_ListSecretsResponse>
  ListServiceRevisions: MethodDefinition<_swarm_v1_GetRequestInput, _swarm_v1_ListServiceRevisionsResponseInput, _swarm_v1_GetRequest, _swarm_v1_ListServiceRevisionsResponse>
  ListServices: MethodDefinition<_swarm_v1_ListRequestInput, _swarm_v1_ListServicesResponseInput, _swarm_v1_ListRequest, _swarm_v1_ListServicesResponse>
  ListSilences: MethodDefinition<_swarm_v1_ListSilencesRequestInput, _swarm_v1_ListSilencesResponseInput, _swarm_v1_ListSilencesRequest, _swarm_v1_ListSilencesResponse>
  ListStackBackups: MethodDefinition<_swarm_v1_ListStackBackupsRequestInput, _swarm_v1_ListStackBackupsResponseInput, _swarm_v1_ListStackBackupsRequest, _swarm_v1_ListStackBackupsResponse>
  ListStackFollows: MethodDefinition<_swarm_v1_ListStackFollowsRequestInput, _swarm_v1_ListStackFollowsResponseInput, _swarm_v1_ListStackFollowsRequest, _swarm_v1_ListStackFollowsResponse>
  ListStackRevisions: MethodDefinition<_swarm_v1_ListStackRevisionsRequestInput, _swarm_v1_ListStackRevisionsResponseInput, _swarm_v1_ListStackRevisionsRequest, _swarm_v1_ListStackRevisionsResponse>
  ListStackVariables: MethodDefinition<_swarm_v1_ListStackVariablesRequestInput, _swarm_v1_VariableListInput, _swarm_v1_ListStackVariablesRequest, _swarm_v1_VariableList>
  ListTasks: MethodDefinition<_swarm_v1_ListRequestInput, _swarm_v1_ListTasksResponseInput, _swarm_v1_ListRequest, _swarm_v1_ListTasksResponse>
  ListVolumes: MethodDefinition<_swarm_v1_ListVolumesRequestInput, _swarm_v1_ListVolumesResponseInput, _swarm_v1_ListVolumesRequest, _swarm_v1_ListVolumesResponse>
  MatchSecret: MethodDefinition<_swarm_v1_MatchSecretRequestInput, _swarm_v1_MatchSecretResponseInput, _swarm_v1_MatchSecretRequest, _swarm_v1_MatchSecretResponse>
  MeasureHostFolder: MethodDefinition<_swarm_v1_MeasureHostFolderRequestInput, _swarm_v1_HostFolderInput, _swarm_v1_MeasureHostFolderRequest, _swarm_v1_HostFolder>
  MeasureVolumes: MethodDefinition<_swarm_v1_GetRequestInput, _swarm_v1_MeasureVolumesResponseInput, _swarm_v1_GetRequest, _swarm_v1_MeasureVolumesResponse>
  MoveVolume: MethodDefinition<_swarm_v1_MoveVolumeRequestInput, _swarm_v1_VolumeInput, _swarm_v1_MoveVolumeRequest, _swarm_v1_Volume>
  NoteVolumeCopy: MethodDefinition<_swarm_v1_VolumeOnNodeInput, _swarm_v1_NoteVolumeCopyResponseInput, _swarm_v1_VolumeOnNode, _swarm_v1_NoteVolumeCopyResponse>
  PlanReboot: MethodDefinition<_swarm_v1_PlanRebootRequestInput, _swarm_v1_PlanRebootResponseInput, _swarm_v1_PlanRebootRequest, _swarm_v1_PlanRebootResponse>
  PrepareRun: MethodDefinition<_swarm_v1_PrepareRunRequestInput, _swarm_v1_PrepareRunResponseInput, _swarm_v1_PrepareRunRequest, _swarm_v1_PrepareRunResponse>
  Preview: MethodDefinition<_swarm_v1_PreviewRequestInput, _swarm_v1_PreviewResponseInput, _swarm_v1_PreviewRequest, _swarm_v1_PreviewResponse>
  PreviewDrain: MethodDefinition<_swarm_v1_PreviewDrainRequestInput, _swarm_v1_DrainPreviewInput, _swarm_v1_PreviewDrainRequest, _swarm_v1_DrainPreview>
  PreviewFileset: MethodDefinition<_swarm_v1_PreviewFilesetRequestInput, _swarm_v1_PreviewFilesetResponseInput, _swarm_v1_PreviewFilesetRequest, _swarm_v1_PreviewFilesetResponse>
  PreviewMove: MethodDefinition<_swarm_v1_MoveVolumeRequestInput, _swarm_v1_MovePreviewInput, _swarm_v1_MoveVolumeRequest, _swarm_v1_MovePreview>
  PreviewStackBackup: MethodDefinition<_swarm_v1_BackupStackRequestInput, _swarm_v1_BackupPreviewInput, _swarm_v1_BackupStackRequest, _swarm_v1_BackupPreview>
  PreviewVolumeBackup: MethodDefinition<_swarm_v1_BackupVolumeRequestInput, _swarm_v1_BackupPreviewInput, _swarm_v1_BackupVolumeRequest, _swarm_v1_BackupPreview>
  PreviewVolumeReplacement: MethodDefinition<_swarm_v1_PreviewReplacementRequestInput, _swarm_v1_ReplacementPreviewInput, _swarm_v1_PreviewReplacementRequest, _swarm_v1_ReplacementPreview>
  PreviewVolumeRestore: MethodDefinition<_swarm_v1_RestoreVolumeRequestInput, _swarm_v1_RestorePreviewInput, _swarm_v1_RestoreVolumeRequest, _swarm_v1_RestorePreview>
  Promote: MethodDefinition<_swarm_v1_PromoteRequestInput, _swarm_v1_PromoteResponseInput, _swarm_v1_PromoteRequest, _swarm_v1_PromoteResponse>
  PromoteStandby: MethodDefinition<_swarm_v1_PromoteStandbyRequestInput, _swarm_v1_VolumeInput, _swarm_v1_PromoteStandbyRequest, _swarm_v1_Volume>
  PurgeLogs: MethodDefinition<_swarm_v1_PurgeLogsRequestInput, _swarm_v1_PurgeLogsResponseInput, _swarm_v1_PurgeLogsRequest, _swarm_v1_PurgeLogsResponse>
  PurgeStack: MethodDefinition<_swarm_v1_PurgeStackRequestInput, _swarm_v1_PurgeStackResponseInput, _swarm_v1_PurgeStackRequest, _swarm_v1_PurgeStackResponse>
  ReadFollowLog: MethodDefinition<_swarm_v1_ReadFollowLogRequestInput, _swarm_v1_ReadFollowLogResponseInput, _swarm_v1_ReadFollowLogRequest, _swarm_v1_ReadFollowLogResponse>
  Rebalance: MethodDefinition<_swarm_v1_RebalanceRequestInput, _swarm_v1_RebalanceResponseInput, _swarm_v1_RebalanceRequest, _swarm_v1_RebalanceResponse>
  RecoverObjects: MethodDefinition<_swarm_v1_RecoverObjectsRequestInput, _swarm_v1_RecoverObjectsResponseInput, _swarm_v1_RecoverObjectsRequest, _swarm_v1_RecoverObjectsResponse>
  RemoveAlertChannel: MethodDefinition<_swarm_v1_GetRequestInput, _swarm_v1_RemoveAlertChannelResponseInput, _swarm_v1_GetRequest, _swarm_v1_RemoveAlertChannelResponse>
  RemoveBackupTarget: MethodDefinition<_swarm_v1_GetRequestInput, _swarm_v1_RemoveBackupTargetResponseInput, _swarm_v1_GetRequest, _swarm_v1_RemoveBackupTargetResponse>
  RemoveConfig: MethodDefinition<_swarm_v1_RemoveConfigRequestInput, _swarm_v1_RemoveConfigResponseInput, _swarm_v1_RemoveConfigRequest, _swarm_v1_RemoveConfigResponse>
  RemoveDnsZone: MethodDefinition<_swarm_v1_GetRequestInput, _swarm_v1_RemoveDnsZoneResponseInput, _swarm_v1_GetRequest, _swarm_v1_RemoveDnsZoneResponse>
  RemoveNetwork: MethodDefinition<_swarm_v1_RemoveNetworkRequestInput, _swarm_v1_RemoveNetworkResponseInput, _swarm_v1_RemoveNetworkRequest, _swarm_v1_RemoveNetworkResponse>
  RemoveNode: MethodDefinition<_swarm_v1_RemoveNodeRequestInput, _swarm_v1_RemoveNodeResponseInput, _swarm_v1_RemoveNodeRequest, _swarm_v1_RemoveNodeResponse>
  RemoveSecret: MethodDefinition<_swarm_v1_RemoveSecretRequestInput, _swarm_v1_RemoveSecretResponseInput, _swarm_v1_RemoveSecretRequest, _swarm_v1_RemoveSecretResponse>
  RemoveService: MethodDefinition<_swarm_v1_RemoveServiceRequestInput, _swarm_v1_RemoveServiceResponseInput, _swarm_v1_RemoveServiceRequest, _swarm_v1_RemoveServiceResponse>
  RemoveVolumeCopy: MethodDefinition<_swarm_v1_RemoveVolumeCopyRequestInput, _swarm_v1_RemoveVolumeCopyResponseInput, _swarm_v1_RemoveVolumeCopyRequest, _swarm_v1_RemoveVolumeCopyResponse>
  RenewSystemImages: MethodDefinition<_swarm_v1_RenewSystemImagesRequestInput, _swarm_v1_RenewSystemImagesResponseInput, _swarm_v1_RenewSystemImagesRequest, _swarm_v1_RenewSystemImagesResponse>
  ResolveImage: MethodDefinition<_swarm_v1_ResolveImageRequestInput, _swarm_v1_ResolveImageResponseInput, _swarm_v1_ResolveImageRequest, _swarm_v1_ResolveImageResponse>
  RestoreNodes: MethodDefinition<_swarm_v1_RestoreNodesRequestInput, _swarm_v1_RestoreNodesResponseInput, _swarm_v1_RestoreNodesRequest, _swarm_v1_RestoreNodesResponse>
  RestoreStack: MethodDefinition<_swarm_v1_RestoreStackRequestInput, _swarm_v1_RestoreStackResponseInput, _swarm_v1_RestoreStackRequest, _swarm_v1_RestoreStackResponse>
  RestoreVolume: MethodDefinition<_swarm_v1_RestoreVolumeRequestInput, _swarm_v1_VolumeInput, _swarm_v1_RestoreVolumeRequest, _swarm_v1_Volume>
  RevokeGrants: MethodDefinition<_swarm_v1_RevokeGrantsRequestInput, _swarm_v1_GrantsInput, _swarm_v1_RevokeGrantsRequest, _swarm_v1_Grants>
  SearchLogs: MethodDefinition<_swarm_v1_SearchLogsRequestInput, _swarm_v1_SearchLogsResponseInput, _swarm_v1_SearchLogsRequest, _swarm_v1_SearchLogsResponse>
  ServiceLogs: MethodDefinition<_swarm_v1_ServiceLogsRequestInput, _swarm_v1_ServiceLogsResponseInput, _swarm_v1_ServiceLogsRequest, _swarm_v1_ServiceLogsResponse>
  SetMaintenance: MethodDefinition<_swarm_v1_SetMaintenanceRequestInput, _swarm_v1_SetMaintenanceResponseInput, _swarm_v1_SetMaintenanceRequest, _swarm_v1_SetMaintenanceResponse>
  SetSilence: MethodDefinition<_swarm_v1_SetSilenceRequestInput, _swarm_v1_SilenceInput, _swarm_v1_SetSilenceRequest, _swarm_v1_Silence>
  SetStackVariables: MethodDefinition<_swarm_v1_SetStackVariablesRequestInput, _swarm_v1_VariableListInput, _swarm_v1_SetStackVariablesRequest, _swarm_v1_VariableList>
  SetStopped: MethodDefinition<_swarm_v1_SetStoppedRequestInput, _swarm_v1_SetStoppedResponseInput, _swarm_v1_SetStoppedRequest, _swarm_v1_SetStoppedResponse>
  ShareWithStack: MethodDefinition<_swarm_v1_ShareWithStackRequestInput, _swarm_v1_ShareWithStackResponseInput, _swarm_v1_ShareWithStackRequest, _swarm_v1_ShareWithStackResponse>
  StreamConfigs: MethodDefinition<_swarm_v1_ListRequestInput, _swarm_v1_ListConfigsResponseInput, _swarm_v1_ListRequest, _swarm_v1_ListConfigsResponse>
  StreamNetworks: MethodDefinition<_swarm_v1_ListRequestInput, _swarm_v1_ListNetworksResponseInput, _swarm_v1_ListRequest, _swarm_v1_ListNetworksResponse>
  StreamNodes: MethodDefinition<_swarm_v1_ListRequestInput, _swarm_v1_ListNodesResponseInput, _swarm_v1_ListRequest, _swarm_v1_ListNodesResponse>
  StreamSecrets: MethodDefinition<_swarm_v1_ListRequestInput, _swarm_v1_ListSecretsResponseInput, _swarm_v1_ListRequest, _swarm_v1_ListSecretsResponse>
  StreamServices: MethodDefinition<_swarm_v1_ListRequestInput, _swarm_v1_ListServicesResponseInput, _swarm_v1_ListRequest, _swarm_v1_ListServicesResponse>
  StreamTasks: MethodDefinition<_swarm_v1_ListRequestInput, _swarm_v1_ListTasksResponseInput, _swarm_v1_ListRequest, _swarm_v1_ListTasksResponse>
  TakeDnsName: MethodDefinition<_swarm_v1_TakeDnsNameRequestInput, _swarm_v1_TakeDnsNameResponseInput, _swarm_v1_TakeDnsNameRequest, _swarm_v1_TakeDnsNameResponse>
  TestAlertChannel: MethodDefinition<_swarm_v1_GetRequestInput, _swarm_v1_TestAlertChannelResponseInput, _swarm_v1_GetRequest, _swarm_v1_TestAlertChannelResponse>
  TestPaths: MethodDefinition<_swarm_v1_TestPathsRequestInput, _swarm_v1_TestPathsResponseInput, _swarm_v1_TestPathsRequest, _swarm_v1_TestPathsResponse>
  Timeline: MethodDefinition<_swarm_v1_TimelineRequestInput, _swarm_v1_TimelineResponseInput, _swarm_v1_TimelineRequest, _swarm_v1_TimelineResponse>
  UnfollowStack: MethodDefinition<_swarm_v1_UnfollowStackRequestInput, _swarm_v1_UnfollowStackResponseInput, _swarm_v1_UnfollowStackRequest, _swarm_v1_UnfollowStackResponse>
  UpdateBackupTarget: MethodDefinition<_swarm_v1_UpdateBackupTargetRequestInput, _swarm_v1_BackupTargetResponseInput, _swarm_v1_UpdateBackupTargetRequest, _swarm_v1_BackupTargetResponse>
  UpdateCluster: MethodDefinition<_swarm_v1_UpdateClusterRequestInput, _swarm_v1_ClusterInput, _swarm_v1_UpdateClusterRequest, _swarm_v1_Cluster>
  UpdateConfig: MethodDefinition<_swarm_v1_UpdateConfigRequestInput, _swarm_v1_ConfigInput, _swarm_v1_UpdateConfigRequest, _swarm_v1_Config>
  UpdateDnsZone: MethodDefinition<_swarm_v1_UpdateDnsZoneRequestInput, _swarm_v1_DnsZoneInput, _swarm_v1_UpdateDnsZoneRequest, _swarm_v1_DnsZone>
  UpdateNode: MethodDefinition<_swarm_v1_UpdateNodeRequestInput, _swarm_v1_NodeInput, _swarm_v1_UpdateNodeRequest, _swarm_v1_Node>
  UpdateSecret: MethodDefinition<_swarm_v1_UpdateSecretRequestInput, _swarm_v1_SecretInput, _swarm_v1_UpdateSecretRequest, _swarm_v1_Secret>
  UpdateService: MethodDefinition<_swarm_v1_UpdateServiceRequestInput, _swarm_v1_ServiceInput, _swarm_v1_UpdateServiceRequest, _swarm_v1_Service>
  UploadFileset: MethodDefinition<_swarm_v1_UploadFilesetRequestInput, _swarm_v1_UploadFilesetResponseInput, _swarm_v1_UploadFilesetRequest, _swarm_v1_UploadFilesetResponse>
  UseVolume: MethodDefinition<_swarm_v1_UseVolumeRequestInput, _swarm_v1_VolumeInput, _swarm_v1_UseVolumeRequest, _swarm_v1_Volume>
  VerifyNetworks: MethodDefinition<_swarm_v1_VerifyNetworksRequestInput, _swarm_v1_VerifyNetworksResponseInput, _swarm_v1_VerifyNetworksRequest, _swarm_v1_VerifyNetworksResponse>
  Watch: MethodDefinition<_swarm_v1_WatchRequestInput, _swarm_v1_WatchEventInput, _swarm_v1_WatchRequest, _swarm_v1_WatchEvent>
}
