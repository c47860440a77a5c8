// Original file: proto/channel.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { GetOutageRequestInput as _swarm_v1_GetOutageRequestInput, GetOutageRequest as _swarm_v1_GetOutageRequest } from '../../swarm/v1/GetOutageRequest.js';
import type { GetOutageResponseInput as _swarm_v1_GetOutageResponseInput, GetOutageResponse as _swarm_v1_GetOutageResponse } from '../../swarm/v1/GetOutageResponse.js';

export interface OutagesClient extends grpc.Client {
  GetOutage(argument: _swarm_v1_GetOutageRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetOutageResponse>): grpc.ClientUnaryCall;
  GetOutage(argument: _swarm_v1_GetOutageRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_GetOutageResponse>): grpc.ClientUnaryCall;
  GetOutage(argument: _swarm_v1_GetOutageRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetOutageResponse>): grpc.ClientUnaryCall;
  GetOutage(argument: _swarm_v1_GetOutageRequestInput, callback: grpc.requestCallback<_swarm_v1_GetOutageResponse>): grpc.ClientUnaryCall;
  getOutage(argument: _swarm_v1_GetOutageRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetOutageResponse>): grpc.ClientUnaryCall;
  getOutage(argument: _swarm_v1_GetOutageRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_GetOutageResponse>): grpc.ClientUnaryCall;
  getOutage(argument: _swarm_v1_GetOutageRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_GetOutageResponse>): grpc.ClientUnaryCall;
  getOutage(argument: _swarm_v1_GetOutageRequestInput, callback: grpc.requestCallback<_swarm_v1_GetOutageResponse>): grpc.ClientUnaryCall;
  
}

export interface OutagesHandlers extends grpc.UntypedServiceImplementation {
  GetOutage: grpc.handleUnaryCall<_swarm_v1_GetOutageRequest, _swarm_v1_GetOutageResponseInput>;
  
}

export interface OutagesDefinition extends grpc.ServiceDefinition {
  GetOutage: MethodDefinition<_swarm_v1_GetOutageRequestInput, _swarm_v1_GetOutageResponseInput, _swarm_v1_GetOutageRequest, _swarm_v1_GetOutageResponse>
}
