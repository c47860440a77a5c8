import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { ArchiveStatusInput as _swarm_v1_ArchiveStatusInput, ArchiveStatus as _swarm_v1_ArchiveStatus } from './swarm/v1/ArchiveStatus.js';
import type { BackupChoiceInput as _swarm_v1_BackupChoiceInput, BackupChoice as _swarm_v1_BackupChoice } from './swarm/v1/BackupChoice.js';
import type { BackupCredentialsInput as _swarm_v1_BackupCredentialsInput, BackupCredentials as _swarm_v1_BackupCredentials } from './swarm/v1/BackupCredentials.js';
import type { BackupPolicyInput as _swarm_v1_BackupPolicyInput, BackupPolicy as _swarm_v1_BackupPolicy } from './swarm/v1/BackupPolicy.js';
import type { BackupRetentionInput as _swarm_v1_BackupRetentionInput, BackupRetention as _swarm_v1_BackupRetention } from './swarm/v1/BackupRetention.js';
import type { BackupStatusInput as _swarm_v1_BackupStatusInput, BackupStatus as _swarm_v1_BackupStatus } from './swarm/v1/BackupStatus.js';
import type { BackupTargetInput as _swarm_v1_BackupTargetInput, BackupTarget as _swarm_v1_BackupTarget } from './swarm/v1/BackupTarget.js';
import type { BackupTargetSpecInput as _swarm_v1_BackupTargetSpecInput, BackupTargetSpec as _swarm_v1_BackupTargetSpec } from './swarm/v1/BackupTargetSpec.js';
import type { ListVolumesRequestInput as _swarm_v1_ListVolumesRequestInput, ListVolumesRequest as _swarm_v1_ListVolumesRequest } from './swarm/v1/ListVolumesRequest.js';
import type { ListVolumesResponseInput as _swarm_v1_ListVolumesResponseInput, ListVolumesResponse as _swarm_v1_ListVolumesResponse } from './swarm/v1/ListVolumesResponse.js';
import type { MeasureVolumesResponseInput as _swarm_v1_MeasureVolumesResponseInput, MeasureVolumesResponse as _swarm_v1_MeasureVolumesResponse } from './swarm/v1/MeasureVolumesResponse.js';
import type { MovePreviewInput as _swarm_v1_MovePreviewInput, MovePreview as _swarm_v1_MovePreview } from './swarm/v1/MovePreview.js';
import type { MoveVolumeRequestInput as _swarm_v1_MoveVolumeRequestInput, MoveVolumeRequest as _swarm_v1_MoveVolumeRequest } from './swarm/v1/MoveVolumeRequest.js';
import type { NoteVolumeCopyResponseInput as _swarm_v1_NoteVolumeCopyResponseInput, NoteVolumeCopyResponse as _swarm_v1_NoteVolumeCopyResponse } from './swarm/v1/NoteVolumeCopyResponse.js';
import type { RemoveVolumeCopyRequestInput as _swarm_v1_RemoveVolumeCopyRequestInput, RemoveVolumeCopyRequest as _swarm_v1_RemoveVolumeCopyRequest } from './swarm/v1/RemoveVolumeCopyRequest.js';
import type { RemoveVolumeCopyResponseInput as _swarm_v1_RemoveVolumeCopyResponseInput, RemoveVolumeCopyResponse as _swarm_v1_RemoveVolumeCopyResponse } from './swarm/v1/RemoveVolumeCopyResponse.js';
import type { ServiceDowntimeInput as _swarm_v1_ServiceDowntimeInput, ServiceDowntime as _swarm_v1_ServiceDowntime } from './swarm/v1/ServiceDowntime.js';
import type { StackBackupPolicyInput as _swarm_v1_StackBackupPolicyInput, StackBackupPolicy as _swarm_v1_StackBackupPolicy } from './swarm/v1/StackBackupPolicy.js';
import type { StandbyCloneInput as _swarm_v1_StandbyCloneInput, StandbyClone as _swarm_v1_StandbyClone } from './swarm/v1/StandbyClone.js';
import type { StandbyStatusInput as _swarm_v1_StandbyStatusInput, StandbyStatus as _swarm_v1_StandbyStatus } from './swarm/v1/StandbyStatus.js';
import type { SuspectBackupInput as _swarm_v1_SuspectBackupInput, SuspectBackup as _swarm_v1_SuspectBackup } from './swarm/v1/SuspectBackup.js';
import type { UseVolumeRequestInput as _swarm_v1_UseVolumeRequestInput, UseVolumeRequest as _swarm_v1_UseVolumeRequest } from './swarm/v1/UseVolumeRequest.js';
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
      ArchiveStatus: MessageTypeDefinition<_swarm_v1_ArchiveStatusInput, _swarm_v1_ArchiveStatus>
      BackupChoice: MessageTypeDefinition<_swarm_v1_BackupChoiceInput, _swarm_v1_BackupChoice>
      BackupCredentials: MessageTypeDefinition<_swarm_v1_BackupCredentialsInput, _swarm_v1_BackupCredentials>
      BackupPolicy: MessageTypeDefinition<_swarm_v1_BackupPolicyInput, _swarm_v1_BackupPolicy>
      BackupRetention: MessageTypeDefinition<_swarm_v1_BackupRetentionInput, _swarm_v1_BackupRetention>
      BackupStatus: MessageTypeDefinition<_swarm_v1_BackupStatusInput, _swarm_v1_BackupStatus>
      BackupTarget: MessageTypeDefinition<_swarm_v1_BackupTargetInput, _swarm_v1_BackupTarget>
      BackupTargetSpec: MessageTypeDefinition<_swarm_v1_BackupTargetSpecInput, _swarm_v1_BackupTargetSpec>
      ListVolumesRequest: MessageTypeDefinition<_swarm_v1_ListVolumesRequestInput, _swarm_v1_ListVolumesRequest>
      ListVolumesResponse: MessageTypeDefinition<_swarm_v1_ListVolumesResponseInput, _swarm_v1_ListVolumesResponse>
      MeasureVolumesResponse: MessageTypeDefinition<_swarm_v1_MeasureVolumesResponseInput, _swarm_v1_MeasureVolumesResponse>
      MovePreview: MessageTypeDefinition<_swarm_v1_MovePreviewInput, _swarm_v1_MovePreview>
      MoveVolumeRequest: MessageTypeDefinition<_swarm_v1_MoveVolumeRequestInput, _swarm_v1_MoveVolumeRequest>
      NoteVolumeCopyResponse: MessageTypeDefinition<_swarm_v1_NoteVolumeCopyResponseInput, _swarm_v1_NoteVolumeCopyResponse>
      RemoveVolumeCopyRequest: MessageTypeDefinition<_swarm_v1_RemoveVolumeCopyRequestInput, _swarm_v1_RemoveVolumeCopyRequest>
      RemoveVolumeCopyResponse: MessageTypeDefinition<_swarm_v1_RemoveVolumeCopyResponseInput, _swarm_v1_RemoveVolumeCopyResponse>
      ServiceDowntime: MessageTypeDefinition<_swarm_v1_ServiceDowntimeInput, _swarm_v1_ServiceDowntime>
      StackBackupPolicy: MessageTypeDefinition<_swarm_v1_StackBackupPolicyInput, _swarm_v1_StackBackupPolicy>
      StandbyClone: MessageTypeDefinition<_swarm_v1_StandbyCloneInput, _swarm_v1_StandbyClone>
      StandbyStatus: MessageTypeDefinition<_swarm_v1_StandbyStatusInput, _swarm_v1_StandbyStatus>
      SuspectBackup: MessageTypeDefinition<_swarm_v1_SuspectBackupInput, _swarm_v1_SuspectBackup>
      UseVolumeRequest: MessageTypeDefinition<_swarm_v1_UseVolumeRequestInput, _swarm_v1_UseVolumeRequest>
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

