import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { AcmeSettingsInput as _swarm_v1_AcmeSettingsInput, AcmeSettings as _swarm_v1_AcmeSettings } from './swarm/v1/AcmeSettings.js';
import type { AffectedSiteInput as _swarm_v1_AffectedSiteInput, AffectedSite as _swarm_v1_AffectedSite } from './swarm/v1/AffectedSite.js';
import type { AgentHelloInput as _swarm_v1_AgentHelloInput, AgentHello as _swarm_v1_AgentHello } from './swarm/v1/AgentHello.js';
import type { AgentMessageInput as _swarm_v1_AgentMessageInput, AgentMessage as _swarm_v1_AgentMessage } from './swarm/v1/AgentMessage.js';
import type { AnonymousMountInput as _swarm_v1_AnonymousMountInput, AnonymousMount as _swarm_v1_AnonymousMount } from './swarm/v1/AnonymousMount.js';
import type { AnonymousOwnerInput as _swarm_v1_AnonymousOwnerInput, AnonymousOwner as _swarm_v1_AnonymousOwner } from './swarm/v1/AnonymousOwner.js';
import type { AnonymousVolumeInput as _swarm_v1_AnonymousVolumeInput, AnonymousVolume as _swarm_v1_AnonymousVolume } from './swarm/v1/AnonymousVolume.js';
import type { ApiCaInput as _swarm_v1_ApiCaInput, ApiCa as _swarm_v1_ApiCa } from './swarm/v1/ApiCa.js';
import type { AppArmorInput as _swarm_v1_AppArmorInput, AppArmor as _swarm_v1_AppArmor } from './swarm/v1/AppArmor.js';
import type { AppUpgradeInput as _swarm_v1_AppUpgradeInput, AppUpgrade as _swarm_v1_AppUpgrade } from './swarm/v1/AppUpgrade.js';
import type { AppUpgradeGateInput as _swarm_v1_AppUpgradeGateInput, AppUpgradeGate as _swarm_v1_AppUpgradeGate } from './swarm/v1/AppUpgradeGate.js';
import type { AppUpgradeRehearsalInput as _swarm_v1_AppUpgradeRehearsalInput, AppUpgradeRehearsal as _swarm_v1_AppUpgradeRehearsal } from './swarm/v1/AppUpgradeRehearsal.js';
import type { AppUpgradeSetInput as _swarm_v1_AppUpgradeSetInput, AppUpgradeSet as _swarm_v1_AppUpgradeSet } from './swarm/v1/AppUpgradeSet.js';
import type { ArchiveStatusInput as _swarm_v1_ArchiveStatusInput, ArchiveStatus as _swarm_v1_ArchiveStatus } from './swarm/v1/ArchiveStatus.js';
import type { AssignmentsInput as _swarm_v1_AssignmentsInput, Assignments as _swarm_v1_Assignments } from './swarm/v1/Assignments.js';
import type { AttachedContainerInput as _swarm_v1_AttachedContainerInput, AttachedContainer as _swarm_v1_AttachedContainer } from './swarm/v1/AttachedContainer.js';
import type { AttachedContainersInput as _swarm_v1_AttachedContainersInput, AttachedContainers as _swarm_v1_AttachedContainers } from './swarm/v1/AttachedContainers.js';
import type { AutoUpdateStatusInput as _swarm_v1_AutoUpdateStatusInput, AutoUpdateStatus as _swarm_v1_AutoUpdateStatus } from './swarm/v1/AutoUpdateStatus.js';
import type { AutomaticRestoreInput as _swarm_v1_AutomaticRestoreInput, AutomaticRestore as _swarm_v1_AutomaticRestore } from './swarm/v1/AutomaticRestore.js';
import type { AutoscaleInput as _swarm_v1_AutoscaleInput, Autoscale as _swarm_v1_Autoscale } from './swarm/v1/Autoscale.js';
import type { AutoscaleStatusInput as _swarm_v1_AutoscaleStatusInput, AutoscaleStatus as _swarm_v1_AutoscaleStatus } from './swarm/v1/AutoscaleStatus.js';
import type { BackupChoiceInput as _swarm_v1_BackupChoiceInput, BackupChoice as _swarm_v1_BackupChoice } from './swarm/v1/BackupChoice.js';
import type { BackupCredentialsInput as _swarm_v1_BackupCredentialsInput, BackupCredentials as _swarm_v1_BackupCredentials } from './swarm/v1/BackupCredentials.js';
import type { BackupOptOutInput as _swarm_v1_BackupOptOutInput, BackupOptOut as _swarm_v1_BackupOptOut } from './swarm/v1/BackupOptOut.js';
import type { BackupPolicyInput as _swarm_v1_BackupPolicyInput, BackupPolicy as _swarm_v1_BackupPolicy } from './swarm/v1/BackupPolicy.js';
import type { BackupRetentionInput as _swarm_v1_BackupRetentionInput, BackupRetention as _swarm_v1_BackupRetention } from './swarm/v1/BackupRetention.js';
import type { BackupSkipInput as _swarm_v1_BackupSkipInput, BackupSkip as _swarm_v1_BackupSkip } from './swarm/v1/BackupSkip.js';
import type { BackupStatusInput as _swarm_v1_BackupStatusInput, BackupStatus as _swarm_v1_BackupStatus } from './swarm/v1/BackupStatus.js';
import type { BackupTargetInput as _swarm_v1_BackupTargetInput, BackupTarget as _swarm_v1_BackupTarget } from './swarm/v1/BackupTarget.js';
import type { BackupTargetSpecInput as _swarm_v1_BackupTargetSpecInput, BackupTargetSpec as _swarm_v1_BackupTargetSpec } from './swarm/v1/BackupTargetSpec.js';
import type { BindOptionsInput as _swarm_v1_BindOptionsInput, BindOptions as _swarm_v1_BindOptions } from './swarm/v1/BindOptions.js';
import type { CanaryInput as _swarm_v1_CanaryInput, Canary as _swarm_v1_Canary } from './swarm/v1/Canary.js';
import type { CanaryStatusInput as _swarm_v1_CanaryStatusInput, CanaryStatus as _swarm_v1_CanaryStatus } from './swarm/v1/CanaryStatus.js';
import type { CertificateOrderInput as _swarm_v1_CertificateOrderInput, CertificateOrder as _swarm_v1_CertificateOrder } from './swarm/v1/CertificateOrder.js';
import type { CertificateReportInput as _swarm_v1_CertificateReportInput, CertificateReport as _swarm_v1_CertificateReport } from './swarm/v1/CertificateReport.js';
import type { CheckedNetworksInput as _swarm_v1_CheckedNetworksInput, CheckedNetworks as _swarm_v1_CheckedNetworks } from './swarm/v1/CheckedNetworks.js';
import type { ClusterInput as _swarm_v1_ClusterInput, Cluster as _swarm_v1_Cluster } from './swarm/v1/Cluster.js';
import type { ClusterSpecInput as _swarm_v1_ClusterSpecInput, ClusterSpec as _swarm_v1_ClusterSpec } from './swarm/v1/ClusterSpec.js';
import type { CommitFilesetsRequestInput as _swarm_v1_CommitFilesetsRequestInput, CommitFilesetsRequest as _swarm_v1_CommitFilesetsRequest } from './swarm/v1/CommitFilesetsRequest.js';
import type { CommitFilesetsResponseInput as _swarm_v1_CommitFilesetsResponseInput, CommitFilesetsResponse as _swarm_v1_CommitFilesetsResponse } from './swarm/v1/CommitFilesetsResponse.js';
import type { ConfigInput as _swarm_v1_ConfigInput, Config as _swarm_v1_Config } from './swarm/v1/Config.js';
import type { ConfigReferenceInput as _swarm_v1_ConfigReferenceInput, ConfigReference as _swarm_v1_ConfigReference } from './swarm/v1/ConfigReference.js';
import type { ConfigSpecInput as _swarm_v1_ConfigSpecInput, ConfigSpec as _swarm_v1_ConfigSpec } from './swarm/v1/ConfigSpec.js';
import type { ConfinementInput as _swarm_v1_ConfinementInput, Confinement as _swarm_v1_Confinement } from './swarm/v1/Confinement.js';
import type { ContainerSpecInput as _swarm_v1_ContainerSpecInput, ContainerSpec as _swarm_v1_ContainerSpec } from './swarm/v1/ContainerSpec.js';
import type { ContainerStatusInput as _swarm_v1_ContainerStatusInput, ContainerStatus as _swarm_v1_ContainerStatus } from './swarm/v1/ContainerStatus.js';
import type { CopySuccessorInput as _swarm_v1_CopySuccessorInput, CopySuccessor as _swarm_v1_CopySuccessor } from './swarm/v1/CopySuccessor.js';
import type { CountDisruptionsRequestInput as _swarm_v1_CountDisruptionsRequestInput, CountDisruptionsRequest as _swarm_v1_CountDisruptionsRequest } from './swarm/v1/CountDisruptionsRequest.js';
import type { CountDisruptionsResponseInput as _swarm_v1_CountDisruptionsResponseInput, CountDisruptionsResponse as _swarm_v1_CountDisruptionsResponse } from './swarm/v1/CountDisruptionsResponse.js';
import type { DataSwitchInput as _swarm_v1_DataSwitchInput, DataSwitch as _swarm_v1_DataSwitch } from './swarm/v1/DataSwitch.js';
import type { DatabaseMountInput as _swarm_v1_DatabaseMountInput, DatabaseMount as _swarm_v1_DatabaseMount } from './swarm/v1/DatabaseMount.js';
import type { DatasetInput as _swarm_v1_DatasetInput, Dataset as _swarm_v1_Dataset } from './swarm/v1/Dataset.js';
import type { DatasetUseInput as _swarm_v1_DatasetUseInput, DatasetUse as _swarm_v1_DatasetUse } from './swarm/v1/DatasetUse.js';
import type { DatasetWriterInput as _swarm_v1_DatasetWriterInput, DatasetWriter as _swarm_v1_DatasetWriter } from './swarm/v1/DatasetWriter.js';
import type { DeviceMappingInput as _swarm_v1_DeviceMappingInput, DeviceMapping as _swarm_v1_DeviceMapping } from './swarm/v1/DeviceMapping.js';
import type { DeviceRequestInput as _swarm_v1_DeviceRequestInput, DeviceRequest as _swarm_v1_DeviceRequest } from './swarm/v1/DeviceRequest.js';
import type { DirectoryLocationInput as _swarm_v1_DirectoryLocationInput, DirectoryLocation as _swarm_v1_DirectoryLocation } from './swarm/v1/DirectoryLocation.js';
import type { DiscreteGenericResourceInput as _swarm_v1_DiscreteGenericResourceInput, DiscreteGenericResource as _swarm_v1_DiscreteGenericResource } from './swarm/v1/DiscreteGenericResource.js';
import type { DiskFillInput as _swarm_v1_DiskFillInput, DiskFill as _swarm_v1_DiskFill } from './swarm/v1/DiskFill.js';
import type { DiskFillerInput as _swarm_v1_DiskFillerInput, DiskFiller as _swarm_v1_DiskFiller } from './swarm/v1/DiskFiller.js';
import type { DispatcherClient as _swarm_v1_DispatcherClient, DispatcherDefinition as _swarm_v1_DispatcherDefinition } from './swarm/v1/Dispatcher.js';
import type { DisruptionInput as _swarm_v1_DisruptionInput, Disruption as _swarm_v1_Disruption } from './swarm/v1/Disruption.js';
import type { DisruptionScopeInput as _swarm_v1_DisruptionScopeInput, DisruptionScope as _swarm_v1_DisruptionScope } from './swarm/v1/DisruptionScope.js';
import type { DnsConfigInput as _swarm_v1_DnsConfigInput, DnsConfig as _swarm_v1_DnsConfig } from './swarm/v1/DnsConfig.js';
import type { DnsProofInput as _swarm_v1_DnsProofInput, DnsProof as _swarm_v1_DnsProof } from './swarm/v1/DnsProof.js';
import type { DowntimeInput as _swarm_v1_DowntimeInput, Downtime as _swarm_v1_Downtime } from './swarm/v1/Downtime.js';
import type { DriverInput as _swarm_v1_DriverInput, Driver as _swarm_v1_Driver } from './swarm/v1/Driver.js';
import type { EmulationInput as _swarm_v1_EmulationInput, Emulation as _swarm_v1_Emulation } from './swarm/v1/Emulation.js';
import type { EncryptionInput as _swarm_v1_EncryptionInput, Encryption as _swarm_v1_Encryption } from './swarm/v1/Encryption.js';
import type { EncryptionConfigInput as _swarm_v1_EncryptionConfigInput, EncryptionConfig as _swarm_v1_EncryptionConfig } from './swarm/v1/EncryptionConfig.js';
import type { EncryptionStatusInput as _swarm_v1_EncryptionStatusInput, EncryptionStatus as _swarm_v1_EncryptionStatus } from './swarm/v1/EncryptionStatus.js';
import type { EndpointInput as _swarm_v1_EndpointInput, Endpoint as _swarm_v1_Endpoint } from './swarm/v1/Endpoint.js';
import type { EndpointSpecInput as _swarm_v1_EndpointSpecInput, EndpointSpec as _swarm_v1_EndpointSpec } from './swarm/v1/EndpointSpec.js';
import type { EndpointVirtualIpInput as _swarm_v1_EndpointVirtualIpInput, EndpointVirtualIp as _swarm_v1_EndpointVirtualIp } from './swarm/v1/EndpointVirtualIp.js';
import type { EngineDescriptionInput as _swarm_v1_EngineDescriptionInput, EngineDescription as _swarm_v1_EngineDescription } from './swarm/v1/EngineDescription.js';
import type { EnvironmentRecipeInput as _swarm_v1_EnvironmentRecipeInput, EnvironmentRecipe as _swarm_v1_EnvironmentRecipe } from './swarm/v1/EnvironmentRecipe.js';
import type { ExpenseInput as _swarm_v1_ExpenseInput, Expense as _swarm_v1_Expense } from './swarm/v1/Expense.js';
import type { ExternalCaInput as _swarm_v1_ExternalCaInput, ExternalCa as _swarm_v1_ExternalCa } from './swarm/v1/ExternalCa.js';
import type { FarewellInput as _swarm_v1_FarewellInput, Farewell as _swarm_v1_Farewell } from './swarm/v1/Farewell.js';
import type { FileTargetInput as _swarm_v1_FileTargetInput, FileTarget as _swarm_v1_FileTarget } from './swarm/v1/FileTarget.js';
import type { FilesetChunkInput as _swarm_v1_FilesetChunkInput, FilesetChunk as _swarm_v1_FilesetChunk } from './swarm/v1/FilesetChunk.js';
import type { FilesetRefInput as _swarm_v1_FilesetRefInput, FilesetRef as _swarm_v1_FilesetRef } from './swarm/v1/FilesetRef.js';
import type { FilesetsClient as _swarm_v1_FilesetsClient, FilesetsDefinition as _swarm_v1_FilesetsDefinition } from './swarm/v1/Filesets.js';
import type { FindHostPathsRequestInput as _swarm_v1_FindHostPathsRequestInput, FindHostPathsRequest as _swarm_v1_FindHostPathsRequest } from './swarm/v1/FindHostPathsRequest.js';
import type { FindHostPathsResponseInput as _swarm_v1_FindHostPathsResponseInput, FindHostPathsResponse as _swarm_v1_FindHostPathsResponse } from './swarm/v1/FindHostPathsResponse.js';
import type { FindImageVolumesRequestInput as _swarm_v1_FindImageVolumesRequestInput, FindImageVolumesRequest as _swarm_v1_FindImageVolumesRequest } from './swarm/v1/FindImageVolumesRequest.js';
import type { FindImageVolumesResponseInput as _swarm_v1_FindImageVolumesResponseInput, FindImageVolumesResponse as _swarm_v1_FindImageVolumesResponse } from './swarm/v1/FindImageVolumesResponse.js';
import type { FindListenersRequestInput as _swarm_v1_FindListenersRequestInput, FindListenersRequest as _swarm_v1_FindListenersRequest } from './swarm/v1/FindListenersRequest.js';
import type { FindListenersResponseInput as _swarm_v1_FindListenersResponseInput, FindListenersResponse as _swarm_v1_FindListenersResponse } from './swarm/v1/FindListenersResponse.js';
import type { FindProjectVolumesRequestInput as _swarm_v1_FindProjectVolumesRequestInput, FindProjectVolumesRequest as _swarm_v1_FindProjectVolumesRequest } from './swarm/v1/FindProjectVolumesRequest.js';
import type { FindProjectVolumesResponseInput as _swarm_v1_FindProjectVolumesResponseInput, FindProjectVolumesResponse as _swarm_v1_FindProjectVolumesResponse } from './swarm/v1/FindProjectVolumesResponse.js';
import type { FolderRecordInput as _swarm_v1_FolderRecordInput, FolderRecord as _swarm_v1_FolderRecord } from './swarm/v1/FolderRecord.js';
import type { FolderVersionInput as _swarm_v1_FolderVersionInput, FolderVersion as _swarm_v1_FolderVersion } from './swarm/v1/FolderVersion.js';
import type { FormerRoutesInput as _swarm_v1_FormerRoutesInput, FormerRoutes as _swarm_v1_FormerRoutes } from './swarm/v1/FormerRoutes.js';
import type { FormerServiceInput as _swarm_v1_FormerServiceInput, FormerService as _swarm_v1_FormerService } from './swarm/v1/FormerService.js';
import type { FoundHostPathInput as _swarm_v1_FoundHostPathInput, FoundHostPath as _swarm_v1_FoundHostPath } from './swarm/v1/FoundHostPath.js';
import type { FromLeaderInput as _swarm_v1_FromLeaderInput, FromLeader as _swarm_v1_FromLeader } from './swarm/v1/FromLeader.js';
import type { GenericResourceInput as _swarm_v1_GenericResourceInput, GenericResource as _swarm_v1_GenericResource } from './swarm/v1/GenericResource.js';
import type { GetBuildSecretsRequestInput as _swarm_v1_GetBuildSecretsRequestInput, GetBuildSecretsRequest as _swarm_v1_GetBuildSecretsRequest } from './swarm/v1/GetBuildSecretsRequest.js';
import type { GetBuildSecretsResponseInput as _swarm_v1_GetBuildSecretsResponseInput, GetBuildSecretsResponse as _swarm_v1_GetBuildSecretsResponse } from './swarm/v1/GetBuildSecretsResponse.js';
import type { GlobalJobInput as _swarm_v1_GlobalJobInput, GlobalJob as _swarm_v1_GlobalJob } from './swarm/v1/GlobalJob.js';
import type { GlobalServiceInput as _swarm_v1_GlobalServiceInput, GlobalService as _swarm_v1_GlobalService } from './swarm/v1/GlobalService.js';
import type { HealthConfigInput as _swarm_v1_HealthConfigInput, HealthConfig as _swarm_v1_HealthConfig } from './swarm/v1/HealthConfig.js';
import type { HeartbeatInput as _swarm_v1_HeartbeatInput, Heartbeat as _swarm_v1_Heartbeat } from './swarm/v1/Heartbeat.js';
import type { HeartbeatResponseInput as _swarm_v1_HeartbeatResponseInput, HeartbeatResponse as _swarm_v1_HeartbeatResponse } from './swarm/v1/HeartbeatResponse.js';
import type { HostFolderInput as _swarm_v1_HostFolderInput, HostFolder as _swarm_v1_HostFolder } from './swarm/v1/HostFolder.js';
import type { HostPathInput as _swarm_v1_HostPathInput, HostPath as _swarm_v1_HostPath } from './swarm/v1/HostPath.js';
import type { HostSampleInput as _swarm_v1_HostSampleInput, HostSample as _swarm_v1_HostSample } from './swarm/v1/HostSample.js';
import type { HostSubnetInput as _swarm_v1_HostSubnetInput, HostSubnet as _swarm_v1_HostSubnet } from './swarm/v1/HostSubnet.js';
import type { ImageHistoryInput as _swarm_v1_ImageHistoryInput, ImageHistory as _swarm_v1_ImageHistory } from './swarm/v1/ImageHistory.js';
import type { ImageLookupInput as _swarm_v1_ImageLookupInput, ImageLookup as _swarm_v1_ImageLookup } from './swarm/v1/ImageLookup.js';
import type { ImageRenewalInput as _swarm_v1_ImageRenewalInput, ImageRenewal as _swarm_v1_ImageRenewal } from './swarm/v1/ImageRenewal.js';
import type { ImageVolumesInput as _swarm_v1_ImageVolumesInput, ImageVolumes as _swarm_v1_ImageVolumes } from './swarm/v1/ImageVolumes.js';
import type { InForceAnswerInput as _swarm_v1_InForceAnswerInput, InForceAnswer as _swarm_v1_InForceAnswer } from './swarm/v1/InForceAnswer.js';
import type { InForceQuestionInput as _swarm_v1_InForceQuestionInput, InForceQuestion as _swarm_v1_InForceQuestion } from './swarm/v1/InForceQuestion.js';
import type { IpamConfigInput as _swarm_v1_IpamConfigInput, IpamConfig as _swarm_v1_IpamConfig } from './swarm/v1/IpamConfig.js';
import type { IpamOptionsInput as _swarm_v1_IpamOptionsInput, IpamOptions as _swarm_v1_IpamOptions } from './swarm/v1/IpamOptions.js';
import type { IssuedCertificateInput as _swarm_v1_IssuedCertificateInput, IssuedCertificate as _swarm_v1_IssuedCertificate } from './swarm/v1/IssuedCertificate.js';
import type { IssuerInput as _swarm_v1_IssuerInput, Issuer as _swarm_v1_Issuer } from './swarm/v1/Issuer.js';
import type { JobStatusInput as _swarm_v1_JobStatusInput, JobStatus as _swarm_v1_JobStatus } from './swarm/v1/JobStatus.js';
import type { ListAnonymousVolumesRequestInput as _swarm_v1_ListAnonymousVolumesRequestInput, ListAnonymousVolumesRequest as _swarm_v1_ListAnonymousVolumesRequest } from './swarm/v1/ListAnonymousVolumesRequest.js';
import type { ListAnonymousVolumesResponseInput as _swarm_v1_ListAnonymousVolumesResponseInput, ListAnonymousVolumesResponse as _swarm_v1_ListAnonymousVolumesResponse } from './swarm/v1/ListAnonymousVolumesResponse.js';
import type { ListRoutesRequestInput as _swarm_v1_ListRoutesRequestInput, ListRoutesRequest as _swarm_v1_ListRoutesRequest } from './swarm/v1/ListRoutesRequest.js';
import type { ListRoutesResponseInput as _swarm_v1_ListRoutesResponseInput, ListRoutesResponse as _swarm_v1_ListRoutesResponse } from './swarm/v1/ListRoutesResponse.js';
import type { ListStackVariablesRequestInput as _swarm_v1_ListStackVariablesRequestInput, ListStackVariablesRequest as _swarm_v1_ListStackVariablesRequest } from './swarm/v1/ListStackVariablesRequest.js';
import type { ListVolumesRequestInput as _swarm_v1_ListVolumesRequestInput, ListVolumesRequest as _swarm_v1_ListVolumesRequest } from './swarm/v1/ListVolumesRequest.js';
import type { ListVolumesResponseInput as _swarm_v1_ListVolumesResponseInput, ListVolumesResponse as _swarm_v1_ListVolumesResponse } from './swarm/v1/ListVolumesResponse.js';
import type { ListeningPortsInput as _swarm_v1_ListeningPortsInput, ListeningPorts as _swarm_v1_ListeningPorts } from './swarm/v1/ListeningPorts.js';
import type { LogLineInput as _swarm_v1_LogLineInput, LogLine as _swarm_v1_LogLine } from './swarm/v1/LogLine.js';
import type { LogOptionsInput as _swarm_v1_LogOptionsInput, LogOptions as _swarm_v1_LogOptions } from './swarm/v1/LogOptions.js';
import type { LogPurgeInput as _swarm_v1_LogPurgeInput, LogPurge as _swarm_v1_LogPurge } from './swarm/v1/LogPurge.js';
import type { LogRetentionInput as _swarm_v1_LogRetentionInput, LogRetention as _swarm_v1_LogRetention } from './swarm/v1/LogRetention.js';
import type { LogRulesInput as _swarm_v1_LogRulesInput, LogRules as _swarm_v1_LogRules } from './swarm/v1/LogRules.js';
import type { LostTargetInput as _swarm_v1_LostTargetInput, LostTarget as _swarm_v1_LostTarget } from './swarm/v1/LostTarget.js';
import type { MaintenanceInput as _swarm_v1_MaintenanceInput, Maintenance as _swarm_v1_Maintenance } from './swarm/v1/Maintenance.js';
import type { ManagerListInput as _swarm_v1_ManagerListInput, ManagerList as _swarm_v1_ManagerList } from './swarm/v1/ManagerList.js';
import type { ManagerMessageInput as _swarm_v1_ManagerMessageInput, ManagerMessage as _swarm_v1_ManagerMessage } from './swarm/v1/ManagerMessage.js';
import type { ManagerStatusInput as _swarm_v1_ManagerStatusInput, ManagerStatus as _swarm_v1_ManagerStatus } from './swarm/v1/ManagerStatus.js';
import type { MeasureHostFolderRequestInput as _swarm_v1_MeasureHostFolderRequestInput, MeasureHostFolderRequest as _swarm_v1_MeasureHostFolderRequest } from './swarm/v1/MeasureHostFolderRequest.js';
import type { MeasureVolumesResponseInput as _swarm_v1_MeasureVolumesResponseInput, MeasureVolumesResponse as _swarm_v1_MeasureVolumesResponse } from './swarm/v1/MeasureVolumesResponse.js';
import type { MemberWaitInput as _swarm_v1_MemberWaitInput, MemberWait as _swarm_v1_MemberWait } from './swarm/v1/MemberWait.js';
import type { MergeConflictInput as _swarm_v1_MergeConflictInput, MergeConflict as _swarm_v1_MergeConflict } from './swarm/v1/MergeConflict.js';
import type { MountInput as _swarm_v1_MountInput, Mount as _swarm_v1_Mount } from './swarm/v1/Mount.js';
import type { MovePreviewInput as _swarm_v1_MovePreviewInput, MovePreview as _swarm_v1_MovePreview } from './swarm/v1/MovePreview.js';
import type { MoveVolumeRequestInput as _swarm_v1_MoveVolumeRequestInput, MoveVolumeRequest as _swarm_v1_MoveVolumeRequest } from './swarm/v1/MoveVolumeRequest.js';
import type { NamedGenericResourceInput as _swarm_v1_NamedGenericResourceInput, NamedGenericResource as _swarm_v1_NamedGenericResource } from './swarm/v1/NamedGenericResource.js';
import type { NetworkInput as _swarm_v1_NetworkInput, Network as _swarm_v1_Network } from './swarm/v1/Network.js';
import type { NetworkAckInput as _swarm_v1_NetworkAckInput, NetworkAck as _swarm_v1_NetworkAck } from './swarm/v1/NetworkAck.js';
import type { NetworkAttachmentInput as _swarm_v1_NetworkAttachmentInput, NetworkAttachment as _swarm_v1_NetworkAttachment } from './swarm/v1/NetworkAttachment.js';
import type { NetworkAttachmentConfigInput as _swarm_v1_NetworkAttachmentConfigInput, NetworkAttachmentConfig as _swarm_v1_NetworkAttachmentConfig } from './swarm/v1/NetworkAttachmentConfig.js';
import type { NetworkChangesInput as _swarm_v1_NetworkChangesInput, NetworkChanges as _swarm_v1_NetworkChanges } from './swarm/v1/NetworkChanges.js';
import type { NetworkCheckInput as _swarm_v1_NetworkCheckInput, NetworkCheck as _swarm_v1_NetworkCheck } from './swarm/v1/NetworkCheck.js';
import type { NetworkEndpointInput as _swarm_v1_NetworkEndpointInput, NetworkEndpoint as _swarm_v1_NetworkEndpoint } from './swarm/v1/NetworkEndpoint.js';
import type { NetworkFactInput as _swarm_v1_NetworkFactInput, NetworkFact as _swarm_v1_NetworkFact } from './swarm/v1/NetworkFact.js';
import type { NetworkPathInput as _swarm_v1_NetworkPathInput, NetworkPath as _swarm_v1_NetworkPath } from './swarm/v1/NetworkPath.js';
import type { NetworkPeerInput as _swarm_v1_NetworkPeerInput, NetworkPeer as _swarm_v1_NetworkPeer } from './swarm/v1/NetworkPeer.js';
import type { NetworkPositionInput as _swarm_v1_NetworkPositionInput, NetworkPosition as _swarm_v1_NetworkPosition } from './swarm/v1/NetworkPosition.js';
import type { NetworkReportInput as _swarm_v1_NetworkReportInput, NetworkReport as _swarm_v1_NetworkReport } from './swarm/v1/NetworkReport.js';
import type { NetworkServiceInput as _swarm_v1_NetworkServiceInput, NetworkService as _swarm_v1_NetworkService } from './swarm/v1/NetworkService.js';
import type { NetworkSpecInput as _swarm_v1_NetworkSpecInput, NetworkSpec as _swarm_v1_NetworkSpec } from './swarm/v1/NetworkSpec.js';
import type { NetworkStateInput as _swarm_v1_NetworkStateInput, NetworkState as _swarm_v1_NetworkState } from './swarm/v1/NetworkState.js';
import type { NodeInput as _swarm_v1_NodeInput, Node as _swarm_v1_Node } from './swarm/v1/Node.js';
import type { NodeAddressInput as _swarm_v1_NodeAddressInput, NodeAddress as _swarm_v1_NodeAddress } from './swarm/v1/NodeAddress.js';
import type { NodeCertificateInput as _swarm_v1_NodeCertificateInput, NodeCertificate as _swarm_v1_NodeCertificate } from './swarm/v1/NodeCertificate.js';
import type { NodeDescriptionInput as _swarm_v1_NodeDescriptionInput, NodeDescription as _swarm_v1_NodeDescription } from './swarm/v1/NodeDescription.js';
import type { NodeFaultInput as _swarm_v1_NodeFaultInput, NodeFault as _swarm_v1_NodeFault } from './swarm/v1/NodeFault.js';
import type { NodeImageInput as _swarm_v1_NodeImageInput, NodeImage as _swarm_v1_NodeImage } from './swarm/v1/NodeImage.js';
import type { NodeListenerInput as _swarm_v1_NodeListenerInput, NodeListener as _swarm_v1_NodeListener } from './swarm/v1/NodeListener.js';
import type { NodeNetworkInput as _swarm_v1_NodeNetworkInput, NodeNetwork as _swarm_v1_NodeNetwork } from './swarm/v1/NodeNetwork.js';
import type { NodeNetworksInput as _swarm_v1_NodeNetworksInput, NodeNetworks as _swarm_v1_NodeNetworks } from './swarm/v1/NodeNetworks.js';
import type { NodeSpecInput as _swarm_v1_NodeSpecInput, NodeSpec as _swarm_v1_NodeSpec } from './swarm/v1/NodeSpec.js';
import type { NodeStatusInput as _swarm_v1_NodeStatusInput, NodeStatus as _swarm_v1_NodeStatus } from './swarm/v1/NodeStatus.js';
import type { NoteVisitResponseInput as _swarm_v1_NoteVisitResponseInput, NoteVisitResponse as _swarm_v1_NoteVisitResponse } from './swarm/v1/NoteVisitResponse.js';
import type { NoteVolumeCopyResponseInput as _swarm_v1_NoteVolumeCopyResponseInput, NoteVolumeCopyResponse as _swarm_v1_NoteVolumeCopyResponse } from './swarm/v1/NoteVolumeCopyResponse.js';
import type { OpenRequestsInput as _swarm_v1_OpenRequestsInput, OpenRequests as _swarm_v1_OpenRequests } from './swarm/v1/OpenRequests.js';
import type { OpenedDirectoryInput as _swarm_v1_OpenedDirectoryInput, OpenedDirectory as _swarm_v1_OpenedDirectory } from './swarm/v1/OpenedDirectory.js';
import type { OwnListenerInput as _swarm_v1_OwnListenerInput, OwnListener as _swarm_v1_OwnListener } from './swarm/v1/OwnListener.js';
import type { OwnerTaskInput as _swarm_v1_OwnerTaskInput, OwnerTask as _swarm_v1_OwnerTask } from './swarm/v1/OwnerTask.js';
import type { PathStatusInput as _swarm_v1_PathStatusInput, PathStatus as _swarm_v1_PathStatus } from './swarm/v1/PathStatus.js';
import type { PlacementInput as _swarm_v1_PlacementInput, Placement as _swarm_v1_Placement } from './swarm/v1/Placement.js';
import type { PlacementPreferenceInput as _swarm_v1_PlacementPreferenceInput, PlacementPreference as _swarm_v1_PlacementPreference } from './swarm/v1/PlacementPreference.js';
import type { PlatformInput as _swarm_v1_PlatformInput, Platform as _swarm_v1_Platform } from './swarm/v1/Platform.js';
import type { PluginDescriptionInput as _swarm_v1_PluginDescriptionInput, PluginDescription as _swarm_v1_PluginDescription } from './swarm/v1/PluginDescription.js';
import type { PortConfigInput as _swarm_v1_PortConfigInput, PortConfig as _swarm_v1_PortConfig } from './swarm/v1/PortConfig.js';
import type { PortListenerInput as _swarm_v1_PortListenerInput, PortListener as _swarm_v1_PortListener } from './swarm/v1/PortListener.js';
import type { PreviewFilesetRequestInput as _swarm_v1_PreviewFilesetRequestInput, PreviewFilesetRequest as _swarm_v1_PreviewFilesetRequest } from './swarm/v1/PreviewFilesetRequest.js';
import type { PreviewFilesetResponseInput as _swarm_v1_PreviewFilesetResponseInput, PreviewFilesetResponse as _swarm_v1_PreviewFilesetResponse } from './swarm/v1/PreviewFilesetResponse.js';
import type { PrivilegesInput as _swarm_v1_PrivilegesInput, Privileges as _swarm_v1_Privileges } from './swarm/v1/Privileges.js';
import type { ProjectMountInput as _swarm_v1_ProjectMountInput, ProjectMount as _swarm_v1_ProjectMount } from './swarm/v1/ProjectMount.js';
import type { ProjectVersionsInput as _swarm_v1_ProjectVersionsInput, ProjectVersions as _swarm_v1_ProjectVersions } from './swarm/v1/ProjectVersions.js';
import type { ProjectVolumeInput as _swarm_v1_ProjectVolumeInput, ProjectVolume as _swarm_v1_ProjectVolume } from './swarm/v1/ProjectVolume.js';
import type { PromoteStandbyRequestInput as _swarm_v1_PromoteStandbyRequestInput, PromoteStandbyRequest as _swarm_v1_PromoteStandbyRequest } from './swarm/v1/PromoteStandbyRequest.js';
import type { ProxyObstacleInput as _swarm_v1_ProxyObstacleInput, ProxyObstacle as _swarm_v1_ProxyObstacle } from './swarm/v1/ProxyObstacle.js';
import type { ProxyRecordInput as _swarm_v1_ProxyRecordInput, ProxyRecord as _swarm_v1_ProxyRecord } from './swarm/v1/ProxyRecord.js';
import type { ProxyReportInput as _swarm_v1_ProxyReportInput, ProxyReport as _swarm_v1_ProxyReport } from './swarm/v1/ProxyReport.js';
import type { ProxySettingsInput as _swarm_v1_ProxySettingsInput, ProxySettings as _swarm_v1_ProxySettings } from './swarm/v1/ProxySettings.js';
import type { ProxyStatusInput as _swarm_v1_ProxyStatusInput, ProxyStatus as _swarm_v1_ProxyStatus } from './swarm/v1/ProxyStatus.js';
import type { PublishedPortInput as _swarm_v1_PublishedPortInput, PublishedPort as _swarm_v1_PublishedPort } from './swarm/v1/PublishedPort.js';
import type { PullOptionsInput as _swarm_v1_PullOptionsInput, PullOptions as _swarm_v1_PullOptions } from './swarm/v1/PullOptions.js';
import type { PulledImageInput as _swarm_v1_PulledImageInput, PulledImage as _swarm_v1_PulledImage } from './swarm/v1/PulledImage.js';
import type { QuorumInput as _swarm_v1_QuorumInput, Quorum as _swarm_v1_Quorum } from './swarm/v1/Quorum.js';
import type { RaftConfigInput as _swarm_v1_RaftConfigInput, RaftConfig as _swarm_v1_RaftConfig } from './swarm/v1/RaftConfig.js';
import type { RateLimitInput as _swarm_v1_RateLimitInput, RateLimit as _swarm_v1_RateLimit } from './swarm/v1/RateLimit.js';
import type { ReadFilesetRequestInput as _swarm_v1_ReadFilesetRequestInput, ReadFilesetRequest as _swarm_v1_ReadFilesetRequest } from './swarm/v1/ReadFilesetRequest.js';
import type { ReadyCheckInput as _swarm_v1_ReadyCheckInput, ReadyCheck as _swarm_v1_ReadyCheck } from './swarm/v1/ReadyCheck.js';
import type { RebootInput as _swarm_v1_RebootInput, Reboot as _swarm_v1_Reboot } from './swarm/v1/Reboot.js';
import type { RelayClient as _swarm_v1_RelayClient, RelayDefinition as _swarm_v1_RelayDefinition } from './swarm/v1/Relay.js';
import type { RelayBatchInput as _swarm_v1_RelayBatchInput, RelayBatch as _swarm_v1_RelayBatch } from './swarm/v1/RelayBatch.js';
import type { RelayBeatInput as _swarm_v1_RelayBeatInput, RelayBeat as _swarm_v1_RelayBeat } from './swarm/v1/RelayBeat.js';
import type { RelocationInput as _swarm_v1_RelocationInput, Relocation as _swarm_v1_Relocation } from './swarm/v1/Relocation.js';
import type { RemoveVolumeCopyRequestInput as _swarm_v1_RemoveVolumeCopyRequestInput, RemoveVolumeCopyRequest as _swarm_v1_RemoveVolumeCopyRequest } from './swarm/v1/RemoveVolumeCopyRequest.js';
import type { RemoveVolumeCopyResponseInput as _swarm_v1_RemoveVolumeCopyResponseInput, RemoveVolumeCopyResponse as _swarm_v1_RemoveVolumeCopyResponse } from './swarm/v1/RemoveVolumeCopyResponse.js';
import type { RenewSystemImagesRequestInput as _swarm_v1_RenewSystemImagesRequestInput, RenewSystemImagesRequest as _swarm_v1_RenewSystemImagesRequest } from './swarm/v1/RenewSystemImagesRequest.js';
import type { RenewSystemImagesResponseInput as _swarm_v1_RenewSystemImagesResponseInput, RenewSystemImagesResponse as _swarm_v1_RenewSystemImagesResponse } from './swarm/v1/RenewSystemImagesResponse.js';
import type { ReplacedVariableInput as _swarm_v1_ReplacedVariableInput, ReplacedVariable as _swarm_v1_ReplacedVariable } from './swarm/v1/ReplacedVariable.js';
import type { ReplicateFilesetResponseInput as _swarm_v1_ReplicateFilesetResponseInput, ReplicateFilesetResponse as _swarm_v1_ReplicateFilesetResponse } from './swarm/v1/ReplicateFilesetResponse.js';
import type { ReplicatedJobInput as _swarm_v1_ReplicatedJobInput, ReplicatedJob as _swarm_v1_ReplicatedJob } from './swarm/v1/ReplicatedJob.js';
import type { ReplicatedServiceInput as _swarm_v1_ReplicatedServiceInput, ReplicatedService as _swarm_v1_ReplicatedService } from './swarm/v1/ReplicatedService.js';
import type { RequestSampleInput as _swarm_v1_RequestSampleInput, RequestSample as _swarm_v1_RequestSample } from './swarm/v1/RequestSample.js';
import type { RequestTunnelResponseInput as _swarm_v1_RequestTunnelResponseInput, RequestTunnelResponse as _swarm_v1_RequestTunnelResponse } from './swarm/v1/RequestTunnelResponse.js';
import type { ReservedRouteInput as _swarm_v1_ReservedRouteInput, ReservedRoute as _swarm_v1_ReservedRoute } from './swarm/v1/ReservedRoute.js';
import type { ResourceRequirementsInput as _swarm_v1_ResourceRequirementsInput, ResourceRequirements as _swarm_v1_ResourceRequirements } from './swarm/v1/ResourceRequirements.js';
import type { ResourcesInput as _swarm_v1_ResourcesInput, Resources as _swarm_v1_Resources } from './swarm/v1/Resources.js';
import type { RestartPolicyInput as _swarm_v1_RestartPolicyInput, RestartPolicy as _swarm_v1_RestartPolicy } from './swarm/v1/RestartPolicy.js';
import type { RootCaInput as _swarm_v1_RootCaInput, RootCa as _swarm_v1_RootCa } from './swarm/v1/RootCa.js';
import type { RootRotationInput as _swarm_v1_RootRotationInput, RootRotation as _swarm_v1_RootRotation } from './swarm/v1/RootRotation.js';
import type { RouteInput as _swarm_v1_RouteInput, Route as _swarm_v1_Route } from './swarm/v1/Route.js';
import type { RouteReportInput as _swarm_v1_RouteReportInput, RouteReport as _swarm_v1_RouteReport } from './swarm/v1/RouteReport.js';
import type { RouteTargetInput as _swarm_v1_RouteTargetInput, RouteTarget as _swarm_v1_RouteTarget } from './swarm/v1/RouteTarget.js';
import type { RoutedServiceInput as _swarm_v1_RoutedServiceInput, RoutedService as _swarm_v1_RoutedService } from './swarm/v1/RoutedService.js';
import type { RunInput as _swarm_v1_RunInput, Run as _swarm_v1_Run } from './swarm/v1/Run.js';
import type { RuntimeTargetInput as _swarm_v1_RuntimeTargetInput, RuntimeTarget as _swarm_v1_RuntimeTarget } from './swarm/v1/RuntimeTarget.js';
import type { SampleInput as _swarm_v1_SampleInput, Sample as _swarm_v1_Sample } from './swarm/v1/Sample.js';
import type { ScaledVersionInput as _swarm_v1_ScaledVersionInput, ScaledVersion as _swarm_v1_ScaledVersion } from './swarm/v1/ScaledVersion.js';
import type { ScheduleStatusInput as _swarm_v1_ScheduleStatusInput, ScheduleStatus as _swarm_v1_ScheduleStatus } from './swarm/v1/ScheduleStatus.js';
import type { SeLinuxContextInput as _swarm_v1_SeLinuxContextInput, SeLinuxContext as _swarm_v1_SeLinuxContext } from './swarm/v1/SeLinuxContext.js';
import type { SeccompInput as _swarm_v1_SeccompInput, Seccomp as _swarm_v1_Seccomp } from './swarm/v1/Seccomp.js';
import type { SecondaryBackupsInput as _swarm_v1_SecondaryBackupsInput, SecondaryBackups as _swarm_v1_SecondaryBackups } from './swarm/v1/SecondaryBackups.js';
import type { SecretInput as _swarm_v1_SecretInput, Secret as _swarm_v1_Secret } from './swarm/v1/Secret.js';
import type { SecretReferenceInput as _swarm_v1_SecretReferenceInput, SecretReference as _swarm_v1_SecretReference } from './swarm/v1/SecretReference.js';
import type { SecretSpecInput as _swarm_v1_SecretSpecInput, SecretSpec as _swarm_v1_SecretSpec } from './swarm/v1/SecretSpec.js';
import type { ServedCertificateInput as _swarm_v1_ServedCertificateInput, ServedCertificate as _swarm_v1_ServedCertificate } from './swarm/v1/ServedCertificate.js';
import type { ServiceInput as _swarm_v1_ServiceInput, Service as _swarm_v1_Service } from './swarm/v1/Service.js';
import type { ServiceDependencyInput as _swarm_v1_ServiceDependencyInput, ServiceDependency as _swarm_v1_ServiceDependency } from './swarm/v1/ServiceDependency.js';
import type { ServiceDowntimeInput as _swarm_v1_ServiceDowntimeInput, ServiceDowntime as _swarm_v1_ServiceDowntime } from './swarm/v1/ServiceDowntime.js';
import type { ServiceModeInput as _swarm_v1_ServiceModeInput, ServiceMode as _swarm_v1_ServiceMode } from './swarm/v1/ServiceMode.js';
import type { ServiceSpecInput as _swarm_v1_ServiceSpecInput, ServiceSpec as _swarm_v1_ServiceSpec } from './swarm/v1/ServiceSpec.js';
import type { SessionArrivalInput as _swarm_v1_SessionArrivalInput, SessionArrival as _swarm_v1_SessionArrival } from './swarm/v1/SessionArrival.js';
import type { SessionBusyInput as _swarm_v1_SessionBusyInput, SessionBusy as _swarm_v1_SessionBusy } from './swarm/v1/SessionBusy.js';
import type { SessionDepartureInput as _swarm_v1_SessionDepartureInput, SessionDeparture as _swarm_v1_SessionDeparture } from './swarm/v1/SessionDeparture.js';
import type { SessionEndInput as _swarm_v1_SessionEndInput, SessionEnd as _swarm_v1_SessionEnd } from './swarm/v1/SessionEnd.js';
import type { SetMaintenanceRequestInput as _swarm_v1_SetMaintenanceRequestInput, SetMaintenanceRequest as _swarm_v1_SetMaintenanceRequest } from './swarm/v1/SetMaintenanceRequest.js';
import type { SetMaintenanceResponseInput as _swarm_v1_SetMaintenanceResponseInput, SetMaintenanceResponse as _swarm_v1_SetMaintenanceResponse } from './swarm/v1/SetMaintenanceResponse.js';
import type { SetStackVariablesRequestInput as _swarm_v1_SetStackVariablesRequestInput, SetStackVariablesRequest as _swarm_v1_SetStackVariablesRequest } from './swarm/v1/SetStackVariablesRequest.js';
import type { SetbackInput as _swarm_v1_SetbackInput, Setback as _swarm_v1_Setback } from './swarm/v1/Setback.js';
import type { SiteCertificateInput as _swarm_v1_SiteCertificateInput, SiteCertificate as _swarm_v1_SiteCertificate } from './swarm/v1/SiteCertificate.js';
import type { SiteUserInput as _swarm_v1_SiteUserInput, SiteUser as _swarm_v1_SiteUser } from './swarm/v1/SiteUser.js';
import type { SpreadOverInput as _swarm_v1_SpreadOverInput, SpreadOver as _swarm_v1_SpreadOver } from './swarm/v1/SpreadOver.js';
import type { StackBackupPolicyInput as _swarm_v1_StackBackupPolicyInput, StackBackupPolicy as _swarm_v1_StackBackupPolicy } from './swarm/v1/StackBackupPolicy.js';
import type { StackSharesInput as _swarm_v1_StackSharesInput, StackShares as _swarm_v1_StackShares } from './swarm/v1/StackShares.js';
import type { StandbyCloneInput as _swarm_v1_StandbyCloneInput, StandbyClone as _swarm_v1_StandbyClone } from './swarm/v1/StandbyClone.js';
import type { StandbyStatusInput as _swarm_v1_StandbyStatusInput, StandbyStatus as _swarm_v1_StandbyStatus } from './swarm/v1/StandbyStatus.js';
import type { StatusAckInput as _swarm_v1_StatusAckInput, StatusAck as _swarm_v1_StatusAck } from './swarm/v1/StatusAck.js';
import type { StatusReportInput as _swarm_v1_StatusReportInput, StatusReport as _swarm_v1_StatusReport } from './swarm/v1/StatusReport.js';
import type { StoppingTargetInput as _swarm_v1_StoppingTargetInput, StoppingTarget as _swarm_v1_StoppingTarget } from './swarm/v1/StoppingTarget.js';
import type { StoreIndexInput as _swarm_v1_StoreIndexInput, StoreIndex as _swarm_v1_StoreIndex } from './swarm/v1/StoreIndex.js';
import type { StoredVariableInput as _swarm_v1_StoredVariableInput, StoredVariable as _swarm_v1_StoredVariable } from './swarm/v1/StoredVariable.js';
import type { StringListInput as _swarm_v1_StringListInput, StringList as _swarm_v1_StringList } from './swarm/v1/StringList.js';
import type { SuspectBackupInput as _swarm_v1_SuspectBackupInput, SuspectBackup as _swarm_v1_SuspectBackup } from './swarm/v1/SuspectBackup.js';
import type { SystemImageInput as _swarm_v1_SystemImageInput, SystemImage as _swarm_v1_SystemImage } from './swarm/v1/SystemImage.js';
import type { TaskInput as _swarm_v1_TaskInput, Task as _swarm_v1_Task } from './swarm/v1/Task.js';
import type { TaskDrainingInput as _swarm_v1_TaskDrainingInput, TaskDraining as _swarm_v1_TaskDraining } from './swarm/v1/TaskDraining.js';
import type { TaskSampleInput as _swarm_v1_TaskSampleInput, TaskSample as _swarm_v1_TaskSample } from './swarm/v1/TaskSample.js';
import type { TaskSpecInput as _swarm_v1_TaskSpecInput, TaskSpec as _swarm_v1_TaskSpec } from './swarm/v1/TaskSpec.js';
import type { TaskStatusInput as _swarm_v1_TaskStatusInput, TaskStatus as _swarm_v1_TaskStatus } from './swarm/v1/TaskStatus.js';
import type { TaskStatusUpdateInput as _swarm_v1_TaskStatusUpdateInput, TaskStatusUpdate as _swarm_v1_TaskStatusUpdate } from './swarm/v1/TaskStatusUpdate.js';
import type { TestPathsRequestInput as _swarm_v1_TestPathsRequestInput, TestPathsRequest as _swarm_v1_TestPathsRequest } from './swarm/v1/TestPathsRequest.js';
import type { TestPathsResponseInput as _swarm_v1_TestPathsResponseInput, TestPathsResponse as _swarm_v1_TestPathsResponse } from './swarm/v1/TestPathsResponse.js';
import type { TestTunnelsRequestInput as _swarm_v1_TestTunnelsRequestInput, TestTunnelsRequest as _swarm_v1_TestTunnelsRequest } from './swarm/v1/TestTunnelsRequest.js';
import type { TestTunnelsResponseInput as _swarm_v1_TestTunnelsResponseInput, TestTunnelsResponse as _swarm_v1_TestTunnelsResponse } from './swarm/v1/TestTunnelsResponse.js';
import type { TlsInfoInput as _swarm_v1_TlsInfoInput, TlsInfo as _swarm_v1_TlsInfo } from './swarm/v1/TlsInfo.js';
import type { TmpfsOptionsInput as _swarm_v1_TmpfsOptionsInput, TmpfsOptions as _swarm_v1_TmpfsOptions } from './swarm/v1/TmpfsOptions.js';
import type { ToLeaderInput as _swarm_v1_ToLeaderInput, ToLeader as _swarm_v1_ToLeader } from './swarm/v1/ToLeader.js';
import type { TunnelDetourInput as _swarm_v1_TunnelDetourInput, TunnelDetour as _swarm_v1_TunnelDetour } from './swarm/v1/TunnelDetour.js';
import type { TunnelRequestInput as _swarm_v1_TunnelRequestInput, TunnelRequest as _swarm_v1_TunnelRequest } from './swarm/v1/TunnelRequest.js';
import type { TunnelsClient as _swarm_v1_TunnelsClient, TunnelsDefinition as _swarm_v1_TunnelsDefinition } from './swarm/v1/Tunnels.js';
import type { UlimitInput as _swarm_v1_UlimitInput, Ulimit as _swarm_v1_Ulimit } from './swarm/v1/Ulimit.js';
import type { UpdateConfigInput as _swarm_v1_UpdateConfigInput, UpdateConfig as _swarm_v1_UpdateConfig } from './swarm/v1/UpdateConfig.js';
import type { UpdateStatusInput as _swarm_v1_UpdateStatusInput, UpdateStatus as _swarm_v1_UpdateStatus } from './swarm/v1/UpdateStatus.js';
import type { UpgradePauseInput as _swarm_v1_UpgradePauseInput, UpgradePause as _swarm_v1_UpgradePause } from './swarm/v1/UpgradePause.js';
import type { UploadFilesetRequestInput as _swarm_v1_UploadFilesetRequestInput, UploadFilesetRequest as _swarm_v1_UploadFilesetRequest } from './swarm/v1/UploadFilesetRequest.js';
import type { UploadFilesetResponseInput as _swarm_v1_UploadFilesetResponseInput, UploadFilesetResponse as _swarm_v1_UploadFilesetResponse } from './swarm/v1/UploadFilesetResponse.js';
import type { UseInput as _swarm_v1_UseInput, Use as _swarm_v1_Use } from './swarm/v1/Use.js';
import type { UseVolumeRequestInput as _swarm_v1_UseVolumeRequestInput, UseVolumeRequest as _swarm_v1_UseVolumeRequest } from './swarm/v1/UseVolumeRequest.js';
import type { UserListInput as _swarm_v1_UserListInput, UserList as _swarm_v1_UserList } from './swarm/v1/UserList.js';
import type { UsersSecretInput as _swarm_v1_UsersSecretInput, UsersSecret as _swarm_v1_UsersSecret } from './swarm/v1/UsersSecret.js';
import type { VariableListInput as _swarm_v1_VariableListInput, VariableList as _swarm_v1_VariableList } from './swarm/v1/VariableList.js';
import type { VariableReferenceInput as _swarm_v1_VariableReferenceInput, VariableReference as _swarm_v1_VariableReference } from './swarm/v1/VariableReference.js';
import type { VariableSetInput as _swarm_v1_VariableSetInput, VariableSet as _swarm_v1_VariableSet } from './swarm/v1/VariableSet.js';
import type { VariableSettingInput as _swarm_v1_VariableSettingInput, VariableSetting as _swarm_v1_VariableSetting } from './swarm/v1/VariableSetting.js';
import type { VerifyNetworksRequestInput as _swarm_v1_VerifyNetworksRequestInput, VerifyNetworksRequest as _swarm_v1_VerifyNetworksRequest } from './swarm/v1/VerifyNetworksRequest.js';
import type { VerifyNetworksResponseInput as _swarm_v1_VerifyNetworksResponseInput, VerifyNetworksResponse as _swarm_v1_VerifyNetworksResponse } from './swarm/v1/VerifyNetworksResponse.js';
import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from './swarm/v1/Version.js';
import type { VisitInput as _swarm_v1_VisitInput, Visit as _swarm_v1_Visit } from './swarm/v1/Visit.js';
import type { VolumeInput as _swarm_v1_VolumeInput, Volume as _swarm_v1_Volume } from './swarm/v1/Volume.js';
import type { VolumeCopyInput as _swarm_v1_VolumeCopyInput, VolumeCopy as _swarm_v1_VolumeCopy } from './swarm/v1/VolumeCopy.js';
import type { VolumeHoldInput as _swarm_v1_VolumeHoldInput, VolumeHold as _swarm_v1_VolumeHold } from './swarm/v1/VolumeHold.js';
import type { VolumeOnNodeInput as _swarm_v1_VolumeOnNodeInput, VolumeOnNode as _swarm_v1_VolumeOnNode } from './swarm/v1/VolumeOnNode.js';
import type { VolumeOperationInput as _swarm_v1_VolumeOperationInput, VolumeOperation as _swarm_v1_VolumeOperation } from './swarm/v1/VolumeOperation.js';
import type { VolumeOptionsInput as _swarm_v1_VolumeOptionsInput, VolumeOptions as _swarm_v1_VolumeOptions } from './swarm/v1/VolumeOptions.js';
import type { VolumePolicyInput as _swarm_v1_VolumePolicyInput, VolumePolicy as _swarm_v1_VolumePolicy } from './swarm/v1/VolumePolicy.js';
import type { VolumeProgressInput as _swarm_v1_VolumeProgressInput, VolumeProgress as _swarm_v1_VolumeProgress } from './swarm/v1/VolumeProgress.js';
import type { VolumeReplacementInput as _swarm_v1_VolumeReplacementInput, VolumeReplacement as _swarm_v1_VolumeReplacement } from './swarm/v1/VolumeReplacement.js';
import type { WelcomeInput as _swarm_v1_WelcomeInput, Welcome as _swarm_v1_Welcome } from './swarm/v1/Welcome.js';
import type { WithdrawalAckInput as _swarm_v1_WithdrawalAckInput, WithdrawalAck as _swarm_v1_WithdrawalAck } from './swarm/v1/WithdrawalAck.js';
import type { WithdrawalRequestInput as _swarm_v1_WithdrawalRequestInput, WithdrawalRequest as _swarm_v1_WithdrawalRequest } from './swarm/v1/WithdrawalRequest.js';
import type { WriteGapInput as _swarm_v1_WriteGapInput, WriteGap as _swarm_v1_WriteGap } from './swarm/v1/WriteGap.js';
import type { WriteRecordInput as _swarm_v1_WriteRecordInput, WriteRecord as _swarm_v1_WriteRecord } from './swarm/v1/WriteRecord.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  swarm: {
    v1: {
      AcmeSettings: MessageTypeDefinition<_swarm_v1_AcmeSettingsInput, _swarm_v1_AcmeSettings>
      AffectedSite: MessageTypeDefinition<_swarm_v1_AffectedSiteInput, _swarm_v1_AffectedSite>
      AgentHello: MessageTypeDefinition<_swarm_v1_AgentHelloInput, _swarm_v1_AgentHello>
      AgentMessage: MessageTypeDefinition<_swarm_v1_AgentMessageInput, _swarm_v1_AgentMessage>
      AnonymousMount: MessageTypeDefinition<_swarm_v1_AnonymousMountInput, _swarm_v1_AnonymousMount>
      AnonymousOwner: MessageTypeDefinition<_swarm_v1_AnonymousOwnerInput, _swarm_v1_AnonymousOwner>
      AnonymousVolume: MessageTypeDefinition<_swarm_v1_AnonymousVolumeInput, _swarm_v1_AnonymousVolume>
      ApiCa: MessageTypeDefinition<_swarm_v1_ApiCaInput, _swarm_v1_ApiCa>
      AppArmor: MessageTypeDefinition<_swarm_v1_AppArmorInput, _swarm_v1_AppArmor>
      AppUpgrade: MessageTypeDefinition<_swarm_v1_AppUpgradeInput, _swarm_v1_AppUpgrade>
      AppUpgradeGate: MessageTypeDefinition<_swarm_v1_AppUpgradeGateInput, _swarm_v1_AppUpgradeGate>
      AppUpgradeRehearsal: MessageTypeDefinition<_swarm_v1_AppUpgradeRehearsalInput, _swarm_v1_AppUpgradeRehearsal>
      AppUpgradeSet: MessageTypeDefinition<_swarm_v1_AppUpgradeSetInput, _swarm_v1_AppUpgradeSet>
      ArchiveStatus: MessageTypeDefinition<_swarm_v1_ArchiveStatusInput, _swarm_v1_ArchiveStatus>
      Assignments: MessageTypeDefinition<_swarm_v1_AssignmentsInput, _swarm_v1_Assignments>
      AttachedContainer: MessageTypeDefinition<_swarm_v1_AttachedContainerInput, _swarm_v1_AttachedContainer>
      AttachedContainers: MessageTypeDefinition<_swarm_v1_AttachedContainersInput, _swarm_v1_AttachedContainers>
      AutoUpdateStatus: MessageTypeDefinition<_swarm_v1_AutoUpdateStatusInput, _swarm_v1_AutoUpdateStatus>
      AutomaticRestore: MessageTypeDefinition<_swarm_v1_AutomaticRestoreInput, _swarm_v1_AutomaticRestore>
      Autoscale: MessageTypeDefinition<_swarm_v1_AutoscaleInput, _swarm_v1_Autoscale>
      AutoscaleStatus: MessageTypeDefinition<_swarm_v1_AutoscaleStatusInput, _swarm_v1_AutoscaleStatus>
      BackupChoice: MessageTypeDefinition<_swarm_v1_BackupChoiceInput, _swarm_v1_BackupChoice>
      BackupCredentials: MessageTypeDefinition<_swarm_v1_BackupCredentialsInput, _swarm_v1_BackupCredentials>
      BackupOptOut: MessageTypeDefinition<_swarm_v1_BackupOptOutInput, _swarm_v1_BackupOptOut>
      BackupPolicy: MessageTypeDefinition<_swarm_v1_BackupPolicyInput, _swarm_v1_BackupPolicy>
      BackupRetention: MessageTypeDefinition<_swarm_v1_BackupRetentionInput, _swarm_v1_BackupRetention>
      BackupSkip: MessageTypeDefinition<_swarm_v1_BackupSkipInput, _swarm_v1_BackupSkip>
      BackupStatus: MessageTypeDefinition<_swarm_v1_BackupStatusInput, _swarm_v1_BackupStatus>
      BackupTarget: MessageTypeDefinition<_swarm_v1_BackupTargetInput, _swarm_v1_BackupTarget>
      BackupTargetSpec: MessageTypeDefinition<_swarm_v1_BackupTargetSpecInput, _swarm_v1_BackupTargetSpec>
      BindOptions: MessageTypeDefinition<_swarm_v1_BindOptionsInput, _swarm_v1_BindOptions>
      Canary: MessageTypeDefinition<_swarm_v1_CanaryInput, _swarm_v1_Canary>
      CanaryStatus: MessageTypeDefinition<_swarm_v1_CanaryStatusInput, _swarm_v1_CanaryStatus>
      CertificateOrder: MessageTypeDefinition<_swarm_v1_CertificateOrderInput, _swarm_v1_CertificateOrder>
      CertificateReport: MessageTypeDefinition<_swarm_v1_CertificateReportInput, _swarm_v1_CertificateReport>
      CheckedNetworks: MessageTypeDefinition<_swarm_v1_CheckedNetworksInput, _swarm_v1_CheckedNetworks>
      Cluster: MessageTypeDefinition<_swarm_v1_ClusterInput, _swarm_v1_Cluster>
      ClusterSpec: MessageTypeDefinition<_swarm_v1_ClusterSpecInput, _swarm_v1_ClusterSpec>
      CommitFilesetsRequest: MessageTypeDefinition<_swarm_v1_CommitFilesetsRequestInput, _swarm_v1_CommitFilesetsRequest>
      CommitFilesetsResponse: MessageTypeDefinition<_swarm_v1_CommitFilesetsResponseInput, _swarm_v1_CommitFilesetsResponse>
      Config: MessageTypeDefinition<_swarm_v1_ConfigInput, _swarm_v1_Config>
      ConfigReference: MessageTypeDefinition<_swarm_v1_ConfigReferenceInput, _swarm_v1_ConfigReference>
      ConfigSpec: MessageTypeDefinition<_swarm_v1_ConfigSpecInput, _swarm_v1_ConfigSpec>
      Confinement: MessageTypeDefinition<_swarm_v1_ConfinementInput, _swarm_v1_Confinement>
      ContainerSpec: MessageTypeDefinition<_swarm_v1_ContainerSpecInput, _swarm_v1_ContainerSpec>
      ContainerStatus: MessageTypeDefinition<_swarm_v1_ContainerStatusInput, _swarm_v1_ContainerStatus>
      CopySuccessor: MessageTypeDefinition<_swarm_v1_CopySuccessorInput, _swarm_v1_CopySuccessor>
      CountDisruptionsRequest: MessageTypeDefinition<_swarm_v1_CountDisruptionsRequestInput, _swarm_v1_CountDisruptionsRequest>
      CountDisruptionsResponse: MessageTypeDefinition<_swarm_v1_CountDisruptionsResponseInput, _swarm_v1_CountDisruptionsResponse>
      DataSwitch: MessageTypeDefinition<_swarm_v1_DataSwitchInput, _swarm_v1_DataSwitch>
      DatabaseMount: MessageTypeDefinition<_swarm_v1_DatabaseMountInput, _swarm_v1_DatabaseMount>
      Dataset: MessageTypeDefinition<_swarm_v1_DatasetInput, _swarm_v1_Dataset>
      DatasetUse: MessageTypeDefinition<_swarm_v1_DatasetUseInput, _swarm_v1_DatasetUse>
      DatasetWriter: MessageTypeDefinition<_swarm_v1_DatasetWriterInput, _swarm_v1_DatasetWriter>
      DeviceMapping: MessageTypeDefinition<_swarm_v1_DeviceMappingInput, _swarm_v1_DeviceMapping>
      DeviceRequest: MessageTypeDefinition<_swarm_v1_DeviceRequestInput, _swarm_v1_DeviceRequest>
      DirectoryLocation: MessageTypeDefinition<_swarm_v1_DirectoryLocationInput, _swarm_v1_DirectoryLocation>
      DiscreteGenericResource: MessageTypeDefinition<_swarm_v1_DiscreteGenericResourceInput, _swarm_v1_DiscreteGenericResource>
      DiskFill: MessageTypeDefinition<_swarm_v1_DiskFillInput, _swarm_v1_DiskFill>
      DiskFiller: MessageTypeDefinition<_swarm_v1_DiskFillerInput, _swarm_v1_DiskFiller>
      Dispatcher: SubtypeConstructor<typeof grpc.Client, _swarm_v1_DispatcherClient> & { service: _swarm_v1_DispatcherDefinition }
      Disruption: MessageTypeDefinition<_swarm_v1_DisruptionInput, _swarm_v1_Disruption>
      DisruptionScope: MessageTypeDefinition<_swarm_v1_DisruptionScopeInput, _swarm_v1_DisruptionScope>
      DnsConfig: MessageTypeDefinition<_swarm_v1_DnsConfigInput, _swarm_v1_DnsConfig>
      DnsProof: MessageTypeDefinition<_swarm_v1_DnsProofInput, _swarm_v1_DnsProof>
      Downtime: MessageTypeDefinition<_swarm_v1_DowntimeInput, _swarm_v1_Downtime>
      Driver: MessageTypeDefinition<_swarm_v1_DriverInput, _swarm_v1_Driver>
      Emulation: MessageTypeDefinition<_swarm_v1_EmulationInput, _swarm_v1_Emulation>
      Encryption: MessageTypeDefinition<_swarm_v1_EncryptionInput, _swarm_v1_Encryption>
      EncryptionConfig: MessageTypeDefinition<_swarm_v1_EncryptionConfigInput, _swarm_v1_EncryptionConfig>
      EncryptionStatus: MessageTypeDefinition<_swarm_v1_EncryptionStatusInput, _swarm_v1_EncryptionStatus>
      Endpoint: MessageTypeDefinition<_swarm_v1_EndpointInput, _swarm_v1_Endpoint>
      EndpointSpec: MessageTypeDefinition<_swarm_v1_EndpointSpecInput, _swarm_v1_EndpointSpec>
      EndpointVirtualIp: MessageTypeDefinition<_swarm_v1_EndpointVirtualIpInput, _swarm_v1_EndpointVirtualIp>
      EngineDescription: MessageTypeDefinition<_swarm_v1_EngineDescriptionInput, _swarm_v1_EngineDescription>
      EnvironmentRecipe: MessageTypeDefinition<_swarm_v1_EnvironmentRecipeInput, _swarm_v1_EnvironmentRecipe>
      Expense: MessageTypeDefinition<_swarm_v1_ExpenseInput, _swarm_v1_Expense>
      ExternalCa: MessageTypeDefinition<_swarm_v1_ExternalCaInput, _swarm_v1_ExternalCa>
      Farewell: MessageTypeDefinition<_swarm_v1_FarewellInput, _swarm_v1_Farewell>
      FileTarget: MessageTypeDefinition<_swarm_v1_FileTargetInput, _swarm_v1_FileTarget>
      FilesetChunk: MessageTypeDefinition<_swarm_v1_FilesetChunkInput, _swarm_v1_FilesetChunk>
      FilesetRef: MessageTypeDefinition<_swarm_v1_FilesetRefInput, _swarm_v1_FilesetRef>
      Filesets: SubtypeConstructor<typeof grpc.Client, _swarm_v1_FilesetsClient> & { service: _swarm_v1_FilesetsDefinition }
      FindHostPathsRequest: MessageTypeDefinition<_swarm_v1_FindHostPathsRequestInput, _swarm_v1_FindHostPathsRequest>
      FindHostPathsResponse: MessageTypeDefinition<_swarm_v1_FindHostPathsResponseInput, _swarm_v1_FindHostPathsResponse>
      FindImageVolumesRequest: MessageTypeDefinition<_swarm_v1_FindImageVolumesRequestInput, _swarm_v1_FindImageVolumesRequest>
      FindImageVolumesResponse: MessageTypeDefinition<_swarm_v1_FindImageVolumesResponseInput, _swarm_v1_FindImageVolumesResponse>
      FindListenersRequest: MessageTypeDefinition<_swarm_v1_FindListenersRequestInput, _swarm_v1_FindListenersRequest>
      FindListenersResponse: MessageTypeDefinition<_swarm_v1_FindListenersResponseInput, _swarm_v1_FindListenersResponse>
      FindProjectVolumesRequest: MessageTypeDefinition<_swarm_v1_FindProjectVolumesRequestInput, _swarm_v1_FindProjectVolumesRequest>
      FindProjectVolumesResponse: MessageTypeDefinition<_swarm_v1_FindProjectVolumesResponseInput, _swarm_v1_FindProjectVolumesResponse>
      FolderRecord: MessageTypeDefinition<_swarm_v1_FolderRecordInput, _swarm_v1_FolderRecord>
      FolderVersion: MessageTypeDefinition<_swarm_v1_FolderVersionInput, _swarm_v1_FolderVersion>
      FormerRoutes: MessageTypeDefinition<_swarm_v1_FormerRoutesInput, _swarm_v1_FormerRoutes>
      FormerService: MessageTypeDefinition<_swarm_v1_FormerServiceInput, _swarm_v1_FormerService>
      FoundHostPath: MessageTypeDefinition<_swarm_v1_FoundHostPathInput, _swarm_v1_FoundHostPath>
      FromLeader: MessageTypeDefinition<_swarm_v1_FromLeaderInput, _swarm_v1_FromLeader>
      GenericResource: MessageTypeDefinition<_swarm_v1_GenericResourceInput, _swarm_v1_GenericResource>
      GetBuildSecretsRequest: MessageTypeDefinition<_swarm_v1_GetBuildSecretsRequestInput, _swarm_v1_GetBuildSecretsRequest>
      GetBuildSecretsResponse: MessageTypeDefinition<_swarm_v1_GetBuildSecretsResponseInput, _swarm_v1_GetBuildSecretsResponse>
      GlobalJob: MessageTypeDefinition<_swarm_v1_GlobalJobInput, _swarm_v1_GlobalJob>
      GlobalService: MessageTypeDefinition<_swarm_v1_GlobalServiceInput, _swarm_v1_GlobalService>
      HealthConfig: MessageTypeDefinition<_swarm_v1_HealthConfigInput, _swarm_v1_HealthConfig>
      Heartbeat: MessageTypeDefinition<_swarm_v1_HeartbeatInput, _swarm_v1_Heartbeat>
      HeartbeatResponse: MessageTypeDefinition<_swarm_v1_HeartbeatResponseInput, _swarm_v1_HeartbeatResponse>
      HostFolder: MessageTypeDefinition<_swarm_v1_HostFolderInput, _swarm_v1_HostFolder>
      HostPath: MessageTypeDefinition<_swarm_v1_HostPathInput, _swarm_v1_HostPath>
      HostSample: MessageTypeDefinition<_swarm_v1_HostSampleInput, _swarm_v1_HostSample>
      HostSubnet: MessageTypeDefinition<_swarm_v1_HostSubnetInput, _swarm_v1_HostSubnet>
      ImageHistory: MessageTypeDefinition<_swarm_v1_ImageHistoryInput, _swarm_v1_ImageHistory>
      ImageLookup: MessageTypeDefinition<_swarm_v1_ImageLookupInput, _swarm_v1_ImageLookup>
      ImageRenewal: MessageTypeDefinition<_swarm_v1_ImageRenewalInput, _swarm_v1_ImageRenewal>
      ImageVolumes: MessageTypeDefinition<_swarm_v1_ImageVolumesInput, _swarm_v1_ImageVolumes>
      InForceAnswer: MessageTypeDefinition<_swarm_v1_InForceAnswerInput, _swarm_v1_InForceAnswer>
      InForceQuestion: MessageTypeDefinition<_swarm_v1_InForceQuestionInput, _swarm_v1_InForceQuestion>
      IpamConfig: MessageTypeDefinition<_swarm_v1_IpamConfigInput, _swarm_v1_IpamConfig>
      IpamOptions: MessageTypeDefinition<_swarm_v1_IpamOptionsInput, _swarm_v1_IpamOptions>
      IssuedCertificate: MessageTypeDefinition<_swarm_v1_IssuedCertificateInput, _swarm_v1_IssuedCertificate>
      Issuer: MessageTypeDefinition<_swarm_v1_IssuerInput, _swarm_v1_Issuer>
      JobStatus: MessageTypeDefinition<_swarm_v1_JobStatusInput, _swarm_v1_JobStatus>
      ListAnonymousVolumesRequest: MessageTypeDefinition<_swarm_v1_ListAnonymousVolumesRequestInput, _swarm_v1_ListAnonymousVolumesRequest>
      ListAnonymousVolumesResponse: MessageTypeDefinition<_swarm_v1_ListAnonymousVolumesResponseInput, _swarm_v1_ListAnonymousVolumesResponse>
      ListRoutesRequest: MessageTypeDefinition<_swarm_v1_ListRoutesRequestInput, _swarm_v1_ListRoutesRequest>
      ListRoutesResponse: MessageTypeDefinition<_swarm_v1_ListRoutesResponseInput, _swarm_v1_ListRoutesResponse>
      ListStackVariablesRequest: MessageTypeDefinition<_swarm_v1_ListStackVariablesRequestInput, _swarm_v1_ListStackVariablesRequest>
      ListVolumesRequest: MessageTypeDefinition<_swarm_v1_ListVolumesRequestInput, _swarm_v1_ListVolumesRequest>
      ListVolumesResponse: MessageTypeDefinition<_swarm_v1_ListVolumesResponseInput, _swarm_v1_ListVolumesResponse>
      ListeningPorts: MessageTypeDefinition<_swarm_v1_ListeningPortsInput, _swarm_v1_ListeningPorts>
      LogLine: MessageTypeDefinition<_swarm_v1_LogLineInput, _swarm_v1_LogLine>
      LogOptions: MessageTypeDefinition<_swarm_v1_LogOptionsInput, _swarm_v1_LogOptions>
      LogPurge: MessageTypeDefinition<_swarm_v1_LogPurgeInput, _swarm_v1_LogPurge>
      LogRetention: MessageTypeDefinition<_swarm_v1_LogRetentionInput, _swarm_v1_LogRetention>
      LogRules: MessageTypeDefinition<_swarm_v1_LogRulesInput, _swarm_v1_LogRules>
      LostTarget: MessageTypeDefinition<_swarm_v1_LostTargetInput, _swarm_v1_LostTarget>
      Maintenance: MessageTypeDefinition<_swarm_v1_MaintenanceInput, _swarm_v1_Maintenance>
      ManagerList: MessageTypeDefinition<_swarm_v1_ManagerListInput, _swarm_v1_ManagerList>
      ManagerMessage: MessageTypeDefinition<_swarm_v1_ManagerMessageInput, _swarm_v1_ManagerMessage>
      ManagerStatus: MessageTypeDefinition<_swarm_v1_ManagerStatusInput, _swarm_v1_ManagerStatus>
      MeasureHostFolderRequest: MessageTypeDefinition<_swarm_v1_MeasureHostFolderRequestInput, _swarm_v1_MeasureHostFolderRequest>
      MeasureVolumesResponse: MessageTypeDefinition<_swarm_v1_MeasureVolumesResponseInput, _swarm_v1_MeasureVolumesResponse>
      MemberWait: MessageTypeDefinition<_swarm_v1_MemberWaitInput, _swarm_v1_MemberWait>
      MergeConflict: MessageTypeDefinition<_swarm_v1_MergeConflictInput, _swarm_v1_MergeConflict>
      Mount: MessageTypeDefinition<_swarm_v1_MountInput, _swarm_v1_Mount>
      MovePreview: MessageTypeDefinition<_swarm_v1_MovePreviewInput, _swarm_v1_MovePreview>
      MoveVolumeRequest: MessageTypeDefinition<_swarm_v1_MoveVolumeRequestInput, _swarm_v1_MoveVolumeRequest>
      NamedGenericResource: MessageTypeDefinition<_swarm_v1_NamedGenericResourceInput, _swarm_v1_NamedGenericResource>
      Network: MessageTypeDefinition<_swarm_v1_NetworkInput, _swarm_v1_Network>
      NetworkAck: MessageTypeDefinition<_swarm_v1_NetworkAckInput, _swarm_v1_NetworkAck>
      NetworkAttachment: MessageTypeDefinition<_swarm_v1_NetworkAttachmentInput, _swarm_v1_NetworkAttachment>
      NetworkAttachmentConfig: MessageTypeDefinition<_swarm_v1_NetworkAttachmentConfigInput, _swarm_v1_NetworkAttachmentConfig>
      NetworkChanges: MessageTypeDefinition<_swarm_v1_NetworkChangesInput, _swarm_v1_NetworkChanges>
      NetworkCheck: MessageTypeDefinition<_swarm_v1_NetworkCheckInput, _swarm_v1_NetworkCheck>
      NetworkEndpoint: MessageTypeDefinition<_swarm_v1_NetworkEndpointInput, _swarm_v1_NetworkEndpoint>
      NetworkFact: MessageTypeDefinition<_swarm_v1_NetworkFactInput, _swarm_v1_NetworkFact>
      NetworkPath: MessageTypeDefinition<_swarm_v1_NetworkPathInput, _swarm_v1_NetworkPath>
      NetworkPeer: MessageTypeDefinition<_swarm_v1_NetworkPeerInput, _swarm_v1_NetworkPeer>
      NetworkPosition: MessageTypeDefinition<_swarm_v1_NetworkPositionInput, _swarm_v1_NetworkPosition>
      NetworkReport: MessageTypeDefinition<_swarm_v1_NetworkReportInput, _swarm_v1_NetworkReport>
      NetworkService: MessageTypeDefinition<_swarm_v1_NetworkServiceInput, _swarm_v1_NetworkService>
      NetworkSpec: MessageTypeDefinition<_swarm_v1_NetworkSpecInput, _swarm_v1_NetworkSpec>
      NetworkState: MessageTypeDefinition<_swarm_v1_NetworkStateInput, _swarm_v1_NetworkState>
      Node: MessageTypeDefinition<_swarm_v1_NodeInput, _swarm_v1_Node>
      NodeAddress: MessageTypeDefinition<_swarm_v1_NodeAddressInput, _swarm_v1_NodeAddress>
      NodeCertificate: MessageTypeDefinition<_swarm_v1_NodeCertificateInput, _swarm_v1_NodeCertificate>
      NodeDescription: MessageTypeDefinition<_swarm_v1_NodeDescriptionInput, _swarm_v1_NodeDescription>
      NodeFault: MessageTypeDefinition<_swarm_v1_NodeFaultInput, _swarm_v1_NodeFault>
      NodeImage: MessageTypeDefinition<_swarm_v1_NodeImageInput, _swarm_v1_NodeImage>
      NodeListener: MessageTypeDefinition<_swarm_v1_NodeListenerInput, _swarm_v1_NodeListener>
      NodeNetwork: MessageTypeDefinition<_swarm_v1_NodeNetworkInput, _swarm_v1_NodeNetwork>
      NodeNetworks: MessageTypeDefinition<_swarm_v1_NodeNetworksInput, _swarm_v1_NodeNetworks>
      NodeSpec: MessageTypeDefinition<_swarm_v1_NodeSpecInput, _swarm_v1_NodeSpec>
      NodeStatus: MessageTypeDefinition<_swarm_v1_NodeStatusInput, _swarm_v1_NodeStatus>
      NoteVisitResponse: MessageTypeDefinition<_swarm_v1_NoteVisitResponseInput, _swarm_v1_NoteVisitResponse>
      NoteVolumeCopyResponse: MessageTypeDefinition<_swarm_v1_NoteVolumeCopyResponseInput, _swarm_v1_NoteVolumeCopyResponse>
      OpenRequests: MessageTypeDefinition<_swarm_v1_OpenRequestsInput, _swarm_v1_OpenRequests>
      OpenedDirectory: MessageTypeDefinition<_swarm_v1_OpenedDirectoryInput, _swarm_v1_OpenedDirectory>
      OwnListener: MessageTypeDefinition<_swarm_v1_OwnListenerInput, _swarm_v1_OwnListener>
      OwnerTask: MessageTypeDefinition<_swarm_v1_OwnerTaskInput, _swarm_v1_OwnerTask>
      PathStatus: MessageTypeDefinition<_swarm_v1_PathStatusInput, _swarm_v1_PathStatus>
      Placement: MessageTypeDefinition<_swarm_v1_PlacementInput, _swarm_v1_Placement>
      PlacementPreference: MessageTypeDefinition<_swarm_v1_PlacementPreferenceInput, _swarm_v1_PlacementPreference>
      Platform: MessageTypeDefinition<_swarm_v1_PlatformInput, _swarm_v1_Platform>
      PluginDescription: MessageTypeDefinition<_swarm_v1_PluginDescriptionInput, _swarm_v1_PluginDescription>
      PortConfig: MessageTypeDefinition<_swarm_v1_PortConfigInput, _swarm_v1_PortConfig>
      PortListener: MessageTypeDefinition<_swarm_v1_PortListenerInput, _swarm_v1_PortListener>
      PreviewFilesetRequest: MessageTypeDefinition<_swarm_v1_PreviewFilesetRequestInput, _swarm_v1_PreviewFilesetRequest>
      PreviewFilesetResponse: MessageTypeDefinition<_swarm_v1_PreviewFilesetResponseInput, _swarm_v1_PreviewFilesetResponse>
      Privileges: MessageTypeDefinition<_swarm_v1_PrivilegesInput, _swarm_v1_Privileges>
      ProjectMount: MessageTypeDefinition<_swarm_v1_ProjectMountInput, _swarm_v1_ProjectMount>
      ProjectVersions: MessageTypeDefinition<_swarm_v1_ProjectVersionsInput, _swarm_v1_ProjectVersions>
      ProjectVolume: MessageTypeDefinition<_swarm_v1_ProjectVolumeInput, _swarm_v1_ProjectVolume>
      PromoteStandbyRequest: MessageTypeDefinition<_swarm_v1_PromoteStandbyRequestInput, _swarm_v1_PromoteStandbyRequest>
      ProxyObstacle: MessageTypeDefinition<_swarm_v1_ProxyObstacleInput, _swarm_v1_ProxyObstacle>
      ProxyRecord: MessageTypeDefinition<_swarm_v1_ProxyRecordInput, _swarm_v1_ProxyRecord>
      ProxyReport: MessageTypeDefinition<_swarm_v1_ProxyReportInput, _swarm_v1_ProxyReport>
      ProxySettings: MessageTypeDefinition<_swarm_v1_ProxySettingsInput, _swarm_v1_ProxySettings>
      ProxyStatus: MessageTypeDefinition<_swarm_v1_ProxyStatusInput, _swarm_v1_ProxyStatus>
      PublishedPort: MessageTypeDefinition<_swarm_v1_PublishedPortInput, _swarm_v1_PublishedPort>
      PullOptions: MessageTypeDefinition<_swarm_v1_PullOptionsInput, _swarm_v1_PullOptions>
      PulledImage: MessageTypeDefinition<_swarm_v1_PulledImageInput, _swarm_v1_PulledImage>
      Quorum: MessageTypeDefinition<_swarm_v1_QuorumInput, _swarm_v1_Quorum>
      RaftConfig: MessageTypeDefinition<_swarm_v1_RaftConfigInput, _swarm_v1_RaftConfig>
      RateLimit: MessageTypeDefinition<_swarm_v1_RateLimitInput, _swarm_v1_RateLimit>
      ReadFilesetRequest: MessageTypeDefinition<_swarm_v1_ReadFilesetRequestInput, _swarm_v1_ReadFilesetRequest>
      ReadyCheck: MessageTypeDefinition<_swarm_v1_ReadyCheckInput, _swarm_v1_ReadyCheck>
      Rebalance: EnumTypeDefinition
      Reboot: MessageTypeDefinition<_swarm_v1_RebootInput, _swarm_v1_Reboot>
      Relay: SubtypeConstructor<typeof grpc.Client, _swarm_v1_RelayClient> & { service: _swarm_v1_RelayDefinition }
      RelayBatch: MessageTypeDefinition<_swarm_v1_RelayBatchInput, _swarm_v1_RelayBatch>
      RelayBeat: MessageTypeDefinition<_swarm_v1_RelayBeatInput, _swarm_v1_RelayBeat>
      Relocation: MessageTypeDefinition<_swarm_v1_RelocationInput, _swarm_v1_Relocation>
      RemoveVolumeCopyRequest: MessageTypeDefinition<_swarm_v1_RemoveVolumeCopyRequestInput, _swarm_v1_RemoveVolumeCopyRequest>
      RemoveVolumeCopyResponse: MessageTypeDefinition<_swarm_v1_RemoveVolumeCopyResponseInput, _swarm_v1_RemoveVolumeCopyResponse>
      RenewSystemImagesRequest: MessageTypeDefinition<_swarm_v1_RenewSystemImagesRequestInput, _swarm_v1_RenewSystemImagesRequest>
      RenewSystemImagesResponse: MessageTypeDefinition<_swarm_v1_RenewSystemImagesResponseInput, _swarm_v1_RenewSystemImagesResponse>
      ReplacedVariable: MessageTypeDefinition<_swarm_v1_ReplacedVariableInput, _swarm_v1_ReplacedVariable>
      ReplicateFilesetResponse: MessageTypeDefinition<_swarm_v1_ReplicateFilesetResponseInput, _swarm_v1_ReplicateFilesetResponse>
      ReplicatedJob: MessageTypeDefinition<_swarm_v1_ReplicatedJobInput, _swarm_v1_ReplicatedJob>
      ReplicatedService: MessageTypeDefinition<_swarm_v1_ReplicatedServiceInput, _swarm_v1_ReplicatedService>
      RequestSample: MessageTypeDefinition<_swarm_v1_RequestSampleInput, _swarm_v1_RequestSample>
      RequestTunnelResponse: MessageTypeDefinition<_swarm_v1_RequestTunnelResponseInput, _swarm_v1_RequestTunnelResponse>
      ReservedRoute: MessageTypeDefinition<_swarm_v1_ReservedRouteInput, _swarm_v1_ReservedRoute>
      ResourceRequirements: MessageTypeDefinition<_swarm_v1_ResourceRequirementsInput, _swarm_v1_ResourceRequirements>
      Resources: MessageTypeDefinition<_swarm_v1_ResourcesInput, _swarm_v1_Resources>
      RestartPolicy: MessageTypeDefinition<_swarm_v1_RestartPolicyInput, _swarm_v1_RestartPolicy>
      RootCa: MessageTypeDefinition<_swarm_v1_RootCaInput, _swarm_v1_RootCa>
      RootRotation: MessageTypeDefinition<_swarm_v1_RootRotationInput, _swarm_v1_RootRotation>
      Route: MessageTypeDefinition<_swarm_v1_RouteInput, _swarm_v1_Route>
      RouteReport: MessageTypeDefinition<_swarm_v1_RouteReportInput, _swarm_v1_RouteReport>
      RouteTarget: MessageTypeDefinition<_swarm_v1_RouteTargetInput, _swarm_v1_RouteTarget>
      RoutedService: MessageTypeDefinition<_swarm_v1_RoutedServiceInput, _swarm_v1_RoutedService>
      Run: MessageTypeDefinition<_swarm_v1_RunInput, _swarm_v1_Run>
      RuntimeTarget: MessageTypeDefinition<_swarm_v1_RuntimeTargetInput, _swarm_v1_RuntimeTarget>
      Sample: MessageTypeDefinition<_swarm_v1_SampleInput, _swarm_v1_Sample>
      ScaledVersion: MessageTypeDefinition<_swarm_v1_ScaledVersionInput, _swarm_v1_ScaledVersion>
      ScheduleStatus: MessageTypeDefinition<_swarm_v1_ScheduleStatusInput, _swarm_v1_ScheduleStatus>
      SeLinuxContext: MessageTypeDefinition<_swarm_v1_SeLinuxContextInput, _swarm_v1_SeLinuxContext>
      Seccomp: MessageTypeDefinition<_swarm_v1_SeccompInput, _swarm_v1_Seccomp>
      SecondaryBackups: MessageTypeDefinition<_swarm_v1_SecondaryBackupsInput, _swarm_v1_SecondaryBackups>
      Secret: MessageTypeDefinition<_swarm_v1_SecretInput, _swarm_v1_Secret>
      SecretReference: MessageTypeDefinition<_swarm_v1_SecretReferenceInput, _swarm_v1_SecretReference>
      SecretSpec: MessageTypeDefinition<_swarm_v1_SecretSpecInput, _swarm_v1_SecretSpec>
      ServedCertificate: MessageTypeDefinition<_swarm_v1_ServedCertificateInput, _swarm_v1_ServedCertificate>
      Service: MessageTypeDefinition<_swarm_v1_ServiceInput, _swarm_v1_Service>
      ServiceDependency: MessageTypeDefinition<_swarm_v1_ServiceDependencyInput, _swarm_v1_ServiceDependency>
      ServiceDowntime: MessageTypeDefinition<_swarm_v1_ServiceDowntimeInput, _swarm_v1_ServiceDowntime>
      ServiceMode: MessageTypeDefinition<_swarm_v1_ServiceModeInput, _swarm_v1_ServiceMode>
      ServiceSpec: MessageTypeDefinition<_swarm_v1_ServiceSpecInput, _swarm_v1_ServiceSpec>
      SessionArrival: MessageTypeDefinition<_swarm_v1_SessionArrivalInput, _swarm_v1_SessionArrival>
      SessionBusy: MessageTypeDefinition<_swarm_v1_SessionBusyInput, _swarm_v1_SessionBusy>
      SessionDeparture: MessageTypeDefinition<_swarm_v1_SessionDepartureInput, _swarm_v1_SessionDeparture>
      SessionEnd: MessageTypeDefinition<_swarm_v1_SessionEndInput, _swarm_v1_SessionEnd>
      SetMaintenanceRequest: MessageTypeDefinition<_swarm_v1_SetMaintenanceRequestInput, _swarm_v1_SetMaintenanceRequest>
      SetMaintenanceResponse: MessageTypeDefinition<_swarm_v1_SetMaintenanceResponseInput, _swarm_v1_SetMaintenanceResponse>
      SetStackVariablesRequest: MessageTypeDefinition<_swarm_v1_SetStackVariablesRequestInput, _swarm_v1_SetStackVariablesRequest>
      Setback: MessageTypeDefinition<_swarm_v1_SetbackInput, _swarm_v1_Setback>
      SiteCertificate: MessageTypeDefinition<_swarm_v1_SiteCertificateInput, _swarm_v1_SiteCertificate>
      SiteUser: MessageTypeDefinition<_swarm_v1_SiteUserInput, _swarm_v1_SiteUser>
      SpreadOver: MessageTypeDefinition<_swarm_v1_SpreadOverInput, _swarm_v1_SpreadOver>
      StackBackupPolicy: MessageTypeDefinition<_swarm_v1_StackBackupPolicyInput, _swarm_v1_StackBackupPolicy>
      StackShares: MessageTypeDefinition<_swarm_v1_StackSharesInput, _swarm_v1_StackShares>
      StandbyClone: MessageTypeDefinition<_swarm_v1_StandbyCloneInput, _swarm_v1_StandbyClone>
      StandbyStatus: MessageTypeDefinition<_swarm_v1_StandbyStatusInput, _swarm_v1_StandbyStatus>
      StatusAck: MessageTypeDefinition<_swarm_v1_StatusAckInput, _swarm_v1_StatusAck>
      StatusReport: MessageTypeDefinition<_swarm_v1_StatusReportInput, _swarm_v1_StatusReport>
      StoppingTarget: MessageTypeDefinition<_swarm_v1_StoppingTargetInput, _swarm_v1_StoppingTarget>
      StoreIndex: MessageTypeDefinition<_swarm_v1_StoreIndexInput, _swarm_v1_StoreIndex>
      StoredVariable: MessageTypeDefinition<_swarm_v1_StoredVariableInput, _swarm_v1_StoredVariable>
      StringList: MessageTypeDefinition<_swarm_v1_StringListInput, _swarm_v1_StringList>
      SuspectBackup: MessageTypeDefinition<_swarm_v1_SuspectBackupInput, _swarm_v1_SuspectBackup>
      SystemImage: MessageTypeDefinition<_swarm_v1_SystemImageInput, _swarm_v1_SystemImage>
      Task: MessageTypeDefinition<_swarm_v1_TaskInput, _swarm_v1_Task>
      TaskDraining: MessageTypeDefinition<_swarm_v1_TaskDrainingInput, _swarm_v1_TaskDraining>
      TaskSample: MessageTypeDefinition<_swarm_v1_TaskSampleInput, _swarm_v1_TaskSample>
      TaskSpec: MessageTypeDefinition<_swarm_v1_TaskSpecInput, _swarm_v1_TaskSpec>
      TaskStatus: MessageTypeDefinition<_swarm_v1_TaskStatusInput, _swarm_v1_TaskStatus>
      TaskStatusUpdate: MessageTypeDefinition<_swarm_v1_TaskStatusUpdateInput, _swarm_v1_TaskStatusUpdate>
      TestPathsRequest: MessageTypeDefinition<_swarm_v1_TestPathsRequestInput, _swarm_v1_TestPathsRequest>
      TestPathsResponse: MessageTypeDefinition<_swarm_v1_TestPathsResponseInput, _swarm_v1_TestPathsResponse>
      TestTunnelsRequest: MessageTypeDefinition<_swarm_v1_TestTunnelsRequestInput, _swarm_v1_TestTunnelsRequest>
      TestTunnelsResponse: MessageTypeDefinition<_swarm_v1_TestTunnelsResponseInput, _swarm_v1_TestTunnelsResponse>
      TlsInfo: MessageTypeDefinition<_swarm_v1_TlsInfoInput, _swarm_v1_TlsInfo>
      TmpfsOptions: MessageTypeDefinition<_swarm_v1_TmpfsOptionsInput, _swarm_v1_TmpfsOptions>
      ToLeader: MessageTypeDefinition<_swarm_v1_ToLeaderInput, _swarm_v1_ToLeader>
      TunnelDetour: MessageTypeDefinition<_swarm_v1_TunnelDetourInput, _swarm_v1_TunnelDetour>
      TunnelRequest: MessageTypeDefinition<_swarm_v1_TunnelRequestInput, _swarm_v1_TunnelRequest>
      Tunnels: SubtypeConstructor<typeof grpc.Client, _swarm_v1_TunnelsClient> & { service: _swarm_v1_TunnelsDefinition }
      Ulimit: MessageTypeDefinition<_swarm_v1_UlimitInput, _swarm_v1_Ulimit>
      UpdateConfig: MessageTypeDefinition<_swarm_v1_UpdateConfigInput, _swarm_v1_UpdateConfig>
      UpdateStatus: MessageTypeDefinition<_swarm_v1_UpdateStatusInput, _swarm_v1_UpdateStatus>
      UpgradePause: MessageTypeDefinition<_swarm_v1_UpgradePauseInput, _swarm_v1_UpgradePause>
      UploadFilesetRequest: MessageTypeDefinition<_swarm_v1_UploadFilesetRequestInput, _swarm_v1_UploadFilesetRequest>
      UploadFilesetResponse: MessageTypeDefinition<_swarm_v1_UploadFilesetResponseInput, _swarm_v1_UploadFilesetResponse>
      Use: MessageTypeDefinition<_swarm_v1_UseInput, _swarm_v1_Use>
      UseVolumeRequest: MessageTypeDefinition<_swarm_v1_UseVolumeRequestInput, _swarm_v1_UseVolumeRequest>
      UserList: MessageTypeDefinition<_swarm_v1_UserListInput, _swarm_v1_UserList>
      UsersSecret: MessageTypeDefinition<_swarm_v1_UsersSecretInput, _swarm_v1_UsersSecret>
      VariableList: MessageTypeDefinition<_swarm_v1_VariableListInput, _swarm_v1_VariableList>
      VariableReference: MessageTypeDefinition<_swarm_v1_VariableReferenceInput, _swarm_v1_VariableReference>
      VariableSet: MessageTypeDefinition<_swarm_v1_VariableSetInput, _swarm_v1_VariableSet>
      VariableSetting: MessageTypeDefinition<_swarm_v1_VariableSettingInput, _swarm_v1_VariableSetting>
      VerifyNetworksRequest: MessageTypeDefinition<_swarm_v1_VerifyNetworksRequestInput, _swarm_v1_VerifyNetworksRequest>
      VerifyNetworksResponse: MessageTypeDefinition<_swarm_v1_VerifyNetworksResponseInput, _swarm_v1_VerifyNetworksResponse>
      Version: MessageTypeDefinition<_swarm_v1_VersionInput, _swarm_v1_Version>
      Visit: MessageTypeDefinition<_swarm_v1_VisitInput, _swarm_v1_Visit>
      Volume: MessageTypeDefinition<_swarm_v1_VolumeInput, _swarm_v1_Volume>
      VolumeCopy: MessageTypeDefinition<_swarm_v1_VolumeCopyInput, _swarm_v1_VolumeCopy>
      VolumeHold: MessageTypeDefinition<_swarm_v1_VolumeHoldInput, _swarm_v1_VolumeHold>
      VolumeOnNode: MessageTypeDefinition<_swarm_v1_VolumeOnNodeInput, _swarm_v1_VolumeOnNode>
      VolumeOperation: MessageTypeDefinition<_swarm_v1_VolumeOperationInput, _swarm_v1_VolumeOperation>
      VolumeOptions: MessageTypeDefinition<_swarm_v1_VolumeOptionsInput, _swarm_v1_VolumeOptions>
      VolumePolicy: MessageTypeDefinition<_swarm_v1_VolumePolicyInput, _swarm_v1_VolumePolicy>
      VolumeProgress: MessageTypeDefinition<_swarm_v1_VolumeProgressInput, _swarm_v1_VolumeProgress>
      VolumeReplacement: MessageTypeDefinition<_swarm_v1_VolumeReplacementInput, _swarm_v1_VolumeReplacement>
      Welcome: MessageTypeDefinition<_swarm_v1_WelcomeInput, _swarm_v1_Welcome>
      WithdrawalAck: MessageTypeDefinition<_swarm_v1_WithdrawalAckInput, _swarm_v1_WithdrawalAck>
      WithdrawalRequest: MessageTypeDefinition<_swarm_v1_WithdrawalRequestInput, _swarm_v1_WithdrawalRequest>
      WriteGap: MessageTypeDefinition<_swarm_v1_WriteGapInput, _swarm_v1_WriteGap>
      WriteRecord: MessageTypeDefinition<_swarm_v1_WriteRecordInput, _swarm_v1_WriteRecord>
    }
  }
}

