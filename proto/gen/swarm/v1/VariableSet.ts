// Original file: proto/variable.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';

export interface VariableSetInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'secret_ids'?: (string)[];
  'imported_files'?: (string)[];
  'removed_names'?: (string)[];
}

export interface VariableSet {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'secret_ids': (string)[];
  'imported_files': (string)[];
  'removed_names': (string)[];
}
