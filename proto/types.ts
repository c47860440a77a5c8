/**
 * The cluster's objects as the rest of the code sees them: the generated types, in which the parts that always exist
 * are never null. `objects.ts` creates such values.
 */
import type { Network as NetworkMessage } from './gen/swarm/v1/Network.js';
import type { Config as ConfigMessage } from './gen/swarm/v1/Config.js';
import type { SecondaryBackups } from './gen/swarm/v1/SecondaryBackups.js';
import type { SecondarySets } from './gen/swarm/v1/SecondarySets.js';
import type { Secret as SecretMessage } from './gen/swarm/v1/Secret.js';
import type { Cluster as ClusterMessage } from './gen/swarm/v1/Cluster.js';
import type { ContainerSpec } from './gen/swarm/v1/ContainerSpec.js';
import type { Node as NodeMessage } from './gen/swarm/v1/Node.js';
import type { NodeDescription as NodeDescriptionMessage } from './gen/swarm/v1/NodeDescription.js';
import type { Service as ServiceMessage } from './gen/swarm/v1/Service.js';
import type { ServiceSpec as ServiceSpecMessage } from './gen/swarm/v1/ServiceSpec.js';
import type { SetManifest as SetManifestMessage } from './gen/swarm/v1/SetManifest.js';
import type { SetVolume as SetVolumeMessage } from './gen/swarm/v1/SetVolume.js';
import type { RemovedObject as RemovedObjectMessage } from './gen/swarm/v1/RemovedObject.js';
import type { StackBackup as StackBackupMessage } from './gen/swarm/v1/StackBackup.js';
import type { StackOperation as StackOperationMessage } from './gen/swarm/v1/StackOperation.js';
import type { VariableSet as VariableSetMessage } from './gen/swarm/v1/VariableSet.js';
import type { Task as TaskMessage } from './gen/swarm/v1/Task.js';
import type { TaskSpec as TaskSpecMessage } from './gen/swarm/v1/TaskSpec.js';
import type { Volume as VolumeMessage } from './gen/swarm/v1/Volume.js';
import type { BackupTarget as BackupTargetMessage } from './gen/swarm/v1/BackupTarget.js';
import type { ServiceRevision as ServiceRevisionMessage } from './gen/swarm/v1/ServiceRevision.js';
import type { StackDefinition as StackDefinitionMessage } from './gen/swarm/v1/StackDefinition.js';
import type { StackRevision as StackRevisionMessage } from './gen/swarm/v1/StackRevision.js';
import type { Incident as IncidentMessage } from './gen/swarm/v1/Incident.js';
import type { Notice as NoticeMessage } from './gen/swarm/v1/Notice.js';
import type { Silence as SilenceMessage } from './gen/swarm/v1/Silence.js';
import type { AlertChannel as AlertChannelMessage } from './gen/swarm/v1/AlertChannel.js';
import type { Issuer as IssuerMessage } from './gen/swarm/v1/Issuer.js';
import type { DnsZone as DnsZoneMessage } from './gen/swarm/v1/DnsZone.js';
import type { DnsZoneSpec as DnsZoneSpecMessage } from './gen/swarm/v1/DnsZoneSpec.js';
import type { SiteCertificate as SiteCertificateMessage } from './gen/swarm/v1/SiteCertificate.js';
import type { Grant as GrantMessage } from './gen/swarm/v1/Grant.js';
import type { FollowAttempt as FollowAttemptMessage } from './gen/swarm/v1/FollowAttempt.js';
import type { Dataset as DatasetMessage } from './gen/swarm/v1/Dataset.js';
import type { HeldRepository as HeldRepositoryMessage } from './gen/swarm/v1/HeldRepository.js';
import type { StackFollow as StackFollowMessage } from './gen/swarm/v1/StackFollow.js';
import type { Resources } from './gen/swarm/v1/Resources.js';
import type { Platform } from './gen/swarm/v1/Platform.js';
import type { EngineDescription } from './gen/swarm/v1/EngineDescription.js';

