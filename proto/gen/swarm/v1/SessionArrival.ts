// Original file: proto/relay.proto

import type { NodeDescriptionInput as _swarm_v1_NodeDescriptionInput, NodeDescription as _swarm_v1_NodeDescription } from '../../swarm/v1/NodeDescription.js';

export interface SessionArrivalInput {
  'addr'?: (string);
  'start'?: (string);
  'is_copy'?: (boolean);
  'description'?: (_swarm_v1_NodeDescriptionInput | null);
  'continues'?: (boolean);
}

export interface SessionArrival {
  'addr': (string);
  'start': (string);
  'is_copy': (boolean);
  'description': (_swarm_v1_NodeDescription | null);
  'continues': (boolean);
}
