// Original file: proto/relay.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { RelayBatchInput as _swarm_v1_RelayBatchInput, RelayBatch as _swarm_v1_RelayBatch } from '../../swarm/v1/RelayBatch.js';

export interface RelayClient extends grpc.Client {
  Connect(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_swarm_v1_RelayBatchInput, _swarm_v1_RelayBatch>;
  Connect(options?: grpc.CallOptions): grpc.ClientDuplexStream<_swarm_v1_RelayBatchInput, _swarm_v1_RelayBatch>;
  connect(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_swarm_v1_RelayBatchInput, _swarm_v1_RelayBatch>;
  connect(options?: grpc.CallOptions): grpc.ClientDuplexStream<_swarm_v1_RelayBatchInput, _swarm_v1_RelayBatch>;
  
}

export interface RelayHandlers extends grpc.UntypedServiceImplementation {
  Connect: grpc.handleBidiStreamingCall<_swarm_v1_RelayBatch, _swarm_v1_RelayBatchInput>;
  
}

export interface RelayDefinition extends grpc.ServiceDefinition {
  Connect: MethodDefinition<_swarm_v1_RelayBatchInput, _swarm_v1_RelayBatchInput, _swarm_v1_RelayBatch, _swarm_v1_RelayBatch>
}