/** `Message` in which the fields `Keys` are never null. */
type WithNonNull<Message, Keys extends keyof Message> = Omit<Message, Keys> & {
  [K in Keys]-?: NonNullable<Message[K]>;
};
/** `Message` with some fields of a narrower type. */
type Override<Message, Fields> = Omit<Message, keyof Fields> & Fields;

export type TaskSpec = Override<TaskSpecMessage, { container_spec: ContainerSpec }>;
export type ServiceSpec = Override<WithNonNull<ServiceSpecMessage, 'mode'>, { task_template: TaskSpec }>;
export type Service = Override<
  WithNonNull<ServiceMessage, 'version' | 'spec_version'>,
  { spec: ServiceSpec; previous_spec: ServiceSpec | null }
>;
export type Task = Override<WithNonNull<TaskMessage, 'version' | 'spec_version' | 'status'>, { spec: TaskSpec }>;
export type NodeDescription = Override<
  NodeDescriptionMessage,
  { platform: Platform; resources: Resources; engine: EngineDescription }
>;
/** `description` is null until the node's agent has reported for the first time. */
export type Node = Override<
  WithNonNull<NodeMessage, 'version' | 'spec' | 'status' | 'certificate'>,
  { description: NodeDescription | null }
>;
export type Cluster = WithNonNull<ClusterMessage, 'version' | 'spec' | 'root_ca'>;
export type Secret = WithNonNull<SecretMessage, 'version' | 'spec'>;
export type Config = WithNonNull<ConfigMessage, 'version' | 'spec'>;
/** `state` is null until the allocator has set it. */
export type Network = WithNonNull<NetworkMessage, 'version' | 'spec'>;
export type Volume = Override<
  WithNonNull<VolumeMessage, 'version' | 'policy' | 'backup_status'>,
  { secondary: WithNonNull<SecondaryBackups, 'status'> | null }
>;
/** A place that stores backups: S3, SFTP or a folder. */
export type BackupTarget = WithNonNull<BackupTargetMessage, 'version' | 'spec' | 'managers_status'>;
/** A stored version of a service, to which a rollback can return. */
export type ServiceRevision = Override<
  WithNonNull<ServiceRevisionMessage, 'version' | 'spec_version'>,
  { spec: ServiceSpec }
>;
export type StackRevision = Override<WithNonNull<StackRevisionMessage, 'version'>, { services: ServiceSpec[] }>;
export type StackDefinition = WithNonNull<StackDefinitionMessage, 'version' | 'files'>;
/** A removed service, secret, config or network, kept so that a rollback can recover it. */
export type RemovedObject = Override<
  WithNonNull<RemovedObjectMessage, 'version'>,
  { service: Service | null; secret: Secret | null; config: Config | null; network: Network | null }
>;
/** An open alert: a group of problems with one cause that the cluster's health monitoring has detected. */
export type Incident = WithNonNull<IncidentMessage, 'version'>;
/** An alert message that waits for delivery to the alert channels. */
export type Notice = WithNonNull<NoticeMessage, 'version'>;
export type Silence = WithNonNull<SilenceMessage, 'version'>;
export type AlertChannel = WithNonNull<AlertChannelMessage, 'version' | 'spec' | 'status'>;
/** The name, role and expiry of a user's certificate or sign-in. */
export type Grant = WithNonNull<GrantMessage, 'version'>;
/** The TLS certificate for a host name that the reverse proxy serves. */
export type SiteCertificate = WithNonNull<SiteCertificateMessage, 'version'>;
/** An authority that signs those TLS certificates. */
export type Issuer = WithNonNull<IssuerMessage, 'version'>;
export type DnsZoneSpec = WithNonNull<DnsZoneSpecMessage, 'access'>;
export type DnsZone = Override<WithNonNull<DnsZoneMessage, 'version' | 'status'>, { spec: DnsZoneSpec }>;
/** A volume in a backup set, which is the backup of a whole stack. */
export type SetVolume = WithNonNull<SetVolumeMessage, 'policy' | 'backup'>;
/** A backup or restore of a whole stack. Its `set` is the backup set: the backup of a stack as of one moment. */
export type StackOperation = Override<
  WithNonNull<StackOperationMessage, 'set'>,
  { services: Service[]; volumes: SetVolume[] }
