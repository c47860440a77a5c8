// Original file: proto/access.proto

import type { StringListInput as _swarm_v1_StringListInput, StringList as _swarm_v1_StringList } from '../../swarm/v1/StringList.js';

export interface ShareWithStackRequestInput {
  'stack'?: (string);
  'add'?: (string)[];
  'remove'?: (string)[];
  'accepted'?: (_swarm_v1_StringListInput | null);
}

export interface ShareWithStackRequest {
  'stack': (string);
  'add': (string)[];
  'remove': (string)[];
  'accepted': (_swarm_v1_StringList | null);
}
