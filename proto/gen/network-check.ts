import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { FindListenersRequestInput as _swarm_v1_FindListenersRequestInput, FindListenersRequest as _swarm_v1_FindListenersRequest } from './swarm/v1/FindListenersRequest.js';
import type { FindListenersResponseInput as _swarm_v1_FindListenersResponseInput, FindListenersResponse as _swarm_v1_FindListenersResponse } from './swarm/v1/FindListenersResponse.js';
import type { NetworkPathInput as _swarm_v1_NetworkPathInput, NetworkPath as _swarm_v1_NetworkPath } from './swarm/v1/NetworkPath.js';
import type { NodeListenerInput as _swarm_v1_NodeListenerInput, NodeListener as _swarm_v1_NodeListener } from './swarm/v1/NodeListener.js';
import type { NodeNetworksInput as _swarm_v1_NodeNetworksInput, NodeNetworks as _swarm_v1_NodeNetworks } from './swarm/v1/NodeNetworks.js';
import type { PathStatusInput as _swarm_v1_PathStatusInput, PathStatus as _swarm_v1_PathStatus } from './swarm/v1/PathStatus.js';
import type { TestPathsRequestInput as _swarm_v1_TestPathsRequestInput, TestPathsRequest as _swarm_v1_TestPathsRequest } from './swarm/v1/TestPathsRequest.js';
import type { TestPathsResponseInput as _swarm_v1_TestPathsResponseInput, TestPathsResponse as _swarm_v1_TestPathsResponse } from './swarm/v1/TestPathsResponse.js';
import type { VerifyNetworksRequestInput as _swarm_v1_VerifyNetworksRequestInput, VerifyNetworksRequest as _swarm_v1_VerifyNetworksRequest } from './swarm/v1/VerifyNetworksRequest.js';
import type { VerifyNetworksResponseInput as _swarm_v1_VerifyNetworksResponseInput, VerifyNetworksResponse as _swarm_v1_VerifyNetworksResponse } from './swarm/v1/VerifyNetworksResponse.js';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  swarm: {
    v1: {
      FindListenersRequest: MessageTypeDefinition<_swarm_v1_FindListenersRequestInput, _swarm_v1_FindListenersRequest>
      FindListenersResponse: MessageTypeDefinition<_swarm_v1_FindListenersResponseInput, _swarm_v1_FindListenersResponse>
      NetworkPath: MessageTypeDefinition<_swarm_v1_NetworkPathInput, _swarm_v1_NetworkPath>
      NodeListener: MessageTypeDefinition<_swarm_v1_NodeListenerInput, _swarm_v1_NodeListener>
      NodeNetworks: MessageTypeDefinition<_swarm_v1_NodeNetworksInput, _swarm_v1_NodeNetworks>
      PathStatus: MessageTypeDefinition<_swarm_v1_PathStatusInput, _swarm_v1_PathStatus>
      TestPathsRequest: MessageTypeDefinition<_swarm_v1_TestPathsRequestInput, _swarm_v1_TestPathsRequest>
      TestPathsResponse: MessageTypeDefinition<_swarm_v1_TestPathsResponseInput, _swarm_v1_TestPathsResponse>
      VerifyNetworksRequest: MessageTypeDefinition<_swarm_v1_VerifyNetworksRequestInput, _swarm_v1_VerifyNetworksRequest>
      VerifyNetworksResponse: MessageTypeDefinition<_swarm_v1_VerifyNetworksResponseInput, _swarm_v1_VerifyNetworksResponse>
    }
  }
}

