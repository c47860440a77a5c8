// Original file: proto/store.proto

import type { ClusterInput as _swarm_v1_ClusterInput, Cluster as _swarm_v1_Cluster } from '../../swarm/v1/Cluster.js';
import type { NodeInput as _swarm_v1_NodeInput, Node as _swarm_v1_Node } from '../../swarm/v1/Node.js';
import type { ServiceInput as _swarm_v1_ServiceInput, Service as _swarm_v1_Service } from '../../swarm/v1/Service.js';
import type { TaskInput as _swarm_v1_TaskInput, Task as _swarm_v1_Task } from '../../swarm/v1/Task.js';
import type { SecretInput as _swarm_v1_SecretInput, Secret as _swarm_v1_Secret } from '../../swarm/v1/Secret.js';
import type { ConfigInput as _swarm_v1_ConfigInput, Config as _swarm_v1_Config } from '../../swarm/v1/Config.js';
import type { NetworkInput as _swarm_v1_NetworkInput, Network as _swarm_v1_Network } from '../../swarm/v1/Network.js';
import type { VolumeInput as _swarm_v1_VolumeInput, Volume as _swarm_v1_Volume } from '../../swarm/v1/Volume.js';
import type { BackupTargetInput as _swarm_v1_BackupTargetInput, BackupTarget as _swarm_v1_BackupTarget } from '../../swarm/v1/BackupTarget.js';
import type { ServiceRevisionInput as _swarm_v1_ServiceRevisionInput, ServiceRevision as _swarm_v1_ServiceRevision } from '../../swarm/v1/ServiceRevision.js';
import type { StackRevisionInput as _swarm_v1_StackRevisionInput, StackRevision as _swarm_v1_StackRevision } from '../../swarm/v1/StackRevision.js';
import type { IncidentInput as _swarm_v1_IncidentInput, Incident as _swarm_v1_Incident } from '../../swarm/v1/Incident.js';
import type { NoticeInput as _swarm_v1_NoticeInput, Notice as _swarm_v1_Notice } from '../../swarm/v1/Notice.js';
import type { SilenceInput as _swarm_v1_SilenceInput, Silence as _swarm_v1_Silence } from '../../swarm/v1/Silence.js';
import type { AlertChannelInput as _swarm_v1_AlertChannelInput, AlertChannel as _swarm_v1_AlertChannel } from '../../swarm/v1/AlertChannel.js';
import type { GrantInput as _swarm_v1_GrantInput, Grant as _swarm_v1_Grant } from '../../swarm/v1/Grant.js';
import type { SiteCertificateInput as _swarm_v1_SiteCertificateInput, SiteCertificate as _swarm_v1_SiteCertificate } from '../../swarm/v1/SiteCertificate.js';
import type { IssuerInput as _swarm_v1_IssuerInput, Issuer as _swarm_v1_Issuer } from '../../swarm/v1/Issuer.js';
import type { DnsZoneInput as _swarm_v1_DnsZoneInput, DnsZone as _swarm_v1_DnsZone } from '../../swarm/v1/DnsZone.js';
import type { StackBackupInput as _swarm_v1_StackBackupInput, StackBackup as _swarm_v1_StackBackup } from '../../swarm/v1/StackBackup.js';
import type { VariableSetInput as _swarm_v1_VariableSetInput, VariableSet as _swarm_v1_VariableSet } from '../../swarm/v1/VariableSet.js';
import type { RemovedObjectInput as _swarm_v1_RemovedObjectInput, RemovedObject as _swarm_v1_RemovedObject } from '../../swarm/v1/RemovedObject.js';
import type { StackDefinitionInput as _swarm_v1_StackDefinitionInput, StackDefinition as _swarm_v1_StackDefinition } from '../../swarm/v1/StackDefinition.js';
import type { StackFollowInput as _swarm_v1_StackFollowInput, StackFollow as _swarm_v1_StackFollow } from '../../swarm/v1/StackFollow.js';
import type { DatasetInput as _swarm_v1_DatasetInput, Dataset as _swarm_v1_Dataset } from '../../swarm/v1/Dataset.js';
import type { HeldRepositoryInput as _swarm_v1_HeldRepositoryInput, HeldRepository as _swarm_v1_HeldRepository } from '../../swarm/v1/HeldRepository.js';
import type { Long } from '@grpc/proto-loader';

