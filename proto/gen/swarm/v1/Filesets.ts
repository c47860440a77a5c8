// Original file: proto/fileset.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { FilesetChunkInput as _swarm_v1_FilesetChunkInput, FilesetChunk as _swarm_v1_FilesetChunk } from '../../swarm/v1/FilesetChunk.js';
import type { FilesetRefInput as _swarm_v1_FilesetRefInput, FilesetRef as _swarm_v1_FilesetRef } from '../../swarm/v1/FilesetRef.js';
import type { ReadFilesetRequestInput as _swarm_v1_ReadFilesetRequestInput, ReadFilesetRequest as _swarm_v1_ReadFilesetRequest } from '../../swarm/v1/ReadFilesetRequest.js';
import type { ReplicateFilesetResponseInput as _swarm_v1_ReplicateFilesetResponseInput, ReplicateFilesetResponse as _swarm_v1_ReplicateFilesetResponse } from '../../swarm/v1/ReplicateFilesetResponse.js';

export interface FilesetsClient extends grpc.Client {
  Read(argument: _swarm_v1_ReadFilesetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FilesetChunk>): grpc.ClientUnaryCall;
  Read(argument: _swarm_v1_ReadFilesetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_FilesetChunk>): grpc.ClientUnaryCall;
  Read(argument: _swarm_v1_ReadFilesetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FilesetChunk>): grpc.ClientUnaryCall;
  Read(argument: _swarm_v1_ReadFilesetRequestInput, callback: grpc.requestCallback<_swarm_v1_FilesetChunk>): grpc.ClientUnaryCall;
  read(argument: _swarm_v1_ReadFilesetRequestInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FilesetChunk>): grpc.ClientUnaryCall;
  read(argument: _swarm_v1_ReadFilesetRequestInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_FilesetChunk>): grpc.ClientUnaryCall;
  read(argument: _swarm_v1_ReadFilesetRequestInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_FilesetChunk>): grpc.ClientUnaryCall;
  read(argument: _swarm_v1_ReadFilesetRequestInput, callback: grpc.requestCallback<_swarm_v1_FilesetChunk>): grpc.ClientUnaryCall;
  
  Replicate(argument: _swarm_v1_FilesetRefInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ReplicateFilesetResponse>): grpc.ClientUnaryCall;
  Replicate(argument: _swarm_v1_FilesetRefInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ReplicateFilesetResponse>): grpc.ClientUnaryCall;
  Replicate(argument: _swarm_v1_FilesetRefInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ReplicateFilesetResponse>): grpc.ClientUnaryCall;
  Replicate(argument: _swarm_v1_FilesetRefInput, callback: grpc.requestCallback<_swarm_v1_ReplicateFilesetResponse>): grpc.ClientUnaryCall;
  replicate(argument: _swarm_v1_FilesetRefInput, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ReplicateFilesetResponse>): grpc.ClientUnaryCall;
  replicate(argument: _swarm_v1_FilesetRefInput, metadata: grpc.Metadata, callback: grpc.requestCallback<_swarm_v1_ReplicateFilesetResponse>): grpc.ClientUnaryCall;
  replicate(argument: _swarm_v1_FilesetRefInput, options: grpc.CallOptions, callback: grpc.requestCallback<_swarm_v1_ReplicateFilesetResponse>): grpc.ClientUnaryCall;
  replicate(argument: _swarm_v1_FilesetRefInput, callback: grpc.requestCallback<_swarm_v1_ReplicateFilesetResponse>): grpc.ClientUnaryCall;
  
}

export interface FilesetsHandlers extends grpc.UntypedServiceImplementation {
  Read: grpc.handleUnaryCall<_swarm_v1_ReadFilesetRequest, _swarm_v1_FilesetChunkInput>;
  
  Replicate: grpc.handleUnaryCall<_swarm_v1_FilesetRef, _swarm_v1_ReplicateFilesetResponseInput>;
  
}

export interface FilesetsDefinition extends grpc.ServiceDefinition {
  Read: MethodDefinition<_swarm_v1_ReadFilesetRequestInput, _swarm_v1_FilesetChunkInput, _swarm_v1_ReadFilesetRequest, _swarm_v1_FilesetChunk>
  Replicate: MethodDefinition<_swarm_v1_FilesetRefInput, _swarm_v1_ReplicateFilesetResponseInput, _swarm_v1_FilesetRef, _swarm_v1_ReplicateFilesetResponse>
}
