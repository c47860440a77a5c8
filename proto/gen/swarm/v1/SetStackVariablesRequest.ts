// Original file: proto/variable.proto

import type { VariableSettingInput as _swarm_v1_VariableSettingInput, VariableSetting as _swarm_v1_VariableSetting } from '../../swarm/v1/VariableSetting.js';

export interface SetStackVariablesRequestInput {
  'stack'?: (string);
  'set'?: (_swarm_v1_VariableSettingInput)[];
  'remove'?: (string)[];
  'imported_file'?: (string);
  'dry_run'?: (boolean);
}

export interface SetStackVariablesRequest {
  'stack': (string);
  'set': (_swarm_v1_VariableSetting)[];
  'remove': (string)[];
  'imported_file': (string);
  'dry_run': (boolean);
}
