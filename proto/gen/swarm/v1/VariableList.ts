// Original file: proto/variable.proto

import type { StoredVariableInput as _swarm_v1_StoredVariableInput, StoredVariable as _swarm_v1_StoredVariable } from '../../swarm/v1/StoredVariable.js';

export interface VariableListInput {
  'variables'?: (_swarm_v1_StoredVariableInput)[];
  'imported_files'?: (string)[];
  'removed_names'?: (string)[];
}

export interface VariableList {
  'variables': (_swarm_v1_StoredVariable)[];
  'imported_files': (string)[];
  'removed_names': (string)[];
}