export interface StoreSnapshotInput {
  'index'?: (number | string | Long);
  'clusters'?: (_swarm_v1_ClusterInput)[];
  'nodes'?: (_swarm_v1_NodeInput)[];
  'services'?: (_swarm_v1_ServiceInput)[];
  'tasks'?: (_swarm_v1_TaskInput)[];
  'secrets'?: (_swarm_v1_SecretInput)[];
  'configs'?: (_swarm_v1_ConfigInput)[];
  'networks'?: (_swarm_v1_NetworkInput)[];
  'volumes'?: (_swarm_v1_VolumeInput)[];
  'backup_targets'?: (_swarm_v1_BackupTargetInput)[];
  'service_revisions'?: (_swarm_v1_ServiceRevisionInput)[];
  'stack_revisions'?: (_swarm_v1_StackRevisionInput)[];
  'incidents'?: (_swarm_v1_IncidentInput)[];
  'notices'?: (_swarm_v1_NoticeInput)[];
  'silences'?: (_swarm_v1_SilenceInput)[];
  'alert_channels'?: (_swarm_v1_AlertChannelInput)[];
  'grants'?: (_swarm_v1_GrantInput)[];
  'certificates'?: (_swarm_v1_SiteCertificateInput)[];
  'issuers'?: (_swarm_v1_IssuerInput)[];
  'dns_zones'?: (_swarm_v1_DnsZoneInput)[];
  'stack_backups'?: (_swarm_v1_StackBackupInput)[];
  'variable_sets'?: (_swarm_v1_VariableSetInput)[];
  'removed_objects'?: (_swarm_v1_RemovedObjectInput)[];
  'stack_definitions'?: (_swarm_v1_StackDefinitionInput)[];
  'stack_follows'?: (_swarm_v1_StackFollowInput)[];
  'datasets'?: (_swarm_v1_DatasetInput)[];
  'held_repositories'?: (_swarm_v1_HeldRepositoryInput)[];
}

export interface StoreSnapshot {
  'index': (number);
  'clusters': (_swarm_v1_Cluster)[];
  'nodes': (_swarm_v1_Node)[];
  'services': (_swarm_v1_Service)[];
  'tasks': (_swarm_v1_Task)[];
  'secrets': (_swarm_v1_Secret)[];
  'configs': (_swarm_v1_Config)[];
  'networks': (_swarm_v1_Network)[];
  'volumes': (_swarm_v1_Volume)[];
  'backup_targets': (_swarm_v1_BackupTarget)[];
  'service_revisions': (_swarm_v1_ServiceRevision)[];
  'stack_revisions': (_swarm_v1_StackRevision)[];
  'incidents': (_swarm_v1_Incident)[];
  'notices': (_swarm_v1_Notice)[];
  'silences': (_swarm_v1_Silence)[];
  'alert_channels': (_swarm_v1_AlertChannel)[];
  'grants': (_swarm_v1_Grant)[];
  'certificates': (_swarm_v1_SiteCertificate)[];
  'issuers': (_swarm_v1_Issuer)[];
  'dns_zones': (_swarm_v1_DnsZone)[];
  'stack_backups': (_swarm_v1_StackBackup)[];
  'variable_sets': (_swarm_v1_VariableSet)[];
  'removed_objects': (_swarm_v1_RemovedObject)[];
  'stack_definitions': (_swarm_v1_StackDefinition)[];
  'stack_follows': (_swarm_v1_StackFollow)[];
  'datasets': (_swarm_v1_Dataset)[];
  'held_repositories': (_swarm_v1_HeldRepository)[];
}
