// Original file: proto/fileset.proto

import type { FolderVersionInput as _swarm_v1_FolderVersionInput, FolderVersion as _swarm_v1_FolderVersion } from '../../swarm/v1/FolderVersion.js';

export interface _swarm_v1_ProjectVersions_CopyInput {
  'service_id'?: (string);
  'digest'?: (string);
  'since'?: (string);
}

export interface _swarm_v1_ProjectVersions_Copy {
  'service_id': (string);
  'digest': (string);
  'since': (string);
}

export interface _swarm_v1_ProjectVersions_FolderInput {
  'stack'?: (string);
  'version'?: (_swarm_v1_FolderVersionInput | null);
  'is_due'?: (boolean);
}

export interface _swarm_v1_ProjectVersions_Folder {
  'stack': (string);
  'version': (_swarm_v1_FolderVersion | null);
  'is_due': (boolean);
}

export interface ProjectVersionsInput {
  'folders'?: (_swarm_v1_ProjectVersions_FolderInput)[];
  'copies'?: (_swarm_v1_ProjectVersions_CopyInput)[];
}

export interface ProjectVersions {
  'folders': (_swarm_v1_ProjectVersions_Folder)[];
  'copies': (_swarm_v1_ProjectVersions_Copy)[];
}
