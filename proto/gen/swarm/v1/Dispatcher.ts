// Original file: proto/dispatcher.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { AgentMessageInput as _swarm_v1_AgentMessageInput, AgentMessage as _swarm_v1_AgentMessage } from '../../swarm/v1/AgentMessage.js';
import type { ManagerMessageInput as _swarm_v1_ManagerMessageInput, ManagerMessage as _swarm_v1_ManagerMessage } from '../../swarm/v1/ManagerMessage.js';
import type { TestTunnelsRequestInput as _swarm_v1_TestTunnelsRequestInput, TestTunnelsRequest as _swarm_v1_TestTunnelsRequest } from '../../swarm/v1/TestTunnelsRequest.js';
import type { TestTunnelsResponseInput as _swarm_v1_TestTunnelsResponseInput, TestTunnelsResponse as _swarm_v1_TestTunnelsResponse } from '../../swarm/v1/TestTunnelsResponse.js';

export interface DispatcherClient extends grpc.Client {
  Session(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_swarm_v1_AgentMessageInput, _swarm_v1_ManagerMessage>;
  Session(options?: grpc.CallOptions): grpc.ClientDuplexStream<_swarm_v1_AgentMessageInput, _swarm_v1_ManagerMessage>;
  session(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_swarm_v1_AgentMessageInput, _swarm_v1_ManagerMessage>;
  session(options?: grpc.CallOptions): grpc.ClientDuplexStream<_swarm_v1_AgentMessageInput, _swarm_v1_ManagerMessage>;
  
  TestTunnels(argument: _swarm_v1_TestTunnelsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_TestTunnelsResponse>): grpc.ClientUnaryCall;
  TestTunnels(argument: _swarm_v1_TestTunnelsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_TestTunnelsResponse>): grpc.ClientUnaryCall;
  TestTunnels(argument: _swarm_v1_TestTunnelsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_TestTunnelsResponse>): grpc.ClientUnaryCall;
  TestTunnels(argument: _swarm_v1_TestTunnelsRequestInput, callback: grpc.requestCallback<_swarm_v1_TestTunnelsResponse>): grpc.ClientUnaryCall;
  testTunnels(argument: _swarm_v1_TestTunnelsRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_TestTunnelsResponse>): grpc.ClientUnaryCall;
  testTunnels(argument: _swarm_v1_TestTunnelsRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_TestTunnelsResponse>): grpc.ClientUnaryCall;
  testTunnels(argument: _swarm_v1_TestTunnelsRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_TestTunnelsResponse>): grpc.ClientUnaryCall;
  testTunnels(argument: _swarm_v1_TestTunnelsRequestInput, callback: grpc.requestCallback<_swarm_v1_TestTunnelsResponse>): grpc.ClientUnaryCall;
  
}

export interface DispatcherHandlers extends grpc.UntypedServiceImplementation {
  Session: grpc.handleBidiStreamingCall<_swarm_v1_AgentMessage, _swarm_v1_ManagerMessageInput>;
  
  TestTunnels: grpc.handleUnaryCall<_swarm_v1_TestTunnelsRequest, _swarm_v1_TestTunnelsResponseInput>;
  
}

export interface DispatcherDefinition extends grpc.ServiceDefinition {
  Session: MethodDefinition<_swarm_v1_AgentMessageInput, _swarm_v1_ManagerMessageInput, _swarm_v1_AgentMessage, _swarm_v1_ManagerMessage>
  TestTunnels: MethodDefinition<_swarm_v1_TestTunnelsRequestInput, _swarm_v1_TestTunnelsResponseInput, _swarm_v1_TestTunnelsRequest, _swarm_v1_TestTunnelsResponse>
}
