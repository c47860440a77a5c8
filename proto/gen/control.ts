import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { AcmeSettingsInput as _swarm_v1_AcmeSettingsInput, AcmeSettings as _swarm_v1_AcmeSettings } from './swarm/v1/AcmeSettings.js';
import type { AddAlertChannelRequestInput as _swarm_v1_AddAlertChannelRequestInput, AddAlertChannelRequest as _swarm_v1_AddAlertChannelRequest } from './swarm/v1/AddAlertChannelRequest.js';
import type { AddAlertChannelResponseInput as _swarm_v1_AddAlertChannelResponseInput, AddAlertChannelResponse as _swarm_v1_AddAlertChannelResponse } from './swarm/v1/AddAlertChannelResponse.js';
import type { AddCertificateRequestInput as _swarm_v1_AddCertificateRequestInput, AddCertificateRequest as _swarm_v1_AddCertificateRequest } from './swarm/v1/AddCertificateRequest.js';
import type { AddCertificateResponseInput as _swarm_v1_AddCertificateResponseInput, AddCertificateResponse as _swarm_v1_AddCertificateResponse } from './swarm/v1/AddCertificateResponse.js';
import type { AddDnsZoneRequestInput as _swarm_v1_AddDnsZoneRequestInput, AddDnsZoneRequest as _swarm_v1_AddDnsZoneRequest } from './swarm/v1/AddDnsZoneRequest.js';
import type { AddGrantRequestInput as _swarm_v1_AddGrantRequestInput, AddGrantRequest as _swarm_v1_AddGrantRequest } from './swarm/v1/AddGrantRequest.js';
import type { AddGrantResponseInput as _swarm_v1_AddGrantResponseInput, AddGrantResponse as _swarm_v1_AddGrantResponse } from './swarm/v1/AddGrantResponse.js';
import type { AddMinuteResponseInput as _swarm_v1_AddMinuteResponseInput, AddMinuteResponse as _swarm_v1_AddMinuteResponse } from './swarm/v1/AddMinuteResponse.js';
import type { AddressPoolsInput as _swarm_v1_AddressPoolsInput, AddressPools as _swarm_v1_AddressPools } from './swarm/v1/AddressPools.js';
import type { AffectedSiteInput as _swarm_v1_AffectedSiteInput, AffectedSite as _swarm_v1_AffectedSite } from './swarm/v1/AffectedSite.js';
import type { AgentHelloInput as _swarm_v1_AgentHelloInput, AgentHello as _swarm_v1_AgentHello } from './swarm/v1/AgentHello.js';
import type { AgentMessageInput as _swarm_v1_AgentMessageInput, AgentMessage as _swarm_v1_AgentMessage } from './swarm/v1/AgentMessage.js';
import type { AlertChannelInput as _swarm_v1_AlertChannelInput, AlertChannel as _swarm_v1_AlertChannel } from './swarm/v1/AlertChannel.js';
import type { AlertChannelSpecInput as _swarm_v1_AlertChannelSpecInput, AlertChannelSpec as _swarm_v1_AlertChannelSpec } from './swarm/v1/AlertChannelSpec.js';
import type { AlertChannelStatusInput as _swarm_v1_AlertChannelStatusInput, AlertChannelStatus as _swarm_v1_AlertChannelStatus } from './swarm/v1/AlertChannelStatus.js';
import type { AnonymousMountInput as _swarm_v1_AnonymousMountInput, AnonymousMount as _swarm_v1_AnonymousMount } from './swarm/v1/AnonymousMount.js';
import type { AnonymousOwnerInput as _swarm_v1_AnonymousOwnerInput, AnonymousOwner as _swarm_v1_AnonymousOwner } from './swarm/v1/AnonymousOwner.js';
import type { AnonymousVolumeInput as _swarm_v1_AnonymousVolumeInput, AnonymousVolume as _swarm_v1_AnonymousVolume } from './swarm/v1/AnonymousVolume.js';
import type { AnswersInput as _swarm_v1_AnswersInput, Answers as _swarm_v1_Answers } from './swarm/v1/Answers.js';
import type { ApiCaInput as _swarm_v1_ApiCaInput, ApiCa as _swarm_v1_ApiCa } from './swarm/v1/ApiCa.js';
import type { AppArmorInput as _swarm_v1_AppArmorInput, AppArmor as _swarm_v1_AppArmor } from './swarm/v1/AppArmor.js';
import type { AppUpgradeInput as _swarm_v1_AppUpgradeInput, AppUpgrade as _swarm_v1_AppUpgrade } from './swarm/v1/AppUpgrade.js';
import type { AppUpgradeGateInput as _swarm_v1_AppUpgradeGateInput, AppUpgradeGate as _swarm_v1_AppUpgradeGate } from './swarm/v1/AppUpgradeGate.js';
import type { AppUpgradePreviewInput as _swarm_v1_AppUpgradePreviewInput, AppUpgradePreview as _swarm_v1_AppUpgradePreview } from './swarm/v1/AppUpgradePreview.js';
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
import type { BackupPreviewInput as _swarm_v1_BackupPreviewInput, BackupPreview as _swarm_v1_BackupPreview } from './swarm/v1/BackupPreview.js';
import type { BackupRepositoryInput as _swarm_v1_BackupRepositoryInput, BackupRepository as _swarm_v1_BackupRepository } from './swarm/v1/BackupRepository.js';
import type { BackupRetentionInput as _swarm_v1_BackupRetentionInput, BackupRetention as _swarm_v1_BackupRetention } from './swarm/v1/BackupRetention.js';
import type { BackupSetInput as _swarm_v1_BackupSetInput, BackupSet as _swarm_v1_BackupSet } from './swarm/v1/BackupSet.js';
import type { BackupSkipInput as _swarm_v1_BackupSkipInput, BackupSkip as _swarm_v1_BackupSkip } from './swarm/v1/BackupSkip.js';
import type { BackupSnapshotInput as _swarm_v1_BackupSnapshotInput, BackupSnapshot as _swarm_v1_BackupSnapshot } from './swarm/v1/BackupSnapshot.js';
import type { BackupStackRequestInput as _swarm_v1_BackupStackRequestInput, BackupStackRequest as _swarm_v1_BackupStackRequest } from './swarm/v1/BackupStackRequest.js';
import type { BackupStatusInput as _swarm_v1_BackupStatusInput, BackupStatus as _swarm_v1_BackupStatus } from './swarm/v1/BackupStatus.js';
import type { BackupTargetInput as _swarm_v1_BackupTargetInput, BackupTarget as _swarm_v1_BackupTarget } from './swarm/v1/BackupTarget.js';
import type { BackupTargetResponseInput as _swarm_v1_BackupTargetResponseInput, BackupTargetResponse as _swarm_v1_BackupTargetResponse } from './swarm/v1/BackupTargetResponse.js';
import type { BackupTargetSpecInput as _swarm_v1_BackupTargetSpecInput, BackupTargetSpec as _swarm_v1_BackupTargetSpec } from './swarm/v1/BackupTargetSpec.js';
import type { BackupVolumeRequestInput as _swarm_v1_BackupVolumeRequestInput, BackupVolumeRequest as _swarm_v1_BackupVolumeRequest } from './swarm/v1/BackupVolumeRequest.js';
import type { BindOptionsInput as _swarm_v1_BindOptionsInput, BindOptions as _swarm_v1_BindOptions } from './swarm/v1/BindOptions.js';
import type { BuiltImageRecordInput as _swarm_v1_BuiltImageRecordInput, BuiltImageRecord as _swarm_v1_BuiltImageRecord } from './swarm/v1/BuiltImageRecord.js';
import type { CanaryInput as _swarm_v1_CanaryInput, Canary as _swarm_v1_Canary } from './swarm/v1/Canary.js';
import type { CanaryStatusInput as _swarm_v1_CanaryStatusInput, CanaryStatus as _swarm_v1_CanaryStatus } from './swarm/v1/CanaryStatus.js';
import type { CertificateOrderInput as _swarm_v1_CertificateOrderInput, CertificateOrder as _swarm_v1_CertificateOrder } from './swarm/v1/CertificateOrder.js';
import type { CertificateReportInput as _swarm_v1_CertificateReportInput, CertificateReport as _swarm_v1_CertificateReport } from './swarm/v1/CertificateReport.js';
import type { CheckBackupTargetRequestInput as _swarm_v1_CheckBackupTargetRequestInput, CheckBackupTargetRequest as _swarm_v1_CheckBackupTargetRequest } from './swarm/v1/CheckBackupTargetRequest.js';
import type { ClusterInput as _swarm_v1_ClusterInput, Cluster as _swarm_v1_Cluster } from './swarm/v1/Cluster.js';
import type { ClusterSpecInput as _swarm_v1_ClusterSpecInput, ClusterSpec as _swarm_v1_ClusterSpec } from './swarm/v1/ClusterSpec.js';
import type { CommitFilesetsRequestInput as _swarm_v1_CommitFilesetsRequestInput, CommitFilesetsRequest as _swarm_v1_CommitFilesetsRequest } from './swarm/v1/CommitFilesetsRequest.js';
import type { CommitFilesetsResponseInput as _swarm_v1_CommitFilesetsResponseInput, CommitFilesetsResponse as _swarm_v1_CommitFilesetsResponse } from './swarm/v1/CommitFilesetsResponse.js';
import type { CommitStatusInput as _swarm_v1_CommitStatusInput, CommitStatus as _swarm_v1_CommitStatus } from './swarm/v1/CommitStatus.js';
import type { CommitStatusQueueInput as _swarm_v1_CommitStatusQueueInput, CommitStatusQueue as _swarm_v1_CommitStatusQueue } from './swarm/v1/CommitStatusQueue.js';
import type { ComposeContainerInput as _swarm_v1_ComposeContainerInput, ComposeContainer as _swarm_v1_ComposeContainer } from './swarm/v1/ComposeContainer.js';
import type { ComposeMountInput as _swarm_v1_ComposeMountInput, ComposeMount as _swarm_v1_ComposeMount } from './swarm/v1/ComposeMount.js';
import type { ComposeProjectInput as _swarm_v1_ComposeProjectInput, ComposeProject as _swarm_v1_ComposeProject } from './swarm/v1/ComposeProject.js';
import type { ComposeVolumeInput as _swarm_v1_ComposeVolumeInput, ComposeVolume as _swarm_v1_ComposeVolume } from './swarm/v1/ComposeVolume.js';
import type { ConfigInput as _swarm_v1_ConfigInput, Config as _swarm_v1_Config } from './swarm/v1/Config.js';
import type { ConfigReferenceInput as _swarm_v1_ConfigReferenceInput, ConfigReference as _swarm_v1_ConfigReference } from './swarm/v1/ConfigReference.js';
import type { ConfigSpecInput as _swarm_v1_ConfigSpecInput, ConfigSpec as _swarm_v1_ConfigSpec } from './swarm/v1/ConfigSpec.js';
import type { ConfinementInput as _swarm_v1_ConfinementInput, Confinement as _swarm_v1_Confinement } from './swarm/v1/Confinement.js';
import type { ContainerSpecInput as _swarm_v1_ContainerSpecInput, ContainerSpec as _swarm_v1_ContainerSpec } from './swarm/v1/ContainerSpec.js';
import type { ContainerStatusInput as _swarm_v1_ContainerStatusInput, ContainerStatus as _swarm_v1_ContainerStatus } from './swarm/v1/ContainerStatus.js';
import type { ControlClient as _swarm_v1_ControlClient, ControlDefinition as _swarm_v1_ControlDefinition } from './swarm/v1/Control.js';
import type { ControlStackFollowRequestInput as _swarm_v1_ControlStackFollowRequestInput, ControlStackFollowRequest as _swarm_v1_ControlStackFollowRequest } from './swarm/v1/ControlStackFollowRequest.js';
import type { ConvertedFolderInput as _swarm_v1_ConvertedFolderInput, ConvertedFolder as _swarm_v1_ConvertedFolder } from './swarm/v1/ConvertedFolder.js';
import type { CopySuccessorInput as _swarm_v1_CopySuccessorInput, CopySuccessor as _swarm_v1_CopySuccessor } from './swarm/v1/CopySuccessor.js';
import type { CountDisruptionsRequestInput as _swarm_v1_CountDisruptionsRequestInput, CountDisruptionsRequest as _swarm_v1_CountDisruptionsRequest } from './swarm/v1/CountDisruptionsRequest.js';
import type { CountDisruptionsResponseInput as _swarm_v1_CountDisruptionsResponseInput, CountDisruptionsResponse as _swarm_v1_CountDisruptionsResponse } from './swarm/v1/CountDisruptionsResponse.js';
import type { CreateBackupTargetRequestInput as _swarm_v1_CreateBackupTargetRequestInput, CreateBackupTargetRequest as _swarm_v1_CreateBackupTargetRequest } from './swarm/v1/CreateBackupTargetRequest.js';
import type { CreateConfigRequestInput as _swarm_v1_CreateConfigRequestInput, CreateConfigRequest as _swarm_v1_CreateConfigRequest } from './swarm/v1/CreateConfigRequest.js';
import type { CreateNetworkRequestInput as _swarm_v1_CreateNetworkRequestInput, CreateNetworkRequest as _swarm_v1_CreateNetworkRequest } from './swarm/v1/CreateNetworkRequest.js';
import type { CreateSecretRequestInput as _swarm_v1_CreateSecretRequestInput, CreateSecretRequest as _swarm_v1_CreateSecretRequest } from './swarm/v1/CreateSecretRequest.js';
import type { CreateServiceRequestInput as _swarm_v1_CreateServiceRequestInput, CreateServiceRequest as _swarm_v1_CreateServiceRequest } from './swarm/v1/CreateServiceRequest.js';
import type { DataAtRiskInput as _swarm_v1_DataAtRiskInput, DataAtRisk as _swarm_v1_DataAtRisk } from './swarm/v1/DataAtRisk.js';
import type { DataProblemInput as _swarm_v1_DataProblemInput, DataProblem as _swarm_v1_DataProblem } from './swarm/v1/DataProblem.js';
import type { DataSelectionInput as _swarm_v1_DataSelectionInput, DataSelection as _swarm_v1_DataSelection } from './swarm/v1/DataSelection.js';
import type { DataSwitchInput as _swarm_v1_DataSwitchInput, DataSwitch as _swarm_v1_DataSwitch } from './swarm/v1/DataSwitch.js';
import type { DatabaseMountInput as _swarm_v1_DatabaseMountInput, DatabaseMount as _swarm_v1_DatabaseMount } from './swarm/v1/DatabaseMount.js';
import type { DatasetInput as _swarm_v1_DatasetInput, Dataset as _swarm_v1_Dataset } from './swarm/v1/Dataset.js';
import type { DatasetUseInput as _swarm_v1_DatasetUseInput, DatasetUse as _swarm_v1_DatasetUse } from './swarm/v1/DatasetUse.js';
import type { DatasetWriterInput as _swarm_v1_DatasetWriterInput, DatasetWriter as _swarm_v1_DatasetWriter } from './swarm/v1/DatasetWriter.js';
import type { DeleteStackBackupsRequestInput as _swarm_v1_DeleteStackBackupsRequestInput, DeleteStackBackupsRequest as _swarm_v1_DeleteStackBackupsRequest } from './swarm/v1/DeleteStackBackupsRequest.js';
import type { DeleteStackBackupsResponseInput as _swarm_v1_DeleteStackBackupsResponseInput, DeleteStackBackupsResponse as _swarm_v1_DeleteStackBackupsResponse } from './swarm/v1/DeleteStackBackupsResponse.js';
import type { DeployFindingsInput as _swarm_v1_DeployFindingsInput, DeployFindings as _swarm_v1_DeployFindings } from './swarm/v1/DeployFindings.js';
import type { DeploySourcesInput as _swarm_v1_DeploySourcesInput, DeploySources as _swarm_v1_DeploySources } from './swarm/v1/DeploySources.js';
import type { DeployStackRequestInput as _swarm_v1_DeployStackRequestInput, DeployStackRequest as _swarm_v1_DeployStackRequest } from './swarm/v1/DeployStackRequest.js';
import type { DeployStackResponseInput as _swarm_v1_DeployStackResponseInput, DeployStackResponse as _swarm_v1_DeployStackResponse } from './swarm/v1/DeployStackResponse.js';
import type { DeployedServiceInput as _swarm_v1_DeployedServiceInput, DeployedService as _swarm_v1_DeployedService } from './swarm/v1/DeployedService.js';
import type { DeployedValueInput as _swarm_v1_DeployedValueInput, DeployedValue as _swarm_v1_DeployedValue } from './swarm/v1/DeployedValue.js';
import type { DeviceMappingInput as _swarm_v1_DeviceMappingInput, DeviceMapping as _swarm_v1_DeviceMapping } from './swarm/v1/DeviceMapping.js';
import type { DeviceRequestInput as _swarm_v1_DeviceRequestInput, DeviceRequest as _swarm_v1_DeviceRequest } from './swarm/v1/DeviceRequest.js';
import type { DirectoryLocationInput as _swarm_v1_DirectoryLocationInput, DirectoryLocation as _swarm_v1_DirectoryLocation } from './swarm/v1/DirectoryLocation.js';
import type { DiscreteGenericResourceInput as _swarm_v1_DiscreteGenericResourceInput, DiscreteGenericResource as _swarm_v1_DiscreteGenericResource } from './swarm/v1/DiscreteGenericResource.js';
import type { DiskFillInput as _swarm_v1_DiskFillInput, DiskFill as _swarm_v1_DiskFill } from './swarm/v1/DiskFill.js';
import type { DiskFillerInput as _swarm_v1_DiskFillerInput, DiskFiller as _swarm_v1_DiskFiller } from './swarm/v1/DiskFiller.js';
import type { DispatcherClient as _swarm_v1_DispatcherClient, DispatcherDefinition as _swarm_v1_DispatcherDefinition } from './swarm/v1/Dispatcher.js';
import type { DisruptionInput as _swarm_v1_DisruptionInput, Disruption as _swarm_v1_Disruption } from './swarm/v1/Disruption.js';
import type { DisruptionScopeInput as _swarm_v1_DisruptionScopeInput, DisruptionScope as _swarm_v1_DisruptionScope } from './swarm/v1/DisruptionScope.js';
import type { DnsAccessInput as _swarm_v1_DnsAccessInput, DnsAccess as _swarm_v1_DnsAccess } from './swarm/v1/DnsAccess.js';
import type { DnsAddressInput as _swarm_v1_DnsAddressInput, DnsAddress as _swarm_v1_DnsAddress } from './swarm/v1/DnsAddress.js';
import type { DnsConfigInput as _swarm_v1_DnsConfigInput, DnsConfig as _swarm_v1_DnsConfig } from './swarm/v1/DnsConfig.js';
import type { DnsNameInput as _swarm_v1_DnsNameInput, DnsName as _swarm_v1_DnsName } from './swarm/v1/DnsName.js';
import type { DnsNodeReportInput as _swarm_v1_DnsNodeReportInput, DnsNodeReport as _swarm_v1_DnsNodeReport } from './swarm/v1/DnsNodeReport.js';
import type { DnsProofInput as _swarm_v1_DnsProofInput, DnsProof as _swarm_v1_DnsProof } from './swarm/v1/DnsProof.js';
import type { DnsRecordInput as _swarm_v1_DnsRecordInput, DnsRecord as _swarm_v1_DnsRecord } from './swarm/v1/DnsRecord.js';
import type { DnsTakeoverInput as _swarm_v1_DnsTakeoverInput, DnsTakeover as _swarm_v1_DnsTakeover } from './swarm/v1/DnsTakeover.js';
import type { DnsZoneInput as _swarm_v1_DnsZoneInput, DnsZone as _swarm_v1_DnsZone } from './swarm/v1/DnsZone.js';
import type { DnsZoneSpecInput as _swarm_v1_DnsZoneSpecInput, DnsZoneSpec as _swarm_v1_DnsZoneSpec } from './swarm/v1/DnsZoneSpec.js';
import type { DnsZoneStatusInput as _swarm_v1_DnsZoneStatusInput, DnsZoneStatus as _swarm_v1_DnsZoneStatus } from './swarm/v1/DnsZoneStatus.js';
import type { DowntimeInput as _swarm_v1_DowntimeInput, Downtime as _swarm_v1_Downtime } from './swarm/v1/Downtime.js';
import type { DrainPreviewInput as _swarm_v1_DrainPreviewInput, DrainPreview as _swarm_v1_DrainPreview } from './swarm/v1/DrainPreview.js';
import type { DrainedTaskInput as _swarm_v1_DrainedTaskInput, DrainedTask as _swarm_v1_DrainedTask } from './swarm/v1/DrainedTask.js';
import type { DriverInput as _swarm_v1_DriverInput, Driver as _swarm_v1_Driver } from './swarm/v1/Driver.js';
import type { EmulationInput as _swarm_v1_EmulationInput, Emulation as _swarm_v1_Emulation } from './swarm/v1/Emulation.js';
import type { EncryptionInput as _swarm_v1_EncryptionInput, Encryption as _swarm_v1_Encryption } from './swarm/v1/Encryption.js';
import type { EncryptionConfigInput as _swarm_v1_EncryptionConfigInput, EncryptionConfig as _swarm_v1_EncryptionConfig } from './swarm/v1/EncryptionConfig.js';
import type { EncryptionStatusInput as _swarm_v1_EncryptionStatusInput, EncryptionStatus as _swarm_v1_EncryptionStatus } from './swarm/v1/EncryptionStatus.js';
import type { EndRunRequestInput as _swarm_v1_EndRunRequestInput, EndRunRequest as _swarm_v1_EndRunRequest } from './swarm/v1/EndRunRequest.js';
import type { EndRunResponseInput as _swarm_v1_EndRunResponseInput, EndRunResponse as _swarm_v1_EndRunResponse } from './swarm/v1/EndRunResponse.js';
import type { EndSilenceRequestInput as _swarm_v1_EndSilenceRequestInput, EndSilenceRequest as _swarm_v1_EndSilenceRequest } from './swarm/v1/EndSilenceRequest.js';
import type { EndpointInput as _swarm_v1_EndpointInput, Endpoint as _swarm_v1_Endpoint } from './swarm/v1/Endpoint.js';
import type { EndpointSpecInput as _swarm_v1_EndpointSpecInput, EndpointSpec as _swarm_v1_EndpointSpec } from './swarm/v1/EndpointSpec.js';
import type { EndpointVirtualIpInput as _swarm_v1_EndpointVirtualIpInput, EndpointVirtualIp as _swarm_v1_EndpointVirtualIp } from './swarm/v1/EndpointVirtualIp.js';
import type { EngineDescriptionInput as _swarm_v1_EngineDescriptionInput, EngineDescription as _swarm_v1_EngineDescription } from './swarm/v1/EngineDescription.js';
import type { EnvironmentRecipeInput as _swarm_v1_EnvironmentRecipeInput, EnvironmentRecipe as _swarm_v1_EnvironmentRecipe } from './swarm/v1/EnvironmentRecipe.js';
import type { ExpenseInput as _swarm_v1_ExpenseInput, Expense as _swarm_v1_Expense } from './swarm/v1/Expense.js';
import type { ExplainTaskResponseInput as _swarm_v1_ExplainTaskResponseInput, ExplainTaskResponse as _swarm_v1_ExplainTaskResponse } from './swarm/v1/ExplainTaskResponse.js';
import type { ExternalCaInput as _swarm_v1_ExternalCaInput, ExternalCa as _swarm_v1_ExternalCa } from './swarm/v1/ExternalCa.js';
import type { ExtractBackupRequestInput as _swarm_v1_ExtractBackupRequestInput, ExtractBackupRequest as _swarm_v1_ExtractBackupRequest } from './swarm/v1/ExtractBackupRequest.js';
import type { ExtractBackupResponseInput as _swarm_v1_ExtractBackupResponseInput, ExtractBackupResponse as _swarm_v1_ExtractBackupResponse } from './swarm/v1/ExtractBackupResponse.js';
import type { FarewellInput as _swarm_v1_FarewellInput, Farewell as _swarm_v1_Farewell } from './swarm/v1/Farewell.js';
import type { FetchFailureInput as _swarm_v1_FetchFailureInput, FetchFailure as _swarm_v1_FetchFailure } from './swarm/v1/FetchFailure.js';
import type { FetchTimelineRequestInput as _swarm_v1_FetchTimelineRequestInput, FetchTimelineRequest as _swarm_v1_FetchTimelineRequest } from './swarm/v1/FetchTimelineRequest.js';
import type { FetchTimelineResponseInput as _swarm_v1_FetchTimelineResponseInput, FetchTimelineResponse as _swarm_v1_FetchTimelineResponse } from './swarm/v1/FetchTimelineResponse.js';
import type { FileTargetInput as _swarm_v1_FileTargetInput, FileTarget as _swarm_v1_FileTarget } from './swarm/v1/FileTarget.js';
import type { FilesetChunkInput as _swarm_v1_FilesetChunkInput, FilesetChunk as _swarm_v1_FilesetChunk } from './swarm/v1/FilesetChunk.js';
import type { FilesetRefInput as _swarm_v1_FilesetRefInput, FilesetRef as _swarm_v1_FilesetRef } from './swarm/v1/FilesetRef.js';
import type { FilesetsClient as _swarm_v1_FilesetsClient, FilesetsDefinition as _swarm_v1_FilesetsDefinition } from './swarm/v1/Filesets.js';
import type { FilterValuesInput as _swarm_v1_FilterValuesInput, FilterValues as _swarm_v1_FilterValues } from './swarm/v1/FilterValues.js';
import type { FindComposeProjectsRequestInput as _swarm_v1_FindComposeProjectsRequestInput, FindComposeProjectsRequest as _swarm_v1_FindComposeProjectsRequest } from './swarm/v1/FindComposeProjectsRequest.js';
import type { FindComposeProjectsResponseInput as _swarm_v1_FindComposeProjectsResponseInput, FindComposeProjectsResponse as _swarm_v1_FindComposeProjectsResponse } from './swarm/v1/FindComposeProjectsResponse.js';
import type { FindHostPathsRequestInput as _swarm_v1_FindHostPathsRequestInput, FindHostPathsRequest as _swarm_v1_FindHostPathsRequest } from './swarm/v1/FindHostPathsRequest.js';
import type { FindHostPathsResponseInput as _swarm_v1_FindHostPathsResponseInput, FindHostPathsResponse as _swarm_v1_FindHostPathsResponse } from './swarm/v1/FindHostPathsResponse.js';
import type { FindImageVolumesRequestInput as _swarm_v1_FindImageVolumesRequestInput, FindImageVolumesRequest as _swarm_v1_FindImageVolumesRequest } from './swarm/v1/FindImageVolumesRequest.js';
import type { FindImageVolumesResponseInput as _swarm_v1_FindImageVolumesResponseInput, FindImageVolumesResponse as _swarm_v1_FindImageVolumesResponse } from './swarm/v1/FindImageVolumesResponse.js';
import type { FindListenersRequestInput as _swarm_v1_FindListenersRequestInput, FindListenersRequest as _swarm_v1_FindListenersRequest } from './swarm/v1/FindListenersRequest.js';
import type { FindListenersResponseInput as _swarm_v1_FindListenersResponseInput, FindListenersResponse as _swarm_v1_FindListenersResponse } from './swarm/v1/FindListenersResponse.js';
import type { FindProjectVolumesRequestInput as _swarm_v1_FindProjectVolumesRequestInput, FindProjectVolumesRequest as _swarm_v1_FindProjectVolumesRequest } from './swarm/v1/FindProjectVolumesRequest.js';
import type { FindProjectVolumesResponseInput as _swarm_v1_FindProjectVolumesResponseInput, FindProjectVolumesResponse as _swarm_v1_FindProjectVolumesResponse } from './swarm/v1/FindProjectVolumesResponse.js';
import type { FolderConversionInput as _swarm_v1_FolderConversionInput, FolderConversion as _swarm_v1_FolderConversion } from './swarm/v1/FolderConversion.js';
import type { FolderRecordInput as _swarm_v1_FolderRecordInput, FolderRecord as _swarm_v1_FolderRecord } from './swarm/v1/FolderRecord.js';
import type { FolderVersionInput as _swarm_v1_FolderVersionInput, FolderVersion as _swarm_v1_FolderVersion } from './swarm/v1/FolderVersion.js';
import type { FollowApprovalInput as _swarm_v1_FollowApprovalInput, FollowApproval as _swarm_v1_FollowApproval } from './swarm/v1/FollowApproval.js';
import type { FollowAttemptInput as _swarm_v1_FollowAttemptInput, FollowAttempt as _swarm_v1_FollowAttempt } from './swarm/v1/FollowAttempt.js';
import type { FollowCredentialsInput as _swarm_v1_FollowCredentialsInput, FollowCredentials as _swarm_v1_FollowCredentials } from './swarm/v1/FollowCredentials.js';
import type { FollowPauseInput as _swarm_v1_FollowPauseInput, FollowPause as _swarm_v1_FollowPause } from './swarm/v1/FollowPause.js';
import type { FollowRunRequestInput as _swarm_v1_FollowRunRequestInput, FollowRunRequest as _swarm_v1_FollowRunRequest } from './swarm/v1/FollowRunRequest.js';
import type { FollowSpecInput as _swarm_v1_FollowSpecInput, FollowSpec as _swarm_v1_FollowSpec } from './swarm/v1/FollowSpec.js';
import type { FollowStackRequestInput as _swarm_v1_FollowStackRequestInput, FollowStackRequest as _swarm_v1_FollowStackRequest } from './swarm/v1/FollowStackRequest.js';
import type { FormerRoutesInput as _swarm_v1_FormerRoutesInput, FormerRoutes as _swarm_v1_FormerRoutes } from './swarm/v1/FormerRoutes.js';
import type { FormerServiceInput as _swarm_v1_FormerServiceInput, FormerService as _swarm_v1_FormerService } from './swarm/v1/FormerService.js';
import type { FoundHostPathInput as _swarm_v1_FoundHostPathInput, FoundHostPath as _swarm_v1_FoundHostPath } from './swarm/v1/FoundHostPath.js';
import type { FreezeForecastInput as _swarm_v1_FreezeForecastInput, FreezeForecast as _swarm_v1_FreezeForecast } from './swarm/v1/FreezeForecast.js';
import type { GenericResourceInput as _swarm_v1_GenericResourceInput, GenericResource as _swarm_v1_GenericResource } from './swarm/v1/GenericResource.js';
import type { GetBuildSecretsRequestInput as _swarm_v1_GetBuildSecretsRequestInput, GetBuildSecretsRequest as _swarm_v1_GetBuildSecretsRequest } from './swarm/v1/GetBuildSecretsRequest.js';
import type { GetBuildSecretsResponseInput as _swarm_v1_GetBuildSecretsResponseInput, GetBuildSecretsResponse as _swarm_v1_GetBuildSecretsResponse } from './swarm/v1/GetBuildSecretsResponse.js';
import type { GetClusterRequestInput as _swarm_v1_GetClusterRequestInput, GetClusterRequest as _swarm_v1_GetClusterRequest } from './swarm/v1/GetClusterRequest.js';
import type { GetHealthRequestInput as _swarm_v1_GetHealthRequestInput, GetHealthRequest as _swarm_v1_GetHealthRequest } from './swarm/v1/GetHealthRequest.js';
import type { GetNetworkResponseInput as _swarm_v1_GetNetworkResponseInput, GetNetworkResponse as _swarm_v1_GetNetworkResponse } from './swarm/v1/GetNetworkResponse.js';
import type { GetOutageRequestInput as _swarm_v1_GetOutageRequestInput, GetOutageRequest as _swarm_v1_GetOutageRequest } from './swarm/v1/GetOutageRequest.js';
import type { GetOutageResponseInput as _swarm_v1_GetOutageResponseInput, GetOutageResponse as _swarm_v1_GetOutageResponse } from './swarm/v1/GetOutageResponse.js';
import type { GetRequestInput as _swarm_v1_GetRequestInput, GetRequest as _swarm_v1_GetRequest } from './swarm/v1/GetRequest.js';
import type { GetRevisionNeedsRequestInput as _swarm_v1_GetRevisionNeedsRequestInput, GetRevisionNeedsRequest as _swarm_v1_GetRevisionNeedsRequest } from './swarm/v1/GetRevisionNeedsRequest.js';
import type { GetStackDefinitionRequestInput as _swarm_v1_GetStackDefinitionRequestInput, GetStackDefinitionRequest as _swarm_v1_GetStackDefinitionRequest } from './swarm/v1/GetStackDefinitionRequest.js';
import type { GetStackDefinitionResponseInput as _swarm_v1_GetStackDefinitionResponseInput, GetStackDefinitionResponse as _swarm_v1_GetStackDefinitionResponse } from './swarm/v1/GetStackDefinitionResponse.js';
import type { GetUnlockKeyRequestInput as _swarm_v1_GetUnlockKeyRequestInput, GetUnlockKeyRequest as _swarm_v1_GetUnlockKeyRequest } from './swarm/v1/GetUnlockKeyRequest.js';
import type { GetUnlockKeyResponseInput as _swarm_v1_GetUnlockKeyResponseInput, GetUnlockKeyResponse as _swarm_v1_GetUnlockKeyResponse } from './swarm/v1/GetUnlockKeyResponse.js';
import type { GetUsageRequestInput as _swarm_v1_GetUsageRequestInput, GetUsageRequest as _swarm_v1_GetUsageRequest } from './swarm/v1/GetUsageRequest.js';
import type { GetUsageResponseInput as _swarm_v1_GetUsageResponseInput, GetUsageResponse as _swarm_v1_GetUsageResponse } from './swarm/v1/GetUsageResponse.js';
import type { GitCommitInput as _swarm_v1_GitCommitInput, GitCommit as _swarm_v1_GitCommit } from './swarm/v1/GitCommit.js';
import type { GitRepositoryInput as _swarm_v1_GitRepositoryInput, GitRepository as _swarm_v1_GitRepository } from './swarm/v1/GitRepository.js';
import type { GlobalJobInput as _swarm_v1_GlobalJobInput, GlobalJob as _swarm_v1_GlobalJob } from './swarm/v1/GlobalJob.js';
import type { GlobalServiceInput as _swarm_v1_GlobalServiceInput, GlobalService as _swarm_v1_GlobalService } from './swarm/v1/GlobalService.js';
import type { GrantInput as _swarm_v1_GrantInput, Grant as _swarm_v1_Grant } from './swarm/v1/Grant.js';
import type { GrantsInput as _swarm_v1_GrantsInput, Grants as _swarm_v1_Grants } from './swarm/v1/Grants.js';
import type { HealthInput as _swarm_v1_HealthInput, Health as _swarm_v1_Health } from './swarm/v1/Health.js';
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
import type { IncidentInput as _swarm_v1_IncidentInput, Incident as _swarm_v1_Incident } from './swarm/v1/Incident.js';
import type { IpamConfigInput as _swarm_v1_IpamConfigInput, IpamConfig as _swarm_v1_IpamConfig } from './swarm/v1/IpamConfig.js';
import type { IpamOptionsInput as _swarm_v1_IpamOptionsInput, IpamOptions as _swarm_v1_IpamOptions } from './swarm/v1/IpamOptions.js';
import type { IssueApiCertificateRequestInput as _swarm_v1_IssueApiCertificateRequestInput, IssueApiCertificateRequest as _swarm_v1_IssueApiCertificateRequest } from './swarm/v1/IssueApiCertificateRequest.js';
import type { IssueApiCertificateResponseInput as _swarm_v1_IssueApiCertificateResponseInput, IssueApiCertificateResponse as _swarm_v1_IssueApiCertificateResponse } from './swarm/v1/IssueApiCertificateResponse.js';
import type { IssueRecoveryKeyRequestInput as _swarm_v1_IssueRecoveryKeyRequestInput, IssueRecoveryKeyRequest as _swarm_v1_IssueRecoveryKeyRequest } from './swarm/v1/IssueRecoveryKeyRequest.js';
import type { IssueRecoveryKeyResponseInput as _swarm_v1_IssueRecoveryKeyResponseInput, IssueRecoveryKeyResponse as _swarm_v1_IssueRecoveryKeyResponse } from './swarm/v1/IssueRecoveryKeyResponse.js';
import type { IssuedCertificateInput as _swarm_v1_IssuedCertificateInput, IssuedCertificate as _swarm_v1_IssuedCertificate } from './swarm/v1/IssuedCertificate.js';
import type { IssuerInput as _swarm_v1_IssuerInput, Issuer as _swarm_v1_Issuer } from './swarm/v1/Issuer.js';
import type { JobStatusInput as _swarm_v1_JobStatusInput, JobStatus as _swarm_v1_JobStatus } from './swarm/v1/JobStatus.js';
import type { ListAlertChannelsRequestInput as _swarm_v1_ListAlertChannelsRequestInput, ListAlertChannelsRequest as _swarm_v1_ListAlertChannelsRequest } from './swarm/v1/ListAlertChannelsRequest.js';
import type { ListAlertChannelsResponseInput as _swarm_v1_ListAlertChannelsResponseInput, ListAlertChannelsResponse as _swarm_v1_ListAlertChannelsResponse } from './swarm/v1/ListAlertChannelsResponse.js';
import type { ListAnonymousVolumesRequestInput as _swarm_v1_ListAnonymousVolumesRequestInput, ListAnonymousVolumesRequest as _swarm_v1_ListAnonymousVolumesRequest } from './swarm/v1/ListAnonymousVolumesRequest.js';
import type { ListAnonymousVolumesResponseInput as _swarm_v1_ListAnonymousVolumesResponseInput, ListAnonymousVolumesResponse as _swarm_v1_ListAnonymousVolumesResponse } from './swarm/v1/ListAnonymousVolumesResponse.js';
import type { ListBackupSetsRequestInput as _swarm_v1_ListBackupSetsRequestInput, ListBackupSetsRequest as _swarm_v1_ListBackupSetsRequest } from './swarm/v1/ListBackupSetsRequest.js';
import type { ListBackupSetsResponseInput as _swarm_v1_ListBackupSetsResponseInput, ListBackupSetsResponse as _swarm_v1_ListBackupSetsResponse } from './swarm/v1/ListBackupSetsResponse.js';
import type { ListBackupTargetsRequestInput as _swarm_v1_ListBackupTargetsRequestInput, ListBackupTargetsRequest as _swarm_v1_ListBackupTargetsRequest } from './swarm/v1/ListBackupTargetsRequest.js';
import type { ListBackupTargetsResponseInput as _swarm_v1_ListBackupTargetsResponseInput, ListBackupTargetsResponse as _swarm_v1_ListBackupTargetsResponse } from './swarm/v1/ListBackupTargetsResponse.js';
import type { ListBackupsRequestInput as _swarm_v1_ListBackupsRequestInput, ListBackupsRequest as _swarm_v1_ListBackupsRequest } from './swarm/v1/ListBackupsRequest.js';
import type { ListBackupsResponseInput as _swarm_v1_ListBackupsResponseInput, ListBackupsResponse as _swarm_v1_ListBackupsResponse } from './swarm/v1/ListBackupsResponse.js';
import type { ListConfigsResponseInput as _swarm_v1_ListConfigsResponseInput, ListConfigsResponse as _swarm_v1_ListConfigsResponse } from './swarm/v1/ListConfigsResponse.js';
import type { ListDnsZonesRequestInput as _swarm_v1_ListDnsZonesRequestInput, ListDnsZonesRequest as _swarm_v1_ListDnsZonesRequest } from './swarm/v1/ListDnsZonesRequest.js';
import type { ListDnsZonesResponseInput as _swarm_v1_ListDnsZonesResponseInput, ListDnsZonesResponse as _swarm_v1_ListDnsZonesResponse } from './swarm/v1/ListDnsZonesResponse.js';
import type { ListGrantsRequestInput as _swarm_v1_ListGrantsRequestInput, ListGrantsRequest as _swarm_v1_ListGrantsRequest } from './swarm/v1/ListGrantsRequest.js';
import type { ListNetworksResponseInput as _swarm_v1_ListNetworksResponseInput, ListNetworksResponse as _swarm_v1_ListNetworksResponse } from './swarm/v1/ListNetworksResponse.js';
import type { ListNodesResponseInput as _swarm_v1_ListNodesResponseInput, ListNodesResponse as _swarm_v1_ListNodesResponse } from './swarm/v1/ListNodesResponse.js';
import type { ListRemovedStacksRequestInput as _swarm_v1_ListRemovedStacksRequestInput, ListRemovedStacksRequest as _swarm_v1_ListRemovedStacksRequest } from './swarm/v1/ListRemovedStacksRequest.js';
import type { ListRemovedStacksResponseInput as _swarm_v1_ListRemovedStacksResponseInput, ListRemovedStacksResponse as _swarm_v1_ListRemovedStacksResponse } from './swarm/v1/ListRemovedStacksResponse.js';
import type { ListRequestInput as _swarm_v1_ListRequestInput, ListRequest as _swarm_v1_ListRequest } from './swarm/v1/ListRequest.js';
import type { ListRoutesRequestInput as _swarm_v1_ListRoutesRequestInput, ListRoutesRequest as _swarm_v1_ListRoutesRequest } from './swarm/v1/ListRoutesRequest.js';
import type { ListRoutesResponseInput as _swarm_v1_ListRoutesResponseInput, ListRoutesResponse as _swarm_v1_ListRoutesResponse } from './swarm/v1/ListRoutesResponse.js';
import type { ListSecretsResponseInput as _swarm_v1_ListSecretsResponseInput, ListSecretsResponse as _swarm_v1_ListSecretsResponse } from './swarm/v1/ListSecretsResponse.js';
import type { ListServiceRevisionsResponseInput as _swarm_v1_ListServiceRevisionsResponseInput, ListServiceRevisionsResponse as _swarm_v1_ListServiceRevisionsResponse } from './swarm/v1/ListServiceRevisionsResponse.js';
import type { ListServicesResponseInput as _swarm_v1_ListServicesResponseInput, ListServicesResponse as _swarm_v1_ListServicesResponse } from './swarm/v1/ListServicesResponse.js';
import type { ListSilencesRequestInput as _swarm_v1_ListSilencesRequestInput, ListSilencesRequest as _swarm_v1_ListSilencesRequest } from './swarm/v1/ListSilencesRequest.js';
import type { ListSilencesResponseInput as _swarm_v1_ListSilencesResponseInput, ListSilencesResponse as _swarm_v1_ListSilencesResponse } from './swarm/v1/ListSilencesResponse.js';
import type { ListStackBackupsRequestInput as _swarm_v1_ListStackBackupsRequestInput, ListStackBackupsRequest as _swarm_v1_ListStackBackupsRequest } from './swarm/v1/ListStackBackupsRequest.js';
import type { ListStackBackupsResponseInput as _swarm_v1_ListStackBackupsResponseInput, ListStackBackupsResponse as _swarm_v1_ListStackBackupsResponse } from './swarm/v1/ListStackBackupsResponse.js';
import type { ListStackFollowsRequestInput as _swarm_v1_ListStackFollowsRequestInput, ListStackFollowsRequest as _swarm_v1_ListStackFollowsRequest } from './swarm/v1/ListStackFollowsRequest.js';
import type { ListStackFollowsResponseInput as _swarm_v1_ListStackFollowsResponseInput, ListStackFollowsResponse as _swarm_v1_ListStackFollowsResponse } from './swarm/v1/ListStackFollowsResponse.js';
import type { ListStackRevisionsRequestInput as _swarm_v1_ListStackRevisionsRequestInput, ListStackRevisionsRequest as _swarm_v1_ListStackRevisionsRequest } from './swarm/v1/ListStackRevisionsRequest.js';
import type { ListStackRevisionsResponseInput as _swarm_v1_ListStackRevisionsResponseInput, ListStackRevisionsResponse as _swarm_v1_ListStackRevisionsResponse } from './swarm/v1/ListStackRevisionsResponse.js';
import type { ListStackVariablesRequestInput as _swarm_v1_ListStackVariablesRequestInput, ListStackVariablesRequest as _swarm_v1_ListStackVariablesRequest } from './swarm/v1/ListStackVariablesRequest.js';
import type { ListTasksResponseInput as _swarm_v1_ListTasksResponseInput, ListTasksResponse as _swarm_v1_ListTasksResponse } from './swarm/v1/ListTasksResponse.js';
import type { ListUsageBlocksRequestInput as _swarm_v1_ListUsageBlocksRequestInput, ListUsageBlocksRequest as _swarm_v1_ListUsageBlocksRequest } from './swarm/v1/ListUsageBlocksRequest.js';
import type { ListUsageBlocksResponseInput as _swarm_v1_ListUsageBlocksResponseInput, ListUsageBlocksResponse as _swarm_v1_ListUsageBlocksResponse } from './swarm/v1/ListUsageBlocksResponse.js';
import type { ListVolumesRequestInput as _swarm_v1_ListVolumesRequestInput, ListVolumesRequest as _swarm_v1_ListVolumesRequest } from './swarm/v1/ListVolumesRequest.js';
import type { ListVolumesResponseInput as _swarm_v1_ListVolumesResponseInput, ListVolumesResponse as _swarm_v1_ListVolumesResponse } from './swarm/v1/ListVolumesResponse.js';
import type { ListeningPortsInput as _swarm_v1_ListeningPortsInput, ListeningPorts as _swarm_v1_ListeningPorts } from './swarm/v1/ListeningPorts.js';
import type { LogFilterInput as _swarm_v1_LogFilterInput, LogFilter as _swarm_v1_LogFilter } from './swarm/v1/LogFilter.js';
import type { LogGapInput as _swarm_v1_LogGapInput, LogGap as _swarm_v1_LogGap } from './swarm/v1/LogGap.js';
import type { LogLineInput as _swarm_v1_LogLineInput, LogLine as _swarm_v1_LogLine } from './swarm/v1/LogLine.js';
import type { LogOptionsInput as _swarm_v1_LogOptionsInput, LogOptions as _swarm_v1_LogOptions } from './swarm/v1/LogOptions.js';
import type { LogOriginInput as _swarm_v1_LogOriginInput, LogOrigin as _swarm_v1_LogOrigin } from './swarm/v1/LogOrigin.js';
import type { LogPurgeInput as _swarm_v1_LogPurgeInput, LogPurge as _swarm_v1_LogPurge } from './swarm/v1/LogPurge.js';
import type { LogRetentionInput as _swarm_v1_LogRetentionInput, LogRetention as _swarm_v1_LogRetention } from './swarm/v1/LogRetention.js';
import type { LogRulesInput as _swarm_v1_LogRulesInput, LogRules as _swarm_v1_LogRules } from './swarm/v1/LogRules.js';
import type { LogScopeInput as _swarm_v1_LogScopeInput, LogScope as _swarm_v1_LogScope } from './swarm/v1/LogScope.js';
import type { LostTargetInput as _swarm_v1_LostTargetInput, LostTarget as _swarm_v1_LostTarget } from './swarm/v1/LostTarget.js';
import type { MaintenanceInput as _swarm_v1_MaintenanceInput, Maintenance as _swarm_v1_Maintenance } from './swarm/v1/Maintenance.js';
import type { ManagerListInput as _swarm_v1_ManagerListInput, ManagerList as _swarm_v1_ManagerList } from './swarm/v1/ManagerList.js';
import type { ManagerMessageInput as _swarm_v1_ManagerMessageInput, ManagerMessage as _swarm_v1_ManagerMessage } from './swarm/v1/ManagerMessage.js';
import type { ManagerStatusInput as _swarm_v1_ManagerStatusInput, ManagerStatus as _swarm_v1_ManagerStatus } from './swarm/v1/ManagerStatus.js';
import type { MatchSecretRequestInput as _swarm_v1_MatchSecretRequestInput, MatchSecretRequest as _swarm_v1_MatchSecretRequest } from './swarm/v1/MatchSecretRequest.js';
import type { MatchSecretResponseInput as _swarm_v1_MatchSecretResponseInput, MatchSecretResponse as _swarm_v1_MatchSecretResponse } from './swarm/v1/MatchSecretResponse.js';
import type { MeasureHostFolderRequestInput as _swarm_v1_MeasureHostFolderRequestInput, MeasureHostFolderRequest as _swarm_v1_MeasureHostFolderRequest } from './swarm/v1/MeasureHostFolderRequest.js';
import type { MeasureVolumesResponseInput as _swarm_v1_MeasureVolumesResponseInput, MeasureVolumesResponse as _swarm_v1_MeasureVolumesResponse } from './swarm/v1/MeasureVolumesResponse.js';
import type { MemberWaitInput as _swarm_v1_MemberWaitInput, MemberWait as _swarm_v1_MemberWait } from './swarm/v1/MemberWait.js';
import type { MergeConflictInput as _swarm_v1_MergeConflictInput, MergeConflict as _swarm_v1_MergeConflict } from './swarm/v1/MergeConflict.js';
import type { MissingLogsInput as _swarm_v1_MissingLogsInput, MissingLogs as _swarm_v1_MissingLogs } from './swarm/v1/MissingLogs.js';
import type { MissingVolumeInput as _swarm_v1_MissingVolumeInput, MissingVolume as _swarm_v1_MissingVolume } from './swarm/v1/MissingVolume.js';
import type { MountInput as _swarm_v1_MountInput, Mount as _swarm_v1_Mount } from './swarm/v1/Mount.js';
import type { MountedFileInput as _swarm_v1_MountedFileInput, MountedFile as _swarm_v1_MountedFile } from './swarm/v1/MountedFile.js';
import type { MovePreviewInput as _swarm_v1_MovePreviewInput, MovePreview as _swarm_v1_MovePreview } from './swarm/v1/MovePreview.js';
import type { MoveVolumeRequestInput as _swarm_v1_MoveVolumeRequestInput, MoveVolumeRequest as _swarm_v1_MoveVolumeRequest } from './swarm/v1/MoveVolumeRequest.js';
import type { NamedGenericResourceInput as _swarm_v1_NamedGenericResourceInput, NamedGenericResource as _swarm_v1_NamedGenericResource } from './swarm/v1/NamedGenericResource.js';
import type { NeededPayloadInput as _swarm_v1_NeededPayloadInput, NeededPayload as _swarm_v1_NeededPayload } from './swarm/v1/NeededPayload.js';
import type { NetworkInput as _swarm_v1_NetworkInput, Network as _swarm_v1_Network } from './swarm/v1/Network.js';
import type { NetworkAckInput as _swarm_v1_NetworkAckInput, NetworkAck as _swarm_v1_NetworkAck } from './swarm/v1/NetworkAck.js';
import type { NetworkAttachmentInput as _swarm_v1_NetworkAttachmentInput, NetworkAttachment as _swarm_v1_NetworkAttachment } from './swarm/v1/NetworkAttachment.js';
import type { NetworkAttachmentConfigInput as _swarm_v1_NetworkAttachmentConfigInput, NetworkAttachmentConfig as _swarm_v1_NetworkAttachmentConfig } from './swarm/v1/NetworkAttachmentConfig.js';
import type { NetworkChangesInput as _swarm_v1_NetworkChangesInput, NetworkChanges as _swarm_v1_NetworkChanges } from './swarm/v1/NetworkChanges.js';
import type { NetworkCheckInput as _swarm_v1_NetworkCheckInput, NetworkCheck as _swarm_v1_NetworkCheck } from './swarm/v1/NetworkCheck.js';
import type { NetworkEndpointInput as _swarm_v1_NetworkEndpointInput, NetworkEndpoint as _swarm_v1_NetworkEndpoint } from './swarm/v1/NetworkEndpoint.js';
import type { NetworkFactInput as _swarm_v1_NetworkFactInput, NetworkFact as _swarm_v1_NetworkFact } from './swarm/v1/NetworkFact.js';
import type { NetworkMemberInput as _swarm_v1_NetworkMemberInput, NetworkMember as _swarm_v1_NetworkMember } from './swarm/v1/NetworkMember.js';
import type { NetworkPathInput as _swarm_v1_NetworkPathInput, NetworkPath as _swarm_v1_NetworkPath } from './swarm/v1/NetworkPath.js';
import type { NetworkPeerInput as _swarm_v1_NetworkPeerInput, NetworkPeer as _swarm_v1_NetworkPeer } from './swarm/v1/NetworkPeer.js';
import type { NetworkPositionInput as _swarm_v1_NetworkPositionInput, NetworkPosition as _swarm_v1_NetworkPosition } from './swarm/v1/NetworkPosition.js';
import type { NetworkReportInput as _swarm_v1_NetworkReportInput, NetworkReport as _swarm_v1_NetworkReport } from './swarm/v1/NetworkReport.js';
import type { NetworkServiceInput as _swarm_v1_NetworkServiceInput, NetworkService as _swarm_v1_NetworkService } from './swarm/v1/NetworkService.js';
import type { NetworkSpecInput as _swarm_v1_NetworkSpecInput, NetworkSpec as _swarm_v1_NetworkSpec } from './swarm/v1/NetworkSpec.js';
import type { NetworkStateInput as _swarm_v1_NetworkStateInput, NetworkState as _swarm_v1_NetworkState } from './swarm/v1/NetworkState.js';
import type { NewRootInput as _swarm_v1_NewRootInput, NewRoot as _swarm_v1_NewRoot } from './swarm/v1/NewRoot.js';
import type { NodeInput as _swarm_v1_NodeInput, Node as _swarm_v1_Node } from './swarm/v1/Node.js';
import type { NodeAddressInput as _swarm_v1_NodeAddressInput, NodeAddress as _swarm_v1_NodeAddress } from './swarm/v1/NodeAddress.js';
import type { NodeCertificateInput as _swarm_v1_NodeCertificateInput, NodeCertificate as _swarm_v1_NodeCertificate } from './swarm/v1/NodeCertificate.js';
import type { NodeDescriptionInput as _swarm_v1_NodeDescriptionInput, NodeDescription as _swarm_v1_NodeDescription } from './swarm/v1/NodeDescription.js';
import type { NodeFaultInput as _swarm_v1_NodeFaultInput, NodeFault as _swarm_v1_NodeFault } from './swarm/v1/NodeFault.js';
import type { NodeImageInput as _swarm_v1_NodeImageInput, NodeImage as _swarm_v1_NodeImage } from './swarm/v1/NodeImage.js';
import type { NodeListenerInput as _swarm_v1_NodeListenerInput, NodeListener as _swarm_v1_NodeListener } from './swarm/v1/NodeListener.js';
import type { NodeNetworkInput as _swarm_v1_NodeNetworkInput, NodeNetwork as _swarm_v1_NodeNetwork } from './swarm/v1/NodeNetwork.js';
import type { NodeNetworksInput as _swarm_v1_NodeNetworksInput, NodeNetworks as _swarm_v1_NodeNetworks } from './swarm/v1/NodeNetworks.js';
import type { NodeRestoreOfferInput as _swarm_v1_NodeRestoreOfferInput, NodeRestoreOffer as _swarm_v1_NodeRestoreOffer } from './swarm/v1/NodeRestoreOffer.js';
import type { NodeSpecInput as _swarm_v1_NodeSpecInput, NodeSpec as _swarm_v1_NodeSpec } from './swarm/v1/NodeSpec.js';
import type { NodeStatusInput as _swarm_v1_NodeStatusInput, NodeStatus as _swarm_v1_NodeStatus } from './swarm/v1/NodeStatus.js';
import type { NodeVerdictInput as _swarm_v1_NodeVerdictInput, NodeVerdict as _swarm_v1_NodeVerdict } from './swarm/v1/NodeVerdict.js';
import type { NoteVisitResponseInput as _swarm_v1_NoteVisitResponseInput, NoteVisitResponse as _swarm_v1_NoteVisitResponse } from './swarm/v1/NoteVisitResponse.js';
import type { NoteVolumeCopyResponseInput as _swarm_v1_NoteVolumeCopyResponseInput, NoteVolumeCopyResponse as _swarm_v1_NoteVolumeCopyResponse } from './swarm/v1/NoteVolumeCopyResponse.js';
import type { NoticeInput as _swarm_v1_NoticeInput, Notice as _swarm_v1_Notice } from './swarm/v1/Notice.js';
import type { ObjectNameInput as _swarm_v1_ObjectNameInput, ObjectName as _swarm_v1_ObjectName } from './swarm/v1/ObjectName.js';
import type { OpenRequestsInput as _swarm_v1_OpenRequestsInput, OpenRequests as _swarm_v1_OpenRequests } from './swarm/v1/OpenRequests.js';
import type { OpenedDirectoryInput as _swarm_v1_OpenedDirectoryInput, OpenedDirectory as _swarm_v1_OpenedDirectory } from './swarm/v1/OpenedDirectory.js';
import type { OriginInput as _swarm_v1_OriginInput, Origin as _swarm_v1_Origin } from './swarm/v1/Origin.js';
import type { OutagesClient as _swarm_v1_OutagesClient, OutagesDefinition as _swarm_v1_OutagesDefinition } from './swarm/v1/Outages.js';
import type { OwnListenerInput as _swarm_v1_OwnListenerInput, OwnListener as _swarm_v1_OwnListener } from './swarm/v1/OwnListener.js';
import type { OwnerTaskInput as _swarm_v1_OwnerTaskInput, OwnerTask as _swarm_v1_OwnerTask } from './swarm/v1/OwnerTask.js';
import type { PathStatusInput as _swarm_v1_PathStatusInput, PathStatus as _swarm_v1_PathStatus } from './swarm/v1/PathStatus.js';
import type { PlacementInput as _swarm_v1_PlacementInput, Placement as _swarm_v1_Placement } from './swarm/v1/Placement.js';
import type { PlacementPreferenceInput as _swarm_v1_PlacementPreferenceInput, PlacementPreference as _swarm_v1_PlacementPreference } from './swarm/v1/PlacementPreference.js';
import type { PlanRebootRequestInput as _swarm_v1_PlanRebootRequestInput, PlanRebootRequest as _swarm_v1_PlanRebootRequest } from './swarm/v1/PlanRebootRequest.js';
import type { PlanRebootResponseInput as _swarm_v1_PlanRebootResponseInput, PlanRebootResponse as _swarm_v1_PlanRebootResponse } from './swarm/v1/PlanRebootResponse.js';
import type { PlatformInput as _swarm_v1_PlatformInput, Platform as _swarm_v1_Platform } from './swarm/v1/Platform.js';
import type { PluginDescriptionInput as _swarm_v1_PluginDescriptionInput, PluginDescription as _swarm_v1_PluginDescription } from './swarm/v1/PluginDescription.js';
import type { PortConfigInput as _swarm_v1_PortConfigInput, PortConfig as _swarm_v1_PortConfig } from './swarm/v1/PortConfig.js';
import type { PortListenerInput as _swarm_v1_PortListenerInput, PortListener as _swarm_v1_PortListener } from './swarm/v1/PortListener.js';
import type { PrepareRunRequestInput as _swarm_v1_PrepareRunRequestInput, PrepareRunRequest as _swarm_v1_PrepareRunRequest } from './swarm/v1/PrepareRunRequest.js';
import type { PrepareRunResponseInput as _swarm_v1_PrepareRunResponseInput, PrepareRunResponse as _swarm_v1_PrepareRunResponse } from './swarm/v1/PrepareRunResponse.js';
import type { PreviewDrainRequestInput as _swarm_v1_PreviewDrainRequestInput, PreviewDrainRequest as _swarm_v1_PreviewDrainRequest } from './swarm/v1/PreviewDrainRequest.js';
import type { PreviewFilesetRequestInput as _swarm_v1_PreviewFilesetRequestInput, PreviewFilesetRequest as _swarm_v1_PreviewFilesetRequest } from './swarm/v1/PreviewFilesetRequest.js';
import type { PreviewFilesetResponseInput as _swarm_v1_PreviewFilesetResponseInput, PreviewFilesetResponse as _swarm_v1_PreviewFilesetResponse } from './swarm/v1/PreviewFilesetResponse.js';
import type { PreviewReplacementRequestInput as _swarm_v1_PreviewReplacementRequestInput, PreviewReplacementRequest as _swarm_v1_PreviewReplacementRequest } from './swarm/v1/PreviewReplacementRequest.js';
import type { PreviewRequestInput as _swarm_v1_PreviewRequestInput, PreviewRequest as _swarm_v1_PreviewRequest } from './swarm/v1/PreviewRequest.js';
import type { PreviewResponseInput as _swarm_v1_PreviewResponseInput, PreviewResponse as _swarm_v1_PreviewResponse } from './swarm/v1/PreviewResponse.js';
import type { PreviewedVolumeInput as _swarm_v1_PreviewedVolumeInput, PreviewedVolume as _swarm_v1_PreviewedVolume } from './swarm/v1/PreviewedVolume.js';
import type { PrivilegesInput as _swarm_v1_PrivilegesInput, Privileges as _swarm_v1_Privileges } from './swarm/v1/Privileges.js';
import type { ProblemInput as _swarm_v1_ProblemInput, Problem as _swarm_v1_Problem } from './swarm/v1/Problem.js';
import type { ProjectMountInput as _swarm_v1_ProjectMountInput, ProjectMount as _swarm_v1_ProjectMount } from './swarm/v1/ProjectMount.js';
import type { ProjectVersionsInput as _swarm_v1_ProjectVersionsInput, ProjectVersions as _swarm_v1_ProjectVersions } from './swarm/v1/ProjectVersions.js';
import type { ProjectVolumeInput as _swarm_v1_ProjectVolumeInput, ProjectVolume as _swarm_v1_ProjectVolume } from './swarm/v1/ProjectVolume.js';
import type { PromoteRequestInput as _swarm_v1_PromoteRequestInput, PromoteRequest as _swarm_v1_PromoteRequest } from './swarm/v1/PromoteRequest.js';
import type { PromoteResponseInput as _swarm_v1_PromoteResponseInput, PromoteResponse as _swarm_v1_PromoteResponse } from './swarm/v1/PromoteResponse.js';
import type { PromoteStandbyRequestInput as _swarm_v1_PromoteStandbyRequestInput, PromoteStandbyRequest as _swarm_v1_PromoteStandbyRequest } from './swarm/v1/PromoteStandbyRequest.js';
import type { PromotionInput as _swarm_v1_PromotionInput, Promotion as _swarm_v1_Promotion } from './swarm/v1/Promotion.js';
import type { ProxyObstacleInput as _swarm_v1_ProxyObstacleInput, ProxyObstacle as _swarm_v1_ProxyObstacle } from './swarm/v1/ProxyObstacle.js';
import type { ProxyRecordInput as _swarm_v1_ProxyRecordInput, ProxyRecord as _swarm_v1_ProxyRecord } from './swarm/v1/ProxyRecord.js';
import type { ProxyReportInput as _swarm_v1_ProxyReportInput, ProxyReport as _swarm_v1_ProxyReport } from './swarm/v1/ProxyReport.js';
import type { ProxySettingsInput as _swarm_v1_ProxySettingsInput, ProxySettings as _swarm_v1_ProxySettings } from './swarm/v1/ProxySettings.js';
import type { ProxyStatusInput as _swarm_v1_ProxyStatusInput, ProxyStatus as _swarm_v1_ProxyStatus } from './swarm/v1/ProxyStatus.js';
import type { PublishedPortInput as _swarm_v1_PublishedPortInput, PublishedPort as _swarm_v1_PublishedPort } from './swarm/v1/PublishedPort.js';
import type { PullOptionsInput as _swarm_v1_PullOptionsInput, PullOptions as _swarm_v1_PullOptions } from './swarm/v1/PullOptions.js';
import type { PulledImageInput as _swarm_v1_PulledImageInput, PulledImage as _swarm_v1_PulledImage } from './swarm/v1/PulledImage.js';
import type { PurgeLogsRequestInput as _swarm_v1_PurgeLogsRequestInput, PurgeLogsRequest as _swarm_v1_PurgeLogsRequest } from './swarm/v1/PurgeLogsRequest.js';
import type { PurgeLogsResponseInput as _swarm_v1_PurgeLogsResponseInput, PurgeLogsResponse as _swarm_v1_PurgeLogsResponse } from './swarm/v1/PurgeLogsResponse.js';
import type { PurgeStackRequestInput as _swarm_v1_PurgeStackRequestInput, PurgeStackRequest as _swarm_v1_PurgeStackRequest } from './swarm/v1/PurgeStackRequest.js';
import type { PurgeStackResponseInput as _swarm_v1_PurgeStackResponseInput, PurgeStackResponse as _swarm_v1_PurgeStackResponse } from './swarm/v1/PurgeStackResponse.js';
import type { QuestionInput as _swarm_v1_QuestionInput, Question as _swarm_v1_Question } from './swarm/v1/Question.js';
import type { QuorumInput as _swarm_v1_QuorumInput, Quorum as _swarm_v1_Quorum } from './swarm/v1/Quorum.js';
import type { RaftConfigInput as _swarm_v1_RaftConfigInput, RaftConfig as _swarm_v1_RaftConfig } from './swarm/v1/RaftConfig.js';
import type { RateLimitInput as _swarm_v1_RateLimitInput, RateLimit as _swarm_v1_RateLimit } from './swarm/v1/RateLimit.js';
import type { ReadFilesetRequestInput as _swarm_v1_ReadFilesetRequestInput, ReadFilesetRequest as _swarm_v1_ReadFilesetRequest } from './swarm/v1/ReadFilesetRequest.js';
import type { ReadFollowLogRequestInput as _swarm_v1_ReadFollowLogRequestInput, ReadFollowLogRequest as _swarm_v1_ReadFollowLogRequest } from './swarm/v1/ReadFollowLogRequest.js';
import type { ReadFollowLogResponseInput as _swarm_v1_ReadFollowLogResponseInput, ReadFollowLogResponse as _swarm_v1_ReadFollowLogResponse } from './swarm/v1/ReadFollowLogResponse.js';
import type { ReadyCheckInput as _swarm_v1_ReadyCheckInput, ReadyCheck as _swarm_v1_ReadyCheck } from './swarm/v1/ReadyCheck.js';
import type { RebalanceRequestInput as _swarm_v1_RebalanceRequestInput, RebalanceRequest as _swarm_v1_RebalanceRequest } from './swarm/v1/RebalanceRequest.js';
import type { RebalanceResponseInput as _swarm_v1_RebalanceResponseInput, RebalanceResponse as _swarm_v1_RebalanceResponse } from './swarm/v1/RebalanceResponse.js';
import type { RebootInput as _swarm_v1_RebootInput, Reboot as _swarm_v1_Reboot } from './swarm/v1/Reboot.js';
import type { RecoverObjectsRequestInput as _swarm_v1_RecoverObjectsRequestInput, RecoverObjectsRequest as _swarm_v1_RecoverObjectsRequest } from './swarm/v1/RecoverObjectsRequest.js';
import type { RecoverObjectsResponseInput as _swarm_v1_RecoverObjectsResponseInput, RecoverObjectsResponse as _swarm_v1_RecoverObjectsResponse } from './swarm/v1/RecoverObjectsResponse.js';
import type { RelocationInput as _swarm_v1_RelocationInput, Relocation as _swarm_v1_Relocation } from './swarm/v1/Relocation.js';
import type { RemoveAlertChannelResponseInput as _swarm_v1_RemoveAlertChannelResponseInput, RemoveAlertChannelResponse as _swarm_v1_RemoveAlertChannelResponse } from './swarm/v1/RemoveAlertChannelResponse.js';
import type { RemoveBackupTargetResponseInput as _swarm_v1_RemoveBackupTargetResponseInput, RemoveBackupTargetResponse as _swarm_v1_RemoveBackupTargetResponse } from './swarm/v1/RemoveBackupTargetResponse.js';
import type { RemoveConfigRequestInput as _swarm_v1_RemoveConfigRequestInput, RemoveConfigRequest as _swarm_v1_RemoveConfigRequest } from './swarm/v1/RemoveConfigRequest.js';
import type { RemoveConfigResponseInput as _swarm_v1_RemoveConfigResponseInput, RemoveConfigResponse as _swarm_v1_RemoveConfigResponse } from './swarm/v1/RemoveConfigResponse.js';
import type { RemoveDnsZoneResponseInput as _swarm_v1_RemoveDnsZoneResponseInput, RemoveDnsZoneResponse as _swarm_v1_RemoveDnsZoneResponse } from './swarm/v1/RemoveDnsZoneResponse.js';
import type { RemoveNetworkRequestInput as _swarm_v1_RemoveNetworkRequestInput, RemoveNetworkRequest as _swarm_v1_RemoveNetworkRequest } from './swarm/v1/RemoveNetworkRequest.js';
import type { RemoveNetworkResponseInput as _swarm_v1_RemoveNetworkResponseInput, RemoveNetworkResponse as _swarm_v1_RemoveNetworkResponse } from './swarm/v1/RemoveNetworkResponse.js';
import type { RemoveNodeRequestInput as _swarm_v1_RemoveNodeRequestInput, RemoveNodeRequest as _swarm_v1_RemoveNodeRequest } from './swarm/v1/RemoveNodeRequest.js';
import type { RemoveNodeResponseInput as _swarm_v1_RemoveNodeResponseInput, RemoveNodeResponse as _swarm_v1_RemoveNodeResponse } from './swarm/v1/RemoveNodeResponse.js';
import type { RemoveSecretRequestInput as _swarm_v1_RemoveSecretRequestInput, RemoveSecretRequest as _swarm_v1_RemoveSecretRequest } from './swarm/v1/RemoveSecretRequest.js';
import type { RemoveSecretResponseInput as _swarm_v1_RemoveSecretResponseInput, RemoveSecretResponse as _swarm_v1_RemoveSecretResponse } from './swarm/v1/RemoveSecretResponse.js';
import type { RemoveServiceRequestInput as _swarm_v1_RemoveServiceRequestInput, RemoveServiceRequest as _swarm_v1_RemoveServiceRequest } from './swarm/v1/RemoveServiceRequest.js';
import type { RemoveServiceResponseInput as _swarm_v1_RemoveServiceResponseInput, RemoveServiceResponse as _swarm_v1_RemoveServiceResponse } from './swarm/v1/RemoveServiceResponse.js';
import type { RemoveVolumeCopyRequestInput as _swarm_v1_RemoveVolumeCopyRequestInput, RemoveVolumeCopyRequest as _swarm_v1_RemoveVolumeCopyRequest } from './swarm/v1/RemoveVolumeCopyRequest.js';
import type { RemoveVolumeCopyResponseInput as _swarm_v1_RemoveVolumeCopyResponseInput, RemoveVolumeCopyResponse as _swarm_v1_RemoveVolumeCopyResponse } from './swarm/v1/RemoveVolumeCopyResponse.js';
import type { RemovedObjectInput as _swarm_v1_RemovedObjectInput, RemovedObject as _swarm_v1_RemovedObject } from './swarm/v1/RemovedObject.js';
import type { RemovedStackInput as _swarm_v1_RemovedStackInput, RemovedStack as _swarm_v1_RemovedStack } from './swarm/v1/RemovedStack.js';
import type { RenewSystemImagesRequestInput as _swarm_v1_RenewSystemImagesRequestInput, RenewSystemImagesRequest as _swarm_v1_RenewSystemImagesRequest } from './swarm/v1/RenewSystemImagesRequest.js';
import type { RenewSystemImagesResponseInput as _swarm_v1_RenewSystemImagesResponseInput, RenewSystemImagesResponse as _swarm_v1_RenewSystemImagesResponse } from './swarm/v1/RenewSystemImagesResponse.js';
import type { ReplacedVariableInput as _swarm_v1_ReplacedVariableInput, ReplacedVariable as _swarm_v1_ReplacedVariable } from './swarm/v1/ReplacedVariable.js';
import type { ReplacementPreviewInput as _swarm_v1_ReplacementPreviewInput, ReplacementPreview as _swarm_v1_ReplacementPreview } from './swarm/v1/ReplacementPreview.js';
import type { ReplicateFilesetResponseInput as _swarm_v1_ReplicateFilesetResponseInput, ReplicateFilesetResponse as _swarm_v1_ReplicateFilesetResponse } from './swarm/v1/ReplicateFilesetResponse.js';
import type { ReplicatedJobInput as _swarm_v1_ReplicatedJobInput, ReplicatedJob as _swarm_v1_ReplicatedJob } from './swarm/v1/ReplicatedJob.js';
import type { ReplicatedServiceInput as _swarm_v1_ReplicatedServiceInput, ReplicatedService as _swarm_v1_ReplicatedService } from './swarm/v1/ReplicatedService.js';
import type { RequestSampleInput as _swarm_v1_RequestSampleInput, RequestSample as _swarm_v1_RequestSample } from './swarm/v1/RequestSample.js';
import type { RequestTunnelResponseInput as _swarm_v1_RequestTunnelResponseInput, RequestTunnelResponse as _swarm_v1_RequestTunnelResponse } from './swarm/v1/RequestTunnelResponse.js';
import type { ReservedRouteInput as _swarm_v1_ReservedRouteInput, ReservedRoute as _swarm_v1_ReservedRoute } from './swarm/v1/ReservedRoute.js';
import type { ResolveImageRequestInput as _swarm_v1_ResolveImageRequestInput, ResolveImageRequest as _swarm_v1_ResolveImageRequest } from './swarm/v1/ResolveImageRequest.js';
import type { ResolveImageResponseInput as _swarm_v1_ResolveImageResponseInput, ResolveImageResponse as _swarm_v1_ResolveImageResponse } from './swarm/v1/ResolveImageResponse.js';
import type { ResourceRequirementsInput as _swarm_v1_ResourceRequirementsInput, ResourceRequirements as _swarm_v1_ResourceRequirements } from './swarm/v1/ResourceRequirements.js';
import type { ResourcesInput as _swarm_v1_ResourcesInput, Resources as _swarm_v1_Resources } from './swarm/v1/Resources.js';
import type { RestartPolicyInput as _swarm_v1_RestartPolicyInput, RestartPolicy as _swarm_v1_RestartPolicy } from './swarm/v1/RestartPolicy.js';
import type { RestorableSpanInput as _swarm_v1_RestorableSpanInput, RestorableSpan as _swarm_v1_RestorableSpan } from './swarm/v1/RestorableSpan.js';
import type { RestoreNodesRequestInput as _swarm_v1_RestoreNodesRequestInput, RestoreNodesRequest as _swarm_v1_RestoreNodesRequest } from './swarm/v1/RestoreNodesRequest.js';
import type { RestoreNodesResponseInput as _swarm_v1_RestoreNodesResponseInput, RestoreNodesResponse as _swarm_v1_RestoreNodesResponse } from './swarm/v1/RestoreNodesResponse.js';
import type { RestorePreviewInput as _swarm_v1_RestorePreviewInput, RestorePreview as _swarm_v1_RestorePreview } from './swarm/v1/RestorePreview.js';
import type { RestoreStackRequestInput as _swarm_v1_RestoreStackRequestInput, RestoreStackRequest as _swarm_v1_RestoreStackRequest } from './swarm/v1/RestoreStackRequest.js';
import type { RestoreStackResponseInput as _swarm_v1_RestoreStackResponseInput, RestoreStackResponse as _swarm_v1_RestoreStackResponse } from './swarm/v1/RestoreStackResponse.js';
import type { RestoreVolumeRequestInput as _swarm_v1_RestoreVolumeRequestInput, RestoreVolumeRequest as _swarm_v1_RestoreVolumeRequest } from './swarm/v1/RestoreVolumeRequest.js';
import type { RevisionNeedsInput as _swarm_v1_RevisionNeedsInput, RevisionNeeds as _swarm_v1_RevisionNeeds } from './swarm/v1/RevisionNeeds.js';
import type { RevisionNumbersInput as _swarm_v1_RevisionNumbersInput, RevisionNumbers as _swarm_v1_RevisionNumbers } from './swarm/v1/RevisionNumbers.js';
import type { RevokeGrantsRequestInput as _swarm_v1_RevokeGrantsRequestInput, RevokeGrantsRequest as _swarm_v1_RevokeGrantsRequest } from './swarm/v1/RevokeGrantsRequest.js';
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
import type { SearchLogsRequestInput as _swarm_v1_SearchLogsRequestInput, SearchLogsRequest as _swarm_v1_SearchLogsRequest } from './swarm/v1/SearchLogsRequest.js';
import type { SearchLogsResponseInput as _swarm_v1_SearchLogsResponseInput, SearchLogsResponse as _swarm_v1_SearchLogsResponse } from './swarm/v1/SearchLogsResponse.js';
import type { SeccompInput as _swarm_v1_SeccompInput, Seccomp as _swarm_v1_Seccomp } from './swarm/v1/Seccomp.js';
import type { SecondaryBackupsInput as _swarm_v1_SecondaryBackupsInput, SecondaryBackups as _swarm_v1_SecondaryBackups } from './swarm/v1/SecondaryBackups.js';
import type { SecondarySetsInput as _swarm_v1_SecondarySetsInput, SecondarySets as _swarm_v1_SecondarySets } from './swarm/v1/SecondarySets.js';
import type { SecretInput as _swarm_v1_SecretInput, Secret as _swarm_v1_Secret } from './swarm/v1/Secret.js';
import type { SecretReferenceInput as _swarm_v1_SecretReferenceInput, SecretReference as _swarm_v1_SecretReference } from './swarm/v1/SecretReference.js';
import type { SecretSpecInput as _swarm_v1_SecretSpecInput, SecretSpec as _swarm_v1_SecretSpec } from './swarm/v1/SecretSpec.js';
import type { ServedCertificateInput as _swarm_v1_ServedCertificateInput, ServedCertificate as _swarm_v1_ServedCertificate } from './swarm/v1/ServedCertificate.js';
import type { ServiceInput as _swarm_v1_ServiceInput, Service as _swarm_v1_Service } from './swarm/v1/Service.js';
import type { ServiceDependencyInput as _swarm_v1_ServiceDependencyInput, ServiceDependency as _swarm_v1_ServiceDependency } from './swarm/v1/ServiceDependency.js';
import type { ServiceDowntimeInput as _swarm_v1_ServiceDowntimeInput, ServiceDowntime as _swarm_v1_ServiceDowntime } from './swarm/v1/ServiceDowntime.js';
import type { ServiceLogsRequestInput as _swarm_v1_ServiceLogsRequestInput, ServiceLogsRequest as _swarm_v1_ServiceLogsRequest } from './swarm/v1/ServiceLogsRequest.js';
import type { ServiceLogsResponseInput as _swarm_v1_ServiceLogsResponseInput, ServiceLogsResponse as _swarm_v1_ServiceLogsResponse } from './swarm/v1/ServiceLogsResponse.js';
import type { ServiceModeInput as _swarm_v1_ServiceModeInput, ServiceMode as _swarm_v1_ServiceMode } from './swarm/v1/ServiceMode.js';
import type { ServicePreviewInput as _swarm_v1_ServicePreviewInput, ServicePreview as _swarm_v1_ServicePreview } from './swarm/v1/ServicePreview.js';
import type { ServiceRevisionInput as _swarm_v1_ServiceRevisionInput, ServiceRevision as _swarm_v1_ServiceRevision } from './swarm/v1/ServiceRevision.js';
import type { ServiceSpecInput as _swarm_v1_ServiceSpecInput, ServiceSpec as _swarm_v1_ServiceSpec } from './swarm/v1/ServiceSpec.js';
import type { ServiceStatusInput as _swarm_v1_ServiceStatusInput, ServiceStatus as _swarm_v1_ServiceStatus } from './swarm/v1/ServiceStatus.js';
import type { SetImageInput as _swarm_v1_SetImageInput, SetImage as _swarm_v1_SetImage } from './swarm/v1/SetImage.js';
import type { SetMaintenanceRequestInput as _swarm_v1_SetMaintenanceRequestInput, SetMaintenanceRequest as _swarm_v1_SetMaintenanceRequest } from './swarm/v1/SetMaintenanceRequest.js';
import type { SetMaintenanceResponseInput as _swarm_v1_SetMaintenanceResponseInput, SetMaintenanceResponse as _swarm_v1_SetMaintenanceResponse } from './swarm/v1/SetMaintenanceResponse.js';
import type { SetManifestInput as _swarm_v1_SetManifestInput, SetManifest as _swarm_v1_SetManifest } from './swarm/v1/SetManifest.js';
import type { SetPinInput as _swarm_v1_SetPinInput, SetPin as _swarm_v1_SetPin } from './swarm/v1/SetPin.js';
import type { SetSilenceRequestInput as _swarm_v1_SetSilenceRequestInput, SetSilenceRequest as _swarm_v1_SetSilenceRequest } from './swarm/v1/SetSilenceRequest.js';
import type { SetStackVariablesRequestInput as _swarm_v1_SetStackVariablesRequestInput, SetStackVariablesRequest as _swarm_v1_SetStackVariablesRequest } from './swarm/v1/SetStackVariablesRequest.js';
import type { SetStoppedRequestInput as _swarm_v1_SetStoppedRequestInput, SetStoppedRequest as _swarm_v1_SetStoppedRequest } from './swarm/v1/SetStoppedRequest.js';
import type { SetStoppedResponseInput as _swarm_v1_SetStoppedResponseInput, SetStoppedResponse as _swarm_v1_SetStoppedResponse } from './swarm/v1/SetStoppedResponse.js';
import type { SetVolumeInput as _swarm_v1_SetVolumeInput, SetVolume as _swarm_v1_SetVolume } from './swarm/v1/SetVolume.js';
import type { SetbackInput as _swarm_v1_SetbackInput, Setback as _swarm_v1_Setback } from './swarm/v1/Setback.js';
import type { ShareWithStackRequestInput as _swarm_v1_ShareWithStackRequestInput, ShareWithStackRequest as _swarm_v1_ShareWithStackRequest } from './swarm/v1/ShareWithStackRequest.js';
import type { ShareWithStackResponseInput as _swarm_v1_ShareWithStackResponseInput, ShareWithStackResponse as _swarm_v1_ShareWithStackResponse } from './swarm/v1/ShareWithStackResponse.js';
import type { SilenceInput as _swarm_v1_SilenceInput, Silence as _swarm_v1_Silence } from './swarm/v1/Silence.js';
import type { SiteCertificateInput as _swarm_v1_SiteCertificateInput, SiteCertificate as _swarm_v1_SiteCertificate } from './swarm/v1/SiteCertificate.js';
import type { SiteUserInput as _swarm_v1_SiteUserInput, SiteUser as _swarm_v1_SiteUser } from './swarm/v1/SiteUser.js';
import type { SpreadOverInput as _swarm_v1_SpreadOverInput, SpreadOver as _swarm_v1_SpreadOver } from './swarm/v1/SpreadOver.js';
import type { StackBackupInput as _swarm_v1_StackBackupInput, StackBackup as _swarm_v1_StackBackup } from './swarm/v1/StackBackup.js';
import type { StackBackupPolicyInput as _swarm_v1_StackBackupPolicyInput, StackBackupPolicy as _swarm_v1_StackBackupPolicy } from './swarm/v1/StackBackupPolicy.js';
import type { StackDefinitionInput as _swarm_v1_StackDefinitionInput, StackDefinition as _swarm_v1_StackDefinition } from './swarm/v1/StackDefinition.js';
import type { StackEditInput as _swarm_v1_StackEditInput, StackEdit as _swarm_v1_StackEdit } from './swarm/v1/StackEdit.js';
import type { StackFilesInput as _swarm_v1_StackFilesInput, StackFiles as _swarm_v1_StackFiles } from './swarm/v1/StackFiles.js';
import type { StackFollowInput as _swarm_v1_StackFollowInput, StackFollow as _swarm_v1_StackFollow } from './swarm/v1/StackFollow.js';
import type { StackOperationInput as _swarm_v1_StackOperationInput, StackOperation as _swarm_v1_StackOperation } from './swarm/v1/StackOperation.js';
import type { StackRemovalInput as _swarm_v1_StackRemovalInput, StackRemoval as _swarm_v1_StackRemoval } from './swarm/v1/StackRemoval.js';
import type { StackRevisionInput as _swarm_v1_StackRevisionInput, StackRevision as _swarm_v1_StackRevision } from './swarm/v1/StackRevision.js';
import type { StackSelectorInput as _swarm_v1_StackSelectorInput, StackSelector as _swarm_v1_StackSelector } from './swarm/v1/StackSelector.js';
import type { StackSharesInput as _swarm_v1_StackSharesInput, StackShares as _swarm_v1_StackShares } from './swarm/v1/StackShares.js';
import type { StandbyCloneInput as _swarm_v1_StandbyCloneInput, StandbyClone as _swarm_v1_StandbyClone } from './swarm/v1/StandbyClone.js';
import type { StandbyStatusInput as _swarm_v1_StandbyStatusInput, StandbyStatus as _swarm_v1_StandbyStatus } from './swarm/v1/StandbyStatus.js';
import type { StatusAckInput as _swarm_v1_StatusAckInput, StatusAck as _swarm_v1_StatusAck } from './swarm/v1/StatusAck.js';
import type { StatusReportInput as _swarm_v1_StatusReportInput, StatusReport as _swarm_v1_StatusReport } from './swarm/v1/StatusReport.js';
import type { StoppingTargetInput as _swarm_v1_StoppingTargetInput, StoppingTarget as _swarm_v1_StoppingTarget } from './swarm/v1/StoppingTarget.js';
import type { StoredUsageBlockInput as _swarm_v1_StoredUsageBlockInput, StoredUsageBlock as _swarm_v1_StoredUsageBlock } from './swarm/v1/StoredUsageBlock.js';
import type { StoredVariableInput as _swarm_v1_StoredVariableInput, StoredVariable as _swarm_v1_StoredVariable } from './swarm/v1/StoredVariable.js';
import type { StringListInput as _swarm_v1_StringListInput, StringList as _swarm_v1_StringList } from './swarm/v1/StringList.js';
import type { SuspectBackupInput as _swarm_v1_SuspectBackupInput, SuspectBackup as _swarm_v1_SuspectBackup } from './swarm/v1/SuspectBackup.js';
import type { SyncedInput as _swarm_v1_SyncedInput, Synced as _swarm_v1_Synced } from './swarm/v1/Synced.js';
import type { SystemImageInput as _swarm_v1_SystemImageInput, SystemImage as _swarm_v1_SystemImage } from './swarm/v1/SystemImage.js';
import type { TakeDnsNameRequestInput as _swarm_v1_TakeDnsNameRequestInput, TakeDnsNameRequest as _swarm_v1_TakeDnsNameRequest } from './swarm/v1/TakeDnsNameRequest.js';
import type { TakeDnsNameResponseInput as _swarm_v1_TakeDnsNameResponseInput, TakeDnsNameResponse as _swarm_v1_TakeDnsNameResponse } from './swarm/v1/TakeDnsNameResponse.js';
import type { TaskInput as _swarm_v1_TaskInput, Task as _swarm_v1_Task } from './swarm/v1/Task.js';
import type { TaskDrainingInput as _swarm_v1_TaskDrainingInput, TaskDraining as _swarm_v1_TaskDraining } from './swarm/v1/TaskDraining.js';
import type { TaskMoveInput as _swarm_v1_TaskMoveInput, TaskMove as _swarm_v1_TaskMove } from './swarm/v1/TaskMove.js';
import type { TaskSampleInput as _swarm_v1_TaskSampleInput, TaskSample as _swarm_v1_TaskSample } from './swarm/v1/TaskSample.js';
import type { TaskSpecInput as _swarm_v1_TaskSpecInput, TaskSpec as _swarm_v1_TaskSpec } from './swarm/v1/TaskSpec.js';
import type { TaskStatusInput as _swarm_v1_TaskStatusInput, TaskStatus as _swarm_v1_TaskStatus } from './swarm/v1/TaskStatus.js';
import type { TaskStatusUpdateInput as _swarm_v1_TaskStatusUpdateInput, TaskStatusUpdate as _swarm_v1_TaskStatusUpdate } from './swarm/v1/TaskStatusUpdate.js';
import type { TestAlertChannelResponseInput as _swarm_v1_TestAlertChannelResponseInput, TestAlertChannelResponse as _swarm_v1_TestAlertChannelResponse } from './swarm/v1/TestAlertChannelResponse.js';
import type { TestPathsRequestInput as _swarm_v1_TestPathsRequestInput, TestPathsRequest as _swarm_v1_TestPathsRequest } from './swarm/v1/TestPathsRequest.js';
import type { TestPathsResponseInput as _swarm_v1_TestPathsResponseInput, TestPathsResponse as _swarm_v1_TestPathsResponse } from './swarm/v1/TestPathsResponse.js';
import type { TestTunnelsRequestInput as _swarm_v1_TestTunnelsRequestInput, TestTunnelsRequest as _swarm_v1_TestTunnelsRequest } from './swarm/v1/TestTunnelsRequest.js';
import type { TestTunnelsResponseInput as _swarm_v1_TestTunnelsResponseInput, TestTunnelsResponse as _swarm_v1_TestTunnelsResponse } from './swarm/v1/TestTunnelsResponse.js';
import type { TimelineCopiesClient as _swarm_v1_TimelineCopiesClient, TimelineCopiesDefinition as _swarm_v1_TimelineCopiesDefinition } from './swarm/v1/TimelineCopies.js';
import type { TimelineEntryInput as _swarm_v1_TimelineEntryInput, TimelineEntry as _swarm_v1_TimelineEntry } from './swarm/v1/TimelineEntry.js';
import type { TimelinePageInput as _swarm_v1_TimelinePageInput, TimelinePage as _swarm_v1_TimelinePage } from './swarm/v1/TimelinePage.js';
import type { TimelinePageHeadInput as _swarm_v1_TimelinePageHeadInput, TimelinePageHead as _swarm_v1_TimelinePageHead } from './swarm/v1/TimelinePageHead.js';
import type { TimelineRequestInput as _swarm_v1_TimelineRequestInput, TimelineRequest as _swarm_v1_TimelineRequest } from './swarm/v1/TimelineRequest.js';
import type { TimelineResponseInput as _swarm_v1_TimelineResponseInput, TimelineResponse as _swarm_v1_TimelineResponse } from './swarm/v1/TimelineResponse.js';
import type { TimelineSpanInput as _swarm_v1_TimelineSpanInput, TimelineSpan as _swarm_v1_TimelineSpan } from './swarm/v1/TimelineSpan.js';
import type { TimelineSpansInput as _swarm_v1_TimelineSpansInput, TimelineSpans as _swarm_v1_TimelineSpans } from './swarm/v1/TimelineSpans.js';
import type { TlsInfoInput as _swarm_v1_TlsInfoInput, TlsInfo as _swarm_v1_TlsInfo } from './swarm/v1/TlsInfo.js';
import type { TmpfsOptionsInput as _swarm_v1_TmpfsOptionsInput, TmpfsOptions as _swarm_v1_TmpfsOptions } from './swarm/v1/TmpfsOptions.js';
import type { TrafficInput as _swarm_v1_TrafficInput, Traffic as _swarm_v1_Traffic } from './swarm/v1/Traffic.js';
import type { TrialInput as _swarm_v1_TrialInput, Trial as _swarm_v1_Trial } from './swarm/v1/Trial.js';
import type { TroubleInput as _swarm_v1_TroubleInput, Trouble as _swarm_v1_Trouble } from './swarm/v1/Trouble.js';
import type { TunnelDetourInput as _swarm_v1_TunnelDetourInput, TunnelDetour as _swarm_v1_TunnelDetour } from './swarm/v1/TunnelDetour.js';
import type { TunnelRequestInput as _swarm_v1_TunnelRequestInput, TunnelRequest as _swarm_v1_TunnelRequest } from './swarm/v1/TunnelRequest.js';
import type { TunnelsClient as _swarm_v1_TunnelsClient, TunnelsDefinition as _swarm_v1_TunnelsDefinition } from './swarm/v1/Tunnels.js';
import type { UlimitInput as _swarm_v1_UlimitInput, Ulimit as _swarm_v1_Ulimit } from './swarm/v1/Ulimit.js';
import type { UnfollowStackRequestInput as _swarm_v1_UnfollowStackRequestInput, UnfollowStackRequest as _swarm_v1_UnfollowStackRequest } from './swarm/v1/UnfollowStackRequest.js';
import type { UnfollowStackResponseInput as _swarm_v1_UnfollowStackResponseInput, UnfollowStackResponse as _swarm_v1_UnfollowStackResponse } from './swarm/v1/UnfollowStackResponse.js';
import type { UnstoredValuesInput as _swarm_v1_UnstoredValuesInput, UnstoredValues as _swarm_v1_UnstoredValues } from './swarm/v1/UnstoredValues.js';
import type { UpdateBackupTargetRequestInput as _swarm_v1_UpdateBackupTargetRequestInput, UpdateBackupTargetRequest as _swarm_v1_UpdateBackupTargetRequest } from './swarm/v1/UpdateBackupTargetRequest.js';
import type { UpdateClusterRequestInput as _swarm_v1_UpdateClusterRequestInput, UpdateClusterRequest as _swarm_v1_UpdateClusterRequest } from './swarm/v1/UpdateClusterRequest.js';
import type { UpdateConfigInput as _swarm_v1_UpdateConfigInput, UpdateConfig as _swarm_v1_UpdateConfig } from './swarm/v1/UpdateConfig.js';
import type { UpdateConfigRequestInput as _swarm_v1_UpdateConfigRequestInput, UpdateConfigRequest as _swarm_v1_UpdateConfigRequest } from './swarm/v1/UpdateConfigRequest.js';
import type { UpdateDnsZoneRequestInput as _swarm_v1_UpdateDnsZoneRequestInput, UpdateDnsZoneRequest as _swarm_v1_UpdateDnsZoneRequest } from './swarm/v1/UpdateDnsZoneRequest.js';
import type { UpdateNodeRequestInput as _swarm_v1_UpdateNodeRequestInput, UpdateNodeRequest as _swarm_v1_UpdateNodeRequest } from './swarm/v1/UpdateNodeRequest.js';
import type { UpdateSecretRequestInput as _swarm_v1_UpdateSecretRequestInput, UpdateSecretRequest as _swarm_v1_UpdateSecretRequest } from './swarm/v1/UpdateSecretRequest.js';
import type { UpdateServiceRequestInput as _swarm_v1_UpdateServiceRequestInput, UpdateServiceRequest as _swarm_v1_UpdateServiceRequest } from './swarm/v1/UpdateServiceRequest.js';
import type { UpdateStatusInput as _swarm_v1_UpdateStatusInput, UpdateStatus as _swarm_v1_UpdateStatus } from './swarm/v1/UpdateStatus.js';
import type { UpgradePauseInput as _swarm_v1_UpgradePauseInput, UpgradePause as _swarm_v1_UpgradePause } from './swarm/v1/UpgradePause.js';
import type { UploadFilesetRequestInput as _swarm_v1_UploadFilesetRequestInput, UploadFilesetRequest as _swarm_v1_UploadFilesetRequest } from './swarm/v1/UploadFilesetRequest.js';
import type { UploadFilesetResponseInput as _swarm_v1_UploadFilesetResponseInput, UploadFilesetResponse as _swarm_v1_UploadFilesetResponse } from './swarm/v1/UploadFilesetResponse.js';
import type { UsageBlockInput as _swarm_v1_UsageBlockInput, UsageBlock as _swarm_v1_UsageBlock } from './swarm/v1/UsageBlock.js';
import type { UsageCopiesClient as _swarm_v1_UsageCopiesClient, UsageCopiesDefinition as _swarm_v1_UsageCopiesDefinition } from './swarm/v1/UsageCopies.js';
import type { UsageLineInput as _swarm_v1_UsageLineInput, UsageLine as _swarm_v1_UsageLine } from './swarm/v1/UsageLine.js';
import type { UsagePlaceInput as _swarm_v1_UsagePlaceInput, UsagePlace as _swarm_v1_UsagePlace } from './swarm/v1/UsagePlace.js';
import type { UsageSeriesInput as _swarm_v1_UsageSeriesInput, UsageSeries as _swarm_v1_UsageSeries } from './swarm/v1/UsageSeries.js';
import type { UseInput as _swarm_v1_UseInput, Use as _swarm_v1_Use } from './swarm/v1/Use.js';
import type { UseVolumeRequestInput as _swarm_v1_UseVolumeRequestInput, UseVolumeRequest as _swarm_v1_UseVolumeRequest } from './swarm/v1/UseVolumeRequest.js';
import type { UserListInput as _swarm_v1_UserListInput, UserList as _swarm_v1_UserList } from './swarm/v1/UserList.js';
import type { UsersSecretInput as _swarm_v1_UsersSecretInput, UsersSecret as _swarm_v1_UsersSecret } from './swarm/v1/UsersSecret.js';
import type { VariableFindingInput as _swarm_v1_VariableFindingInput, VariableFinding as _swarm_v1_VariableFinding } from './swarm/v1/VariableFinding.js';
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
import type { WaitingCommitInput as _swarm_v1_WaitingCommitInput, WaitingCommit as _swarm_v1_WaitingCommit } from './swarm/v1/WaitingCommit.js';
import type { WatchEventInput as _swarm_v1_WatchEventInput, WatchEvent as _swarm_v1_WatchEvent } from './swarm/v1/WatchEvent.js';
import type { WatchRequestInput as _swarm_v1_WatchRequestInput, WatchRequest as _swarm_v1_WatchRequest } from './swarm/v1/WatchRequest.js';
import type { WayBackInput as _swarm_v1_WayBackInput, WayBack as _swarm_v1_WayBack } from './swarm/v1/WayBack.js';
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
      AddAlertChannelRequest: MessageTypeDefinition<_swarm_v1_AddAlertChannelRequestInput, _swarm_v1_AddAlertChannelRequest>
      AddAlertChannelResponse: MessageTypeDefinition<_swarm_v1_AddAlertChannelResponseInput, _swarm_v1_AddAlertChannelResponse>
      AddCertificateRequest: MessageTypeDefinition<_swarm_v1_AddCertificateRequestInput, _swarm_v1_AddCertificateRequest>
      AddCertificateResponse: MessageTypeDefinition<_swarm_v1_AddCertificateResponseInput, _swarm_v1_AddCertificateResponse>
      AddDnsZoneRequest: MessageTypeDefinition<_swarm_v1_AddDnsZoneRequestInput, _swarm_v1_AddDnsZoneRequest>
      AddGrantRequest: MessageTypeDefinition<_swarm_v1_AddGrantRequestInput, _swarm_v1_AddGrantRequest>
      AddGrantResponse: MessageTypeDefinition<_swarm_v1_AddGrantResponseInput, _swarm_v1_AddGrantResponse>
      AddMinuteResponse: MessageTypeDefinition<_swarm_v1_AddMinuteResponseInput, _swarm_v1_AddMinuteResponse>
      AddressPools: MessageTypeDefinition<_swarm_v1_AddressPoolsInput, _swarm_v1_AddressPools>
      AffectedSite: MessageTypeDefinition<_swarm_v1_AffectedSiteInput, _swarm_v1_AffectedSite>
      AgentHello: MessageTypeDefinition<_swarm_v1_AgentHelloInput, _swarm_v1_AgentHello>
      AgentMessage: MessageTypeDefinition<_swarm_v1_AgentMessageInput, _swarm_v1_AgentMessage>
      AlertChannel: MessageTypeDefinition<_swarm_v1_AlertChannelInput, _swarm_v1_AlertChannel>
      AlertChannelSpec: MessageTypeDefinition<_swarm_v1_AlertChannelSpecInput, _swarm_v1_AlertChannelSpec>
      AlertChannelStatus: MessageTypeDefinition<_swarm_v1_AlertChannelStatusInput, _swarm_v1_AlertChannelStatus>
      AnonymousMount: MessageTypeDefinition<_swarm_v1_AnonymousMountInput, _swarm_v1_AnonymousMount>
      AnonymousOwner: MessageTypeDefinition<_swarm_v1_AnonymousOwnerInput, _swarm_v1_AnonymousOwner>
      AnonymousVolume: MessageTypeDefinition<_swarm_v1_AnonymousVolumeInput, _swarm_v1_AnonymousVolume>
      Answers: MessageTypeDefinition<_swarm_v1_AnswersInput, _swarm_v1_Answers>
      ApiCa: MessageTypeDefinition<_swarm_v1_ApiCaInput, _swarm_v1_ApiCa>
      AppArmor: MessageTypeDefinition<_swarm_v1_AppArmorInput, _swarm_v1_AppArmor>
      AppUpgrade: MessageTypeDefinition<_swarm_v1_AppUpgradeInput, _swarm_v1_AppUpgrade>
      AppUpgradeGate: MessageTypeDefinition<_swarm_v1_AppUpgradeGateInput, _swarm_v1_AppUpgradeGate>
      AppUpgradePreview: MessageTypeDefinition<_swarm_v1_AppUpgradePreviewInput, _swarm_v1_AppUpgradePreview>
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
      BackupPreview: MessageTypeDefinition<_swarm_v1_BackupPreviewInput, _swarm_v1_BackupPreview>
      BackupRepository: MessageTypeDefinition<_swarm_v1_BackupRepositoryInput, _swarm_v1_BackupRepository>
      BackupRetention: MessageTypeDefinition<_swarm_v1_BackupRetentionInput, _swarm_v1_BackupRetention>
      BackupSet: MessageTypeDefinition<_swarm_v1_BackupSetInput, _swarm_v1_BackupSet>
      BackupSkip: MessageTypeDefinition<_swarm_v1_BackupSkipInput, _swarm_v1_BackupSkip>
      BackupSnapshot: MessageTypeDefinition<_swarm_v1_BackupSnapshotInput, _swarm_v1_BackupSnapshot>
      BackupStackRequest: MessageTypeDefinition<_swarm_v1_BackupStackRequestInput, _swarm_v1_BackupStackRequest>
      BackupStatus: MessageTypeDefinition<_swarm_v1_BackupStatusInput, _swarm_v1_BackupStatus>
      BackupTarget: MessageTypeDefinition<_swarm_v1_BackupTargetInput, _swarm_v1_BackupTarget>
      BackupTargetResponse: MessageTypeDefinition<_swarm_v1_BackupTargetResponseInput, _swarm_v1_BackupTargetResponse>
      BackupTargetSpec: MessageTypeDefinition<_swarm_v1_BackupTargetSpecInput, _swarm_v1_BackupTargetSpec>
      BackupVolumeRequest: MessageTypeDefinition<_swarm_v1_BackupVolumeRequestInput, _swarm_v1_BackupVolumeRequest>
      BindOptions: MessageTypeDefinition<_swarm_v1_BindOptionsInput, _swarm_v1_BindOptions>
      BuiltImageRecord: MessageTypeDefinition<_swarm_v1_BuiltImageRecordInput, _swarm_v1_BuiltImageRecord>
      Canary: MessageTypeDefinition<_swarm_v1_CanaryInput, _swarm_v1_Canary>
      CanaryStatus: MessageTypeDefinition<_swarm_v1_CanaryStatusInput, _swarm_v1_CanaryStatus>
      CertificateOrder: MessageTypeDefinition<_swarm_v1_CertificateOrderInput, _swarm_v1_CertificateOrder>
      CertificateReport: MessageTypeDefinition<_swarm_v1_CertificateReportInput, _swarm_v1_CertificateReport>
      CheckBackupTargetRequest: MessageTypeDefinition<_swarm_v1_CheckBackupTargetRequestInput, _swarm_v1_CheckBackupTargetRequest>
      Cluster: MessageTypeDefinition<_swarm_v1_ClusterInput, _swarm_v1_Cluster>
      ClusterSpec: MessageTypeDefinition<_swarm_v1_ClusterSpecInput, _swarm_v1_ClusterSpec>
      CommitFilesetsRequest: MessageTypeDefinition<_swarm_v1_CommitFilesetsRequestInput, _swarm_v1_CommitFilesetsRequest>
      CommitFilesetsResponse: MessageTypeDefinition<_swarm_v1_CommitFilesetsResponseInput, _swarm_v1_CommitFilesetsResponse>
      CommitStatus: MessageTypeDefinition<_swarm_v1_CommitStatusInput, _swarm_v1_CommitStatus>
      CommitStatusQueue: MessageTypeDefinition<_swarm_v1_CommitStatusQueueInput, _swarm_v1_CommitStatusQueue>
      ComposeContainer: MessageTypeDefinition<_swarm_v1_ComposeContainerInput, _swarm_v1_ComposeContainer>
      ComposeMount: MessageTypeDefinition<_swarm_v1_ComposeMountInput, _swarm_v1_ComposeMount>
      ComposeProject: MessageTypeDefinition<_swarm_v1_ComposeProjectInput, _swarm_v1_ComposeProject>
      ComposeVolume: MessageTypeDefinition<_swarm_v1_ComposeVolumeInput, _swarm_v1_ComposeVolume>
      Config: MessageTypeDefinition<_swarm_v1_ConfigInput, _swarm_v1_Config>
      ConfigReference: MessageTypeDefinition<_swarm_v1_ConfigReferenceInput, _swarm_v1_ConfigReference>
      ConfigSpec: MessageTypeDefinition<_swarm_v1_ConfigSpecInput, _swarm_v1_ConfigSpec>
      Confinement: MessageTypeDefinition<_swarm_v1_ConfinementInput, _swarm_v1_Confinement>
      ContainerSpec: MessageTypeDefinition<_swarm_v1_ContainerSpecInput, _swarm_v1_ContainerSpec>
      ContainerStatus: MessageTypeDefinition<_swarm_v1_ContainerStatusInput, _swarm_v1_ContainerStatus>
      Control: SubtypeConstructor<typeof grpc.Client, _swarm_v1_ControlClient> & { service: _swarm_v1_ControlDefinition }
      ControlStackFollowRequest: MessageTypeDefinition<_swarm_v1_ControlStackFollowRequestInput, _swarm_v1_ControlStackFollowRequest>
      ConvertedFolder: MessageTypeDefinition<_swarm_v1_ConvertedFolderInput, _swarm_v1_ConvertedFolder>
      CopySuccessor: MessageTypeDefinition<_swarm_v1_CopySuccessorInput, _swarm_v1_CopySuccessor>
      CountDisruptionsRequest: MessageTypeDefinition<_swarm_v1_CountDisruptionsRequestInput, _swarm_v1_CountDisruptionsRequest>
      CountDisruptionsResponse: MessageTypeDefinition<_swarm_v1_CountDisruptionsResponseInput, _swarm_v1_CountDisruptionsResponse>
      CreateBackupTargetRequest: MessageTypeDefinition<_swarm_v1_CreateBackupTargetRequestInput, _swarm_v1_CreateBackupTargetRequest>
      CreateConfigRequest: MessageTypeDefinition<_swarm_v1_CreateConfigRequestInput, _swarm_v1_CreateConfigRequest>
      CreateNetworkRequest: MessageTypeDefinition<_swarm_v1_CreateNetworkRequestInput, _swarm_v1_CreateNetworkRequest>
      CreateSecretRequest: MessageTypeDefinition<_swarm_v1_CreateSecretRequestInput, _swarm_v1_CreateSecretRequest>
      CreateServiceRequest: MessageTypeDefinition<_swarm_v1_CreateServiceRequestInput, _swarm_v1_CreateServiceRequest>
      DataAtRisk: MessageTypeDefinition<_swarm_v1_DataAtRiskInput, _swarm_v1_DataAtRisk>
      DataProblem: MessageTypeDefinition<_swarm_v1_DataProblemInput, _swarm_v1_DataProblem>
      DataSelection: MessageTypeDefinition<_swarm_v1_DataSelectionInput, _swarm_v1_DataSelection>
      DataSwitch: MessageTypeDefinition<_swarm_v1_DataSwitchInput, _swarm_v1_DataSwitch>
      DatabaseMount: MessageTypeDefinition<_swarm_v1_DatabaseMountInput, _swarm_v1_DatabaseMount>
      Dataset: MessageTypeDefinition<_swarm_v1_DatasetInput, _swarm_v1_Dataset>
      DatasetUse: MessageTypeDefinition<_swarm_v1_DatasetUseInput, _swarm_v1_DatasetUse>
      DatasetWriter: MessageTypeDefinition<_swarm_v1_DatasetWriterInput, _swarm_v1_DatasetWriter>
      DeleteStackBackupsRequest: MessageTypeDefinition<_swarm_v1_DeleteStackBackupsRequestInput, _swarm_v1_DeleteStackBackupsRequest>
      DeleteStackBackupsResponse: MessageTypeDefinition<_swarm_v1_DeleteStackBackupsResponseInput, _swarm_v1_DeleteStackBackupsResponse>
      DeployFindings: MessageTypeDefinition<_swarm_v1_DeployFindingsInput, _swarm_v1_DeployFindings>
      DeploySources: MessageTypeDefinition<_swarm_v1_DeploySourcesInput, _swarm_v1_DeploySources>
      DeployStackRequest: MessageTypeDefinition<_swarm_v1_DeployStackRequestInput, _swarm_v1_DeployStackRequest>
      DeployStackResponse: MessageTypeDefinition<_swarm_v1_DeployStackResponseInput, _swarm_v1_DeployStackResponse>
      DeployedService: MessageTypeDefinition<_swarm_v1_DeployedServiceInput, _swarm_v1_DeployedService>
      DeployedValue: MessageTypeDefinition<_swarm_v1_DeployedValueInput, _swarm_v1_DeployedValue>
      DeviceMapping: MessageTypeDefinition<_swarm_v1_DeviceMappingInput, _swarm_v1_DeviceMapping>
      DeviceRequest: MessageTypeDefinition<_swarm_v1_DeviceRequestInput, _swarm_v1_DeviceRequest>
      DirectoryLocation: MessageTypeDefinition<_swarm_v1_DirectoryLocationInput, _swarm_v1_DirectoryLocation>
      DiscreteGenericResource: MessageTypeDefinition<_swarm_v1_DiscreteGenericResourceInput, _swarm_v1_DiscreteGenericResource>
      DiskFill: MessageTypeDefinition<_swarm_v1_DiskFillInput, _swarm_v1_DiskFill>
      DiskFiller: MessageTypeDefinition<_swarm_v1_DiskFillerInput, _swarm_v1_DiskFiller>
      Dispatcher: SubtypeConstructor<typeof grpc.Client, _swarm_v1_DispatcherClient> & { service: _swarm_v1_DispatcherDefinition }
      Disruption: MessageTypeDefinition<_swarm_v1_DisruptionInput, _swarm_v1_Disruption>
      DisruptionScope: MessageTypeDefinition<_swarm_v1_DisruptionScopeInput, _swarm_v1_DisruptionScope>
      DnsAccess: MessageTypeDefinition<_swarm_v1_DnsAccessInput, _swarm_v1_DnsAccess>
      DnsAddress: MessageTypeDefinition<_swarm_v1_DnsAddressInput, _swarm_v1_DnsAddress>
      DnsConfig: MessageTypeDefinition<_swarm_v1_DnsConfigInput, _swarm_v1_DnsConfig>
      DnsName: MessageTypeDefinition<_swarm_v1_DnsNameInput, _swarm_v1_DnsName>
      DnsNodeReport: MessageTypeDefinition<_swarm_v1_DnsNodeReportInput, _swarm_v1_DnsNodeReport>
      DnsProof: MessageTypeDefinition<_swarm_v1_DnsProofInput, _swarm_v1_DnsProof>
      DnsRecord: MessageTypeDefinition<_swarm_v1_DnsRecordInput, _swarm_v1_DnsRecord>
      DnsTakeover: MessageTypeDefinition<_swarm_v1_DnsTakeoverInput, _swarm_v1_DnsTakeover>
      DnsZone: MessageTypeDefinition<_swarm_v1_DnsZoneInput, _swarm_v1_DnsZone>
      DnsZoneSpec: MessageTypeDefinition<_swarm_v1_DnsZoneSpecInput, _swarm_v1_DnsZoneSpec>
      DnsZoneStatus: MessageTypeDefinition<_swarm_v1_DnsZoneStatusInput, _swarm_v1_DnsZoneStatus>
      Downtime: MessageTypeDefinition<_swarm_v1_DowntimeInput, _swarm_v1_Downtime>
      DrainPreview: MessageTypeDefinition<_swarm_v1_DrainPreviewInput, _swarm_v1_DrainPreview>
      DrainedTask: MessageTypeDefinition<_swarm_v1_DrainedTaskInput, _swarm_v1_DrainedTask>
      Driver: MessageTypeDefinition<_swarm_v1_DriverInput, _swarm_v1_Driver>
      Emulation: MessageTypeDefinition<_swarm_v1_EmulationInput, _swarm_v1_Emulation>
      Encryption: MessageTypeDefinition<_swarm_v1_EncryptionInput, _swarm_v1_Encryption>
      EncryptionConfig: MessageTypeDefinition<_swarm_v1_EncryptionConfigInput, _swarm_v1_EncryptionConfig>
      EncryptionStatus: MessageTypeDefinition<_swarm_v1_EncryptionStatusInput, _swarm_v1_EncryptionStatus>
      EndRunRequest: MessageTypeDefinition<_swarm_v1_EndRunRequestInput, _swarm_v1_EndRunRequest>
      EndRunResponse: MessageTypeDefinition<_swarm_v1_EndRunResponseInput, _swarm_v1_EndRunResponse>
      EndSilenceRequest: MessageTypeDefinition<_swarm_v1_EndSilenceRequestInput, _swarm_v1_EndSilenceRequest>
      Endpoint: MessageTypeDefinition<_swarm_v1_EndpointInput, _swarm_v1_Endpoint>
      EndpointSpec: MessageTypeDefinition<_swarm_v1_EndpointSpecInput, _swarm_v1_EndpointSpec>
      EndpointVirtualIp: MessageTypeDefinition<_swarm_v1_EndpointVirtualIpInput, _swarm_v1_EndpointVirtualIp>
      EngineDescription: MessageTypeDefinition<_swarm_v1_EngineDescriptionInput, _swarm_v1_EngineDescription>
      EnvironmentRecipe: MessageTypeDefinition<_swarm_v1_EnvironmentRecipeInput, _swarm_v1_EnvironmentRecipe>
      Expense: MessageTypeDefinition<_swarm_v1_ExpenseInput, _swarm_v1_Expense>
      ExplainTaskResponse: MessageTypeDefinition<_swarm_v1_ExplainTaskResponseInput, _swarm_v1_ExplainTaskResponse>
      ExternalCa: MessageTypeDefinition<_swarm_v1_ExternalCaInput, _swarm_v1_ExternalCa>
      ExtractBackupRequest: MessageTypeDefinition<_swarm_v1_ExtractBackupRequestInput, _swarm_v1_ExtractBackupRequest>
      ExtractBackupResponse: MessageTypeDefinition<_swarm_v1_ExtractBackupResponseInput, _swarm_v1_ExtractBackupResponse>
      Farewell: MessageTypeDefinition<_swarm_v1_FarewellInput, _swarm_v1_Farewell>
      FetchFailure: MessageTypeDefinition<_swarm_v1_FetchFailureInput, _swarm_v1_FetchFailure>
      FetchTimelineRequest: MessageTypeDefinition<_swarm_v1_FetchTimelineRequestInput, _swarm_v1_FetchTimelineRequest>
      FetchTimelineResponse: MessageTypeDefinition<_swarm_v1_FetchTimelineResponseInput, _swarm_v1_FetchTimelineResponse>
      FileTarget: MessageTypeDefinition<_swarm_v1_FileTargetInput, _swarm_v1_FileTarget>
      FilesetChunk: MessageTypeDefinition<_swarm_v1_FilesetChunkInput, _swarm_v1_FilesetChunk>
      FilesetRef: MessageTypeDefinition<_swarm_v1_FilesetRefInput, _swarm_v1_FilesetRef>
      Filesets: SubtypeConstructor<typeof grpc.Client, _swarm_v1_FilesetsClient> & { service: _swarm_v1_FilesetsDefinition }
      FilterValues: MessageTypeDefinition<_swarm_v1_FilterValuesInput, _swarm_v1_FilterValues>
      FindComposeProjectsRequest: MessageTypeDefinition<_swarm_v1_FindComposeProjectsRequestInput, _swarm_v1_FindComposeProjectsRequest>
      FindComposeProjectsResponse: MessageTypeDefinition<_swarm_v1_FindComposeProjectsResponseInput, _swarm_v1_FindComposeProjectsResponse>
      FindHostPathsRequest: MessageTypeDefinition<_swarm_v1_FindHostPathsRequestInput, _swarm_v1_FindHostPathsRequest>
      FindHostPathsResponse: MessageTypeDefinition<_swarm_v1_FindHostPathsResponseInput, _swarm_v1_FindHostPathsResponse>
      FindImageVolumesRequest: MessageTypeDefinition<_swarm_v1_FindImageVolumesRequestInput, _swarm_v1_FindImageVolumesRequest>
      FindImageVolumesResponse: MessageTypeDefinition<_swarm_v1_FindImageVolumesResponseInput, _swarm_v1_FindImageVolumesResponse>
      FindListenersRequest: MessageTypeDefinition<_swarm_v1_FindListenersRequestInput, _swarm_v1_FindListenersRequest>
      FindListenersResponse: MessageTypeDefinition<_swarm_v1_FindListenersResponseInput, _swarm_v1_FindListenersResponse>
      FindProjectVolumesRequest: MessageTypeDefinition<_swarm_v1_FindProjectVolumesRequestInput, _swarm_v1_FindProjectVolumesRequest>
      FindProjectVolumesResponse: MessageTypeDefinition<_swarm_v1_FindProjectVolumesResponseInput, _swarm_v1_FindProjectVolumesResponse>
      FolderConversion: MessageTypeDefinition<_swarm_v1_FolderConversionInput, _swarm_v1_FolderConversion>
      FolderRecord: MessageTypeDefinition<_swarm_v1_FolderRecordInput, _swarm_v1_FolderRecord>
      FolderVersion: MessageTypeDefinition<_swarm_v1_FolderVersionInput, _swarm_v1_FolderVersion>
      FollowApproval: MessageTypeDefinition<_swarm_v1_FollowApprovalInput, _swarm_v1_FollowApproval>
      FollowAttempt: MessageTypeDefinition<_swarm_v1_FollowAttemptInput, _swarm_v1_FollowAttempt>
      FollowCredentials: MessageTypeDefinition<_swarm_v1_FollowCredentialsInput, _swarm_v1_FollowCredentials>
      FollowPause: MessageTypeDefinition<_swarm_v1_FollowPauseInput, _swarm_v1_FollowPause>
      FollowRunRequest: MessageTypeDefinition<_swarm_v1_FollowRunRequestInput, _swarm_v1_FollowRunRequest>
      FollowSpec: MessageTypeDefinition<_swarm_v1_FollowSpecInput, _swarm_v1_FollowSpec>
      FollowStackRequest: MessageTypeDefinition<_swarm_v1_FollowStackRequestInput, _swarm_v1_FollowStackRequest>
      FormerRoutes: MessageTypeDefinition<_swarm_v1_FormerRoutesInput, _swarm_v1_FormerRoutes>
      FormerService: MessageTypeDefinition<_swarm_v1_FormerServiceInput, _swarm_v1_FormerService>
      FoundHostPath: MessageTypeDefinition<_swarm_v1_FoundHostPathInput, _swarm_v1_FoundHostPath>
      FreezeForecast: MessageTypeDefinition<_swarm_v1_FreezeForecastInput, _swarm_v1_FreezeForecast>
      GenericResource: MessageTypeDefinition<_swarm_v1_GenericResourceInput, _swarm_v1_GenericResource>
      GetBuildSecretsRequest: MessageTypeDefinition<_swarm_v1_GetBuildSecretsRequestInput, _swarm_v1_GetBuildSecretsRequest>
      GetBuildSecretsResponse: MessageTypeDefinition<_swarm_v1_GetBuildSecretsResponseInput, _swarm_v1_GetBuildSecretsResponse>
      GetClusterRequest: MessageTypeDefinition<_swarm_v1_GetClusterRequestInput, _swarm_v1_GetClusterRequest>
      GetHealthRequest: MessageTypeDefinition<_swarm_v1_GetHealthRequestInput, _swarm_v1_GetHealthRequest>
      GetNetworkResponse: MessageTypeDefinition<_swarm_v1_GetNetworkResponseInput, _swarm_v1_GetNetworkResponse>
      GetOutageRequest: MessageTypeDefinition<_swarm_v1_GetOutageRequestInput, _swarm_v1_GetOutageRequest>
      GetOutageResponse: MessageTypeDefinition<_swarm_v1_GetOutageResponseInput, _swarm_v1_GetOutageResponse>
      GetRequest: MessageTypeDefinition<_swarm_v1_GetRequestInput, _swarm_v1_GetRequest>
      GetRevisionNeedsRequest: MessageTypeDefinition<_swarm_v1_GetRevisionNeedsRequestInput, _swarm_v1_GetRevisionNeedsRequest>
      GetStackDefinitionRequest: MessageTypeDefinition<_swarm_v1_GetStackDefinitionRequestInput, _swarm_v1_GetStackDefinitionRequest>
      GetStackDefinitionResponse: MessageTypeDefinition<_swarm_v1_GetStackDefinitionResponseInput, _swarm_v1_GetStackDefinitionResponse>
      GetUnlockKeyRequest: MessageTypeDefinition<_swarm_v1_GetUnlockKeyRequestInput, _swarm_v1_GetUnlockKeyRequest>
      GetUnlockKeyResponse: MessageTypeDefinition<_swarm_v1_GetUnlockKeyResponseInput, _swarm_v1_GetUnlockKeyResponse>
      GetUsageRequest: MessageTypeDefinition<_swarm_v1_GetUsageRequestInput, _swarm_v1_GetUsageRequest>
      GetUsageResponse: MessageTypeDefinition<_swarm_v1_GetUsageResponseInput, _swarm_v1_GetUsageResponse>
      GitCommit: MessageTypeDefinition<_swarm_v1_GitCommitInput, _swarm_v1_GitCommit>
      GitRepository: MessageTypeDefinition<_swarm_v1_GitRepositoryInput, _swarm_v1_GitRepository>
      GlobalJob: MessageTypeDefinition<_swarm_v1_GlobalJobInput, _swarm_v1_GlobalJob>
      GlobalService: MessageTypeDefinition<_swarm_v1_GlobalServiceInput, _swarm_v1_GlobalService>
      Grant: MessageTypeDefinition<_swarm_v1_GrantInput, _swarm_v1_Grant>
      Grants: MessageTypeDefinition<_swarm_v1_GrantsInput, _swarm_v1_Grants>
      Health: MessageTypeDefinition<_swarm_v1_HealthInput, _swarm_v1_Health>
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
      Incident: MessageTypeDefinition<_swarm_v1_IncidentInput, _swarm_v1_Incident>
      IpamConfig: MessageTypeDefinition<_swarm_v1_IpamConfigInput, _swarm_v1_IpamConfig>
      IpamOptions: MessageTypeDefinition<_swarm_v1_IpamOptionsInput, _swarm_v1_IpamOptions>
      IssueApiCertificateRequest: MessageTypeDefinition<_swarm_v1_IssueApiCertificateRequestInput, _swarm_v1_IssueApiCertificateRequest>
      IssueApiCertificateResponse: MessageTypeDefinition<_swarm_v1_IssueApiCertificateResponseInput, _swarm_v1_IssueApiCertificateResponse>
      IssueRecoveryKeyRequest: MessageTypeDefinition<_swarm_v1_IssueRecoveryKeyRequestInput, _swarm_v1_IssueRecoveryKeyRequest>
      IssueRecoveryKeyResponse: MessageTypeDefinition<_swarm_v1_IssueRecoveryKeyResponseInput, _swarm_v1_IssueRecoveryKeyResponse>
      IssuedCertificate: MessageTypeDefinition<_swarm_v1_IssuedCertificateInput, _swarm_v1_IssuedCertificate>
      Issuer: MessageTypeDefinition<_swarm_v1_IssuerInput, _swarm_v1_Issuer>
      JobStatus: MessageTypeDefinition<_swarm_v1_JobStatusInput, _swarm_v1_JobStatus>
      ListAlertChannelsRequest: MessageTypeDefinition<_swarm_v1_ListAlertChannelsRequestInput, _swarm_v1_ListAlertChannelsRequest>
      ListAlertChannelsResponse: MessageTypeDefinition<_swarm_v1_ListAlertChannelsResponseInput, _swarm_v1_ListAlertChannelsResponse>
      ListAnonymousVolumesRequest: MessageTypeDefinition<_swarm_v1_ListAnonymousVolumesRequestInput, _swarm_v1_ListAnonymousVolumesRequest>
      ListAnonymousVolumesResponse: MessageTypeDefinition<_swarm_v1_ListAnonymousVolumesResponseInput, _swarm_v1_ListAnonymousVolumesResponse>
      ListBackupSetsRequest: MessageTypeDefinition<_swarm_v1_ListBackupSetsRequestInput, _swarm_v1_ListBackupSetsRequest>
      ListBackupSetsResponse: MessageTypeDefinition<_swarm_v1_ListBackupSetsResponseInput, _swarm_v1_ListBackupSetsResponse>
      ListBackupTargetsRequest: MessageTypeDefinition<_swarm_v1_ListBackupTargetsRequestInput, _swarm_v1_ListBackupTargetsRequest>
      ListBackupTargetsResponse: MessageTypeDefinition<_swarm_v1_ListBackupTargetsResponseInput, _swarm_v1_ListBackupTargetsResponse>
      ListBackupsRequest: MessageTypeDefinition<_swarm_v1_ListBackupsRequestInput, _swarm_v1_ListBackupsRequest>
      ListBackupsResponse: MessageTypeDefinition<_swarm_v1_ListBackupsResponseInput, _swarm_v1_ListBackupsResponse>
      ListConfigsResponse: MessageTypeDefinition<_swarm_v1_ListConfigsResponseInput, _swarm_v1_ListConfigsResponse>
      ListDnsZonesRequest: MessageTypeDefinition<_swarm_v1_ListDnsZonesRequestInput, _swarm_v1_ListDnsZonesRequest>
      ListDnsZonesResponse: MessageTypeDefinition<_swarm_v1_ListDnsZonesResponseInput, _swarm_v1_ListDnsZonesResponse>
      ListGrantsRequest: MessageTypeDefinition<_swarm_v1_ListGrantsRequestInput, _swarm_v1_ListGrantsRequest>
      ListNetworksResponse: MessageTypeDefinition<_swarm_v1_ListNetworksResponseInput, _swarm_v1_ListNetworksResponse>
      ListNodesResponse: MessageTypeDefinition<_swarm_v1_ListNodesResponseInput, _swarm_v1_ListNodesResponse>
      ListRemovedStacksRequest: MessageTypeDefinition<_swarm_v1_ListRemovedStacksRequestInput, _swarm_v1_ListRemovedStacksRequest>
      ListRemovedStacksResponse: MessageTypeDefinition<_swarm_v1_ListRemovedStacksResponseInput, _swarm_v1_ListRemovedStacksResponse>
      ListRequest: MessageTypeDefinition<_swarm_v1_ListRequestInput, _swarm_v1_ListRequest>
      ListRoutesRequest: MessageTypeDefinition<_swarm_v1_ListRoutesRequestInput, _swarm_v1_ListRoutesRequest>
      ListRoutesResponse: MessageTypeDefinition<_swarm_v1_ListRoutesResponseInput, _swarm_v1_ListRoutesResponse>
      ListSecretsResponse: MessageTypeDefinition<_swarm_v1_ListSecretsResponseInput, _swarm_v1_ListSecretsResponse>
      ListServiceRevisionsResponse: MessageTypeDefinition<_swarm_v1_ListServiceRevisionsResponseInput, _swarm_v1_ListServiceRevisionsResponse>
      ListServicesResponse: MessageTypeDefinition<_swarm_v1_ListServicesResponseInput, _swarm_v1_ListServicesResponse>
      ListSilencesRequest: MessageTypeDefinition<_swarm_v1_ListSilencesRequestInput, _swarm_v1_ListSilencesRequest>
      ListSilencesResponse: MessageTypeDefinition<_swarm_v1_ListSilencesResponseInput, _swarm_v1_ListSilencesResponse>
      ListStackBackupsRequest: MessageTypeDefinition<_swarm_v1_ListStackBackupsRequestInput, _swarm_v1_ListStackBackupsRequest>
      ListStackBackupsResponse: MessageTypeDefinition<_swarm_v1_ListStackBackupsResponseInput, _swarm_v1_ListStackBackupsResponse>
      ListStackFollowsRequest: MessageTypeDefinition<_swarm_v1_ListStackFollowsRequestInput, _swarm_v1_ListStackFollowsRequest>
      ListStackFollowsResponse: MessageTypeDefinition<_swarm_v1_ListStackFollowsResponseInput, _swarm_v1_ListStackFollowsResponse>
      ListStackRevisionsRequest: MessageTypeDefinition<_swarm_v1_ListStackRevisionsRequestInput, _swarm_v1_ListStackRevisionsRequest>
      ListStackRevisionsResponse: MessageTypeDefinition<_swarm_v1_ListStackRevisionsResponseInput, _swarm_v1_ListStackRevisionsResponse>
      ListStackVariablesRequest: MessageTypeDefinition<_swarm_v1_ListStackVariablesRequestInput, _swarm_v1_ListStackVariablesRequest>
      ListTasksResponse: MessageTypeDefinition<_swarm_v1_ListTasksResponseInput, _swarm_v1_ListTasksResponse>
      ListUsageBlocksRequest: MessageTypeDefinition<_swarm_v1_ListUsageBlocksRequestInput, _swarm_v1_ListUsageBlocksRequest>
      ListUsageBlocksResponse: MessageTypeDefinition<_swarm_v1_ListUsageBlocksResponseInput, _swarm_v1_ListUsageBlocksResponse>
      ListVolumesRequest: MessageTypeDefinition<_swarm_v1_ListVolumesRequestInput, _swarm_v1_ListVolumesRequest>
      ListVolumesResponse: MessageTypeDefinition<_swarm_v1_ListVolumesResponseInput, _swarm_v1_ListVolumesResponse>
      ListeningPorts: MessageTypeDefinition<_swarm_v1_ListeningPortsInput, _swarm_v1_ListeningPorts>
      LogFilter: MessageTypeDefinition<_swarm_v1_LogFilterInput, _swarm_v1_LogFilter>
      LogGap: MessageTypeDefinition<_swarm_v1_LogGapInput, _swarm_v1_LogGap>
      LogLine: MessageTypeDefinition<_swarm_v1_LogLineInput, _swarm_v1_LogLine>
      LogOptions: MessageTypeDefinition<_swarm_v1_LogOptionsInput, _swarm_v1_LogOptions>
      LogOrigin: MessageTypeDefinition<_swarm_v1_LogOriginInput, _swarm_v1_LogOrigin>
      LogPurge: MessageTypeDefinition<_swarm_v1_LogPurgeInput, _swarm_v1_LogPurge>
      LogRetention: MessageTypeDefinition<_swarm_v1_LogRetentionInput, _swarm_v1_LogRetention>
      LogRules: MessageTypeDefinition<_swarm_v1_LogRulesInput, _swarm_v1_LogRules>
      LogScope: MessageTypeDefinition<_swarm_v1_LogScopeInput, _swarm_v1_LogScope>
      LostTarget: MessageTypeDefinition<_swarm_v1_LostTargetInput, _swarm_v1_LostTarget>
      Maintenance: MessageTypeDefinition<_swarm_v1_MaintenanceInput, _swarm_v1_Maintenance>
      ManagerList: MessageTypeDefinition<_swarm_v1_ManagerListInput, _swarm_v1_ManagerList>
      ManagerMessage: MessageTypeDefinition<_swarm_v1_ManagerMessageInput, _swarm_v1_ManagerMessage>
      ManagerStatus: MessageTypeDefinition<_swarm_v1_ManagerStatusInput, _swarm_v1_ManagerStatus>
      MatchSecretRequest: MessageTypeDefinition<_swarm_v1_MatchSecretRequestInput, _swarm_v1_MatchSecretRequest>
      MatchSecretResponse: MessageTypeDefinition<_swarm_v1_MatchSecretResponseInput, _swarm_v1_MatchSecretResponse>
      MeasureHostFolderRequest: MessageTypeDefinition<_swarm_v1_MeasureHostFolderRequestInput, _swarm_v1_MeasureHostFolderRequest>
      MeasureVolumesResponse: MessageTypeDefinition<_swarm_v1_MeasureVolumesResponseInput, _swarm_v1_MeasureVolumesResponse>
      MemberWait: MessageTypeDefinition<_swarm_v1_MemberWaitInput, _swarm_v1_MemberWait>
      MergeConflict: MessageTypeDefinition<_swarm_v1_MergeConflictInput, _swarm_v1_MergeConflict>
      MissingLogs: MessageTypeDefinition<_swarm_v1_MissingLogsInput, _swarm_v1_MissingLogs>
      MissingVolume: MessageTypeDefinition<_swarm_v1_MissingVolumeInput, _swarm_v1_MissingVolume>
      Mount: MessageTypeDefinition<_swarm_v1_MountInput, _swarm_v1_Mount>
      MountedFile: MessageTypeDefinition<_swarm_v1_MountedFileInput, _swarm_v1_MountedFile>
      MovePreview: MessageTypeDefinition<_swarm_v1_MovePreviewInput, _swarm_v1_MovePreview>
      MoveVolumeRequest: MessageTypeDefinition<_swarm_v1_MoveVolumeRequestInput, _swarm_v1_MoveVolumeRequest>
      NamedGenericResource: MessageTypeDefinition<_swarm_v1_NamedGenericResourceInput, _swarm_v1_NamedGenericResource>
      NeededPayload: MessageTypeDefinition<_swarm_v1_NeededPayloadInput, _swarm_v1_NeededPayload>
      Network: MessageTypeDefinition<_swarm_v1_NetworkInput, _swarm_v1_Network>
      NetworkAck: MessageTypeDefinition<_swarm_v1_NetworkAckInput, _swarm_v1_NetworkAck>
      NetworkAttachment: MessageTypeDefinition<_swarm_v1_NetworkAttachmentInput, _swarm_v1_NetworkAttachment>
      NetworkAttachmentConfig: MessageTypeDefinition<_swarm_v1_NetworkAttachmentConfigInput, _swarm_v1_NetworkAttachmentConfig>
      NetworkChanges: MessageTypeDefinition<_swarm_v1_NetworkChangesInput, _swarm_v1_NetworkChanges>
      NetworkCheck: MessageTypeDefinition<_swarm_v1_NetworkCheckInput, _swarm_v1_NetworkCheck>
      NetworkEndpoint: MessageTypeDefinition<_swarm_v1_NetworkEndpointInput, _swarm_v1_NetworkEndpoint>
      NetworkFact: MessageTypeDefinition<_swarm_v1_NetworkFactInput, _swarm_v1_NetworkFact>
      NetworkMember: MessageTypeDefinition<_swarm_v1_NetworkMemberInput, _swarm_v1_NetworkMember>
      NetworkPath: MessageTypeDefinition<_swarm_v1_NetworkPathInput, _swarm_v1_NetworkPath>
      NetworkPeer: MessageTypeDefinition<_swarm_v1_NetworkPeerInput, _swarm_v1_NetworkPeer>
      NetworkPosition: MessageTypeDefinition<_swarm_v1_NetworkPositionInput, _swarm_v1_NetworkPosition>
      NetworkReport: MessageTypeDefinition<_swarm_v1_NetworkReportInput, _swarm_v1_NetworkReport>
      NetworkService: MessageTypeDefinition<_swarm_v1_NetworkServiceInput, _swarm_v1_NetworkService>
      NetworkSpec: MessageTypeDefinition<_swarm_v1_NetworkSpecInput, _swarm_v1_NetworkSpec>
      NetworkState: MessageTypeDefinition<_swarm_v1_NetworkStateInput, _swarm_v1_NetworkState>
      NewRoot: MessageTypeDefinition<_swarm_v1_NewRootInput, _swarm_v1_NewRoot>
      Node: MessageTypeDefinition<_swarm_v1_NodeInput, _swarm_v1_Node>
      NodeAddress: MessageTypeDefinition<_swarm_v1_NodeAddressInput, _swarm_v1_NodeAddress>
      NodeCertificate: MessageTypeDefinition<_swarm_v1_NodeCertificateInput, _swarm_v1_NodeCertificate>
      NodeDescription: MessageTypeDefinition<_swarm_v1_NodeDescriptionInput, _swarm_v1_NodeDescription>
      NodeFault: MessageTypeDefinition<_swarm_v1_NodeFaultInput, _swarm_v1_NodeFault>
      NodeImage: MessageTypeDefinition<_swarm_v1_NodeImageInput, _swarm_v1_NodeImage>
      NodeListener: MessageTypeDefinition<_swarm_v1_NodeListenerInput, _swarm_v1_NodeListener>
      NodeNetwork: MessageTypeDefinition<_swarm_v1_NodeNetworkInput, _swarm_v1_NodeNetwork>
      NodeNetworks: MessageTypeDefinition<_swarm_v1_NodeNetworksInput, _swarm_v1_NodeNetworks>
      NodeRestoreOffer: MessageTypeDefinition<_swarm_v1_NodeRestoreOfferInput, _swarm_v1_NodeRestoreOffer>
      NodeSpec: MessageTypeDefinition<_swarm_v1_NodeSpecInput, _swarm_v1_NodeSpec>
      NodeStatus: MessageTypeDefinition<_swarm_v1_NodeStatusInput, _swarm_v1_NodeStatus>
      NodeVerdict: MessageTypeDefinition<_swarm_v1_NodeVerdictInput, _swarm_v1_NodeVerdict>
      NoteVisitResponse: MessageTypeDefinition<_swarm_v1_NoteVisitResponseInput, _swarm_v1_NoteVisitResponse>
      NoteVolumeCopyResponse: MessageTypeDefinition<_swarm_v1_NoteVolumeCopyResponseInput, _swarm_v1_NoteVolumeCopyResponse>
      Notice: MessageTypeDefinition<_swarm_v1_NoticeInput, _swarm_v1_Notice>
      ObjectName: MessageTypeDefinition<_swarm_v1_ObjectNameInput, _swarm_v1_ObjectName>
      OpenRequests: MessageTypeDefinition<_swarm_v1_OpenRequestsInput, _swarm_v1_OpenRequests>
      OpenedDirectory: MessageTypeDefinition<_swarm_v1_OpenedDirectoryInput, _swarm_v1_OpenedDirectory>
      Origin: MessageTypeDefinition<_swarm_v1_OriginInput, _swarm_v1_Origin>
      Outages: SubtypeConstructor<typeof grpc.Client, _swarm_v1_OutagesClient> & { service: _swarm_v1_OutagesDefinition }
      OwnListener: MessageTypeDefinition<_swarm_v1_OwnListenerInput, _swarm_v1_OwnListener>
      OwnerTask: MessageTypeDefinition<_swarm_v1_OwnerTaskInput, _swarm_v1_OwnerTask>
      PathStatus: MessageTypeDefinition<_swarm_v1_PathStatusInput, _swarm_v1_PathStatus>
      Placement: MessageTypeDefinition<_swarm_v1_PlacementInput, _swarm_v1_Placement>
      PlacementPreference: MessageTypeDefinition<_swarm_v1_PlacementPreferenceInput, _swarm_v1_PlacementPreference>
      PlanRebootRequest: MessageTypeDefinition<_swarm_v1_PlanRebootRequestInput, _swarm_v1_PlanRebootRequest>
      PlanRebootResponse: MessageTypeDefinition<_swarm_v1_PlanRebootResponseInput, _swarm_v1_PlanRebootResponse>
      Platform: MessageTypeDefinition<_swarm_v1_PlatformInput, _swarm_v1_Platform>
      PluginDescription: MessageTypeDefinition<_swarm_v1_PluginDescriptionInput, _swarm_v1_PluginDescription>
      PortConfig: MessageTypeDefinition<_swarm_v1_PortConfigInput, _swarm_v1_PortConfig>
      PortListener: MessageTypeDefinition<_swarm_v1_PortListenerInput, _swarm_v1_PortListener>
      PrepareRunRequest: MessageTypeDefinition<_swarm_v1_PrepareRunRequestInput, _swarm_v1_PrepareRunRequest>
      PrepareRunResponse: MessageTypeDefinition<_swarm_v1_PrepareRunResponseInput, _swarm_v1_PrepareRunResponse>
      PreviewDrainRequest: MessageTypeDefinition<_swarm_v1_PreviewDrainRequestInput, _swarm_v1_PreviewDrainRequest>
      PreviewFilesetRequest: MessageTypeDefinition<_swarm_v1_PreviewFilesetRequestInput, _swarm_v1_PreviewFilesetRequest>
      PreviewFilesetResponse: MessageTypeDefinition<_swarm_v1_PreviewFilesetResponseInput, _swarm_v1_PreviewFilesetResponse>
      PreviewReplacementRequest: MessageTypeDefinition<_swarm_v1_PreviewReplacementRequestInput, _swarm_v1_PreviewReplacementRequest>
      PreviewRequest: MessageTypeDefinition<_swarm_v1_PreviewRequestInput, _swarm_v1_PreviewRequest>
      PreviewResponse: MessageTypeDefinition<_swarm_v1_PreviewResponseInput, _swarm_v1_PreviewResponse>
      PreviewedVolume: MessageTypeDefinition<_swarm_v1_PreviewedVolumeInput, _swarm_v1_PreviewedVolume>
      Privileges: MessageTypeDefinition<_swarm_v1_PrivilegesInput, _swarm_v1_Privileges>
      Problem: MessageTypeDefinition<_swarm_v1_ProblemInput, _swarm_v1_Problem>
      ProjectMount: MessageTypeDefinition<_swarm_v1_ProjectMountInput, _swarm_v1_ProjectMount>
      ProjectVersions: MessageTypeDefinition<_swarm_v1_ProjectVersionsInput, _swarm_v1_ProjectVersions>
      ProjectVolume: MessageTypeDefinition<_swarm_v1_ProjectVolumeInput, _swarm_v1_ProjectVolume>
      PromoteRequest: MessageTypeDefinition<_swarm_v1_PromoteRequestInput, _swarm_v1_PromoteRequest>
      PromoteResponse: MessageTypeDefinition<_swarm_v1_PromoteResponseInput, _swarm_v1_PromoteResponse>
      PromoteStandbyRequest: MessageTypeDefinition<_swarm_v1_PromoteStandbyRequestInput, _swarm_v1_PromoteStandbyRequest>
      Promotion: MessageTypeDefinition<_swarm_v1_PromotionInput, _swarm_v1_Promotion>
      ProxyObstacle: MessageTypeDefinition<_swarm_v1_ProxyObstacleInput, _swarm_v1_ProxyObstacle>
      ProxyRecord: MessageTypeDefinition<_swarm_v1_ProxyRecordInput, _swarm_v1_ProxyRecord>
      ProxyReport: MessageTypeDefinition<_swarm_v1_ProxyReportInput, _swarm_v1_ProxyReport>
      ProxySettings: MessageTypeDefinition<_swarm_v1_ProxySettingsInput, _swarm_v1_ProxySettings>
      ProxyStatus: MessageTypeDefinition<_swarm_v1_ProxyStatusInput, _swarm_v1_ProxyStatus>
      PublishedPort: MessageTypeDefinition<_swarm_v1_PublishedPortInput, _swarm_v1_PublishedPort>
      PullOptions: MessageTypeDefinition<_swarm_v1_PullOptionsInput, _swarm_v1_PullOptions>
      PulledImage: MessageTypeDefinition<_swarm_v1_PulledImageInput, _swarm_v1_PulledImage>
      PurgeLogsRequest: MessageTypeDefinition<_swarm_v1_PurgeLogsRequestInput, _swarm_v1_PurgeLogsRequest>
      PurgeLogsResponse: MessageTypeDefinition<_swarm_v1_PurgeLogsResponseInput, _swarm_v1_PurgeLogsResponse>
      PurgeStackRequest: MessageTypeDefinition<_swarm_v1_PurgeStackRequestInput, _swarm_v1_PurgeStackRequest>
      PurgeStackResponse: MessageTypeDefinition<_swarm_v1_PurgeStackResponseInput, _swarm_v1_PurgeStackResponse>
      Question: MessageTypeDefinition<_swarm_v1_QuestionInput, _swarm_v1_Question>
      Quorum: MessageTypeDefinition<_swarm_v1_QuorumInput, _swarm_v1_Quorum>
      RaftConfig: MessageTypeDefinition<_swarm_v1_RaftConfigInput, _swarm_v1_RaftConfig>
      RateLimit: MessageTypeDefinition<_swarm_v1_RateLimitInput, _swarm_v1_RateLimit>
      ReadFilesetRequest: MessageTypeDefinition<_swarm_v1_ReadFilesetRequestInput, _swarm_v1_ReadFilesetRequest>
      ReadFollowLogRequest: MessageTypeDefinition<_swarm_v1_ReadFollowLogRequestInput, _swarm_v1_ReadFollowLogRequest>
      ReadFollowLogResponse: MessageTypeDefinition<_swarm_v1_ReadFollowLogResponseInput, _swarm_v1_ReadFollowLogResponse>
      ReadyCheck: MessageTypeDefinition<_swarm_v1_ReadyCheckInput, _swarm_v1_ReadyCheck>
      Rebalance: EnumTypeDefinition
      RebalanceRequest: MessageTypeDefinition<_swarm_v1_RebalanceRequestInput, _swarm_v1_RebalanceRequest>
      RebalanceResponse: MessageTypeDefinition<_swarm_v1_RebalanceResponseInput, _swarm_v1_RebalanceResponse>
      Reboot: MessageTypeDefinition<_swarm_v1_RebootInput, _swarm_v1_Reboot>
      RecoverObjectsRequest: MessageTypeDefinition<_swarm_v1_RecoverObjectsRequestInput, _swarm_v1_RecoverObjectsRequest>
      RecoverObjectsResponse: MessageTypeDefinition<_swarm_v1_RecoverObjectsResponseInput, _swarm_v1_RecoverObjectsResponse>
      Relocation: MessageTypeDefinition<_swarm_v1_RelocationInput, _swarm_v1_Relocation>
      RemoveAlertChannelResponse: MessageTypeDefinition<_swarm_v1_RemoveAlertChannelResponseInput, _swarm_v1_RemoveAlertChannelResponse>
      RemoveBackupTargetResponse: MessageTypeDefinition<_swarm_v1_RemoveBackupTargetResponseInput, _swarm_v1_RemoveBackupTargetResponse>
      RemoveConfigRequest: MessageTypeDefinition<_swarm_v1_RemoveConfigRequestInput, _swarm_v1_RemoveConfigRequest>
      RemoveConfigResponse: MessageTypeDefinition<_swarm_v1_RemoveConfigResponseInput, _swarm_v1_RemoveConfigResponse>
      RemoveDnsZoneResponse: MessageTypeDefinition<_swarm_v1_RemoveDnsZoneResponseInput, _swarm_v1_RemoveDnsZoneResponse>
      RemoveNetworkRequest: MessageTypeDefinition<_swarm_v1_RemoveNetworkRequestInput, _swarm_v1_RemoveNetworkRequest>
      RemoveNetworkResponse: MessageTypeDefinition<_swarm_v1_RemoveNetworkResponseInput, _swarm_v1_RemoveNetworkResponse>
      RemoveNodeRequest: MessageTypeDefinition<_swarm_v1_RemoveNodeRequestInput, _swarm_v1_RemoveNodeRequest>
      RemoveNodeResponse: MessageTypeDefinition<_swarm_v1_RemoveNodeResponseInput, _swarm_v1_RemoveNodeResponse>
      RemoveSecretRequest: MessageTypeDefinition<_swarm_v1_RemoveSecretRequestInput, _swarm_v1_RemoveSecretRequest>
      RemoveSecretResponse: MessageTypeDefinition<_swarm_v1_RemoveSecretResponseInput, _swarm_v1_RemoveSecretResponse>
      RemoveServiceRequest: MessageTypeDefinition<_swarm_v1_RemoveServiceRequestInput, _swarm_v1_RemoveServiceRequest>
      RemoveServiceResponse: MessageTypeDefinition<_swarm_v1_RemoveServiceResponseInput, _swarm_v1_RemoveServiceResponse>
      RemoveVolumeCopyRequest: MessageTypeDefinition<_swarm_v1_RemoveVolumeCopyRequestInput, _swarm_v1_RemoveVolumeCopyRequest>
      RemoveVolumeCopyResponse: MessageTypeDefinition<_swarm_v1_RemoveVolumeCopyResponseInput, _swarm_v1_RemoveVolumeCopyResponse>
      RemovedObject: MessageTypeDefinition<_swarm_v1_RemovedObjectInput, _swarm_v1_RemovedObject>
      RemovedStack: MessageTypeDefinition<_swarm_v1_RemovedStackInput, _swarm_v1_RemovedStack>
      RenewSystemImagesRequest: MessageTypeDefinition<_swarm_v1_RenewSystemImagesRequestInput, _swarm_v1_RenewSystemImagesRequest>
      RenewSystemImagesResponse: MessageTypeDefinition<_swarm_v1_RenewSystemImagesResponseInput, _swarm_v1_RenewSystemImagesResponse>
      ReplacedVariable: MessageTypeDefinition<_swarm_v1_ReplacedVariableInput, _swarm_v1_ReplacedVariable>
      ReplacementPreview: MessageTypeDefinition<_swarm_v1_ReplacementPreviewInput, _swarm_v1_ReplacementPreview>
      ReplicateFilesetResponse: MessageTypeDefinition<_swarm_v1_ReplicateFilesetResponseInput, _swarm_v1_ReplicateFilesetResponse>
      ReplicatedJob: MessageTypeDefinition<_swarm_v1_ReplicatedJobInput, _swarm_v1_ReplicatedJob>
      ReplicatedService: MessageTypeDefinition<_swarm_v1_ReplicatedServiceInput, _swarm_v1_ReplicatedService>
      RequestSample: MessageTypeDefinition<_swarm_v1_RequestSampleInput, _swarm_v1_RequestSample>
      RequestTunnelResponse: MessageTypeDefinition<_swarm_v1_RequestTunnelResponseInput, _swarm_v1_RequestTunnelResponse>
      ReservedRoute: MessageTypeDefinition<_swarm_v1_ReservedRouteInput, _swarm_v1_ReservedRoute>
      ResolveImageRequest: MessageTypeDefinition<_swarm_v1_ResolveImageRequestInput, _swarm_v1_ResolveImageRequest>
      ResolveImageResponse: MessageTypeDefinition<_swarm_v1_ResolveImageResponseInput, _swarm_v1_ResolveImageResponse>
      ResourceRequirements: MessageTypeDefinition<_swarm_v1_ResourceRequirementsInput, _swarm_v1_ResourceRequirements>
      Resources: MessageTypeDefinition<_swarm_v1_ResourcesInput, _swarm_v1_Resources>
      RestartPolicy: MessageTypeDefinition<_swarm_v1_RestartPolicyInput, _swarm_v1_RestartPolicy>
      RestorableSpan: MessageTypeDefinition<_swarm_v1_RestorableSpanInput, _swarm_v1_RestorableSpan>
      RestoreNodesRequest: MessageTypeDefinition<_swarm_v1_RestoreNodesRequestInput, _swarm_v1_RestoreNodesRequest>
      RestoreNodesResponse: MessageTypeDefinition<_swarm_v1_RestoreNodesResponseInput, _swarm_v1_RestoreNodesResponse>
      RestorePreview: MessageTypeDefinition<_swarm_v1_RestorePreviewInput, _swarm_v1_RestorePreview>
      RestoreStackRequest: MessageTypeDefinition<_swarm_v1_RestoreStackRequestInput, _swarm_v1_RestoreStackRequest>
      RestoreStackResponse: MessageTypeDefinition<_swarm_v1_RestoreStackResponseInput, _swarm_v1_RestoreStackResponse>
      RestoreVolumeRequest: MessageTypeDefinition<_swarm_v1_RestoreVolumeRequestInput, _swarm_v1_RestoreVolumeRequest>
      RevisionNeeds: MessageTypeDefinition<_swarm_v1_RevisionNeedsInput, _swarm_v1_RevisionNeeds>
      RevisionNumbers: MessageTypeDefinition<_swarm_v1_RevisionNumbersInput, _swarm_v1_RevisionNumbers>
      RevokeGrantsRequest: MessageTypeDefinition<_swarm_v1_RevokeGrantsRequestInput, _swarm_v1_RevokeGrantsRequest>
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
      SearchLogsRequest: MessageTypeDefinition<_swarm_v1_SearchLogsRequestInput, _swarm_v1_SearchLogsRequest>
      SearchLogsResponse: MessageTypeDefinition<_swarm_v1_SearchLogsResponseInput, _swarm_v1_SearchLogsResponse>
      Seccomp: MessageTypeDefinition<_swarm_v1_SeccompInput, _swarm_v1_Seccomp>
      SecondaryBackups: MessageTypeDefinition<_swarm_v1_SecondaryBackupsInput, _swarm_v1_SecondaryBackups>
      SecondarySets: MessageTypeDefinition<_swarm_v1_SecondarySetsInput, _swarm_v1_SecondarySets>
      Secret: MessageTypeDefinition<_swarm_v1_SecretInput, _swarm_v1_Secret>
      SecretReference: MessageTypeDefinition<_swarm_v1_SecretReferenceInput, _swarm_v1_SecretReference>
      SecretSpec: MessageTypeDefinition<_swarm_v1_SecretSpecInput, _swarm_v1_SecretSpec>
      ServedCertificate: MessageTypeDefinition<_swarm_v1_ServedCertificateInput, _swarm_v1_ServedCertificate>
      Service: MessageTypeDefinition<_swarm_v1_ServiceInput, _swarm_v1_Service>
      ServiceDependency: MessageTypeDefinition<_swarm_v1_ServiceDependencyInput, _swarm_v1_ServiceDependency>
      ServiceDowntime: MessageTypeDefinition<_swarm_v1_ServiceDowntimeInput, _swarm_v1_ServiceDowntime>
      ServiceLogsRequest: MessageTypeDefinition<_swarm_v1_ServiceLogsRequestInput, _swarm_v1_ServiceLogsRequest>
      ServiceLogsResponse: MessageTypeDefinition<_swarm_v1_ServiceLogsResponseInput, _swarm_v1_ServiceLogsResponse>
      ServiceMode: MessageTypeDefinition<_swarm_v1_ServiceModeInput, _swarm_v1_ServiceMode>
      ServicePreview: MessageTypeDefinition<_swarm_v1_ServicePreviewInput, _swarm_v1_ServicePreview>
      ServiceRevision: MessageTypeDefinition<_swarm_v1_ServiceRevisionInput, _swarm_v1_ServiceRevision>
      ServiceSpec: MessageTypeDefinition<_swarm_v1_ServiceSpecInput, _swarm_v1_ServiceSpec>
      ServiceStatus: MessageTypeDefinition<_swarm_v1_ServiceStatusInput, _swarm_v1_ServiceStatus>
      SetImage: MessageTypeDefinition<_swarm_v1_SetImageInput, _swarm_v1_SetImage>
      SetMaintenanceRequest: MessageTypeDefinition<_swarm_v1_SetMaintenanceRequestInput, _swarm_v1_SetMaintenanceRequest>
      SetMaintenanceResponse: MessageTypeDefinition<_swarm_v1_SetMaintenanceResponseInput, _swarm_v1_SetMaintenanceResponse>
      SetManifest: MessageTypeDefinition<_swarm_v1_SetManifestInput, _swarm_v1_SetManifest>
      SetPin: MessageTypeDefinition<_swarm_v1_SetPinInput, _swarm_v1_SetPin>
      SetSilenceRequest: MessageTypeDefinition<_swarm_v1_SetSilenceRequestInput, _swarm_v1_SetSilenceRequest>
      SetStackVariablesRequest: MessageTypeDefinition<_swarm_v1_SetStackVariablesRequestInput, _swarm_v1_SetStackVariablesRequest>
      SetStoppedRequest: MessageTypeDefinition<_swarm_v1_SetStoppedRequestInput, _swarm_v1_SetStoppedRequest>
      SetStoppedResponse: MessageTypeDefinition<_swarm_v1_SetStoppedResponseInput, _swarm_v1_SetStoppedResponse>
      SetVolume: MessageTypeDefinition<_swarm_v1_SetVolumeInput, _swarm_v1_SetVolume>
      Setback: MessageTypeDefinition<_swarm_v1_SetbackInput, _swarm_v1_Setback>
      Severity: EnumTypeDefinition
      ShareWithStackRequest: MessageTypeDefinition<_swarm_v1_ShareWithStackRequestInput, _swarm_v1_ShareWithStackRequest>
      ShareWithStackResponse: MessageTypeDefinition<_swarm_v1_ShareWithStackResponseInput, _swarm_v1_ShareWithStackResponse>
      Silence: MessageTypeDefinition<_swarm_v1_SilenceInput, _swarm_v1_Silence>
      SiteCertificate: MessageTypeDefinition<_swarm_v1_SiteCertificateInput, _swarm_v1_SiteCertificate>
      SiteUser: MessageTypeDefinition<_swarm_v1_SiteUserInput, _swarm_v1_SiteUser>
      SpreadOver: MessageTypeDefinition<_swarm_v1_SpreadOverInput, _swarm_v1_SpreadOver>
      StackBackup: MessageTypeDefinition<_swarm_v1_StackBackupInput, _swarm_v1_StackBackup>
      StackBackupPolicy: MessageTypeDefinition<_swarm_v1_StackBackupPolicyInput, _swarm_v1_StackBackupPolicy>
      StackDefinition: MessageTypeDefinition<_swarm_v1_StackDefinitionInput, _swarm_v1_StackDefinition>
      StackEdit: MessageTypeDefinition<_swarm_v1_StackEditInput, _swarm_v1_StackEdit>
      StackFiles: MessageTypeDefinition<_swarm_v1_StackFilesInput, _swarm_v1_StackFiles>
      StackFollow: MessageTypeDefinition<_swarm_v1_StackFollowInput, _swarm_v1_StackFollow>
      StackOperation: MessageTypeDefinition<_swarm_v1_StackOperationInput, _swarm_v1_StackOperation>
      StackRemoval: MessageTypeDefinition<_swarm_v1_StackRemovalInput, _swarm_v1_StackRemoval>
      StackRevision: MessageTypeDefinition<_swarm_v1_StackRevisionInput, _swarm_v1_StackRevision>
      StackSelector: MessageTypeDefinition<_swarm_v1_StackSelectorInput, _swarm_v1_StackSelector>
      StackShares: MessageTypeDefinition<_swarm_v1_StackSharesInput, _swarm_v1_StackShares>
      StandbyClone: MessageTypeDefinition<_swarm_v1_StandbyCloneInput, _swarm_v1_StandbyClone>
      StandbyStatus: MessageTypeDefinition<_swarm_v1_StandbyStatusInput, _swarm_v1_StandbyStatus>
      StatusAck: MessageTypeDefinition<_swarm_v1_StatusAckInput, _swarm_v1_StatusAck>
      StatusReport: MessageTypeDefinition<_swarm_v1_StatusReportInput, _swarm_v1_StatusReport>
      StoppingTarget: MessageTypeDefinition<_swarm_v1_StoppingTargetInput, _swarm_v1_StoppingTarget>
      StoredUsageBlock: MessageTypeDefinition<_swarm_v1_StoredUsageBlockInput, _swarm_v1_StoredUsageBlock>
      StoredVariable: MessageTypeDefinition<_swarm_v1_StoredVariableInput, _swarm_v1_StoredVariable>
      StringList: MessageTypeDefinition<_swarm_v1_StringListInput, _swarm_v1_StringList>
      SuspectBackup: MessageTypeDefinition<_swarm_v1_SuspectBackupInput, _swarm_v1_SuspectBackup>
      Synced: MessageTypeDefinition<_swarm_v1_SyncedInput, _swarm_v1_Synced>
      SystemImage: MessageTypeDefinition<_swarm_v1_SystemImageInput, _swarm_v1_SystemImage>
      TakeDnsNameRequest: MessageTypeDefinition<_swarm_v1_TakeDnsNameRequestInput, _swarm_v1_TakeDnsNameRequest>
      TakeDnsNameResponse: MessageTypeDefinition<_swarm_v1_TakeDnsNameResponseInput, _swarm_v1_TakeDnsNameResponse>
      Task: MessageTypeDefinition<_swarm_v1_TaskInput, _swarm_v1_Task>
      TaskDraining: MessageTypeDefinition<_swarm_v1_TaskDrainingInput, _swarm_v1_TaskDraining>
      TaskMove: MessageTypeDefinition<_swarm_v1_TaskMoveInput, _swarm_v1_TaskMove>
      TaskSample: MessageTypeDefinition<_swarm_v1_TaskSampleInput, _swarm_v1_TaskSample>
      TaskSpec: MessageTypeDefinition<_swarm_v1_TaskSpecInput, _swarm_v1_TaskSpec>
      TaskStatus: MessageTypeDefinition<_swarm_v1_TaskStatusInput, _swarm_v1_TaskStatus>
      TaskStatusUpdate: MessageTypeDefinition<_swarm_v1_TaskStatusUpdateInput, _swarm_v1_TaskStatusUpdate>
      TestAlertChannelResponse: MessageTypeDefinition<_swarm_v1_TestAlertChannelResponseInput, _swarm_v1_TestAlertChannelResponse>
      TestPathsRequest: MessageTypeDefinition<_swarm_v1_TestPathsRequestInput, _swarm_v1_TestPathsRequest>
      TestPathsResponse: MessageTypeDefinition<_swarm_v1_TestPathsResponseInput, _swarm_v1_TestPathsResponse>
      TestTunnelsRequest: MessageTypeDefinition<_swarm_v1_TestTunnelsRequestInput, _swarm_v1_TestTunnelsRequest>
      TestTunnelsResponse: MessageTypeDefinition<_swarm_v1_TestTunnelsResponseInput, _swarm_v1_TestTunnelsResponse>
      TimelineCopies: SubtypeConstructor<typeof grpc.Client, _swarm_v1_TimelineCopiesClient> & { service: _swarm_v1_TimelineCopiesDefinition }
      TimelineEntry: MessageTypeDefinition<_swarm_v1_TimelineEntryInput, _swarm_v1_TimelineEntry>
      TimelinePage: MessageTypeDefinition<_swarm_v1_TimelinePageInput, _swarm_v1_TimelinePage>
      TimelinePageHead: MessageTypeDefinition<_swarm_v1_TimelinePageHeadInput, _swarm_v1_TimelinePageHead>
      TimelineRequest: MessageTypeDefinition<_swarm_v1_TimelineRequestInput, _swarm_v1_TimelineRequest>
      TimelineResponse: MessageTypeDefinition<_swarm_v1_TimelineResponseInput, _swarm_v1_TimelineResponse>
      TimelineSpan: MessageTypeDefinition<_swarm_v1_TimelineSpanInput, _swarm_v1_TimelineSpan>
      TimelineSpans: MessageTypeDefinition<_swarm_v1_TimelineSpansInput, _swarm_v1_TimelineSpans>
      TlsInfo: MessageTypeDefinition<_swarm_v1_TlsInfoInput, _swarm_v1_TlsInfo>
      TmpfsOptions: MessageTypeDefinition<_swarm_v1_TmpfsOptionsInput, _swarm_v1_TmpfsOptions>
      Traffic: MessageTypeDefinition<_swarm_v1_TrafficInput, _swarm_v1_Traffic>
      Trial: MessageTypeDefinition<_swarm_v1_TrialInput, _swarm_v1_Trial>
      Trouble: MessageTypeDefinition<_swarm_v1_TroubleInput, _swarm_v1_Trouble>
      TunnelDetour: MessageTypeDefinition<_swarm_v1_TunnelDetourInput, _swarm_v1_TunnelDetour>
      TunnelRequest: MessageTypeDefinition<_swarm_v1_TunnelRequestInput, _swarm_v1_TunnelRequest>
      Tunnels: SubtypeConstructor<typeof grpc.Client, _swarm_v1_TunnelsClient> & { service: _swarm_v1_TunnelsDefinition }
      Ulimit: MessageTypeDefinition<_swarm_v1_UlimitInput, _swarm_v1_Ulimit>
      UnfollowStackRequest: MessageTypeDefinition<_swarm_v1_UnfollowStackRequestInput, _swarm_v1_UnfollowStackRequest>
      UnfollowStackResponse: MessageTypeDefinition<_swarm_v1_UnfollowStackResponseInput, _swarm_v1_UnfollowStackResponse>
      UnstoredValues: MessageTypeDefinition<_swarm_v1_UnstoredValuesInput, _swarm_v1_UnstoredValues>
      UpdateBackupTargetRequest: MessageTypeDefinition<_swarm_v1_UpdateBackupTargetRequestInput, _swarm_v1_UpdateBackupTargetRequest>
      UpdateClusterRequest: MessageTypeDefinition<_swarm_v1_UpdateClusterRequestInput, _swarm_v1_UpdateClusterRequest>
      UpdateConfig: MessageTypeDefinition<_swarm_v1_UpdateConfigInput, _swarm_v1_UpdateConfig>
      UpdateConfigRequest: MessageTypeDefinition<_swarm_v1_UpdateConfigRequestInput, _swarm_v1_UpdateConfigRequest>
      UpdateDnsZoneRequest: MessageTypeDefinition<_swarm_v1_UpdateDnsZoneRequestInput, _swarm_v1_UpdateDnsZoneRequest>
      UpdateNodeRequest: MessageTypeDefinition<_swarm_v1_UpdateNodeRequestInput, _swarm_v1_UpdateNodeRequest>
      UpdateSecretRequest: MessageTypeDefinition<_swarm_v1_UpdateSecretRequestInput, _swarm_v1_UpdateSecretRequest>
      UpdateServiceRequest: MessageTypeDefinition<_swarm_v1_UpdateServiceRequestInput, _swarm_v1_UpdateServiceRequest>
      UpdateStatus: MessageTypeDefinition<_swarm_v1_UpdateStatusInput, _swarm_v1_UpdateStatus>
      UpgradePause: MessageTypeDefinition<_swarm_v1_UpgradePauseInput, _swarm_v1_UpgradePause>
      UploadFilesetRequest: MessageTypeDefinition<_swarm_v1_UploadFilesetRequestInput, _swarm_v1_UploadFilesetRequest>
      UploadFilesetResponse: MessageTypeDefinition<_swarm_v1_UploadFilesetResponseInput, _swarm_v1_UploadFilesetResponse>
      UsageBlock: MessageTypeDefinition<_swarm_v1_UsageBlockInput, _swarm_v1_UsageBlock>
      UsageCopies: SubtypeConstructor<typeof grpc.Client, _swarm_v1_UsageCopiesClient> & { service: _swarm_v1_UsageCopiesDefinition }
      UsageLine: MessageTypeDefinition<_swarm_v1_UsageLineInput, _swarm_v1_UsageLine>
      UsagePlace: MessageTypeDefinition<_swarm_v1_UsagePlaceInput, _swarm_v1_UsagePlace>
      UsageSeries: MessageTypeDefinition<_swarm_v1_UsageSeriesInput, _swarm_v1_UsageSeries>
      Use: MessageTypeDefinition<_swarm_v1_UseInput, _swarm_v1_Use>
      UseVolumeRequest: MessageTypeDefinition<_swarm_v1_UseVolumeRequestInput, _swarm_v1_UseVolumeRequest>
      UserList: MessageTypeDefinition<_swarm_v1_UserListInput, _swarm_v1_UserList>
      UsersSecret: MessageTypeDefinition<_swarm_v1_UsersSecretInput, _swarm_v1_UsersSecret>
      VariableFinding: MessageTypeDefinition<_swarm_v1_VariableFindingInput, _swarm_v1_VariableFinding>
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
      WaitingCommit: MessageTypeDefinition<_swarm_v1_WaitingCommitInput, _swarm_v1_WaitingCommit>
      WatchEvent: MessageTypeDefinition<_swarm_v1_WatchEventInput, _swarm_v1_WatchEvent>
      WatchRequest: MessageTypeDefinition<_swarm_v1_WatchRequestInput, _swarm_v1_WatchRequest>
      WayBack: MessageTypeDefinition<_swarm_v1_WayBackInput, _swarm_v1_WayBack>
      Welcome: MessageTypeDefinition<_swarm_v1_WelcomeInput, _swarm_v1_Welcome>
      WithdrawalAck: MessageTypeDefinition<_swarm_v1_WithdrawalAckInput, _swarm_v1_WithdrawalAck>
      WithdrawalRequest: MessageTypeDefinition<_swarm_v1_WithdrawalRequestInput, _swarm_v1_WithdrawalRequest>
      WriteGap: MessageTypeDefinition<_swarm_v1_WriteGapInput, _swarm_v1_WriteGap>
      WriteRecord: MessageTypeDefinition<_swarm_v1_WriteRecordInput, _swarm_v1_WriteRecord>
    }
  }
}

