// Original file: proto/fileset.proto

import type { MergeConflictInput as _swarm_v1_MergeConflictInput, MergeConflict as _swarm_v1_MergeConflict } from '../../swarm/v1/MergeConflict.js';

export interface PreviewFilesetResponseInput {
  'added'?: (string)[];
  'changed'?: (string)[];
  'removed'?: (string)[];
  'conflicts'?: (_swarm_v1_MergeConflictInput)[];
  'unanswered_nodes'?: (string)[];
  'deletions'?: (string)[];
  'manifest'?: (Buffer | Uint8Array | string);
  'is_deployed_lost'?: (boolean);
}

export interface PreviewFilesetResponse {
  'added': (string)[];
  'changed': (string)[];
  'removed': (string)[];
  'conflicts': (_swarm_v1_MergeConflict)[];
  'unanswered_nodes': (string)[];
  'deletions': (string)[];
  'manifest': (Buffer);
  'is_deployed_lost': (boolean);
}
