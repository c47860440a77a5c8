// Original file: proto/stack-definition.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { StackFilesInput as _swarm_v1_StackFilesInput, StackFiles as _swarm_v1_StackFiles } from '../../swarm/v1/StackFiles.js';

export interface StackDefinitionInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'stack'?: (string);
  'files'?: (_swarm_v1_StackFilesInput | null);
}

export interface StackDefinition {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'stack': (string);
  'files': (_swarm_v1_StackFiles | null);
}
