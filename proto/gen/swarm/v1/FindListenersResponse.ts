// Original file: proto/network-check.proto

import type { NodeListenerInput as _swarm_v1_NodeListenerInput, NodeListener as _swarm_v1_NodeListener } from '../../swarm/v1/NodeListener.js';

export interface FindListenersResponseInput {
  'listeners'?: (_swarm_v1_NodeListenerInput)[];
}

export interface FindListenersResponse {
  'listeners': (_swarm_v1_NodeListener)[];
}
