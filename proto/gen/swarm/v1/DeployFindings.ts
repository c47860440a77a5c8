// Original file: proto/revision.proto

import type { VariableFindingInput as _swarm_v1_VariableFindingInput, VariableFinding as _swarm_v1_VariableFinding } from '../../swarm/v1/VariableFinding.js';

export interface DeployFindingsInput {
  'unset_variables'?: (_swarm_v1_VariableFindingInput)[];
  'changed_variables'?: (_swarm_v1_VariableFindingInput)[];
  'unread_files'?: (string)[];
  'replaced_edit'?: (string);
  'changed_services'?: (string)[];
  'reread_values'?: (string)[];
  'earlier_backups'?: (string);
  'build_variables'?: (_swarm_v1_VariableFindingInput)[];
}

export interface DeployFindings {
  'unset_variables': (_swarm_v1_VariableFinding)[];
  'changed_variables': (_swarm_v1_VariableFinding)[];
  'unread_files': (string)[];
  'replaced_edit': (string);
  'changed_services': (string)[];
  'reread_values': (string)[];
  'earlier_backups': (string);
  'build_variables': (_swarm_v1_VariableFinding)[];
}
