// Original file: proto/timeline.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { FetchTimelineRequestInput as _swarm_v1_FetchTimelineRequestInput, FetchTimelineRequest as _swarm_v1_FetchTimelineRequest } from '../../swarm/v1/FetchTimelineRequest.js';
import type { FetchTimelineResponseInput as _swarm_v1_FetchTimelineResponseInput, FetchTimelineResponse as _swarm_v1_FetchTimelineResponse } from '../../swarm/v1/FetchTimelineResponse.js';

export interface TimelineCopiesClient extends grpc.Client {
  Fetch(argument: _swarm_v1_FetchTimelineRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FetchTimelineResponse>): grpc.ClientUnaryCall;
  Fetch(argument: _swarm_v1_FetchTimelineRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_FetchTimelineResponse>): grpc.ClientUnaryCall;
  Fetch(argument: _swarm_v1_FetchTimelineRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FetchTimelineResponse>): grpc.ClientUnaryCall;
  Fetch(argument: _swarm_v1_FetchTimelineRequestInput, callback: grpc.requestCallback<_swarm_v1_FetchTimelineResponse>): grpc.ClientUnaryCall;
  fetch(argument: _swarm_v1_FetchTimelineRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FetchTimelineResponse>): grpc.ClientUnaryCall;
  fetch(argument: _swarm_v1_FetchTimelineRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_FetchTimelineResponse>): grpc.ClientUnaryCall;
  fetch(argument: _swarm_v1_FetchTimelineRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FetchTimelineResponse>): grpc.ClientUnaryCall;
  fetch(argument: _swarm_v1_FetchTimelineRequestInput, callback: grpc.requestCallback<_swarm_v1_FetchTimelineResponse>): grpc.ClientUnaryCall;
  
}

export interface TimelineCopiesHandlers extends grpc.UntypedServiceImplementation {
  Fetch: grpc.handleUnaryCall<_swarm_v1_FetchTimelineRequest, _swarm_v1_FetchTimelineResponseInput>;
  
}

export interface TimelineCopiesDefinition extends grpc.ServiceDefinition {
  Fetch: MethodDefinition<_swarm_v1_FetchTimelineRequestInput, _swarm_v1_FetchTimelineResponseInput, _swarm_v1_FetchTimelineRequest, _swarm_v1_FetchTimelineResponse>
}
