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

// Original file: proto/store.proto

export const _swarm_v1_Change_Action = {
  create: 'create',
  update: 'update',
  remove: 'remove',
} as const;

export type _swarm_v1_Change_ActionInput =
  | 'create'
  | 0
  | 'update'
  | 1
  | 'remove'
  | 2

export type _swarm_v1_Change_Action = typeof _swarm_v1_Change_Action[keyof typeof _swarm_v1_Change_Action]

export interface ChangeInput {
  'action'?: (_swarm_v1_Change_ActionInput);
  'expected_version'?: (number | string | Long);
  'cluster'?: (_swarm_v1_ClusterInput | null);
  'node'?: (_swarm_v1_NodeInput | null);
  'service'?: (_swarm_v1_ServiceInput | null);
  'task'?: (_swarm_v1_TaskInput | null);
  'secret'?: (_swarm_v1_SecretInput | null);
  'config'?: (_swarm_v1_ConfigInput | null);
  'abridged_task'?: (_swarm_v1_TaskInput | null);
  'network'?: (_swarm_v1_NetworkInput | null);
  'volume'?: (_swarm_v1_VolumeInput | null);
  'backup_target'?: (_swarm_v1_BackupTargetInput | null);
  'service_revision'?: (_swarm_v1_ServiceRevisionInput | null);
  'stack_revision'?: (_swarm_v1_StackRevisionInput | null);
  'incident'?: (_swarm_v1_IncidentInput | null);
  'notice'?: (_swarm_v1_NoticeInput | null);
  'silence'?: (_swarm_v1_SilenceInput | null);
  'alert_channel'?: (_swarm_v1_AlertChannelInput | null);
  'grant'?: (_swarm_v1_GrantInput | null);
  'certificate'?: (_swarm_v1_SiteCertificateInput | null);
  'issuer'?: (_swarm_v1_IssuerInput | null);
  'dns_zone'?: (_swarm_v1_DnsZoneInput | null);
  'stack_backup'?: (_swarm_v1_StackBackupInput | null);
  'variable_set'?: (_swarm_v1_VariableSetInput | null);
  'removed_object'?: (_swarm_v1_RemovedObjectInput | null);
  'stack_definition'?: (_swarm_v1_StackDefinitionInput | null);
  'stack_follow'?: (_swarm_v1_StackFollowInput | null);
  'dataset'?: (_swarm_v1_DatasetInput | null);
  'held_repository'?: (_swarm_v1_HeldRepositoryInput | null);
  'object'?: "cluster"|"node"|"service"|"task"|"secret"|"config"|"abridged_task"|"network"|"volume"|"backup_target"|"service_revision"|"stack_revision"|"incident"|"notice"|"silence"|"alert_channel"|"grant"|"certificate"|"issuer"|"dns_zone"|"stack_backup"|"variable_set"|"removed_object"|"stack_definition"|"stack_follow"|"dataset"|"held_repository";
}

export interface Change {
  'action': (_swarm_v1_Change_Action);
  'expected_version': (number);
  'cluster'?: (_swarm_v1_Cluster | null);
  'node'?: (_swarm_v1_Node | null);
  'service'?: (_swarm_v1_Service | null);
  'task'?: (_swarm_v1_Task | null);
  'secret'?: (_swarm_v1_Secret | null);
  'config'?: (_swarm_v1_Config | null);
  'abridged_task'?: (_swarm_v1_Task | null);
  'network'?: (_swarm_v1_Network | null);
  'volume'?: (_swarm_v1_Volume | null);
  'backup_target'?: (_swarm_v1_BackupTarget | null);
  'service_revision'?: (_swarm_v1_ServiceRevision | null);
  'stack_revision'?: (_swarm_v1_StackRevision | null);
  'incident'?: (_swarm_v1_Incident | null);
  'notice'?: (_swarm_v1_Notice | null);
  'silence'?: (_swarm_v1_Silence | null);
  'alert_channel'?: (_swarm_v1_AlertChannel | null);
  'grant'?: (_swarm_v1_Grant | null);
  'certificate'?: (_swarm_v1_SiteCertificate | null);
  'issuer'?: (_swarm_v1_Issuer | null);
  'dns_zone'?: (_swarm_v1_DnsZone | null);
  'stack_backup'?: (_swarm_v1_StackBackup | null);
  'variable_set'?: (_swarm_v1_VariableSet | null);
  'removed_object'?: (_swarm_v1_RemovedObject | null);
  'stack_definition'?: (_swarm_v1_StackDefinition | null);
  'stack_follow'?: (_swarm_v1_StackFollow | null);
  'dataset'?: (_swarm_v1_Dataset | null);
  'held_repository'?: (_swarm_v1_HeldRepository | null);
}