>;
export type StackBackup = Override<
  WithNonNull<StackBackupMessage, 'version' | 'status'>,
  {
    operation: StackOperation | null;
    history: StackOperation[];
    secondary: Override<WithNonNull<SecondarySets, 'status'>, { history: StackOperation[] }> | null;
  }
>;
/** The deploy of one commit of a followed branch. */
export type FollowAttempt = WithNonNull<FollowAttemptMessage, 'commit'>;
/** The git branch that a stack follows, and how far it is deployed. */
export type StackFollow = Override<
  WithNonNull<StackFollowMessage, 'version' | 'spec'>,
  { attempt: FollowAttempt | null; earlier: FollowAttempt[] }
>;
export type { FollowPause } from './gen/swarm/v1/FollowPause.js';
export type { WaitingCommit } from './gen/swarm/v1/WaitingCommit.js';
export type { FollowSpec } from './gen/swarm/v1/FollowSpec.js';
export type { GitCommit } from './gen/swarm/v1/GitCommit.js';
/** The variables that the cluster stores for one stack. */
export type VariableSet = WithNonNull<VariableSetMessage, 'version'>;
export type { AppUpgrade } from './gen/swarm/v1/AppUpgrade.js';
export type { AppUpgradeGate } from './gen/swarm/v1/AppUpgradeGate.js';
export type { EnvironmentRecipe } from './gen/swarm/v1/EnvironmentRecipe.js';
export type { StoredVariable } from './gen/swarm/v1/StoredVariable.js';
export type { VariableList } from './gen/swarm/v1/VariableList.js';
export type { VariableReference } from './gen/swarm/v1/VariableReference.js';
export type { VariableSetting } from './gen/swarm/v1/VariableSetting.js';
/** The list of everything in a backup set. */
export type SetManifest = Override<
  WithNonNull<SetManifestMessage, 'set'>,
  { services: Service[]; networks: Network[]; secrets: Secret[]; configs: Config[]; volumes: SetVolume[] }
>;
export type { BackupSet } from './gen/swarm/v1/BackupSet.js';
export type { SetPin } from './gen/swarm/v1/SetPin.js';
export type { StackBackupPolicy } from './gen/swarm/v1/StackBackupPolicy.js';
export type { IssuedCertificate } from './gen/swarm/v1/IssuedCertificate.js';
export type { Route } from './gen/swarm/v1/Route.js';

