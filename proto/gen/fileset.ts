import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { CommitFilesetsRequestInput as _swarm_v1_CommitFilesetsRequestInput, CommitFilesetsRequest as _swarm_v1_CommitFilesetsRequest } from './swarm/v1/CommitFilesetsRequest.js';
import type { CommitFilesetsResponseInput as _swarm_v1_CommitFilesetsResponseInput, CommitFilesetsResponse as _swarm_v1_CommitFilesetsResponse } from './swarm/v1/CommitFilesetsResponse.js';
import type { FilesetChunkInput as _swarm_v1_FilesetChunkInput, FilesetChunk as _swarm_v1_FilesetChunk } from './swarm/v1/FilesetChunk.js';
import type { FilesetRefInput as _swarm_v1_FilesetRefInput, FilesetRef as _swarm_v1_FilesetRef } from './swarm/v1/FilesetRef.js';
import type { FilesetsClient as _swarm_v1_FilesetsClient, FilesetsDefinition as _swarm_v1_FilesetsDefinition } from './swarm/v1/Filesets.js';
import type { FindProjectVolumesRequestInput as _swarm_v1_FindProjectVolumesRequestInput, FindProjectVolumesRequest as _swarm_v1_FindProjectVolumesRequest } from './swarm/v1/FindProjectVolumesRequest.js';
import type { FindProjectVolumesResponseInput as _swarm_v1_FindProjectVolumesResponseInput, FindProjectVolumesResponse as _swarm_v1_FindProjectVolumesResponse } from './swarm/v1/FindProjectVolumesResponse.js';
import type { FolderVersionInput as _swarm_v1_FolderVersionInput, FolderVersion as _swarm_v1_FolderVersion } from './swarm/v1/FolderVersion.js';
import type { MergeConflictInput as _swarm_v1_MergeConflictInput, MergeConflict as _swarm_v1_MergeConflict } from './swarm/v1/MergeConflict.js';
import type { PreviewFilesetRequestInput as _swarm_v1_PreviewFilesetRequestInput, PreviewFilesetRequest as _swarm_v1_PreviewFilesetRequest } from './swarm/v1/PreviewFilesetRequest.js';
import type { PreviewFilesetResponseInput as _swarm_v1_PreviewFilesetResponseInput, PreviewFilesetResponse as _swarm_v1_PreviewFilesetResponse } from './swarm/v1/PreviewFilesetResponse.js';
import type { ProjectVersionsInput as _swarm_v1_ProjectVersionsInput, ProjectVersions as _swarm_v1_ProjectVersions } from './swarm/v1/ProjectVersions.js';
import type { ProjectVolumeInput as _swarm_v1_ProjectVolumeInput, ProjectVolume as _swarm_v1_ProjectVolume } from './swarm/v1/ProjectVolume.js';
import type { ReadFilesetRequestInput as _swarm_v1_ReadFilesetRequestInput, ReadFilesetRequest as _swarm_v1_ReadFilesetRequest } from './swarm/v1/ReadFilesetRequest.js';
import type { ReplicateFilesetResponseInput as _swarm_v1_ReplicateFilesetResponseInput, ReplicateFilesetResponse as _swarm_v1_ReplicateFilesetResponse } from './swarm/v1/ReplicateFilesetResponse.js';
import type { UploadFilesetRequestInput as _swarm_v1_UploadFilesetRequestInput, UploadFilesetRequest as _swarm_v1_UploadFilesetRequest } from './swarm/v1/UploadFilesetRequest.js';
import type { UploadFilesetResponseInput as _swarm_v1_UploadFilesetResponseInput, UploadFilesetResponse as _swarm_v1_UploadFilesetResponse } from './swarm/v1/UploadFilesetResponse.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  swarm: {
    v1: {
      CommitFilesetsRequest: MessageTypeDefinition<_swarm_v1_CommitFilesetsRequestInput, _swarm_v1_CommitFilesetsRequest>
      CommitFilesetsResponse: MessageTypeDefinition<_swarm_v1_CommitFilesetsResponseInput, _swarm_v1_CommitFilesetsResponse>
      FilesetChunk: MessageTypeDefinition<_swarm_v1_FilesetChunkInput, _swarm_v1_FilesetChunk>
      FilesetRef: MessageTypeDefinition<_swarm_v1_FilesetRefInput, _swarm_v1_FilesetRef>
      Filesets: SubtypeConstructor<typeof grpc.Client, _swarm_v1_FilesetsClient> & { service: _swarm_v1_FilesetsDefinition }
      FindProjectVolumesRequest: MessageTypeDefinition<_swarm_v1_FindProjectVolumesRequestInput, _swarm_v1_FindProjectVolumesRequest>
      FindProjectVolumesResponse: MessageTypeDefinition<_swarm_v1_FindProjectVolumesResponseInput, _swarm_v1_FindProjectVolumesResponse>
      FolderVersion: MessageTypeDefinition<_swarm_v1_FolderVersionInput, _swarm_v1_FolderVersion>
      MergeConflict: MessageTypeDefinition<_swarm_v1_MergeConflictInput, _swarm_v1_MergeConflict>
      PreviewFilesetRequest: MessageTypeDefinition<_swarm_v1_PreviewFilesetRequestInput, _swarm_v1_PreviewFilesetRequest>
      PreviewFilesetResponse: MessageTypeDefinition<_swarm_v1_PreviewFilesetResponseInput, _swarm_v1_PreviewFilesetResponse>
      ProjectVersions: MessageTypeDefinition<_swarm_v1_ProjectVersionsInput, _swarm_v1_ProjectVersions>
      ProjectVolume: MessageTypeDefinition<_swarm_v1_ProjectVolumeInput, _swarm_v1_ProjectVolume>
      ReadFilesetRequest: MessageTypeDefinition<_swarm_v1_ReadFilesetRequestInput, _swarm_v1_ReadFilesetRequest>
      ReplicateFilesetResponse: MessageTypeDefinition<_swarm_v1_ReplicateFilesetResponseInput, _swarm_v1_ReplicateFilesetResponse>
      UploadFilesetRequest: MessageTypeDefinition<_swarm_v1_UploadFilesetRequestInput, _swarm_v1_UploadFilesetRequest>
      UploadFilesetResponse: MessageTypeDefinition<_swarm_v1_UploadFilesetResponseInput, _swarm_v1_UploadFilesetResponse>
    }
  }
}

