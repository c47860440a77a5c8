// Original file: proto/stack-backup.proto

import type { StringListInput as _swarm_v1_StringListInput, StringList as _swarm_v1_StringList } from '../../swarm/v1/StringList.js';
import type { DataSelectionInput as _swarm_v1_DataSelectionInput, DataSelection as _swarm_v1_DataSelection } from '../../swarm/v1/DataSelection.js';

export interface RestoreStackRequestInput {
  'stack'?: (string);
  'target'?: (string);
  'cluster_id'?: (string);
  'set'?: (string);
  'at'?: (string);
  'copy_name'?: (string);
  'allow_egress'?: (boolean);
  'test'?: (boolean);
  'replace'?: (boolean);
  'dry_run'?: (boolean);
  'drop_constraints'?: (boolean);
  'allow_partial'?: (boolean);
  'accepted'?: (_swarm_v1_StringListInput | null);
  'data_only'?: (_swarm_v1_DataSelectionInput | null);
  '_allow_partial'?: "allow_partial";
  '_accepted'?: "accepted";
  '_data_only'?: "data_only";
}

export interface RestoreStackRequest {
  'stack': (string);
  'target': (string);
  'cluster_id': (string);
  'set': (string);
  'at': (string);
  'copy_name': (string);
  'allow_egress': (boolean);
  'test': (boolean);
  'replace': (boolean);
  'dry_run': (boolean);
  'drop_constraints': (boolean);
  'allow_partial'?: (boolean);
  'accepted'?: (_swarm_v1_StringList | null);
  'data_only'?: (_swarm_v1_DataSelection | null);
}
