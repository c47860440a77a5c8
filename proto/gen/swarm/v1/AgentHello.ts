// Original file: proto/dispatcher.proto

import type { NodeDescriptionInput as _swarm_v1_NodeDescriptionInput, NodeDescription as _swarm_v1_NodeDescription } from '../../swarm/v1/NodeDescription.js';
import type { NetworkPositionInput as _swarm_v1_NetworkPositionInput, NetworkPosition as _swarm_v1_NetworkPosition } from '../../swarm/v1/NetworkPosition.js';

export interface AgentHelloInput {
  'description'?: (_swarm_v1_NodeDescriptionInput | null);
  'network_position'?: (_swarm_v1_NetworkPositionInput | null);
}

export interface AgentHello {
  'description': (_swarm_v1_NodeDescription | null);
  'network_position': (_swarm_v1_NetworkPosition | null);
}