export type { ContainerSpec, Resources, Platform, EngineDescription };
export type { ConfigReference } from './gen/swarm/v1/ConfigReference.js';
export type { ConfigSpec } from './gen/swarm/v1/ConfigSpec.js';
export type { ClusterSpec } from './gen/swarm/v1/ClusterSpec.js';
export type { ContainerStatus } from './gen/swarm/v1/ContainerStatus.js';
export type { DeviceMapping } from './gen/swarm/v1/DeviceMapping.js';
export type { DeviceRequest } from './gen/swarm/v1/DeviceRequest.js';
export type { DnsConfig } from './gen/swarm/v1/DnsConfig.js';
export type { Driver } from './gen/swarm/v1/Driver.js';
export type { GenericResource } from './gen/swarm/v1/GenericResource.js';
export type { NamedGenericResource } from './gen/swarm/v1/NamedGenericResource.js';
export type { ReadyCheck } from './gen/swarm/v1/ReadyCheck.js';
export type { Relocation } from './gen/swarm/v1/Relocation.js';
export type { SecretReference } from './gen/swarm/v1/SecretReference.js';
export type { SecretSpec } from './gen/swarm/v1/SecretSpec.js';
export type { ServiceDependency } from './gen/swarm/v1/ServiceDependency.js';
export type { EndpointSpec } from './gen/swarm/v1/EndpointSpec.js';
export type { HealthConfig } from './gen/swarm/v1/HealthConfig.js';
export type { HostPath } from './gen/swarm/v1/HostPath.js';
export type Dataset = WithNonNull<DatasetMessage, 'version' | 'location'>;
export type HeldRepository = WithNonNull<HeldRepositoryMessage, 'version'>;
export type { BackupOptOut } from './gen/swarm/v1/BackupOptOut.js';
export type { BackupSkip } from './gen/swarm/v1/BackupSkip.js';
export type { DatasetWriter } from './gen/swarm/v1/DatasetWriter.js';
export type { DatasetUse } from './gen/swarm/v1/DatasetUse.js';
export type { WriteRecord } from './gen/swarm/v1/WriteRecord.js';
export type { ManagerStatus } from './gen/swarm/v1/ManagerStatus.js';
export type { Mount } from './gen/swarm/v1/Mount.js';
export type { AttachedContainer } from './gen/swarm/v1/AttachedContainer.js';
export type { Endpoint } from './gen/swarm/v1/Endpoint.js';
export type { IpamConfig } from './gen/swarm/v1/IpamConfig.js';
export type { NetworkAttachment } from './gen/swarm/v1/NetworkAttachment.js';
export type { NetworkAttachmentConfig } from './gen/swarm/v1/NetworkAttachmentConfig.js';
export type { NetworkSpec } from './gen/swarm/v1/NetworkSpec.js';
export type { NetworkState } from './gen/swarm/v1/NetworkState.js';
export type { NodeSpec } from './gen/swarm/v1/NodeSpec.js';
export type { NodeStatus } from './gen/swarm/v1/NodeStatus.js';
export type { Placement } from './gen/swarm/v1/Placement.js';
export type { PortConfig } from './gen/swarm/v1/PortConfig.js';
export type { ResourceRequirements } from './gen/swarm/v1/ResourceRequirements.js';
export type { RestartPolicy } from './gen/swarm/v1/RestartPolicy.js';
export type { TaskStatus } from './gen/swarm/v1/TaskStatus.js';
export type { Privileges } from './gen/swarm/v1/Privileges.js';
export type { Ulimit } from './gen/swarm/v1/Ulimit.js';
export type { FileTarget } from './gen/swarm/v1/FileTarget.js';
export type { Canary } from './gen/swarm/v1/Canary.js';
export type { CanaryStatus } from './gen/swarm/v1/CanaryStatus.js';
export type { UpdateConfig } from './gen/swarm/v1/UpdateConfig.js';
export type { UpdateStatus } from './gen/swarm/v1/UpdateStatus.js';
export type { BackupChoice } from './gen/swarm/v1/BackupChoice.js';
export type { BackupCredentials } from './gen/swarm/v1/BackupCredentials.js';
export type { BackupPolicy } from './gen/swarm/v1/BackupPolicy.js';
export type { StandbyStatus } from './gen/swarm/v1/StandbyStatus.js';
export type { ArchiveStatus } from './gen/swarm/v1/ArchiveStatus.js';
export type { BackupRetention } from './gen/swarm/v1/BackupRetention.js';
export type { BackupStatus } from './gen/swarm/v1/BackupStatus.js';
export type { WriteGap } from './gen/swarm/v1/WriteGap.js';
export type { BackupTargetSpec } from './gen/swarm/v1/BackupTargetSpec.js';
export type { CopySuccessor } from './gen/swarm/v1/CopySuccessor.js';
export type { VolumeCopy } from './gen/swarm/v1/VolumeCopy.js';
export type { VolumeOperation } from './gen/swarm/v1/VolumeOperation.js';
export type { VolumePolicy } from './gen/swarm/v1/VolumePolicy.js';
export type { VolumeProgress } from './gen/swarm/v1/VolumeProgress.js';

export type { _swarm_v1_VolumePolicy_OnLoss as OnLoss } from './gen/swarm/v1/VolumePolicy.js';
export type { _swarm_v1_Task_State as TaskState } from './gen/swarm/v1/Task.js';
export type { _swarm_v1_NodeSpec_Role as NodeRole } from './gen/swarm/v1/NodeSpec.js';
export type { _swarm_v1_NodeSpec_Availability as Availability } from './gen/swarm/v1/NodeSpec.js';
export type { _swarm_v1_NodeStatus_State as NodeState } from './gen/swarm/v1/NodeStatus.js';
export type { Confinement } from './gen/swarm/v1/Confinement.js';
